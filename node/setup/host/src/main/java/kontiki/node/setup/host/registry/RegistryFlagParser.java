package kontiki.node.setup.host.registry;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import kontiki.node.setup.host.registry.RegistrySettings.Kind;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.PkiException;
import kontiki.pki.ca.TextFiles;

/**
 * Parses flag values into changes to {@link RegistrySettings}. Invalid input causes an {@link
 * IllegalArgumentException} that never quotes the content of a file.
 */
public record RegistryFlagParser(InputStream standardInput, Consumer<String> warnings) {
  private static final int MAX_FILE_BYTES = 512 << 10;

  /**
   * Parses {@code HOST}, or {@code http://HOST} or {@code https://HOST} to allow only that scheme.
   */
  public RegistrySettings insecure(String value) {
    String host = RegistryAddresses.host(value);
    int end = value.indexOf("://");
    String schemes = end < 0 ? "https http" : value.substring(0, end).toLowerCase(Locale.ROOT);
    return RegistrySettings.NONE.with(Kind.INSECURE, host, schemes);
  }

  /** Parses {@code HOST=FILE}. Only the file's certificates are kept, never a key. */
  public RegistrySettings ca(String value) throws IOException {
    String[] parts = value.split("=", 2);
    if (parts.length < 2) {
      throw new IllegalArgumentException("expected HOST=FILE, such as registry.example.com=ca.crt");
    }
    String host = RegistryAddresses.host(parts[0]);
    try {
      String pem =
          Pem.foreignCertificates(read(parts[1]), parts[1]).stream()
              .map(Pem::encode)
              .collect(Collectors.joining());
      return RegistrySettings.NONE.with(Kind.CA, host, pem);
    } catch (PkiException invalid) {
      throw new IllegalArgumentException(invalid.getMessage(), invalid);
    }
  }

  /** Parses {@code FILE} in the format of Docker's config.json, or {@code HOST=FILE}. */
  public RegistrySettings credentials(String value) throws IOException {
    String[] parts = value.split("=", 2);
    boolean hasHost = parts.length == 2 && !Files.exists(Path.of(value));
    String file = hasHost ? parts[1] : value;
    if (!file.equals("-") && !Files.exists(Path.of(file))) {
      // The value is not quoted, because it may be a password.
      throw new IllegalArgumentException(
          "there is no such file: pass credentials in a file, or '-' for standard input");
    }
    String host = hasHost ? RegistryAddresses.host(parts[0]) : "";
    String text = read(file).replaceFirst("[\r\n]+$", "");
    if (text.stripLeading().startsWith("{")) {
      return dockerConfig(text, host);
    }
    if (!hasHost || !isLogin(text)) {
      throw new IllegalArgumentException(
          "expected FILE with Docker's config.json, or HOST=FILE with one line USER:PASSWORD");
    }
    return RegistrySettings.NONE.with(Kind.CREDENTIALS, host, text);
  }

  private RegistrySettings dockerConfig(String text, String onlyHost) {
    JsonObject auths;
    try {
      auths = Json.parseObject(text).ensureObject("auths");
    } catch (TreeSyntaxException malformed) {
      throw new IllegalArgumentException("the file is not valid JSON", malformed);
    }
    RegistrySettings change = RegistrySettings.NONE;
    for (String key : auths.keys()) {
      String login = login(auths.ensureObject(key));
      String host;
      try {
        host = RegistryAddresses.host(key);
      } catch (IllegalArgumentException notAHost) {
        warnings.accept("skipped the credentials of an entry: " + notAHost.getMessage());
        continue;
      }
      if (onlyHost.isEmpty() || onlyHost.equals(host)) {
        if (isLogin(login)) {
          change = change.with(Kind.CREDENTIALS, host, login);
        } else {
          warnings.accept("skipped " + host + ": the file has no user and password for it");
        }
      }
    }
    if (change.isEmpty()) {
      throw new IllegalArgumentException(
          "the file has no user and password"
              + (onlyHost.isEmpty() ? "" : " for " + onlyHost)
              + " (credential helpers keep them elsewhere): use HOST=FILE with one line"
              + " USER:PASSWORD");
    }
    return change;
  }

  private static String login(JsonObject entry) {
    String encoded = field(entry, "auth").replaceAll("[\r\n]", "");
    if (encoded.isEmpty()) {
      return field(entry, "username") + ":" + field(entry, "password");
    }
    try {
      return new String(Base64.getDecoder().decode(encoded), StandardCharsets.UTF_8);
    } catch (IllegalArgumentException malformed) {
      throw new IllegalArgumentException("an 'auth' field of the file is not base64", malformed);
    }
  }

  /** Docker reads the names of these fields in any case. */
  private static String field(JsonObject entry, String name) {
    return entry.keys().stream()
        .filter(name::equalsIgnoreCase)
        .map(key -> entry.string(key, ""))
        .reduce("", (_, last) -> last);
  }

  /** The password may span several lines, because Google's registries use a JSON key. */
  private static boolean isLogin(String text) {
    return text.matches("(?s)[^:\\p{C}]+:.+");
  }

  private String read(String file) throws IOException {
    byte[] bytes;
    if (file.equals("-")) {
      bytes = standardInput.readNBytes(MAX_FILE_BYTES + 1);
    } else if (Files.isDirectory(Path.of(file))) {
      throw new IllegalArgumentException(file + " is a directory, not a file");
    } else {
      try (InputStream in = Files.newInputStream(Path.of(file))) {
        bytes = in.readNBytes(MAX_FILE_BYTES + 1);
      }
    }
    if (bytes.length > MAX_FILE_BYTES) {
      throw new IllegalArgumentException("the file is larger than 512 KiB");
    }
    return TextFiles.rejectNul(TextFiles.decodeLeniently(bytes), file);
  }
}
