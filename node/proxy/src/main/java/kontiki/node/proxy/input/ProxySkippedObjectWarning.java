package kontiki.node.proxy.input;

import io.fabric8.kubernetes.api.model.HasMetadata;
import org.jspecify.annotations.Nullable;

/**
 * Describes why an object, or a part of it, was skipped. It is reported as a Warning event on the
 * object.
 *
 * @param reason the event reason, in UpperCamelCase
 */
public record ProxySkippedObjectWarning(HasMetadata object, String reason, String message) {
  private static final int MAX_QUOTED_CHARACTERS = 64;

  /** Quotes user input for a message, truncated and limited to printable ASCII. */
  public static String quote(@Nullable String text) {
    String full = String.valueOf(text);
    String start = full.substring(0, Math.min(full.length(), MAX_QUOTED_CHARACTERS));
    return '"' + start.replaceAll("[^ -~]", "?") + '"';
  }
}
