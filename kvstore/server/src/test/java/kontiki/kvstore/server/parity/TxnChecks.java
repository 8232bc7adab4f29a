package kontiki.kvstore.server.parity;

import static kontiki.kvstore.server.parity.RangeChecks.ALL;

import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Parity checks for transactions: comparisons, limits, nesting and atomicity. */
final class TxnChecks {
  private static final List<String> RESULTS = List.of("EQUAL", "GREATER", "LESS", "NOT_EQUAL");
  private static final String HIT = " success { request_range { key:'hit' } }";

  private TxnChecks() {}

  static List<ParityCheck> rows() {
    return List.of(
        ParityCheck.of(
            18, "txn: 5 compare targets, 4 operators, keys and ranges", TxnChecks::comparisons),
        ParityCheck.of(19, "a transaction has one revision", TxnChecks::oneRevision),
        ParityCheck.of(20, "a transaction may change a key only once", TxnChecks::duplicates),
        ParityCheck.of(21, "at most 128 operations in a transaction branch", TxnChecks::operations),
        ParityCheck.of(22, "nested transactions", TxnChecks::nested),
        ParityCheck.of(23, "a failed transaction changes nothing", TxnChecks::errors),
        ParityCheck.of(24, "a transaction reads its own writes", TxnChecks::ownWrites));
  }

  private static void comparisons(ScriptSession session) {
    session.send("LeaseGrant ID:6 TTL:600");
    long first = ResponseFields.revision(session.send("Put key:'a' value:'m' lease:6"));
    session.send("Put key:'b' value:'m'");
    session.send("Put key:'a' value:'m' lease:6");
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
          session.send(
              "Txn compare { key:" + key + " result:" + result + " " + target + " }" + HIT);
        }
      }
    }
    for (String value : List.of("'l'", "'n'", "'mm'", "''")) {
      for (String result : RESULTS) {
        session.send(
            "Txn compare { key:'a' target:VALUE value:" + value + " result:" + result + " }" + HIT);
      }
    }
    for (String target : List.of("VERSION", "CREATE", "MOD", "VALUE", "LEASE")) {
      session.send("Txn compare { key:'a' target:" + target + " }" + HIT);
      session.send("Txn compare { key:'none' target:" + target + " }" + HIT);
    }
    session.send("Txn compare { key:'b' range_end:'a' target:VERSION version:5 }" + HIT);
    session.send("Txn compare { key:'a' range_end:'\\000' target:VERSION result:GREATER }" + HIT);
    session.send("Txn compare { key:'a' target:9 } " + HIT);
    session.send("Txn compare { key:'a' target:VERSION version:1 result:9 } " + HIT);
    session.send(
        "Txn compare { key:'a' target:VERSION version:2 } compare { key:'b' target:VERSION }"
            + HIT);
  }

  private static void oneRevision(ScriptSession session) {
    session.send(
        "Txn success { request_put { key:'a' value:'1' } }"
            + " success { request_put { key:'b' value:'2' } }"
            + " success { request_range { key:'a' } }");
    session.send("Range " + ALL);
    session.send(
        "Txn success { request_delete_range { key:'a' } }"
            + " success { request_put { key:'c' value:'3' } }");
    session.send("Txn success { request_delete_range { key:'a' } }");
    session.send("Txn success { request_range { key:'c' } }");
    session.send("Txn");
    session.send("Range " + ALL);
  }

  private static void duplicates(ScriptSession session) {
    String put = "{ request_put { key:'a' value:'1' } }";
    String delete = "{ request_delete_range { key:'a' } }";
    String deleteRange = "{ request_delete_range { key:'0' range_end:'z' } }";
    String nestedPut = "{ request_txn { success " + put + " failure " + put + " } }";
    String nestedDelete = "{ request_txn { success " + delete + " } }";
    for (String first : List.of(put, delete, deleteRange, nestedPut, nestedDelete)) {
      for (String second : List.of(put, delete, deleteRange, nestedPut, nestedDelete)) {
        session.send("Txn success " + first + " success " + second);
        session.send("Txn failure " + first + " failure " + second);
      }
      session.send("Txn success " + first + " failure " + put);
    }
    session.send(
        "Txn success { request_delete_range { key:'b' range_end:'\\000' } } success " + put);
    session.send("Txn success { request_delete_range { key:'0' range_end:'a' } } success " + put);
    session.send("Range " + ALL);
  }

  private static void operations(ScriptSession session) {
    IntFunction<String> compare = i -> "compare { key:'k" + i + "' target:VERSION }";
    IntFunction<String> success = i -> "success { request_put { key:'k" + i + "' } }";
    IntFunction<String> failure = i -> "failure { request_range { key:'k" + i + "' } }";
    for (IntFunction<String> list : List.of(compare, success, failure)) {
      session.send("Txn " + times(128, list));
      session.send("Txn " + times(129, list));
    }
    for (int inner : new int[] {126, 127, 128}) {
      session.send(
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

  private static void nested(ScriptSession session) {
    session.fill("a");
    String inner =
        "{ request_txn { compare { key:'a' target:VERSION version:%d }"
            + " success { request_put { key:'then' value:'1' prev_kv:true } }"
            + " failure { request_put { key:'else' value:'1' } }"
            + " failure { request_range { key:'a' } } } }";
    session.send("Txn success " + inner.formatted(1));
    session.send("Txn success " + inner.formatted(2));
    session.send("Txn success { request_txn { success " + inner.formatted(2) + " } }");
    // The inner comparison is evaluated against the state before the transaction.
    session.send("Txn success { request_put { key:'a' value:'2' } } success " + inner.formatted(2));
    session.send("Txn compare { key:'a' target:VERSION version:9 } success " + inner.formatted(1));
    session.send("Txn success { request_txn { } }");
    session.send("Txn success { }");
    session.send("Txn success { request_txn { failure { } } }");
    session.send("Range " + ALL);
  }

  private static void errors(ScriptSession session) {
    long first = ResponseFields.revision(session.send("Put key:'a' value:'1'"));
    session.fill("a", "a");
    session.send("Compact physical:true revision:" + (first + 1));
    String put = "Txn success { request_put { key:'new' value:'1' } } success ";
    session.send(put + "{ request_put { key:'b' lease:404 } }");
    session.send(put + "{ request_put { key:'b' ignore_value:true } }");
    session.send(put + "{ request_put { key:'b' ignore_lease:true } }");
    session.send(put + "{ request_range { key:'a' revision:" + (first + 9) + " } }");
    session.send(put + "{ request_range { key:'a' revision:" + (first + 3) + " } }");
    session.send(put + "{ request_range { key:'a' revision:" + first + " } }");
    session.expectFromStore(
        put + "{ request_range { key:'a' sort_target:9 } }",
        "INVALID_ARGUMENT: etcdserver: invalid sort option");
    session.send(put + "{ request_txn { success { request_put { key:'b' lease:404 } } } }");
    session.send(put + "{ request_txn { success { request_range { key:'a' revision:1 } } } }");
    session.send("Range " + ALL);
    // The branch that does not run is not validated against the state.
    session.send("Txn failure { request_put { key:'b' lease:404 } }" + HIT);
    session.send("Txn failure { request_range { key:'b' revision:1 } }" + HIT);
  }

  private static void ownWrites(ScriptSession session) {
    session.fill("a", "b");
    session.send(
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
    session.send(
        "Txn success { request_delete_range { key:'a' prev_kv:true } }"
            + " success { request_delete_range { key:'a' prev_kv:true } }"
            + " success { request_range { key:'a' } }");
  }
}
