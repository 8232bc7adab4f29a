package kontiki.orchestrator.scheduler.plugin;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.TopologySelectorTerm;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import kontiki.orchestrator.client.Owners;
import kontiki.orchestrator.objects.LabelSelectors;
import kontiki.orchestrator.objects.volume.Claims;
import kontiki.orchestrator.objects.volume.DataSource;
import kontiki.orchestrator.objects.volume.NodeDisk;
import kontiki.orchestrator.objects.volume.VolumeMatch;
import kontiki.orchestrator.objects.volume.VolumeMove;
import kontiki.orchestrator.scheduler.model.ClusterSnapshot;
import kontiki.orchestrator.scheduler.model.PodInfo;

/**
 * The PVCs of a pod, split into bound ones and those that wait for the first consumer.
 *
 * @param bound the PVs that the node must be able to access, including clone sources
 * @param unbound the PVCs that wait for a node to be selected
 * @param problem why the pod cannot run on any node, or an empty string
 */
public record SchedulerPodVolumeClaims(
    List<PersistentVolume> bound, List<UnboundClaim> unbound, String problem) {
  private static final String CONFLICT = "node(s) had volume node affinity conflict";
  private static final String NO_MATCH = "node(s) didn't find available persistent volumes to bind";
  private static final String NOT_ENOUGH_SPACE = "node(s) did not have enough free storage";
  private static final String NO_PROVISIONER = "kubernetes.io/no-provisioner";

  /**
   * A PVC that waits for a node to be selected.
   *
   * @param volumes the matching PVs
   * @param hasCapacity tests whether there is capacity to provision a volume for a node
   */
  public record UnboundClaim(
      PersistentVolumeClaim claim,
      StorageClass storageClass,
      List<PersistentVolume> volumes,
      Predicate<Node> hasCapacity) {}

  /** The PV selected for a PVC on one node, or empty if a PV must be provisioned. */
  public record ClaimBinding(PersistentVolumeClaim claim, Optional<PersistentVolume> volume) {}

  /** The bindings on one node, or the reason why the node is rejected. */
  public record BindingPlan(List<ClaimBinding> bindings, String rejection) {}

  /** Returns whether all PVCs are bound. */
  public boolean isFullyBound() {
    return unbound.isEmpty();
  }

  /** Classifies the PVCs of a pod. */
  public static SchedulerPodVolumeClaims of(PodInfo pod, ClusterSnapshot.StorageLister storage) {
    List<PersistentVolume> bound = new ArrayList<>();
    List<UnboundClaim> unbound = new ArrayList<>();
    for (Volume volume : Claims.volumes(pod.pod()).toList()) {
      Optional<String> name = Claims.name(pod.pod(), volume);
      if (name.isEmpty()) {
        continue;
      }
      Optional<PersistentVolumeClaim> found = storage.claim(pod.namespace(), name.get());
      String problem = problem(pod, volume, name.get(), found);
      if (!problem.isEmpty()) {
        return unschedulable(problem);
      }
      PersistentVolumeClaim claim = found.orElseThrow();
      if (Claims.isBound(claim)) {
        Optional<PersistentVolume> boundVolume = storage.volume(Claims.volumeName(claim));
        if (boundVolume.isEmpty()) {
          return unschedulable(
              "persistentvolumeclaim \"%s\" bound to non-existent persistentvolume \"%s\""
                  .formatted(name.get(), Claims.volumeName(claim)));
        }
        if (VolumeMove.holdsPods(boundVolume.get())) {
          return unschedulable(
              "persistentvolumeclaim \"%s\" is moving to another node".formatted(name.get()));
        }
        bound.add(boundVolume.get());
        continue;
      }
      Optional<StorageClass> storageClass =
          storage
              .storageClass(Claims.storageClass(claim))
              .filter(each -> "WaitForFirstConsumer".equals(each.getVolumeBindingMode()));
      if (storageClass.isEmpty() || !Claims.volumeName(claim).isEmpty()) {
        return unschedulable("pod has unbound immediate PersistentVolumeClaims");
      }
      unbound.add(unboundClaim(claim, storageClass.get(), storage));
    }
    // Match the smallest PVC first, so that it does not take a PV that a larger one needs.
    unbound.sort(Comparator.comparingLong(each -> Claims.bytes(each.claim())));
    return withCloneSources(bound, unbound, storage);
  }

  private static UnboundClaim unboundClaim(
      PersistentVolumeClaim claim,
      StorageClass storageClass,
      ClusterSnapshot.StorageLister storage) {
    // A clone cannot use an available PV, which would not contain the source's data.
    List<PersistentVolume> matching =
        cloneSource(claim, storageClass).isPresent()
            ? VolumeMatch.reserved(claim, storage.volumes()).stream().toList()
            : candidates(claim, storage.volumes());
    return new UnboundClaim(
        claim,
        storageClass,
        matching,
        NodeDisk.DRIVER.equals(storageClass.getProvisioner())
            ? node -> fitsOnDisk(claim, storageClass, node)
            : node -> storage.hasCapacity(storageClass, Claims.bytes(claim), node));
  }

  /** A directory reserves no space, so the requests of other volumes do not count. */
  private static boolean fitsOnDisk(
      PersistentVolumeClaim claim, StorageClass storageClass, Node node) {
    return Stream.of(claim.getMetadata(), storageClass.getMetadata())
            .anyMatch(metadata -> Claims.annotation(metadata, NodeDisk.OVERCOMMIT).equals("true"))
        || NodeDisk.freeBytes(node).orElse(Long.MAX_VALUE) >= Claims.bytes(claim);
  }

  /** Returns the source PVC if this PVC is a clone on a node's local disk. */
  private static Optional<DataSource> cloneSource(
      PersistentVolumeClaim claim, StorageClass storageClass) {
    return DataSource.of(claim)
        .filter(source ->
            NodeDisk.DRIVER.equals(storageClass.getProvisioner())
                && source.isPvcInSameNamespace(claim));
  }

  private static SchedulerPodVolumeClaims withCloneSources(
      List<PersistentVolume> bound,
      List<UnboundClaim> unbound,
      ClusterSnapshot.StorageLister storage) {
    List<PersistentVolume> required = new ArrayList<>(bound);
    for (UnboundClaim each : unbound) {
      Optional<DataSource> source = cloneSource(each.claim(), each.storageClass());
      if (source.isPresent() && each.volumes().isEmpty()) {
        Optional<PersistentVolume> volume =
            storage
                .claim(source.get().namespace(), source.get().name())
                .filter(Claims::isBound)
                .flatMap(claim -> storage.volume(Claims.volumeName(claim)));
        if (volume.isEmpty()) {
          return unschedulable(
              "persistentvolumeclaim \"%s\" is a clone of \"%s\", which does not exist or is not bound"
                  .formatted(each.claim().getMetadata().getName(), source.get().name()));
        }
        required.add(volume.get());
      }
    }
    return new SchedulerPodVolumeClaims(List.copyOf(required), List.copyOf(unbound), "");
  }

  private static SchedulerPodVolumeClaims unschedulable(String problem) {
    return new SchedulerPodVolumeClaims(List.of(), List.of(), problem);
  }

  private static List<PersistentVolume> candidates(
      PersistentVolumeClaim claim, List<PersistentVolume> volumes) {
    return volumes.stream()
        .filter(each ->
            VolumeMatch.isFor(each, claim)
                || VolumeMatch.free(claim, List.of(each), null).isPresent())
        .toList();
  }

  private static String problem(
      PodInfo pod, Volume volume, String name, Optional<PersistentVolumeClaim> claim) {
    if (claim.isEmpty()) {
      return volume.getEphemeral() == null
          ? "persistentvolumeclaim \"" + name + "\" not found"
          : "waiting for ephemeral volume controller to create the persistentvolumeclaim \""
              + name
              + "\"";
    }
    if (volume.getEphemeral() != null && !Owners.isControlledBy(claim.get(), pod.pod())) {
      return "PVC %s/%s was not created for pod %s (pod is not owner)"
          .formatted(pod.namespace(), name, pod.key());
    }
    if (claim.get().getStatus() != null && "Lost".equals(claim.get().getStatus().getPhase())) {
      return "persistentvolumeclaim \"%s\" bound to non-existent persistentvolume \"%s\""
          .formatted(name, Claims.volumeName(claim.get()));
    }
    return claim.get().getMetadata().getDeletionTimestamp() == null
        ? ""
        : "persistentvolumeclaim \"" + name + "\" is being deleted";
  }

  /** Returns how the PVCs would be bound if the pod ran on the node. */
  public BindingPlan planFor(Node node) {
    if (!bound.stream().allMatch(volume -> VolumeMatch.matchesNodeAffinity(volume, node))) {
      return new BindingPlan(List.of(), CONFLICT);
    }
    List<ClaimBinding> bindings = new ArrayList<>();
    List<PersistentVolume> taken = new ArrayList<>();
    for (UnboundClaim each : unbound) {
      Optional<PersistentVolume> reserved = VolumeMatch.reserved(each.claim(), each.volumes());
      if (reserved.isPresent() && !VolumeMatch.matchesNodeAffinity(reserved.get(), node)) {
        return new BindingPlan(List.of(), CONFLICT);
      }
      List<PersistentVolume> available =
          each.volumes().stream().filter(volume -> !taken.contains(volume)).toList();
      String selected = Claims.annotation(each.claim().getMetadata(), Claims.SELECTED_NODE);
      // If provisioning has already started, do not select another PV.
      Optional<PersistentVolume> volume =
          reserved.isPresent() || !selected.isEmpty()
              ? reserved
              : VolumeMatch.free(each.claim(), available, node);
      if (volume.isEmpty() && !canProvision(each, node)) {
        return new BindingPlan(List.of(), NO_MATCH);
      }
      if (volume.isEmpty() && selected.isEmpty() && !each.hasCapacity().test(node)) {
        return new BindingPlan(List.of(), NOT_ENOUGH_SPACE);
      }
      volume.ifPresent(taken::add);
      bindings.add(new ClaimBinding(each.claim(), volume));
    }
    return new BindingPlan(bindings, "");
  }

  private static boolean canProvision(UnboundClaim unbound, Node node) {
    String selected = Claims.annotation(unbound.claim().getMetadata(), Claims.SELECTED_NODE);
    List<TopologySelectorTerm> topologies = unbound.storageClass().getAllowedTopologies();
    return !NO_PROVISIONER.equals(unbound.storageClass().getProvisioner())
        && (selected.isEmpty() || selected.equals(node.getMetadata().getName()))
        && (topologies == null
            || topologies.isEmpty()
            || topologies.stream().anyMatch(term -> matches(term, node)));
  }

  private static boolean matches(TopologySelectorTerm term, Node node) {
    Map<String, String> labels = LabelSelectors.labels(node);
    return term.getMatchLabelExpressions().stream()
        .allMatch(each ->
            labels.containsKey(each.getKey())
                && each.getValues().contains(labels.get(each.getKey())));
  }
}
