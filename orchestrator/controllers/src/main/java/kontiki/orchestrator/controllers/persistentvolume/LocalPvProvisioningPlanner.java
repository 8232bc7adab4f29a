package kontiki.orchestrator.controllers.persistentvolume;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.objects.volume.Claims;
import kontiki.orchestrator.objects.volume.DataSource;
import kontiki.orchestrator.objects.volume.NodeDisk;
import kontiki.orchestrator.objects.volume.VolumeMatch;

/**
 * Decides which node-local PV to provision for a PVC, or why none can be. Pure.
 *
 * @param claims looks up a PVC by key
 * @param volumes looks up a PV by name
 */
record LocalPvProvisioningPlanner(
    Function<String, Optional<PersistentVolumeClaim>> claims,
    Function<String, Optional<PersistentVolume>> volumes) {
  sealed interface Outcome {}

  record Provision(PersistentVolume volume) implements Outcome {}

  record Reject(String message) implements Outcome {}

  /** The scheduler has to choose another node. */
  record Reschedule(String message) implements Outcome {}

  /**
   * Decides how to provision one PVC.
   *
   * @param node the node that the scheduler selected; empty if it selected none or the node was
   *     deleted
   */
  Outcome decide(PersistentVolumeClaim claim, StorageClass storageClass, Optional<Node> node) {
    String selected = Claims.annotation(claim.getMetadata(), Claims.SELECTED_NODE);
    if (node.isEmpty()) {
      return selected.isEmpty()
          ? new Reject(
              "a node-local volume is provisioned on its pod's node: the StorageClass needs"
                  + " volumeBindingMode WaitForFirstConsumer")
          : new Reschedule("the selected node \"" + selected + "\" no longer exists");
    }
    Optional<String> problem = validate(claim).or(() -> validate(storageClass));
    if (problem.isPresent()) {
      return new Reject(problem.get());
    }
    PersistentVolume volume = buildVolume(claim, storageClass, node.get());
    return DataSource.of(claim)
        .map(source ->
            isDeletedVolume(source, claim)
                ? planRestore(source, volume)
                : planClone(claim, source, volume, node.get()))
        .orElseGet(() -> new Provision(volume));
  }

  private static Optional<String> validate(PersistentVolumeClaim claim) {
    if ("Block".equals(claim.getSpec().getVolumeMode())) {
      return Optional.of("node-local volumes are directories and cannot be used as a block device");
    }
    if (claim.getSpec().getSelector() != null) {
      return Optional.of(
          "spec.selector is not supported for dynamic provisioning: create the PVC without it, or"
              + " create a PersistentVolume with these labels");
    }
    return DataSource.of(claim)
        .filter(source -> !source.isPvcInSameNamespace(claim) && !isDeletedVolume(source, claim))
        .map(source ->
            "a node-local volume cannot be populated from the %s %s/%s: use a PVC in the same namespace, or the StorageClass of a CSI driver"
                .formatted(source.kind(), source.namespace(), source.name()));
  }

  private static Optional<String> validate(StorageClass storageClass) {
    String name = storageClass.getMetadata().getName();
    for (var each : new TreeMap<>(parameters(storageClass)).entrySet()) {
      if (!each.getKey().equals(NodeDisk.MODE)) {
        return Optional.of(
            "StorageClass \"%s\" has the unknown parameter \"%s\": recreate it with no parameter other than \"%s\""
                .formatted(name, each.getKey(), NodeDisk.MODE));
      }
      if (!NodeDisk.isMode(each.getValue())) {
        return Optional.of(
            "StorageClass \"%s\" has the invalid mode \"%s\": recreate it with an octal mode such as \"0770\""
                .formatted(name, each.getValue()));
      }
    }
    return Optional.empty();
  }

  private static Map<String, String> parameters(StorageClass storageClass) {
    return Objects.requireNonNullElse(storageClass.getParameters(), Map.of());
  }

  private static boolean isDeletedVolume(DataSource source, PersistentVolumeClaim claim) {
    return source.group().equals(NodeDisk.DRIVER)
        && source.kind().equals(NodeDisk.DELETED_VOLUME)
        && source.namespace().equals(claim.getMetadata().getNamespace());
  }

  /**
   * With {@link NodeDisk#HAS_DATA}, no pod gets an empty directory even if the PV is bound early.
   */
  private static Outcome planRestore(DataSource source, PersistentVolume empty) {
    if (!NodeDisk.isHandle(source.name())) {
      return new Reject(
          "\"%s\" is not the name of a deleted volume: see 'kontiki ctl claims --deleted'"
              .formatted(source.name()));
    }
    return new Provision(
        new PersistentVolumeBuilder(empty)
            .editMetadata()
            .addToAnnotations(NodeDisk.RESTORE_OF, source.name())
            .addToAnnotations(NodeDisk.HAS_DATA, "true")
            .endMetadata()
            .build());
  }

  private Outcome planClone(
      PersistentVolumeClaim claim, DataSource source, PersistentVolume empty, Node node) {
    String prefix = "the source PVC \"" + source.name() + "\" ";
    Optional<PersistentVolume> found =
        claims
            .apply(Store.key(source.namespace(), source.name()))
            .filter(each -> Claims.isBound(each) && !each.isMarkedForDeletion())
            .flatMap(each ->
                volumes
                    .apply(Claims.volumeName(each))
                    .filter(sourceVolume -> VolumeMatch.isFor(sourceVolume, each)));
    if (found.isEmpty()) {
      return new Reject(prefix + "does not exist, is not bound, or is being deleted");
    }
    Optional<String> handle = NodeDisk.handle(found.get());
    if (handle.isEmpty()) {
      return new Reject(
          prefix + "is not a node-local volume: use the same StorageClass as the source");
    }
    var capacity = found.get().getSpec().getCapacity();
    if (Claims.storage(capacity) > Claims.bytes(claim)) {
      return new Reject(prefix + "is larger: request at least " + capacity.get("storage"));
    }
    if (!VolumeMatch.matchesNodeAffinity(found.get(), node)) {
      return new Reschedule(prefix + "is not on node \"" + node.getMetadata().getName() + "\"");
    }
    return new Provision(
        new PersistentVolumeBuilder(empty)
            .editMetadata()
            .addToAnnotations(NodeDisk.COPY_OF, handle.get())
            .endMetadata()
            .build());
  }

  private static PersistentVolume buildVolume(
      PersistentVolumeClaim claim, StorageClass storageClass, Node node) {
    String name = NodeDisk.handle(claim);
    PersistentVolume volume =
        new PersistentVolumeBuilder()
            .withNewMetadata()
            .withName(name)
            .addToAnnotations(PersistentVolumeController.PROVISIONED_BY, NodeDisk.DRIVER)
            .withFinalizers(NodeDiskStep.FINALIZER)
            .endMetadata()
            .withNewSpec()
            .withCapacity(claim.getSpec().getResources().getRequests())
            .withAccessModes(claim.getSpec().getAccessModes())
            .withVolumeMode("Filesystem")
            .withStorageClassName(storageClass.getMetadata().getName())
            .withVolumeAttributesClassName(
                Optional.ofNullable(claim.getSpec().getVolumeAttributesClassName())
                    .filter(attributes -> !attributes.isEmpty())
                    .orElse(null))
            .withPersistentVolumeReclaimPolicy(storageClass.getReclaimPolicy())
            .withClaimRef(VolumeMatch.reference(claim))
            .withNewCsi()
            .withDriver(NodeDisk.DRIVER)
            .withVolumeHandle(name)
            .withVolumeAttributes(parameters(storageClass))
            .endCsi()
            .endSpec()
            .build();
    return NodeDisk.onNode(volume, node);
  }
}
