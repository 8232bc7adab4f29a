package kontiki.kvstore.server.parity;

import java.util.List;

/** Parity checks for range requests: revisions, limits, sorting, filters and key formats. */
final class RangeChecks {
  static final String ALL = "key:'\\000' range_end:'\\000'";

  private static final List<String> TARGETS = List.of("KEY", "VERSION", "CREATE", "MOD", "VALUE");
  private static final List<String> ORDERS = List.of("NONE", "ASCEND", "DESCEND");

  private RangeChecks() {}

  static List<ParityCheck> rows() {
    return List.of(
        ParityCheck.of(
            1, "a new store is at revision 1, and its first put at 2", RangeChecks::fresh),
        ParityCheck.of(3, "headers have consistent cluster and member IDs", RangeChecks::headerIds),
        ParityCheck.of(
            4, "a range at an old revision returns the current header", RangeChecks::oldRevision),
        ParityCheck.of(5, "future and compacted revisions", RangeChecks::revisions),
        ParityCheck.of(6, "limit, more and count", RangeChecks::limits),
        ParityCheck.of(7, "5 sort targets, 3 orders", RangeChecks::sorting),
        ParityCheck.of(8, "keys only", RangeChecks::keysOnly),
        ParityCheck.of(9, "count only", RangeChecks::countOnly),
        ParityCheck.of(10, "filters on create and mod revision", RangeChecks::filters),
        ParityCheck.of(
            11, "from-key, all keys, and a prefix that ends in 0xff", RangeChecks::forms),
        ParityCheck.of(12, "the empty key", RangeChecks::emptyKey));
  }

  private static void fresh(ScriptSession session) {
    session.send("Range key:'a'");
    session.send("Range " + ALL);
    session.send("Status", IgnoredFields.STATUS);
    session.send("Put key:'a' value:'1'");
    session.send("Range key:'a'");
    session.send("Compact");
    session.send("Compact");
  }

  private static void headerIds(ScriptSession session) {
    session.record("header ids", HeaderIdCheck.of(session));
  }

  private static void oldRevision(ScriptSession session) {
    long first = ResponseFields.revision(session.send("Put key:'a' value:'1'"));
    session.fill("b", "a");
    session.send("DeleteRange key:'a'");
    for (long revision = first - 1; revision <= first + 3; revision++) {
      session.send("Range " + ALL + " revision:" + revision);
      session.send("Range key:'a' revision:" + revision);
      session.send("Range key:'a' serializable:true revision:" + revision);
    }
    session.send("Range key:'a' revision:-1");
  }

  private static void revisions(ScriptSession session) {
    long first = ResponseFields.revision(session.send("Put key:'a' value:'1'"));
    session.fill("a", "b", "c");
    session.send("Compact physical:true revision:" + (first + 1));
    for (long revision : new long[] {1, first, first + 1, first + 2, first + 3, first + 4}) {
      session.send("Range key:'a' revision:" + revision);
      session.send("Range key:'a' count_only:true revision:" + revision);
    }
    session.send("Range key:'a' revision:9223372036854775807");
    session.send("Range key:'a' serializable:true revision:" + first);
    // A negative revision means the latest, but in a transaction it counts as compacted.
    for (int revision : new int[] {-1, 0}) {
      String range = "key:'a' revision:" + revision;
      session.send("Range " + range);
      session.send("Txn success { request_range { " + range + " } }");
      session.send(
          "Txn success { request_put { key:'d' } } success { request_txn { success { request_range"
              + " { "
              + range
              + " } } } }");
    }
  }

  private static void limits(ScriptSession session) {
    session.fill("a", "b", "c", "d", "e");
    for (int limit : new int[] {-1, 0, 1, 4, 5, 6}) {
      session.send("Range " + ALL + " limit:" + limit);
      session.send("Range key:'b' range_end:'d' limit:" + limit);
      session.send("Range key:'b' limit:" + limit);
    }
    session.send("Range " + ALL + " limit:2 keys_only:true");
    session.send("Range " + ALL + " limit:2 sort_order:DESCEND");
    session.send("Range " + ALL + " limit:2 sort_target:VALUE");
  }

  private static void sorting(ScriptSession session) {
    // Each sort target yields a different order.
    session.send("Put key:'a' value:'3'");
    session.send("Put key:'b' value:'2'");
    session.send("Put key:'c' value:'9'");
    session.send("Put key:'d' value:'5'");
    session.send("Put key:'b' value:'7'");
    session.send("Put key:'b' value:'1'");
    session.send("Put key:'a' value:'8'");
    for (String target : TARGETS) {
      for (String order : ORDERS) {
        String sort = " sort_target:" + target + " sort_order:" + order;
        session.send("Range " + ALL + sort);
        session.send("Range " + ALL + " limit:2" + sort);
        session.send("Range " + ALL + " keys_only:true" + sort);
      }
    }
    session.send("Range " + ALL + " sort_order:9");
    String refused = "INVALID_ARGUMENT: etcdserver: invalid sort option";
    session.expectFromStore("Range " + ALL + " sort_target:9", refused);
    session.expectFromStore("Range " + ALL + " sort_target:9 sort_order:ASCEND", refused);
  }

  private static void keysOnly(ScriptSession session) {
    session.fill("a", "b", "b");
    session.send("Range key:'b' keys_only:true");
    session.send("Range " + ALL + " keys_only:true");
    session.send("Range " + ALL + " keys_only:true sort_target:VALUE sort_order:DESCEND");
    session.send("Range " + ALL + " keys_only:true count_only:true");
  }

  private static void countOnly(ScriptSession session) {
    session.fill("a", "b", "c");
    session.send("Range " + ALL + " count_only:true");
    session.send("Range " + ALL + " count_only:true limit:1");
    session.send("Range " + ALL + " count_only:true sort_order:DESCEND");
    session.send("Range key:'a' count_only:true");
    session.send("Range key:'x' count_only:true");
  }

  private static void filters(ScriptSession session) {
    long first = ResponseFields.revision(session.send("Put key:'a' value:'1'"));
    session.fill("b", "c", "a", "d");
    for (String bound :
        List.of(
            "min_mod_revision", "max_mod_revision", "min_create_revision", "max_create_revision")) {
      for (long revision = first; revision <= first + 4; revision++) {
        session.send("Range " + ALL + " " + bound + ":" + revision);
      }
      session.send("Range " + ALL + " limit:1 " + bound + ":" + (first + 2));
      session.send("Range " + ALL + " count_only:true " + bound + ":" + (first + 2));
      session.send("Range " + ALL + " keys_only:true " + bound + ":" + (first + 2));
    }
    session.send(
        "Range "
            + ALL
            + " limit:1 min_mod_revision:"
            + (first + 1)
            + " max_create_revision:"
            + (first + 2));
  }

  private static void forms(ScriptSession session) {
    session.fill("a", "a1", "b", "\\377", "\\377\\377", "\\377\\377a", "\\000");
    session.send("Range key:'a1' range_end:'\\000'");
    session.send("Range " + ALL);
    session.send("Range key:'\\377' range_end:'\\000'");
    session.send("Range key:'\\377\\377' range_end:'\\000'");
    session.send("Range key:'a' range_end:'b'");
    session.send("Range key:'b' range_end:'a'");
    session.send("Range key:'a' range_end:'a'");
    session.send("Range key:'a' range_end:'a\\000'");
    session.send("Range key:'\\000'");
    session.send("DeleteRange key:'\\377' range_end:'\\000' prev_kv:true");
    session.send("Range " + ALL + " keys_only:true");
  }

  private static void emptyKey(ScriptSession session) {
    session.send("Range");
    session.send("Range range_end:'z'");
    session.send("Put value:'1'");
    session.send("DeleteRange");
    session.send("DeleteRange range_end:'\\000'");
    session.send("Txn compare { target:VERSION }");
    session.send("Txn success { request_range { range_end:'a' } }");
    session.send("Txn failure { request_put { value:'a' } }");
    session.send("Txn success { request_delete_range { } }");
  }
}
