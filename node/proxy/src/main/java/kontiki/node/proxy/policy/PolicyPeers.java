package kontiki.node.proxy.policy;

import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.networking.v1.IPBlock;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPeer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.client.LabelSelectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds the pods that a peer in a policy means. Pure.
 *
 * @param namespaces the labels of each
 */
record PolicyPeers(List<PolicyPod> pods, Map<String, Map<String, String>> namespaces) {
  /** Those that a peer chooses whose policy is in this namespace. */
  Stream<PolicyPod> chosen(NetworkPolicyPeer peer, String namespace) {
    if (peer.getIpBlock() != null) {
      return pods.stream().filter(pod -> has(peer.getIpBlock(), pod.address()));
    }
    return pods.stream()
        .filter(pod ->
            peer.getNamespaceSelector() == null
                ? pod.namespace().equals(namespace)
                : LabelSelectors.matches(
                    peer.getNamespaceSelector(),
                    namespaces.getOrDefault(pod.namespace(), Map.of())))
        .filter(pod -> isChosen(peer.getPodSelector(), pod.labels()));
  }

  private static boolean has(IPBlock block, String address) {
    String alone = address + "/" + IpFamily.of(address).bits();
    List<String> except = Objects.requireNonNullElse(block.getExcept(), List.of());
    return IpAddresses.isCidr(block.getCidr())
        && IpAddresses.isWithin(alone, block.getCidr())
        && except.stream()
            .allMatch(range -> IpAddresses.isCidr(range) && !IpAddresses.isWithin(alone, range));
  }

  static boolean isChosen(@Nullable LabelSelector selector, Map<String, String> labels) {
    return selector == null || LabelSelectors.matches(selector, labels);
  }

  /** The same text for peers that choose the same, whatever there is. */
  static String identity(NetworkPolicyPeer peer, String namespace) {
    return "%s/%s/%s/%s"
        .formatted(
            peer.getNamespaceSelector() == null ? namespace : "",
            peer.getNamespaceSelector(),
            peer.getPodSelector(),
            peer.getIpBlock());
  }
}
