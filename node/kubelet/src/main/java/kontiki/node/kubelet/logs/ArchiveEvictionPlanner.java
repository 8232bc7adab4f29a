package kontiki.node.kubelet.logs;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import kontiki.base.limits.FairShare;

/** Chooses the archived files to evict, by {@link FairShare}. Pure. */
final class ArchiveEvictionPlanner {
  /** The heap that the index of a full archive may use. It bounds the number of small files. */
  private static final long MAX_INDEX_BYTES = 16 << 20;

  /** The heap for one file with its log and pod, not counting labels and owners. */
  private static final long INDEX_BYTES_PER_FILE = 2048;

  private static final long INDEX_BYTES_PER_LABEL = 100;

  /** A file of the archive, with the time of its last line. */
  record ArchivedFile(
      PodLogMetadata pod, ContainerLogFiles log, LogSegment segment, Instant last) {}

  private ArchiveEvictionPlanner() {}

  /** Returns the files to evict so that the others fit into the budget. */
  static List<ArchivedFile> overBudget(List<ArchivedFile> files, long maxBytes) {
    return FairShare.overBudget(
        files.stream()
            .sorted(
                Comparator.comparing(ArchivedFile::last)
                    .thenComparingLong(file -> file.segment().number()))
            .map(file -> new FairShare.Item<>(file, file.pod().namespace(), charge(file, maxBytes)))
            .toList(),
        maxBytes);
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
