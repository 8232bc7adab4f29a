package kontiki.orchestrator.apiserver.options;

import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Parses flag values. An invalid value causes a one-line error that names the flag. */
public final class ApiServerFlagParser {
  private ApiServerFlagParser() {}

  static URI uri(String flag, String text) {
    try {
      return new URI(text);
    } catch (URISyntaxException e) {
      throw new IllegalArgumentException(flag + ": \"" + text + "\" is not a valid URL", e);
    }
  }

  static InetAddress address(String flag, String text) {
    try {
      if (text.matches("[0-9.]+|[0-9a-fA-F:.]+")) {
        return InetAddress.getByName(text);
      }
    } catch (UnknownHostException e) {
      // Reported below, the same way as a host name.
    }
    throw new IllegalArgumentException(flag + ": \"" + text + "\" is not an IP address");
  }

  /** Parses a value, prefixing the parser's error message with the flag. */
  public static <V, T> T parseOrFail(String flag, V value, Function<V, T> parse) {
    try {
      return parse.apply(value);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(flag + ": " + e.getMessage(), e);
    }
  }

  static List<Path> files(String flag, List<Path> files) {
    return files.stream().map(each -> file(flag, each)).toList();
  }

  static Path file(String flag, Path file) {
    if (!Files.isReadable(file) || Files.isDirectory(file)) {
      throw new IllegalArgumentException(
          flag
              + ": "
              + file
              + " does not exist or cannot be read: check the path and its permissions");
    }
    return file;
  }

  static byte[] readFile(String flag, Path file) {
    try {
      return Files.readAllBytes(file(flag, file));
    } catch (IOException e) {
      throw new IllegalArgumentException(flag + ": " + file + " cannot be read: " + e, e);
    }
  }

  /** Validates the API version of the reviews sent to a webhook. */
  static String reviewVersion(String flag, String text) {
    if (!text.equals("v1") && !text.equals("v1beta1")) {
      throw new IllegalArgumentException(flag + ": \"" + text + "\" is not v1 or v1beta1");
    }
    return text;
  }

  static @Nullable Path optionalFile(String flag, @Nullable Path file) {
    return file == null ? null : file(flag, file);
  }
}
