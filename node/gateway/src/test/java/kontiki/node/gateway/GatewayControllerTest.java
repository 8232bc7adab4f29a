package kontiki.node.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.ConfigMap;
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
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import kontiki.node.gateway.gatewayapi.GatewayApiTranslator;
import kontiki.node.gateway.objects.ClusterInternalDestinations;
import kontiki.node.gateway.route.RoutingDecision;
import kontiki.node.gateway.route.RoutingRequestAttributes;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.memory.MemoryApi;
import org.junit.jupiter.api.Test;

class GatewayControllerTest {
  private final ApiClient api = new ApiClient(new MemoryApi(InstantSource.system(), new Random(1)));

  private <T extends HasMetadata> void create(Class<T> type, String json) {
    api.resource(type)
        .create(Json.read(json.replace('\'', '"').getBytes(StandardCharsets.UTF_8), type));
  }

  @Test
  void publishesTheAddressOfAnIngressOnlyOnceItsRoutesAreInUse() throws InterruptedException {
    create(
        IngressClass.class,
        "{'metadata': {'name': 'k'}, 'spec': {'controller': 'kontiki.io/gateway'}}");
    var request = RoutingRequestAttributes.of(false, "GET", "a.test", "/", _ -> Optional.empty());
    BlockingQueue<RoutingDecision> decisions = new LinkedBlockingQueue<>();
    try (GatewayController controller = start(List.of("192.0.2.1"));
        Informer<Ingress> ingresses = Informer.of(api.resource(Ingress.class))) {
      ingresses
          .handler(
              ResourceHandler.each((Ingress ingress) -> {
                if (ingress.getStatus() != null && ingress.getStatus().getLoadBalancer() != null) {
                  decisions.add(controller.router().decide(request, "/", 0));
                }
              }))
          .start();
      create(
          Ingress.class,
          "{'metadata': {'namespace': 'default', 'name': 'web'}, 'spec': {'ingressClassName': 'k',"
              + " 'defaultBackend': {'service': {'name': 'missing', 'port': {'number': 80}}}}}");
      assertThat(decisions.take())
          .isInstanceOfSatisfying(
              RoutingDecision.Reject.class, reject -> assertThat(reject.status()).isEqualTo(503));
    }
  }

  @Test
  void blocksAClassWhileTheConfigMapOfIngressNginxHasARestriction() throws InterruptedException {
    create(
        IngressClass.class,
        "{'metadata': {'name': 'nginx', 'annotations': {'kontiki.io/serve': 'true'}}, 'spec':"
            + " {'controller': 'k8s.io/ingress-nginx'}}");
    create(
        Ingress.class,
        "{'metadata': {'namespace': 'default', 'name': 'web', 'annotations':"
            + " {'nginx.ingress.kubernetes.io/app-root': '/app'}}, 'spec': {'ingressClassName':"
            + " 'nginx', 'rules': [{'http': {'paths': [{'path': '/', 'pathType': 'Prefix',"
            + " 'backend': {'service': {'name': 'web', 'port': {'number': 80}}}}]}}]}}");
    String map =
        "{'metadata': {'namespace': 'ingress-nginx', 'name': '%s', 'labels':"
            + " {'app.kubernetes.io/name': 'ingress-nginx'}}, 'data': {%s}}";
    create(ConfigMap.class, map.formatted("empty", ""));
    var request = RoutingRequestAttributes.of(false, "GET", "a.test", "/", _ -> Optional.empty());
    try (GatewayController controller = start(List.of())) {
      assertThat(controller.router().decide(request, "/", 0))
          .isInstanceOf(RoutingDecision.Redirect.class);
      create(ConfigMap.class, map.formatted("settings", "'block-cidrs': '192.0.2.0/24'"));
      await()
          .atMost(Duration.ofSeconds(30))
          .until(() ->
              controller.router().decide(request, "/", 0) instanceof RoutingDecision.Reject reject
                  && reject.status() == 503);
    }
  }

  private GatewayController start(List<String> addresses) throws InterruptedException {
    GatewayController controller =
        new GatewayController(
            api,
            new GatewayApiTranslator.AddressConfig(80, 443, addresses, false),
            Optional.empty(),
            ClusterInternalDestinations.CLOSED,
            InstantSource.system());
    controller.start();
    assertThat(controller.awaitSync(Duration.ofSeconds(30))).isTrue();
    return controller;
  }

  @Test
  void recordsEachProblemOnTheObjectThatHasIt() throws InterruptedException {
    create(
        IngressClass.class,
        "{'metadata': {'name': 'k', 'annotations':"
            + " {'nginx.ingress.kubernetes.io/proxy-read-timeout': 'x'}}, 'spec': {'controller':"
            + " 'kontiki.io/gateway'}}");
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
    try (GatewayController _ = start(List.of())) {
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
