package kontiki.node.kubelet.volume;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import kontiki.base.files.DurableFiles;

/**
 * Limits the size of a volume's directory if its file system has project quotas, and does nothing
 * otherwise. Only the file system stores the projects. Their IDs are derived from the volume
 * handles, so that nodes that share a disk need not coordinate. Thread-safe.
 */
public final class ProjectQuotas {
  /** Far above the IDs that administrators and container runtimes use. */
  private static final int FIRST_PROJECT_ID = 1 << 30;

  private static final int MAX_TRIES = 8;

  private ProjectQuotas() {}

  private static List<Integer> candidateProjects(String handle) {
    int first = FIRST_PROJECT_ID + Math.floorMod(handle.hashCode(), FIRST_PROJECT_ID - MAX_TRIES);
    return IntStream.range(first, first + MAX_TRIES).boxed().toList();
  }

  /** Assigns a project to an empty directory, unless it already belongs to another project. */
  public static void assignProject(Path directory, String handle) throws IOException {
    try (QuotaSyscalls calls = new QuotaSyscalls(directory)) {
      if (!calls.hasQuotas() || calls.project() != 0) {
        return;
      }
      for (int project : candidateProjects(handle)) {
        if (calls.isFree(project)) {
          calls.setProject(project);
          return;
        }
      }
      throw new IOException(
          "all quota project IDs %s for volume %s are in use: copy its data to a new PVC"
              .formatted(candidateProjects(handle), handle));
    }
  }

  /** Returns the handle from which a volume's project ID was derived: its own, unless restored. */
  public static String projectHandle(Path volume, String handle) throws IOException {
    Path file = projectFile(volume);
    return Files.exists(file) ? Files.readString(file) : handle;
  }

  /** A restored volume has a new handle, but its files stay in their project. */
  public static void recordProjectHandle(Path volume, String projectHandle) throws IOException {
    DurableFiles.write(projectFile(volume), projectHandle.getBytes(StandardCharsets.UTF_8));
  }

  public static Path projectFile(Path volume) {
    return volume.resolveSibling(".project-" + volume.getFileName());
  }

  /** Removes a volume's limit, so that its project is free again once its files are deleted. */
  public static void clearLimit(Path volume, String handle) throws IOException {
    setLimit(volume, handle, 0);
    setLimit(volume, projectHandle(volume, handle), 0);
  }

  /** Sets the limit of a directory whose project this class assigned. 0 means unlimited. */
  static void setLimit(Path directory, String handle, long bytes) throws IOException {
    try (QuotaSyscalls calls = new QuotaSyscalls(directory)) {
      int project = calls.hasQuotas() ? calls.project() : 0;
      if (candidateProjects(handle).contains(project)) {
        calls.setLimit(project, bytes);
      }
    }
  }
}
