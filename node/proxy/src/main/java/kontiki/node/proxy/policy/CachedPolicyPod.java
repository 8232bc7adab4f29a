package kontiki.node.proxy.policy;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.objects.network.PolicyPeerIndex.IndexedPod;
import kontiki.orchestrator.objects.network.PolicyPod;

/**
 * Takes the place of a pod in the informer for policies. Every node caches all pods, so it has no
 * spec or status, but only what policies need, already parsed. Must not be modified.
 */
final class CachedPolicyPod extends Pod {
  private static final long serialVersionUID = 1;

  private final transient List<IndexedPod> addresses;

  private CachedPolicyPod(Pod pod) {
    ObjectMeta metadata = new ObjectMeta();
    metadata.setNamespace(pod.getMetadata().getNamespace());
    metadata.setName(pod.getMetadata().getName());
    metadata.setUid(pod.getMetadata().getUid());
    metadata.setResourceVersion(pod.getMetadata().getResourceVersion());
    metadata.setLabels(Map.of());
    metadata.setAnnotations(Map.of());
    metadata.setAdditionalProperties(Map.of());
    setMetadata(metadata);
    setAdditionalProperties(Map.of());
    addresses =
        List.copyOf(
            Stream.of(IpFamily.values())
                .flatMap(family -> PolicyPod.of(pod, family).stream())
                .map(IndexedPod::of)
                .toList());
  }

  static CachedPolicyPod of(Pod pod) {
    return pod instanceof CachedPolicyPod cached ? cached : new CachedPolicyPod(pod);
  }

  /** Returns one entry per IP family. As a getter, it is counted in the informer's budget. */
  public List<PolicyPod> getPolicyPods() {
    return addresses.stream().map(IndexedPod::pod).toList();
  }

  Stream<IndexedPod> in(IpFamily family) {
    return addresses.stream().filter(one -> IpFamily.of(one.pod().address()) == family);
  }
}
