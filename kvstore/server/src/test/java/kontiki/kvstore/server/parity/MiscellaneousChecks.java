package kontiki.kvstore.server.parity;

import java.util.List;

/** Parity checks that Debian's etcd is too old for, or that need more than simple requests. */
final class MiscellaneousChecks {
  private MiscellaneousChecks() {}

  static List<ParityCheck> rows() {
    return List.of(
        ParityCheck.coveredElsewhere(
            27, "RangeStream equals Range", "RangeStreamTest.streamsLargeRangeAtOneRevision"),
        ParityCheck.of(28, "RangeStream: unsupported options", MiscellaneousChecks::rangeStream)
            .alsoCoveredBy("RangeStreamTest.rejectsUnsupportedStreamOptions"),
        ParityCheck.coveredElsewhere(
            45,
            "watch: a slow watcher loses no events and blocks no others",
            "WatchTest.slowWatcherLosesNoEventsAndBlocksNoOthers"),
        ParityCheck.coveredElsewhere(
            64, "defragmentation blocks no requests", "SpaceTest.servesPutsDuringDefragmentation"),
        ParityCheck.of(65, "downgrade responses", MiscellaneousChecks::downgrade)
            .alsoCoveredBy("RangeStreamTest.rejectsUnsupportedStreamOptions"),
        ParityCheck.coveredElsewhere(
            78,
            "flags, environment variables, configuration file",
            "FlagListTest.flagListMatchesEtcd",
            "FlagListTest.treatsEnvironmentVariablesLikeFlags",
            "ConfigFileTest.configFileMatchesFlagsAndOverridesEverything"),
        ParityCheck.coveredElsewhere(
            79,
            "static bootstrap and discovery",
            "MembershipTest.addsMemberAndRemovesLeader",
            "MemberDiscoveryTest.formsClusterFromSrvRecordsAndRestartsWithoutThem"),
        ParityCheck.coveredElsewhere(
            80,
            "TLS: mutual, with certificates and CAs reloaded without a restart",
            "TlsServerGrpcTest.rejectsClientsOfOtherCas",
            "CertificateReloadTest.rotatesCaWhileStreamIsOpen"),
        ParityCheck.coveredElsewhere(
            81,
            "auto-compaction, both modes",
            "AutoCompactionSchedulerTest.storeCompactsAutomatically"),
        ParityCheck.coveredElsewhere(
            82,
            "kill -9 loses no acknowledged write",
            "CrashTest.losesNoAcknowledgedWriteWhenLeaderThenAllMembersAreKilled"));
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
