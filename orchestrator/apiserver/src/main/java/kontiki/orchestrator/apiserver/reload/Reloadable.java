package kontiki.orchestrator.apiserver.reload;

import java.nio.file.Path;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Settings that can change while the server runs.
 *
 * @param first the settings at startup
 * @param source null if the settings are fixed
 */
public record Reloadable<T>(T first, @Nullable Source<T> source) {
  /**
   * The file that the settings come from.
   *
   * @param content the file's content at startup
   * @param reader parses new content; throws IllegalArgumentException if it is invalid
   */
  public record Source<T>(Path file, byte[] content, Function<byte[], T> reader) {}

  public static <T> Reloadable<T> fixed(T settings) {
    return new Reloadable<>(settings, null);
  }
}
