package kontiki.node.kubelet.stats;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import kontiki.node.kubelet.files.DiskUsage;

/**
 * Measures the disk usage of volumes without making the caller wait for large ones. The caller
 * counts up to a limit per pod, and one background task per pod counts the rest. A count is cached
 * for a minute, as in Kubernetes. Thread-safe.
 */
final class VolumeUsageCache {
  /** The number of files per pod that are counted on the caller's thread. */
  static final int MAX_FOREGROUND_FILES = 2_000;

  private static final Duration TTL = Duration.ofMinutes(1);

  private enum State {
    /** Complete as of its timestamp. */
    COMPLETE,
    /** The larger of the last complete count and what the background task has found so far. */
    RUNNING,
    /** Complete, and not yet returned to a caller. */
    NEW
  }

  private record Count(DiskUsage usage, State state, Instant at) {}

  private final Map<Path, Count> counts = new ConcurrentHashMap<>();
  private final int foregroundFiles;
  private final Executor background;

  VolumeUsageCache() {
    this(MAX_FOREGROUND_FILES, task -> Thread.ofVirtual().name("volume-count").start(task));
  }

  VolumeUsageCache(int foregroundFiles, Executor background) {
    this.foregroundFiles = foregroundFiles;
    this.background = background;
  }

  /** Returns the disk usage of each volume of one pod. */
  Map<Path, DiskUsage> of(List<Path> volumes, Instant now) {
    Map<Path, DiskUsage> usages = new HashMap<>();
    List<Path> large = new ArrayList<>();
    long remaining = foregroundFiles;
    for (Path volume : volumes) {
      Count count = counts.computeIfPresent(volume, (_, cached) -> markReturned(cached, now));
      DiskUsage usage = count == null ? DiskUsage.NONE : count.usage();
      if (count == null || isOlder(count, TTL, now)) {
        long limit = remaining;
        DiskUsage found = DiskUsage.of(volume, soFar -> soFar.inodes() <= limit);
        remaining -= found.inodes();
        if (found.inodes() <= limit) {
          usage = found;
          counts.put(volume, new Count(found, State.COMPLETE, now));
        } else {
          usage = usage.max(found);
          large.add(volume);
        }
      }
      usages.put(volume, usage);
    }
    start(volumes, large, usages, now);
    counts.values().removeIf(count -> isOlder(count, TTL.multipliedBy(10), now));
    return usages;
  }

  /** Returns whether a background count is still running. */
  boolean isCounting() {
    return counts.values().stream().anyMatch(count -> count.state() == State.RUNNING);
  }

  private static Count markReturned(Count count, Instant now) {
    return count.state() == State.NEW ? new Count(count.usage(), State.COMPLETE, now) : count;
  }

  private static boolean isOlder(Count count, Duration age, Instant now) {
    return count.state() != State.RUNNING && !now.isBefore(count.at().plus(age));
  }

  private synchronized void start(
      List<Path> volumes, List<Path> large, Map<Path, DiskUsage> usages, Instant now) {
    boolean hasTask =
        volumes.stream()
            .map(counts::get)
            .anyMatch(count -> count != null && count.state() == State.RUNNING);
    if (!large.isEmpty() && !hasTask) {
      for (Path volume : large) {
        DiskUsage cached = usages.getOrDefault(volume, DiskUsage.NONE);
        counts.put(volume, new Count(cached, State.RUNNING, now));
      }
      background.execute(() -> count(large, now));
    }
  }

  private void count(List<Path> volumes, Instant started) {
    try {
      for (Path volume : volumes) {
        DiskUsage usage = DiskUsage.of(volume, soFar -> updateProgress(volume, soFar));
        counts.put(volume, new Count(usage, State.NEW, started));
      }
    } catch (RuntimeException | Error failure) {
      volumes.forEach(counts::remove);
      throw failure;
    }
  }

  private boolean updateProgress(Path volume, DiskUsage soFar) {
    counts.computeIfPresent(
        volume, (_, count) -> new Count(count.usage().max(soFar), count.state(), count.at()));
    return true;
  }
}
