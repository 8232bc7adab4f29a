package kontiki.orchestrator.objects.volume;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.base.Internal;
import kontiki.orchestrator.api.backup.BackupCoverage;
import kontiki.orchestrator.client.Owners;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Store;

/** The rules for which node-local volumes can move, and which must move together. Pure. */
@Internal
public final class MovableVolumes {
  private MovableVolumes() {}

  /** Returns {@code NAMESPACE/NAME} of the PVC that is bound to a PV. */
  public static Optional<String> claimKey(PersistentVolume volume) {
    return Optional.ofNullable(volume.getSpec().getClaimRef())
        .filter(_ -> VolumeMatch.phase(volume).equals("Bound"))
        .map(claim -> Store.key(claim.getNamespace(), claim.getName()));
  }

  /** Names a volume as users know it: by its PVC, or else by its PV. */
  public static String describe(PersistentVolume volume) {
    return claimKey(volume).map(key -> "PVC " + key).orElse("PV " + volume.getMetadata().getName());
  }

  /** Returns the pods that use any of the volumes, and have not finished. */
  public static List<Pod> users(Collection<PersistentVolume> volumes, List<Pod> pods) {
    Set<String> claims =
        volumes.stream().flatMap(volume -> claimKey(volume).stream()).collect(Collectors.toSet());
    return pods.stream()
        .filter(pod -> !Pods.isFinished(pod) && !Collections.disjoint(Claims.keysOf(pod), claims))
        .toList();
  }

  /**
   * Returns the volumes, followed by those of their node that share a pod with them, directly or
   * through other volumes. A pod's ephemeral volumes are left out, because they are deleted with
   * it.
   */
  public static List<PersistentVolume> withShared(
      List<PersistentVolume> volumes, List<PersistentVolume> all, List<Pod> pods) {
    List<PersistentVolume> group = new ArrayList<>(volumes);
    Set<String> names = new HashSet<>();
    volumes.forEach(volume -> names.add(volume.getMetadata().getName()));
    String node = NodeDisk.node(volumes.getFirst());
    for (int size = 0; size < group.size(); ) {
      size = group.size();
      Set<String> claims = new HashSet<>();
      for (Pod pod : users(group, pods)) {
        Claims.volumes(pod)
            .flatMap(volume -> Stream.ofNullable(volume.getPersistentVolumeClaim()))
            .forEach(claim ->
                claims.add(Store.key(pod.getMetadata().getNamespace(), claim.getClaimName())));
      }
      for (PersistentVolume other : all) {
        if (NodeDisk.handle(other).isPresent()
            && NodeDisk.node(other).equals(node)
            && claimKey(other).filter(claims::contains).isPresent()
            && names.add(other.getMetadata().getName())) {
          group.add(other);
        }
      }
    }
    return group;
  }

  /**
   * Returns why a group of volumes cannot move.
   *
   * @param all all PVs of the cluster
   * @param pods at least the pods that use the group
   * @param claims looks up a PVC by {@code NAMESPACE/NAME}
   */
  public static Optional<String> obstacle(
      List<PersistentVolume> group,
      List<PersistentVolume> all,
      List<Pod> pods,
      Function<String, Optional<PersistentVolumeClaim>> claims) {
    for (PersistentVolume volume : group) {
      Optional<String> reason = obstacle(volume, all, claimKey(volume).flatMap(claims));
      if (reason.isPresent()) {
        return Optional.of(describe(volume) + " " + reason.get());
      }
    }
    for (Pod pod : users(group, pods)) {
      if (Owners.controllerOf(pod).isEmpty()
          && !Pods.isTerminating(pod)
          && !Pods.nodeName(pod).isEmpty()) {
        return Optional.of(
            "no controller would recreate the pod %s: delete it, and create it again after the move"
                .formatted(Store.key(pod)));
      }
    }
    return withShared(group, all, pods).stream()
        .skip(group.size())
        .findFirst()
        .map(other -> "a pod also uses " + describe(other) + ", which is not part of the move");
  }

  private static Optional<String> obstacle(
      PersistentVolume volume, List<PersistentVolume> all, Optional<PersistentVolumeClaim> claim) {
    String name = volume.getMetadata().getName();
    if (NodeDisk.handle(volume).filter(name::equals).isEmpty() || NodeDisk.node(volume).isEmpty()) {
      return Optional.of("is not a volume that Kontiki has provisioned on a node's disk");
    }
    if (volume.isMarkedForDeletion()) {
      return Optional.of("is being deleted");
    }
    if (!annotation(volume, NodeDisk.COPY_OF).isEmpty()
        || !annotation(volume, NodeDisk.RESTORE_OF).isEmpty()) {
      return Optional.of("does not have its data yet");
    }
    if (all.stream().anyMatch(other -> annotation(other, NodeDisk.COPY_OF).equals(name))) {
      return Optional.of("is being cloned: wait for the clone, or delete it");
    }
    return claim
        .map(pvc -> annotation(pvc, BackupCoverage.HOST_PATH))
        .filter(path -> !path.isEmpty())
        .map(path -> "stands for the bind mount " + path + ", which belongs to its host");
  }

  private static String annotation(HasMetadata object, String key) {
    return Claims.annotation(object.getMetadata(), key);
  }
}
