package kontiki.node.proxy.policy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchIOException;

import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyBuilder;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.ApiTransport;
import kontiki.orchestrator.client.memory.MemoryApi;
import org.awaitility.Awaitility;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A slow list is not a failure, which would taint the node. A list that is rejected is one. */
class PolicyCacheLoadingTest {
  private final MemoryApi server = new MemoryApi(InstantSource.system(), new Random(1));
  private final CountDownLatch responds = new CountDownLatch(1);

  private ApiTransport delaying(String resource) {
    return new ApiTransport() {
      @Override
      public String server() {
        return server.server();
      }

      @Override
      public Answer send(ApiRequest request) throws IOException {
        try {
          if (request.path().contains(resource)) {
            responds.await();
          }
        } catch (InterruptedException closed) {
          Thread.currentThread().interrupt();
          throw new InterruptedIOException();
        }
        return server.send(request);
      }

      @Override
      public void close() {
        server.close();
      }
    };
  }

  private static IOException failureOf(NetworkPolicyEnforcer enforcer) {
    PolicyEnforcementScope scope = PolicyEnforcementScope.of(Optional.empty());
    return catchIOException(() -> enforcer.apply(List.of("10.244.1.0/24"), scope, List.of()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"/pods", "/networkpolicies"})
  void slowListIsNotFailure(String resource) {
    new ApiClient(server)
        .resource(NetworkPolicy.class)
        .create(
            new NetworkPolicyBuilder()
                .withNewMetadata()
                .withNamespace("default")
                .withName("closed")
                .endMetadata()
                .withNewSpec()
                .endSpec()
                .build());
    try (ApiClient api = new ApiClient(delaying(resource));
        NetworkPolicyEnforcer enforcer =
            new NetworkPolicyEnforcer(
                api, List.of("false"), "n1", "", PolicyTableBuilder.FilterHook.FORWARD, () -> {})) {
      assertThat(failureOf(enforcer))
          .isInstanceOf(NetworkPolicyEnforcer.CacheLoadingException.class);

      server.faults(
          (_, path) -> path.contains(resource) ? MemoryApi.Fault.FORBIDDEN : MemoryApi.Fault.NONE);
      responds.countDown();
      Awaitility.await()
          .untilAsserted(
              () -> assertThat(failureOf(enforcer)).isExactlyInstanceOf(IOException.class));
    }
  }
}
