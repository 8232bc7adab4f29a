package kontiki.kvstore.server.parity;

import java.util.List;

/** Parity checks that use curl and etcdctl. */
final class CliToolChecks {
  private CliToolChecks() {}

  static List<ParityCheck> rows() {
    return List.of(
        ParityCheck.of(72, "HTTP: version", session -> session.get("/version")),
        ParityCheck.of(73, "HTTP: health", CliToolChecks::health)
            .alsoCoveredBy("GatewayTest.servesMonitoringEndpoints"),
        ParityCheck.coveredElsewhere(74, "HTTP: metrics", "GatewayTest.servesMonitoringEndpoints"),
        ParityCheck.coveredElsewhere(
            75,
            "HTTP: the JSON gateway",
            "GatewayTest.gatewayMatchesEtcd",
            "GrpcGatewayPathTableTest.everyRpcExceptRangeStreamHasPath"),
        ParityCheck.of(76, "etcdctl: output formats", CliToolChecks::formats)
            .alsoCoveredBy("EtcdctlComparisonTest.readsMatchEtcdctl"),
        ParityCheck.of(77, "etcdctl: errors", CliToolChecks::errors)
            .alsoCoveredBy("EtcdctlComparisonTest.exitCodesMatchEtcdctl"));
  }

  private static void health(ScriptSession session) throws Exception {
    session.get("/health");
    session.get("/health?serializable=true");
    session.get("/health?exclude=NOSPACE");
    session.send("Alarm action:ACTIVATE memberID:5 alarm:NOSPACE", "header");
    session.get("/health");
    session.send("Alarm action:DEACTIVATE memberID:5 alarm:NOSPACE", "header");
    session.get("/nothing");
  }

  private static void formats(ScriptSession session) throws Exception {
    session.fill("a", "b", "c");
    session.send("LeaseGrant ID:10 TTL:600");
    for (String format : List.of("simple", "fields", "json")) {
      for (String command :
          List.of("get a", "get a z --limit=2", "put b x --prev-kv", "del c", "lease list")) {
        session.etcdctl("", (command + " -w " + format).split(" "));
      }
    }
    session.etcdctl("", "endpoint", "health");
    session.etcdctl("mod(\"a\") > \"0\"\n\nput a 1\n\nget a\n\n", "txn");
    session.etcdctl("", "compaction", "2");
    session.etcdctl("", "alarm", "list");
    session.etcdctl("", "defrag");
    session.etcdctl("", "lease", "keep-alive", "--once", "a");
  }

  private static void errors(ScriptSession session) throws Exception {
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
      session.etcdctl("", command.split(" "));
    }
  }
}
