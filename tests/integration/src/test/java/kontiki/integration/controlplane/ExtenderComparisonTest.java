package kontiki.integration.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Sets;
import io.fabric8.kubernetes.api.model.Binding;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.scheduling.v1.PriorityClass;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Resource;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.transport.HttpExchange;
import kontiki.pki.transport.TlsIdentity;
import kontiki.pki.transport.TlsServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Runs all four extender calls over mutual TLS, and compares the requests with kube-scheduler's.
 */
@Tag("long")
class ExtenderComparisonTest {
  private static final String EXTENDER =
      """
      - urlPrefix: https://127.0.0.1:%d/%s/
        nodeCacheCapable: %s
        filterVerb: filter
        prioritizeVerb: prioritize
        preemptVerb: preempt
        bindVerb: "%s"
        weight: 5
        httpTimeout: 30s
        enableHTTPS: true
        tlsConfig: {%s}
      """;

  private final Map<String, String> uids = new ConcurrentHashMap<>();

  @TempDir Path directory;

  @Test
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void sendsTheSameRequestsAsKubernetes() throws Exception {
    Set<String> actual = run(Optional.empty());
    Set<String> expected = run(LoopbackControlPlane.requireKubernetes());
    // kube-scheduler sends the prioritize calls concurrently. The other calls' nodes show their
    // order.
    assertThat(Sets.symmetricDifference(actual, expected))
        .as("requests of only one scheduler")
        .isEmpty();
  }

  /** The extenders reject the node c, prefer b, and allow preemption only on a. */
  private Set<String> run(Optional<Path> kubernetes) throws Exception {
    Set<String> requests = ConcurrentHashMap.newKeySet();
    CertificateSet set = CertificateSet.API_SERVER;
    try (LoopbackControlPlane cluster = new LoopbackControlPlane(directory, kubernetes);
        TlsServer server =
            TlsServer.builder()
                .listen(new InetSocketAddress("127.0.0.1", 0))
                .identity(
                    TlsIdentity.load(
                        cluster.pki.certificate(set, "apiserver"),
                        cluster.pki.key(set, "apiserver"),
                        cluster.pki.caCertificate(set)))
                .http(exchange -> handle(exchange, cluster, requests))
                .start()) {
      cluster.startApiServer();
      List.of("a", "b", "c").forEach(name -> cluster.node(name, ""));
      cluster.create(PriorityClass.class, "{metadata: {name: high}, value: 10}");
      String client =
          "certFile: %s, keyData: %s, "
              .formatted(
                  cluster.pki.certificate(set, "scheduler"),
                  Base64.getEncoder()
                      .encodeToString(Files.readAllBytes(cluster.pki.key(set, "scheduler"))));
      int port = server.addresses().getFirst().getPort();
      cluster.startScheduler(
          "extenders:\n"
              + EXTENDER.formatted(port, "names", true, "bind", client + "insecure: true")
              + "  ignorable: true\n"
              + EXTENDER.formatted(
                  port,
                  "wrong",
                  true,
                  "",
                  client + "serverName: wrong, caFile: " + cluster.pki.caCertificate(set))
              + "  ignorable: true\n"
              + EXTENDER.formatted(
                  port,
                  "objects",
                  false,
                  "",
                  client + "serverName: kubernetes, caFile: " + cluster.pki.caCertificate(set)),
          // With asynchronous preemption, the nomination races with the deletion of victims.
          "--feature-gates=SchedulerAsyncPreemption=false");
      assertThat(schedule(cluster, "first")).isEqualTo("b");
      assertThat(schedule(cluster, "second")).isEqualTo("a");
      assertThat(preempt(cluster, "third", "second")).isEqualTo("a");
      assertThat(cluster.resource(Pod.class).find("second")).isEmpty();
    }
    assertThat(requests)
        .noneMatch(request -> request.contains("/wrong/"))
        .anyMatch(request -> request.contains("/names/preempt"));
    return requests;
  }

  private static String schedule(LoopbackControlPlane cluster, String pod)
      throws InterruptedException {
    cluster.pod(pod, "cpu: '1'", "automountServiceAccountToken: false");
    return awaitNode(cluster, pod);
  }

  /**
   * Keeps the victim until the pod has its nominated node. If kube-scheduler sees the deletion
   * first, it filters all nodes and not only that one.
   */
  private static String preempt(LoopbackControlPlane cluster, String pod, String victim)
      throws InterruptedException {
    Resource<Pod> pods = cluster.resource(Pod.class);
    pods.mergePatch(victim, Map.of("metadata", Map.of("finalizers", List.of("example.com/test"))));
    cluster.pod(pod, "cpu: '1'", "automountServiceAccountToken: false, priorityClassName: high");
    FederationCluster.await(
        "a nominated node", () -> pods.get(pod).getStatus().getNominatedNodeName() != null);
    pods.mergePatch(victim, Map.of("metadata", Map.of("finalizers", List.of())));
    return awaitNode(cluster, pod);
  }

  private static String awaitNode(LoopbackControlPlane cluster, String pod)
      throws InterruptedException {
    Supplier<String> node = () -> Pods.nodeName(cluster.resource(Pod.class).get(pod));
    FederationCluster.await("a node for " + pod, () -> !node.get().isEmpty());
    return node.get();
  }

  private void handle(HttpExchange exchange, LoopbackControlPlane cluster, Set<String> requests)
      throws IOException {
    JsonNode request = Json.tree(exchange.body().readAllBytes());
    requests.add(
        exchange.method()
            + " "
            + exchange.path()
            + " "
            + exchange.header("content-type")
            + " "
            + normalize(request));
    Object response =
        switch (exchange.path().replaceFirst(".*/", "")) {
          case "filter" ->
              Map.of(
                  "NodeNames",
                  request.path("NodeNames"),
                  "FailedAndUnresolvableNodes",
                  Map.of("c", "unsuitable"),
                  "Nodes",
                  Map.of(
                      "items",
                      request
                          .at("/Nodes/items")
                          .valueStream()
                          .filter(node -> !node.at("/metadata/name").asString().equals("c"))
                          .toList()));
          case "prioritize" -> List.of(Map.of("Host", "b", "Score", 1));
          case "preempt" ->
              Map.of(
                  "NodeNameToMetaVictims",
                  Map.of("a", Map.of("Pods", List.of(Map.of("UID", uids.get("second"))))));
          default -> {
            String pod = request.path("PodName").asString();
            uids.put(pod, request.path("PodUID").asString());
            cluster
                .resource(Pod.class)
                .subresource(
                    "POST",
                    pod,
                    "binding",
                    LoopbackControlPlane.parse(
                        Binding.class,
                        "{metadata: {name: %s, uid: %s}, target: {name: %s}}"
                            .formatted(pod, request.path("PodUID"), request.path("Node"))));
            yield Map.of();
          }
        };
    exchange.respond(200, Json.text(response));
  }

  /** Sorts fields and items, hides UIDs, and reduces a pod or node to its name and spec. */
  private static String normalize(JsonNode value) {
    if (value.has("spec")) {
      return value.at("/metadata/name") + normalize(value.path("spec"));
    }
    if (value.isObject()) {
      return value
          .propertyStream()
          .map(field -> field.getKey() + ":" + normalize(field.getValue()))
          .sorted()
          .collect(Collectors.joining(",", "{", "}"));
    }
    return value.isArray()
        ? value.valueStream().map(ExtenderComparisonTest::normalize).sorted().toList().toString()
        : value.toString().replaceAll("[0-9a-f-]{36}", "UID");
  }
}
