package kontiki.kvstore.server.parity;

import static kontiki.kvstore.server.parity.RangeChecks.ALL;

import java.util.List;

/** Parity checks for puts, deletes, size limits and compaction. */
final class WriteChecks {
  private static final int LARGEST = 1_572_864;

  private WriteChecks() {}

  static List<ParityCheck> rows() {
    return List.of(
        ParityCheck.of(
            2, "delete resets create revision, mod revision and version", WriteChecks::reset),
        ParityCheck.of(14, "prev_kv of a put", WriteChecks::previousOfPut),
        ParityCheck.of(15, "prev_kv of a delete", WriteChecks::previousOfDelete),
        ParityCheck.of(16, "ignore value, ignore lease", WriteChecks::ignore),
        ParityCheck.of(17, "deleting nothing does not change the revision", WriteChecks::nothing),
        ParityCheck.of(25, "requests larger than 1.5 MiB and 2 MiB", WriteChecks::sizes),
        ParityCheck.of(26, "compaction: past, future, physical", WriteChecks::compaction));
  }

  private static void reset(ScriptSession session) {
    session.fill("a", "a", "a");
    session.send("Range key:'a'");
    session.send("DeleteRange key:'a'");
    session.send("Range key:'a'");
    session.fill("a");
    session.send("Range key:'a'");
  }

  private static void previousOfPut(ScriptSession session) {
    session.send("Put key:'a' value:'1' prev_kv:true");
    session.send("Put key:'a' value:'2' prev_kv:true");
    session.send("DeleteRange key:'a'");
    session.send("Put key:'a' value:'3' prev_kv:true");
    session.send("Txn success { request_put { key:'a' value:'4' prev_kv:true } }");
  }

  private static void previousOfDelete(ScriptSession session) {
    session.fill("a", "b", "c", "b");
    session.send("DeleteRange key:'a' prev_kv:true");
    session.send("DeleteRange key:'a' range_end:'z' prev_kv:true");
    session.send("DeleteRange key:'a' prev_kv:true");
    session.fill("a", "b");
    session.send("Txn success { request_delete_range { " + ALL + " prev_kv:true } }");
  }

  private static void ignore(ScriptSession session) {
    session.send("LeaseGrant ID:5 TTL:600");
    session.send("Put key:'a' value:'1' lease:5");
    session.send("Put key:'a' ignore_value:true");
    session.send("Range key:'a'");
    session.send("Put key:'a' lease:5 value:'2'");
    session.send("Put key:'a' value:'3' ignore_lease:true");
    session.send("Range key:'a'");
    session.send("Put key:'a' ignore_value:true ignore_lease:true prev_kv:true");
    session.send("Range key:'a'");
    session.send("Put key:'a' value:'x' ignore_value:true");
    session.send("Put key:'a' value:'x' lease:5 ignore_lease:true");
    session.send("Put key:'none' ignore_value:true");
    session.send("Put key:'none' value:'x' ignore_lease:true");
    session.send("Txn success { request_put { key:'none' ignore_value:true } }");
    session.send("Txn success { request_put { key:'a' value:'x' ignore_value:true } }");
    session.send("Txn success { request_put { key:'a' lease:5 ignore_lease:true } }");
    session.send("Txn failure { request_put { key:'none' ignore_value:true } }");
  }

  private static void nothing(ScriptSession session) {
    session.fill("a");
    session.send("DeleteRange key:'b'");
    session.send("DeleteRange key:'b' range_end:'z' prev_kv:true");
    session.send("DeleteRange key:'z' range_end:'a'");
    session.send("Txn success { request_delete_range { key:'b' } }");
    session.send("Range key:'a'");
  }

  private static void sizes(ScriptSession session) {
    for (int size : new int[] {LARGEST - 100, LARGEST - 20, LARGEST + 400_000, 2 << 20}) {
      String value = "x".repeat(size);
      session.send("Put key:'a' value:'" + value + "'");
      session.send("Txn success { request_put { key:'b' value:'" + value + "' } }");
    }
    session.send("Range key:'" + "k".repeat(2 << 20) + "'");
    session.send("DeleteRange key:'" + "k".repeat(LARGEST) + "'");
    session.send("Range " + ALL + " keys_only:true");
  }

  private static void compaction(ScriptSession session) {
    long first = ResponseFields.revision(session.send("Put key:'a' value:'1'"));
    session.fill("a", "a", "b", "a");
    session.send("Compact revision:" + (first + 5));
    session.send("Compact revision:" + (first + 2));
    session.send("Compact revision:" + (first + 2));
    session.send("Compact revision:" + first);
    session.send("Compact");
    session.send("Compact revision:-3");
    session.send("Compact physical:true revision:" + (first + 4));
    session.send("Range " + ALL);
    session.send("Range " + ALL + " revision:" + (first + 4));
    session.send("Range " + ALL + " revision:" + (first + 3));
    session.send("Txn success { request_range { key:'a' revision:" + first + " } }");
  }
}
