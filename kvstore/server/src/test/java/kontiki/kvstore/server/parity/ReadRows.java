package kontiki.kvstore.server.parity;

import java.util.List;

/** Parity checks for range requests: revisions, limits, sorting, filters and key formats. */
final class ReadRows {
  static final String ALL = "key:'\\000' range_end:'\\000'";

  private static final List<String> TARGETS = List.of("KEY", "VERSION", "CREATE", "MOD", "VALUE");
  private static final List<String> ORDERS = List.of("NONE", "ASCEND", "DESCEND");

  private ReadRows() {}

  static List<Row> rows() {
    return List.of(
        Row.of(1, "a fresh store has revision 1, its first put 2", ReadRows::fresh),
        Row.of(3, "headers name one cluster and one member", ReadRows::headerIds),
        Row.of(4, "a range at an old revision has the current header", ReadRows::oldRevision),
        Row.of(5, "future and compacted revisions", ReadRows::revisions),
        Row.of(6, "limit, more and count", ReadRows::limits),
        Row.of(7, "5 sort targets, 3 orders", ReadRows::sorting),
        Row.of(8, "keys only", ReadRows::keysOnly),
        Row.of(9, "count only", ReadRows::countOnly),
        Row.of(10, "filters by creation and modification", ReadRows::filters),
        Row.of(11, "from a key, all keys, a prefix that ends in 0xff", ReadRows::forms),
        Row.of(12, "the empty key", ReadRows::emptyKey));
  }

  private static void fresh(Talk talk) {
    talk.ask("Range key:'a'");
    talk.ask("Range " + ALL);
    talk.ask("Status", Hidden.STATUS);
    talk.ask("Put key:'a' value:'1'");
    talk.ask("Range key:'a'");
    talk.ask("Compact");
    talk.ask("Compact");
  }

  private static void headerIds(Talk talk) {
    talk.note("header ids", HeaderIds.of(talk));
  }

  private static void oldRevision(Talk talk) {
    long first = Numbers.revision(talk.ask("Put key:'a' value:'1'"));
    talk.fill("b", "a");
    talk.ask("DeleteRange key:'a'");
    for (long revision = first - 1; revision <= first + 3; revision++) {
      talk.ask("Range " + ALL + " revision:" + revision);
      talk.ask("Range key:'a' revision:" + revision);
      talk.ask("Range key:'a' serializable:true revision:" + revision);
    }
    talk.ask("Range key:'a' revision:-1");
  }

  private static void revisions(Talk talk) {
    long first = Numbers.revision(talk.ask("Put key:'a' value:'1'"));
    talk.fill("a", "b", "c");
    talk.ask("Compact physical:true revision:" + (first + 1));
    for (long revision : new long[] {1, first, first + 1, first + 2, first + 3, first + 4}) {
      talk.ask("Range key:'a' revision:" + revision);
      talk.ask("Range key:'a' count_only:true revision:" + revision);
    }
    talk.ask("Range key:'a' revision:9223372036854775807");
    talk.ask("Range key:'a' serializable:true revision:" + first);
    // A negative revision means the latest, but in a transaction it counts as compacted.
    for (int revision : new int[] {-1, 0}) {
      String range = "key:'a' revision:" + revision;
      talk.ask("Range " + range);
      talk.ask("Txn success { request_range { " + range + " } }");
      talk.ask(
          "Txn success { request_put { key:'d' } } success { request_txn { success { request_range"
              + " { "
              + range
              + " } } } }");
    }
  }

  private static void limits(Talk talk) {
    talk.fill("a", "b", "c", "d", "e");
    for (int limit : new int[] {-1, 0, 1, 4, 5, 6}) {
      talk.ask("Range " + ALL + " limit:" + limit);
      talk.ask("Range key:'b' range_end:'d' limit:" + limit);
      talk.ask("Range key:'b' limit:" + limit);
    }
    talk.ask("Range " + ALL + " limit:2 keys_only:true");
    talk.ask("Range " + ALL + " limit:2 sort_order:DESCEND");
    talk.ask("Range " + ALL + " limit:2 sort_target:VALUE");
  }

  private static void sorting(Talk talk) {
    // Each sort target yields a different order.
    talk.ask("Put key:'a' value:'3'");
    talk.ask("Put key:'b' value:'2'");
    talk.ask("Put key:'c' value:'9'");
    talk.ask("Put key:'d' value:'5'");
    talk.ask("Put key:'b' value:'7'");
    talk.ask("Put key:'b' value:'1'");
    talk.ask("Put key:'a' value:'8'");
    for (String target : TARGETS) {
      for (String order : ORDERS) {
        String sort = " sort_target:" + target + " sort_order:" + order;
        talk.ask("Range " + ALL + sort);
        talk.ask("Range " + ALL + " limit:2" + sort);
        talk.ask("Range " + ALL + " keys_only:true" + sort);
      }
    }
    talk.ask("Range " + ALL + " sort_order:9");
    String refused = "INVALID_ARGUMENT: etcdserver: invalid sort option";
    talk.fact("Range " + ALL + " sort_target:9", refused);
    talk.fact("Range " + ALL + " sort_target:9 sort_order:ASCEND", refused);
  }

  private static void keysOnly(Talk talk) {
    talk.fill("a", "b", "b");
    talk.ask("Range key:'b' keys_only:true");
    talk.ask("Range " + ALL + " keys_only:true");
    talk.ask("Range " + ALL + " keys_only:true sort_target:VALUE sort_order:DESCEND");
    talk.ask("Range " + ALL + " keys_only:true count_only:true");
  }

  private static void countOnly(Talk talk) {
    talk.fill("a", "b", "c");
    talk.ask("Range " + ALL + " count_only:true");
    talk.ask("Range " + ALL + " count_only:true limit:1");
    talk.ask("Range " + ALL + " count_only:true sort_order:DESCEND");
    talk.ask("Range key:'a' count_only:true");
    talk.ask("Range key:'x' count_only:true");
  }

  private static void filters(Talk talk) {
    long first = Numbers.revision(talk.ask("Put key:'a' value:'1'"));
    talk.fill("b", "c", "a", "d");
    for (String bound :
        List.of(
            "min_mod_revision", "max_mod_revision", "min_create_revision", "max_create_revision")) {
      for (long revision = first; revision <= first + 4; revision++) {
        talk.ask("Range " + ALL + " " + bound + ":" + revision);
      }
      talk.ask("Range " + ALL + " limit:1 " + bound + ":" + (first + 2));
      talk.ask("Range " + ALL + " count_only:true " + bound + ":" + (first + 2));
      talk.ask("Range " + ALL + " keys_only:true " + bound + ":" + (first + 2));
    }
    talk.ask(
        "Range "
            + ALL
            + " limit:1 min_mod_revision:"
            + (first + 1)
            + " max_create_revision:"
            + (first + 2));
  }

  private static void forms(Talk talk) {
    talk.fill("a", "a1", "b", "\\377", "\\377\\377", "\\377\\377a", "\\000");
    talk.ask("Range key:'a1' range_end:'\\000'");
    talk.ask("Range " + ALL);
    talk.ask("Range key:'\\377' range_end:'\\000'");
    talk.ask("Range key:'\\377\\377' range_end:'\\000'");
    talk.ask("Range key:'a' range_end:'b'");
    talk.ask("Range key:'b' range_end:'a'");
    talk.ask("Range key:'a' range_end:'a'");
    talk.ask("Range key:'a' range_end:'a\\000'");
    talk.ask("Range key:'\\000'");
    talk.ask("DeleteRange key:'\\377' range_end:'\\000' prev_kv:true");
    talk.ask("Range " + ALL + " keys_only:true");
  }

  private static void emptyKey(Talk talk) {
    talk.ask("Range");
    talk.ask("Range range_end:'z'");
    talk.ask("Put value:'1'");
    talk.ask("DeleteRange");
    talk.ask("DeleteRange range_end:'\\000'");
    talk.ask("Txn compare { target:VERSION }");
    talk.ask("Txn success { request_range { range_end:'a' } }");
    talk.ask("Txn failure { request_put { value:'a' } }");
    talk.ask("Txn success { request_delete_range { } }");
  }
}
