package kontiki.orchestrator.apiserver.authorization;

import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.cache.WatchCache;
import org.jspecify.annotations.Nullable;

/**
 * Determines which objects are related to a node: those bound to it and those that its pods
 * reference. Mirror pods are ignored because the node creates them itself. Thread-safe; only reads
 * caches.
 */
public record NodeObjectGraph(
    WatchCache pods,
    WatchCache claims,
    WatchCache volumes,
    WatchCache attachments,
    WatchCache slices,
    WatchCache certificateRequests) {
  private static final Pattern NODE_DISK_VOLUME = Pattern.compile("pvc-[0-9a-f-]{36}");

  /** The volume source fields that reference secrets a kubelet needs for mounting. */
  private static final List<String> SECRET_REF_FIELDS =
      List.of("secretRef", "nodeStageSecretRef", "nodePublishSecretRef", "nodeExpandSecretRef");

  /**
   * Returns whether a pod is on the node. Also true if the pod does not exist, so that the kubelet
   * can see it was deleted.
   */
  boolean hasPod(String node, String namespace, String name) {
    CachedObject pod = pods.getByName(namespace + "/" + name);
    return pod == null || node.equals(pod.fields().get("spec.nodeName"));
  }

  boolean hasPodIn(String node, String namespace) {
    return anyPod(node, namespace + "/", _ -> true);
  }

  boolean hasAttachment(String node, String name) {
    return isOnNode(node, attachments.getByName(name));
  }

  boolean hasSlice(String node, String name) {
    return isOnNode(node, slices.getByName(name));
  }

  boolean hasCertificateRequest(String node, String namespace, String name) {
    return isOnNode(node, certificateRequests.getByName(namespace + "/" + name));
  }

  private static boolean isOnNode(String node, @Nullable CachedObject object) {
    return object != null && node.equals(object.tree().stringAt("spec", "nodeName"));
  }

  /**
   * Returns whether a pod on the node references a namespaced object.
   *
   * @param resource a resource that {@link PodReferences#refersTo} supports
   */
  boolean isReferenced(String node, String resource, String namespace, String name) {
    return anyPod(node, namespace + "/", pod -> PodReferences.refersTo(pod, resource, name))
        || (resource.equals("secrets") && isVolumeSecret(node, namespace, name));
  }

  /** Returns whether a pod on the node uses a PVC that is bound to the PV. */
  boolean usesVolume(String node, String volume) {
    return anyVolume(node, volume::equals);
  }

  /**
   * Returns whether a PV is a directory on some node's disk, or has such a name and is gone. A node
   * that has a copy of the directory reads the PV to learn whether that copy is the volume. The
   * name has the UID of a PVC, which a node cannot guess.
   */
  boolean isNodeDiskVolume(String name) {
    CachedObject volume = volumes.getByName(name);
    return NODE_DISK_VOLUME.matcher(name).matches()
        && (volume == null
            || "node-disk.kontiki.io".equals(volume.tree().stringAt("spec", "csi", "driver")));
  }

  private boolean isVolumeSecret(String node, String namespace, String secret) {
    return anyVolume(
        node,
        name -> {
          CachedObject volume = volumes.getByName(name);
          return volume != null && referencesSecret(volume.tree(), namespace, secret);
        });
  }

  private boolean anyVolume(String node, Predicate<String> test) {
    return anyPod(
        node,
        "",
        pod -> {
          String namespace = pod.stringAt("metadata", "namespace");
          return PodReferences.pvcNames(pod).stream()
              .map(claim -> claims.getByName(namespace + "/" + claim))
              .filter(Objects::nonNull)
              .map(claim -> claim.tree().stringAt("spec", "volumeName"))
              .anyMatch(volume -> volume != null && test.test(volume));
        });
  }

  private static boolean referencesSecret(JsonObject volume, String namespace, String secret) {
    JsonObject spec = volume.ensureObject("spec");
    String claimNamespace = Objects.toString(spec.stringAt("claimRef", "namespace"), "");
    for (String plugin : spec.keys()) {
      JsonObject source = spec.object(plugin);
      if (source != null
          && SECRET_REF_FIELDS.stream()
              .map(source::object)
              .anyMatch(reference ->
                  reference != null
                      && secret.equals(reference.string("name", ""))
                      && namespace.equals(reference.string("namespace", claimNamespace)))) {
        return true;
      }
    }
    return false;
  }

  /**
   * @param keyPrefix the key prefix of the pods; empty for all namespaces
   */
  private boolean anyPod(String node, String keyPrefix, Predicate<JsonObject> test) {
    for (CachedObject pod : pods.snapshot(keyPrefix).objects()) {
      if (node.equals(pod.fields().get("spec.nodeName"))
          && !PodReferences.isMirror(pod.tree())
          && test.test(pod.tree())) {
        return true;
      }
    }
    return false;
  }
}
