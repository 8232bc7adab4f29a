package kontiki.node.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Node;
import java.nio.charset.StandardCharsets;
import kontiki.node.proxy.network.WireGuardKeys;
import kontiki.orchestrator.client.Json;
import org.junit.jupiter.api.Test;

class ProxyNodeTrimmerTest {
  private static final String NODE =
      """
      {"metadata": {"name": "n1", "uid": "u", "creationTimestamp": "2026-01-01T00:00:00Z",
         "labels": {"topology.kubernetes.io/zone": "a", "unused": "x",
           "node.kubernetes.io/exclude-from-external-load-balancers": ""},
         "annotations": {"%s": "key", "kontiki.io/external-ip-namespaces": "web", "unused": "x"}},
       "spec": {"podCIDRs": ["10.244.1.0/24"]},
       "status": {"images": [{"names": ["unused"]}],
         "addresses": [{"type": "InternalIP", "address": "10.0.0.1"}],
         "conditions": [{"type": "unused", "status": "True"}, {"type": "Ready", "status": "Unknown"},
           {"type": "NetworkUnavailable", "status": "True", "reason": "NetworkPoliciesFailed"}]}}
      """
          .formatted(WireGuardKeys.ANNOTATION);

  @Test
  void keepsOnlyWhatTheProxyReads() {
    Node node = Json.read(NODE.getBytes(StandardCharsets.UTF_8), Node.class);
    Node trimmed = ProxyNodeTrimmer.trim(node);
    assertThat(NodeNetworkConflictResolver.claims(trimmed))
        .isEqualTo(NodeNetworkConflictResolver.claims(node));
    assertThat(ProxyObjectReader.zone(trimmed)).isEqualTo("a");
    assertThat(ProxyExternalIpValidator.allowedNamespaces(trimmed)).isEqualTo("web");
    assertThat(Json.text(trimmed))
        .contains("\"kind\":\"Node\"", "2026-01-01", "exclude-from", "NetworkPoliciesFailed")
        .doesNotContain("unused");
    assertThat(node).isEqualTo(Json.read(NODE.getBytes(StandardCharsets.UTF_8), Node.class));
  }
}
