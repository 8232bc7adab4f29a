package kontiki.node.proxy.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import java.nio.charset.StandardCharsets;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.objects.network.PolicyPeerIndex.IndexedPod;
import kontiki.orchestrator.objects.network.PolicyPod;
import org.junit.jupiter.api.Test;

class CachedPolicyPodTest {
  private final Pod pod =
      Json.read(
          """
          {"metadata": {"namespace": "shop", "name": "web", "labels": {"app": "storefront"},
             "annotations": {"unused": "x"}},
           "spec": {"nodeName": "n1", "containers": [
             {"name": "unused", "ports": [{"name": "metrics", "containerPort": 9090}]}]},
           "status": {"message": "unused", "podIPs": [{"ip": "10.244.1.2"}, {"ip": "fd00::2"}]}}
          """
              .getBytes(StandardCharsets.UTF_8),
          Pod.class);

  @Test
  void hasThePodInEachFamily() {
    for (IpFamily family : IpFamily.values()) {
      assertThat(CachedPolicyPod.of(pod).in(family).map(IndexedPod::pod))
          .containsExactly(PolicyPod.of(pod, family).orElseThrow());
    }
  }

  @Test
  void budgetSeesWhatIsKept() {
    assertThat(Json.text(CachedPolicyPod.of(pod)))
        .contains("storefront", "metrics")
        .doesNotContain("unused");
  }
}
