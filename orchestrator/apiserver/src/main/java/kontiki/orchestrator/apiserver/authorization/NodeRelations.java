package kontiki.orchestrator.apiserver.authorization;

import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.cache.WatchCache;
import org.jspecify.annotations.Nullable;

/**
 * Determines which objects are related to a node: those bound to it and those that its pods
 * reference. Mirror pods are ignored because the node creates them itself. Thread-safe; only reads
 * caches.
 */
public final class NodeRelations {
  /** The volume source fields that reference secrets a kubelet needs for mounting. */
  private static final List<String> SECRETS =
      List.of("secretRef", "nodeStageSecretRef", "nodePublishSecretRef", "nodeExpandSecretRef");

  private final Caches caches;

  /** The caches that the lookups read. */
  public record Caches(
      WatchCache pods,
      WatchCache claims,
      WatchCache volumes,
      WatchCache attachments,
      WatchCache slices) {}

  public NodeRelations(Caches caches) {
    this.caches = caches;
  }

  /**
   * Returns whether a pod is on the node. Also true if the pod does not exist, so that the kubelet
   * can see it was deleted.
   */
  boolean hasPod(String node, String namespace, String name) {
    CachedObject pod = caches.pods().named(namespace + "/" + name);
    return pod == null || node.equals(pod.fields().get("spec.nodeName"));
  }

  boolean hasAttachment(String node, String name) {
    return isOf(node, caches.attachments().named(name));
  }

  boolean hasSlice(String node, String name) {
    return isOf(node, caches.slices().named(name));
  }

  private static boolean isOf(String node, @Nullable CachedObject object) {
    return object != null && node.equals(object.tree().stringAt("spec", "nodeName"));
  }

  /**
   * Returns whether a pod on the node references a namespaced object.
   *
   * @param resource a resource that {@link PodReferences#refersTo} supports
   */
  boolean needs(String node, String resource, String namespace, String name) {
    return anyPod(node, namespace + "/", pod -> PodReferences.refersTo(pod, resource, name))
        || (resource.equals("secrets") && needsForVolume(node, namespace, name));
  }

  /** Returns whether a pod on the node uses a PVC that is bound to the PV. */
  boolean needsVolume(String node, String volume) {
    return anyVolume(node, volume::equals);
  }

  private boolean needsForVolume(String node, String namespace, String secret) {
    return anyVolume(
        node,
        name -> {
          CachedObject volume = caches.volumes().named(name);
          return volume != null && namesSecret(volume.tree(), namespace, secret);
        });
  }

  private boolean anyVolume(String node, Predicate<String> test) {
    return anyPod(
        node,
        "",
        pod -> {
          String namespace = pod.stringAt("metadata", "namespace");
          return PodReferences.claims(pod).stream()
              .map(claim -> caches.claims().named(namespace + "/" + claim))
              .filter(Objects::nonNull)
              .map(claim -> claim.tree().stringAt("spec", "volumeName"))
              .anyMatch(volume -> volume != null && test.test(volume));
        });
  }

  private static boolean namesSecret(JsonObject volume, String namespace, String secret) {
    JsonObject spec = volume.ensureObject("spec");
    String claimant = Objects.toString(spec.stringAt("claimRef", "namespace"), "");
    for (String plugin : spec.keys()) {
      JsonObject source = spec.object(plugin);
      if (source != null
          && SECRETS.stream()
              .map(source::object)
              .anyMatch(reference ->
                  reference != null
                      && secret.equals(reference.string("name", ""))
                      && namespace.equals(reference.string("namespace", claimant)))) {
        return true;
      }
    }
    return false;
  }

  /**
   * @param below the key prefix of the pods; empty for all namespaces
   */
  private boolean anyPod(String node, String below, Predicate<JsonObject> test) {
    for (CachedObject pod : caches.pods().snapshot(below).objects()) {
      if (node.equals(pod.fields().get("spec.nodeName"))
          && !PodReferences.isMirror(pod.tree())
          && test.test(pod.tree())) {
        return true;
      }
    }
    return false;
  }
}
