package kontiki.orchestrator.cli.create;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.cli.ArgumentParser;
import kontiki.orchestrator.cli.client.ManifestReader;
import picocli.CommandLine.Option;

/** The options that supply the data of a ConfigMap or Secret. Errors never contain a value. */
final class CreateDataFromOptions {
  /** The API server's limit for the data of one object. */
  private static final int MAX_FILE_BYTES = 1 << 20;

  @Option(names = "--from-literal", paramLabel = "KEY=VALUE", description = "One key and value.")
  private List<String> literals = List.of();

  @Option(
      names = "--from-file",
      split = ",",
      paramLabel = "[KEY=]PATH",
      description = "A file, or each file of a directory; the default key is the file's name.")
  private List<String> files = List.of();

  @Option(
      names = "--from-env-file",
      split = ",",
      paramLabel = "FILE",
      description = "A file with one KEY=VALUE per line.")
  private List<String> envFiles = List.of();

  /** Returns the values by key. */
  SortedMap<String, byte[]> read() throws IOException {
    SortedMap<String, byte[]> data = new TreeMap<>();
    for (String literal : literals) {
      Map.Entry<String, String> pair = ArgumentParser.pair("--from-literal", literal);
      add(data, pair.getKey(), pair.getValue().getBytes(StandardCharsets.UTF_8));
    }
    for (String source : files) {
      addFiles(data, source);
    }
    for (String file : envFiles) {
      addEnvFile(data, file);
    }
    return data;
  }

  private static void addFiles(Map<String, byte[]> data, String source) throws IOException {
    int equals = source.indexOf('=');
    if (source.length() == equals + 1) {
      // An empty path would be the current directory.
      throw new IllegalArgumentException("a path of --from-file is empty");
    }
    Path path = Path.of(source.substring(equals + 1));
    if (equals >= 0) {
      add(data, source.substring(0, equals), content(path));
    } else if (Files.isDirectory(path)) {
      try (Stream<Path> entries = Files.list(path)) {
        for (Path file : entries.toList()) {
          if (Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
            add(data, String.valueOf(file.getFileName()), content(file));
          }
        }
      }
    } else {
      add(data, String.valueOf(path.getFileName()), content(path));
    }
  }

  /** Reads a file or pipe, up to the size limit of an object. */
  static byte[] content(Path file) throws IOException {
    if (Files.isDirectory(file)) {
      throw new IOException("\"" + file + "\" is a directory; specify a file");
    }
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(MAX_FILE_BYTES + 1);
      if (bytes.length > MAX_FILE_BYTES) {
        throw new IOException(file + " is larger than 1 MiB, the limit of a ConfigMap or Secret");
      }
      return bytes;
    }
  }

  private static void addEnvFile(Map<String, byte[]> data, String file) throws IOException {
    List<String> lines = ManifestReader.text(file).lines().map(String::stripLeading).toList();
    for (int i = 0; i < lines.size(); i++) {
      String[] parts = lines.get(i).split("=", 2);
      if (lines.get(i).isEmpty() || parts[0].startsWith("#")) {
        continue;
      }
      if (!parts[0].matches("[-._a-zA-Z][-._a-zA-Z0-9]*")) {
        throw new IOException("line " + (i + 1) + " of " + file + " is not KEY=VALUE");
      }
      String value =
          parts.length > 1 ? parts[1] : Objects.requireNonNullElse(System.getenv(parts[0]), "");
      add(data, parts[0], value.getBytes(StandardCharsets.UTF_8));
    }
  }

  private static void add(Map<String, byte[]> data, String key, byte[] value) {
    if (!key.matches("(?!\\.$|\\.\\.)[-._a-zA-Z0-9]{1,253}")) {
      throw new IllegalArgumentException(
          Json.writeText(key) + " is not a valid key name: use letters, digits, '-', '_' and '.'");
    }
    if (data.put(key, value) != null) {
      throw new IllegalArgumentException("the key \"" + key + "\" is given more than once");
    }
  }
}
