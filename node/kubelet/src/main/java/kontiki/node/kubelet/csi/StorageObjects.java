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
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import kontiki.node.kubelet.runtime.ClusterObjects;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ListOptions;

/**
 * Reads and updates the API objects for CSI drivers and volumes. Nothing is cached, because calls
 * happen only when a volume is added or changed. Thread-safe.
 *
 * @param objects the source of objects that pods reference
 */
record StorageObjects(ApiClient client, ClusterObjects objects) {
  private static final Set<String> RESIZING = Set.of("Resizing", "FileSystemResizePending");

  private interface Call<T> {
    T make();
  }

  private static <T> T ask(Call<T> call) throws IOException {
    try {
      return call.make();
    } catch (ApiException refused) {
      throw new IOException(refused.getMessage(), refused);
    }
  }

  Rules rules(String driver) throws IOException {
    return Rules.of(ask(() -> client.resource(CSIDriver.class).find(driver)));
  }

  Optional<VolumeAttachment> attachment(String name) throws IOException {
    return ask(() -> client.resource(VolumeAttachment.class).find(name));
  }

  Node node(String name) throws IOException {
    return ask(() -> client.resource(Node.class).get(name));
  }

  /** Returns the UIDs of the pods that the API server has bound to a node. */
  Set<String> pods(String node) throws IOException {
    return ask(
            () -> client.resource(Pod.class).listAll(ListOptions.fields("spec.nodeName=" + node)))
        .items()
        .stream()
        .map(pod -> pod.getMetadata().getUid())
        .collect(Collectors.toSet());
  }

  void inUse(String node, List<String> volumes) throws IOException {
    var _ =
        ask(() ->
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
    var secret =
        ask(() -> objects.secret(namespace, name))
            .orElseThrow(
                () -> new IOException("secret \"" + namespace + "/" + name + "\" not found"));
    Map<String, String> texts = new HashMap<>();
    Objects.requireNonNullElse(secret.getData(), Map.<String, String>of())
        .forEach((key, base64) ->
            texts.put(key, new String(Base64.getDecoder().decode(base64), StandardCharsets.UTF_8)));
    return texts;
  }

  /** Returns whether the capacity in the PVC's status is less than the given size. */
  boolean isToGrow(String namespace, String claim, long bytes) throws IOException {
    var status = claim(namespace, claim).getStatus();
    Quantity told =
        status == null || status.getCapacity() == null ? null : status.getCapacity().get("storage");
    return told != null && Quantity.getAmountInBytes(told).longValue() < bytes;
  }

  private PersistentVolumeClaim claim(String namespace, String name) throws IOException {
    return ask(() -> client.resource(PersistentVolumeClaim.class).inNamespace(namespace).get(name));
  }

  /** Records in the PVC's status that the file system has been expanded. */
  void grown(String namespace, String name, String capacity) throws IOException {
    var status = claim(namespace, name).getStatus();
    List<PersistentVolumeClaimCondition> others =
        Objects.requireNonNullElse(
                status.getConditions(), List.<PersistentVolumeClaimCondition>of())
            .stream()
            .filter(condition -> !RESIZING.contains(condition.getType()))
            .toList();
    Map<String, Object> changed = new LinkedHashMap<>();
    changed.put("capacity", Map.of("storage", capacity));
    changed.put("conditions", others);
    changed.put("allocatedResourceStatuses", null);
    var _ =
        ask(() ->
            client
                .resource(PersistentVolumeClaim.class)
                .inNamespace(namespace)
                .mergePatchStatus(name, Map.of("status", changed)));
  }
}
