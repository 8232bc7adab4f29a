package kontiki.kvstore.server.parity;

import static kontiki.kvstore.server.parity.ReadRows.ALL;

import java.util.List;

/** Parity checks for leases, and for the locks and elections built on them. */
final class LeaseRows {
  private LeaseRows() {}

  static List<Row> rows() {
    return List.of(
        Row.of(47, "lease: limits of the time to live, and ids", LeaseRows::grants),
        Row.of(48, "lease: keep alive, also of an unknown one", LeaseRows::keepAlive)
            .and("LessorTest.renewalResetsTtlUntilLeaseExpires"),
        Row.of(49, "lease: time to live, with keys", LeaseRows::timeToLive),
        Row.of(50, "lease: list", LeaseRows::list),
        Row.of(51, "lease: revoke deletes in the order of keys", LeaseRows::revoke),
        Row.of(52, "lease: another lease takes the key", LeaseRows::attach),
        Row.of(53, "lease: the end; a change of leaders only extends it", LeaseRows::expiry)
            .and("LessorTest.onlyLeaderTracksLeasesAndNewLeaderResetsTtls"),
        Row.of(54, "lock and election", LeaseRows::locks)
            .and("ConcurrencyTest.locksAndElectionsAreEtcds"));
  }

  private static void grants(Talk talk) {
    for (long ttl : new long[] {-1, 0, 1, 2, 3, 600, 9_000_000_000L, 9_000_000_001L}) {
      talk.ask(
          "LeaseGrant ID:" + (1000 + Math.abs(ttl) % 1000 + (ttl < 0 ? 5 : 0)) + " TTL:" + ttl);
    }
    talk.ask("LeaseGrant ID:1600 TTL:60");
    talk.ask("LeaseGrant ID:-7 TTL:60");
    talk.ask("LeaseTimeToLive ID:-7", "TTL");
    talk.ask("LeaseGrant TTL:60", "ID");
    talk.ask("LeaseRevoke");
    talk.ask("LeaseRevoke ID:404");
    talk.ask("Put key:'a' lease:404");
  }

  private static void keepAlive(Talk talk) {
    talk.ask("LeaseGrant ID:1 TTL:600");
    talk.ask("LeaseGrant ID:2 TTL:1");
    var renewals = talk.open("LeaseKeepAlive");
    renewals.say("ID:1").hear();
    renewals.say("ID:404").hear();
    renewals.say("").hear();
    renewals.say("ID:2").hear();
    renewals.say("ID:1").hear();
    renewals.end();
    renewals.hear();
  }

  private static void timeToLive(Talk talk) {
    talk.ask("LeaseGrant ID:1 TTL:600");
    talk.ask("LeaseTimeToLive ID:1 keys:true", "TTL");
    talk.ask("Put key:'b' lease:1");
    talk.ask("Put key:'a' lease:1");
    talk.ask("Put key:'c' lease:1");
    talk.ask("LeaseTimeToLive ID:1", "TTL");
    talk.ask("LeaseTimeToLive ID:1 keys:true", "TTL", "keys");
    talk.note("keys", Numbers.keys(talk.ask("LeaseTimeToLive ID:1 keys:true", "TTL", "keys")));
    talk.ask("LeaseTimeToLive ID:404");
    talk.ask("LeaseTimeToLive ID:404 keys:true");
    talk.ask("LeaseTimeToLive");
    talk.ask("DeleteRange key:'b'");
    talk.note("keys", Numbers.keys(talk.ask("LeaseTimeToLive ID:1 keys:true", "TTL", "keys")));
  }

  private static void list(Talk talk) {
    talk.ask("LeaseLeases");
    talk.ask("LeaseGrant ID:3 TTL:900");
    talk.ask("LeaseGrant ID:1 TTL:700");
    talk.ask("LeaseGrant ID:2 TTL:800");
    talk.ask("LeaseGrant ID:-1 TTL:500");
    talk.ask("LeaseLeases");
    talk.ask("LeaseRevoke ID:2");
    talk.ask("LeaseLeases");
  }

  private static void revoke(Talk talk) {
    talk.ask("LeaseGrant ID:1 TTL:600");
    var watch = talk.open("Watch");
    watch.say("create_request { " + ALL + " prev_kv:true }").hear();
    for (String key : List.of("c", "a", "\\377", "b", "\\000")) {
      talk.ask("Put key:'" + key + "' lease:1");
      watch.hear();
    }
    talk.ask("LeaseRevoke ID:1");
    watch.hear();
    talk.ask("LeaseRevoke ID:1");
    talk.ask("LeaseGrant ID:1 TTL:600");
    talk.ask("LeaseRevoke ID:1");
  }

  private static void attach(Talk talk) {
    talk.ask("LeaseGrant ID:1 TTL:600");
    talk.ask("LeaseGrant ID:2 TTL:600");
    talk.ask("Put key:'a' lease:1");
    talk.ask("Put key:'a' lease:2");
    talk.ask("Put key:'b' lease:1");
    talk.ask("Put key:'b'");
    talk.ask("Put key:'c' lease:1");
    talk.ask("Put key:'c' value:'x' ignore_lease:true");
    talk.ask("LeaseTimeToLive ID:1 keys:true", "TTL");
    talk.ask("LeaseTimeToLive ID:2 keys:true", "TTL");
    talk.ask("LeaseRevoke ID:1");
    talk.ask("Range " + ALL);
    talk.ask("Txn success { request_put { key:'d' lease:2 } }");
    talk.ask("LeaseRevoke ID:2");
    talk.ask("Range " + ALL);
  }

  private static void expiry(Talk talk) {
    talk.ask("LeaseGrant ID:1 TTL:1");
    var watch = talk.open("Watch");
    watch.say("create_request { " + ALL + " }").hear();
    talk.ask("Put key:'b' lease:1");
    talk.ask("Put key:'a' lease:1");
    watch.hear();
    watch.hear();
    watch.hear();
    talk.ask("LeaseTimeToLive ID:1");
    talk.ask("LeaseRevoke ID:1");
  }

  private static void locks(Talk talk) {
    talk.ask("LeaseGrant ID:17 TTL:600");
    talk.ask("Lock name:'l' lease:17");
    talk.ask("Lock name:'l' lease:404");
    talk.ask("Range key:'l/' range_end:'l0'");
    talk.ask("Unlock key:'l/11'");
    talk.ask("Unlock key:'l/11'");
    talk.ask("Campaign name:'e' lease:17 value:'one'");
    talk.ask("Leader name:'e'");
    talk.ask("Leader name:'nobody'");
    talk.ask("Resign");
    talk.ask("Proclaim value:'x'");
  }
}
