package kontiki.node.kubelet.manifest;

import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads static pod manifests from one file, or from the non-hidden files of a directory. An invalid
 * file is logged once per version and its last valid pod is kept, so a partly written file does not
 * stop a pod. Not thread-safe.
 */
final class Manifests {
  private static final Logger LOG = LoggerFactory.getLogger(Manifests.class);

  private final Path place;
  private final String node;
  private Map<Path, Known> known = Map.of();
  private String toldProblem = "";

  /**
   * The result of reading a file.
   *
   * @param version changes whenever the file does
   * @param pod the latest valid pod
   */
  private record Known(String version, Optional<Pod> pod) {}

  Manifests(Path place, String node) {
    this.place = place;
    this.node = node;
  }

  /** Returns the pods that the files currently define, ordered by file name. */
  List<Pod> read() {
    Map<Path, Known> now = new LinkedHashMap<>();
    try {
      for (Path file : files()) {
        Known before = known.get(file);
        Optional<String> version = version(file);
        if (version.isPresent()) {
          now.put(
              file,
              before != null && before.version.equals(version.get())
                  ? before
                  : read(file, version.get(), before));
        }
      }
      toldProblem = "";
    } catch (IOException unreadable) {
      if (!toldProblem.equals(unreadable.toString())) {
        toldProblem = unreadable.toString();
        LOG.warn("path={} event=manifests-not-read error={}", place, toldProblem);
      }
      now = known;
    }
    known = now;
    return now.values().stream().flatMap(one -> one.pod.stream()).toList();
  }

  private List<Path> files() throws IOException {
    if (Files.notExists(place)) {
      return List.of();
    }
    if (!Files.isDirectory(place)) {
      return List.of(place);
    }
    List<Path> files = new ArrayList<>();
    try (DirectoryStream<Path> entries =
        Files.newDirectoryStream(place, entry -> !entry.getFileName().toString().startsWith("."))) {
      entries.forEach(files::add);
    }
    return files.stream().filter(Files::isRegularFile).sorted().toList();
  }

  /** Returns the file's version, or empty if it was deleted in the meantime. */
  private static Optional<String> version(Path file) throws IOException {
    try {
      BasicFileAttributes now = Files.readAttributes(file, BasicFileAttributes.class);
      return Optional.of(now.fileKey() + " " + now.lastModifiedTime() + " " + now.size());
    } catch (NoSuchFileException gone) {
      return Optional.empty();
    }
  }

  private Known read(Path file, String version, @Nullable Known before) {
    Optional<Pod> older = before == null ? Optional.empty() : before.pod;
    try {
      Pod pod = StaticPod.read(Files.readAllBytes(file), file.toString(), node);
      LOG.info("file={} pod={} event=manifest-read", file, StaticPod.fullName(pod));
      return new Known(version, Optional.of(pod));
    } catch (IOException | IllegalArgumentException invalid) {
      LOG.warn(
          "file={} event=manifest-invalid keptPrevious={} error={}",
          file,
          older.isPresent(),
          Objects.toString(invalid.getMessage(), invalid.toString()));
      return new Known(version, older);
    }
  }
}
