package kontiki.node.setup.maintenance.backup;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import kontiki.base.text.Units;
import kontiki.node.setup.host.system.FileTrees;
import kontiki.node.setup.maintenance.backup.Manifest.Consistency;
import kontiki.node.setup.maintenance.backup.NodeTask.PodHooks;
import kontiki.node.setup.spec.ProgramName;

/** Decides how a group of volumes is copied, and what its copy may be called. Pure. */
final class CopyRules {
  /** restic can restore no path that is much longer: Linux allows 4,095 bytes. */
  static final int MAX_PATH_BYTES = 4000;

  private static final int MAX_TIMES_DISK_SIZE = 4;
  private static final long MAX_MIRROR_ENTRIES = 100_000;

  /** With less free space, the kubelet starts to delete images, and then evicts pods. */
  private static final double MIN_FREE_SHARE = 0.15;

  /** A mirror is new to restic, which reads all of it. This much more is worth a short pause. */
  private static final long CHEAP_BYTES = 1L << 30;

  /** restic is faster than this on any host. */
  private static final long RESTIC_BYTES_PER_SECOND = 20L << 20;

  /** What is done while the pods are paused. */
  enum Method {
    /** restic saves the files that have changed since it saved them all. */
    DIRECT,
    /** A copy on the same disk is completed. restic saves that after the pause. */
    MIRROR
  }

  private CopyRules() {}

  /**
   * Returns why a volume is not copied. Sparse files and hard links cost a tenant no space, but
   * could keep restic reading for years.
   *
   * @param usedBytes the size of its namespace's earlier volumes in this backup
   */
  static Optional<String> refusal(
      FileTrees.Summary volume, NodeTask.Budget budget, long usedBytes, FileTrees.Space disk) {
    if (volume.longestPath() > MAX_PATH_BYTES) {
      return Optional.of(
          "it has a path of more than %d bytes, which could not be restored: shorten it"
              .formatted(MAX_PATH_BYTES));
    }
    long limit =
        budget.maxBytes() > 0 ? budget.maxBytes() : MAX_TIMES_DISK_SIZE * disk.totalBytes();
    long left = limit - usedBytes - budget.retainedBytes();
    if (volume.bytes() > left) {
      return Optional.of(
          "it has %s, counting sparse files and hard links, and its namespace has %s left on this node: see '%s backup configure --namespace-size'"
              .formatted(
                  Units.formatSize(volume.bytes()),
                  Units.formatSize(Math.max(0, left)),
                  ProgramName.NAME));
    }
    return Optional.empty();
  }

  /** Returns the methods to try for volumes that are being written, in order. */
  static List<Method> methods(
      FileTrees.Summary files, FileTrees.Space disk, boolean canClone, Duration pause) {
    long needed = canClone ? files.changedBytes() : files.bytes();
    if (files.entries() > MAX_MIRROR_ENTRIES
        || disk.freeBytes() - needed < MIN_FREE_SHARE * disk.totalBytes()) {
      return List.of(Method.DIRECT);
    }
    boolean isCheap = (files.bytes() - CHEAP_BYTES) / 4 <= files.changedBytes();
    return isCheap || files.changedBytes() > RESTIC_BYTES_PER_SECOND * pause.toSeconds()
        ? List.of(Method.MIRROR)
        : List.of(Method.DIRECT, Method.MIRROR);
  }

  /**
   * What a copy is worth.
   *
   * @param error why it is less than what was asked for
   */
  record Label(Consistency consistency, Optional<String> error) {}

  /**
   * Labels a copy of files that changed while no pod was paused.
   *
   * @param hooked the containers of each pod whose pre hook succeeded, at that time
   * @param pods the pods that declared a pre hook before or after the copy
   * @param running the containers of each of those pods after the copy
   */
  static Label withoutPause(
      Map<String, Set<String>> hooked, List<PodHooks> pods, Map<String, Set<String>> running) {
    boolean isCovered = !hooked.isEmpty();
    for (PodHooks pod : pods) {
      if (!hooked
          .getOrDefault(pod.uid(), Set.of())
          .equals(running.getOrDefault(pod.uid(), Set.of()))) {
        isCovered = false;
        if (hooked.containsKey(pod.uid()) || Objects.requireNonNull(pod.pre()).required()) {
          return new Label(
              Consistency.LIVE,
              Optional.of(
                  "pod %s started or stopped during the copy, so its pre hook did not cover that"
                      .formatted(pod.name())));
        }
      }
    }
    return new Label(isCovered ? Consistency.HOOKS : Consistency.LIVE, Optional.empty());
  }

  /**
   * Returns why a volume's copy is useless. Files may vanish only if it changed during the copy.
   */
  static Optional<String> readError(Restic.Saved saved, String handle, Consistency consistency) {
    boolean hasChanged = consistency == Consistency.LIVE || consistency == Consistency.HOOKS;
    return saved.readErrors().stream()
        .filter(error -> error.entry().isEmpty() || error.entry().equals(handle))
        .filter(error -> !(hasChanged && error.hasVanished()))
        .map(error -> "cannot read all files: " + error.text())
        .findFirst();
  }
}
