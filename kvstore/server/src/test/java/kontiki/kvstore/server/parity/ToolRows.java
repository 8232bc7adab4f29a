package kontiki.kvstore.server.parity;

import java.util.List;

/** Parity checks that use curl and etcdctl. */
final class ToolRows {
  private ToolRows() {}

  static List<Row> rows() {
    return List.of(
        Row.of(72, "HTTP: version", talk -> talk.get("/version")),
        Row.of(73, "HTTP: health", ToolRows::health).and("GatewayTest.thePagesOfMonitoring"),
        Row.shown(74, "HTTP: metrics", "GatewayTest.thePagesOfMonitoring"),
        Row.shown(
            75,
            "HTTP: the JSON gateway",
            "GatewayTest.theGatewayIsEtcds",
            "GatewayRoutesTest.everyRpcExceptRangeStreamHasPath"),
        Row.of(76, "etcdctl: formats", ToolRows::formats)
            .and("EtcdctlComparisonTest.readsPrintTheSame"),
        Row.of(77, "etcdctl: errors", ToolRows::errors)
            .and("EtcdctlComparisonTest.errorsHaveTheSameExitCode"));
  }

  private static void health(Talk talk) throws Exception {
    talk.get("/health");
    talk.get("/health?serializable=true");
    talk.get("/health?exclude=NOSPACE");
    talk.ask("Alarm action:ACTIVATE memberID:5 alarm:NOSPACE", "header");
    talk.get("/health");
    talk.ask("Alarm action:DEACTIVATE memberID:5 alarm:NOSPACE", "header");
    talk.get("/nothing");
  }

  private static void formats(Talk talk) throws Exception {
    talk.fill("a", "b", "c");
    talk.ask("LeaseGrant ID:10 TTL:600");
    for (String format : List.of("simple", "fields", "json")) {
      for (String command :
          List.of("get a", "get a z --limit=2", "put b x --prev-kv", "del c", "lease list")) {
        talk.etcdctl("", (command + " -w " + format).split(" "));
      }
    }
    talk.etcdctl("", "endpoint", "health");
    talk.etcdctl("mod(\"a\") > \"0\"\n\nput a 1\n\nget a\n\n", "txn");
    talk.etcdctl("", "compaction", "2");
    talk.etcdctl("", "alarm", "list");
    talk.etcdctl("", "defrag");
    talk.etcdctl("", "lease", "keep-alive", "--once", "a");
  }

  private static void errors(Talk talk) throws Exception {
    for (String command :
        List.of(
            "get a --rev 999999",
            "put a x --lease 404",
            "put a --ignore-value x",
            "lease revoke 404",
            "lease timetolive 404",
            "compaction 999999",
            "member remove 404",
            "member promote 404",
            "move-leader 404",
            "user get none",
            "role get none",
            "auth enable")) {
      talk.etcdctl("", command.split(" "));
    }
  }
}
