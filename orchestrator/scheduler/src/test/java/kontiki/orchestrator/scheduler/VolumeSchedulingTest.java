package kontiki.orchestrator.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.TopologySelectorTermBuilder;
import io.fabric8.kubernetes.api.model.TypedLocalObjectReference;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.fabric8.kubernetes.api.model.storage.StorageClassBuilder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Supplier;
import kontiki.orchestrator.objects.volume.Claims;
import kontiki.orchestrator.objects.volume.NodeDisk;
import kontiki.orchestrator.objects.volume.VolumeMatch;
import kontiki.orchestrator.objects.volume.VolumeMove;
import kontiki.orchestrator.scheduler.model.ClusterSnapshot;
import kontiki.orchestrator.scheduler.model.NodeInfo;
import kontiki.orchestrator.scheduler.model.PodInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How a pod's PVCs restrict its nodes, and the resulting messages. */
class VolumeSchedulingTest {
  private final List<PersistentVolumeClaim> claims = new ArrayList<>();
  private final List<PersistentVolume> volumes = new ArrayList<>();
  private final List<StorageClass> classes = new ArrayList<>();
  private final List<String> full = new ArrayList<>();
  private final Map<String, Integer> limits = new HashMap<>();
  private final Map<String, Long> capacities = new HashMap<>();
  private final Map<String, String> freeBytes = new HashMap<>();
  private final List<String> withoutDriver = new ArrayList<>();
  private final List<PodInfo> existingPods = new ArrayList<>();

  private final class FakeStorageLister implements ClusterSnapshot.StorageLister {
    @Override
    public Optional<PersistentVolumeClaim> claim(String namespace, String name) {
      return claims.stream().filter(c -> c.getMetadata().getName().equals(name)).findFirst();
    }

    @Override
    public Optional<StorageClass> storageClass(String name) {
      return classes.stream().filter(c -> c.getMetadata().getName().equals(name)).findFirst();
    }

    @Override
    public List<PersistentVolume> volumes() {
      return volumes;
    }

    @Override
    public boolean hasCapacity(StorageClass storageClass, long bytes, Node node) {
      return full.stream().noneMatch(node.getMetadata().getName()::equals);
    }

    @Override
    public Optional<Long> capacityBytes(StorageClass storageClass, long bytes, Node node) {
      return Optional.ofNullable(capacities.get(node.getMetadata().getName()));
    }

    @Override
    public boolean lacksRequiredDriver(String driver, String node) {
      return withoutDriver.contains(node);
    }

    @Override
    public Optional<Integer> volumeLimit(String driver, String node) {
      return driver.equals(StorageFixtures.DRIVER)
          ? Optional.ofNullable(limits.get(node))
          : Optional.empty();
    }
  }

  private NodeInfo node(String name, String zone) {
    Node node =
        new NodeBuilder()
            .withNewMetadata()
            .withName(name)
            .addToLabels("topology.kubernetes.io/zone", zone)
            .addToAnnotations(NodeDisk.FREE_BYTES, freeBytes.getOrDefault(name, ""))
            .endMetadata()
            .withNewStatus()
            .addToAllocatable("pods", new Quantity("10"))
            .endStatus()
            .build();
    return NodeInfo.of(StorageFixtures.labelled(node), existingPods);
  }

  private static PodInfo pod(String name, String claim) {
    Pod pod =
        new PodBuilder()
            .withNewMetadata()
            .withName(name)
            .withNamespace("default")
            .endMetadata()
            .withNewSpec()
            .endSpec()
            .build();
    return PodInfo.of(StorageFixtures.with(pod, claim));
  }

  private ClusterSnapshot snapshot() {
    return new ClusterSnapshot(
        List.of(node("a", "east"), node("b", "west")),
        Map.of(),
        _ -> Optional.empty(),
        List.of(),
        List.of(),
        new FakeStorageLister());
  }

  /** Returns the node selected for a pod with the PVC "data", or the rejection message. */
  private String decide() {
    return switch (new SchedulingAlgorithm().decide(pod("p", "data"), snapshot(), new Random(1))) {
      case ScheduleResult.Failed failed -> throw new AssertionError(failed);
      case ScheduleResult.Scheduled placed -> placed.node();
      case ScheduleResult.Unschedulable no -> no.message().replaceAll(" preemption:.*", "");
      case ScheduleResult.Preempting _ -> "preempting";
    };
  }

  private void bound(PersistentVolume volume) {
    volumes.add(volume);
    claims.add(
        new PersistentVolumeClaimBuilder(StorageFixtures.claim("data", "local"))
            .editMetadata()
            .addToAnnotations(Claims.COMPLETED, "yes")
            .endMetadata()
            .editSpec()
            .withVolumeName(volume.getMetadata().getName())
            .endSpec()
            .build());
  }

  @Test
  void podWaitsForImmediatePvcToBind() {
    assertThat(decide())
        .isEqualTo("0/2 nodes are available: persistentvolumeclaim \"data\" not found.");
    claims.add(StorageFixtures.claim("data", ""));
    assertThat(decide())
        .isEqualTo("0/2 nodes are available: pod has unbound immediate PersistentVolumeClaims.");
  }

  @Test
  void boundVolumeRestrictsPodToItsNodes() {
    bound(StorageFixtures.volume("v", "local", "b"));
    assertThat(decide()).isEqualTo("b");
    volumes.set(0, StorageFixtures.volume("v", "local", "elsewhere"));
    assertThat(decide())
        .isEqualTo("0/2 nodes are available: 2 node(s) had volume node affinity conflict.");
    volumes.clear();
    assertThat(decide())
        .isEqualTo(
            "0/2 nodes are available: persistentvolumeclaim \"data\" bound to non-existent"
                + " persistentvolume \"v\".");
  }

  @Test
  void appliesVolumeZoneLabels() {
    PersistentVolume volume =
        new PersistentVolumeBuilder(StorageFixtures.volume("v", "local", "a"))
            .editMetadata()
            .addToLabels("topology.kubernetes.io/zone", "north__west")
            .endMetadata()
            .editSpec()
            .withNodeAffinity(null)
            .endSpec()
            .build();
    bound(volume);
    assertThat(decide()).isEqualTo("b");
    volume.getMetadata().getLabels().put("topology.kubernetes.io/zone", "north");
    assertThat(decide())
        .isEqualTo("0/2 nodes are available: 2 node(s) had no available volume zone.");
  }

  @Test
  void provisionableVolumeDoesNotRestrictNodes() {
    classes.add(
        new StorageClassBuilder(StorageFixtures.waitForFirstConsumerClass("made"))
            .withProvisioner("example.com/x")
            .build());
    claims.add(StorageFixtures.claim("data", "made"));
    assertThat(decide()).isIn("a", "b");
    full.add("a");
    assertThat(decide()).isEqualTo("b");
    full.add("b");
    assertThat(decide())
        .isEqualTo("0/2 nodes are available: 2 node(s) did not have enough free storage.");
    claims.get(0).getMetadata().setAnnotations(Map.of(Claims.SELECTED_NODE, "b"));
    assertThat(decide()).as("a volume is being provisioned on that node").isEqualTo("b");
  }

  @Test
  void sharedVolumeCountsOnceTowardLimit() {
    volumes.add(StorageFixtures.ofDriver("one"));
    claims.add(StorageFixtures.bound("data", "one"));
    existingPods.add(pod("other", "data"));
    limits.putAll(Map.of("a", 0, "b", 0));
    assertThat(decide()).as("volumes that are already attached do not count").isIn("a", "b");
    volumes.add(StorageFixtures.ofDriver("two"));
    claims.set(0, StorageFixtures.bound("data", "two"));
    claims.add(StorageFixtures.bound("first", "one"));
    existingPods.set(0, pod("other", "first"));
    limits.putAll(Map.of("a", 1, "b", 2));
    assertThat(decide()).isEqualTo("b");
    limits.put("b", 1);
    assertThat(decide()).isEqualTo("0/2 nodes are available: 2 node(s) exceed max volume count.");
  }

  @Test
  void unprovisionedVolumeCountsTowardLimit() {
    classes.add(
        new StorageClassBuilder(StorageFixtures.waitForFirstConsumerClass("made"))
            .withProvisioner(StorageFixtures.DRIVER)
            .build());
    claims.add(StorageFixtures.claim("data", "made"));
    limits.putAll(Map.of("a", 0, "b", 1));
    assertThat(decide()).isEqualTo("b");
  }

  @Test
  void readWriteOncePodPvcIsExclusiveAcrossNodes() {
    volumes.add(StorageFixtures.ofDriver("one"));
    PersistentVolumeClaim claim = StorageFixtures.bound("data", "one");
    claims.add(claim);
    existingPods.add(pod("other", "data"));
    assertThat(decide()).isIn("a", "b");
    claim.getSpec().setAccessModes(List.of("ReadWriteOncePod"));
    assertThat(decide())
        .isEqualTo(
            "0/2 nodes are available: 2 node has pod using PersistentVolumeClaim with the same name"
                + " and ReadWriteOncePod access mode.");
    existingPods.set(0, pod("other", "another"));
    assertThat(decide()).isIn("a", "b");
  }

  @Test
  void preemptsUserOfReadWriteOncePodPvc() {
    volumes.add(StorageFixtures.ofDriver("one"));
    PersistentVolumeClaim claim = StorageFixtures.bound("data", "one");
    claim.getSpec().setAccessModes(List.of("ReadWriteOncePod"));
    claims.add(claim);
    NodeInfo free = node("a", "east");
    existingPods.add(pod("other", "data"));
    NodeInfo taken = node("b", "west");
    PodInfo important = pod("p", "data");
    important.pod().getSpec().setPriority(10);
    ClusterSnapshot snapshot =
        new ClusterSnapshot(
            List.of(free, taken),
            Map.of(),
            _ -> Optional.empty(),
            List.of(),
            List.of(),
            new FakeStorageLister());
    assertThat(new SchedulingAlgorithm().decide(important, snapshot, new Random(1)))
        .isInstanceOfSatisfying(
            ScheduleResult.Preempting.class, made -> assertThat(made.node()).isEqualTo("b"));
  }

  @ParameterizedTest
  @CsvSource({"a, b", "b, a"})
  void localCloneIsProvisionedOnSourceNode(String node, String other) {
    classes.add(
        new StorageClassBuilder(StorageFixtures.waitForFirstConsumerClass("made"))
            .withProvisioner(NodeDisk.DRIVER)
            .build());
    PersistentVolumeClaim clone = StorageFixtures.claim("data", "made");
    clone
        .getSpec()
        .setDataSource(new TypedLocalObjectReference(null, "PersistentVolumeClaim", "source"));
    claims.add(clone);
    volumes.add(StorageFixtures.volume("free", "made", other));
    assertThat(decide()).contains("is a clone of \"source\", which does not exist or is not bound");
    claims.add(StorageFixtures.bound("source", "v"));
    volumes.add(
        new PersistentVolumeBuilder(StorageFixtures.volume("v", "", node))
            .editSpec()
            .withNewCsi()
            .withDriver(NodeDisk.DRIVER)
            .withVolumeHandle("pvc-00000001")
            .endCsi()
            .endSpec()
            .build());
    assertThat(decide()).isEqualTo(node);
    claims.removeLast();
    volumes.add(StorageFixtures.volume("begun", "made", node));
    volumes.getLast().getSpec().setClaimRef(VolumeMatch.reference(clone));
    assertThat(decide()).as("a clone in progress no longer needs its source").isEqualTo(node);
  }

  @ParameterizedTest
  @CsvSource({"east, a", "west, b", "north, .*find available persistent volumes to bind."})
  void provisionsOnlyInAllowedTopologies(String zone, String decision) {
    classes.add(
        new StorageClassBuilder(StorageFixtures.waitForFirstConsumerClass("made"))
            .withProvisioner(StorageFixtures.DRIVER)
            .withAllowedTopologies(
                new TopologySelectorTermBuilder()
                    .addNewMatchLabelExpression()
                    .withKey("topology.kubernetes.io/zone")
                    .withValues(zone)
                    .endMatchLabelExpression()
                    .build())
            .build());
    claims.add(StorageFixtures.claim("data", "made"));
    assertThat(decide()).matches(decision);
  }

  @Test
  void explanationNamesMissingStorageClass() {
    claims.add(StorageFixtures.claim("data", "gp2"));
    Supplier<String> help =
        () ->
            SchedulingExplainer.explain(pod("p", "data").pod(), snapshot(), List.of())
                .help()
                .getFirst();
    assertThat(help.get()).contains("the PVC data has the StorageClass gp2, which does not exist");
    classes.add(StorageFixtures.waitForFirstConsumerClass("gp2"));
    assertThat(help.get()).startsWith("VolumeBinding: check the PVCs");
  }

  @Test
  void prefersNodeWithMostCapacityOrLargestPv() {
    classes.add(
        new StorageClassBuilder(StorageFixtures.waitForFirstConsumerClass("made"))
            .withProvisioner(StorageFixtures.DRIVER)
            .build());
    claims.add(StorageFixtures.claim("data", "made"));
    capacities.putAll(Map.of("a", 2L << 30, "b", 4L << 30));
    assertThat(decide()).isEqualTo("b");
    capacities.put("a", 8L << 30);
    assertThat(decide()).isEqualTo("a");
    volumes.add(StorageFixtures.volume("small", "made", "a"));
    volumes.add(StorageFixtures.volume("large", "made", "b"));
    volumes.getLast().getSpec().setCapacity(Map.of("storage", new Quantity("2Gi")));
    assertThat(decide()).isEqualTo("b");
  }

  @Test
  void avoidsNodeWithoutRequiredDriver() {
    volumes.add(StorageFixtures.ofDriver("one"));
    claims.add(StorageFixtures.bound("data", "one"));
    withoutDriver.add("a");
    assertThat(decide()).isEqualTo("b");
    withoutDriver.add("b");
    assertThat(decide()).contains("2 disks.example.com CSI driver is not installed on the node");
  }

  @Test
  void aNewDirectoryGoesWhereItsRequestFits() {
    StorageClass disks =
        new StorageClassBuilder(StorageFixtures.waitForFirstConsumerClass("made"))
            .withProvisioner(NodeDisk.DRIVER)
            .build();
    classes.add(disks);
    claims.add(StorageFixtures.claim("data", "made"));
    long request = Claims.bytes(claims.getFirst());
    freeBytes.putAll(Map.of("a", Long.toString(request - 1), "b", Long.toString(request)));
    assertThat(decide()).isEqualTo("b");

    freeBytes.put("b", "0");
    assertThat(decide()).contains("2 node(s) did not have enough free storage");

    disks.getMetadata().setAnnotations(Map.of(NodeDisk.OVERCOMMIT, "true"));
    assertThat(decide()).isIn("a", "b");
  }

  @ParameterizedTest
  @CsvSource({"COPYING, a", "STOPPING, .*is moving.*", "REVERTING, .*is moving.*", "CANCELLED, a"})
  void aPodWaitsWhileItsVolumeIsClosedForAMove(VolumeMove.Phase phase, String decision) {
    claims.add(StorageFixtures.bound("data", "v"));
    PersistentVolume volume =
        new PersistentVolumeBuilder(StorageFixtures.volume("v", "", "a"))
            .editSpec()
            .withNewCsi()
            .withDriver(NodeDisk.DRIVER)
            .withVolumeHandle("pvc-00000001")
            .endCsi()
            .endSpec()
            .build();
    volumes.add(
        VolumeMove.start("a", "b", List.of("v"), new Random(1)).with(phase, "").writeTo(volume));
    assertThat(decide()).matches(decision);
  }
}
