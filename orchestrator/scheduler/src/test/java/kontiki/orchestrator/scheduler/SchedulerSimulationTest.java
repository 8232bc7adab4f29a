package kontiki.orchestrator.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.LabelSelectorBuilder;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.storage.CSINode;
import io.fabric8.kubernetes.api.model.storage.CSINodeBuilder;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.Events;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.InformerSet;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.memory.MemoryApi;
import kontiki.orchestrator.client.memory.SteppingClock;
import kontiki.orchestrator.objects.volume.Claims;
import kontiki.orchestrator.scheduler.profile.SchedulerConfiguration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the scheduler against an in-memory API server with faults. No node is ever overcommitted.
 */
class SchedulerSimulationTest {
  private final SteppingClock clock = new SteppingClock();
  private final List<String> events = new ArrayList<>();
  private final List<Runnable> bindings = new ArrayList<>();

  private final class TestCluster {
    private final RandomGenerator random;
    private final MemoryApi api;
    private final ApiClient client;
    private final SchedulerInformers view;
    private final Scheduler scheduler;

    TestCluster(long seed) {
      System.out.println("simulation seed=" + seed);
      random = new Random(seed);
      api = new MemoryApi(clock, random);
      client = new ApiClient(api);
      SchedulerConfiguration settings = SchedulerConfiguration.defaults("default-scheduler");
      view = new SchedulerInformers(new InformerSet(client, clock, random), clock, settings);
      scheduler =
          new Scheduler(client, view, settings, new RecordedEvents(), bindings::add, clock, random);
    }

    Resource<Pod> pods() {
      return client.resource(Pod.class).inNamespace("default");
    }

    void act() throws InterruptedException {
      switch (random.nextInt(8)) {
        case 0 -> scheduler.step();
        case 1 -> clock.advance(Duration.ofMillis(random.nextInt(500)));
        case 2 -> {
          if (!bindings.isEmpty()) {
            bindings.remove(random.nextInt(bindings.size())).run();
          }
        }
        default -> {
          List<Informer<?>> all = view.informers().all();
          all.get(random.nextInt(all.size())).poll();
        }
      }
    }

    void settle(BooleanSupplier goal) throws InterruptedException {
      for (int i = 0; i < 400; i++) {
        for (Informer<?> informer : view.informers().all()) {
          while (informer.poll()) {}
        }
        while (scheduler.step()) {}
        while (!bindings.isEmpty()) {
          bindings.remove(0).run();
        }
        if (goal.getAsBoolean()) {
          return;
        }
        clock.advance(Duration.ofMillis(500));
      }
      throw new AssertionError("not settled: " + events);
    }

    /** Removes terminating pods, as the kubelet would. */
    void removeTerminatingPods() {
      pods().listAll(ListOptions.ALL).items().stream()
          .filter(Pods::isTerminating)
          .forEach(pod -> pods().delete(pod.getMetadata().getName(), DeleteOptions.force(null)));
    }

    Map<String, Integer> load() {
      Map<String, Integer> out = new HashMap<>();
      for (Pod pod : pods().listAll(ListOptions.ALL).items()) {
        if (!Pods.nodeName(pod).isEmpty()) {
          out.merge(Pods.nodeName(pod), 1, Integer::sum);
        }
      }
      return out;
    }
  }

  private static Node node(String name) {
    return new NodeBuilder()
        .withNewMetadata()
        .withName(name)
        .endMetadata()
        .withNewStatus()
        .addToAllocatable("cpu", new Quantity("1"))
        .addToAllocatable("memory", new Quantity("4Gi"))
        .addToAllocatable("pods", new Quantity("10"))
        .endStatus()
        .build();
  }

  private static Pod pod(String name) {
    return new PodBuilder()
        .withNewMetadata()
        .withName(name)
        .withNamespace("default")
        .endMetadata()
        .withNewSpec()
        .addNewContainer()
        .withName("c")
        .withNewResources()
        .addToRequests("cpu", new Quantity("300m"))
        .endResources()
        .endContainer()
        .endSpec()
        .build();
  }

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
  void fillsAllNodesWithoutOvercommitting(long seed) throws InterruptedException {
    TestCluster world = new TestCluster(seed);
    world.client.resource(Node.class).create(node("a"));
    world.client.resource(Node.class).create(node("b"));
    for (int i = 0; i < 8; i++) {
      world.pods().create(pod("p" + i));
    }
    for (int i = 0; i < 800; i++) {
      int dice = world.random.nextInt(30);
      world.api.faults(
          (method, path) -> dice < 4 ? MemoryApi.Fault.values()[dice] : MemoryApi.Fault.NONE);
      if (dice == 5) {
        world.api.breakWatches();
      }
      world.act();
      world.api.faults(MemoryApi.Faults.NONE);
      assertThat(world.load().values()).allMatch(count -> count <= 3);
    }
    world.settle(() -> world.load().equals(Map.of("a", 3, "b", 3)));
    world.client.resource(Node.class).create(node("c"));
    world.settle(() -> world.load().values().stream().mapToInt(Integer::intValue).sum() == 8);
  }

  @Test
  void requeuesPendingPodWhenResourcesAreFreed() throws InterruptedException {
    TestCluster world = new TestCluster(77);
    world.client.resource(Node.class).create(node("a"));
    for (int i = 0; i < 4; i++) {
      world.pods().create(pod("p" + i));
    }
    world.settle(() -> events.stream().anyMatch(e -> e.startsWith("FailedScheduling")));
    assertThat(events)
        .contains(
            "FailedScheduling: 0/1 nodes are available: 1 Insufficient cpu. preemption: 0/1 nodes"
                + " are available: 1 No preemption victims found for incoming pod.");
    Pod waiting =
        world.pods().listAll(ListOptions.ALL).items().stream()
            .filter(p -> Pods.nodeName(p).isEmpty())
            .findFirst()
            .orElseThrow();
    PodCondition condition = Pods.condition(waiting, "PodScheduled").orElseThrow();
    assertThat(condition.getReason()).isEqualTo("Unschedulable");
    assertThat(condition.getObservedGeneration())
        .isNotNull()
        .isEqualTo(waiting.getMetadata().getGeneration());
    Pod bound =
        world.pods().listAll(ListOptions.ALL).items().stream()
            .filter(p -> !Pods.nodeName(p).isEmpty())
            .findFirst()
            .orElseThrow();
    world.pods().delete(bound.getMetadata().getName(), DeleteOptions.force(null));
    world.settle(() -> world.load().equals(Map.of("a", 3)));
    assertThat(events)
        .contains(
            "Scheduled: Successfully assigned default/"
                + waiting.getMetadata().getName()
                + " to a");
  }

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void highPriorityPodPreemptsAnother(long seed) throws InterruptedException {
    TestCluster world = new TestCluster(seed);
    world.client.resource(Node.class).create(node("a"));
    for (int i = 0; i < 6; i++) {
      world.pods().create(pod("p" + i));
    }
    world.settle(() -> world.load().equals(Map.of("a", 3)));
    world.pods().create(new PodBuilder(pod("vip")).editSpec().withPriority(7).endSpec().build());
    world.settle(() -> {
      world.removeTerminatingPods();
      return !Pods.nodeName(world.pods().get("vip")).isEmpty();
    });
    assertThat(world.load()).isEqualTo(Map.of("a", 3));
    assertThat(world.pods().listAll(ListOptions.ALL).items()).hasSize(6);
    assertThat(events).anyMatch(event -> event.startsWith("Preempted: Preempted by pod "));
  }

  @Test
  void requeuesSpreadPodWhenNodeIsDeleted() throws InterruptedException {
    TestCluster world = new TestCluster(5);
    for (String name : List.of("a", "b")) {
      Node node =
          new NodeBuilder(node(name))
              .editMetadata()
              .addToLabels("zone", name)
              .endMetadata()
              .build();
      world.client.resource(Node.class).create(node);
    }
    world.pods().create(spread("p0"));
    world.pods().create(spread("p1"));
    world.settle(() -> world.load().equals(Map.of("a", 1, "b", 1)));
    world
        .client
        .resource(Node.class)
        .mergePatch("b", Map.of("spec", Map.of("unschedulable", true)));
    world.pods().create(spread("p2"));
    world.pods().create(spread("p3"));
    world.settle(() -> world.load().equals(Map.of("a", 2, "b", 1)));
    world.client.resource(Node.class).delete("b", DeleteOptions.DEFAULT);
    world.settle(() -> world.load().equals(Map.of("a", 3, "b", 1)));
  }

  /** Binds the reserved PVs, as the PV controller would. */
  private static void bindClaims(TestCluster world) {
    Resource<PersistentVolumeClaim> claims =
        world.client.resource(PersistentVolumeClaim.class).inNamespace("default");
    for (PersistentVolume volume :
        world.client.resource(PersistentVolume.class).listAll(ListOptions.ALL).items()) {
      if (volume.getSpec().getClaimRef() != null) {
        String claim = volume.getSpec().getClaimRef().getName();
        Map<String, Object> spec = Map.of("volumeName", volume.getMetadata().getName());
        Map<String, Object> complete = Map.of("annotations", Map.of(Claims.COMPLETED, "yes"));
        claims.mergePatch(claim, Map.of("spec", spec, "metadata", complete));
      }
    }
  }

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {21, 22, 23, 24})
  void schedulesPodOnNodeOfItsVolume(long seed) throws InterruptedException {
    TestCluster world = new TestCluster(seed);
    world
        .client
        .resource(StorageClass.class)
        .create(StorageFixtures.waitForFirstConsumerClass("local"));
    for (String name : List.of("a", "b", "c")) {
      world.client.resource(Node.class).create(StorageFixtures.labelled(node(name)));
    }
    world
        .client
        .resource(PersistentVolume.class)
        .create(StorageFixtures.volume("vb", "local", "b"));
    world
        .client
        .resource(PersistentVolume.class)
        .create(StorageFixtures.volume("vc", "local", "c"));
    for (String name : List.of("d1", "d2", "d3")) {
      world
          .client
          .resource(PersistentVolumeClaim.class)
          .inNamespace("default")
          .create(StorageFixtures.claim(name, "local"));
      world.pods().create(StorageFixtures.with(pod("p" + name), name));
    }
    for (int i = 0; i < 300; i++) {
      world.act();
    }
    world.settle(() -> {
      bindClaims(world);
      return world.load().equals(Map.of("b", 1, "c", 1));
    });
    assertThat(events)
        .anyMatch(
            event -> event.contains("3 node(s) didn't find available persistent volumes to bind"));
  }

  /** Creates a node with a CSI volume limit. */
  private static CSINode nodeWithVolumeLimit(String name, int volumes) {
    return new CSINodeBuilder()
        .withNewMetadata()
        .withName(name)
        .endMetadata()
        .withNewSpec()
        .addNewDriver()
        .withName(StorageFixtures.DRIVER)
        .withNodeID(name)
        .withNewAllocatable(volumes)
        .endDriver()
        .endSpec()
        .build();
  }

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {31, 32, 33, 34})
  void respectsCsiVolumeLimit(long seed) throws InterruptedException {
    TestCluster world = new TestCluster(seed);
    for (String name : List.of("a", "b")) {
      world.client.resource(Node.class).create(node(name));
      world.client.resource(CSINode.class).create(nodeWithVolumeLimit(name, 1));
    }
    for (String name : List.of("d1", "d2", "d3")) {
      world.client.resource(PersistentVolume.class).create(StorageFixtures.ofDriver("v" + name));
      world
          .client
          .resource(PersistentVolumeClaim.class)
          .inNamespace("default")
          .create(StorageFixtures.bound(name, "v" + name));
      world.pods().create(StorageFixtures.with(pod("p" + name), name));
    }
    for (int i = 0; i < 300; i++) {
      world.act();
    }
    String full = "2 node(s) exceed max volume count";
    world.settle(() -> events.stream().anyMatch(event -> event.contains(full)));
    assertThat(world.load()).isEqualTo(Map.of("a", 1, "b", 1));
    world.client.resource(CSINode.class).update(nodeWithVolumeLimit("b", 2));
    world.settle(() -> world.load().equals(Map.of("a", 1, "b", 2)));
  }

  private static Pod spread(String name) {
    return new PodBuilder(pod(name))
        .editMetadata()
        .addToLabels("app", "web")
        .endMetadata()
        .editSpec()
        .addNewTopologySpreadConstraint()
        .withMaxSkew(1)
        .withTopologyKey("zone")
        .withWhenUnsatisfiable("DoNotSchedule")
        .withLabelSelector(new LabelSelectorBuilder().addToMatchLabels("app", "web").build())
        .endTopologySpreadConstraint()
        .endSpec()
        .build();
  }

  private final class RecordedEvents implements Events {
    @Override
    public void normal(HasMetadata about, String reason, String message) {
      events.add(reason + ": " + message);
    }

    @Override
    public void warning(HasMetadata about, String reason, String message) {
      events.add(reason + ": " + message);
    }
  }
}
