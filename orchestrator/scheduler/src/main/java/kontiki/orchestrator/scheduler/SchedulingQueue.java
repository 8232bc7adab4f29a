package kontiki.orchestrator.scheduler;

import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import kontiki.base.time.Backoff;
import kontiki.base.time.MonotonicClock;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.scheduler.plugin.ClusterEvent;
import org.jspecify.annotations.Nullable;

/**
 * The queue of pending pods. Active pods are ordered by priority and age. Pods that recently failed
 * back off. Unschedulable pods wait for a relevant cluster event, or at most {@link
 * #MAX_UNSCHEDULABLE_TIME}. Holds one entry per pending pod. Thread-safe.
 */
final class SchedulingQueue {
  static final Duration MAX_UNSCHEDULABLE_TIME = Duration.ofMinutes(5);

  enum State {
    ACTIVE,
    BACKOFF,
    UNSCHEDULABLE,
    IN_FLIGHT
  }

  /** A pod in the queue. Guarded by the queue's lock. */
  private static final class Entry {
    private Pod pod;
    private final long order;
    private State state = State.ACTIVE; // Only move() changes this.
    private int attempts;
    private final Instant addedAt;
    private Instant readyAt = Instant.MIN;
    private Instant lastAttempt = Instant.MIN;
    private QueueingHints hints = new QueueingHints(Set.of(), List.of());
    private boolean changedInFlight;
    private boolean isNominated;
    private boolean skippedLastBackoff;

    Entry(Pod pod, long order, Instant addedAt) {
      this.addedAt = addedAt;
      this.pod = pod;
      this.order = order;
    }

    int priority() {
      Integer priority = pod.getSpec().getPriority();
      return priority == null ? 0 : priority;
    }
  }

  private final InstantSource clock;
  private final Duration initialBackoff;
  private final Duration maxBackoff;
  private final Map<String, Entry> entries = new HashMap<>();
  private final PriorityQueue<Entry> active =
      new PriorityQueue<>(
          Comparator.comparing((Entry e) -> -(long) e.priority()).thenComparing(e -> e.order));
  private final PriorityQueue<Entry> waiting =
      new PriorityQueue<>(Comparator.comparing((Entry e) -> e.readyAt).thenComparing(e -> e.order));

  /** The in-flight and unschedulable pods, which cluster events may affect. */
  private final Set<Entry> awaitingEvents = new HashSet<>();

  /**
   * The pods in backoff that an event may have helped. They are taken early if no pod is active. A
   * pod skips at most every second backoff, so that frequent events cannot keep the scheduler busy.
   */
  private final TreeSet<Entry> retryWhenIdle = new TreeSet<>(active.comparator());

  private long order;
  private boolean closed;

  SchedulingQueue(InstantSource clock, Duration initialBackoff, Duration maxBackoff) {
    this.clock = MonotonicClock.of(clock);
    this.initialBackoff = initialBackoff;
    this.maxBackoff = maxBackoff;
  }

  /** Adds or updates a pending pod. */
  synchronized void put(Pod pod, boolean specChanged) {
    String key = Store.key(pod);
    Entry entry = entries.get(key);
    if (entry == null || !sameUid(entry.pod, pod)) {
      delete(key);
      entry = new Entry(pod, order++, clock.instant());
      entries.put(key, entry);
      active.add(entry);
    } else {
      entry.pod = pod;
      if (specChanged) {
        entry.changedInFlight = true;
        requeue(entry);
      }
    }
    notifyAll();
  }

  private static boolean sameUid(Pod a, Pod b) {
    String uid = a.getMetadata().getUid();
    return uid == null || uid.equals(b.getMetadata().getUid());
  }

  /** Removes a pod that is bound, deleted or no longer this scheduler's responsibility. */
  synchronized void delete(String key) {
    Entry entry = entries.remove(key);
    if (entry != null) {
      retryWhenIdle.remove(entry);
      awaitingEvents.remove(entry);
      switch (entry.state) {
        case ACTIVE -> active.remove(entry);
        case BACKOFF, UNSCHEDULABLE -> waiting.remove(entry);
        case IN_FLIGHT -> {}
      }
    }
  }

  /** Takes the next pod without waiting. */
  synchronized Optional<Pod> poll() {
    return Optional.ofNullable(takeActive());
  }

  /** Waits for the next pod. Returns empty once the queue is closed. */
  synchronized Optional<Pod> take() throws InterruptedException {
    while (!closed) {
      Pod pod = takeActive();
      if (pod != null) {
        return Optional.of(pod);
      }
      Entry first = waiting.peek();
      long nanos =
          first == null
              ? MAX_UNSCHEDULABLE_TIME.toNanos()
              : Math.max(1, Duration.between(clock.instant(), first.readyAt).toNanos());
      TimeUnit.NANOSECONDS.timedWait(this, nanos);
    }
    return Optional.empty();
  }

  private @Nullable Pod takeActive() {
    Instant now = clock.instant();
    for (Entry first = waiting.peek();
        first != null && !first.readyAt.isAfter(now);
        first = waiting.peek()) {
      waiting.remove();
      activate(first);
    }
    if (active.isEmpty() && !retryWhenIdle.isEmpty()) {
      Entry early = retryWhenIdle.first();
      waiting.remove(early);
      activate(early);
      early.skippedLastBackoff = true;
    }
    Entry entry = closed ? null : active.poll();
    if (entry == null) {
      return null;
    }
    move(entry, State.IN_FLIGHT);
    entry.attempts++;
    entry.changedInFlight = false;
    return entry.pod;
  }

  private void move(Entry entry, State state) {
    entry.state = state;
    if (state == State.IN_FLIGHT || state == State.UNSCHEDULABLE) {
      awaitingEvents.add(entry);
    } else {
      awaitingEvents.remove(entry);
    }
  }

  private void activate(Entry entry) {
    entry.isNominated = false;
    entry.skippedLastBackoff = false;
    retryWhenIdle.remove(entry);
    move(entry, State.ACTIVE);
    active.add(entry);
  }

  /** Marks an in-flight pod as unschedulable until one of the given events occurs. */
  void markUnschedulable(String key, Set<ClusterEvent> requeueEvents) {
    markUnschedulable(key, new QueueingHints(requeueEvents, List.of()));
  }

  void markUnschedulable(String key, QueueingHints hints) {
    markUnschedulable(key, hints, MAX_UNSCHEDULABLE_TIME);
  }

  /** Also retries the pod after a timeout, if no event has occurred by then. */
  synchronized void markUnschedulable(String key, QueueingHints hints, Duration timeout) {
    Entry entry = entries.get(key);
    if (entry == null || entry.state != State.IN_FLIGHT) {
      return;
    }
    entry.hints = hints;
    if (entry.changedInFlight) {
      backOff(entry);
    } else {
      move(entry, State.UNSCHEDULABLE);
      entry.lastAttempt = clock.instant();
      entry.readyAt =
          entry.lastAttempt.plus(Collections.min(List.of(timeout, MAX_UNSCHEDULABLE_TIME)));
      waiting.add(entry);
    }
    notifyAll();
  }

  /**
   * Like {@link #markUnschedulable}, but the pod never skips its backoff. Before the caches show
   * the scheduler's writes, another attempt could choose other victims or volumes.
   */
  synchronized void markNominated(String key, QueueingHints hints, Duration timeout) {
    Optional.ofNullable(entries.get(key)).ifPresent(entry -> entry.isNominated = true);
    markUnschedulable(key, hints, timeout);
  }

  /** Retries a pod with backoff after a transient error. */
  synchronized void requeueAfterError(String key) {
    Entry entry = entries.get(key);
    if (entry != null && entry.state == State.IN_FLIGHT) {
      backOff(entry);
      notifyAll();
    }
  }

  /** Retries an in-flight pod after a delay, which no event shortens. */
  synchronized void requeueAfter(String key, Duration delay) {
    Entry entry = entries.get(key);
    if (entry != null && entry.state == State.IN_FLIGHT) {
      move(entry, State.BACKOFF);
      entry.readyAt = clock.instant().plus(delay);
      waiting.add(entry);
      notifyAll();
    }
  }

  /** Returns whether {@link #take} would return at once. */
  synchronized boolean hasWork() {
    Entry first = waiting.peek();
    return closed
        || !active.isEmpty()
        || !retryWhenIdle.isEmpty()
        || (first != null && !first.readyAt.isAfter(clock.instant()));
  }

  private void backOff(Entry entry) {
    move(entry, State.BACKOFF);
    entry.readyAt = clock.instant().plus(backoff(entry.attempts));
    waiting.add(entry);
  }

  private Duration backoff(int attempts) {
    return Backoff.delay(initialBackoff, maxBackoff, attempts);
  }

  /** Requeues the pods that this event may help. They become active after their backoff. */
  void onClusterEvent(ClusterEvent change) {
    requeueMatching(entry -> entry.hints.changes().contains(change));
  }

  void onClusterEvent(QueueingHints.NodeChange change) {
    requeueMatching(entry -> entry.hints.mayHelp(change));
  }

  /** Requeues the pods that a change affects, whatever their hints are. */
  void requeuePods(Predicate<Pod> isAffected) {
    requeueMatching(entry -> isAffected.test(entry.pod));
  }

  private synchronized void requeueMatching(Predicate<Entry> matches) {
    List<Entry> requeued = new ArrayList<>();
    for (Entry entry : awaitingEvents) {
      if (entry.state == State.IN_FLIGHT) {
        entry.changedInFlight = true;
      } else if (entry.state == State.UNSCHEDULABLE && matches.test(entry)) {
        requeued.add(entry);
      }
    }
    requeued.forEach(this::requeue);
    if (!requeued.isEmpty()) {
      notifyAll();
    }
  }

  /** Moves an unschedulable pod to backoff, or to the active queue if its backoff has expired. */
  private void requeue(Entry entry) {
    if (entry.state != State.UNSCHEDULABLE) {
      return;
    }
    waiting.remove(entry);
    Instant earliest = entry.lastAttempt.plus(backoff(entry.attempts));
    if (earliest.isAfter(clock.instant())) {
      move(entry, State.BACKOFF);
      entry.readyAt = earliest;
      if (!entry.isNominated && !entry.skippedLastBackoff) {
        retryWhenIdle.add(entry);
      }
      waiting.add(entry);
    } else {
      activate(entry);
    }
  }

  /** Returns when the next waiting pod becomes active. */
  synchronized Optional<Instant> nextDue() {
    Entry first = active.isEmpty() ? waiting.peek() : null;
    return first == null ? Optional.empty() : Optional.of(first.readyAt);
  }

  /** How often a pod has been taken from the queue, and when it was added. */
  record Attempts(int count, Instant addedAt) {}

  /** Returns the attempts of a pod, or empty if it has left the queue. */
  synchronized Optional<Attempts> attempts(String key) {
    return Optional.ofNullable(entries.get(key))
        .map(entry -> new Attempts(entry.attempts, entry.addedAt));
  }

  /** Returns the number of pods in a state. */
  synchronized long count(State state) {
    return entries.values().stream().filter(entry -> entry.state == state).count();
  }

  synchronized int size() {
    return entries.size();
  }

  synchronized void close() {
    closed = true;
    notifyAll();
  }
}
