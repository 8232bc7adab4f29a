package kontiki.orchestrator.scheduler;

import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.scheduler.plugin.ClusterChange;
import org.jspecify.annotations.Nullable;

/**
 * The queue of pending pods. Active pods are ordered by priority and age. Pods that recently failed
 * back off. Unschedulable pods wait for a relevant cluster event, or at most {@link #MOST_WAIT}.
 * Holds one entry per pending pod. Thread-safe.
 */
final class SchedulingQueue {
  static final Duration MOST_WAIT = Duration.ofMinutes(5);

  private static final int MAX_DOUBLINGS = 10;

  private enum Place {
    ACTIVE,
    BACKOFF,
    UNSCHEDULABLE,
    IN_FLIGHT
  }

  /** A pod in the queue. Guarded by the queue's lock. */
  private static final class Entry {
    private Pod pod;
    private final long order;
    private Place place = Place.ACTIVE; // Only move() changes this.
    private int attempts;
    private Instant until = Instant.MIN;
    private Hints hints = new Hints(Set.of(), List.of());
    private boolean changedMeanwhile;

    Entry(Pod pod, long order) {
      this.pod = pod;
      this.order = order;
    }

    int priority() {
      Integer priority = pod.getSpec().getPriority();
      return priority == null ? 0 : priority;
    }
  }

  private final InstantSource clock;
  private final Duration firstBackoff;
  private final Duration mostBackoff;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private final Map<String, Entry> entries = new HashMap<>();
  private final PriorityQueue<Entry> active =
      new PriorityQueue<>(
          Comparator.comparing((Entry e) -> -(long) e.priority()).thenComparing(e -> e.order));
  private final PriorityQueue<Entry> waiting =
      new PriorityQueue<>(Comparator.comparing((Entry e) -> e.until).thenComparing(e -> e.order));

  /** The in-flight and unschedulable pods, which cluster events may affect. */
  private final Set<Entry> concerned = new HashSet<>();

  private long order;
  private boolean closed;

  SchedulingQueue(InstantSource clock, Duration firstBackoff, Duration mostBackoff) {
    this.clock = clock;
    this.firstBackoff = firstBackoff;
    this.mostBackoff = mostBackoff;
  }

  /** Adds or updates a pending pod. */
  void put(Pod pod, boolean specChanged) {
    lock.lock();
    try {
      String key = Store.key(pod);
      Entry entry = entries.get(key);
      if (entry == null || !sameUid(entry.pod, pod)) {
        remove(key);
        entry = new Entry(pod, order++);
        entries.put(key, entry);
        active.add(entry);
      } else {
        entry.pod = pod;
        if (specChanged) {
          entry.changedMeanwhile = true;
          wake(entry);
        }
      }
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  private static boolean sameUid(Pod a, Pod b) {
    String uid = a.getMetadata().getUid();
    return uid == null || uid.equals(b.getMetadata().getUid());
  }

  /** Removes a pod that is bound, deleted or no longer this scheduler's responsibility. */
  void delete(String key) {
    lock.lock();
    try {
      remove(key);
    } finally {
      lock.unlock();
    }
  }

  private void remove(String key) {
    Entry entry = entries.remove(key);
    if (entry != null) {
      concerned.remove(entry);
      switch (entry.place) {
        case ACTIVE -> active.remove(entry);
        case BACKOFF, UNSCHEDULABLE -> waiting.remove(entry);
        case IN_FLIGHT -> {}
      }
    }
  }

  /** Takes the next pod without waiting. */
  Optional<Pod> poll() {
    lock.lock();
    try {
      return Optional.ofNullable(takeActive());
    } finally {
      lock.unlock();
    }
  }

  /** Waits for the next pod. Returns empty once the queue is closed. */
  Optional<Pod> take() throws InterruptedException {
    lock.lockInterruptibly();
    try {
      while (!closed) {
        Pod pod = takeActive();
        if (pod != null) {
          return Optional.of(pod);
        }
        Entry first = waiting.peek();
        long nanos =
            first == null
                ? MOST_WAIT.toNanos()
                : Math.max(1, Duration.between(clock.instant(), first.until).toNanos());
        if (!changed.await(nanos, TimeUnit.NANOSECONDS)) {
          continue;
        }
      }
      return Optional.empty();
    } finally {
      lock.unlock();
    }
  }

  private @Nullable Pod takeActive() {
    Instant now = clock.instant();
    for (Entry first = waiting.peek();
        first != null && !first.until.isAfter(now);
        first = waiting.peek()) {
      waiting.remove();
      activate(first);
    }
    Entry entry = closed ? null : active.poll();
    if (entry == null) {
      return null;
    }
    move(entry, Place.IN_FLIGHT);
    entry.attempts++;
    entry.changedMeanwhile = false;
    return entry.pod;
  }

  private void move(Entry entry, Place place) {
    entry.place = place;
    if (place == Place.IN_FLIGHT || place == Place.UNSCHEDULABLE) {
      concerned.add(entry);
    } else {
      concerned.remove(entry);
    }
  }

  private void activate(Entry entry) {
    move(entry, Place.ACTIVE);
    active.add(entry);
  }

  /** Marks an in-flight pod as unschedulable until one of the given events occurs. */
  void unschedulable(String key, Set<ClusterChange> helpedBy) {
    unschedulable(key, new Hints(helpedBy, List.of()));
  }

  void unschedulable(String key, Hints hints) {
    lock.lock();
    try {
      Entry entry = entries.get(key);
      if (entry == null || entry.place != Place.IN_FLIGHT) {
        return;
      }
      entry.hints = hints;
      if (entry.changedMeanwhile) {
        backOff(entry);
      } else {
        move(entry, Place.UNSCHEDULABLE);
        entry.until = clock.instant().plus(MOST_WAIT);
        waiting.add(entry);
      }
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /** Retries a pod with backoff after a transient error. */
  void failed(String key) {
    lock.lock();
    try {
      Entry entry = entries.get(key);
      if (entry != null && entry.place == Place.IN_FLIGHT) {
        backOff(entry);
        changed.signalAll();
      }
    } finally {
      lock.unlock();
    }
  }

  private void backOff(Entry entry) {
    move(entry, Place.BACKOFF);
    entry.until = clock.instant().plus(backoff(entry.attempts));
    waiting.add(entry);
  }

  private Duration backoff(int attempts) {
    Duration wait = firstBackoff.multipliedBy(1L << Math.min(attempts - 1, MAX_DOUBLINGS));
    return wait.compareTo(mostBackoff) > 0 ? mostBackoff : wait;
  }

  /** Requeues the pods that this event may help. They become active after their backoff. */
  void changed(ClusterChange change) {
    wakeThose(hints -> hints.changes().contains(change));
  }

  void changed(Hints.NodeChange change) {
    wakeThose(hints -> hints.mayHelp(change));
  }

  private void wakeThose(Predicate<Hints> helped) {
    lock.lock();
    try {
      List<Entry> woken = new ArrayList<>();
      for (Entry entry : concerned) {
        if (entry.place == Place.IN_FLIGHT) {
          entry.changedMeanwhile = true;
        } else if (entry.place == Place.UNSCHEDULABLE && helped.test(entry.hints)) {
          woken.add(entry);
        }
      }
      woken.forEach(this::wake);
      if (!woken.isEmpty()) {
        changed.signalAll();
      }
    } finally {
      lock.unlock();
    }
  }

  /** Moves an unschedulable pod to backoff, or to the active queue if its backoff has expired. */
  private void wake(Entry entry) {
    if (entry.place != Place.UNSCHEDULABLE) {
      return;
    }
    waiting.remove(entry);
    Instant tried = entry.until.minus(MOST_WAIT);
    Instant earliest = tried.plus(backoff(entry.attempts));
    if (earliest.isAfter(clock.instant())) {
      move(entry, Place.BACKOFF);
      entry.until = earliest;
      waiting.add(entry);
    } else {
      activate(entry);
    }
  }

  /** Returns when the next waiting pod becomes active. */
  Optional<Instant> nextDue() {
    lock.lock();
    try {
      Entry first = active.isEmpty() ? waiting.peek() : null;
      return first == null ? Optional.empty() : Optional.of(first.until);
    } finally {
      lock.unlock();
    }
  }

  int size() {
    lock.lock();
    try {
      return entries.size();
    } finally {
      lock.unlock();
    }
  }

  void close() {
    lock.lock();
    try {
      closed = true;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }
}
