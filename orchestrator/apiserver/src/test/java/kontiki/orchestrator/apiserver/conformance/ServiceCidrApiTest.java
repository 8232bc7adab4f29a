package kontiki.orchestrator.apiserver.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The ServiceCIDR and IPAddress APIs. */
@ExtendWith(ApiServerExtension.class)
class ServiceCidrApiTest {
  private static final String RANGES = "/apis/networking.k8s.io/v1/servicecidrs";
  private static final String ADDRESSES = "/apis/networking.k8s.io/v1/ipaddresses";
  private static final String SERVICE =
      "{'metadata':{'name':'%s'},'spec':{'clusterIP':'10.77.0.5','ports':[{'port':80}]}}";

  private static JsonObject condition(JsonObject range) {
    return range.ensureObject("status").objects("conditions").getFirst();
  }

  @Test
  void defaultServiceCidrIsReady(ApiFixture api) throws Exception {
    JsonObject range = api.get(RANGES + "/kubernetes");
    assertThat(range.objectAt("spec").strings("cidrs")).containsExactly("10.96.0.0/16");
    assertThat(condition(range).string("type")).isEqualTo("Ready");
    assertThat(condition(range).string("status")).isEqualTo("True");
  }

  @Test
  void allocatesFromAdditionalCidrOnceReady(ApiFixture api) throws Exception {
    String services = api.namespacedPath("v1/services");
    JsonObject range =
        api.create(RANGES, "'metadata':{'name':'more'},'spec':{'cidrs':['10.77.0.0/24']}");
    assertThat(api.client().post(services, SERVICE.formatted("early")).rejected(422))
        .isEqualTo(
            "Service \"early\" is invalid: spec.clusterIPs: Invalid value: [\"10.77.0.5\"]: failed"
                + " to allocate IP 10.77.0.5: the provided network does not match the current"
                + " range");
    JsonObject ready =
        JsonObject.of(
            "type",
            "Ready",
            "status",
            "True",
            "reason",
            "",
            "message",
            "",
            "lastTransitionTime",
            "2030-01-01T00:00:00Z");
    range.ensureObject("status").put("conditions", JsonArray.of(ready));
    api.client().put(RANGES + "/more/status", range).ok();
    api.client()
        .await(
            RANGES + "?fieldSelector=metadata.name%3Dmore",
            event -> event.objectAt("object").has("status"));
    api.client().post(services, SERVICE.formatted("s")).ok();
    JsonObject address = api.get(ADDRESSES + "/10.77.0.5");
    assertThat(address.objectAt("spec", "parentRef"))
        .isEqualTo(
            JsonObject.of("resource", "services", "namespace", api.namespace(), "name", "s"));
    api.client().delete(services + "/s").ok();
    api.client().get(ADDRESSES + "/10.77.0.5").rejected(404);
    api.client().delete(RANGES + "/more").ok();
  }
}
