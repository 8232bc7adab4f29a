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
  private static final String DEFAULT_DIRECTORY = "../shared/testdata/kubernetes-api-v1.36";

  private GoldenApiObjects() {}

  /** A golden object: its file name without the extension, and its three encodings. */
  public record Golden(String name, byte[] json, byte[] yaml, byte[] protobuf) {
    @Override
    public String toString() {
      return name;
    }
  }

  public static Path directory() {
    return Path.of(System.getProperty("kontiki.root", "."))
        .resolve(System.getenv().getOrDefault("KUBERNETES_API_TESTDATA", DEFAULT_DIRECTORY))
        .normalize();
  }

  /** Returns all golden objects. Skips the calling test with a message if there are none. */
  public static List<Golden> all() {
    Path directory = directory();
    Assumptions.assumeTrue(
        Files.isDirectory(directory),
        "Kubernetes' golden API objects are missing: set KUBERNETES_API_TESTDATA to testdata/HEAD"
            + " in a clone of github.com/kubernetes/api at the tag v0.36.0");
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
