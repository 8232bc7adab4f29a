package kontiki.orchestrator.scheduler.plugin;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import kontiki.orchestrator.client.volume.Attaching;
import kontiki.orchestrator.client.volume.Claims;
import kontiki.orchestrator.scheduler.model.PodInfo;
import kontiki.orchestrator.scheduler.model.Snapshot;

/**
 * Enforces the per-driver volume limit in the node's CSINode. A volume shared by several pods
 * counts once.
 */
public final class NodeVolumeLimits implements FilterPlugin {
  /**
   * A volume that counts toward the limit.
   *
   * @param name a unique name; the PVC's name if the volume is not provisioned yet
   */
  private record Counted(String driver, String name) {}

  @Override
  public String name() {
    return "NodeVolumeLimits";
  }

  @Override
  public NodeTest prepare(PodInfo pod, Snapshot snapshot) {
    Snapshot.Storage storage = snapshot.storage();
    Set<Counted> wanted = volumes(List.of(pod), storage);
    Set<String> drivers = wanted.stream().map(Counted::driver).collect(Collectors.toSet());
    return wanted.isEmpty()
        ? NodeTest.ALL
        : node -> {
          if (drivers.stream().allMatch(each -> storage.limit(each, node.name()).isEmpty())) {
            return Verdict.OK;
          }
          Set<Counted> there = volumes(node.pods(), storage);
          Set<Counted> then = new HashSet<>(there);
          then.addAll(wanted);
          boolean fits =
              drivers.stream()
                  .allMatch(each -> {
                    long count = count(then, each);
                    // A node that is already over the limit still accepts a pod that adds no
                    // volumes.
                    return count == count(there, each)
                        || count <= storage.limit(each, node.name()).orElse(Integer.MAX_VALUE);
                  });
          return fits ? Verdict.OK : Verdict.refused("node(s) exceed max volume count");
        };
  }

  private static long count(Set<Counted> volumes, String driver) {
    return volumes.stream().filter(each -> each.driver().equals(driver)).count();
  }

  private static Set<Counted> volumes(Collection<PodInfo> pods, Snapshot.Storage storage) {
    Set<Counted> all = new HashSet<>();
    for (PodInfo pod : pods) {
      for (String claim : Claims.of(pod.pod())) {
        storage
            .claim(pod.namespace(), claim)
            .flatMap(found -> counted(found, storage))
            .ifPresent(all::add);
      }
    }
    return all;
  }

  /** Returns empty if the volume does not belong to a CSI driver. */
  private static Optional<Counted> counted(PersistentVolumeClaim claim, Snapshot.Storage storage) {
    Optional<PersistentVolume> volume = storage.volume(Claims.volumeName(claim));
    return volume.isPresent()
        ? volume
            .map(each -> each.getSpec().getCsi())
            .map(csi ->
                new Counted(
                    csi.getDriver(), Attaching.volume(csi.getDriver(), csi.getVolumeHandle())))
        : storage
            .storageClass(Claims.storageClass(claim))
            .map(StorageClass::getProvisioner)
            .map(driver ->
                new Counted(
                    driver,
                    claim.getMetadata().getNamespace() + "/" + claim.getMetadata().getName()));
  }

  @Override
  public Set<ClusterChange> helpedBy() {
    return Set.of(ClusterChange.NODE_ADDED, ClusterChange.POD_GONE, ClusterChange.STORAGE);
  }
}
