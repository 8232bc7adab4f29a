package kontiki.node.proxy.rules;

import static kontiki.node.proxy.rules.ServiceFixtures.ready;
import static kontiki.node.proxy.rules.ServiceFixtures.terminating;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import kontiki.orchestrator.objects.network.Protocol;
import org.junit.jupiter.api.Test;

class ServiceNftTableBuilderTest {

  private static final Path GOLDEN =
      Path.of(System.getProperty("kontiki.root"), "node/proxy/src/test/resources/golden");

  private static NftRuleSet rules(ServicePortInfo... services) {
    return ServiceNftTableBuilder.of(
        Stream.of(services).map(ServicePlan::of).toList(),
        new ClusterCidrs(ServiceFixtures.PODS, ServiceFixtures.SERVICES, ""));
  }

  private static void assertGolden(String name, String text) throws IOException {
    Path file = GOLDEN.resolve(name);
    if (Boolean.getBoolean("golden.rewrite")) {
      Files.writeString(file, text);
    }
    assertThat(text).isEqualTo(Files.readString(file));
  }

  @Test
  void noServices() throws IOException {
    assertGolden("empty.nft", rules().replacement());
  }

  @Test
  void everyKindOfService() throws IOException {
    NftRuleSet all =
        rules(
            ServiceFixtures.web(ready("10.244.1.2", true), ready("10.244.2.2", false)),
            ServiceFixtures.sticky(600, ready("10.244.1.3", true), ready("10.244.2.3", false)),
            ServiceFixtures.localOnly(ready("10.244.1.4", true), ready("10.244.2.4", false)),
            ServiceFixtures.dns());
    assertGolden("services.nft", all.replacement());
  }

  @Test
  void updateTouchesOnlyDifferences() throws IOException {
    NftRuleSet before =
        rules(
            ServiceFixtures.web(ready("10.244.1.2", true), ready("10.244.2.2", false)),
            ServiceFixtures.sticky(600, ready("10.244.1.3", true)));
    NftRuleSet after =
        rules(
            ServiceFixtures.web(ready("10.244.1.2", true), ready("10.244.1.9", true)),
            ServiceFixtures.sticky(600, ready("10.244.1.3", true)),
            ServiceFixtures.dns(ready("10.244.1.5", true)));
    assertGolden("change.nft", after.changeFrom(before));
    assertThat(after.changeFrom(after)).isEmpty();
  }

  /** The rules must not depend on the order of updates, even if two Services claim one address. */
  @Test
  void incrementalUpdateMatchesRebuild() {
    ClusterCidrs ranges = new ClusterCidrs(ServiceFixtures.PODS, ServiceFixtures.SERVICES, "");
    for (int seed = 0; seed < 20; seed++) {
      Random random = new Random(seed);
      ServiceNftTableBuilder kept = new ServiceNftTableBuilder(ranges);
      for (int step = 0; step < 30; step++) {
        List<ServicePlan> plans = new ArrayList<>();
        for (int number = 0; number < 6; number++) {
          if (random.nextInt(3) > 0) {
            plans.add(ServicePlan.of(random(random, number)));
          }
        }
        assertThat(kept.update(plans))
            .as("seed %d, step %d", seed, step)
            .isEqualTo(ServiceNftTableBuilder.of(plans, ranges));
      }
    }
  }

  private static ServicePortInfo random(Random random, int number) {
    ServiceEndpoint[] endpoints =
        IntStream.range(0, random.nextInt(10) == 0 ? 70 : random.nextInt(4))
            .mapToObj(i -> ready("10.244." + i + "." + (1 + random.nextInt(5)), i % 2 == 0))
            .toArray(ServiceEndpoint[]::new);
    boolean isLimited = random.nextInt(4) == 0;
    return new ServicePortInfo(
        "default/s" + number + "/tcp/",
        Protocol.TCP,
        List.of("10.96.0." + (number + 1)),
        random.nextInt(6) == 0 ? List.of("192.0.2.1") : List.of(),
        new LoadBalancerInfo(
            isLimited ? List.of("192.0.2." + (10 + number)) : List.of(),
            isLimited ? List.of("10.0.0.0/8") : List.of()),
        80,
        random.nextBoolean() ? 30000 + number : 0,
        new ServicePortInfo.TrafficPolicy(
            random.nextInt(5) == 0, random.nextInt(3) == 0, random.nextInt(4) == 0 ? 60 : 0),
        List.of(endpoints));
  }

  @Test
  void fallsBackToServingTerminatingEndpoints() {
    ServicePortInfo service = ServiceFixtures.web(terminating("10.244.1.2", true));
    assertThat(service.clusterEndpoints()).containsExactly(terminating("10.244.1.2", true));
    ServicePortInfo better =
        ServiceFixtures.web(terminating("10.244.1.2", true), ready("10.244.2.2", false));
    assertThat(better.clusterEndpoints()).containsExactly(ready("10.244.2.2", false));
    assertThat(better.localEndpoints()).containsExactly(terminating("10.244.1.2", true));
  }

  @Test
  void largeServiceAddsNoMaps() {
    ServiceEndpoint[] endpoints =
        IntStream.range(0, 200)
            .mapToObj(i -> ready("10.244.1." + i, true))
            .toArray(ServiceEndpoint[]::new);
    assertThat(rules(ServiceFixtures.web(endpoints)).maps().keySet())
        .isEqualTo(rules().maps().keySet());
  }

  @Test
  void rejectsUnvalidatedValues() {
    assertThatThrownBy(() -> ServiceFixtures.ready("10.244.1.2 accept", true))
        .hasMessageContaining("not an IP address");
    assertThatThrownBy(() -> new LoadBalancerInfo(List.of(), List.of("10.0.0.0/8 }")))
        .hasMessageContaining("not a CIDR");
    assertThatThrownBy(() ->
            new ServicePortInfo(
                "a/b\" -j ACCEPT",
                Protocol.TCP,
                List.of(),
                List.of(),
                LoadBalancerInfo.NONE,
                80,
                0,
                new ServicePortInfo.TrafficPolicy(false, false, 0),
                List.of()))
        .hasMessageContaining("not a valid Service port name");
  }

  @Test
  void namesFitNftablesLimit() {
    String longName = "n".repeat(63) + "/" + "s".repeat(63) + "/tcp/" + "p".repeat(15);
    ServicePortInfo service =
        new ServicePortInfo(
            longName,
            Protocol.TCP,
            List.of("10.96.0.9"),
            List.of(),
            LoadBalancerInfo.NONE,
            80,
            0,
            new ServicePortInfo.TrafficPolicy(false, false, 60),
            List.of(ready("10.244.1.2", true), ready("10.244.1.3", true)));
    NftRuleSet rules = rules(service);
    assertThat(rules.chains().keySet()).allMatch(name -> name.length() < 100);
    assertThat(rules.chains().keySet().stream().filter(name -> name.startsWith("endpoint-")))
        .hasSize(2);
  }

  @Test
  void deletesUdpFlowsToRemovedEndpoints() {
    ServicePortInfo two =
        ServiceFixtures.dns(ready("10.244.1.5", true), ready("10.244.2.5", false));
    ServicePortInfo one = ServiceFixtures.dns(ready("10.244.2.5", false));
    assertThat(ConntrackCleanupPlanner.between(List.of(two), List.of(one)))
        .containsExactly(
            List.of(
                "-D",
                "-p",
                "udp",
                "--orig-dst",
                "10.96.0.10",
                "--orig-port-dst",
                "53",
                "--dst-nat",
                "10.244.1.5"),
            List.of("-D", "-p", "udp", "--orig-port-dst", "30053", "--dst-nat", "10.244.1.5"));
    assertThat(ConntrackCleanupPlanner.between(List.of(ServiceFixtures.dns()), List.of(one)))
        .containsExactly(
            List.of("-D", "-p", "udp", "--orig-dst", "10.96.0.10", "--orig-port-dst", "53"),
            List.of("-D", "-p", "udp", "--orig-port-dst", "30053"));
    assertThat(ConntrackCleanupPlanner.between(List.of(one), List.of())).hasSize(2);
    assertThat(ConntrackCleanupPlanner.between(List.of(one), List.of(one))).isEmpty();
    assertThat(
            ConntrackCleanupPlanner.between(
                List.of(), List.of(ServiceFixtures.web(ready("10.244.1.2", true)))))
        .isEmpty();
  }

  @Test
  void deletesSynSentConnectionsToRemovedEndpoints() {
    ServicePortInfo two =
        ServiceFixtures.web(ready("10.244.1.2", true), ready("10.244.2.2", false));
    ServicePortInfo one = ServiceFixtures.web(ready("10.244.2.2", false));
    assertThat(ConntrackCleanupPlanner.between(List.of(two), List.of(one)))
        .containsExactly(
            List.of("-D", "-p", "tcp", "--state", "SYN_SENT", "--dst-nat", "10.244.1.2"));
    assertThat(ConntrackCleanupPlanner.between(List.of(one), List.of(two))).isEmpty();
    assertThat(ConntrackCleanupPlanner.between(List.of(two), List.of(two))).isEmpty();
    ServicePortInfo many =
        ServiceFixtures.web(
            IntStream.rangeClosed(2, 2 + ConntrackCleanupPlanner.MAX_ADDRESS_CALLS)
                .mapToObj(number -> ready("10.244.1." + number, true))
                .toArray(ServiceEndpoint[]::new));
    assertThat(ConntrackCleanupPlanner.between(List.of(many), List.of()))
        .as("a single call for all Services")
        .containsExactly(List.of("-D", "-p", "tcp", "--state", "SYN_SENT", "--dst-nat"));
  }
}
