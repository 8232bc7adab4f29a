package kontiki.node.proxy.packets;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSliceBuilder;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import kontiki.node.proxy.ServicePlanner;
import kontiki.node.proxy.program.NetworkNamespaceCommandRunner;
import kontiki.node.proxy.rules.ListDiffByReference;
import kontiki.node.proxy.rules.NftFamily;
import kontiki.node.proxy.rules.NftRuleSet;
import kontiki.node.proxy.rules.NftablesTable;
import kontiki.node.proxy.rules.ServiceNftTableBuilder;
import kontiki.node.proxy.rules.ServicePlan;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.EndpointSliceTrimmer;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.memory.MemoryApi;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Measures the latency from an API change to the kernel's rules, with many Services. */
@Tag("long")
class ManyServicesTest {
  private static final int SERVICES = 10_000;
  private static final int ENDPOINTS = 1000;
  private static final int CHANGES = 21;

  private final ApiClient api = new ApiClient(new MemoryApi(InstantSource.system(), new Random(1)));
  private final Resource<EndpointSlice> slices =
      api.resource(EndpointSlice.class).inNamespace("default");

  static Service service(int number) {
    return new ServiceBuilder()
        .withNewMetadata()
        .withNamespace("default")
        .withName("s" + number)
        .endMetadata()
        .withNewSpec()
        .withClusterIP(address(96, number))
        .addNewPort()
        .withPort(80)
        .endPort()
        .endSpec()
        .build();
  }

  private static String address(int second, int number) {
    return "10." + second + "." + number / 250 + "." + (number % 250 + 1);
  }

  static EndpointSlice slice(int service, int first, int count) {
    List<Endpoint> endpoints =
        IntStream.range(first, first + count)
            .mapToObj(one -> new EndpointBuilder().withAddresses(address(244, one)).build())
            .toList();
    return new EndpointSliceBuilder()
        .withNewMetadata()
        .withNamespace("default")
        .withName("s" + service)
        .addToLabels("kubernetes.io/service-name", "s" + service)
        .endMetadata()
        .withAddressType("IPv4")
        .withEndpoints(endpoints)
        .addNewPort()
        .withPort(8080)
        .endPort()
        .build();
  }

  /** Updates a slice, waits until the proxy is idle, and returns how long the rules took. */
  private long change(NodeProxyFixture running, EndpointSlice slice) throws Exception {
    long start = System.nanoTime();
    slices.mergePatch(slice.getMetadata().getName(), Map.of("endpoints", slice.getEndpoints()));
    long millis = running.millisUntilRules(start);
    // More than ten changes per second are batched.
    running.await(() -> System.nanoTime() - start > TimeUnit.MILLISECONDS.toNanos(millis + 100));
    return millis;
  }

  @Test
  void changeRewritesOnlyItsOwnEntries() {
    List<Service> services =
        IntStream.range(0, SERVICES).mapToObj(ManyServicesTest::service).toList();
    List<EndpointSlice> all =
        new ArrayList<>(
            IntStream.range(0, SERVICES).mapToObj(one -> slice(one, one * 2, 2)).toList());
    ServicePlanner view = new ServicePlanner("n1", List.of(ServiceProxyContract.RANGES));
    ServiceNftTableBuilder rules = new ServiceNftTableBuilder(ServiceProxyContract.RANGES);
    List<ServicePlan> plans = view.plans(services, all, List.of()).result();
    NftRuleSet before = rules.update(plans);
    all.set(7, slice(7, 30_000, 2));
    List<ServicePlan> next = view.plans(services, all, List.of()).result();
    assertThat(ListDiffByReference.between(plans, next).added()).hasSize(1);
    String change = rules.update(next).changeFrom(before);
    assertThat(change.lines()).hasSize(6).allMatch(line -> line.contains(" element "));
    assertThat(Pattern.compile("10[.0-9]+").matcher(change).results().map(MatchResult::group))
        .containsOnly(
            address(96, 7),
            address(244, 14),
            address(244, 15),
            address(244, 30_000),
            address(244, 30_001));
  }

  @Test
  void trimmedSlicesGiveTheSameRulesWithHairpinsOnlyForPodsThatMayBeHere() {
    EndpointSlice slice = slice(0, 0, 3);
    slice.getEndpoints().get(0).setNodeName("n1");
    slice.getEndpoints().get(1).setNodeName("n2");
    slice.getEndpoints().get(1).setTargetRef(new ObjectReference());
    NftRuleSet whole = rules(List.of(slice));

    assertThat(rules(List.of(EndpointSliceTrimmer.trim(slice)))).isEqualTo(whole);
    assertThat(slice.getEndpoints()).allMatch(endpoint -> endpoint.getTargetRef() == null);
    assertThat(whole.maps().get("hairpins").elements())
        .containsOnlyKeys("10.244.0.1 . 10.244.0.1", "10.244.0.3 . 10.244.0.3");
  }

  private static NftRuleSet rules(List<EndpointSlice> all) {
    List<Service> services =
        IntStream.range(0, all.size()).mapToObj(ManyServicesTest::service).toList();
    ServicePlanner planner = new ServicePlanner("n1", List.of(ServiceProxyContract.RANGES));
    return ServiceNftTableBuilder.of(
        planner.plans(services, all, List.of()).result(), ServiceProxyContract.RANGES);
  }

  @Test
  void tableThatIsTooLargeToListIsReplacedOnlyIfItWasModified() throws Exception {
    assumeTrue(NetworkLab.isSupported(), "needs root, nft, nsenter and conntrack");
    try (NetworkLab lab = new NetworkLab()) {
      NetworkNamespaceCommandRunner node = new NetworkNamespaceCommandRunner(lab.nodeCommand());
      String name = ServiceNftTableBuilder.TABLE;
      NftablesTable table = new NftablesTable(node.command("nft"), NftFamily.IP, name);
      table.apply(rules(IntStream.range(0, 2100).mapToObj(one -> slice(one, one, 25)).toList()));
      String[] listing = {"nft", "-a", "-t", "list", "table", "ip", name};
      String applied = node.run(listing);

      table.verify();
      table.verify();
      assertThat(node.run(listing)).isEqualTo(applied);

      node.run("nft", "flush", "chain", "ip", name, "dispatch");
      table.verify();
      assertThat(node.run(listing)).contains("vmap @balanced-services");
    }
  }

  @Test
  void syncCostIsProportionalToChange(@TempDir Path directory) throws Exception {
    assumeTrue(NetworkLab.isSupported(), "needs root, nft, nsenter and conntrack");
    for (int number = 0; number < SERVICES; number++) {
      api.resource(Service.class).create(service(number));
      slices.create(slice(number, number * 2, 2));
    }
    try (NetworkLab lab = new NetworkLab();
        NodeProxyFixture running = new NodeProxyFixture(lab, api, directory)) {
      long full = running.millisUntilRules(running.startNanos);
      running.await(() -> running.proxy.syncError().isEmpty());
      NetworkNamespaceCommandRunner node = new NetworkNamespaceCommandRunner(lab.nodeCommand());
      // The first line has the table's handle, which changes with each replacement.
      String[] listing = {"nft", "-a", "-t", "list", "table", "ip", ServiceNftTableBuilder.TABLE};
      String table = node.run(listing).lines().findFirst().orElseThrow();
      long[] changes = new long[CHANGES];
      for (int i = 0; i < CHANGES; i++) {
        changes[i] = change(running, slice(i, 30_000 + i, 1 + i % 3));
      }
      long large = change(running, slice(0, 32_000, ENDPOINTS));
      long largeChange = change(running, slice(0, 32_001, ENDPOINTS));
      assertThat(node.run(listing)).as("the table was never replaced").startsWith(table + "\n");
      assertThat(reachedEndpoints(lab))
          .hasSizeGreaterThan(50)
          .isSubsetOf(
              IntStream.range(32_001, 32_001 + ENDPOINTS)
                  .mapToObj(one -> address(244, one))
                  .toList());
      Arrays.sort(changes);
      System.out.printf(
          "%d services: all %d ms; a change %d ms (median), %d ms (slowest); a service with %d"
              + " endpoints %d ms, its change %d ms%n",
          SERVICES,
          full,
          changes[CHANGES / 2],
          changes[CHANGES - 1],
          ENDPOINTS,
          large,
          largeChange);
    }
  }

  /**
   * Returns the endpoints that a hundred connections to the large Service reach. One pod has all of
   * their addresses.
   */
  private static Set<String> reachedEndpoints(NetworkLab lab) throws Exception {
    NetworkLab.run(
        "ip -n " + lab.node + " route add 10.244.128.0/17 via " + NetworkLab.OUTSIDE_ADDRESS);
    NetworkLab.run("ip -n " + lab.outside + " route add local 10.244.128.0/17 dev lo");
    Set<String> reachedEndpoints = new TreeSet<>();
    try (ServerSocket server = NetnsExecutor.in(lab.outside, () -> new ServerSocket(8080))) {
      for (int i = 0; i < 100; i++) {
        try (Socket _ = NetnsExecutor.in(lab.podB, () -> new Socket(address(96, 0), 80));
            Socket arrived = server.accept()) {
          reachedEndpoints.add(arrived.getLocalAddress().getHostAddress());
        }
      }
    }
    return reachedEndpoints;
  }
}
