package kontiki.node.proxy.policy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import kontiki.node.proxy.input.ProxySkippedObjectWarning;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.memory.MemoryApi;
import kontiki.orchestrator.client.memory.SteppingClock;
import org.junit.jupiter.api.Test;

class UnreadablePolicyTest {
  @Test
  void unreadablePolicyIsolatesNamespace() {
    SteppingClock clock = new SteppingClock();
    ApiClient client = new ApiClient(new MemoryApi(clock, new Random(1)));
    byte[] policy = "{\"metadata\":{\"name\":\"p\"},\"spec\":{\"ingress\":1}}".getBytes(UTF_8);
    client.send(
        ApiRequest.of(
            "POST",
            "/apis/networking.k8s.io/v1/namespaces/a/networkpolicies",
            "application/json",
            policy));
    Informer<NetworkPolicy> informer =
        new Informer<>(client.resource(NetworkPolicy.class), ListOptions.ALL, clock, new Random(1));
    informer.poll();

    List<ProxySkippedObjectWarning> problems = new ArrayList<>();
    NetworkPolicy enforced = NetworkPolicyEnforcer.enforced(informer.store(), problems).getFirst();

    assertThat(enforced.getMetadata().getNamespace()).isEqualTo("a");
    assertThat(enforced.getSpec().getPolicyTypes()).containsExactly("Ingress", "Egress");
    assertThat(enforced.getSpec().getIngress()).isEmpty();
    assertThat(problems).hasSize(1);
  }
}
