package kontiki.integration.tenants;

import io.fabric8.kubernetes.api.model.ClusterTrustBundleProjection;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCertificateProjection;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.certificates.v1.ClusterTrustBundle;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import kontiki.integration.tenants.NamespaceIsolationProperty.Snapshot;
import kontiki.node.kubelet.runtime.KubeletApiObjectLookup;
import kontiki.orchestrator.api.tree.JsonObject;

/** Gives the kubelet's planners the objects of a snapshot. */
record SnapshotObjectLookup(Snapshot snapshot, Node node) implements KubeletApiObjectLookup {
  private <T extends HasMetadata> Optional<T> find(Class<T> kind, String namespace, String name) {
    List<JsonObject> named =
        snapshot.all().stream()
            .filter(object ->
                namespace.equals(object.stringAt("metadata", "namespace"))
                    && name.equals(object.stringAt("metadata", "name")))
            .toList();
    return new Snapshot(named).of(kind).stream().findFirst();
  }

  @Override
  public void invalidate(String namespace) {}

  @Override
  public void retainFor(Supplier<List<Pod>> pods) {}

  @Override
  public List<ClusterTrustBundle> trustBundles(ClusterTrustBundleProjection source) {
    return List.of();
  }

  @Override
  public PodCredential podCertificate(Pod pod, String id, PodCertificateProjection source) {
    return new PodCredential("key", "chain");
  }

  @Override
  public Optional<ConfigMap> configMap(String namespace, String name) {
    return find(ConfigMap.class, namespace, name);
  }

  @Override
  public Optional<Secret> secret(String namespace, String name) {
    return find(Secret.class, namespace, name);
  }

  @Override
  public Optional<Node> node(String name) {
    return Optional.of(node);
  }

  @Override
  public Optional<PersistentVolume> volumeOf(String namespace, String claim) {
    return Optional.empty();
  }

  @Override
  public String runtimeHandler(String runtimeClass) {
    return runtimeClass;
  }

  @Override
  public List<Service> services(String namespace) {
    return List.of();
  }

  @Override
  public String serviceAccountToken(Pod pod, String audience, Long seconds) {
    return "token";
  }
}
