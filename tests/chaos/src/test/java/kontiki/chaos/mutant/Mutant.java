package kontiki.chaos.mutant;

import static kontiki.chaos.fault.FaultKind.DEAF_LEADER;
import static kontiki.chaos.fault.FaultKind.OUTRUN;
import static kontiki.chaos.fault.FaultKind.PANIC;
import static kontiki.chaos.fault.FaultKind.PARTITION_LEADER;
import static kontiki.chaos.fault.FaultKind.POWER_CUT;
import static kontiki.chaos.fault.FaultKind.STALE_LEADER;
import static kontiki.chaos.fault.FaultKind.TERMINATE;
import static kontiki.chaos.mutant.BytecodeMutation.Mode.INSTEAD;
import static kontiki.chaos.mutant.BytecodeMutation.Mode.WITH_RESULT;
import static kontiki.chaos.workload.ChaosWorkloadKind.APPEND;
import static kontiki.chaos.workload.ChaosWorkloadKind.KUBERNETES;
import static kontiki.chaos.workload.ChaosWorkloadKind.LOCKS;
import static kontiki.chaos.workload.ChaosWorkloadKind.REGISTERS;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import kontiki.chaos.checker.CheckerVerdict;

/** A store with one injected bug, and the run that detects it. */
enum Mutant {
  ACKNOWLEDGE_BEFORE_SYNC(
      new BytecodeMutation(
          "org.apache.ratis.server.raftlog.segmented.BufferedWriteChannel",
          "flush",
          INSTEAD,
          "FileChannel.force",
          "acknowledgeBeforeSync"),
      new MutationTrial(REGISTERS, 30, 4, POWER_CUT),
      "lost-writes"),
  READ_WITHOUT_BARRIER(
      new BytecodeMutation(
          "kontiki.kvstore.server.front.KvService",
          BytecodeMutation.ANY,
          INSTEAD,
          "ReadIndex.barrier",
          "readWithoutBarrier"),
      new MutationTrial(REGISTERS, 15, 0),
      "linearizable"),
  READ_BEFORE_APPLIED(
      new BytecodeMutation(
          "kontiki.kvstore.server.raft.read.ReadIndex",
          "awaitApplied",
          INSTEAD,
          "AppliedIndexTracker.reaches",
          "readBeforeApplied"),
      new MutationTrial(REGISTERS, 15, 0),
      "linearizable"),
  READ_WITHOUT_QUORUM(
      new BytecodeMutation(
          "kontiki.kvstore.server.raft.read.ReadIndex$Confirmation",
          "onResponse",
          INSTEAD,
          "VoterConfiguration.isQuorum",
          "readWithoutQuorum"),
      new MutationTrial(REGISTERS, 30, 1, STALE_LEADER),
      "linearizable"),
  SKIP_WATCH_EVENT(
      new BytecodeMutation(
          "kontiki.kvstore.server.watch.HistoryWindow",
          "<init>",
          INSTEAD,
          "StoreView.changesFrom",
          "skipWatchEvent"),
      new MutationTrial(REGISTERS, 30, 4, PARTITION_LEADER),
      "watches"),
  APPLY_TWICE(
      new BytecodeMutation(
          "kontiki.kvstore.mvcc.MvccStore", "<init>", WITH_RESULT, "StoreState.read", "applyTwice"),
      new MutationTrial(REGISTERS, 30, 4, TERMINATE),
      "revisions"),
  REUSE_REVISION(
      new BytecodeMutation(
          "kontiki.kvstore.mvcc.EntryApplier",
          "commit",
          WITH_RESULT,
          "WriteTxn.revision",
          "reuseRevision"),
      new MutationTrial(REGISTERS, 15, 0),
      "revisions"),
  FORGET_LEASES(
      new BytecodeMutation(
          "kontiki.kvstore.server.ApplyEventDispatcher",
          "onLeaderReady",
          INSTEAD,
          "Lessor.promote",
          "forgetLeases"),
      new MutationTrial(LOCKS, 30, 4, PARTITION_LEADER),
      "locks"),
  KEEP_LEASES(
      new BytecodeMutation(
          "kontiki.kvstore.server.EtcdServer",
          "expireLease",
          INSTEAD,
          "Proposer.proposeAsLeader",
          "keepLeases"),
      new MutationTrial(LOCKS, 15, 0),
      "locks"),
  PROPOSE_AGAIN(
      new BytecodeMutation(
          "kontiki.kvstore.server.raft.LocalRaftClient",
          "append",
          INSTEAD,
          "ProposalMessage.mayBeInLog",
          "proposeAgain"),
      new MutationTrial(REGISTERS, 30, 1, DEAF_LEADER),
      "lost-writes"),
  COMPARE_TOO_EARLY(
      new BytecodeMutation(
          "kontiki.kvstore.mvcc.TxnExecutor",
          "evaluate",
          WITH_RESULT,
          "TxnExecutor.view",
          "compareTooEarly"),
      new MutationTrial(APPEND, 15, 0),
      "transactions"),
  STATE_IN_PLACE(
      new BytecodeMutation(
          "kontiki.kvstore.server.raft.storage.StoreDirectory",
          "installIncoming",
          INSTEAD,
          "MemberDbDirectories.add",
          "replaceInPlace"),
      new MutationTrial(REGISTERS, 30, 0, OUTRUN),
      MutationTrial.DIRECT_OBSERVATION),
  LIVE_ON(
      new BytecodeMutation(
          "kontiki.kvstore.server.raft.StoreStateMachine",
          "fault",
          INSTEAD,
          "ApplyListener.fault",
          "hideFault"),
      new MutationTrial(REGISTERS, 15, 0, PANIC),
      MutationTrial.DIRECT_OBSERVATION),
  CUT_WHILE_FETCHED(
      new BytecodeMutation(
          "kontiki.kvstore.server.raft.RaftNode",
          "needsLog",
          INSTEAD,
          "SnapshotCatchUpTracker.needLog",
          "forgetFetches"),
      new MutationTrial(REGISTERS, 30, 0, OUTRUN),
      MutationTrial.DIRECT_OBSERVATION),
  FREE_THE_OLD_STATE(
      new BytecodeMutation(
          "kontiki.kvstore.server.front.CompactionWorker",
          "runStep",
          INSTEAD,
          "Supplier.get",
          "freeTheOldState"),
      new MutationTrial(KUBERNETES, 30, 0, OUTRUN),
      MutationTrial.DIRECT_OBSERVATION);

  private final BytecodeMutation change;
  private final MutationTrial trial;
  private final String checker;

  Mutant(BytecodeMutation change, MutationTrial trial, String checker) {
    this.change = change;
    this.trial = trial;
    this.checker = checker;
  }

  BytecodeMutation change() {
    return change;
  }

  MutationTrial trial() {
    return trial;
  }

  /** Returns whether the expected checker rejected the run. Other checkers may reject it too. */
  boolean isCaught(List<CheckerVerdict> verdicts) {
    return verdicts.stream()
        .anyMatch(each -> each instanceof CheckerVerdict.Invalid && each.checker().equals(checker));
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
