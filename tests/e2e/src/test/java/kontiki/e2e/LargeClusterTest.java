package kontiki.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.DetachedCommand;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.NamespaceHost;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.Testbed;
import kontiki.e2e.scale.ManyServices;
import kontiki.e2e.support.ProcessUsage;
import kontiki.e2e.support.Variables;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * One real node with a NetworkPolicy, among NODES simulated nodes, PODS simulated pods and SERVICES
 * Services. The test prints how long the node takes for each change.
 */
@Tag("long")
class LargeClusterTest {
  private static final int NODES = Variables.number("NODES", 500);
  private static final int PODS = Variables.number("PODS", 5000);
  private static final int SERVICES = Variables.number("SERVICES", 100);

  /** The simulation fails by itself if it stalls. */
  private static final int SIMULATION_SECONDS = 2 * 60 * 60;

  private static final String POLICY =
      """
      apiVersion: networking.k8s.io/v1
      kind: NetworkPolicy
      metadata: {name: same-namespace}
      spec: {podSelector: {}, ingress: [{from: [{podSelector: {}}]}]}
      """;

  @RegisterExtension final Testbed testbed = new Testbed(NamespaceHost::new);

  private Host host;
  private Cluster cluster;
  private ManyServices services;

  @Test
  @Timeout(value = 4, unit = TimeUnit.HOURS)
  void aRealNodeWorksAmongSimulatedOnes() {
    testbed.step("a small cluster has Services and a policy");
    host = testbed.addHost("alpha");
    host.run("ip", "addr", "add", "10.202.255.254/16", "dev", "eth0").succeeds();
    cluster = new Cluster(host);
    cluster.init("--pod-network-cidr=100.0.0.0/9");
    services = new ManyServices(testbed, host, SERVICES);
    cluster.apply(POLICY);
    timePodStart("first");
    services.awaitRules();

    testbed.step(PODS + " pods run on " + NODES + " nodes");
    DetachedCommand simulation = simulateUntilAllPodsRun();
    awaitPodRoutes(NODES);

    testbed.step("the node starts pods and follows changes, also after a restart");
    timePodStart("second");
    services.timeChanges(host);
    services.timeRestart();
    timePodStart("third");

    testbed.step("the simulated nodes are removed, and so are their routes");
    System.out.println(simulation.awaitExit(SIMULATION_SECONDS).output());
    awaitPodRoutes(0);
    services.printNodeMemory();
    services.assertNoOtherRestart();
  }

  private DetachedCommand simulateUntilAllPodsRun() {
    var controlPlane = ProcessUsage.of(host, "kontiki.node.host.Main (together )?(etcd|apiserver)");
    Duration cpuBefore = controlPlane.cpuTime();
    var simulation =
        new DetachedCommand(
            host,
            "simulation",
            List.of(
                host.launcher(),
                "simulate",
                "--yes",
                "--kubeconfig=" + Host.DATA_DIR + "/admin.kubeconfig",
                "--pids=" + String.join(",", controlPlane.pids()),
                "--nodes=" + NODES,
                "--node-ips=10.202.0.0/16",
                "--pods=" + PODS,
                "--lose=1",
                "--silence=" + (35 + NODES / 200)));
    simulation.awaitOutput(SIMULATION_SECONDS, "pods running +after");
    Duration perPod = controlPlane.cpuTime().minus(cpuBefore).dividedBy(PODS);
    testbed.step(
        "  the control plane used %d microseconds of CPU per pod"
            .formatted(TimeUnit.MICROSECONDS.convert(perPod)));
    return simulation;
  }

  private void awaitPodRoutes(int count) {
    Poll.within(
        60,
        () -> {
          String routes = host.run("ip", "route", "show", "proto", "75").output();
          assertThat(routes.lines().filter(route -> route.contains("via")).count())
              .as("the routes to the pods of other nodes")
              .isEqualTo(count);
        });
  }

  /** Waits until the pod is Ready, and the policy's rules have its address. */
  private void timePodStart(String name) {
    Instant start = Instant.now();
    cluster.kubectl("run --image=kontiki/pause:1", name).succeeds();
    cluster.kubectl("wait --for=condition=Ready --timeout=120s pod/" + name).succeeds();
    String address = cluster.get(Pod.class, name).getStatus().getPodIP();
    Poll.within(
        120,
        () ->
            host.run("nft", "list", "map", "ip", "kontiki-policies", "ingress")
                .succeeds(address + " : goto"));
    services.printTimeSince(start, "the start of the " + name + " pod");
  }
}
