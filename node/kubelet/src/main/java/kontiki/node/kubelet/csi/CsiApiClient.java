package kontiki.node.kubelet.csi;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimCondition;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.SecretReference;
import io.fabric8.kubernetes.api.model.storage.CSIDriver;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachment;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import kontiki.node.csi.CsiException;
import kontiki.node.kubelet.runtime.KubeletApiObjectLookup;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ListOptions;

/**
 * Reads and updates the API objects for CSI drivers and volumes. Nothing is cached, because calls
 * happen only when a volume is added or changed. Thread-safe.
 *
 * @param objects the source of objects that pods reference
 */
record CsiApiClient(
    ApiClient client, KubeletApiObjectLookup objects, CsiAllocatableUpdater limits) {
  private static final Set<String> RESIZE_CONDITIONS =
      Set.of("Resizing", "FileSystemResizePending", "NodeResizeError");

  private static <T> T invoke(Supplier<T> call) throws IOException {
    try {
      return call.get();
    } catch (ApiException failure) {
      throw new IOException(failure.getMessage(), failure);
    }
  }

  CsiDriverPolicy rules(String driver) throws IOException {
    return CsiDriverPolicy.of(invoke(() -> client.resource(CSIDriver.class).find(driver)));
  }

  Optional<VolumeAttachment> attachment(String name) throws IOException {
    return invoke(() -> client.resource(VolumeAttachment.class).find(name));
  }

  Node node(String name) throws IOException {
    return invoke(() -> client.resource(Node.class).get(name));
  }

  /** Returns the UIDs of the pods that the API server has bound to a node. */
  Set<String> podUids(String node) throws IOException {
    return invoke(
            () -> client.resource(Pod.class).listAll(ListOptions.fields("spec.nodeName=" + node)))
        .items()
        .stream()
        .map(pod -> pod.getMetadata().getUid())
        .collect(Collectors.toSet());
  }

  void setVolumesInUse(String node, List<String> volumes) throws IOException {
    var _ =
        invoke(() ->
            client
                .resource(Node.class)
                .mergePatchStatus(node, Map.of("status", Map.of("volumesInUse", volumes))));
  }

  /** Returns the decoded data of a Secret, or an empty map if there is no reference. */
  Map<String, String> secret(Optional<SecretReference> reference) throws IOException {
    if (reference.isEmpty()) {
      return Map.of();
    }
    String namespace = reference.get().getNamespace();
    String name = reference.get().getName();
    return invoke(() -> objects.secret(namespace, name))
        .map(KubeletApiObjectLookup::decode)
        .orElseThrow(() -> new IOException("secret \"" + namespace + "/" + name + "\" not found"));
  }

  /** Returns whether the capacity in the PVC's status is less than the given size. */
  boolean needsExpansion(String namespace, String claim, long bytes) throws IOException {
    var status = claim(namespace, claim).getStatus();
    Quantity reported = status == null ? null : status.getCapacity().get("storage");
    return reported != null && Quantity.getAmountInBytes(reported).longValue() < bytes;
  }

  private PersistentVolumeClaim claim(String namespace, String name) throws IOException {
    return invoke(
        () -> client.resource(PersistentVolumeClaim.class).inNamespace(namespace).get(name));
  }

  /**
   * Records that the node starts to expand a PVC. Returns false if that has proved infeasible
   * (KEP-1790).
   */
  boolean beginExpansion(String namespace, String name) throws IOException {
    String state =
        claim(namespace, name)
            .getStatus()
            .getAllocatedResourceStatuses()
            .getOrDefault("storage", "");
    if (state.equals("NodeResizePending")) {
      patchStatus(
          namespace,
          name,
          Map.of("allocatedResourceStatuses", Map.of("storage", "NodeResizeInProgress")));
    }
    return !state.equals("NodeResizeInfeasible");
  }

  void markExpansionFailed(String namespace, String name, CsiException failure) throws IOException {
    var status =
        claim(namespace, name)
            .getStatus()
            .edit()
            .removeMatchingFromConditions(one -> one.getType().equals("NodeResizeError"))
            .addNewCondition()
            .withType("NodeResizeError")
            .withStatus("True")
            .withMessage("failed to expand pvc with " + failure.getMessage())
            .endCondition()
            .build();
    Map<String, Object> changed = new LinkedHashMap<>(Map.of("conditions", status.getConditions()));
    // An older resizer sets no state, and would never reset this one.
    if (failure.isInfeasible() && status.getAllocatedResourceStatuses().containsKey("storage")) {
      changed.put("allocatedResourceStatuses", Map.of("storage", "NodeResizeInfeasible"));
    }
    patchStatus(namespace, name, changed);
  }

  /** Records in the PVC's status that the file system has been expanded. */
  void markExpanded(String namespace, String name, String capacity) throws IOException {
    var status = claim(namespace, name).getStatus();
    List<PersistentVolumeClaimCondition> others =
        status.getConditions().stream()
            .filter(condition -> !RESIZE_CONDITIONS.contains(condition.getType()))
            .toList();
    Map<String, Object> changed = new LinkedHashMap<>();
    changed.put("capacity", Map.of("storage", capacity));
    changed.put("conditions", others);
    changed.put("allocatedResourceStatuses", null);
    patchStatus(namespace, name, changed);
  }

  private void patchStatus(String namespace, String name, Map<String, Object> changed)
      throws IOException {
    var _ =
        invoke(() ->
            client
                .resource(PersistentVolumeClaim.class)
                .inNamespace(namespace)
                .mergePatchStatus(name, Map.of("status", changed)));
  }
}
