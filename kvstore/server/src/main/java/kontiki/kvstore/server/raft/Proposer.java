package kontiki.kvstore.server.raft;

import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.mvcc.Command;
import kontiki.kvstore.mvcc.Entry;
import kontiki.kvstore.mvcc.Outcome;
import kontiki.kvstore.server.telemetry.Trace;
import org.jspecify.annotations.Nullable;

/**
 * Batches requests into log entries and completes each request once its entry is applied
 * <em>locally</em>, so a client reads its own writes on the member it wrote to. If nothing is in
 * flight, a request is sent immediately (on the caller's thread if this member is the leader).
 * Otherwise requests accumulate into the next batch.
 *
 * <p>A leader change neither loses nor duplicates requests: an entry is bound to one term ({@link
 * Entry.Origin}), and is proposed again only when it certainly never took effect.
 *
 * <p>Thread-safe. A dedicated thread proposes. The apply thread completes the futures, outside the
 * lock.
 */
public final class Proposer implements AutoCloseable {
  private static final Duration IDLE = Duration.ofSeconds(1);

  private final Route route;
  private final ProposerLimits limits;
  private final InstantSource clock;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition work = lock.newCondition();
  private final ArrayDeque<Proposal> pending = new ArrayDeque<>();
  private final TreeMap<Long, Batch> inFlight = new TreeMap<>();
  private final LongAdder failed = new LongAdder();
  private final Thread thread;
  private long pendingBytes;
  private long sequence;
  private long appliedTerm;
  private long retryAtNanos;
  private boolean closed;

  public Proposer(Route route, ProposerLimits limits, InstantSource clock) {
    this.route = route;
    this.limits = limits;
    this.clock = clock;
    // Entries from before a restart may still be applied, so sequence numbers must not collide with
    // theirs.
    this.sequence = clock.millis() << 20;
    this.retryAtNanos = System.nanoTime();
    this.thread = Thread.ofPlatform().name("proposer").daemon().unstarted(this::run);
  }

  public void start() {
    thread.start();
  }

  /**
   * Proposes a command. The future always completes; cluster errors are reported as {@link
   * Outcome.Refused}.
   */
  public CompletableFuture<Outcome> propose(Command command) {
    return enqueue(Proposal.of(command, 0, deadline()));
  }

  /**
   * Proposes a command only while this member is the leader in {@code term}. Otherwise fails with
   * NOT_LEADER.
   */
  public CompletableFuture<Outcome> proposeAsLeader(Command command, long term) {
    return enqueue(Proposal.of(command, term, deadline()));
  }

  /** Returns the number of requests that are queued, or in the log but not yet applied. */
  public int pendingCount() {
    lock.lock();
    try {
      int count = pending.size();
      for (Batch batch : inFlight.values()) {
        count += batch.proposals().size();
      }
      return count;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Returns the number of accepted requests that failed, because of a timeout or a leader change.
   */
  public long failedCount() {
    return failed.sum();
  }

  /**
   * Returns the already decoded entry if this member proposed it and a client is waiting, otherwise
   * null.
   */
  public @Nullable Entry claim(Entry.Origin origin) {
    lock.lock();
    try {
      Batch batch = inFlight.get(origin.sequence());
      if (batch == null || !batch.entry().origin().equals(origin)) {
        return null;
      }
      batch.enter(Trace.Step.APPLY);
      return batch.entry();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Reports that an entry was applied. Called in log order.
   *
   * @param term the term of its log position
   * @param outcomes the results of its commands; empty if the entry was ignored
   */
  public void applied(Entry.Origin origin, long term, List<Outcome> outcomes) {
    Batch done;
    lock.lock();
    try {
      Batch batch = inFlight.get(origin.sequence());
      boolean ours = batch != null && batch.entry().origin().equals(origin);
      done = ours && origin.term() == term ? inFlight.remove(origin.sequence()) : null;
      termApplied(term);
      if (done != null && !pending.isEmpty()) {
        work.signal();
      }
    } finally {
      lock.unlock();
    }
    if (done != null) {
      done.enter(Trace.Step.ANSWER);
      done.complete(outcomes);
    }
  }

  /** Reports that a Ratis-internal entry of {@code term} was applied. */
  public void applied(long term) {
    lock.lock();
    try {
      termApplied(term);
    } finally {
      lock.unlock();
    }
  }

  /** Wakes the proposer thread because the leader may have changed. */
  public void wake() {
    lock.lock();
    try {
      retryAtNanos = System.nanoTime();
      work.signal();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Fails the in-flight requests after a snapshot was installed, because it may or may not include
   * them.
   */
  public void stateReplaced() {
    List<Batch> lost;
    lock.lock();
    try {
      lost = new ArrayList<>(inFlight.values());
      inFlight.clear();
      work.signal();
    } finally {
      lock.unlock();
    }
    lost.forEach(batch -> refuse(batch.proposals(), EtcdError.LEADER_CHANGED));
  }

  @Override
  public void close() {
    List<Proposal> left = new ArrayList<>();
    lock.lock();
    try {
      closed = true;
      left.addAll(pending);
      inFlight.values().forEach(batch -> left.addAll(batch.proposals()));
      pending.clear();
      inFlight.clear();
      work.signal();
    } finally {
      lock.unlock();
    }
    refuse(left, EtcdError.STOPPED);
  }

  private void refuse(List<Proposal> proposals, EtcdError error) {
    failed.add(proposals.size());
    Batch.refuse(proposals, error);
  }

  private long deadline() {
    return System.nanoTime() + limits.timeout().toNanos();
  }

  private CompletableFuture<Outcome> enqueue(Proposal proposal) {
    Batch alone = null;
    EtcdError refusal = null;
    lock.lock();
    try {
      alone = aloneIfIdle(proposal);
      if (alone == null) {
        refusal = queue(proposal);
      }
    } finally {
      lock.unlock();
    }
    if (alone != null) {
      send(alone);
    } else if (refusal != null) {
      proposal.future().complete(new Outcome.Refused(refusal));
    }
    return proposal.future();
  }

  /** Fast path: on an idle leader, the request is appended without a thread handoff. */
  private @Nullable Batch aloneIfIdle(Proposal proposal) {
    if (closed || !inFlight.isEmpty() || !pending.isEmpty() || proposal.onlyTerm() != 0) {
      return null;
    }
    Role role = route.role();
    return role.leads() ? inFlight(role, List.of(proposal)) : null;
  }

  /** Queues the request. Returns null on success, or the reason for rejecting it. */
  private @Nullable EtcdError queue(Proposal proposal) {
    if (closed) {
      return EtcdError.STOPPED;
    }
    if (pending.size() >= limits.maxPending()
        || pendingBytes + proposal.size() > limits.maxPendingBytes()) {
      return EtcdError.REQUEST_TOO_MANY_REQUESTS;
    }
    pending.add(proposal);
    pendingBytes += proposal.size();
    if (inFlight.isEmpty() || pending.size() >= limits.eagerBatch()) {
      work.signal();
    }
    return null;
  }

  private void run() {
    List<Proposal> timedOut = new ArrayList<>();
    List<Proposal> disowned = new ArrayList<>();
    while (true) {
      Batch batch = null;
      lock.lock();
      try {
        if (closed) {
          return;
        }
        long now = System.nanoTime();
        collectTimedOut(now, timedOut);
        if (maySend(now)) {
          batch = nextBatch(now, disowned);
        }
        if (batch == null && timedOut.isEmpty() && disowned.isEmpty()) {
          pause();
        }
      } catch (InterruptedException e) {
        return;
      } finally {
        lock.unlock();
      }
      refuse(timedOut, EtcdError.TIMEOUT);
      timedOut.clear();
      refuse(disowned, EtcdError.NOT_LEADER);
      disowned.clear();
      if (batch != null) {
        send(batch);
      }
    }
  }

  private void pause() throws InterruptedException {
    // Batches sent by other threads also need timeout checks.
    boolean idle = pending.isEmpty() && inFlight.isEmpty();
    long unused = work.awaitNanos((idle ? IDLE : limits.retryDelay()).toNanos());
  }

  private boolean maySend(long now) {
    if (pending.isEmpty() || now - retryAtNanos < 0) {
      return false;
    }
    return inFlight.isEmpty()
        || (inFlight.size() < limits.maxInFlight() && pending.size() >= limits.eagerBatch());
  }

  /** Returns the next batch, or null if there is no leader or nothing to send. */
  private @Nullable Batch nextBatch(long now, List<Proposal> disowned) {
    Role role = route.role();
    if (!role.leads() && (!role.hasLeader() || role.leader() == role.self())) {
      retryAtNanos = now + limits.retryDelay().toNanos();
      return null;
    }
    List<Proposal> chosen = new ArrayList<>();
    int bytes = 0;
    while (!pending.isEmpty() && chosen.size() < limits.maxBatch()) {
      Proposal next = pending.peek();
      if (!chosen.isEmpty() && bytes + next.size() > limits.maxBatchBytes()) {
        break;
      }
      pending.remove();
      pendingBytes -= next.size();
      if (next.onlyTerm() != 0 && !(role.leads() && role.term() == next.onlyTerm())) {
        disowned.add(next);
      } else {
        chosen.add(next);
        bytes += next.size();
      }
    }
    if (chosen.isEmpty()) {
      return null;
    }
    return inFlight(role, chosen);
  }

  private Batch inFlight(Role role, List<Proposal> chosen) {
    Batch batch = Batch.of(role, ++sequence, clock.millis(), chosen);
    inFlight.put(batch.sequence(), batch);
    batch.enter(Trace.Step.COMMIT);
    return batch;
  }

  private void send(Batch batch) {
    var unused =
        route
            .submit(batch.entry().encode(), batch.role())
            .thenAccept(fate -> {
              if (fate == Fate.NOT_PROPOSED) {
                notProposed(batch);
              }
            });
  }

  private void notProposed(Batch batch) {
    lock.lock();
    try {
      if (inFlight.remove(batch.sequence(), batch)) {
        requeue(batch);
        retryAtNanos = System.nanoTime() + limits.retryDelay().toNanos();
        work.signal();
      }
    } finally {
      lock.unlock();
    }
  }

  /** Requeues in-flight entries of earlier terms, which can no longer be applied. */
  private void termApplied(long term) {
    if (term <= appliedTerm) {
      return;
    }
    appliedTerm = term;
    List<Batch> lost =
        inFlight.values().stream().filter(batch -> batch.role().term() < term).toList();
    for (Batch batch : lost.reversed()) {
      inFlight.remove(batch.sequence());
      requeue(batch);
    }
    retryAtNanos = System.nanoTime();
    work.signal();
  }

  private void requeue(Batch batch) {
    for (Proposal proposal : batch.proposals().reversed()) {
      if (!proposal.future().isDone()) {
        pending.addFirst(proposal);
        pendingBytes += proposal.size();
      }
    }
  }

  private void collectTimedOut(long now, List<Proposal> timedOut) {
    while (!pending.isEmpty() && pending.peek().deadlineNanos() - now < 0) {
      Proposal late = pending.remove();
      pendingBytes -= late.size();
      timedOut.add(late);
    }
    Iterator<Batch> batches = inFlight.values().iterator();
    while (batches.hasNext()) {
      Batch batch = batches.next();
      if (batch.proposals().stream().allMatch(p -> p.deadlineNanos() - now < 0)) {
        timedOut.addAll(batch.proposals());
        batches.remove();
      }
    }
  }
}
