package kontiki.node.proxy.packets;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSliceBuilder;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyBuilder;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import kontiki.node.proxy.ProxyMode;
import kontiki.node.proxy.network.CniPluginDetector;
import kontiki.node.proxy.policy.NetworkPolicyEnforcer;
import kontiki.node.proxy.program.NetworkNamespaceCommandRunner;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.memory.MemoryApi;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the path from the API server through the sync loop to a node's kernel. */
@Tag("long")
class NodeProxyTest {
  private final MemoryApi server = new MemoryApi(InstantSource.system(), new Random(1));
  private final ApiClient api = new ApiClient(server);
  @TempDir private Path dir;

  @BeforeEach
  void cluster() {
    assumeTrue(NetworkLab.isSupported(), "needs root, nft, nsenter and conntrack");
    addNode(1);
    addNode(3);
  }

  private void addNode(int number) {
    Resource<Node> nodes = api.resource(Node.class);
    nodes.create(
        new NodeBuilder()
            .withNewMetadata()
            .withName("n" + number)
            .endMetadata()
            .withNewSpec()
            .withPodCIDR("10.244." + number + ".0/24")
            .endSpec()
            .build());
    Map<String, String> address = Map.of("type", "InternalIP", "address", "10.200.0.1" + number);
    nodes.mergePatchStatus("n" + number, Map.of("status", Map.of("addresses", List.of(address))));
  }

  private void addPolicy() {
    api.resource(NetworkPolicy.class)
        .create(
            new NetworkPolicyBuilder()
                .withNewMetadata()
                .withNamespace("default")
                .withName("closed")
                .endMetadata()
                .withNewSpec()
                .endSpec()
                .build());
  }

  @Test
  void podsWaitForPoliciesButRoutesDoNot() throws Exception {
    addPolicy();
    server.faults((method, path) ->
        path.contains("networkpolicies") ? MemoryApi.Fault.FORBIDDEN : MemoryApi.Fault.NONE);
    Path configuration = dir.resolve("cni/10-kontiki.conflist");
    try (NetworkLab lab = new NetworkLab();
        NodeProxyFixture running = new NodeProxyFixture(lab, api, dir)) {
      running.await(
          () -> running.proxy.syncError().orElse("").contains("kontiki:network-policies"));
      // The last stage of a round.
      running.await(() -> running.commands().contains("ip -4 -o addr show"));
      NetworkNamespaceCommandRunner node = new NetworkNamespaceCommandRunner(lab.nodeCommand());
      assertThat(node.run("ip", "route")).contains("10.244.3.0/24 via 10.200.0.13");
      assertThat(configuration).doesNotExist();
      server.faults(MemoryApi.Faults.NONE);
      running.await(() -> Files.exists(configuration));
      assertThat(node.run("nft", "list", "tables")).contains(NetworkPolicyEnforcer.TABLE);
    }
  }

  private List<String> conditions() {
    return api.resource(Node.class).get("n1").getStatus().getConditions().stream()
        .map(one -> one.getType() + "=" + one.getStatus() + " " + one.getReason())
        .toList();
  }

  @Test
  void setsNodeConditionWhilePolicyIsNotEnforced() throws Exception {
    try (NetworkLab lab = new NetworkLab();
        NodeProxyFixture running = new NodeProxyFixture(lab, api, dir)) {
      running.await(() -> running.proxy.syncError().isEmpty());
      server.faults((method, path) ->
          path.contains("/pods") ? MemoryApi.Fault.FORBIDDEN : MemoryApi.Fault.NONE);
      addPolicy();
      running.await(() -> conditions().contains("NetworkUnavailable=True NetworkPoliciesFailed"));
      assertThat(conditions()).contains("NetworkPolicyUnavailable=True NetworkPoliciesFailed");
      server.faults(MemoryApi.Faults.NONE);
      running.await(() -> conditions().contains("NetworkUnavailable=False NetworkPoliciesApplied"));
      assertThat(conditions()).contains("NetworkPolicyUnavailable=False NetworkPoliciesApplied");
      assertThat(NetworkLab.run("ip netns exec " + lab.node + " nft list tables"))
          .contains(NetworkPolicyEnforcer.TABLE);
    }
  }

  private void addServiceOfPodA() {
    api.resource(Service.class).create(ManyServicesTest.service(0));
    api.resource(EndpointSlice.class)
        .create(
            new EndpointSliceBuilder(ManyServicesTest.slice(0, 0, 0))
                .addNewEndpoint()
                .withAddresses("10.244.1.2")
                .endEndpoint()
                .build());
  }

  @Test
  void userspaceModeEnforcesPoliciesOnRelayedConnections() throws Exception {
    addServiceOfPodA();
    addPod("default", "10.244.1.2");
    addPod("kube-system", "10.244.1.3");
    InetSocketAddress service = new InetSocketAddress("10.96.0.1", 80);
    try (NetworkLab lab = new NetworkLab();
        NodeProxyFixture running = new NodeProxyFixture(lab, api, dir, ProxyMode.USERSPACE);
        ServerSocketChannel listener = NetnsExecutor.in(lab.podA, ServerSocketChannel::open);
        SocketChannel client = NetnsExecutor.in(lab.podB, SocketChannel::open)) {
      listener.bind(new InetSocketAddress("10.244.1.2", 8080));
      Callable<Boolean> isRelayed =
          () ->
              NetworkLab.run("ip netns exec " + lab.node + " nft list ruleset")
                  .contains("127.0.0.1 . ");
      running.await(() -> running.proxy.syncError().isEmpty() && isRelayed.call());
      client.connect(service);
      try (SocketChannel relayed = listener.accept()) {
        assertThat(relayed.getRemoteAddress().toString()).doesNotContain("10.244.1.3");
        addPolicy();
        relayed.socket().setSoTimeout(60_000);
        assertThat(relayed.socket().getInputStream().read()).isEqualTo(-1);
      }
      running.await(() ->
          NetworkLab.run("ip netns exec " + lab.node + " nft list tables")
              .contains(NetworkPolicyEnforcer.TABLE));
      assertThatThrownBy(
              () -> lab.tcp(lab.podB, "10.96.0.1", 80, ReachabilityMatrix.REFUSED_MILLIS))
          .isInstanceOf(SocketTimeoutException.class);
      listener.configureBlocking(false);
      assertThat(listener.accept()).isNull();
      api.resource(NetworkPolicy.class)
          .inNamespace("default")
          .delete("closed", DeleteOptions.DEFAULT);
      running.await(isRelayed);
    }
  }

  @Test
  void changeRunsOnlyAffectedStages() throws Exception {
    try (NetworkLab lab = new NetworkLab();
        NodeProxyFixture running = new NodeProxyFixture(lab, api, dir)) {
      running.await(() -> running.proxy.syncError().isEmpty());
      int before = running.commands().size();
      api.resource(Node.class)
          .mergePatch("n3", Map.of("metadata", Map.of("labels", Map.of("a", "b"))));
      for (int number = 1; number <= 2; number++) {
        long start = System.nanoTime();
        api.resource(Service.class).create(ManyServicesTest.service(number));
        running.millisUntilRules(start);
      }
      assertThat(running.commands().stream().skip(before)).containsExactly("nft -f -", "nft -f -");
      addNode(4);
      running.await(() -> NetworkLab.run("ip -n " + lab.node + " route").contains("10.244.4.0/24"));
    }
  }

  private void addPod(String namespace, String address) {
    Resource<Pod> pods = api.resource(Pod.class).inNamespace(namespace);
    pods.create(
        new PodBuilder()
            .withNewMetadata()
            .withNamespace(namespace)
            .withName("p")
            .endMetadata()
            .withNewSpec()
            .withNodeName("n1")
            .endSpec()
            .build());
    pods.mergePatchStatus("p", Map.of("status", Map.of("podIP", address)));
  }

  @Test
  void policiesStayEnforcedWithExternalCniPlugin() throws Exception {
    addPolicy();
    addPod("default", "10.244.1.2");
    addPod("kube-system", "10.244.1.3");
    Path programs = Files.createDirectory(dir.resolve("bin"));
    CniPluginDetector.prepare(dir.resolve("cni-bin"), programs);
    Path theirs = Files.createDirectories(dir.resolve("net.d")).resolve("10-other.conflist");
    Path engines = dir.resolve("cni/10-kontiki.conflist");
    try (NetworkLab lab = new NetworkLab();
        NodeProxyFixture running = new NodeProxyFixture(lab, api, dir)) {
      lab.serveTcp(lab.podA, "a", "10.244.1.2", 80);
      lab.serveTcp(lab.podB, "b", "10.244.1.3", 80);
      running.await(() -> Files.exists(engines));
      for (String type : List.of("calico", "ptp")) {
        Files.createFile(programs.resolve(type));
        Files.writeString(theirs, "{\"plugins\": [{\"type\": \"" + type + "\"}]}");
        running.await(() -> Files.readString(engines).contains(type));
        String scope = type.equals("calico") ? "enforced" : "partial";
        running.await(() ->
            scope.equals(
                api.resource(Node.class)
                    .get("n1")
                    .getMetadata()
                    .getAnnotations()
                    .get("kontiki.io/network-policies")));
        assertThat(NetworkLab.run("ip -n " + lab.node + " route")).doesNotContain("10.244.3.0/24");
        assertThat(lab.tcp(lab.podA, "10.244.1.3", 80, ReachabilityMatrix.ALLOWED_MILLIS))
            .startsWith("b ");
        assertThatThrownBy(
                () -> lab.tcp(lab.podB, "10.244.1.2", 80, ReachabilityMatrix.REFUSED_MILLIS))
            .isInstanceOf(SocketTimeoutException.class);
      }
      Files.writeString(theirs, "{\"type\": \"ptp\", \"delegates\": [{\"name\": \"kontiki\"}]}");
      running.await(() -> Files.readString(engines).contains("delegates"));
      assertThat(NetworkLab.run("ip -n " + lab.node + " route")).contains("10.244.3.0/24");
      Files.delete(theirs);
      running.await(() -> Files.readString(engines).contains("host-local"));
      assertThat(NetworkLab.run("ip -n " + lab.node + " route")).contains("10.244.3.0/24");
    }
  }

  /** CVE-2020-10749. */
  @Test
  void podCannotBecomeRouterOfAnother() throws Exception {
    assumeTrue(NetworkLab.IS_DUAL_STACK, "needs IPv6");
    try (NetworkLab lab = new NetworkLab()) {
      lab.serveTcp(lab.podB, "b", "10.244.1.3", 80);
      Callable<String> learned =
          () -> {
            RouterAdvertisement.send(lab.podA);
            // This packet follows the advertisement on the same interface.
            assertThat(lab.tcp(lab.podA, "10.244.1.3", 80)).startsWith("b ");
            return NetworkLab.run("ip -n " + lab.podB + " -6 route show proto ra");
          };
      assertThat(learned.call()).contains("default via fe80:");
      NetworkLab.run("ip -n " + lab.podB + " -6 route flush proto ra");
      try (NodeProxyFixture running = new NodeProxyFixture(lab, api, dir)) {
        running.await(() -> running.proxy.syncError().isEmpty());
        assertThat(learned.call()).isEmpty();
      }
    }
  }

  @Test
  void invalidObjectsGetEventsAndProxyStaysReady() throws Exception {
    Resource<Node> nodes = api.resource(Node.class);
    for (int number : List.of(4, 5)) {
      String address = number == 4 ? "worker-2" : "203.0.113.7";
      addNode(number);
      List<Object> addresses = List.of(Map.of("type", "InternalIP", "address", address));
      nodes.mergePatchStatus("n" + number, Map.of("status", Map.of("addresses", addresses)));
    }
    Service service = ManyServicesTest.service(0);
    service.getSpec().setExternalIPs(List.of(NetworkLab.NODE_ADDRESS));
    api.resource(Service.class).create(service);
    addPolicy();
    api.resource(NetworkPolicy.class)
        .inNamespace("default")
        .mergePatch(
            "closed", Map.of("spec", Map.of("ingress", Collections.nCopies(501, Map.of()))));
    try (NetworkLab lab = new NetworkLab();
        NodeProxyFixture running = new NodeProxyFixture(lab, api, dir)) {
      running.await(() -> running.proxy.syncError().isEmpty() && events().size() == 4);
      assertThat(events())
          .containsExactlyInAnyOrder(
              "n4 NodeNetworkRejected",
              "n5 RouteFailed",
              "s0 AddressRejected",
              "closed PolicyNotApplied");
      assertThat(NetworkLab.run("ip -n " + lab.node + " route")).contains("10.244.3.0/24");
    }
  }

  private List<String> events() {
    return api.resource(Event.class).listAll(ListOptions.ALL).items().stream()
        .map(event -> event.getInvolvedObject().getName() + " " + event.getReason())
        .toList();
  }
}
