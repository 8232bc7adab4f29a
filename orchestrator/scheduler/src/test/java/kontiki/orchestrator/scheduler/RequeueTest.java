package kontiki.orchestrator.scheduler;

import static kontiki.orchestrator.scheduler.SchedulerFixtures.TAINTED;
import static kontiki.orchestrator.scheduler.SchedulerFixtures.node;
import static kontiki.orchestrator.scheduler.SchedulerFixtures.pod;
import static kontiki.orchestrator.scheduler.SchedulerFixtures.spread;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import kontiki.base.metrics.MetricsRegistry;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.Events;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.InformerSet;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.client.memory.MemoryApi;
import kontiki.orchestrator.client.memory.SteppingClock;
import kontiki.orchestrator.scheduler.plugin.ClusterEvent;
import kontiki.orchestrator.scheduler.profile.SchedulerConfiguration;
import kontiki.orchestrator.scheduler.profile.SchedulerProfile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which pods the scheduler queues, and which events make it retry them. */
class RequeueTest {
  private static final String ALL_CPU = "'cpu':'2'";
  private static final String ON_A = "'nodeName':'a'";
  private static final List<SchedulerProfile> PROFILES =
      List.of(
          SchedulerProfile.of(SchedulerProfile.DEFAULT_NAME),
          new SchedulerProfile(
              "careless", Set.of(), Map.of(), false, 0, SchedulerProfile.PluginArgs.DEFAULT));

  private final SteppingClock clock = new SteppingClock();
  private final Random random = new Random(1);
  private final MemoryApi api = new MemoryApi(clock, random);
  private final ApiClient client = new ApiClient(api);
  private final Resource<Node> nodes = client.resource(Node.class);
  private final Resource<Pod> pods = client.resource(Pod.class).inNamespace("default");
  private final SchedulerConfiguration settings =
      new SchedulerConfiguration(
          Optional.empty(),
          Optional.empty(),
          PROFILES,
          Duration.ofSeconds(1),
          Duration.ofSeconds(1),
          List.of());
  private final SchedulerInformers view =
      new SchedulerInformers(new InformerSet(client, clock, random), clock, settings);
  private final List<Runnable> bindings = new ArrayList<>();
  private final Scheduler scheduler =
      new Scheduler(client, view, settings, new NoopEvents(), bindings::add, clock, random);

  private static final class NoopEvents implements Events {
    @Override
    public void normal(HasMetadata about, String reason, String message) {}

    @Override
    public void warning(HasMetadata about, String reason, String message) {}
  }

  /**
   * Advances past the backoff and returns the number of pods attempted. Bindings do not run yet.
   */
  private int decide() throws InterruptedException {
    for (Informer<?> informer : view.informers().all()) {
      while (informer.poll()) {}
    }
    clock.advance(Duration.ofSeconds(2));
    int tries = 0;
    while (scheduler.step()) {
      tries++;
    }
    return tries;
  }

  /** Returns the pod's node a few seconds later. */
  private String assignedNode(String pod) throws InterruptedException {
    for (int i = 0; i < 3; i++) {
      decide();
      while (!bindings.isEmpty()) {
        bindings.removeFirst().run();
      }
    }
    return Pods.nodeName(pods.get(pod));
  }

  private static void patch(Resource<?> kind, String name, String fields) {
    kind.mergePatch(name, Json.map(SchedulerFixtures.read("{" + fields + "}", Object.class)));
  }

  @Test
  void podIsGatedUntilLastGateIsRemoved() throws InterruptedException {
    nodes.create(node("a", "", ""));
    pods.create(pod("p", "", "'schedulingGates':[{'name':'x'},{'name':'y'}]"));
    assertThat(decide()).isZero();
    patch(pods, "p", "'spec':{'schedulingGates':[{'name':'y'}]}");
    assertThat(decide()).isZero();
    patch(pods, "p", "'spec':{'schedulingGates':[]}");
    assertThat(assignedNode("p")).isEqualTo("a");
  }

  private List<String> metrics() {
    return new MetricsRegistry().add(scheduler::writeMetrics).text().lines().toList();
  }

  @Test
  void metricsFollowAPodThatWaitsForANode() throws InterruptedException {
    assertThat(metrics())
        .contains("scheduler_pod_scheduling_sli_duration_seconds_count{attempts=\"1\"} 0");
    pods.create(pod("p", ""));
    pods.create(pod("gated", "", "'schedulingGates':[{'name':'x'}]"));
    assertThat(decide()).isOne();
    String attempts = "scheduler_schedule_attempts_total{profile=\"default-scheduler\",result=";
    assertThat(metrics())
        .contains(
            attempts + "\"unschedulable\"} 1",
            attempts + "\"scheduled\"} 0",
            "scheduler_pending_pods{queue=\"unschedulable\"} 1",
            "scheduler_pending_pods{queue=\"gated\"} 1");

    nodes.create(node("a", "", ""));
    assertThat(assignedNode("p")).isEqualTo("a");
    assertThat(metrics())
        .contains(
            attempts + "\"scheduled\"} 1",
            attempts + "\"error\"} 0",
            "scheduler_pending_pods{queue=\"unschedulable\"} 0",
            "scheduler_scheduling_algorithm_duration_seconds_count 2",
            "scheduler_pod_scheduling_attempts_sum 2",
            "scheduler_pod_scheduling_sli_duration_seconds_sum{attempts=\"2\"} 4");
  }

  @Test
  void metricsCountPreemptionVictims() throws InterruptedException {
    nodes.create(node("a", "", ""));
    pods.create(pod("one", "'cpu':'1'", ON_A));
    pods.create(pod("two", "'cpu':'1'", ON_A));
    pods.create(pod("p", ALL_CPU, "'priority':10"));
    assertThat(decide()).isOne();
    assertThat(metrics())
        .contains("scheduler_preemption_attempts_total 1", "scheduler_preemption_victims_sum 2");
  }

  @Test
  void metricsCountVolumeReservations() throws InterruptedException {
    waitForVolumeOnNodeA();
    assertThat(metrics())
        .contains("scheduler_volume_scheduling_duration_seconds_count{operation=\"bind\"} 1");
  }

  @Test
  void usesProfileOfSchedulerName() throws InterruptedException {
    nodes.create(node("a", "", TAINTED));
    pods.create(pod("usual", ""));
    pods.create(pod("second", "", "'schedulerName':'careless'"));
    pods.create(pod("foreign", "", "'schedulerName':'other'"));
    assertThat(decide()).isEqualTo(2);
    assertThat(List.of(assignedNode("usual"), assignedNode("second"), assignedNode("foreign")))
        .containsExactly("", "a", "");
  }

  @Test
  void podScaleDownRequeuesPendingPods() throws InterruptedException {
    nodes.create(node("a", "", ""));
    pods.create(pod("large", ALL_CPU, ON_A));
    pods.create(pod("p", "'cpu':'1'"));
    assertThat(assignedNode("p")).isEmpty();
    patch(
        pods, "large", "'spec':{'containers':[{'name':'c','resources':{'requests':{'cpu':'1'}}}]}");
    assertThat(assignedNode("p")).isEqualTo("a");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void nominationIsReleasedWhenPodIsDeletedOrBoundElsewhere(boolean deleted)
      throws InterruptedException {
    nodes.create(node("a", "'zone':'a'", ""));
    pods.create(pod("slow", "'cpu':'1'", ON_A, "'terminationGracePeriodSeconds':600"));
    pods.create(pod("vip", ALL_CPU, "'priority':7"));
    pods.create(pod("p", "'cpu':'1'", "'nodeSelector':{'zone':'a'}"));
    assertThat(assignedNode("p")).isEmpty();
    assertThat(pods.get("vip").getStatus().getNominatedNodeName()).isEqualTo("a");
    if (deleted) {
      pods.delete("vip", DeleteOptions.force(null));
    } else {
      nodes.create(node("b", "", ""));
    }
    assertThat(assignedNode("p")).isEqualTo("a");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void deletingAssumedPodFreesResources(boolean bindingFailsFirst) throws InterruptedException {
    nodes.create(node("a", "", ""));
    pods.create(pod("first", ALL_CPU));
    pods.create(pod("p", ALL_CPU));
    assertThat(decide()).isEqualTo(2);
    pods.delete("first", DeleteOptions.force(null));
    if (bindingFailsFirst) {
      bindings.removeFirst().run();
    }
    assertThat(assignedNode("p")).isEqualTo("a");
  }

  /** Zone a has too many matching pods, and zone b is full. */
  private void waitForSpreading() throws InterruptedException {
    nodes.create(node("a", "'zone':'a'", ""));
    nodes.create(node("b", "'zone':'b'", ""));
    pods.create(pod("one", "", ON_A, "'terminationGracePeriodSeconds':600"));
    pods.create(pod("two", "", ON_A));
    pods.create(pod("large", ALL_CPU, "'nodeName':'b'"));
    pods.create(
        pod("p", "'cpu':'1'", spread("DoNotSchedule", ",'nodeTaintsPolicy':'Honor'", "zone")));
    assertThat(assignedNode("p")).isEmpty();
  }

  @Test
  void taintingOneNodeMakesAnotherFeasible() throws InterruptedException {
    waitForSpreading();
    patch(nodes, "b", "'spec':{" + TAINTED + "}");
    assertThat(assignedNode("p")).isEqualTo("a");
  }

  @Test
  void terminatingPodIsNotCountedForSpreading() throws InterruptedException {
    waitForSpreading();
    pods.delete("one", DeleteOptions.DEFAULT);
    assertThat(assignedNode("p")).isEqualTo("a");
  }

  @Test
  void irrelevantEventsDoNotRequeue() throws InterruptedException {
    nodes.create(node("a", "", ""));
    pods.create(pod("other", "", ON_A));
    pods.create(pod("p", "", "'nodeSelector':{'zone':'b'}"));
    assertThat(assignedNode("p")).isEmpty();
    pods.delete("other", DeleteOptions.force(null));
    assertThat(decide()).isZero();
    patch(nodes, "a", "'metadata':{'labels':{'zone':'a'}}");
    nodes.create(node("b", "'zone':'b'", TAINTED));
    assertThat(decide()).isZero();
    // The pod was not rejected because of a taint.
    patch(nodes, "b", "'spec':{'taints':[]}");
    assertThat(assignedNode("p")).isEqualTo("b");
  }

  @Test
  void retriesPodUpdatedWhileInFlight() {
    SchedulingQueue queue = view.queue();
    queue.put(pod("p", ""), false);
    assertThat(queue.poll()).isPresent();
    queue.put(pod("p", "", "'tolerations':[{'operator':'Exists'}]"), true);
    queue.markUnschedulable("default/p", Set.of());
    clock.advance(Duration.ofSeconds(2));
    assertThat(queue.poll()).isPresent();
  }

  @Test
  void skipsOneBackoffWhenIdleUnlessThereWasAnError() {
    SchedulingQueue queue = view.queue();
    queue.put(pod("p", ""), false);
    assertThat(queue.poll()).isPresent();
    queue.markUnschedulable("default/p", Set.of(ClusterEvent.POD_DELETED));
    queue.onClusterEvent(ClusterEvent.POD_DELETED);
    queue.put(pod("new", ""), false);
    assertThat(queue.poll().map(Store::key)).contains("default/new");
    assertThat(queue.poll().map(Store::key)).contains("default/p");
    queue.requeueAfterError("default/new");
    queue.markUnschedulable("default/p", Set.of(ClusterEvent.POD_DELETED));
    queue.onClusterEvent(ClusterEvent.POD_DELETED);
    assertThat(queue.poll()).isEmpty();
  }

  private static void patchStatus(Resource<?> kind, String name, String fields) {
    kind.mergePatchStatus(
        name, SchedulerFixtures.read("{'status':{" + fields + "}}", Object.class));
  }

  @Test
  void waitsForANodeThatDeclaresTheFeature() throws InterruptedException {
    nodes.create(node("a", "", ""));
    pods.create(
        pod(
            "p",
            "",
            "'initContainers':[{'name':'i','restartPolicyRules':[{'action':'RestartAllContainers'}]}]"));
    assertThat(assignedNode("p")).isEmpty();
    patchStatus(nodes, "a", "'declaredFeatures':['RestartAllContainersOnContainerExits']");
    assertThat(assignedNode("p")).isEqualTo("a");
  }

  @Test
  void countsPodLevelHugePages() throws InterruptedException {
    nodes.create(node("a", "", ""));
    patchStatus(nodes, "a", "'allocatable':{'hugepages-2Mi':'4Mi'}");
    pods.create(
        pod("p", "'hugepages-2Mi':'2Mi'", "'resources':{'requests':{'hugepages-2Mi':'4Mi'}}"));
    assertThat(assignedNode("p")).isEqualTo("a");
    pods.create(pod("q", "'hugepages-2Mi':'2Mi'"));
    assertThat(assignedNode("q")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void countsWhatAResizedPodHolds(boolean podLevel) throws InterruptedException {
    String resources = "'resources':{'requests':{'cpu':'%s'}}";
    String status = podLevel ? resources : "'containerStatuses':[{'name':'c'," + resources + "}]";
    nodes.create(node("a", "", ""));
    pods.create(
        podLevel
            ? pod("resized", "", ON_A, resources.formatted("1"))
            : pod("resized", "'cpu':'1'", ON_A));
    patchStatus(pods, "resized", status.formatted("2"));
    pods.create(pod("p", "'cpu':'1'"));
    pods.create(pod("q", "'cpu':'500m'"));
    assertThat(assignedNode("p")).isEmpty();
    patchStatus(pods, "resized", status.formatted("500m"));
    assertThat(List.of(assignedNode("p"), assignedNode("q"))).containsExactly("a", "");
    patchStatus(
        pods, "resized", "'conditions':[{'type':'PodResizePending','reason':'Infeasible'}]");
    assertThat(assignedNode("q")).isEqualTo("a");
  }

  @Test
  void preemptorKeepsItsBackoff() throws InterruptedException {
    nodes.create(node("a", "", ""));
    pods.create(pod("victim", ALL_CPU, ON_A));
    pods.create(pod("p", ALL_CPU, "'priority':10"));
    assertThat(decide()).isOne();
    view.queue().onClusterEvent(ClusterEvent.POD_DELETED);
    assertThat(scheduler.step()).isFalse();
  }

  @Test
  void countsTheOverheadOfARunningPodOnce() throws InterruptedException {
    nodes.create(node("a", "", ""));
    pods.create(
        pod("vm", "", ON_A, "'overhead':{'cpu':'500m'},'resources':{'requests':{'cpu':'500m'}}"));
    patchStatus(
        pods, "vm", "'allocatedResources':{'cpu':'1'},'resources':{'requests':{'cpu':'1'}}");
    pods.create(pod("p", "'cpu':'1'"));
    pods.create(pod("q", "'cpu':'1m'"));
    assertThat(List.of(assignedNode("p"), assignedNode("q"))).containsExactly("a", "");
  }

  /** Without the first pod, the second would prefer the empty node in the wrong zone. */
  @ParameterizedTest
  @CsvSource({
    "podAntiAffinity, required, c",
    "podAntiAffinity, preferred, c",
    "podAffinity, required, b"
  })
  void affinityIncludesAPodThatWaitsForItsVolume(String kind, String strength, String expected)
      throws InterruptedException {
    waitForVolumeOnNodeA();
    nodes.create(node("b", "'zone':'1'", ""));
    nodes.create(node("c", "'zone':'2'", ""));
    pods.create(pod("other", "'cpu':'1'", "'nodeName':'" + expected + "'"));
    String term = "{'topologyKey':'zone','labelSelector':{'matchLabels':{'name':'first'}}}";
    String entry =
        strength.equals("required") ? term : "{'weight':1,'podAffinityTerm':" + term + "}";
    pods.create(
        pod(
            "second",
            "'cpu':'100m'",
            "'affinity':{'%s':{'%sDuringSchedulingIgnoredDuringExecution':[%s]}}"
                .formatted(kind, strength, entry)));

    assertThat(assignedNode("second")).isEqualTo(expected);
  }

  @Test
  void higherPriorityTakesTheNodeOfAWaitingPodWithoutDeletingIt() throws InterruptedException {
    waitForVolumeOnNodeA();
    pods.create(pod("vip", ALL_CPU, "'priority':9"));

    assertThat(assignedNode("vip")).isEqualTo("a");
    assertThat(Pods.isActive(pods.get("first"))).isTrue();
  }

  private void waitForVolumeOnNodeA() throws InterruptedException {
    nodes.create(StorageFixtures.labelled(node("a", "'zone':'1'", "")));
    client.resource(StorageClass.class).create(StorageFixtures.waitForFirstConsumerClass("local"));
    client.resource(PersistentVolume.class).create(StorageFixtures.volume("disk", "local", "a"));
    client
        .resource(PersistentVolumeClaim.class)
        .inNamespace("default")
        .create(StorageFixtures.claim("data", "local"));
    pods.create(StorageFixtures.with(pod("first", ALL_CPU), "data"));
    assertThat(decide()).isOne();
    bindings.removeFirst().run();
    assertThat(pods.get("first").getStatus().getNominatedNodeName()).isEqualTo("a");
  }
}
