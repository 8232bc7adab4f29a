package kontiki.node.gateway.gatewayapi;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.memory.MemoryApi;
import kontiki.orchestrator.client.memory.SteppingClock;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.SelfSignedCertificates;
import org.junit.jupiter.api.Test;

class GatewayCaBundlePollerTest {
  private final SteppingClock clock = new SteppingClock();
  private final MemoryApi server = new MemoryApi(clock, new Random(1));
  private final ApiClient api = new ApiClient(server);
  private final Resource<ConfigMap> maps = api.resource(ConfigMap.class).inNamespace("default");
  private final AtomicInteger changes = new AtomicInteger();
  private final GatewayCaBundlePoller cas =
      new GatewayCaBundlePoller(api, clock, changes::incrementAndGet);
  private final String pem =
      SelfSignedCertificates.generate(CertificateSet.API_SERVER, List.of("a.test"), clock.instant())
          .certificates();

  private void create(String name, String text) {
    maps.create(
        new ConfigMapBuilder()
            .withNewMetadata()
            .withName(name)
            .endMetadata()
            .addToData("ca.crt", text)
            .build());
  }

  @Test
  void keepsOnlyValidCertificatesWithinSizeLimit() {
    create("good", pem);
    create("broken", "-----BEGIN CERTIFICATE-----END CERTIFICATE-----");
    create("large", pem + "\n".repeat(GatewayCaBundlePoller.MAX_BYTES));
    cas.track(
        Set.of(
            "default/good",
            "default/broken",
            "default/large",
            "default/missing",
            "default/good?x"));
    assertThat(cas.certificates()).isEqualTo(Map.of("default/good", pem));
    assertThat(cas.problems())
        .map(one -> one.object().getMetadata().getName())
        .containsExactlyInAnyOrder("broken", "large");
  }

  @Test
  void keepsCasDuringOutageButNotAfterDeletion() throws InterruptedException {
    create("ca", pem);
    assertThat(cas.track(Set.of("default/ca"))).isTrue();
    maps.delete("ca", DeleteOptions.DEFAULT);
    server.faults((method, path) -> MemoryApi.Fault.FORBIDDEN);
    clock.advance(Duration.ofSeconds(10));
    assertThat(cas.step()).isTrue();
    assertThat(cas.certificates()).containsKey("default/ca");

    server.faults(MemoryApi.Faults.NONE);
    clock.advance(Duration.ofSeconds(10));
    assertThat(cas.step()).isTrue();
    assertThat(cas.certificates()).isEmpty();
    assertThat(changes).hasValue(1);
  }
}
