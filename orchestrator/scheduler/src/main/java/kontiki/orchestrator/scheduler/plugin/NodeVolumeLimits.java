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
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.objects.volume.Claims;
import kontiki.orchestrator.objects.volume.VolumeAttachments;
import kontiki.orchestrator.scheduler.model.ClusterSnapshot;
import kontiki.orchestrator.scheduler.model.PodInfo;

/**
 * Enforces the required drivers and per-driver volume limits in a CSINode. A volume that pods share
 * counts once.
 */
public final class NodeVolumeLimits implements FilterPlugin {
  /** A volume that counts toward the limit. Its unique name is the PVC's until provisioned. */
  private record CsiVolume(String driver, String name) {}

  @Override
  public String name() {
    return "NodeVolumeLimits";
  }

  @Override
  public NodeTest prepare(PodInfo pod, ClusterSnapshot snapshot) {
    ClusterSnapshot.StorageLister storage = snapshot.storage();
    Set<CsiVolume> wanted = volumes(List.of(pod), storage);
    Set<String> drivers = wanted.stream().map(CsiVolume::driver).collect(Collectors.toSet());
    if (wanted.isEmpty()) {
      return NodeTest.ALL;
    }
    return node -> {
      for (String driver : drivers) {
        if (storage.lacksRequiredDriver(driver, node.name())) {
          return FilterStatus.unresolvable(driver + " CSI driver is not installed on the node");
        }
      }
      if (drivers.stream().allMatch(each -> storage.volumeLimit(each, node.name()).isEmpty())) {
        return FilterStatus.OK;
      }
      Set<CsiVolume> attached = volumes(node.pods(), storage);
      Set<CsiVolume> withPod = new HashSet<>(attached);
      withPod.addAll(wanted);
      for (String driver : drivers) {
        long count = count(withPod, driver);
        // A node that is already over the limit still accepts a pod that adds no volumes.
        if (count != count(attached, driver)
            && count > storage.volumeLimit(driver, node.name()).orElse(Integer.MAX_VALUE)) {
          return FilterStatus.unschedulable("node(s) exceed max volume count");
        }
      }
      return FilterStatus.OK;
    };
  }

  private static long count(Set<CsiVolume> volumes, String driver) {
    return volumes.stream().filter(each -> each.driver().equals(driver)).count();
  }

  private static Set<CsiVolume> volumes(
      Collection<PodInfo> pods, ClusterSnapshot.StorageLister storage) {
    Set<CsiVolume> all = new HashSet<>();
    for (PodInfo pod : pods) {
      for (String claim : Claims.of(pod.pod())) {
        storage
            .claim(pod.namespace(), claim)
            .flatMap(found -> toCsiVolume(found, storage))
            .ifPresent(all::add);
      }
    }
    return all;
  }

  /** Returns empty if the volume does not belong to a CSI driver. */
  private static Optional<CsiVolume> toCsiVolume(
      PersistentVolumeClaim claim, ClusterSnapshot.StorageLister storage) {
    Optional<PersistentVolume> volume = storage.volume(Claims.volumeName(claim));
    return volume.isPresent()
        ? volume
            .map(each -> each.getSpec().getCsi())
            .map(csi ->
                new CsiVolume(
                    csi.getDriver(),
                    VolumeAttachments.uniqueVolumeName(csi.getDriver(), csi.getVolumeHandle())))
        : storage
            .storageClass(Claims.storageClass(claim))
            .map(StorageClass::getProvisioner)
            .map(driver -> new CsiVolume(driver, Store.key(claim)));
  }

  @Override
  public Set<ClusterEvent> requeueEvents() {
    return Set.of(ClusterEvent.NODE_ADDED, ClusterEvent.POD_DELETED, ClusterEvent.STORAGE);
  }
}
