package kontiki.node.gateway.gatewayapi;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.gatewayapi.v1.Gateway;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.GatewayBuilder;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.GatewayStatus;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.GatewayStatusBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.memory.MemoryApi;
import kontiki.orchestrator.client.memory.SteppingClock;
import org.junit.jupiter.api.Test;

class GatewayApiStatusWriterTest {
  private final SteppingClock clock = new SteppingClock();
  private final MemoryApi server = new MemoryApi(clock, new Random(1));
  private final ApiClient api = new ApiClient(server);
  private final Resource<Gateway> gateways = api.resource(Gateway.class).inNamespace("default");
  private final GatewayApiStatusWriter writer = new GatewayApiStatusWriter(api, clock);

  private Gateway create(String name) {
    return gateways.create(
        new GatewayBuilder().withNewMetadata().withName(name).endMetadata().build());
  }

  private static GatewayStatus withAddress() {
    return new GatewayStatusBuilder().addNewAddress("IPAddress", "10.200.0.11").build();
  }

  private void work() throws InterruptedException {
    while (writer.step()) {
      // Runs until no work is due.
    }
  }

  @Test
  void failedWriteIsRetriedAndDoesNotBlockOthers() throws InterruptedException {
    List<TranslationResult.Status> statuses =
        List.of(
            new TranslationResult.Status(create("bad"), withAddress()),
            new TranslationResult.Status(create("good"), withAddress()));
    server.faults((method, path) ->
        path.contains("/bad/status") ? MemoryApi.Fault.FORBIDDEN : MemoryApi.Fault.NONE);
    writer.write(statuses);
    work();
    assertThat(gateways.get("good").getStatus()).isEqualTo(withAddress());
    assertThat(gateways.get("bad").getStatus()).isNull();

    server.faults(MemoryApi.Faults.NONE);
    clock.advance(Duration.ofMinutes(1));
    work();
    assertThat(gateways.get("bad").getStatus()).isEqualTo(withAddress());
  }

  @Test
  void removesStaleAddress() throws InterruptedException {
    writer.write(List.of(new TranslationResult.Status(create("g"), withAddress())));
    work();
    assertThat(gateways.get("g").getStatus().getAddresses()).hasSize(1);
    writer.write(List.of(new TranslationResult.Status(gateways.get("g"), new GatewayStatus())));
    work();
    assertThat(gateways.get("g").getStatus().getAddresses()).isEmpty();
  }
}
