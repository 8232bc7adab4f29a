package kontiki.node.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.networking.v1.Ingress;
import io.fabric8.kubernetes.api.model.networking.v1.IngressClass;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import kontiki.node.gateway.gatewayapi.GatewayApiTranslator;
import kontiki.node.gateway.objects.ClusterInternalDestinations;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.memory.MemoryApi;
import org.junit.jupiter.api.Test;

class GatewayControllerTest {
  private final ApiClient api = new ApiClient(new MemoryApi(InstantSource.system(), new Random(1)));

  private <T extends HasMetadata> void create(Class<T> type, String json) {
    api.resource(type)
        .create(Json.read(json.replace('\'', '"').getBytes(StandardCharsets.UTF_8), type));
  }

  @Test
  void recordsEachProblemOnTheObjectThatHasIt() throws InterruptedException {
    create(
        IngressClass.class,
        "{'metadata': {'name': 'k', 'annotations': {'nginx.ingress.kubernetes.io/limit-rps': 'x'}},"
            + " 'spec': {'controller': 'kontiki.io/gateway'}}");
    String metadata = "'namespace': 'default', 'name': 'web'";
    create(
        Service.class,
        "{'metadata': {%s, 'annotations': {'kontiki.io/allowed-namespaces': 'a b'}}, 'spec': {}}"
            .formatted(metadata));
    create(Secret.class, "{'metadata': {%s}, 'type': 'kubernetes.io/tls'}".formatted(metadata));
    create(
        Ingress.class,
        "{'metadata': {%s}, 'spec': {'ingressClassName': 'k', 'tls': [{'secretName': 'web'}]}}"
            .formatted(metadata));
    try (GatewayController controller =
        new GatewayController(
            api,
            new GatewayApiTranslator.AddressConfig(80, 443, List.of(), false),
            Optional.empty(),
            ClusterInternalDestinations.CLOSED,
            InstantSource.system())) {
      controller.start();
      assertThat(controller.awaitSync(Duration.ofSeconds(30))).isTrue();
      await()
          .atMost(Duration.ofSeconds(30))
          .untilAsserted(() ->
              assertThat(api.resource(Event.class).list(ListOptions.ALL).items())
                  .map(event -> event.getInvolvedObject().getKind() + " " + event.getReason())
                  .containsExactlyInAnyOrder(
                      "IngressClass AnnotationIgnored",
                      "Ingress AnnotationIgnored",
                      "Ingress InvalidCertificate",
                      "Secret InvalidCertificate",
                      "Service AnnotationIgnored"));
    }
  }
}
