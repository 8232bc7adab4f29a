package kontiki.kvstore.server.parity;

import java.util.List;

/**
 * All responses that differ from those of Debian's etcd, each with its reason. The parity page
 * shows this list.
 */
final class KnownDifferences {
  private static final String NEWER = "later versions say so";

  static final List<KnownDifference> ALL =
      List.of(
          new KnownDifference(
              3, "AuthStatus", "UNIMPLEMENTED", "header", "Debian's etcd is too old for it"),
          new KnownDifference(7, "Range", "kvs", "invalid sort option", NEWER),
          new KnownDifference(
              13,
              "",
              "UNKNOWN: context deadline exceeded",
              "UNAVAILABLE: etcdserver: request timed out",
              "etcd's own error of a request that no leader took, instead of Go's text without a"
                  + " code"),
          new KnownDifference(
              25,
              "",
              "received message larger than max",
              "message exceeds maximum size",
              "the same code and the same numbers, in the words of gRPC's Java library"),
          new KnownDifference(
              34, "create_request", "created: true", "required revision has been compacted", NEWER),
          new KnownDifference(
              38,
              "3 events",
              "",
              "prev_kv",
              "the history keeps what a change replaced, also where that revision is compacted"),
          new KnownDifference(
              39,
              "history",
              "",
              "2. 1.",
              "a watcher that is behind gets history in pieces of whole revisions, about 512 KiB"
                  + " each, whether it asks for fragments or not: memory is bounded"),
          new KnownDifference(
              50,
              "LeaseLeases",
              "leases { ID: -1 } leases { ID: 1 }",
              "leases { ID: 3 } leases { ID: -1 }",
              "in the order of their ids at every member; etcd's leader has them in the order in"
                  + " which they end, its followers in none"),
          new KnownDifference(60, "Alarm", "", "header", "later versions give a header"),
          new KnownDifference(
              61,
              "HashKV revision:",
              "has been compacted",
              "compact_revision",
              "later versions know the hash of the compacted revision itself"),
          new KnownDifference(67, "Range", "invalid auth token", "header", NEWER),
          new KnownDifference(72, "GET /version", "3.4", "3.6", "it speaks the protocol of 3.6"),
          new KnownDifference(
              73, "GET /health", "health", "reason", "later versions give a reason"));

  private KnownDifferences() {}
}
