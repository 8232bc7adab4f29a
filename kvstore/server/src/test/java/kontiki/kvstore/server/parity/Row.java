package kontiki.kvstore.server.parity;

import java.util.List;

/**
 * One row of the etcd compatibility checklist.
 *
 * @param script runs against both servers; empty if other tests cover the row
 * @param shownBy other tests that cover all or part of the row, as {@code Class.method}
 */
record Row(int number, String name, Script script, List<String> shownBy) {
  @FunctionalInterface
  interface Script {
    void run(Talk talk) throws Exception;
  }

  static Row of(int number, String name, Script script) {
    return new Row(number, name, script, List.of());
  }

  static Row shown(int number, String name, String... tests) {
    return new Row(number, name, _ -> {}, List.of(tests));
  }

  /** Adds tests that cover what the script cannot. */
  Row and(String... tests) {
    return new Row(number, name, script, List.of(tests));
  }
}
