package kontiki.kvstore.server.parity;

import static kontiki.kvstore.server.parity.RangeChecks.ALL;

import java.util.List;

/** Parity checks for leases, and for the locks and elections built on them. */
final class LeaseChecks {
  private LeaseChecks() {}

  static List<ParityCheck> rows() {
    return List.of(
        ParityCheck.of(47, "lease: TTL limits and IDs", LeaseChecks::grants),
        ParityCheck.of(48, "lease: keep-alive, including an unknown lease", LeaseChecks::keepAlive)
            .alsoCoveredBy("LessorTest.renewalResetsTtlUntilLeaseExpires"),
        ParityCheck.of(49, "lease: TimeToLive with keys", LeaseChecks::timeToLive),
        ParityCheck.of(50, "lease: list", LeaseChecks::list),
        ParityCheck.of(51, "lease: revoke deletes in key order", LeaseChecks::revoke),
        ParityCheck.of(52, "lease: moving a key to another lease", LeaseChecks::attach),
        ParityCheck.of(
                53, "lease: expiry, which a leader change can only delay", LeaseChecks::expiry)
            .alsoCoveredBy("LessorTest.onlyLeaderTracksLeasesAndNewLeaderResetsTtls"),
        ParityCheck.of(54, "lock and election", LeaseChecks::locks)
            .alsoCoveredBy("ConcurrencyTest.locksAndElectionsMatchEtcd"));
  }

  private static void grants(ScriptSession session) {
    for (long ttl : new long[] {-1, 0, 1, 2, 3, 600, 9_000_000_000L, 9_000_000_001L}) {
      session.send(
          "LeaseGrant ID:" + (1000 + Math.abs(ttl) % 1000 + (ttl < 0 ? 5 : 0)) + " TTL:" + ttl);
    }
    session.send("LeaseGrant ID:1600 TTL:60");
    session.send("LeaseGrant ID:-7 TTL:60");
    session.send("LeaseTimeToLive ID:-7", "TTL");
    session.send("LeaseGrant TTL:60", "ID");
    session.send("LeaseRevoke");
    session.send("LeaseRevoke ID:404");
    session.send("Put key:'a' lease:404");
  }

  private static void keepAlive(ScriptSession session) {
    session.send("LeaseGrant ID:1 TTL:600");
    session.send("LeaseGrant ID:2 TTL:1");
    var renewals = session.open("LeaseKeepAlive");
    renewals.send("ID:1").receive();
    renewals.send("ID:404").receive();
    renewals.send("").receive();
    renewals.send("ID:2").receive();
    renewals.send("ID:1").receive();
    renewals.halfClose();
    renewals.receive();
  }

  private static void timeToLive(ScriptSession session) {
    session.send("LeaseGrant ID:1 TTL:600");
    session.send("LeaseTimeToLive ID:1 keys:true", "TTL");
    session.send("Put key:'b' lease:1");
    session.send("Put key:'a' lease:1");
    session.send("Put key:'c' lease:1");
    session.send("LeaseTimeToLive ID:1", "TTL");
    session.send("LeaseTimeToLive ID:1 keys:true", "TTL", "keys");
    session.record(
        "keys", ResponseFields.keys(session.send("LeaseTimeToLive ID:1 keys:true", "TTL", "keys")));
    session.send("LeaseTimeToLive ID:404");
    session.send("LeaseTimeToLive ID:404 keys:true");
    session.send("LeaseTimeToLive");
    session.send("DeleteRange key:'b'");
    session.record(
        "keys", ResponseFields.keys(session.send("LeaseTimeToLive ID:1 keys:true", "TTL", "keys")));
  }

  private static void list(ScriptSession session) {
    session.send("LeaseLeases");
    session.send("LeaseGrant ID:3 TTL:900");
    session.send("LeaseGrant ID:1 TTL:700");
    session.send("LeaseGrant ID:2 TTL:800");
    session.send("LeaseGrant ID:-1 TTL:500");
    session.send("LeaseLeases");
    session.send("LeaseRevoke ID:2");
    session.send("LeaseLeases");
  }

  private static void revoke(ScriptSession session) {
    session.send("LeaseGrant ID:1 TTL:600");
    var watch = session.open("Watch");
    watch.send("create_request { " + ALL + " prev_kv:true }").receive();
    for (String key : List.of("c", "a", "\\377", "b", "\\000")) {
      session.send("Put key:'" + key + "' lease:1");
      watch.receive();
    }
    session.send("LeaseRevoke ID:1");
    watch.receive();
    session.send("LeaseRevoke ID:1");
    session.send("LeaseGrant ID:1 TTL:600");
    session.send("LeaseRevoke ID:1");
  }

  private static void attach(ScriptSession session) {
    session.send("LeaseGrant ID:1 TTL:600");
    session.send("LeaseGrant ID:2 TTL:600");
    session.send("Put key:'a' lease:1");
    session.send("Put key:'a' lease:2");
    session.send("Put key:'b' lease:1");
    session.send("Put key:'b'");
    session.send("Put key:'c' lease:1");
    session.send("Put key:'c' value:'x' ignore_lease:true");
    session.send("LeaseTimeToLive ID:1 keys:true", "TTL");
    session.send("LeaseTimeToLive ID:2 keys:true", "TTL");
    session.send("LeaseRevoke ID:1");
    session.send("Range " + ALL);
    session.send("Txn success { request_put { key:'d' lease:2 } }");
    session.send("LeaseRevoke ID:2");
    session.send("Range " + ALL);
  }

  private static void expiry(ScriptSession session) {
    session.send("LeaseGrant ID:1 TTL:1");
    var watch = session.open("Watch");
    watch.send("create_request { " + ALL + " }").receive();
    session.send("Put key:'b' lease:1");
    session.send("Put key:'a' lease:1");
    watch.receive();
    watch.receive();
    watch.receive();
    session.send("LeaseTimeToLive ID:1");
    session.send("LeaseRevoke ID:1");
  }

  private static void locks(ScriptSession session) {
    session.send("LeaseGrant ID:17 TTL:600");
    session.send("Lock name:'l' lease:17");
    session.send("Lock name:'l' lease:404");
    session.send("Range key:'l/' range_end:'l0'");
    session.send("Unlock key:'l/11'");
    session.send("Unlock key:'l/11'");
    session.send("Campaign name:'e' lease:17 value:'one'");
    session.send("Leader name:'e'");
    session.send("Leader name:'nobody'");
    session.send("Resign");
    session.send("Proclaim value:'x'");
  }
}
