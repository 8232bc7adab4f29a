package kontiki.kvstore.server.parity;

import java.util.List;

/** Parity checks that Debian's etcd is too old for, or that need more than simple requests. */
final class OtherRows {
  private OtherRows() {}

  static List<Row> rows() {
    return List.of(
        Row.shown(
            27,
            "RangeStream equals Range",
            "RangeStreamTest.aLargeRangeComesAsAStreamOfOneRevision"),
        Row.of(28, "RangeStream: what it cannot", OtherRows::rangeStream)
            .and("RangeStreamTest.aStreamSaysWhatItCannot"),
        Row.shown(
            45,
            "a slow watcher loses nothing and blocks nobody",
            "WatchTest.slowWatcherLosesNoEventsAndBlocksNoOthers"),
        Row.shown(
            64,
            "a defragmentation holds nobody up",
            "SpaceTest.putsAreAnsweredWhileADefragmentationRuns"),
        Row.of(65, "downgrade: answers", OtherRows::downgrade)
            .and("RangeStreamTest.aStreamSaysWhatItCannot"),
        Row.shown(
            78,
            "flags, variables, a file",
            "FlagsTest.theFlagsAreEtcds",
            "FlagsTest.variablesAreTreatedAsFlagsAre",
            "FlagsTest.aFileSaysWhatFlagsSayAndNothingElseCounts"),
        Row.shown(
            79,
            "a cluster from a static list; discovery is refused by name",
            "MembershipTest.aMemberJoinsAndTheLeaderLeaves",
            "BadInputTest.flagsAreRefusedByName"),
        Row.shown(
            80,
            "TLS: mutual, leaf and authority change without a restart",
            "TlsServerGrpcTest.refusesClientsOfOtherAuthorities",
            "RotationTest.changesTheAuthorityUnderAnOpenStream"),
        Row.shown(81, "auto-compaction, both modes", "AutoCompactionTest.aStoreCompactsItself"),
        Row.shown(
            82,
            "kill -9 loses no acknowledged write",
            "CrashTest.noAcknowledgedWriteIsLostWhenTheLeaderAndThenEverybodyIsKilled"));
  }

  private static void rangeStream(Talk talk) {
    talk.fill("a", "b");
    talk.fact(
        "RangeStream key:'a' sort_order:DESCEND",
        "UNIMPLEMENTED: RangeStream does not support custom sort orders");
    talk.fact(
        "RangeStream key:'a' min_mod_revision:1",
        "UNIMPLEMENTED: RangeStream does not support revision filters");
    talk.fact("RangeStream", "INVALID_ARGUMENT: etcdserver: key is not provided");
  }

  private static void downgrade(Talk talk) {
    talk.fact(
        "Downgrade version:'x'",
        "INVALID_ARGUMENT: etcdserver: wrong downgrade target version format");
    talk.fact(
        "Downgrade action:ENABLE version:'3.1'",
        "INVALID_ARGUMENT: etcdserver: invalid downgrade target version");
  }
}
