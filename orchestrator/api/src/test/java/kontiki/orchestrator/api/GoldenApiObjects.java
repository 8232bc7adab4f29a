package kontiki.orchestrator.api;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/**
 * Loads the golden files of the upstream Kubernetes API, if they are present next to the checkout.
 */
public final class GoldenApiObjects {
  private GoldenApiObjects() {}

  /** A golden object: its file name without the extension, and its three encodings. */
  public record Golden(String name, byte[] json, byte[] yaml, byte[] protobuf) {
    @Override
    public String toString() {
      return name;
    }
  }

  public static Path directory() {
    String root = System.getProperty("kontiki.root", ".");
    return Path.of(root).resolve("../shared/testdata/kubernetes-api-v1.36").normalize();
  }

  /** Returns all golden objects. Skips the calling test with a message if there are none. */
  public static List<Golden> all() {
    Path directory = directory();
    Assumptions.assumeTrue(
        Files.isDirectory(directory),
        "../shared is absent: the Kubernetes project's API test data is not in " + directory);
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.endsWith(".json") && !name.contains("after_roundtrip"))
          .map(name -> name.substring(0, name.length() - 5))
          .sorted()
          .map(name -> read(directory, name))
          .toList();
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  private static Golden read(Path directory, String name) {
    try {
      return new Golden(
          name,
          Files.readAllBytes(directory.resolve(name + ".json")),
          Files.readAllBytes(directory.resolve(name + ".yaml")),
          Files.readAllBytes(directory.resolve(name + ".pb")));
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }
}
