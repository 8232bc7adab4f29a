package kontiki.e2e.scale;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import kontiki.e2e.fixture.DetachedCommand;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.Testbed;
import kontiki.e2e.support.ProcessUsage;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/**
 * Services with 25 endpoints each, in a cluster of {@code init}. Only the first Service has a
 * server. Changing the port of its endpoints shows how fast a node follows changes.
 */
public final class ManyServices {
  /** One namespace may not have that many rules. */
  private static final int NAMESPACES = 4;

  private static final int ENDPOINTS = 25;
  private static final String FIRST_SERVICE_IP = "10.96.200.1";
  private static final String NODE_PROCESS = "kontiki.node.host.Main together kubelet";
  private static final Duration CHANGE_TIMEOUT = Duration.ofMinutes(3);

  /** Longer than the second that kube-proxy waits between two syncs, which is not measured. */
  private static final Duration STABLE_TIME = Duration.ofSeconds(2);

  /** A port for the first Service's endpoints, and the exit code that curl then has. */
  public enum Port {
    OPEN(8080, 0),
    CLOSED(9, 7);

    private final int number;
    private final int curlExitCode;

    Port(int number, int curlExitCode) {
      this.number = number;
      this.curlExitCode = curlExitCode;
    }
  }

  private final Testbed testbed;
  private final Host controlPlane;
  private final int count;

  /** Creates the Services, and starts the server on the control plane. */
  public ManyServices(Testbed testbed, Host controlPlane, int count) {
    this.testbed = testbed;
    this.controlPlane = controlPlane;
    this.count = count;
    IntStream.range(0, NAMESPACES)
        .mapToObj(index -> CompletableFuture.runAsync(() -> fill(index), Thread.ofVirtual()::start))
        .toList()
        .forEach(CompletableFuture::join);
    serveEndpoints(controlPlane);
  }

  private void fill(int index) {
    controlPlane.kubectl("create namespace", namespace(index)).succeeds();
    String objects =
        IntStream.iterate(index, number -> number < count, number -> number + NAMESPACES)
            .mapToObj(ManyServices::service)
            .collect(joining());
    List<String> create =
        controlPlane.adminKubectl("create --validate=false -f - -n", namespace(index));
    controlPlane.run(Duration.ofMinutes(30), objects, create).succeeds();
  }

  private static String namespace(int service) {
    return "many-" + service % NAMESPACES;
  }

  private static String service(int number) {
    String name = "s" + number;
    String endpoints =
        IntStream.range(number * ENDPOINTS, (number + 1) * ENDPOINTS)
            .mapToObj(endpoint -> endpoint(name, endpoint))
            .collect(joining(","));
    return """
    {"apiVersion": "v1", "kind": "Service", "metadata": {"name": "%1$s"},
     "spec": {"clusterIP": "%2$s", "ports": [{"port": 80}]}}
    {"apiVersion": "discovery.k8s.io/v1", "kind": "EndpointSlice",
     "metadata": {"name": "%1$s", "labels": {"kubernetes.io/service-name": "%1$s"}},
     "addressType": "IPv4", "ports": [{"name": "", "port": 9}], "endpoints": [%3$s]}
    """
        .formatted(name, number == 0 ? FIRST_SERVICE_IP : "", endpoints);
  }

  private static String endpoint(String service, int number) {
    String address =
        "10.%d.%d.%d".formatted(128 + number / 65536, number / 256 % 256, number % 256);
    return """
    {"addresses": ["%s"], "nodeName": "node-%d",
     "conditions": {"ready": true, "serving": true, "terminating": false},
     "targetRef": {"kind": "Pod", "name": "%s", "uid": "%d-0000-4000-8000-000000000000"}}
    """
        .formatted(address, number % 3000, service + "-5d4f7c9b8-" + number, 10_000_000 + number);
  }

  /** Gives the host the addresses of the first Service's endpoints, and a server on them. */
  public static void serveEndpoints(Host host) {
    host.run("ip", "route", "add", "local", "10.128.0.0/27", "dev", "lo").succeeds();
    var _ =
        new DetachedCommand(
            host, "endpoints", "python3", "-m", "http.server", "--directory=/nonexistent", "8080");
  }

  public String lastDnsName() {
    return "s%d.%s.svc.cluster.local".formatted(count - 1, namespace(count - 1));
  }

  public void awaitRules() {
    Poll.within(120, () -> assertThat(servicesWithRules()).isEqualTo(count));
  }

  /** Deletes the Services, and waits until their rules are removed. */
  public void delete() {
    String[] namespaces =
        IntStream.range(0, NAMESPACES).mapToObj(ManyServices::namespace).toArray(String[]::new);
    List<String> delete = controlPlane.adminKubectl("delete namespace --timeout=600s", namespaces);
    controlPlane.run(Duration.ofMinutes(11), "", delete).succeeds();
    Poll.within(60, () -> assertThat(servicesWithRules()).isZero());
  }

  private long servicesWithRules() {
    return controlPlane
        .run("nft", "list", "map", "ip", "kontiki-proxy", "balanced-services")
        .output()
        .lines()
        .filter(line -> line.contains("pick-endpoints-" + ENDPOINTS))
        .count();
  }

  /** Opens and closes the first Service, and prints how long the node takes to follow. */
  public void timeChanges(Host node) {
    change(node, Port.OPEN); // The server may still be starting.
    Port port = Port.CLOSED;
    change(node, port);
    for (int i = 0; i < 6; i++) {
      assertStable(node, port);
      port = port == Port.OPEN ? Port.CLOSED : Port.OPEN;
      Instant start = Instant.now();
      change(node, port);
      printTimeSince(start, "a change on " + node.name());
    }
  }

  /** Kills the process of the kubelet and the proxy, which must then follow a missed change. */
  public void timeRestart() {
    Instant start = Instant.now();
    controlPlane.run("kill", "-KILL", nodeProcess().pids().getFirst()).succeeds();
    change(controlPlane, Port.OPEN);
    printTimeSince(start, "a restart");
    assertThat(servicesWithRules()).isEqualTo(count);
  }

  /** Asserts that the only process that has exited is the one that {@link #timeRestart} killed. */
  public void assertNoOtherRestart() {
    assertThat(controlPlane.read(Host.DATA_DIR + "/log/supervisor.log").lines())
        .filteredOn(line -> line.contains("exited: process="))
        .singleElement()
        .asString()
        .contains("exited: process=" + controlPlane.name() + "/node");
  }

  public void printNodeMemory() {
    testbed.step("  the node uses " + nodeProcess().memory());
  }

  private ProcessUsage nodeProcess() {
    return ProcessUsage.of(controlPlane, NODE_PROCESS);
  }

  public void printTimeSince(Instant start, String action) {
    testbed.step(
        "  %s took %d ms".formatted(action, Duration.between(start, Instant.now()).toMillis()));
  }

  private void change(Host node, Port port) {
    setPort(port);
    awaitPort(node, port, CHANGE_TIMEOUT);
  }

  public void setPort(Port port) {
    controlPlane
        .kubectl(
            "-n many-0 patch endpointslice s0 --type merge -p",
            "ports: [{name: '', port: " + port.number + "}]")
        .succeeds();
  }

  /** Waits until connections from the node to the first Service go to this port. */
  public static void awaitPort(Host node, Port port, Duration timeout) {
    frequently().atMost(timeout).untilAsserted(() -> assertPort(node, port));
  }

  private static void assertStable(Host node, Port port) {
    frequently()
        .during(STABLE_TIME)
        .atMost(CHANGE_TIMEOUT)
        .untilAsserted(() -> assertPort(node, port));
  }

  private static void assertPort(Host node, Port port) {
    assertThat(node.run("curl", "-s", "-m1", "-o/dev/null", FIRST_SERVICE_IP).exitCode())
        .as("the exit code of curl on %s", node.name())
        .isEqualTo(port.curlExitCode);
  }

  /** The interval of {@link Poll} is too long for a measurement. */
  private static ConditionFactory frequently() {
    return Awaitility.await()
        .dontCatchUncaughtExceptions()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(20));
  }
}
