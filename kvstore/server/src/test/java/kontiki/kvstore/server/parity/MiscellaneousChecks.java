package kontiki.kvstore.server.parity;

import java.util.List;

/** Parity checks that Debian's etcd is too old for, or that need more than simple requests. */
final class MiscellaneousChecks {
  private MiscellaneousChecks() {}

  static List<ParityCheck> rows() {
    return List.of(
        ParityCheck.coveredElsewhere(
            27,
            "RangeStream equals Range",
            "RangeStreamTest.aLargeRangeComesAsAStreamOfOneRevision"),
        ParityCheck.of(28, "RangeStream: what it cannot", MiscellaneousChecks::rangeStream)
            .alsoCoveredBy("RangeStreamTest.aStreamSaysWhatItCannot"),
        ParityCheck.coveredElsewhere(
            45,
            "a slow watcher loses nothing and blocks nobody",
            "WatchTest.slowWatcherLosesNoEventsAndBlocksNoOthers"),
        ParityCheck.coveredElsewhere(
            64,
            "a defragmentation holds nobody up",
            "SpaceTest.putsAreAnsweredWhileADefragmentationRuns"),
        ParityCheck.of(65, "downgrade: answers", MiscellaneousChecks::downgrade)
            .alsoCoveredBy("RangeStreamTest.aStreamSaysWhatItCannot"),
        ParityCheck.coveredElsewhere(
            78,
            "flags, variables, a file",
            "FlagsTest.theFlagsAreEtcds",
            "FlagsTest.variablesAreTreatedAsFlagsAre",
            "FlagsTest.aFileSaysWhatFlagsSayAndNothingElseCounts"),
        ParityCheck.coveredElsewhere(
            79,
            "a cluster from a static list; discovery is refused by name",
            "MembershipTest.aMemberJoinsAndTheLeaderLeaves",
            "BadInputTest.flagsAreRefusedByName"),
        ParityCheck.coveredElsewhere(
            80,
            "TLS: mutual, leaf and authority change without a restart",
            "TlsServerGrpcTest.refusesClientsOfOtherAuthorities",
            "RotationTest.changesTheAuthorityUnderAnOpenStream"),
        ParityCheck.coveredElsewhere(
            81, "auto-compaction, both modes", "AutoCompactionTest.aStoreCompactsItself"),
        ParityCheck.coveredElsewhere(
            82,
            "kill -9 loses no acknowledged write",
            "CrashTest.noAcknowledgedWriteIsLostWhenTheLeaderAndThenEverybodyIsKilled"));
  }

  private static void rangeStream(ScriptSession session) {
    session.fill("a", "b");
    session.expectFromStore(
        "RangeStream key:'a' sort_order:DESCEND",
        "UNIMPLEMENTED: RangeStream does not support custom sort orders");
    session.expectFromStore(
        "RangeStream key:'a' min_mod_revision:1",
        "UNIMPLEMENTED: RangeStream does not support revision filters");
    session.expectFromStore("RangeStream", "INVALID_ARGUMENT: etcdserver: key is not provided");
  }

  private static void downgrade(ScriptSession session) {
    session.expectFromStore(
        "Downgrade version:'x'",
        "INVALID_ARGUMENT: etcdserver: wrong downgrade target version format");
    session.expectFromStore(
        "Downgrade action:ENABLE version:'3.1'",
        "INVALID_ARGUMENT: etcdserver: invalid downgrade target version");
  }
}
