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
import kontiki.orchestrator.client.LabelSelectors;
import kontiki.orchestrator.client.Owners;
import kontiki.orchestrator.client.volume.Claims;
import kontiki.orchestrator.client.volume.DataSource;
import kontiki.orchestrator.client.volume.NodeDisk;
import kontiki.orchestrator.client.volume.VolumeMatch;
import kontiki.orchestrator.scheduler.model.PodInfo;
import kontiki.orchestrator.scheduler.model.Snapshot;

/**
 * The claims of a pod: those that have their volumes, and those that get them where the pod goes.
 *
 * @param bound what the node must reach: their volumes, and those that it is to clone
 * @param open waits for the choice of a node
 * @param problem why the pod can run nowhere now; empty for none
 */
public record PodVolumes(List<PersistentVolume> bound, List<Open> open, String problem) {
  private static final String CONFLICT = "node(s) had volume node affinity conflict";
  private static final String NO_MATCH = "node(s) didn't find available persistent volumes to bind";
  private static final String NO_ROOM = "node(s) did not have enough free storage";
  private static final String NOBODY = "kubernetes.io/no-provisioner";

  /**
   * A claim that waits for the choice of a node.
   *
   * @param volumes that would suit it
   * @param room whether there is some for a new one that a node reaches
   */
  public record Open(
      PersistentVolumeClaim claim,
      StorageClass storageClass,
      List<PersistentVolume> volumes,
      Predicate<Node> room) {}

  /**
   * What a claim gets on one node.
   *
   * @param volume empty where one is to be made
   */
  public record Choice(PersistentVolumeClaim claim, Optional<PersistentVolume> volume) {}

  /** What the claims get on one node, or why they do not. */
  public record Outcome(List<Choice> choices, String refusal) {}

  /** Whether nothing has to be chosen any more. */
  public boolean isComplete() {
    return open.isEmpty();
  }

  /** Sorts the claims of a pod. */
  public static PodVolumes of(PodInfo pod, Snapshot.Storage storage) {
    List<PersistentVolume> bound = new ArrayList<>();
    List<Open> open = new ArrayList<>();
    for (Volume volume : Claims.volumes(pod.pod()).toList()) {
      Optional<String> name = Claims.name(pod.pod(), volume);
      if (name.isEmpty()) {
        continue;
      }
      Optional<PersistentVolumeClaim> found = storage.claim(pod.namespace(), name.get());
      String problem = problem(pod, volume, name.get(), found);
      if (!problem.isEmpty()) {
        return hindered(problem);
      }
      PersistentVolumeClaim claim = found.orElseThrow();
      if (Claims.isBound(claim)) {
        Optional<PersistentVolume> its = storage.volume(Claims.volumeName(claim));
        if (its.isEmpty()) {
          return hindered(
              "persistentvolumeclaim \"%s\" bound to non-existent persistentvolume \"%s\""
                  .formatted(name.get(), Claims.volumeName(claim)));
        }
        bound.add(its.get());
        continue;
      }
      Optional<StorageClass> of =
          storage
              .storageClass(Claims.storageClass(claim))
              .filter(each -> "WaitForFirstConsumer".equals(each.getVolumeBindingMode()));
      if (of.isEmpty() || !Claims.volumeName(claim).isEmpty()) {
        return hindered("pod has unbound immediate PersistentVolumeClaims");
      }
      open.add(waiting(claim, of.get(), storage));
    }
    // The smallest first, so that it does not take what another one needs.
    open.sort(Comparator.comparingLong(each -> Claims.bytes(each.claim())));
    return withSources(bound, open, storage);
  }

  private static Open waiting(
      PersistentVolumeClaim claim, StorageClass of, Snapshot.Storage storage) {
    // A free volume does not have what a clone is to begin with.
    List<PersistentVolume> suiting =
        cloned(claim, of).isPresent()
            ? VolumeMatch.reserved(claim, storage.volumes()).stream().toList()
            : candidates(claim, storage.volumes());
    return new Open(claim, of, suiting, node -> storage.hasRoom(of, Claims.bytes(claim), node));
  }

  /** The claim of which a node is to make a copy on its own disk. */
  private static Optional<DataSource> cloned(PersistentVolumeClaim claim, StorageClass of) {
    return DataSource.of(claim)
        .filter(
            source -> NodeDisk.DRIVER.equals(of.getProvisioner()) && source.isClaimBeside(claim));
  }

  private static PodVolumes withSources(
      List<PersistentVolume> bound, List<Open> open, Snapshot.Storage storage) {
    List<PersistentVolume> reached = new ArrayList<>(bound);
    for (Open each : open) {
      Optional<DataSource> source = cloned(each.claim(), each.storageClass());
      if (source.isPresent() && each.volumes().isEmpty()) {
        Optional<PersistentVolume> volume =
            storage
                .claim(source.get().namespace(), source.get().name())
                .filter(Claims::isBound)
                .flatMap(claim -> storage.volume(Claims.volumeName(claim)));
        if (volume.isEmpty()) {
          return hindered(
              "persistentvolumeclaim \"%s\" is a clone of \"%s\", which is not there or not bound"
                  .formatted(each.claim().getMetadata().getName(), source.get().name()));
        }
        reached.add(volume.get());
      }
    }
    return new PodVolumes(List.copyOf(reached), List.copyOf(open), "");
  }

  private static PodVolumes hindered(String problem) {
    return new PodVolumes(List.of(), List.of(), problem);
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

  /** What the claims would get if the pod ran on a node. */
  public Outcome on(Node node) {
    if (!bound.stream().allMatch(volume -> VolumeMatch.isReachedFrom(volume, node))) {
      return new Outcome(List.of(), CONFLICT);
    }
    List<Choice> choices = new ArrayList<>();
    List<PersistentVolume> taken = new ArrayList<>();
    for (Open each : open) {
      Optional<PersistentVolume> reserved = VolumeMatch.reserved(each.claim(), each.volumes());
      if (reserved.isPresent() && !VolumeMatch.isReachedFrom(reserved.get(), node)) {
        return new Outcome(List.of(), CONFLICT);
      }
      List<PersistentVolume> left =
          each.volumes().stream().filter(volume -> !taken.contains(volume)).toList();
      String selected = Claims.annotation(each.claim().getMetadata(), Claims.SELECTED_NODE);
      // Where one is being made already, nothing else is taken.
      Optional<PersistentVolume> volume =
          reserved.isPresent() || !selected.isEmpty()
              ? reserved
              : VolumeMatch.free(each.claim(), left, node);
      if (volume.isEmpty() && !canBeMade(each, node)) {
        return new Outcome(List.of(), NO_MATCH);
      }
      if (volume.isEmpty() && selected.isEmpty() && !each.room().test(node)) {
        return new Outcome(List.of(), NO_ROOM);
      }
      volume.ifPresent(taken::add);
      choices.add(new Choice(each.claim(), volume));
    }
    return new Outcome(choices, "");
  }

  private static boolean canBeMade(Open open, Node node) {
    String selected = Claims.annotation(open.claim().getMetadata(), Claims.SELECTED_NODE);
    List<TopologySelectorTerm> places = open.storageClass().getAllowedTopologies();
    return !NOBODY.equals(open.storageClass().getProvisioner())
        && (selected.isEmpty() || selected.equals(node.getMetadata().getName()))
        && (places == null
            || places.isEmpty()
            || places.stream().anyMatch(place -> matches(place, node)));
  }

  private static boolean matches(TopologySelectorTerm place, Node node) {
    Map<String, String> labels = LabelSelectors.labels(node);
    return place.getMatchLabelExpressions().stream()
        .allMatch(each ->
            labels.containsKey(each.getKey())
                && each.getValues().contains(labels.get(each.getKey())));
  }
}
