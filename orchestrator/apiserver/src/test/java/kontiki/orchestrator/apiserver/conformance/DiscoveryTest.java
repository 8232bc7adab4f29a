package kontiki.orchestrator.apiserver.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests API discovery. */
@ExtendWith(ApiServerExtension.class)
class DiscoveryTest {
  private static final String AGGREGATED =
      "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList";

  private static JsonObject aggregated(ApiFixture api, String path) throws Exception {
    return api.client().send("GET", path, "application/json", "", AGGREGATED).ok();
  }

  @Test
  @DisplayName("AggregatedDiscovery should support aggregated discovery interface")
  void aggregatedDiscoveryHasAllResources(ApiFixture api) throws Exception {
    for (JsonObject group : api.get("/apis").objects("groups")) {
      String preferred = group.stringAt("preferredVersion", "version");
      JsonObject found = group(aggregated(api, "/apis"), group.string("name"));
      JsonObject newest = found.objects("versions").getFirst();
      assertThat(newest.string("version")).isEqualTo(preferred);
      assertThat(newest.objects("resources"))
          .extracting(each -> each.string("resource"))
          .containsExactlyInAnyOrderElementsOf(
              api
                  .get("/apis/" + group.string("name") + "/" + preferred)
                  .objects("resources")
                  .stream()
                  .map(each -> each.string("name"))
                  .filter(name -> !name.contains("/"))
                  .toList());
    }
  }

  private static JsonObject group(JsonObject list, String name) {
    return list.objects("items").stream()
        .filter(each -> ApiFixture.name(each) != null && name.equals(ApiFixture.name(each)))
        .findFirst()
        .orElseThrow(() -> new AssertionError(name + " is not in " + list));
  }

  @Test
  @DisplayName("AggregatedDiscovery should support aggregated discovery interface for CRDs")
  void aggregatedDiscoveryHasCustomResources(ApiFixture api) throws Exception {
    String schema = TestCrd.PERMISSIVE_SCHEMA;
    TestCrd kind = TestCrd.of(api, "Foo").create(TestCrd.version("v1", true, schema));
    JsonObject version =
        group(aggregated(api, "/apis"), kind.group()).objects("versions").getFirst();
    JsonObject resource = version.objects("resources").getFirst();
    assertThat(resource.string("resource")).isEqualTo(kind.plural());
    assertThat(resource.string("scope")).isEqualTo("Namespaced");
    assertThat(resource.stringAt("responseKind", "kind")).isEqualTo(kind.name());
    assertThat(resource.strings("verbs")).contains("deletecollection", "watch");
  }

  @Test
  @DisplayName(
      "AggregatedDiscovery should support raw aggregated discovery endpoint Accept headers")
  void aggregatedDiscoveryIsNegotiatedByAcceptHeader(ApiFixture api) throws Exception {
    for (String path : List.of("/api", "/apis")) {
      JsonObject aggregated = aggregated(api, path);
      assertThat(aggregated.string("kind")).isEqualTo("APIGroupDiscoveryList");
      assertThat(aggregated.string("apiVersion")).isEqualTo("apidiscovery.k8s.io/v2");
      String fallback = AGGREGATED.replace("v=v2", "v=v99") + ",application/json";
      JsonObject plain = api.client().send("GET", path, "application/json", "", fallback).ok();
      assertThat(plain.string("kind"))
          .isEqualTo(path.equals("/api") ? "APIVersions" : "APIGroupList");
    }
  }

  @Test
  @DisplayName("Discovery should locate the groupVersion and a resource within each APIGroup")
  void everyGroupHasResources(ApiFixture api) throws Exception {
    for (JsonObject group : api.get("/apis").objects("groups")) {
      for (JsonObject version : group.objects("versions")) {
        String groupVersion = version.string("groupVersion");
        JsonObject list = api.get("/apis/" + groupVersion);
        assertThat(list.string("groupVersion")).isEqualTo(groupVersion);
        assertThat(list.objects("resources"))
            .allMatch(
                each -> !each.string("kind", "").isEmpty() && !each.strings("verbs").isEmpty())
            .isNotEmpty();
      }
    }
  }

  @Test
  @DisplayName("Discovery should validate PreferredVersion for each APIGroup")
  void preferredVersionOfEveryGroupIsServed(ApiFixture api) throws Exception {
    List<JsonObject> groups = api.get("/apis").objects("groups");
    assertThat(groups).hasSizeGreaterThan(15);
    for (JsonObject listed : groups) {
      JsonObject group = api.get("/apis/" + listed.string("name"));
      assertThat(group.objects("versions")).contains(group.object("preferredVersion"));
    }
  }

  @Test
  @DisplayName(
      "Servers with support for Table transformation should return a 406 for a backend which does"
          + " not implement metadata")
  void rejectsTableForNonObjects(ApiFixture api) throws Exception {
    String table = "application/json;as=Table;v=v1;g=meta.k8s.io";
    String review = "{\"spec\":{\"resourceAttributes\":{\"verb\":\"get\",\"resource\":\"pods\"}}}";
    String path = ApiFixture.clusterPath("authorization.k8s.io/v1/selfsubjectaccessreviews");
    assertThat(api.client().send("POST", path, "application/json", review, table).rejected(406))
        .isEqualTo(
            "only the following media types are accepted: application/json, application/yaml,"
                + " application/vnd.kubernetes.protobuf");
  }

  @Test
  @DisplayName("server version should find the server version")
  void versionHasNumericMajorAndMinor(ApiFixture api) throws Exception {
    JsonObject version = api.get("/version");
    assertThat(version.string("major")).matches("[0-9]+");
    assertThat(version.string("minor")).matches("[0-9]+");
  }
}
