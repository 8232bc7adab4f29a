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
import java.util.stream.Stream;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.objects.LabelSelectors;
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
    return installed(driver, node)
        .map(CSINodeDriver::getAllocatable)
        .filter(Objects::nonNull)
        .map(VolumeNodeResources::getCount)
        .filter(Objects::nonNull)
        .findFirst();
  }

  @Override
  public boolean lacksRequiredDriver(String driver, String node) {
    return drivers
            .get(driver)
            .map(each -> each.getSpec().getPreventPodSchedulingIfMissing())
            .orElse(false)
        && installed(driver, node).findAny().isEmpty();
  }

  private Stream<CSINodeDriver> installed(String driver, String node) {
    return nodes.get(node).stream()
        .flatMap(each -> each.getSpec().getDrivers().stream())
        .filter(each -> each.getName().equals(driver));
  }

  @Override
  public boolean hasCapacity(StorageClass storageClass, long bytes, Node node) {
    return !publishesCapacity(storageClass)
        || fitting(storageClass, bytes, node).findAny().isPresent();
  }

  @Override
  public Optional<Long> capacityBytes(StorageClass storageClass, long bytes, Node node) {
    return publishesCapacity(storageClass)
        ? fitting(storageClass, bytes, node)
            .map(CSIStorageCapacity::getCapacity)
            .filter(Objects::nonNull)
            .map(capacity -> Quantity.getAmountInBytes(capacity).longValue())
            .max(Long::compare)
        : Optional.empty();
  }

  private boolean publishesCapacity(StorageClass storageClass) {
    return drivers
        .get(storageClass.getProvisioner())
        .map(driver -> driver.getSpec().getStorageCapacity())
        .orElse(false);
  }

  private Stream<CSIStorageCapacity> fitting(StorageClass storageClass, long bytes, Node node) {
    return capacities.list().stream()
        .filter(each -> storageClass.getMetadata().getName().equals(each.getStorageClassName()))
        .filter(each -> maxVolumeBytes(each) >= bytes && each.getNodeTopology() != null)
        .filter(each -> LabelSelectors.matches(each.getNodeTopology(), node));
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
