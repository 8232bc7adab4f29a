package kontiki.kvstore.server.parity;

import java.util.List;

/**
 * One row of the etcd compatibility checklist.
 *
 * @param script runs against both servers; empty if other tests cover the row
 * @param coveredBy other tests that cover all or part of the row, as {@code Class.method}
 */
record ParityCheck(int number, String name, Script script, List<String> coveredBy) {
  @FunctionalInterface
  interface Script {
    void run(ScriptSession session) throws Exception;
  }

  static ParityCheck of(int number, String name, Script script) {
    return new ParityCheck(number, name, script, List.of());
  }

  static ParityCheck coveredElsewhere(int number, String name, String... tests) {
    return new ParityCheck(number, name, _ -> {}, List.of(tests));
  }

  /** Adds tests that cover what the script cannot. */
  ParityCheck alsoCoveredBy(String... tests) {
    return new ParityCheck(number, name, script, List.of(tests));
  }
}
