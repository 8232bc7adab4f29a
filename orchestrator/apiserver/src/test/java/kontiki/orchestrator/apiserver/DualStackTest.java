package kontiki.orchestrator.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that services in a dual-stack cluster get their IPs as they do in Kubernetes. */
class DualStackTest {
  private static final String SERVICES = "/api/v1/namespaces/default/services";
  private static final String NETWORKING = "/apis/networking.k8s.io/v1/";

  @TempDir private static Path directory;
  private static TestApiServer server;
  private static TestClient client;

  @BeforeAll
  static void start() throws IOException {
    server =
        TestApiServer.withServices(
            directory,
            EtcdProcess.createPki(directory),
            new MemoryStorage(),
            "10.96.0.0/16,fd00:10:96::/112");
    client = new TestClient(server);
  }

  @AfterAll
  static void close() {
    client.close();
    server.close();
  }

  private static String service(String name, String fields) {
    return "{'metadata':{'name':'%s'},'spec':{'ports':[{'port':80}],'selector':{'a':'b'}%s}}"
        .formatted(name, fields.isEmpty() ? "" : "," + fields);
  }

  private static JsonObject create(String name, String fields) throws Exception {
    return client.post(SERVICES, service(name, fields)).ok();
  }

  private static String rejection(String name, String fields) throws Exception {
    return client.post(SERVICES, service(name, fields)).rejected(422);
  }

  /**
   * Returns the IP families of a service's addresses and asserts that they match its declared
   * families.
   */
  private static String families(JsonObject service) {
    JsonObject spec = service.objectAt("spec");
    List<String> addresses = spec.strings("clusterIPs");
    assertThat(spec.string("clusterIP")).isEqualTo(addresses.getFirst());
    List<String> families =
        addresses.stream()
            .map(each ->
                each.startsWith("10.96.") ? "IPv4" : each.startsWith("fd00:10:96::") ? "IPv6" : "?")
            .toList();
    assertThat(spec.strings("ipFamilies")).isEqualTo(families);
    return String.join(" ", families) + " " + spec.string("ipFamilyPolicy");
  }

  private static JsonObject put(JsonObject service) throws Exception {
    return client.put(SERVICES + "/" + service.stringAt("metadata", "name"), service).ok();
  }

  private static JsonObject patch(String name, String fields) throws Exception {
    return client.patch(SERVICES + "/" + name, "merge-patch", "{'spec':{" + fields + "}}").ok();
  }

  @Test
  void allocatesRequestedIpFamilies() throws Exception {
    assertThat(families(create("plain", ""))).isEqualTo("IPv4 SingleStack");
    assertThat(families(create("six", "'ipFamilies':['IPv6']"))).isEqualTo("IPv6 SingleStack");
    assertThat(families(create("both", "'ipFamilyPolicy':'PreferDualStack'")))
        .isEqualTo("IPv4 IPv6 PreferDualStack");
    assertThat(
            families(create("turned", "'ipFamilyPolicy':'RequireDualStack','ipFamilies':['IPv6']")))
        .isEqualTo("IPv6 IPv4 RequireDualStack");
    assertThat(families(create("asked", "'clusterIP':'fd00:10:96::7'")))
        .isEqualTo("IPv6 SingleStack");
    assertThat(rejection("taken", "'clusterIP':'fd00:10:96::7'"))
        .contains("failed to allocate IP fd00:10:96::7: provided IP is already allocated");
    assertThat(rejection("two", "'ipFamilies':['IPv4','IPv6']"))
        .contains("must be 'RequireDualStack' or 'PreferDualStack' when multiple IP families are");
    JsonObject headless =
        create("headless", "'clusterIP':'None','ipFamilyPolicy':'PreferDualStack'");
    assertThat(headless.objectAt("spec").strings("ipFamilies")).containsExactly("IPv4", "IPv6");
    assertThat(headless.objectAt("spec").strings("clusterIPs")).containsExactly("None");
  }

  @Test
  void addsAndRemovesSecondaryIpFamily() throws Exception {
    JsonObject first = create("grows", "");
    JsonObject both = patch("grows", "'ipFamilyPolicy':'RequireDualStack'");
    assertThat(families(both)).isEqualTo("IPv4 IPv6 RequireDualStack");
    assertThat(both.stringAt("spec", "clusterIP")).isEqualTo(first.stringAt("spec", "clusterIP"));
    String second = both.objectAt("spec").strings("clusterIPs").getLast();
    assertThat(client.get(NETWORKING + "ipaddresses/" + second).ok().objectAt("spec", "parentRef"))
        .isEqualTo(JsonObject.of("resource", "services", "namespace", "default", "name", "grows"));

    JsonObject reduced = both.deepCopy();
    reduced.ensureObject("spec").put("ipFamilies", JsonArray.of("IPv4"));
    assertThat(client.put(SERVICES + "/grows", reduced).rejected(422))
        .contains("must be 'SingleStack' to release the secondary IP family");
    JsonObject again = both.deepCopy();
    List.of("clusterIP", "clusterIPs", "ipFamilies", "ipFamilyPolicy")
        .forEach(again.ensureObject("spec")::remove);
    assertThat(put(again).objectAt("spec")).isEqualTo(both.objectAt("spec"));

    JsonObject single = patch("grows", "'ipFamilyPolicy':'SingleStack'");
    assertThat(families(single)).isEqualTo("IPv4 SingleStack");
    client.get(NETWORKING + "ipaddresses/" + second).rejected(404);
  }

  @Test
  void bootstrapObjectsUseConfiguredCidrs() throws Exception {
    assertThat(
            client
                .get(NETWORKING + "servicecidrs/kubernetes")
                .ok()
                .objectAt("spec")
                .strings("cidrs"))
        .containsExactly("10.96.0.0/16", "fd00:10:96::/112");
    assertThat(families(client.get(SERVICES + "/kubernetes").ok())).isEqualTo("IPv4 SingleStack");
  }
}
