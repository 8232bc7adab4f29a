package kontiki.orchestrator.scheduler;

import static kontiki.orchestrator.scheduler.DeviceCluster.request;
import static kontiki.orchestrator.scheduler.DeviceCluster.selector;
import static kontiki.orchestrator.scheduler.SchedulerFixtures.read;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceTaintRule;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.memory.MemoryApi;
import kontiki.orchestrator.objects.device.ResourceClaimWriter;
import kontiki.orchestrator.objects.device.ResourceClaims;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which devices the scheduler allocates, and what it writes. */
class DeviceAllocationTest {
  private static final String BINDING =
      "'bindingConditions':['Attached'],'bindingFailureConditions':['Failed']";
  private final DeviceCluster cluster = new DeviceCluster(1);

  private List<String> allocate(String name, String devices) throws InterruptedException {
    cluster.podWithClaim(name, devices);
    cluster.settle();
    return cluster.devicesOf(name);
  }

  private static String numa(int node) {
    return "'attributes':{'numa':{'int':" + node + "}}";
  }

  @Test
  void watchesNoDevicesUntilAPodNeedsThem() throws InterruptedException {
    cluster.pods.create(SchedulerFixtures.pod("p", "'cpu':'1'"));
    cluster.settle();
    assertThat(cluster.nodeOf("p")).isNotEmpty();
    assertThat(cluster.view.informers().all())
        .noneMatch(informer -> informer.name().endsWith("resource.k8s.io"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "device.driver == `a.io` && has(device.attributes[`b.io`].model)",
        "`b.io` in device.attributes",
        "cel.bind(a, device.attributes[`a.io`], a.v.isGreaterThan(semver(`1.9.0`)))",
        "device.attributes[`a.io`].fast",
        "device.capacity[`a.io`].memory.compareTo(quantity(`2Gi`)) >= 0"
      })
  void evaluatesSelectors(String expression) throws InterruptedException {
    String device =
        "'attributes':{'v':{'version':'%s'},'fast':{'bool':%s}%s},'capacity':{'memory':{'value':'%s'}}";
    cluster.devices(
        "b",
        device.formatted("1.2.0", false, "", "1Gi"),
        device.formatted("1.10.0", true, ",'b.io/model':{'string':'x'}", "2Gi"));
    assertThat(allocate("p", request(selector(expression)))).containsExactly("b/d1");
    assertThat(cluster.nodeOf("p")).isEqualTo("b");
  }

  @Test
  void reportsSelectorErrors() throws InterruptedException {
    cluster.devices("a", "");
    assertThat(allocate("p", request(selector("device.attributes[`a.io`].missing")))).isEmpty();
    PodCondition condition = Pods.condition(cluster.pods.get("p"), "PodScheduled").orElseThrow();
    assertThat(condition.getReason()).isEqualTo("SchedulerError");
    assertThat(condition.getMessage())
        .endsWith("claim default/p: selector #0: CEL runtime error: no such key: missing");
  }

  @Test
  void sharesAClaimAndReusesFreedDevices() throws InterruptedException {
    cluster.devices("b", "");
    cluster.pod("sharing", "p");
    allocate("p", request(""));
    assertThat(cluster.nodeOf("sharing")).isEqualTo("b");
    assertThat(ResourceClaims.consumers(cluster.claims.get("p"))).hasSize(2);
    assertThat(allocate("q", request(""))).isEmpty();
    assertThat(allocate("admin", request("'adminAccess':true,'allocationMode':'All'")))
        .containsExactly("b/d0");
    new ResourceClaimWriter(cluster.client).deallocate(cluster.claims.get("p"));
    cluster.settle();
    assertThat(cluster.devicesOf("q")).containsExactly("b/d0");
  }

  @Test
  void backtracksToSatisfyConstraints() throws InterruptedException {
    cluster.devices("a", numa(0), numa(1), numa(1), numa(2), numa(0), numa(1), numa(3));
    assertThat(
            allocate("p", request("'count':3") + ",'constraints':[{'matchAttribute':'a.io/numa'}]"))
        .containsExactly("a/d1", "a/d2", "a/d5");
    assertThat(
            allocate(
                "q", request("'count':3") + ",'constraints':[{'distinctAttribute':'a.io/numa'}]"))
        .containsExactly("a/d0", "a/d3", "a/d6");
  }

  @Test
  void prefersEarlierSubrequestsAndCopiesTheirConfiguration() throws InterruptedException {
    String parameters = "{'apiVersion':'v1','kind':'Pod','spec':7,'metadata':{'name':[]}}";
    String opaque = "'opaque':{'driver':'a.io','parameters':" + parameters + "}";
    cluster.deviceClass("tuned", "'config':[{" + opaque + "}]");
    cluster.devices("a", "");
    cluster.devices("b", "", "");
    cluster.pods.create(SchedulerFixtures.pod("load", "'cpu':'200m'", "'nodeName':'b'"));
    String devices =
        "'requests':[{'name':'r','firstAvailable':[{'name':'two','deviceClassName':'tuned','count':2},{'name':'one','deviceClassName':'gpu'}]}],'config':[{'requests':['r/one'],"
            + opaque
            + "}]";
    assertThat(allocate("p", devices)).containsExactly("b/d0", "b/d1");
    assertThat(allocate("q", devices)).containsExactly("a/d0");
    Map.of("p", "['r/two'],'source':'FromClass'", "q", "['r/one'],'source':'FromClaim'")
        .forEach((claim, rest) ->
            assertThat(
                    Json.text(
                            cluster
                                .claims
                                .get(claim)
                                .getStatus()
                                .getAllocation()
                                .getDevices()
                                .getConfig())
                        .replace('"', '\''))
                .isEqualTo("[{" + opaque + ",'requests':" + rest + "}]"));
  }

  @Test
  void usesOnlyTheCompleteLatestGenerationAndItsCounters() throws InterruptedException {
    String part =
        "{'name':'%s','consumesCounters':[{'counterSet':'s','counters':{'m':{'value':'%d'}}}]}";
    cluster.slice("a", 1, 1, "'devices':[{'name':'old1'},{'name':'old2'}]");
    cluster.slice(
        "a",
        2,
        2,
        "'devices':["
            + String.join(
                ",", part.formatted("whole", 2), part.formatted("x", 1), part.formatted("y", 1))
            + "]");
    assertThat(allocate("p", request("'count':2"))).isEmpty();
    cluster.slice("a", 2, 2, "'sharedCounters':[{'name':'s','counters':{'m':{'value':'2'}}}]");
    assertThat(allocate("q", request(""))).isEmpty();
    assertThat(cluster.devicesOf("p")).containsExactly("a/x", "a/y");
  }

  @Test
  void roundsUpAndSumsConsumedCapacity() throws InterruptedException {
    cluster.devices(
        "a",
        "'allowMultipleAllocations':true,'capacity':{'m':{'value':'8Gi','requestPolicy':{'default':'2Gi','validRange':{'min':'2Gi','step':'2Gi'}}}}");
    assertThat(allocate("p", request("'capacity':{'requests':{'m':'5Gi'}}"))).hasSize(1);
    assertThat(ResourceClaims.devices(cluster.claims.get("p")).getFirst().getConsumedCapacity())
        .hasToString("{m=6Gi}");
    assertThat(allocate("q", request("'capacity':{'requests':{'m':'3Gi'}}"))).isEmpty();
    assertThat(allocate("r", request(""))).hasSize(1);
  }

  @Test
  void refusesNegativeCapacity() throws InterruptedException {
    cluster.devices("a", "'allowMultipleAllocations':true,'capacity':{'m':{'value':'8'}}");
    assertThat(allocate("p", request("'capacity':{'requests':{'m':'-5'}}"))).isEmpty();
  }

  @Test
  void explainsWhyDevicesAreUnusable() throws IOException, InterruptedException {
    cluster.devices(
        "a", numa(0), numa(1), numa(0) + ",'taints':[{'key':'k','effect':'NoSchedule'}]");
    String firstNuma = selector("device.attributes[`a.io`].numa == 0");
    allocate("p", request(firstNuma));
    assertThat(allocate("q", request(firstNuma))).isEmpty();
    assertThat(
            SchedulingExplainer.explain(cluster.client, "default", "q", cluster.settings)
                .refusing()
                .toString())
        .contains(
            "claim default/q, request r needs 1 device(s) of class gpu, and the node has 1 not"
                + " matching the selectors, 1 in use, 1 tainted",
            "the node has none");
    assertThat(
            allocate("r", request(firstNuma + ",'tolerations':[{'key':'k','operator':'Exists'}]")))
        .containsExactly("a/d2");
  }

  private void taintRule(String name, String selector, String effect) {
    cluster
        .client
        .resource(DeviceTaintRule.class)
        .create(
            read(
                "{'metadata':{'name':'%s'},'spec':{'deviceSelector':%s,'taint':{'key':'k','effect':'%s'}}}"
                    .formatted(name, selector, effect),
                DeviceTaintRule.class));
  }

  @Test
  void avoidsDevicesThatARuleTaints() throws InterruptedException {
    cluster.devices("a", "", "", "");
    taintRule("no-selector", "null", "NoSchedule");
    taintRule("no-effect", "{}", "None");
    taintRule("other-driver", "{'driver':'b.io'}", "NoSchedule");
    taintRule("other-pool", "{'pool':'b'}", "NoSchedule");
    taintRule("first", "{'driver':'a.io','pool':'a','device':'d0'}", "NoSchedule");
    taintRule("second", "{'device':'d1'}", "NoExecute");
    assertThat(allocate("p", request(""))).containsExactly("a/d2");
    assertThat(allocate("q", request(""))).isEmpty();
    assertThat(allocate("r", request("'tolerations':[{'key':'k','operator':'Exists'}]")))
        .containsExactly("a/d0");
    cluster.client.resource(DeviceTaintRule.class).delete("second", DeleteOptions.DEFAULT);
    cluster.settle();
    assertThat(cluster.devicesOf("q")).containsExactly("a/d1");
  }

  @Test
  void allocatesUntilTheApiServerHasTaintRules() throws InterruptedException {
    cluster.devices("a", "", "");
    cluster.api.faults((_, path) ->
        path.contains("devicetaintrules") ? MemoryApi.Fault.FORBIDDEN : MemoryApi.Fault.NONE);
    assertThat(allocate("p", request(""))).containsExactly("a/d0");
    cluster.api.faults((_, _) -> MemoryApi.Fault.NONE);
    taintRule("all", "{}", "NoSchedule");
    cluster.settle();
    assertThat(allocate("q", request(""))).isEmpty();
  }

  @Test
  void requestForAllDevicesFailsIfOneIsUsedUp() throws InterruptedException {
    String shared = "'allowMultipleAllocations':true,'capacity':{'memory':{'value':'%d'}}";
    cluster.devices("a", shared.formatted(4), shared.formatted(8), shared.formatted(1));
    String all = request("'allocationMode':'All','capacity':{'requests':{'memory':'3'}}");
    assertThat(allocate("p", all)).containsExactly("a/d0", "a/d1");
    assertThat(allocate("q", all)).isEmpty();
  }

  private void report(String condition) throws InterruptedException {
    cluster.claims.mergePatchStatus(
        "p",
        read(
            "{'status':{'devices':[{'driver':'a.io','pool':'a','device':'d0','conditions':[{'type':'"
                + condition
                + "','status':'True'}]}]}}",
            Map.class));
    cluster.settle();
  }

  @Test
  void waitsForBindingConditionsAcrossARestart() throws InterruptedException {
    cluster.devices("a", BINDING);
    assertThat(allocate("p", request(""))).containsExactly("a/d0");
    cluster.restart();
    cluster.settle();
    assertThat(cluster.nodeOf("p")).isEmpty();
    assertThat(cluster.pods.get("p").getStatus().getNominatedNodeName()).isEqualTo("a");
    report("Attached");
    assertThat(cluster.nodeOf("p")).isEqualTo("a");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void allocatesAgainIfBindingFailsOrTimesOut(boolean timesOut) throws InterruptedException {
    cluster.devices("a", BINDING);
    allocate("p", request(""));
    cluster.slice("a", 2, 1, "'devices':[]");
    cluster.devices("b", "");
    cluster.clock.advance(Duration.ofMinutes(timesOut ? 10 : 0));
    report(timesOut ? "Other" : "Failed");
    assertThat(cluster.devicesOf("p")).containsExactly("b/d0");
    assertThat(cluster.nodeOf("p")).isEqualTo("b");
  }

  @Test
  void createsAClaimForExtendedResourcesThatTheNodeLacks() throws InterruptedException {
    cluster.devices("b", "", "", "");
    cluster.deviceClass("advertised", "'extendedResourceName':'a.io/gpu'");
    cluster.pods.create(
        SchedulerFixtures.pod(
            "p",
            "'a.io/gpu':'1','b.io/gpu':'1'",
            "'initContainers':[{'name':'i','resources':{'requests':{'b.io/gpu':'3'}}}]"));
    cluster.settle();
    assertThat(cluster.nodeOf("p")).isEmpty();
    cluster.deviceClass("lacking", "'extendedResourceName':'b.io/gpu'");
    cluster.settle();
    assertThat(cluster.nodeOf("p")).isEqualTo("b");
    var status = cluster.pods.get("p").getStatus().getExtendedResourceClaimStatus();
    assertThat(cluster.devicesOf(status.getResourceClaimName())).hasSize(3);
    assertThat(status.getRequestMappings())
        .map(each -> each.getContainerName() + " " + each.getRequestName())
        .containsExactly(
            "c container-1-request-1", "i container-1-request-1", "i container-0-request-0");
  }

  @Test
  void hardClaimsDoNotStallOtherPods() throws InterruptedException {
    cluster.devices(
        "a", IntStream.range(0, 120).mapToObj(i -> numa(i % 20)).toArray(String[]::new));
    allocate("first", request(""));
    for (int i = 0; i < 20; i++) {
      cluster.podWithClaim(
          "hard" + i, request("'count':21") + ",'constraints':[{'distinctAttribute':'a.io/numa'}]");
    }
    cluster.pods.create(SchedulerFixtures.pod("plain", ""));
    cluster.tick = Duration.ofMillis(1);
    Instant start = cluster.clock.instant();
    while (cluster.nodeOf("plain").isEmpty()) {
      assertThat(cluster.step()).isTrue();
    }
    assertThat(Duration.between(start, cluster.clock.instant()))
        .isLessThan(Duration.ofMillis(1500));
    assertThat(cluster.events)
        .anyMatch(event -> event.contains("1 timed out trying to allocate devices"));
  }

  @Test
  void aSlowFirstSearchDoesNotFailThePod() throws InterruptedException {
    cluster.devices("a", numa(0), numa(1));
    cluster.podWithClaim("one", request(""));
    cluster.podWithClaim("two", request(""));
    cluster.tick = Duration.ofMillis(150);
    while (cluster.events.isEmpty()) {
      cluster.step();
    }
    assertThat(cluster.events).singleElement().asString().contains("Successfully assigned");
  }

  @Test
  void triesTheNextNodeAfterTheFilterTimeout() throws InterruptedException {
    cluster.devices(
        "a", IntStream.range(0, 120).mapToObj(i -> numa(i % 20)).toArray(String[]::new));
    cluster.devices("b", IntStream.range(0, 21).mapToObj(i -> numa(i)).toArray(String[]::new));
    cluster.tick = Duration.ofMillis(1);
    assertThat(
            allocate(
                "p", request("'count':21") + ",'constraints':[{'distinctAttribute':'a.io/numa'}]"))
        .hasSize(21);
  }
}
