package kontiki.kvstore.server.raft.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.api.pb.PutRequest;
import kontiki.kvstore.api.pb.PutResponse;
import kontiki.kvstore.mvcc.Command;
import kontiki.kvstore.mvcc.Entry;
import kontiki.kvstore.mvcc.Outcome;
import kontiki.kvstore.server.raft.RaftStatus;
import kontiki.kvstore.server.scheduling.TaskScheduler;
import kontiki.kvstore.server.simulation.SimulatedProcess;
import kontiki.kvstore.server.simulation.SimulationClock;
import kontiki.kvstore.server.telemetry.EtcdRequestTrace;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the proposer against a scripted log. */
class ProposerTest {
  private static final long SELF = 1;
  private static final Outcome DONE = new Outcome.Done(PutResponse.getDefaultInstance());

  private final FakeLog log = new FakeLog();
  private Proposer proposer = proposer(limits(100, Duration.ofSeconds(60)));

  @AfterEach
  void close() {
    proposer.close();
  }

  @Test
  void sendsFirstRequestImmediatelyAndBatchesOthers() throws Exception {
    var first = proposer.propose(put("a"));
    Entry alone = log.take();
    assertThat(alone.commands()).hasSize(1);
    var second = proposer.propose(put("b"));
    var third = proposer.propose(put("c"));
    assertThat(log.entries).isEmpty();
    apply(alone, 1);
    assertThat(first.get()).isEqualTo(DONE);
    Entry together = log.take();
    assertThat(together.commands()).hasSize(2);
    apply(together, 1);
    assertThat(second.get()).isEqualTo(DONE);
    assertThat(third.get()).isEqualTo(DONE);
  }

  @Test
  void reproposesAfterLeaderChangeOnceCertainlyNotApplied() throws Exception {
    log.result = ProposalResult.UNKNOWN;
    var write = proposer.propose(put("a"));
    Entry lost = log.take();
    assertThat(lost.origin().term()).isEqualTo(1);
    log.role = new RaftStatus(2, SELF, SELF, true);
    proposer.wake();
    assertThat(log.entries.poll(50, TimeUnit.MILLISECONDS)).isNull();
    log.result = ProposalResult.COMMITTED;
    // An entry of the new term was applied, so the old entry can no longer take effect.
    proposer.applied(2);
    Entry again = log.take();
    assertThat(again.origin().term()).isEqualTo(2);
    assertThat(again.commands()).isEqualTo(lost.commands());
    // If the old entry shows up late, it is not mistaken for the new one.
    proposer.applied(lost.origin(), 2, List.of());
    assertThat(write).isNotDone();
    apply(again, 2);
    assertThat(write.get()).isEqualTo(DONE);
  }

  @Test
  void retriesUnproposedEntryImmediately() throws Exception {
    log.result = ProposalResult.NOT_PROPOSED;
    var write = proposer.propose(put("a"));
    log.take();
    log.result = ProposalResult.COMMITTED;
    Entry again = log.take();
    while (!again.origin().equals(log.lastCommitted)) {
      again = log.take();
    }
    apply(again, 1);
    assertThat(write.get()).isEqualTo(DONE);
  }

  @Test
  void rejectsRequestsBeyondLimit() throws Exception {
    proposer.close();
    proposer = proposer(limits(3, Duration.ofSeconds(60)));
    log.role = new RaftStatus(1, 0, SELF, false);
    List<CompletableFuture<Outcome>> waiting = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      waiting.add(proposer.propose(put("k" + i)));
    }
    assertThat(proposer.propose(put("one more")).get())
        .isEqualTo(new Outcome.Refused(EtcdError.REQUEST_TOO_MANY_REQUESTS));
    assertThat(waiting).noneMatch(CompletableFuture::isDone);
  }

  @Test
  void timesOutWithoutLeader() throws Exception {
    proposer.close();
    proposer = proposer(limits(3, Duration.ofMillis(50)));
    log.role = new RaftStatus(1, 0, SELF, false);
    assertThat(proposer.propose(put("a")).get(10, TimeUnit.SECONDS))
        .isEqualTo(new Outcome.Refused(EtcdError.TIMEOUT));
  }

  @Test
  void leaderOnlyCommandFailsAfterTermChange()
      throws ExecutionException, InterruptedException, TimeoutException {
    log.role = new RaftStatus(2, SELF, SELF, true);
    assertThat(proposer.proposeAsLeader(put("a"), 1).get(10, TimeUnit.SECONDS))
        .isEqualTo(new Outcome.Refused(EtcdError.NOT_LEADER));
  }

  @Test
  void tracesRequestSteps() throws Exception {
    var trace = new EtcdRequestTrace(System.nanoTime());
    List<CompletableFuture<Outcome>> write = new ArrayList<>();
    trace.run(() -> write.add(proposer.propose(put("a"))));
    Entry entry = log.take();
    assertThat(trace.text(System.nanoTime())).contains(" queue_ms=", " commit_ms=");
    proposer.claim(entry.origin());
    apply(entry, 1);
    assertThat(write.getFirst().get()).isEqualTo(DONE);
    assertThat(trace.text(System.nanoTime()))
        .matches(
            "slowest=[a-z]+ receive_ms=\\d+ queue_ms=\\d+ commit_ms=\\d+ apply_ms=\\d+"
                + " answer_ms=\\d+");
  }

  @Test
  void countsFailedProposals() throws Exception {
    log.role = new RaftStatus(2, SELF, SELF, true);
    var _ = proposer.proposeAsLeader(put("a"), 1).get(10, TimeUnit.SECONDS);
    assertThat(proposer.failedCount()).isEqualTo(1);
  }

  @Test
  void sendsBatchesWithoutItsDriver() {
    proposer.close();
    proposer =
        new Proposer(log, ProposerLimits.DEFAULT, InstantSource.system(), TaskScheduler.system());
    var _ = proposer.propose(put("a"));
    var second = proposer.propose(put("b"));
    apply(log.entries.remove(), 1);
    apply(log.entries.remove(), 1);
    assertThat(second).isCompletedWithValue(DONE);
  }

  @Test
  void leaseExpiryInLogOutlastsTimeoutOfItsBatch() {
    var clock = new SimulationClock(1);
    proposer.close();
    proposer =
        new Proposer(
            log, ProposerLimits.DEFAULT, InstantSource.system(), new SimulatedProcess(clock));
    proposer.start();
    var _ = proposer.propose(put("a"));
    var write = proposer.propose(put("b"));
    var expiry = proposer.proposeAsLeader(new Command.LeaseExpire(1), 1);
    apply(log.entries.remove(), 1);
    clock.advance(60_000);
    assertThat(write).isCompletedWithValue(new Outcome.Refused(EtcdError.TIMEOUT));
    apply(log.entries.remove(), 1);
    assertThat(expiry).isCompletedWithValue(DONE);
  }

  private void apply(Entry entry, long term) {
    proposer.applied(entry.origin(), term, entry.commands().stream().map(command -> DONE).toList());
  }

  private Proposer proposer(ProposerLimits limits) {
    Proposer started = new Proposer(log, limits, InstantSource.system(), TaskScheduler.system());
    started.start();
    return started;
  }

  private static ProposerLimits limits(int maxPending, Duration timeout) {
    return new ProposerLimits(
        maxPending, 1 << 20, 2, 10, 1 << 16, 50, timeout, Duration.ofMillis(1));
  }

  private static Command put(String key) {
    return new Command.Put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build());
  }

  private static final class FakeLog implements EntrySubmitter {
    private final BlockingQueue<Entry> entries = new LinkedBlockingQueue<>();
    private volatile RaftStatus role = new RaftStatus(1, SELF, SELF, true);
    private volatile ProposalResult result = ProposalResult.COMMITTED;
    private volatile Entry.Origin lastCommitted;

    @Override
    public RaftStatus role() {
      return role;
    }

    @Override
    public CompletableFuture<ProposalResult> submit(byte[] entry, RaftStatus givenTo) {
      ProposalResult now = result;
      Entry decoded = Entry.decode(ByteString.copyFrom(entry));
      if (now == ProposalResult.COMMITTED) {
        lastCommitted = decoded.origin();
      }
      entries.add(decoded);
      return CompletableFuture.completedFuture(now);
    }

    Entry take() throws InterruptedException {
      Entry entry = entries.poll(10, TimeUnit.SECONDS);
      assertThat(entry).isNotNull();
      return entry;
    }
  }
}
