package kontiki.kvstore.server.parity;

import static kontiki.kvstore.server.parity.ReadRows.ALL;

import java.util.List;

/** Parity checks for puts, deletes, size limits and compaction. */
final class WriteRows {
  private static final int LARGEST = 1_572_864;

  private WriteRows() {}

  static List<Row> rows() {
    return List.of(
        Row.of(2, "a deletion resets creation, modification and version", WriteRows::reset),
        Row.of(14, "the previous value of a put", WriteRows::previousOfPut),
        Row.of(15, "the previous values of a deletion", WriteRows::previousOfDelete),
        Row.of(16, "ignore value, ignore lease", WriteRows::ignore),
        Row.of(17, "a deletion of nothing leaves the revision", WriteRows::nothing),
        Row.of(25, "requests beyond 1.5 and 2 MiB", WriteRows::sizes),
        Row.of(26, "compaction: past, future, physical", WriteRows::compaction));
  }

  private static void reset(Talk talk) {
    talk.fill("a", "a", "a");
    talk.ask("Range key:'a'");
    talk.ask("DeleteRange key:'a'");
    talk.ask("Range key:'a'");
    talk.fill("a");
    talk.ask("Range key:'a'");
  }

  private static void previousOfPut(Talk talk) {
    talk.ask("Put key:'a' value:'1' prev_kv:true");
    talk.ask("Put key:'a' value:'2' prev_kv:true");
    talk.ask("DeleteRange key:'a'");
    talk.ask("Put key:'a' value:'3' prev_kv:true");
    talk.ask("Txn success { request_put { key:'a' value:'4' prev_kv:true } }");
  }

  private static void previousOfDelete(Talk talk) {
    talk.fill("a", "b", "c", "b");
    talk.ask("DeleteRange key:'a' prev_kv:true");
    talk.ask("DeleteRange key:'a' range_end:'z' prev_kv:true");
    talk.ask("DeleteRange key:'a' prev_kv:true");
    talk.fill("a", "b");
    talk.ask("Txn success { request_delete_range { " + ALL + " prev_kv:true } }");
  }

  private static void ignore(Talk talk) {
    talk.ask("LeaseGrant ID:5 TTL:600");
    talk.ask("Put key:'a' value:'1' lease:5");
    talk.ask("Put key:'a' ignore_value:true");
    talk.ask("Range key:'a'");
    talk.ask("Put key:'a' lease:5 value:'2'");
    talk.ask("Put key:'a' value:'3' ignore_lease:true");
    talk.ask("Range key:'a'");
    talk.ask("Put key:'a' ignore_value:true ignore_lease:true prev_kv:true");
    talk.ask("Range key:'a'");
    talk.ask("Put key:'a' value:'x' ignore_value:true");
    talk.ask("Put key:'a' value:'x' lease:5 ignore_lease:true");
    talk.ask("Put key:'none' ignore_value:true");
    talk.ask("Put key:'none' value:'x' ignore_lease:true");
    talk.ask("Txn success { request_put { key:'none' ignore_value:true } }");
    talk.ask("Txn success { request_put { key:'a' value:'x' ignore_value:true } }");
    talk.ask("Txn success { request_put { key:'a' lease:5 ignore_lease:true } }");
    talk.ask("Txn failure { request_put { key:'none' ignore_value:true } }");
  }

  private static void nothing(Talk talk) {
    talk.fill("a");
    talk.ask("DeleteRange key:'b'");
    talk.ask("DeleteRange key:'b' range_end:'z' prev_kv:true");
    talk.ask("DeleteRange key:'z' range_end:'a'");
    talk.ask("Txn success { request_delete_range { key:'b' } }");
    talk.ask("Range key:'a'");
  }

  private static void sizes(Talk talk) {
    for (int size : new int[] {LARGEST - 100, LARGEST - 20, LARGEST + 400_000, 2 << 20}) {
      String value = "x".repeat(size);
      talk.ask("Put key:'a' value:'" + value + "'");
      talk.ask("Txn success { request_put { key:'b' value:'" + value + "' } }");
    }
    talk.ask("Range key:'" + "k".repeat(2 << 20) + "'");
    talk.ask("DeleteRange key:'" + "k".repeat(LARGEST) + "'");
    talk.ask("Range " + ALL + " keys_only:true");
  }

  private static void compaction(Talk talk) {
    long first = Numbers.revision(talk.ask("Put key:'a' value:'1'"));
    talk.fill("a", "a", "b", "a");
    talk.ask("Compact revision:" + (first + 5));
    talk.ask("Compact revision:" + (first + 2));
    talk.ask("Compact revision:" + (first + 2));
    talk.ask("Compact revision:" + first);
    talk.ask("Compact");
    talk.ask("Compact revision:-3");
    talk.ask("Compact physical:true revision:" + (first + 4));
    talk.ask("Range " + ALL);
    talk.ask("Range " + ALL + " revision:" + (first + 4));
    talk.ask("Range " + ALL + " revision:" + (first + 3));
    talk.ask("Txn success { request_range { key:'a' revision:" + first + " } }");
  }
}
