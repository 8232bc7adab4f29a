package kontiki.node.kubelet.manifest;

import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import kontiki.node.kubelet.files.DirectoryListing;
import kontiki.orchestrator.client.Store;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads static pod manifests from one file, or from the non-hidden files of a directory. An invalid
 * file is logged once per version and its last valid pod is kept, so a partly written file does not
 * stop a pod. Not thread-safe.
 */
final class StaticPodManifestReader {
  private static final Logger LOG = LoggerFactory.getLogger(StaticPodManifestReader.class);

  private final Path path;
  private final String node;
  private Map<Path, CachedManifest> cache = Map.of();
  private String lastLoggedError = "";

  /**
   * The result of reading a file.
   *
   * @param version changes whenever the file does
   * @param pod the latest valid pod
   * @param problem why the file, or a part of it, has no effect; may be empty
   */
  private record CachedManifest(String version, Optional<Pod> pod, boolean valid, String problem) {}

  StaticPodManifestReader(Path path, String node) {
    this.path = path;
    this.node = node;
  }

  /** Returns the pods that the files currently define, ordered by file name. */
  List<Pod> read() {
    Map<Path, CachedManifest> current = new LinkedHashMap<>();
    try {
      for (Path file : files()) {
        CachedManifest previous = cache.get(file);
        Optional<String> version = version(file);
        if (version.isPresent()) {
          current.put(
              file,
              previous != null && previous.version.equals(version.get())
                  ? previous
                  : read(file, version.get(), previous));
        }
      }
      lastLoggedError = "";
    } catch (IOException unreadable) {
      if (!lastLoggedError.equals(unreadable.toString())) {
        lastLoggedError = unreadable.toString();
        LOG.warn("path={} event=manifests-not-read error={}", path, lastLoggedError);
      }
      current = cache;
    }
    cache = current;
    return current.values().stream().flatMap(one -> one.pod.stream()).toList();
  }

  /** Returns whether the last read found an invalid manifest or could not list the files. */
  boolean hasErrors() {
    return !lastLoggedError.isEmpty() || cache.values().stream().anyMatch(one -> !one.valid);
  }

  /** Returns what the last read found wrong. */
  List<String> problems() {
    List<String> problems = new ArrayList<>();
    if (!lastLoggedError.isEmpty()) {
      problems.add("cannot read the static pod manifests: " + lastLoggedError);
    }
    Set<String> names = new HashSet<>();
    cache.forEach((file, one) -> {
      if (!one.problem.isEmpty()) {
        problems.add("the static pod manifest " + file + " " + one.problem);
      }
      if (one.pod.isPresent() && !names.add(Store.key(one.pod.get()))) {
        problems.add("the static pod manifest " + file + " is skipped: an earlier one has its pod");
      }
    });
    return problems;
  }

  private List<Path> files() throws IOException {
    if (Files.notExists(path)) {
      return List.of();
    }
    if (!Files.isDirectory(path)) {
      return List.of(path);
    }
    return DirectoryListing.of(path).stream()
        .filter(file -> !file.getFileName().toString().startsWith(".") && Files.isRegularFile(file))
        .toList();
  }

  /** Returns the file's version, or empty if it was deleted in the meantime. */
  private static Optional<String> version(Path file) throws IOException {
    try {
      BasicFileAttributes current = Files.readAttributes(file, BasicFileAttributes.class);
      return Optional.of(
          current.fileKey() + " " + current.lastModifiedTime() + " " + current.size());
    } catch (NoSuchFileException gone) {
      return Optional.empty();
    }
  }

  private CachedManifest read(Path file, String version, @Nullable CachedManifest previous) {
    Optional<Pod> lastValid = previous == null ? Optional.empty() : previous.pod;
    try {
      List<String> unknown = new ArrayList<>();
      Pod pod = StaticPodParser.read(Files.readAllBytes(file), file.toString(), node, unknown::add);
      LOG.info("file={} pod={} event=manifest-read", file, Store.key(pod));
      return new CachedManifest(
          version,
          Optional.of(pod),
          true,
          unknown.isEmpty() ? "" : "has unknown fields: " + String.join(", ", unknown));
    } catch (IOException | IllegalArgumentException invalid) {
      String error = Objects.toString(invalid.getMessage(), invalid.toString());
      LOG.warn(
          "file={} event=manifest-invalid keptPrevious={} error={}",
          file,
          lastValid.isPresent(),
          error);
      return new CachedManifest(version, lastValid, false, "is not applied: " + error);
    }
  }
}
