package kontiki.orchestrator.scheduler;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.storage.CSIDriver;
import io.fabric8.kubernetes.api.model.storage.CSINode;
import io.fabric8.kubernetes.api.model.storage.CSINodeDriver;
import io.fabric8.kubernetes.api.model.storage.CSIStorageCapacity;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.fabric8.kubernetes.api.model.storage.VolumeNodeResources;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import kontiki.orchestrator.client.LabelSelectors;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.scheduler.model.ClusterSnapshot;

/** Looks up PVCs, PVs, storage classes and CSI storage capacity in the informer caches. */
record InformerStorageLister(
    Store<PersistentVolumeClaim> claims,
    Store<PersistentVolume> persistentVolumes,
    Store<StorageClass> classes,
    Store<CSIDriver> drivers,
    Store<CSINode> nodes,
    Store<CSIStorageCapacity> capacities)
    implements ClusterSnapshot.StorageLister {
  @Override
  public Optional<PersistentVolumeClaim> claim(String namespace, String name) {
    return claims.get(namespace, name);
  }

  @Override
  public Optional<StorageClass> storageClass(String name) {
    return classes.get(name);
  }

  @Override
  public List<PersistentVolume> volumes() {
    return persistentVolumes.list();
  }

  @Override
  public Optional<PersistentVolume> volume(String name) {
    return persistentVolumes.get(name);
  }

  @Override
  public Optional<Integer> volumeLimit(String driver, String node) {
    return nodes.get(node).stream()
        .flatMap(each -> each.getSpec().getDrivers().stream())
        .filter(each -> each.getName().equals(driver))
        .map(CSINodeDriver::getAllocatable)
        .filter(Objects::nonNull)
        .map(VolumeNodeResources::getCount)
        .filter(Objects::nonNull)
        .findFirst();
  }

  @Override
  public boolean hasCapacity(StorageClass storageClass, long bytes, Node node) {
    boolean publishesCapacity =
        drivers
            .get(storageClass.getProvisioner())
            .filter(driver -> Boolean.TRUE.equals(driver.getSpec().getStorageCapacity()))
            .isPresent();
    return !publishesCapacity
        || capacities.list().stream()
            .filter(each -> storageClass.getMetadata().getName().equals(each.getStorageClassName()))
            .filter(each -> maxVolumeBytes(each) >= bytes)
            .map(CSIStorageCapacity::getNodeTopology)
            .anyMatch(topology -> topology != null && LabelSelectors.matches(topology, node));
  }

  /** Returns the size of the largest volume that can be provisioned, or -1 if unknown. */
  private static long maxVolumeBytes(CSIStorageCapacity capacity) {
    Quantity maxSize =
        capacity.getMaximumVolumeSize() == null
            ? capacity.getCapacity()
            : capacity.getMaximumVolumeSize();
    return maxSize == null ? -1 : Quantity.getAmountInBytes(maxSize).longValue();
  }
}
