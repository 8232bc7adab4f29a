package kontiki.orchestrator.apiserver.reload;

import java.nio.file.Path;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Settings that can change at runtime: their startup value, and their source (null if fixed). */
public record ReloadableConfig<T>(T initial, @Nullable Source<T> source) {
  /**
   * The file that the settings come from.
   *
   * @param content the file's content at startup
   * @param parser parses new content; throws IllegalArgumentException if it is invalid
   */
  public record Source<T>(Path file, byte[] content, Function<byte[], T> parser) {}

  public static <T> ReloadableConfig<T> fixed(T settings) {
    return new ReloadableConfig<>(settings, null);
  }
}
