package kontiki.orchestrator.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import kontiki.pki.ca.PkiDirectory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests conversion and admission webhooks for custom resources with a real HTTPS server. An object
 * has {@code hostPort} in v1, and {@code host} and {@code port} in v2. Tests that correspond to a
 * Kubernetes conformance test use its name.
 */
class ConversionWebhookTest {
  private static final String CRDS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
  private static final String GROUP = "/apis/hooks.example.com/";

  @TempDir static Path directory;

  private static TestApiServer server;
  private static TestClient client;
  private static TestWebhookServer webhooks;

  @BeforeAll
  static void start() throws Exception {
    PkiDirectory pki = EtcdProcess.createPki(directory);
    server = TestApiServer.start(directory, pki, new MemoryStorage());
    client = new TestClient(server);
    webhooks =
        new TestWebhookServer(pki)
            .on("/convert", ConversionWebhookTest::convert)
            .on("/deny", request -> TestWebhookServer.denied("no such thing"))
            .on(
                "/mutate",
                request ->
                    TestWebhookServer.patched(
                        "[{'op':'add','path':'/host','value':'mutated'},{'op':'add','path':'/unknown','value':1}]"));
  }

  @AfterAll
  static void stop() {
    client.close();
    webhooks.close();
    server.close();
  }

  private static JsonObject convert(JsonObject request) {
    JsonArray converted = new JsonArray();
    for (JsonObject object : request.objects("objects")) {
      JsonObject next = object.deepCopy().put("apiVersion", request.get("desiredAPIVersion"));
      if (request.string("desiredAPIVersion", "").endsWith("/v2")) {
        String[] parts = next.string("hostPort", ":").split(":", 2);
        next.remove("hostPort");
        next.put("host", parts[0]).put("port", parts[1]);
      } else {
        next.put("hostPort", next.string("host", "") + ":" + next.string("port", ""));
        next.remove("host");
        next.remove("port");
      }
      next.ensureObject("metadata").ensureObject("labels").put("converted", "yes");
      next.ensureObject("metadata").put("generation", 99L);
      converted.append(next);
    }
    return JsonObject.of(
        "result", JsonObject.of("status", "Success"), "convertedObjects", converted);
  }

  private static String version(String name, boolean storage, String... fields) {
    String properties =
        String.join(
            ",", List.of(fields).stream().map(each -> "'" + each + "':{'type':'string'}").toList());
    return ("{'name':'%s','served':true,'storage':%s,'schema':{'openAPIV3Schema':{'type':'object',"
            + "'properties':{%s}}}}")
        .formatted(name, storage, properties);
  }

  private static String both(boolean firstStored) {
    return version("v1", firstStored, "hostPort")
        + ","
        + version("v2", !firstStored, "host", "port");
  }

  private static String webhook(String path) {
    return "{'strategy':'Webhook','webhook':{'conversionReviewVersions':['v1'],'clientConfig':%s}}"
        .formatted(webhooks.clientConfig(path));
  }

  /** Creates a CRD and waits until it is served. */
  private static void createCrd(String plural, String conversion, String versions)
      throws Exception {
    String kind = plural.substring(0, 1).toUpperCase(Locale.ROOT) + plural.substring(1);
    client
        .post(
            CRDS,
            ("{'apiVersion':'apiextensions.k8s.io/v1','kind':'CustomResourceDefinition',"
                 + "'metadata':{'name':'%1$s.hooks.example.com'},'spec':{'group':'hooks.example.com',"
                 + "'scope':'Namespaced','names':{'plural':'%1$s','kind':'%2$s'},'conversion':%3$s,"
                 + "'versions':[%4$s]}}")
                .formatted(plural, kind, conversion, versions))
        .ok();
    awaitServed(plural, 1);
  }

  private static void awaitServed(String plural, long generation) throws Exception {
    client.await(
        CRDS + "?fieldSelector=metadata.name%3D" + plural + ".hooks.example.com",
        event ->
            Long.valueOf(generation)
                .equals(event.integerAt("object", "status", "observedGeneration")));
  }

  private static String path(String version, String plural) {
    return GROUP + version + "/namespaces/default/" + plural;
  }

  private static String object(String version, String plural, String name, String fields) {
    String kind = plural.substring(0, 1).toUpperCase(Locale.ROOT) + plural.substring(1);
    return "{'apiVersion':'hooks.example.com/%s','kind':'%s','metadata':{'name':'%s'},%s}"
        .formatted(version, kind, name, fields);
  }

  @Test
  @DisplayName("CustomResourceConversionWebhook should be able to convert from CR v1 to CR v2")
  void convertsSingleObject() throws Exception {
    createCrd("ones", webhook("/convert"), both(true));
    client.post(path("v1", "ones"), object("v1", "ones", "a", "'hostPort':'h:1'")).ok();
    JsonObject second = client.get(path("v2", "ones") + "/a").ok();
    assertThat(second.string("host") + second.string("port")).isEqualTo("h1");
    assertThat(second.stringAt("metadata", "labels", "converted")).isEqualTo("yes");
    assertThat(second.integerAt("metadata", "generation")).isEqualTo(1);
    client.put(path("v2", "ones") + "/a", second.put("port", "2")).ok();
    assertThat(client.get(path("v1", "ones") + "/a").ok().string("hostPort")).isEqualTo("h:2");
    JsonObject event = client.await(path("v2", "ones"), each -> true);
    assertThat(event.stringAt("object", "port")).isEqualTo("2");
  }

  @Test
  @DisplayName(
      "CustomResourceConversionWebhook should be able to convert a non homogeneous list of CRs")
  void convertsListWithMixedStorageVersions() throws Exception {
    createCrd("lists", webhook("/convert"), both(true));
    client.post(path("v1", "lists"), object("v1", "lists", "a", "'hostPort':'h:1'")).ok();
    String name = CRDS + "/lists.hooks.example.com";
    client
        .patch(
            name,
            "json-patch",
            "[{'op':'replace','path':'/spec/versions/0/storage','value':false},"
                + "{'op':'replace','path':'/spec/versions/1/storage','value':true}]")
        .ok();
    awaitServed("lists", 2);
    client.post(path("v1", "lists"), object("v1", "lists", "b", "'hostPort':'h:2'")).ok();
    int before = webhooks.requests("/convert").size();
    assertThat(client.get(path("v2", "lists")).ok().objects("items"))
        .extracting(each -> each.string("port"))
        .containsExactly("1", "2");
    assertThat(webhooks.requests("/convert")).hasSize(before + 1);
    assertThat(client.get(path("v1", "lists")).ok().objects("items"))
        .extracting(each -> each.string("hostPort"))
        .containsExactly("h:1", "h:2");
    client.patch(path("v1", "lists") + "/a", "merge-patch", "{'hostPort':'h:3'}").ok();
    assertThat(client.get(path("v2", "lists") + "/a").ok().string("port")).isEqualTo("3");
    client.delete(path("v1", "lists") + "/b").ok();
  }

  @Test
  void reportsConversionFailures() throws Exception {
    createCrd("fails", webhook("/fail"), both(true));
    client.post(path("v1", "fails"), object("v1", "fails", "a", "'hostPort':'h:1'")).ok();
    String at = path("v2", "fails") + "/a";
    String start = "conversion webhook for hooks.example.com/v1, Kind=Fails ";
    assertThat(client.get(at).rejected(500))
        .startsWith(
            start + "failed: Post \"https://127.0.0.1:" + webhooks.port() + "/fail?timeout=30s");
    webhooks.on(
        "/fail",
        request ->
            JsonObject.of("result", JsonObject.of("status", "Failure", "message", "cannot")));
    assertThat(client.get(at).rejected(500)).isEqualTo(start + "failed: cannot");
    webhooks.on("/fail", request -> JsonObject.of("result", JsonObject.of("status", "Success")));
    assertThat(client.get(at).rejected(500)).isEqualTo(start + "returned 0 objects, expected 1");
    webhooks.on(
        "/fail",
        request -> {
          JsonObject response = convert(request);
          response.objects("convertedObjects").getFirst().ensureObject("metadata").put("name", "b");
          return response;
        });
    assertThat(client.get(at).rejected(500)).endsWith("must have the same name: a != b");
    assertThat(client.get(path("v1", "fails") + "/a").ok().string("hostPort")).isEqualTo("h:1");
  }

  /**
   * A request that needs no conversion must not fail because another field manager wrote in a
   * different version.
   */
  @Test
  void keepsManagersOfOtherVersionsWithoutConversion() throws Exception {
    webhooks.on("/sometimes", ConversionWebhookTest::convert);
    createCrd("owns", webhook("/sometimes"), both(true));
    client
        .post(
            path("v2", "owns") + "?fieldManager=ann",
            object("v2", "owns", "a", "'host':'h','port':'1'"))
        .ok();
    webhooks.on(
        "/sometimes",
        request ->
            JsonObject.of("result", JsonObject.of("status", "Failure", "message", "cannot")));
    String one = path("v1", "owns") + "/a?fieldManager=bob";
    JsonObject changed = client.patch(one, "merge-patch", "{'hostPort':'i:1'}").ok();
    assertThat(changed.objectAt("metadata").objects("managedFields"))
        .extracting(entry -> entry.string("manager") + " " + entry.string("apiVersion"))
        .containsExactlyInAnyOrder("ann hooks.example.com/v2", "bob hooks.example.com/v1");
    String applied = object("v1", "owns", "a", "'hostPort':'j:1'");
    assertThat(client.patch(one, "apply-patch", applied).rejected(500)).contains("cannot");
  }

  private static void admit(String kind, String path, String plural, String operations)
      throws Exception {
    String all = "/apis/admissionregistration.k8s.io/v1/" + kind.toLowerCase(Locale.ROOT) + "s";
    client
        .post(
            all,
            ("{'apiVersion':'admissionregistration.k8s.io/v1','kind':'%s','metadata':{'name':'%s'},"
                 + "'webhooks':[{'name':'a.hooks.example.com','clientConfig':%s,'sideEffects':'None',"
                 + "'admissionReviewVersions':['v1'],'rules':[{'operations':[%s],'apiGroups':"
                 + "['hooks.example.com'],'apiVersions':['v2'],'resources':['%s']}]}]}")
                .formatted(kind, plural, webhooks.clientConfig(path), operations, plural))
        .ok();
    String newest = client.get(all).ok().stringAt("metadata", "resourceVersion");
    client.get(all + "?resourceVersion=" + newest).ok();
  }

  @Test
  @DisplayName(
      "AdmissionWebhook should be able to deny custom resource creation, update and deletion")
  void webhookDeniesCustomResource() throws Exception {
    createCrd("denies", "{'strategy':'None'}", version("v2", true, "host"));
    String path = path("v2", "denies");
    client.post(path, object("v2", "denies", "a", "'host':'h'")).ok();
    admit("ValidatingWebhookConfiguration", "/deny", "denies", "'*'");
    client.post(path, object("v2", "denies", "b", "'host':'h'")).rejected(403);
    client.patch(path + "/a", "merge-patch", "{'host':'i'}").rejected(403);
    assertThat(client.delete(path + "/a").rejected(403))
        .isEqualTo("admission webhook \"a.hooks.example.com\" denied the request: no such thing");
  }

  @Test
  @DisplayName("AdmissionWebhook should mutate custom resource")
  void webhookMutatesCustomResource() throws Exception {
    createCrd("mutates", "{'strategy':'None'}", version("v2", true, "host", "port"));
    admit("MutatingWebhookConfiguration", "/mutate", "mutates", "'CREATE','UPDATE'");
    JsonObject made =
        client.post(path("v2", "mutates"), object("v2", "mutates", "a", "'port':'1'")).ok();
    assertThat(made.string("host") + made.string("port")).isEqualTo("mutated1");
    client.patch(path("v2", "mutates") + "/a", "merge-patch", "{'host':'other'}").ok();
    assertThat(client.get(path("v2", "mutates") + "/a").ok().string("host")).isEqualTo("mutated");
  }

  @Test
  @DisplayName("AdmissionWebhook should mutate custom resource with pruning")
  void prunesAfterMutation() throws Exception {
    createCrd("prunes", "{'strategy':'None'}", version("v2", true, "host"));
    admit("MutatingWebhookConfiguration", "/mutate", "prunes", "'CREATE'");
    JsonObject made =
        client.post(path("v2", "prunes"), object("v2", "prunes", "a", "'host':'h'")).ok();
    assertThat(made.string("host")).isEqualTo("mutated");
    assertThat(made.has("unknown")).isFalse();
  }

  @Test
  @DisplayName("AdmissionWebhook should mutate custom resource with different stored version")
  void mutatesInWebhookVersion() throws Exception {
    createCrd("stores", webhook("/convert"), both(true));
    admit("MutatingWebhookConfiguration", "/mutate", "stores", "'CREATE','UPDATE'");
    JsonObject made =
        client.post(path("v1", "stores"), object("v1", "stores", "a", "'hostPort':'h:1'")).ok();
    assertThat(made.string("hostPort")).isEqualTo("mutated:1");
    client.patch(path("v1", "stores") + "/a", "merge-patch", "{'hostPort':'i:2'}").ok();
    assertThat(client.get(path("v2", "stores") + "/a").ok().string("port")).isEqualTo("2");
  }
}
