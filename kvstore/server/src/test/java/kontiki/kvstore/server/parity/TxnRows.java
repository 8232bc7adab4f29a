package kontiki.kvstore.server.parity;

import static kontiki.kvstore.server.parity.ReadRows.ALL;

import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Parity checks for transactions: comparisons, limits, nesting and atomicity. */
final class TxnRows {
  private static final List<String> RESULTS = List.of("EQUAL", "GREATER", "LESS", "NOT_EQUAL");
  private static final String HIT = " success { request_range { key:'hit' } }";

  private TxnRows() {}

  static List<Row> rows() {
    return List.of(
        Row.of(18, "5 comparisons, 4 results, keys and ranges", TxnRows::comparisons),
        Row.of(19, "a transaction has one revision", TxnRows::oneRevision),
        Row.of(20, "a key is changed once", TxnRows::duplicates),
        Row.of(21, "128 operations a list", TxnRows::operations),
        Row.of(22, "nested transactions", TxnRows::nested),
        Row.of(23, "an error within applies nothing", TxnRows::errors),
        Row.of(24, "a transaction reads its own writes", TxnRows::ownWrites));
  }

  private static void comparisons(Talk talk) {
    talk.ask("LeaseGrant ID:6 TTL:600");
    long first = Numbers.revision(talk.ask("Put key:'a' value:'m' lease:6"));
    talk.ask("Put key:'b' value:'m'");
    talk.ask("Put key:'a' value:'m' lease:6");
    List<String> targets =
        List.of(
            "target:VERSION version:2",
            "target:CREATE create_revision:" + first,
            "target:MOD mod_revision:" + (first + 2),
            "target:VALUE value:'m'",
            "target:LEASE lease:6");
    for (String target : targets) {
      for (String result : RESULTS) {
        for (String key : List.of("'a'", "'none'", "'a' range_end:'c'", "'x' range_end:'z'")) {
          talk.ask("Txn compare { key:" + key + " result:" + result + " " + target + " }" + HIT);
        }
      }
    }
    for (String value : List.of("'l'", "'n'", "'mm'", "''")) {
      for (String result : RESULTS) {
        talk.ask(
            "Txn compare { key:'a' target:VALUE value:" + value + " result:" + result + " }" + HIT);
      }
    }
    for (String target : List.of("VERSION", "CREATE", "MOD", "VALUE", "LEASE")) {
      talk.ask("Txn compare { key:'a' target:" + target + " }" + HIT);
      talk.ask("Txn compare { key:'none' target:" + target + " }" + HIT);
    }
    talk.ask("Txn compare { key:'b' range_end:'a' target:VERSION version:5 }" + HIT);
    talk.ask("Txn compare { key:'a' range_end:'\\000' target:VERSION result:GREATER }" + HIT);
    talk.ask("Txn compare { key:'a' target:9 } " + HIT);
    talk.ask("Txn compare { key:'a' target:VERSION version:1 result:9 } " + HIT);
    talk.ask(
        "Txn compare { key:'a' target:VERSION version:2 } compare { key:'b' target:VERSION }"
            + HIT);
  }

  private static void oneRevision(Talk talk) {
    talk.ask(
        "Txn success { request_put { key:'a' value:'1' } }"
            + " success { request_put { key:'b' value:'2' } }"
            + " success { request_range { key:'a' } }");
    talk.ask("Range " + ALL);
    talk.ask(
        "Txn success { request_delete_range { key:'a' } }"
            + " success { request_put { key:'c' value:'3' } }");
    talk.ask("Txn success { request_delete_range { key:'a' } }");
    talk.ask("Txn success { request_range { key:'c' } }");
    talk.ask("Txn");
    talk.ask("Range " + ALL);
  }

  private static void duplicates(Talk talk) {
    String put = "{ request_put { key:'a' value:'1' } }";
    String delete = "{ request_delete_range { key:'a' } }";
    String deleteRange = "{ request_delete_range { key:'0' range_end:'z' } }";
    String nestedPut = "{ request_txn { success " + put + " failure " + put + " } }";
    String nestedDelete = "{ request_txn { success " + delete + " } }";
    for (String first : List.of(put, delete, deleteRange, nestedPut, nestedDelete)) {
      for (String second : List.of(put, delete, deleteRange, nestedPut, nestedDelete)) {
        talk.ask("Txn success " + first + " success " + second);
        talk.ask("Txn failure " + first + " failure " + second);
      }
      talk.ask("Txn success " + first + " failure " + put);
    }
    talk.ask("Txn success { request_delete_range { key:'b' range_end:'\\000' } } success " + put);
    talk.ask("Txn success { request_delete_range { key:'0' range_end:'a' } } success " + put);
    talk.ask("Range " + ALL);
  }

  private static void operations(Talk talk) {
    IntFunction<String> compare = i -> "compare { key:'k" + i + "' target:VERSION }";
    IntFunction<String> success = i -> "success { request_put { key:'k" + i + "' } }";
    IntFunction<String> failure = i -> "failure { request_range { key:'k" + i + "' } }";
    for (IntFunction<String> list : List.of(compare, success, failure)) {
      talk.ask("Txn " + times(128, list));
      talk.ask("Txn " + times(129, list));
    }
    for (int inner : new int[] {126, 127, 128}) {
      talk.ask(
          "Txn success { request_txn { "
              + times(inner, success)
              + " } } success { request_range { key:'"
              + inner
              + "' } }");
    }
  }

  private static String times(int count, IntFunction<String> part) {
    return IntStream.range(0, count).mapToObj(part).collect(Collectors.joining(" "));
  }

  private static void nested(Talk talk) {
    talk.fill("a");
    String inner =
        "{ request_txn { compare { key:'a' target:VERSION version:%d }"
            + " success { request_put { key:'then' value:'1' prev_kv:true } }"
            + " failure { request_put { key:'else' value:'1' } }"
            + " failure { request_range { key:'a' } } } }";
    talk.ask("Txn success " + inner.formatted(1));
    talk.ask("Txn success " + inner.formatted(2));
    talk.ask("Txn success { request_txn { success " + inner.formatted(2) + " } }");
    // The inner comparison is evaluated against the state before the transaction.
    talk.ask("Txn success { request_put { key:'a' value:'2' } } success " + inner.formatted(2));
    talk.ask("Txn compare { key:'a' target:VERSION version:9 } success " + inner.formatted(1));
    talk.ask("Txn success { request_txn { } }");
    talk.ask("Txn success { }");
    talk.ask("Txn success { request_txn { failure { } } }");
    talk.ask("Range " + ALL);
  }

  private static void errors(Talk talk) {
    long first = Numbers.revision(talk.ask("Put key:'a' value:'1'"));
    talk.fill("a", "a");
    talk.ask("Compact physical:true revision:" + (first + 1));
    String put = "Txn success { request_put { key:'new' value:'1' } } success ";
    talk.ask(put + "{ request_put { key:'b' lease:404 } }");
    talk.ask(put + "{ request_put { key:'b' ignore_value:true } }");
    talk.ask(put + "{ request_put { key:'b' ignore_lease:true } }");
    talk.ask(put + "{ request_range { key:'a' revision:" + (first + 9) + " } }");
    talk.ask(put + "{ request_range { key:'a' revision:" + (first + 3) + " } }");
    talk.ask(put + "{ request_range { key:'a' revision:" + first + " } }");
    talk.fact(
        put + "{ request_range { key:'a' sort_target:9 } }",
        "INVALID_ARGUMENT: etcdserver: invalid sort option");
    talk.ask(put + "{ request_txn { success { request_put { key:'b' lease:404 } } } }");
    talk.ask(put + "{ request_txn { success { request_range { key:'a' revision:1 } } } }");
    talk.ask("Range " + ALL);
    // The branch that does not run is not validated against the state.
    talk.ask("Txn failure { request_put { key:'b' lease:404 } }" + HIT);
    talk.ask("Txn failure { request_range { key:'b' revision:1 } }" + HIT);
  }

  private static void ownWrites(Talk talk) {
    talk.fill("a", "b");
    talk.ask(
        "Txn success { request_range { "
            + ALL
            + " } } success { request_put { key:'a' value:'2' } } success { request_range { "
            + ALL
            + " } } success { request_delete_range { key:'b' } } success { request_range { "
            + ALL
            + " } } success { request_put { key:'c' value:'3' prev_kv:true } }"
            + " success { request_range { "
            + ALL
            + " sort_order:DESCEND limit:1 } } success { request_range { "
            + ALL
            + " count_only:true } }");
    talk.ask(
        "Txn success { request_delete_range { key:'a' prev_kv:true } }"
            + " success { request_delete_range { key:'a' prev_kv:true } }"
            + " success { request_range { key:'a' } }");
  }
}
