package kontiki.node.kubelet.runtime;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kontiki.node.kubelet.files.DirectoryListing;

/** Manages the termination message file of each container run. */
final class ContainerRunFiles {
  /** The new run, and the two previous runs that the container runtime still has. */
  private static final int RETAINED_RUNS = 3;

  private static final Pattern ATTEMPT = Pattern.compile("termination-(\\d{1,9})");

  private ContainerRunFiles() {}

  /** Deletes the files of old runs, and returns the new, empty termination message file. */
  static Path prepare(PodPaths paths, ObjectMeta pod, String container, int attempt) {
    Path file = paths.terminationMessage(pod.getUid(), container, attempt);
    try {
      Files.createDirectories(file.getParent());
      deleteUpTo(file.resolveSibling(""), attempt - RETAINED_RUNS);
      Files.deleteIfExists(file);
      Files.createFile(file);
      // The container may run as any user, so the file is world-writable.
      return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-rw-rw-"));
    } catch (IOException failure) {
      throw new ContainerConfigException("cannot create the termination message file: " + failure);
    }
  }

  private static void deleteUpTo(Path directory, int attempt) throws IOException {
    if (attempt < 0) {
      return;
    }
    for (Path file : DirectoryListing.of(directory)) {
      Matcher name = ATTEMPT.matcher(file.getFileName().toString());
      if (name.matches() && Integer.parseInt(name.group(1)) <= attempt) {
        Files.deleteIfExists(file);
      }
    }
  }
}
