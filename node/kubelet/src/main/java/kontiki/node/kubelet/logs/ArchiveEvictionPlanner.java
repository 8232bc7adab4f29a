package kontiki.node.kubelet.logs;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;

/**
 * Chooses the archived files to evict. The namespace that uses the most loses its oldest file
 * first, so a namespace that stays within an equal share of the budget loses nothing.
 */
final class ArchiveEvictionPlanner {
  /** The heap that the index of a full archive may use. It bounds the number of small files. */
  private static final long MAX_INDEX_BYTES = 16 << 20;

  /** The heap for one file with its log and pod, not counting labels and owners. */
  private static final long INDEX_BYTES_PER_FILE = 2048;

  private static final long INDEX_BYTES_PER_LABEL = 100;

  /** A file of the archive, with the time of its last line. */
  record ArchivedFile(
      PodLogMetadata pod, ContainerLogFiles log, LogSegment segment, Instant last) {}

  private static final class NamespaceUsage {
    final Queue<ArchivedFile> files =
        new PriorityQueue<>(
            Comparator.comparing(ArchivedFile::last)
                .thenComparingLong(file -> file.segment().number()));
    long bytes;
  }

  private ArchiveEvictionPlanner() {}

  /** Returns the files to evict so that the others fit into the budget. */
  static List<ArchivedFile> overBudget(List<ArchivedFile> files, long maxBytes) {
    long total = files.stream().mapToLong(file -> charge(file, maxBytes)).sum();
    if (total <= maxBytes) {
      return List.of();
    }
    Map<String, NamespaceUsage> namespaces = new HashMap<>();
    for (ArchivedFile file : files) {
      NamespaceUsage usage =
          namespaces.computeIfAbsent(file.pod().namespace(), _ -> new NamespaceUsage());
      usage.files.add(file);
      usage.bytes += charge(file, maxBytes);
    }
    Queue<NamespaceUsage> largest = new PriorityQueue<>(Comparator.comparingLong(u -> -u.bytes));
    largest.addAll(namespaces.values());
    List<ArchivedFile> evicted = new ArrayList<>();
    while (total > maxBytes) {
      NamespaceUsage usage = largest.remove();
      ArchivedFile file = usage.files.remove();
      evicted.add(file);
      usage.bytes -= charge(file, maxBytes);
      total -= charge(file, maxBytes);
      largest.add(usage);
    }
    return evicted;
  }

  /** Returns a file's size, or its share of the index as a share of the budget if that is more. */
  private static long charge(ArchivedFile file, long maxBytes) {
    long indexBytes = INDEX_BYTES_PER_FILE;
    for (Map.Entry<String, String> label : file.pod().labels().entrySet()) {
      indexBytes += INDEX_BYTES_PER_LABEL + label.getKey().length() + label.getValue().length();
    }
    for (PodLogMetadata.Owner owner : file.pod().owners()) {
      indexBytes += owner.kind().length() + owner.name().length();
    }
    long share = (long) Math.ceil((double) maxBytes * indexBytes / MAX_INDEX_BYTES);
    return Math.max(1, Math.max(file.segment().bytes(), share));
  }
}
