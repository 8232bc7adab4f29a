package kontiki.node.kubelet.volume;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Limits what a volume's directory holds, where its file system has project quotas; does nothing
 * elsewhere. The file system alone remembers projects. Their numbers follow from the volumes'
 * handles, so that nodes that share a disk need not agree on them. Thread-safe.
 */
final class ProjectQuotas {
  /** Far above the numbers that people and container engines choose. */
  private static final int FIRST = 1 << 30;

  private static final int MAX_TRIES = 8;

  private ProjectQuotas() {}

  private static List<Integer> projects(String handle) {
    int first = FIRST + Math.floorMod(handle.hashCode(), FIRST - MAX_TRIES);
    return IntStream.range(first, first + MAX_TRIES).boxed().toList();
  }

  /** Makes an empty directory a project, unless it lies within somebody else's. */
  static void begin(Path directory, String handle) throws IOException {
    try (QuotaCalls calls = new QuotaCalls(directory)) {
      if (!calls.hasQuotas() || calls.project() != 0) {
        return;
      }
      for (int project : projects(handle)) {
        if (calls.isFree(project)) {
          calls.join(project);
          return;
        }
      }
      throw new IOException(
          "others have all the quota projects %s that %s may have: make its claim anew"
              .formatted(projects(handle), handle));
    }
  }

  /** Sets the limit of a directory that was begun here; 0 is none. */
  static void limit(Path directory, String handle, long bytes) throws IOException {
    try (QuotaCalls calls = new QuotaCalls(directory)) {
      int project = calls.hasQuotas() ? calls.project() : 0;
      if (projects(handle).contains(project)) {
        calls.limit(project, bytes);
      }
    }
  }
}
