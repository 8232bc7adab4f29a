package kontiki.chaos.mutant;

import static kontiki.chaos.fault.FaultKind.DEAF_LEADER;
import static kontiki.chaos.fault.FaultKind.OUTRUN;
import static kontiki.chaos.fault.FaultKind.PANIC;
import static kontiki.chaos.fault.FaultKind.PARTITION_LEADER;
import static kontiki.chaos.fault.FaultKind.POWER_CUT;
import static kontiki.chaos.fault.FaultKind.STALE_LEADER;
import static kontiki.chaos.fault.FaultKind.TERMINATE;
import static kontiki.chaos.mutant.Change.How.INSTEAD;
import static kontiki.chaos.mutant.Change.How.WITH_RESULT;
import static kontiki.chaos.workload.WorkloadKind.APPEND;
import static kontiki.chaos.workload.WorkloadKind.KUBERNETES;
import static kontiki.chaos.workload.WorkloadKind.LOCKS;
import static kontiki.chaos.workload.WorkloadKind.REGISTERS;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import kontiki.chaos.checker.Verdict;

/** A store with one injected bug, and the run that detects it. */
enum Mutant {
  ACKNOWLEDGE_BEFORE_SYNC(
      new Change(
          "org.apache.ratis.server.raftlog.segmented.BufferedWriteChannel",
          "flush",
          INSTEAD,
          "FileChannel.force",
          "acknowledgeBeforeSync"),
      new Trial(REGISTERS, 30, 4, POWER_CUT),
      "lost-writes"),
  READ_WITHOUT_BARRIER(
      new Change(
          "kontiki.kvstore.server.front.KvService",
          Change.ANY,
          INSTEAD,
          "ReadIndex.barrier",
          "readWithoutBarrier"),
      new Trial(REGISTERS, 15, 0),
      "linearizable"),
  READ_BEFORE_APPLIED(
      new Change(
          "kontiki.kvstore.server.raft.read.ReadIndex",
          "awaitApplied",
          INSTEAD,
          "AppliedIndexTracker.reaches",
          "readBeforeApplied"),
      new Trial(REGISTERS, 15, 0),
      "linearizable"),
  READ_WITHOUT_QUORUM(
      new Change(
          "kontiki.kvstore.server.raft.read.ReadIndex$Confirmation",
          "onResponse",
          INSTEAD,
          "VoterConfiguration.isQuorum",
          "readWithoutQuorum"),
      new Trial(REGISTERS, 30, 1, STALE_LEADER),
      "linearizable"),
  SKIP_WATCH_EVENT(
      new Change(
          "kontiki.kvstore.server.watch.WatchCatchUpWorker",
          "serve",
          INSTEAD,
          "StoreView.changesFrom",
          "skipWatchEvent"),
      new Trial(REGISTERS, 30, 4, PARTITION_LEADER),
      "watches"),
  APPLY_TWICE(
      new Change(
          "kontiki.kvstore.mvcc.MvccStore", "<init>", WITH_RESULT, "StoreState.read", "applyTwice"),
      new Trial(REGISTERS, 30, 4, TERMINATE),
      "revisions"),
  REUSE_REVISION(
      new Change(
          "kontiki.kvstore.mvcc.EntryApplier",
          "commit",
          WITH_RESULT,
          "WriteTxn.revision",
          "reuseRevision"),
      new Trial(REGISTERS, 15, 0),
      "revisions"),
  FORGET_LEASES(
      new Change(
          "kontiki.kvstore.server.ApplyEventDispatcher",
          "onLeaderReady",
          INSTEAD,
          "Lessor.promote",
          "forgetLeases"),
      new Trial(LOCKS, 30, 4, PARTITION_LEADER),
      "locks"),
  KEEP_LEASES(
      new Change(
          "kontiki.kvstore.server.EtcdServer",
          "expireLease",
          INSTEAD,
          "Proposer.proposeAsLeader",
          "keepLeases"),
      new Trial(LOCKS, 15, 0),
      "locks"),
  PROPOSE_AGAIN(
      new Change(
          "kontiki.kvstore.server.raft.RaftNode",
          "append",
          INSTEAD,
          "ProposalMessage.mayBeInLog",
          "proposeAgain"),
      new Trial(REGISTERS, 30, 1, DEAF_LEADER),
      "lost-writes"),
  COMPARE_TOO_EARLY(
      new Change(
          "kontiki.kvstore.mvcc.TxnExecutor",
          "evaluate",
          WITH_RESULT,
          "WriteTxn.view",
          "compareTooEarly"),
      new Trial(APPEND, 15, 0),
      "transactions"),
  STATE_IN_PLACE(
      new Change(
          "kontiki.kvstore.server.raft.storage.StoreDirectory",
          "installIncoming",
          INSTEAD,
          "StateDirectories.add",
          "replaceInPlace"),
      new Trial(REGISTERS, 30, 0, OUTRUN),
      Trial.MEMBERS_THEMSELVES),
  LIVE_ON(
      new Change(
          "kontiki.kvstore.server.raft.StoreStateMachine",
          "fault",
          INSTEAD,
          "ApplyListener.fault",
          "hideFault"),
      new Trial(REGISTERS, 15, 0, PANIC),
      Trial.MEMBERS_THEMSELVES),
  CUT_WHILE_FETCHED(
      new Change(
          "kontiki.kvstore.server.raft.RaftNode",
          "needsLog",
          INSTEAD,
          "SnapshotCatchUpTracker.needLog",
          "forgetFetches"),
      new Trial(REGISTERS, 30, 0, OUTRUN),
      Trial.MEMBERS_THEMSELVES),
  FREE_THE_OLD_STATE(
      new Change(
          "kontiki.kvstore.server.front.CompactionWorker",
          "runStep",
          INSTEAD,
          "Supplier.get",
          "freeTheOldState"),
      new Trial(KUBERNETES, 30, 0, OUTRUN),
      Trial.MEMBERS_THEMSELVES);

  private final Change change;
  private final Trial trial;
  private final String checker;

  Mutant(Change change, Trial trial, String checker) {
    this.change = change;
    this.trial = trial;
    this.checker = checker;
  }

  Change change() {
    return change;
  }

  Trial trial() {
    return trial;
  }

  /** Returns whether the expected checker rejected the run. Other checkers may reject it too. */
  boolean isCaught(List<Verdict> verdicts) {
    return verdicts.stream()
        .anyMatch(each -> each instanceof Verdict.Invalid && each.checker().equals(checker));
  }

  static List<Mutant> named(String name) {
    if (name.equals("all")) {
      return List.of(values());
    }
    return Arrays.stream(values())
        .filter(mutant -> mutant.toString().equals(name))
        .findFirst()
        .map(List::of)
        .orElseThrow(() ->
            new IllegalArgumentException(
                "there is no mutant '" + name + "': choose all, or one of " + List.of(values())));
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
