package kontiki.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.DashboardSession;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.NamespaceHost;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.Testbed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/**
 * Compares the connection check with real connections on two nodes. The servers listen on generated
 * addresses and ports, whatever they declare. SEED chooses them, the Services and the policies.
 */
@Tag("long")
class ReachDifferentialTest {
  private static final int CASES = 500;
  private static final int SERVERS = 12;
  private static final List<String> CLIENTS = List.of("c0", "c1", "c2");
  private static final List<Integer> PORTS = List.of(80, 3000, 8080);
  private static final String POD =
      """
      ---
      apiVersion: v1
      kind: Pod
      metadata: {name: %1$s, labels: {app: %1$s, test: reach}}
      spec:
        nodeName: kn%2$d
        terminationGracePeriodSeconds: 1
        containers:
        - name: app
          image: kontiki/kubia
          imagePullPolicy: Never
          ports: [{name: http, containerPort: %3$d}]
          env: [{name: OWN, valueFrom: {fieldRef: {fieldPath: status.podIP}}}]
          command: [sh, -c, 'echo ok >/index.html; %4$s touch /started; exec sleep 9999']
          readinessProbe: {exec: {command: [test, -e, /started]}, periodSeconds: 20}
      """;

  @RegisterExtension final Testbed testbed = new Testbed(NamespaceHost::new);

  private final long seed = Long.parseLong(System.getenv().getOrDefault("SEED", "1"));
  private final Random random = new Random(seed);

  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void reachAgreesWithRealConnections() {
    Host host = testbed.addHost("alpha");
    Cluster cluster = new Cluster(host);
    cluster.up(host.launcher(), "--isolated", "--nodes", "2");
    cluster.apply(manifests());
    cluster.awaitReadyPods(SERVERS + CLIENTS.size(), "test=reach");
    List<String> targets = new ArrayList<>();
    for (var pod : cluster.pods("test=reach")) {
      String name = pod.getMetadata().getName();
      for (int port : name.startsWith("s") ? PORTS : List.<Integer>of()) {
        Set.of(
                pod.getStatus().getPodIP(),
                name,
                name + "-b.default",
                name + "-c",
                name + "-headless")
            .forEach(address -> targets.add(address + ":" + port));
      }
    }
    Collections.sort(targets);
    DashboardSession dashboard = new DashboardSession(host, 120);
    Map<String, Integer> counts = new TreeMap<>();
    for (String client : CLIENTS) {
      Collections.shuffle(targets, random);
      List<String> chosen = targets.subList(0, Math.ceilDiv(CASES, CLIENTS.size()));
      List<String> reachable = new ArrayList<>();
      for (String target : chosen) {
        JsonNode report = dashboard.get("reach?from=" + client + "&to=" + target);
        String summary = report.path("summary").asString();
        assertThat(report.path("verdict").asString())
            .as("%s: %s", target, summary)
            .isIn("reachable", "blocked");
        counts.merge(
            summary.replaceFirst(":.*?(listens only|$).*", " $1").strip(), 1, Integer::sum);
        if (summary.startsWith("Reachable")) {
          reachable.add(target);
        }
      }
      // A slow response looks like a dropped packet.
      Poll.within(
          120,
          () ->
              assertThat(connect(cluster, client, chosen))
                  .as("SEED=%d, from %s", seed, client)
                  .containsExactlyInAnyOrderElementsOf(reachable));
    }
    testbed.step("SEED=" + seed + ": " + counts);
    assertThat(counts)
        .containsKeys(
            "Reachable",
            "Blocked (Port)",
            "Blocked (Port) listens only",
            "Blocked (Ingress policy)");
    String wrong = "ctl reach c0 pod/c1:" + PORTS.getFirst();
    assertThat(host.kontiki(wrong).exitCode()).isEqualTo(3);
    host.kontiki("ctl reach c0 pod/c1:9000").succeeds("^Reachable");
  }

  /** Returns the targets that respond. */
  private static List<String> connect(Cluster cluster, String client, List<String> targets) {
    String script =
        "for target in %s; do (timeout 6 wget -qO- http://$target/ 2>/dev/null | grep -q ok && echo $target) & usleep 20000; done; wait"
            .formatted(String.join(" ", targets));
    return cluster.kubectl("exec " + client + " -- sh -c", script).output().lines().toList();
  }

  private <T> T pick(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }

  private String manifests() {
    StringBuilder yaml = new StringBuilder();
    CLIENTS.forEach(
        name -> yaml.append(POD.formatted(name, 1 + random.nextInt(2), 80, "httpd -h / -p 9000;")));
    for (int i = 0; i < SERVERS; i++) {
      String name = "s" + i;
      String servers =
          PORTS.stream()
              .filter(_ -> random.nextInt(4) > 0)
              .map(port ->
                  "httpd -h / -p %s%d;"
                      .formatted(
                          pick(List.of("", "0.0.0.0:", "$OWN:", "127.0.0.1:", "127.0.0.2:")), port))
              .collect(Collectors.joining(" "));
      yaml.append(POD.formatted(name, 1 + random.nextInt(2), pick(PORTS), servers));
      List.of("", "-b", "-c", "-headless").forEach(suffix -> yaml.append(service(name, suffix)));
      if (i % 4 == 0) {
        yaml.append(
            """
            ---
            apiVersion: networking.k8s.io/v1
            kind: NetworkPolicy
            metadata: {name: %1$s}
            spec:
              podSelector: {matchLabels: {app: %1$s}}
              ingress: [{from: [{podSelector: {matchLabels: {app: %2$s}}}]}, {ports: [{port: %3$s}]}]
            """
                .formatted(name, pick(CLIENTS), pick(List.of("80", "3000", "http"))));
      }
    }
    return yaml.toString();
  }

  private String service(String server, String suffix) {
    String ports =
        PORTS.stream()
            .filter(port -> port == 80 || random.nextInt(4) > 0)
            .map(port ->
                "{name: p%1$d, port: %1$d%2$s}"
                    .formatted(
                        port,
                        pick(List.of("", ", targetPort: http", ", targetPort: " + pick(PORTS)))))
            .collect(Collectors.joining(", "));
    return """
    ---
    apiVersion: v1
    kind: Service
    metadata: {name: %s}
    spec: {%sselector: {app: %s}, ports: [%s]}
    """
        .formatted(
            server + suffix, suffix.equals("-headless") ? "clusterIP: None, " : "", server, ports);
  }
}
