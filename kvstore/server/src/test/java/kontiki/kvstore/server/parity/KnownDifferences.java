package kontiki.kvstore.server.parity;

import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import kontiki.kvstore.server.ParityCluster;

/**
 * All responses that differ from those of etcd 3.4 or 3.7, each with its reason. The checklist page
 * shows these lists.
 */
final class KnownDifferences {
  private static final String NEWER = "same as later etcd versions";

  static final List<KnownDifference> ETCD_3_4 =
      List.of(
          new KnownDifference(3, "HashKV", "", "compact_revision: -1", NEWER),
          new KnownDifference(
              3, "AuthStatus", "UNIMPLEMENTED", "header", "etcd 3.4 does not have this RPC"),
          new KnownDifference(7, "Range", "kvs", "invalid sort option", NEWER),
          new KnownDifference(
              13,
              "",
              "UNKNOWN: context deadline exceeded",
              "UNAVAILABLE: etcdserver: request timed out",
              "etcd's error for a request without a leader, instead of a Go error without a code"),
          new KnownDifference(
              34, "create_request", "created: true", "required revision has been compacted", NEWER),
          new KnownDifference(
              38,
              "3 events",
              "",
              "prev_kv",
              "an event keeps its previous value even if that revision is compacted"),
          new KnownDifference(
              39,
              "history",
              "",
              "2. 1.",
              "to bound memory, a watcher that lags gets whole revisions in batches of about 512"
                  + " KiB, even without fragmentation"),
          new KnownDifference(
              50,
              "LeaseLeases",
              "leases { ID: -1 } leases { ID: 1 }",
              "leases { ID: 3 } leases { ID: -1 }",
              "every member sorts by ID; in etcd, the leader sorts by expiry and followers do not"
                  + " sort"),
          new KnownDifference(60, "Alarm", "", "header", "later etcd versions return a header"),
          new KnownDifference(
              61,
              "HashKV revision:",
              "has been compacted",
              "compact_revision",
              "later etcd versions can hash the compacted revision"),
          new KnownDifference(67, "Range", "invalid auth token", "header", NEWER),
          new KnownDifference(72, "GET /version", "3.4", "3.7", "Kontiki implements the 3.7 API"),
          new KnownDifference(
              73, "GET /health", "health", "reason", "later etcd versions return a reason"));

  /** The rows that differ from etcd 3.7 as they do from 3.4. */
  private static final Set<Integer> BOTH = Set.of(25, 38, 39, 50);

  static final List<KnownDifference> ETCD_3_7 =
      Stream.concat(
              ETCD_3_4.stream().filter(known -> BOTH.contains(known.row())),
              Stream.of(
                  new KnownDifference(
                      13,
                      "",
                      "DEADLINE_EXCEEDED",
                      "UNAVAILABLE: etcdserver: request timed out",
                      "etcd's error for a request without a leader, instead of a Go error"),
                  new KnownDifference(
                      60,
                      "Status",
                      "errors",
                      "errors",
                      "an alarm's text ends with a space, as in etcd 3.4"),
                  new KnownDifference(
                      61,
                      "HashKV",
                      "compact_revision",
                      "",
                      "etcd returns the cached result of a recent compaction at that revision, even"
                          + " for revision 0"),
                  new KnownDifference(
                      69,
                      "Range",
                      "",
                      "lease: 1",
                      "a range with keys_only has the leases, as in etcd 3.4"),
                  new KnownDifference(
                      72, "GET /version", "", "3.6.0", "etcd 3.6 can open Kontiki's snapshots too"),
                  new KnownDifference(
                      73, "GET /health", "503", "503", "the body has no final newline")))
          .sorted(Comparator.comparingInt(KnownDifference::row))
          .toList();

  /** The differences from the version that the tests run. */
  static final List<KnownDifference> ALL =
      ParityCluster.NEWER_ETCD.isPresent() ? ETCD_3_7 : ETCD_3_4;

  private KnownDifferences() {}
}
