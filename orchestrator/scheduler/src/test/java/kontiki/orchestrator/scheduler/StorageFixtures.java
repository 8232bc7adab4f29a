package kontiki.orchestrator.scheduler;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.fabric8.kubernetes.api.model.storage.StorageClassBuilder;
import java.util.Map;
import kontiki.orchestrator.objects.volume.Claims;

/** Builds PVs, PVCs and storage classes for tests. */
final class StorageFixtures {
  static final String DRIVER = "disks.example.com";
  private static final String HOSTNAME = "kubernetes.io/hostname";

  private StorageFixtures() {}

  /** Returns a WaitForFirstConsumer class without a provisioner. */
  static StorageClass waitForFirstConsumerClass(String name) {
    return new StorageClassBuilder()
        .withNewMetadata()
        .withName(name)
        .endMetadata()
        .withProvisioner("kubernetes.io/no-provisioner")
        .withVolumeBindingMode("WaitForFirstConsumer")
        .build();
  }

  static Node labelled(Node node) {
    return new NodeBuilder(node)
        .editMetadata()
        .addToLabels(HOSTNAME, node.getMetadata().getName())
        .endMetadata()
        .build();
  }

  /** Returns an available PV that is accessible from one node. */
  static PersistentVolume volume(String name, String storageClass, String node) {
    return new PersistentVolumeBuilder()
        .withNewMetadata()
        .withName(name)
        .endMetadata()
        .withNewSpec()
        .withCapacity(Map.of("storage", new Quantity("1Gi")))
        .withAccessModes("ReadWriteOnce")
        .withStorageClassName(storageClass)
        .withNewNodeAffinity()
        .withNewRequired()
        .addNewNodeSelectorTerm()
        .addNewMatchExpression()
        .withKey(HOSTNAME)
        .withOperator("In")
        .withValues(node)
        .endMatchExpression()
        .endNodeSelectorTerm()
        .endRequired()
        .endNodeAffinity()
        .endSpec()
        .withNewStatus()
        .withPhase("Available")
        .endStatus()
        .build();
  }

  static PersistentVolumeClaim claim(String name, String storageClass) {
    return new PersistentVolumeClaimBuilder()
        .withNewMetadata()
        .withName(name)
        .withNamespace("default")
        .endMetadata()
        .withNewSpec()
        .withAccessModes("ReadWriteOnce")
        .withStorageClassName(storageClass)
        .withNewResources()
        .addToRequests("storage", new Quantity("1Gi"))
        .endResources()
        .endSpec()
        .build();
  }

  /** Returns a PV that is accessible from every node with its CSI driver. */
  static PersistentVolume ofDriver(String name) {
    return new PersistentVolumeBuilder(volume(name, "", ""))
        .editSpec()
        .withNodeAffinity(null)
        .withNewCsi()
        .withDriver(DRIVER)
        .withVolumeHandle(name)
        .endCsi()
        .endSpec()
        .build();
  }

  /** Returns a bound PVC. */
  static PersistentVolumeClaim bound(String name, String volume) {
    return new PersistentVolumeClaimBuilder(claim(name, ""))
        .editMetadata()
        .addToAnnotations(Claims.COMPLETED, "yes")
        .endMetadata()
        .editSpec()
        .withVolumeName(volume)
        .endSpec()
        .build();
  }

  static Pod with(Pod pod, String claim) {
    return new PodBuilder(pod)
        .editSpec()
        .addNewVolume()
        .withName("data")
        .withNewPersistentVolumeClaim(claim, false)
        .endVolume()
        .endSpec()
        .build();
  }
}
