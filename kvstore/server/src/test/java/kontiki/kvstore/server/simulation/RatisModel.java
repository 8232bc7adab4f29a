package kontiki.kvstore.server.simulation;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProtoOrBuilder;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * The log, term, vote and commit index of a Ratis server, including its defects. It has no timers.
 * {@link RatisContractTest} compares it with Ratis. Members have the IDs from 1, voters first.
 */
final class RatisModel {
  /** Receives the changes of the model. */
  interface Listener {
    default void onAppended(int index) {}

    default void onCommitted() {}

    default void onLeaderChanged() {}

    default void onSteppedDown() {}
  }

  /** What survives a power cut. */
  record Disk(long term, long votedFor, List<LogEntryProto> log) {
    static final Disk EMPTY = new Disk(0, 0, List.of());
  }

  private static final ByteString CLIENT_ID = ByteString.copyFromUtf8("0123456789abcdef");

  final long id;
  final int voters;
  final List<LogEntryProto> log;
  final List<FollowerModel> followers = new ArrayList<>();
  long term;
  long leader;
  long commitIndex = -1;
  long syncedIndex;

  /** The leader does not send the entries up to this index. The model keeps them for snapshots. */
  long purgedIndex = -1;

  private final Listener listener;
  private final Queue<Runnable> unsynced = new ArrayDeque<>();
  private long votedFor;

  RatisModel(long id, int voters, Disk disk, Listener listener) {
    this.id = id;
    this.voters = voters;
    this.term = disk.term();
    // Ratis reads a missing vote as a vote for an empty ID.
    this.votedFor = disk.votedFor() == 0 ? -1 : disk.votedFor();
    this.log = new ArrayList<>(disk.log());
    this.syncedIndex = log.size() - 1L;
    this.listener = listener;
  }

  Disk disk(int survivingEntries) {
    return new Disk(term, votedFor, List.copyOf(log.subList(0, survivingEntries)));
  }

  boolean isLeader() {
    return leader == id;
  }

  /** Returns 0 if the log has no such entry. */
  long termAt(long index) {
    return index < 0 || index >= log.size() ? 0 : log.get((int) index).getTerm();
  }

  TermIndex last() {
    return TermIndex.valueOf(termAt(log.size() - 1L), Math.max(0, log.size() - 1));
  }

  void becomeFollower(long newTerm) {
    if (isLeader()) {
      leader = 0;
      followers.clear();
      listener.onSteppedDown();
    }
    if (newTerm > term) {
      term = newTerm;
      votedFor = 0;
      leader = 0;
    }
  }

  void becomeCandidate() {
    becomeFollower(term + 1);
    votedFor = id;
  }

  void becomeLeader(int members, long electionMillis, LongSupplier nanoClock) {
    leader = id;
    for (long member = 1; member <= members; member++) {
      if (member != id) {
        followers.add(new FollowerModel(this, member, electionMillis, nanoClock));
      }
    }
    append(LogEntryProto.newBuilder().setTerm(term).setIndex(log.size()).build());
    listener.onLeaderChanged();
  }

  boolean requestVote(long candidate, long candidateTerm, TermIndex candidateLast) {
    boolean decided =
        (votedFor != 0 && votedFor != candidate) || (leader != 0 && leader != candidate);
    if (candidateTerm < term || (candidateTerm == term && decided)) {
      return false;
    }
    becomeFollower(candidateTerm);
    boolean granted = candidateLast.compareTo(last()) >= 0;
    if (granted) {
      votedFor = candidate;
      leader = 0;
    }
    return granted;
  }

  static LogEntryProto entry(long term, long index, byte[] data) {
    return LogEntryProto.newBuilder()
        .setTerm(term)
        .setIndex(index)
        .setStateMachineLogEntry(
            StateMachineLogEntryProto.newBuilder()
                .setClientId(CLIENT_ID)
                .setLogData(ByteString.copyFrom(data)))
        .build();
  }

  void append(LogEntryProto entry) {
    log.add(entry);
    unsynced.add(() -> {
      if (termAt(entry.getIndex()) == entry.getTerm()) {
        syncedIndex = Math.max(syncedIndex, entry.getIndex());
      }
    });
    listener.onAppended(log.size() - 1);
  }

  int unsyncedWrites() {
    return unsynced.size();
  }

  /** Completes the oldest writes. */
  void sync(int writes) {
    for (int i = 0; i < writes && !unsynced.isEmpty(); i++) {
      unsynced.remove().run();
    }
    commitMajority();
  }

  void commitMajority() {
    if (isLeader()) {
      long[] matched = new long[voters];
      Arrays.fill(matched, syncedIndex);
      for (FollowerModel follower : followers) {
        if (follower.isVoter()) {
          matched[(int) follower.id - 1] = follower.matchIndex();
        }
      }
      Arrays.sort(matched);
      long index = Math.min(matched[(voters - 1) / 2], syncedIndex);
      if (termAt(index) == term) {
        commit(index);
      }
    }
  }

  /** Ratis treats a missing previous entry as index 0, although the log starts at that index. */
  static long commitLimit(AppendEntriesRequestProtoOrBuilder request) {
    return request.getPreviousLog().getIndex() + request.getEntriesCount();
  }

  CompletableFuture<AppendEntriesReplyProto> appendEntries(
      long from, AppendEntriesRequestProto request) {
    var reply =
        AppendEntriesReplyProto.newBuilder()
            .setTerm(term)
            .setMatchIndex(-1)
            .setNextIndex(log.size());
    if (!recognizeLeader(from, request.getLeaderTerm())) {
      return CompletableFuture.completedFuture(reply.setResult(AppendResult.NOT_LEADER).build());
    }
    long expected = nextIndexIfInconsistent(request);
    if (expected >= 0) {
      return CompletableFuture.completedFuture(
          reply.setResult(AppendResult.INCONSISTENCY).setNextIndex(expected).build());
    }
    if (request.getEntriesCount() > 0) {
      long last = request.getEntriesList().getLast().getIndex();
      reply.setMatchIndex(last).setNextIndex(last + 1);
    }
    var response = new CompletableFuture<AppendEntriesReplyProto>();
    Runnable respond =
        () -> {
          commit(Math.min(request.getLeaderCommit(), commitLimit(request)));
          response.complete(reply.build());
        };
    // Ratis waits only for the entries that this request adds, not for those it already has.
    if (merge(request.getEntriesList())) {
      unsynced.add(respond);
    } else {
      respond.run();
    }
    return response;
  }

  /** Installs a snapshot in one step, as in the Raft paper. Ratis needs several. */
  boolean installSnapshot(long from, long leaderTerm, List<LogEntryProto> entries) {
    if (!recognizeLeader(from, leaderTerm)) {
      return false;
    }
    var _ = merge(entries);
    sync(unsyncedWrites());
    commit(entries.size() - 1L);
    return true;
  }

  private boolean recognizeLeader(long from, long leaderTerm) {
    if (leaderTerm < term) {
      return false;
    }
    becomeFollower(leaderTerm);
    if (leader != from) {
      leader = from;
      listener.onLeaderChanged();
    }
    return true;
  }

  private long nextIndexIfInconsistent(AppendEntriesRequestProto request) {
    if (request.getEntriesCount() > 0 && request.getEntries(0).getIndex() <= commitIndex) {
      return commitIndex + 1;
    }
    var previous = request.getPreviousLog();
    return request.hasPreviousLog() && termAt(previous.getIndex()) != previous.getTerm()
        ? Math.min(log.size(), previous.getIndex())
        : -1;
  }

  private boolean merge(List<LogEntryProto> entries) {
    boolean changed = false;
    for (LogEntryProto entry : entries) {
      if (termAt(entry.getIndex()) != entry.getTerm()) {
        log.subList((int) entry.getIndex(), log.size()).clear();
        syncedIndex = Math.min(syncedIndex, entry.getIndex() - 1);
        append(entry);
        changed = true;
      }
    }
    return changed;
  }

  private void commit(long index) {
    if (Math.min(index, syncedIndex) > commitIndex) {
      commitIndex = Math.min(index, syncedIndex);
      listener.onCommitted();
    }
  }
}
