package kontiki.kvstore.server.raft.read;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.mvcc.Outcome;
import kontiki.kvstore.server.raft.RaftStatus;
import kontiki.kvstore.server.scheduling.TaskScheduler;
import org.junit.jupiter.api.Test;

/** Tests the read index in a cluster whose responses the test controls. */
class ReadIndexTest {
  private static final long SELF = 1;
  // Longer than a busy host can stall a test.
  private static final Duration ROUND = Duration.ofSeconds(5);
  private static final Outcome READ_NOW = Outcome.Unanswered.UNANSWERED;

  private final FakeCluster members = new FakeCluster();
  private final AppliedIndexTracker applied = new AppliedIndexTracker();
  private final ReadIndex reads = readIndex(ROUND, Duration.ofSeconds(60));

  @Test
  void leaderServesReadOnceMajorityConfirmsTerm() throws Exception {
    applied.advance(7);
    var read = reads.barrier();
    PendingRequest one = members.nextRequest();
    PendingRequest two = members.nextRequest();
    assertThat(read).isNotDone();
    one.respond(3);
    assertThat(read.get()).isEqualTo(READ_NOW);
    two.respond(3);
  }

  @Test
  void memberInLaterTermDoesNotConfirm() throws Exception {
    applied.advance(7);
    var read = reads.barrier();
    members.nextRequest().respond(4);
    members.nextRequest().respond(4);
    // The leader retries and still has no confirmation.
    PendingRequest again = members.nextRequest();
    assertThat(read).isNotDone();
    members.nextRequest().respond(4);
    again.respond(3);
    assertThat(read.get()).isEqualTo(READ_NOW);
  }

  @Test
  void readNeverUsesEarlierConfirmation() throws Exception {
    applied.advance(7);
    var first = reads.barrier();
    PendingRequest one = members.nextRequest();
    PendingRequest two = members.nextRequest();
    var second = reads.barrier();
    var third = reads.barrier();
    assertThat(members.requests).isEmpty();
    one.respond(3);
    two.respond(3);
    assertThat(first.get()).isEqualTo(READ_NOW);
    assertThat(second).isNotDone();
    members.nextRequest().respond(3);
    assertThat(second.get()).isEqualTo(READ_NOW);
    assertThat(third.get()).isEqualTo(READ_NOW);
  }

  @Test
  void termChangeInvalidatesConfirmation() throws Exception {
    applied.advance(7);
    var read = reads.barrier();
    PendingRequest one = members.nextRequest();
    PendingRequest two = members.nextRequest();
    members.role = new RaftStatus(4, 2, SELF, false);
    one.respond(3);
    two.respond(3);
    // The member is now a follower and asks the leader.
    members.nextRequest().respond(8);
    assertThat(read).isNotDone();
    applied.advance(8);
    assertThat(read.get()).isEqualTo(READ_NOW);
  }

  @Test
  void readWaitsForCommitIndexAtArrival() throws Exception {
    applied.advance(6);
    var read = reads.barrier();
    members.nextRequest().respond(3);
    members.commitIndex = 99;
    members.nextRequest().respond(3);
    assertThat(read).isNotDone();
    applied.advance(7);
    assertThat(read.get()).isEqualTo(READ_NOW);
  }

  @Test
  void singleMemberSendsNoRequests() throws Exception {
    members.voters = VoterConfiguration.stable(List.of(SELF));
    applied.advance(7);
    assertThat(reads.barrier().get()).isEqualTo(READ_NOW);
    assertThat(members.requests).isEmpty();
  }

  @Test
  void jointConfigurationNeedsBothMajorities() throws Exception {
    members.voters = new VoterConfiguration(List.of(SELF, 4L, 5L), List.of(SELF, 2L, 3L));
    applied.advance(7);
    var read = reads.barrier();
    Map<Long, PendingRequest> nextRequest = new TreeMap<>();
    for (int i = 0; i < 4; i++) {
      PendingRequest request = members.nextRequest();
      nextRequest.put(request.member(), request);
    }
    assertThat(nextRequest).containsOnlyKeys(2L, 3L, 4L, 5L);
    // Three of the five current voters, but only the leader among the previous voters.
    nextRequest.get(4L).respond(3);
    nextRequest.get(5L).respond(3);
    assertThat(read).isNotDone();
    nextRequest.get(3L).respond(3);
    assertThat(read.get()).isEqualTo(READ_NOW);
  }

  @Test
  void nonVotingLeaderDoesNotCountItself() throws Exception {
    members.voters = VoterConfiguration.stable(List.of(2L, 3L, 4L));
    applied.advance(7);
    var read = reads.barrier();
    members.nextRequest().respond(3);
    PendingRequest second = members.nextRequest();
    PendingRequest third = members.nextRequest();
    assertThat(read).isNotDone();
    second.respond(3);
    assertThat(read.get()).isEqualTo(READ_NOW);
    third.respond(3);
  }

  @Test
  void readTimesOutWithoutQuorum() throws Exception {
    applied.advance(7);
    var read = readIndex(Duration.ofMillis(20), Duration.ofMillis(30)).barrier();
    assertThat(read.get(10, TimeUnit.SECONDS)).isEqualTo(new Outcome.Refused(EtcdError.TIMEOUT));
  }

  @Test
  void readTimesOutIfIndexIsNeverApplied() throws Exception {
    members.voters = VoterConfiguration.stable(List.of(SELF));
    assertThat(readIndex(ROUND, Duration.ofMillis(30)).barrier().get(10, TimeUnit.SECONDS))
        .isEqualTo(new Outcome.Refused(EtcdError.TIMEOUT));
  }

  private ReadIndex readIndex(Duration round, Duration timeout) {
    return new ReadIndex(
        members,
        applied,
        new ReadIndex.Limits(round, Duration.ofMillis(1), timeout),
        TaskScheduler.system());
  }

  private record PendingRequest(long member, CompletableFuture<Long> reply) {
    void respond(long value) {
      reply.complete(value);
    }
  }

  private static final class FakeCluster implements ReadIndex.Cluster {
    private final BlockingQueue<PendingRequest> requests = new LinkedBlockingQueue<>();
    private volatile RaftStatus role = new RaftStatus(3, SELF, SELF, true);
    private volatile long commitIndex = 7;
    private volatile VoterConfiguration voters = VoterConfiguration.stable(List.of(SELF, 2L, 3L));

    PendingRequest nextRequest() throws InterruptedException {
      PendingRequest request = requests.poll(10, TimeUnit.SECONDS);
      assertThat(request).isNotNull();
      return request;
    }

    @Override
    public RaftStatus role() {
      return role;
    }

    @Override
    public VoterConfiguration voters() {
      return voters;
    }

    @Override
    public long commitIndex() {
      return commitIndex;
    }

    @Override
    public CompletableFuture<Long> termOf(long member) {
      return enqueue(member);
    }

    @Override
    public CompletableFuture<Long> fetchReadIndex(long leader) {
      return enqueue(leader);
    }

    private CompletableFuture<Long> enqueue(long member) {
      PendingRequest request = new PendingRequest(member, new CompletableFuture<>());
      requests.add(request);
      return request.reply();
    }
  }
}
