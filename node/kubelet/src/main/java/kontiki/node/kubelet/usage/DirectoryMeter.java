package kontiki.node.kubelet.usage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import kontiki.base.time.MonotonicClock;
import kontiki.node.kubelet.files.DiskUsage;
import org.jspecify.annotations.Nullable;

/**
 * Knows roughly how much each of some directories holds, for a bounded share of a core.
 *
 * <p>Each directory is walked again after a time that grows with the square root of what its last
 * walk has cost. So a directory with millions of files does not keep the others from being fresh.
 * Memory does not depend on the number of files. Thread-safe; one thread calls {@link #measureDue}.
 */
public final class DirectoryMeter {
  /** The share of the time that the walks may take. */
  private static final double BUDGET = 0.005;

  /** The share of the time that one directory may take while the disk is nearly full. */
  private static final double URGENT_BUDGET = 0.1;

  private static final Duration MIN_INTERVAL = Duration.ofMinutes(1);
  private static final Duration MIN_URGENT_INTERVAL = Duration.ofSeconds(10);

  /** For a directory that nothing writes to, as far as the node knows. */
  private static final Duration IDLE_INTERVAL = Duration.ofHours(6);

  /** A caller may walk a directory with so few files itself. */
  private static final int SMALL_FILES = 200;

  private final InstantSource clock;
  private final InstantSource monotonic;
  private final Map<Path, Entry> entries = new ConcurrentHashMap<>();
  private final Set<Path> urgent = ConcurrentHashMap.newKeySet();
  private final Semaphore requests = new Semaphore(0);

  /** How much a directory held at a time. */
  public record Measurement(DiskUsage usage, Instant time) {}

  /**
   * @param identity changes when another directory replaces this one at the same path
   * @param wasInUse whether it could still change after the walk
   */
  private record Entry(
      Measurement measurement, Object identity, Instant end, Duration cost, boolean wasInUse) {}

  public DirectoryMeter(InstantSource clock) {
    this.clock = clock;
    this.monotonic = MonotonicClock.of(clock);
  }

  /** Returns the last measurement, or a new one if that is cheap. Empty until there is one. */
  public Optional<Measurement> read(Path directory) throws IOException {
    Entry entry = current(directory);
    boolean isSmall = entry == null || entry.measurement().usage().inodes() <= SMALL_FILES;
    if (isSmall && (entry == null || isOlder(entry, MIN_URGENT_INTERVAL))) {
      Entry fresh = measure(directory, true, SMALL_FILES);
      if (fresh.measurement().usage().inodes() <= SMALL_FILES) {
        entries.put(directory, fresh);
        return Optional.of(fresh.measurement());
      }
      hurry(directory);
    }
    return Optional.ofNullable(entry).map(Entry::measurement);
  }

  /** Has a directory measured soon, unless that would take more than the urgent budget. */
  public void refresh(Path directory) throws IOException {
    Entry entry = current(directory);
    if (entry == null
        || isOlder(entry, longer(MIN_URGENT_INTERVAL, seconds(entry.cost()) / URGENT_BUDGET))) {
      hurry(directory);
    }
  }

  /** Returns whether a measurement that was asked for is not complete yet. */
  public boolean isRefreshing() {
    return !urgent.isEmpty();
  }

  /**
   * Walks the directories whose turn has come, the cheapest first, and forgets all others.
   *
   * @param inUse for each directory, whether something may write to it
   */
  public void measureDue(Map<Path, Boolean> inUse) throws IOException {
    entries.keySet().retainAll(inUse.keySet());
    urgent.retainAll(inUse.keySet());
    double roots = entries.values().stream().mapToDouble(DirectoryMeter::rootOfCost).sum();
    List<Path> cheapestFirst = new ArrayList<>(inUse.keySet());
    Map<Path, Entry> known = Map.copyOf(entries);
    cheapestFirst.sort(
        Comparator.comparing(
            path -> known.containsKey(path) ? known.get(path).cost() : Duration.ZERO));
    for (Path directory : cheapestFirst) {
      boolean isInUse = inUse.getOrDefault(directory, false);
      Entry entry = current(directory);
      if (entry == null
          || urgent.contains(directory)
          || isOlder(entry, interval(entry, isInUse, roots))) {
        entries.put(directory, measure(directory, isInUse, Long.MAX_VALUE));
        urgent.remove(directory);
      }
    }
  }

  /** Waits until {@link #measureDue} may have work. */
  public void awaitWork() throws InterruptedException {
    if (requests.tryAcquire(MIN_INTERVAL.toSeconds(), TimeUnit.SECONDS)) {
      requests.drainPermits();
    }
  }

  /** With these intervals, the sum of cost / interval over all directories is the budget. */
  private static Duration interval(Entry entry, boolean isInUse, double roots) {
    Duration least = isInUse || entry.wasInUse() ? MIN_INTERVAL.minusSeconds(1) : IDLE_INTERVAL;
    return longer(least, rootOfCost(entry) * roots / BUDGET);
  }

  private static double rootOfCost(Entry entry) {
    return Math.sqrt(seconds(entry.cost()));
  }

  private static double seconds(Duration duration) {
    return duration.toNanos() / 1e9;
  }

  private static Duration longer(Duration least, double seconds) {
    return Duration.ofMillis(Math.max(least.toMillis(), (long) (seconds * 1000)));
  }

  private boolean isOlder(Entry entry, Duration age) {
    return !monotonic.instant().isBefore(entry.end().plus(age));
  }

  private void hurry(Path directory) {
    if (urgent.add(directory)) {
      requests.release();
    }
  }

  private @Nullable Entry current(Path directory) throws IOException {
    Entry entry = entries.get(directory);
    return entry != null && entry.identity().equals(identity(directory)) ? entry : null;
  }

  private Entry measure(Path directory, boolean isInUse, long maxFiles) throws IOException {
    Object identity = identity(directory);
    Instant time = clock.instant();
    Instant start = monotonic.instant();
    DiskUsage usage = DiskUsage.of(directory, soFar -> soFar.inodes() <= maxFiles);
    Instant end = monotonic.instant();
    return new Entry(
        new Measurement(usage, time), identity, end, Duration.between(start, end), isInUse);
  }

  private static Object identity(Path directory) throws IOException {
    try {
      return Files.getAttribute(directory, "unix:ino");
    } catch (NoSuchFileException deleted) {
      return "";
    }
  }
}
