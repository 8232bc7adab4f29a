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

/**
 * Measures the disk usage of volumes without making the caller wait for large ones. The caller
 * counts up to a limit per pod, and one background task per pod counts the rest. A count is cached
 * for a minute, as in Kubernetes. Thread-safe.
 */
final class VolumeCounts {
  /** The number of files per pod that are counted on the caller's thread. */
  static final int MAX_FOREGROUND_FILES = 2_000;

  private static final Duration VALID = Duration.ofMinutes(1);

  private enum State {
    /** Complete as of its timestamp. */
    COMPLETE,
    /** The larger of the last complete count and what the background task has found so far. */
    RUNNING,
    /** Complete, and not yet returned to a caller. */
    NEW
  }

  private record Count(Content content, State state, Instant at) {}

  private final Map<Path, Count> counts = new ConcurrentHashMap<>();
  private final int foregroundFiles;
  private final Executor background;

  VolumeCounts() {
    this(MAX_FOREGROUND_FILES, task -> Thread.ofVirtual().name("volume-count").start(task));
  }

  VolumeCounts(int foregroundFiles, Executor background) {
    this.foregroundFiles = foregroundFiles;
    this.background = background;
  }

  /** Returns the disk usage of each volume of one pod. */
  Map<Path, Content> of(List<Path> volumes, Instant now) {
    Map<Path, Content> contents = new HashMap<>();
    List<Path> large = new ArrayList<>();
    long remaining = foregroundFiles;
    for (Path volume : volumes) {
      Count count = counts.computeIfPresent(volume, (_, known) -> returned(known, now));
      Content content = count == null ? Content.NONE : count.content();
      if (count == null || isOlder(count, VALID, now)) {
        long limit = remaining;
        Content found = Content.of(volume, soFar -> soFar.inodes() <= limit);
        remaining -= found.inodes();
        if (found.inodes() <= limit) {
          content = found;
          counts.put(volume, new Count(found, State.COMPLETE, now));
        } else {
          content = content.max(found);
          large.add(volume);
        }
      }
      contents.put(volume, content);
    }
    start(volumes, large, contents, now);
    counts.values().removeIf(count -> isOlder(count, VALID.multipliedBy(10), now));
    return contents;
  }

  /** Returns whether a background count is still running. */
  boolean isCounting() {
    return counts.values().stream().anyMatch(count -> count.state() == State.RUNNING);
  }

  private static Count returned(Count count, Instant now) {
    return count.state() == State.NEW ? new Count(count.content(), State.COMPLETE, now) : count;
  }

  private static boolean isOlder(Count count, Duration age, Instant now) {
    return count.state() != State.RUNNING && !now.isBefore(count.at().plus(age));
  }

  private synchronized void start(
      List<Path> volumes, List<Path> large, Map<Path, Content> contents, Instant now) {
    boolean hasTask =
        volumes.stream()
            .map(counts::get)
            .anyMatch(count -> count != null && count.state() == State.RUNNING);
    if (!large.isEmpty() && !hasTask) {
      for (Path volume : large) {
        Content known = contents.getOrDefault(volume, Content.NONE);
        counts.put(volume, new Count(known, State.RUNNING, now));
      }
      background.execute(() -> count(large, now));
    }
  }

  private void count(List<Path> volumes, Instant started) {
    try {
      for (Path volume : volumes) {
        Content content = Content.of(volume, soFar -> raise(volume, soFar));
        counts.put(volume, new Count(content, State.NEW, started));
      }
    } catch (RuntimeException | Error failure) {
      volumes.forEach(counts::remove);
      throw failure;
    }
  }

  private boolean raise(Path volume, Content soFar) {
    counts.computeIfPresent(
        volume, (_, count) -> new Count(count.content().max(soFar), count.state(), count.at()));
    return true;
  }
}
