package kontiki.e2e.kubelet;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import kontiki.e2e.fixture.Documents;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.support.ProcessUsage;

/** Measures for docs/performance.md how fast a node starts this many pods at once. */
public record PodStartup(NodePair nodes, int count) {
  private static final String WATCH =
      "namespaces/default/pods?watch=true&labelSelector=app%3Dstart&timeoutSeconds=120";

  /** Creates and deletes the pods, and describes the times. */
  public String measure(Host node) throws IOException {
    String pods = IntStream.range(0, count).mapToObj(i -> pod(i, node)).collect(joining());
    var kubelet = ProcessUsage.of(node, "kubelet --(kube)?config");
    Duration cpuBefore = kubelet.cpuTime();
    Instant start = Instant.now();
    List<String> create = nodes.ours.adminKubectl("create --validate=false -f -");
    nodes.ours.run(Host.DEFAULT_TIMEOUT, pods, create).succeeds();
    List<Long> readyMillis;
    try (BufferedReader events = nodes.api.open("GET", WATCH, "").body()) {
      readyMillis =
          events
              .lines()
              .map(event -> Documents.json(event).path("object"))
              .filter(pod -> pod.at("/status/containerStatuses/0/ready").asBoolean(false))
              .map(pod -> pod.at("/metadata/name"))
              .distinct()
              .limit(count)
              .map(_ -> Duration.between(start, Instant.now()).toMillis())
              .toList();
    }
    assertThat(readyMillis).as("the pods that became Ready").hasSize(count);
    long cpuMillis = kubelet.cpuTime().minus(cpuBefore).toMillis();
    nodes.ours.kubectl("delete pods -l app=start").succeeds();
    return "%s: half Ready after %d ms, all after %d ms, with %d ms of the kubelet's CPU time"
        .formatted(node.name(), readyMillis.get(count / 2), readyMillis.getLast(), cpuMillis);
  }

  private static String pod(int number, Host node) {
    return """
    ---
    apiVersion: v1
    kind: Pod
    metadata: {name: start-%d, labels: {app: start}}
    spec: {nodeName: %s, containers: [{name: main, image: "kontiki/pause:1"}]}
    """
        .formatted(number, node.name());
  }
}
