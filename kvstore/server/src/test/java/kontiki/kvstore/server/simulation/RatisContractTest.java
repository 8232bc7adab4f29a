package kontiki.kvstore.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import kontiki.kvstore.server.peer.AppendReceiver;
import kontiki.kvstore.server.peer.FollowerProgress;
import kontiki.kvstore.server.raft.ScriptedRatisServer;
import kontiki.kvstore.server.raft.proposal.ProposalResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Gives a real Ratis server and the {@link RatisModel} the same inputs, and compares them. */
class RatisContractTest {
  private static final long SEED = Long.getLong("seed", 1);
  private static final byte[] DATA = {1};
  private static final long ELECTION_MILLIS = ScriptedRatisServer.ELECTION.toMillis();

  private final RandomGenerator random = new SplittableRandom(SEED);
  private final RatisModel model = newModel(1, RatisModel.Disk.EMPTY);
  private ScriptedRatisServer ratis;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    System.out.println("seed " + SEED);
    ratis = new ScriptedRatisServer(directory, FollowerModel.MAX_ENTRIES);
  }

  @AfterEach
  void close() throws IOException {
    ratis.close();
  }

  @Test
  void followerHandlesAppendsAndVotesLikeModel() throws IOException {
    Set<AppendResult> results = EnumSet.noneOf(AppendResult.class);
    List<AppendEntriesRequestProto> sent = new ArrayList<>();
    for (long term = 1; term <= 20; term++) {
      // Each leader has the committed entries, some of the others, and new ones.
      var log =
          new ArrayList<>(
              model.log.subList(0, 1 + random.nextInt((int) model.commitIndex, model.log.size())));
      int shared = log.size();
      for (int i = 0; i < 6; i++) {
        log.add(RatisModel.entry(term, log.size(), DATA));
      }
      for (int i = 0; i < 20; i++) {
        if (i < 2 || random.nextInt(10) == 0) {
          compareVote(term - random.nextInt(2));
        }
        int from = random.nextInt(Math.max(0, shared - 2), log.size());
        sent.add(
            request(
                term,
                log,
                from,
                random.nextInt(from, log.size() + 1),
                random.nextInt(-1, shared + 2)));
        results.add(
            compareAppend(
                i == 0 || random.nextInt(4) > 0
                    ? sent.getLast()
                    : sent.get(random.nextInt(sent.size()))));
      }
    }
    assertThat(results).hasSize(3);
  }

  @Test
  void leaderTracksFollowersLikeModel() throws IOException {
    var log = entries(1, 8);
    compareAppend(request(1, log, 0, 8, 1));
    // One follower is behind, and the other has entries that the leader lacks.
    var peers =
        List.of(newModel(2, model.disk(2)), newModel(3, new RatisModel.Disk(1, 0, entries(1, 11))));
    elect();
    assertThat(ratis.propose(DATA, 2)).isCompletedWithValue(ProposalResult.NOT_PROPOSED);
    List<Runnable> inTransit = new ArrayList<>();
    for (int step = 0; step < 600; step++) {
      int peer = random.nextInt(2);
      if (model.commitIndex >= log.size() && random.nextInt(6) == 0) {
        var _ = propose();
      } else if (inTransit.size() <= random.nextInt(4)) {
        compareRequest(model.followers.get(peer), peers.get(peer), inTransit);
      } else {
        inTransit.remove(random.nextInt(inTransit.size())).run();
      }
      compareState();
    }
    assertThat(model.commitIndex).isGreaterThan(log.size());

    var uncommitted = propose();
    compareState();
    peers.getFirst().becomeFollower(5);
    inTransit.clear();
    compareRequest(model.followers.getFirst(), peers.getFirst(), inTransit);
    while (!inTransit.isEmpty()) {
      inTransit.removeFirst().run();
    }
    compareState();
    assertThat(uncommitted.join()).isNotEqualTo(ProposalResult.COMMITTED);
    assertThat(ratis.followers.get(2L).isRunning()).isFalse();
  }

  @Test
  void ratisAcknowledgesResentEntryBeforeSyncButReceiverWaits() throws IOException {
    var receiver = new AppendReceiver();
    var request = request(1, entries(1, 1), 0, 1, 0);
    ratis.stallDisk();
    var first = receiver.receive(request, ratis.server::appendEntriesAsync);
    assertThat(model.appendEntries(2, request)).isNotDone();

    var early = ratis.server.appendEntries(request);
    assertThat(early.getMatchIndex()).isZero();
    assertThat(model.appendEntries(2, request)).isCompletedWithValue(modeledFields(early));
    compareState();

    var resent =
        receiver.receive(
            request, again -> CompletableFuture.completedFuture(ratis.server.appendEntries(again)));
    assertThat(first).isNotDone();
    assertThat(resent).isNotDone();
    ratis.resumeDisk();
    assertThat(resent.join().getMatchIndex()).isZero();
    assertThat(ratis.division.getRaftLog().getFlushIndex()).isZero();
  }

  @Test
  void ratisCommitsUnmatchedFirstEntryButReceiverDoesNot() throws IOException {
    compareAppend(request(1, entries(1, 1), 0, 1, -1));
    var heartbeat = request(2, entries(2, 1), 0, 0, 0);
    new AppendReceiver().receive(heartbeat, ratis.server::appendEntriesAsync).join();
    assertThat(ratis.division.getRaftLog().getLastCommittedIndex()).isEqualTo(-1);
    model.becomeFollower(2);
    compareAppend(heartbeat);
    assertThat(model.commitIndex).isZero();
  }

  private void elect() throws IOException {
    ratis.server.startLeaderElection(
        StartLeaderElectionRequestProto.newBuilder()
            .setServerRequest(ratis.header(2))
            .setLeaderLastEntry(model.last().toProto())
            .build());
    eventually(() -> assertThat(ratis.followers).hasSize(2));
    model.becomeCandidate();
    model.becomeLeader(3, ELECTION_MILLIS, System::nanoTime);
    model.sync(1);
    compareState();
  }

  private CompletableFuture<ProposalResult> propose() {
    model.append(RatisModel.entry(model.term, model.log.size(), DATA));
    model.sync(1);
    return ratis.propose(DATA, model.term);
  }

  private void compareRequest(FollowerModel modeled, RatisModel peer, List<Runnable> inTransit) {
    FollowerProgress real = ratis.followers.get(peer.id);
    List<FollowerProgress> both = List.of(real, modeled);
    if (random.nextInt(10) == 0) {
      both.forEach(each -> each.setNextIndex(each.matchIndex() + 1));
    }
    assertThat(describe(modeled)).isEqualTo(describe(real));
    boolean empty = !modeled.hasAppendEntries() || random.nextInt(4) == 0;
    boolean entriesInFlight = random.nextBoolean();
    var request = modeled.newRequest(1, empty, entriesInFlight);
    assertThat(modeledFields(request))
        .isEqualTo(modeledFields(real.newRequest(1, empty, entriesInFlight)));
    both.forEach(each -> each.onSent(request));
    assertThat(describe(modeled)).isEqualTo(describe(real));
    long first = request.getEntriesCount() == 0 ? -1 : request.getEntries(0).getIndex();
    inTransit.add(() -> {
      var reply = peer.appendEntries(1, request);
      peer.sync(peer.unsyncedWrites());
      inTransit.add(
          () -> both.forEach(each -> each.onReply(reply.join(), first, System.nanoTime())));
    });
  }

  private AppendResult compareAppend(AppendEntriesRequestProto request) throws IOException {
    var reply = model.appendEntries(2, request);
    model.sync(model.unsyncedWrites());
    assertThat(reply).isCompletedWithValue(modeledFields(ratis.server.appendEntries(request)));
    compareState();
    return reply.join().getResult();
  }

  private void compareVote(long term) throws IOException {
    long candidate = random.nextLong(2, 4);
    TermIndex last =
        TermIndex.valueOf(
            Math.max(1, model.last().getTerm() + random.nextInt(-1, 2)),
            Math.max(0, model.last().getIndex() + random.nextInt(-1, 2)));
    var reply =
        ratis.server.requestVote(
            RequestVoteRequestProto.newBuilder()
                .setServerRequest(ratis.header(candidate))
                .setCandidateTerm(term)
                .setCandidateLastEntry(last.toProto())
                .build());
    assertThat(model.requestVote(candidate, term, last))
        .isEqualTo(reply.getServerReply().getSuccess());
    compareState();
  }

  private void compareState() {
    var log = ratis.division.getRaftLog();
    var info = ratis.division.getInfo();
    eventually(() -> {
      assertThat(info.getCurrentTerm()).isEqualTo(model.term);
      assertThat(Objects.toString(info.getLeaderId(), "0")).isEqualTo(Long.toString(model.leader));
      assertThat(info.isLeaderReady())
          .isEqualTo(model.isLeader() && model.termAt(model.commitIndex) == model.term);
      assertThat(log.getLastCommittedIndex()).isEqualTo(model.commitIndex);
      assertThat(log.getFlushIndex()).isEqualTo(model.syncedIndex);
      assertThat(LongStream.range(0, log.getNextIndex()).mapToObj(log::getTermIndex).toList())
          .isEqualTo(model.log.stream().map(TermIndex::valueOf).toList());
    });
  }

  private static void eventually(Runnable assertion) {
    Awaitility.await()
        .dontCatchUncaughtExceptions()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(1))
        .atMost(Duration.ofSeconds(30))
        .untilAsserted(assertion::run);
  }

  private static List<Object> describe(FollowerProgress progress) {
    return List.of(
        progress.isRunning(),
        progress.hasAppendEntries(),
        progress.matchIndex(),
        progress.leaderCommitIndex(),
        progress.followersNeeded(),
        progress.isVoter(),
        progress.needsSnapshot(),
        Math.round(8.0 * progress.getHeartbeatWaitTimeMs() / ELECTION_MILLIS));
  }

  private static List<Object> modeledFields(AppendEntriesRequestProto request) {
    return List.of(
        request.getLeaderTerm(),
        request.getLeaderCommit(),
        request.hasPreviousLog(),
        request.getPreviousLog(),
        request.getEntriesList().stream().map(TermIndex::valueOf).toList());
  }

  private static AppendEntriesReplyProto modeledFields(AppendEntriesReplyProto reply) {
    return reply.toBuilder().clearServerReply().clearFollowerCommit().clearIsHearbeat().build();
  }

  private AppendEntriesRequestProto request(
      long term, List<LogEntryProto> log, int from, int to, long commit) {
    var request =
        AppendEntriesRequestProto.newBuilder()
            .setServerRequest(ratis.header(2))
            .setLeaderTerm(term)
            .setLeaderCommit(commit)
            .addAllEntries(log.subList(from, to));
    if (from > 0) {
      request.setPreviousLog(TermIndex.valueOf(log.get(from - 1)).toProto());
    }
    return request.build();
  }

  private static List<LogEntryProto> entries(long term, int count) {
    return LongStream.range(0, count)
        .mapToObj(index -> RatisModel.entry(term, index, DATA))
        .toList();
  }

  private static RatisModel newModel(long id, RatisModel.Disk disk) {
    return new RatisModel(id, 3, disk, new RatisModel.Listener() {});
  }
}
