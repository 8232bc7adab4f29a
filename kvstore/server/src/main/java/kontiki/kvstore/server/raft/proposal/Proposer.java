package kontiki.kvstore.server.raft.proposal;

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
import kontiki.kvstore.server.raft.RaftStatus;
import kontiki.kvstore.server.telemetry.EtcdRequestTrace;
import org.jspecify.annotations.Nullable;

/**
 * Batches requests into log entries and completes each request once its entry is applied
 * <em>locally</em>, so a client reads its own writes on the member it wrote to. If nothing is in
 * flight, a request is sent immediately (on the caller's thread if this member is the leader).
 * Otherwise requests accumulate into the next batch, which may wait briefly: see {@link
 * BatchDelay}.
 *
 * <p>A leader change neither loses nor duplicates requests: an entry is bound to one term ({@link
 * Entry.Origin}), and is proposed again only when it certainly never took effect.
 *
 * <p>Thread-safe. A dedicated thread proposes. The apply thread completes the futures, outside the
 * lock.
 */
public final class Proposer implements AutoCloseable {
  private static final Duration IDLE_WAIT = Duration.ofSeconds(1);

  private final EntrySubmitter submitter;
  private final ProposerLimits limits;
  private final InstantSource clock;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition work = lock.newCondition();
  private final ArrayDeque<Proposal> pending = new ArrayDeque<>();
  private final TreeMap<Long, ProposalBatch> inFlight = new TreeMap<>();
  private final LongAdder failed = new LongAdder();
  private final BatchDelay delay;
  private final Thread thread;
  private long pendingBytes;
  private long sequence;
  private long appliedTerm;
  private long retryAtNanos;
  private boolean closed;

  public Proposer(EntrySubmitter submitter, ProposerLimits limits, InstantSource clock) {
    this.submitter = submitter;
    this.limits = limits;
    this.clock = clock;
    this.delay = new BatchDelay(limits);
    // Entries from before a restart may still be applied, so sequence numbers must not collide with
    // theirs.
    this.sequence = clock.millis() << 20;
    this.retryAtNanos = System.nanoTime();
    this.thread = Thread.ofPlatform().name("proposer").daemon().unstarted(this::run);
  }

  public void start() {
    thread.start();
  }

  /** The future always completes. Cluster errors are reported as {@link Outcome.Refused}. */
  public CompletableFuture<Outcome> propose(Command command) {
    return enqueue(Proposal.of(command, 0, deadline()));
  }

  /** Fails with NOT_LEADER unless this member is the leader in {@code term}. */
  public CompletableFuture<Outcome> proposeAsLeader(Command command, long term) {
    return enqueue(Proposal.of(command, term, deadline()));
  }

  /** Returns the number of requests that are queued, or in the log but not yet applied. */
  public int pendingCount() {
    lock.lock();
    try {
      int count = pending.size();
      for (ProposalBatch batch : inFlight.values()) {
        count += batch.proposals().size();
      }
      return count;
    } finally {
      lock.unlock();
    }
  }

  /** Returns how many accepted requests failed because of a timeout or a leader change. */
  public long failedCount() {
    return failed.sum();
  }

  /** Returns the already decoded entry if it was proposed here and a client waits, or else null. */
  public @Nullable Entry claim(Entry.Origin origin) {
    lock.lock();
    try {
      ProposalBatch batch = inFlight.get(origin.sequence());
      if (batch == null || !batch.entry().origin().equals(origin)) {
        return null;
      }
      batch.enter(EtcdRequestTrace.Step.APPLY);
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
    ProposalBatch done;
    lock.lock();
    try {
      ProposalBatch batch = inFlight.get(origin.sequence());
      boolean ours = batch != null && batch.entry().origin().equals(origin);
      done = ours && origin.term() == term ? inFlight.remove(origin.sequence()) : null;
      termApplied(term);
      if (done != null && inFlight.isEmpty()) {
        delay.applied(done.proposals().size(), pending.size(), System.nanoTime());
      }
      if (done != null && !pending.isEmpty()) {
        work.signal();
      }
    } finally {
      lock.unlock();
    }
    if (done != null) {
      done.enter(EtcdRequestTrace.Step.ANSWER);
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

  /** Fails in-flight requests, because the installed snapshot may or may not include them. */
  public void stateReplaced() {
    List<ProposalBatch> lost;
    lock.lock();
    try {
      lost = new ArrayList<>(inFlight.values());
      inFlight.clear();
      work.signal();
    } finally {
      lock.unlock();
    }
    lost.forEach(batch -> reject(batch.proposals(), EtcdError.LEADER_CHANGED));
  }

  @Override
  public void close() {
    List<Proposal> remaining = new ArrayList<>();
    lock.lock();
    try {
      closed = true;
      remaining.addAll(pending);
      inFlight.values().forEach(batch -> remaining.addAll(batch.proposals()));
      pending.clear();
      inFlight.clear();
      work.signal();
    } finally {
      lock.unlock();
    }
    reject(remaining, EtcdError.STOPPED);
  }

  private void reject(List<Proposal> proposals, EtcdError error) {
    failed.add(proposals.size());
    ProposalBatch.reject(proposals, error);
  }

  private long deadline() {
    return System.nanoTime() + limits.timeout().toNanos();
  }

  private CompletableFuture<Outcome> enqueue(Proposal proposal) {
    ProposalBatch immediate = null;
    EtcdError error = null;
    lock.lock();
    try {
      immediate = startBatchIfIdle(proposal);
      if (immediate == null) {
        error = queue(proposal);
      }
    } finally {
      lock.unlock();
    }
    if (immediate != null) {
      send(immediate);
    } else if (error != null) {
      proposal.future().complete(new Outcome.Refused(error));
    }
    return proposal.future();
  }

  /** Fast path: on an idle leader, the request is appended without a thread handoff. */
  private @Nullable ProposalBatch startBatchIfIdle(Proposal proposal) {
    if (closed || !inFlight.isEmpty() || !pending.isEmpty() || proposal.onlyTerm() != 0) {
      return null;
    }
    RaftStatus role = submitter.role();
    return role.isLeader() && !isDelayed(1) ? startBatch(role, List.of(proposal)) : null;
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
    // The first request starts the timer of a delay.
    if ((inFlight.isEmpty() && (pending.size() == 1 || !isDelayed(pending.size())))
        || pending.size() >= limits.eagerBatch()) {
      work.signal();
    }
    return null;
  }

  private boolean isDelayed(int requests) {
    return delay.remainingNanos(requests, pendingBytes, System.nanoTime()) > 0;
  }

  private void run() {
    List<Proposal> timedOut = new ArrayList<>();
    List<Proposal> wrongTerm = new ArrayList<>();
    while (true) {
      ProposalBatch batch = null;
      lock.lock();
      try {
        if (closed) {
          return;
        }
        long now = System.nanoTime();
        collectTimedOut(now, timedOut);
        if (maySend(now)) {
          batch = nextBatch(now, wrongTerm);
        }
        if (batch == null && timedOut.isEmpty() && wrongTerm.isEmpty()) {
          awaitWork(now);
        }
      } catch (InterruptedException e) {
        return;
      } finally {
        lock.unlock();
      }
      reject(timedOut, EtcdError.TIMEOUT);
      timedOut.clear();
      reject(wrongTerm, EtcdError.NOT_LEADER);
      wrongTerm.clear();
      if (batch != null) {
        send(batch);
      }
    }
  }

  private void awaitWork(long now) throws InterruptedException {
    // Batches sent by other threads also need timeout checks.
    boolean idle = pending.isEmpty() && inFlight.isEmpty();
    long delayNanos = idle ? 0 : delay.remainingNanos(pending.size(), pendingBytes, now);
    work.awaitNanos(
        delayNanos > 0 ? delayNanos : (idle ? IDLE_WAIT : limits.retryDelay()).toNanos());
  }

  private boolean maySend(long now) {
    if (pending.isEmpty()
        || now - retryAtNanos < 0
        || delay.remainingNanos(pending.size(), pendingBytes, now) > 0) {
      return false;
    }
    return inFlight.isEmpty()
        || (inFlight.size() < limits.maxInFlight() && pending.size() >= limits.eagerBatch());
  }

  /** Returns the next batch, or null if there is no leader or nothing to send. */
  private @Nullable ProposalBatch nextBatch(long now, List<Proposal> wrongTerm) {
    RaftStatus role = submitter.role();
    if (!role.isLeader() && (!role.hasLeader() || role.leader() == role.self())) {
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
      if (next.onlyTerm() != 0 && !(role.isLeader() && role.term() == next.onlyTerm())) {
        wrongTerm.add(next);
      } else {
        chosen.add(next);
        bytes += next.size();
      }
    }
    if (chosen.isEmpty()) {
      return null;
    }
    return startBatch(role, chosen);
  }

  private ProposalBatch startBatch(RaftStatus role, List<Proposal> chosen) {
    ProposalBatch batch = ProposalBatch.of(role, ++sequence, clock.millis(), chosen);
    inFlight.put(batch.sequence(), batch);
    delay.sent(System.nanoTime());
    batch.enter(EtcdRequestTrace.Step.COMMIT);
    return batch;
  }

  private void send(ProposalBatch batch) {
    var _ =
        submitter
            .submit(batch.entry().encode(), batch.role())
            .thenAccept(result -> {
              if (result == ProposalResult.NOT_PROPOSED) {
                notProposed(batch);
              }
            });
  }

  private void notProposed(ProposalBatch batch) {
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
    List<ProposalBatch> lost =
        inFlight.values().stream().filter(batch -> batch.role().term() < term).toList();
    for (ProposalBatch batch : lost.reversed()) {
      inFlight.remove(batch.sequence());
      requeue(batch);
    }
    retryAtNanos = System.nanoTime();
    work.signal();
  }

  private void requeue(ProposalBatch batch) {
    for (Proposal proposal : batch.proposals().reversed()) {
      if (!proposal.future().isDone()) {
        pending.addFirst(proposal);
        pendingBytes += proposal.size();
      }
    }
  }

  private void collectTimedOut(long now, List<Proposal> timedOut) {
    while (!pending.isEmpty() && pending.peek().deadlineNanos() - now < 0) {
      Proposal expired = pending.remove();
      pendingBytes -= expired.size();
      timedOut.add(expired);
    }
    Iterator<ProposalBatch> batches = inFlight.values().iterator();
    while (batches.hasNext()) {
      ProposalBatch batch = batches.next();
      if (batch.proposals().stream().allMatch(p -> p.deadlineNanos() - now < 0)) {
        timedOut.addAll(batch.proposals());
        batches.remove();
      }
    }
  }
}
