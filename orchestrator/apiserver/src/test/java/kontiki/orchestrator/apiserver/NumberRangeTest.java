package kontiki.orchestrator.apiserver;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import kontiki.orchestrator.apiserver.storage.Storage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that no write stores a number that Go clients cannot decode. */
class NumberRangeTest {
  private static final String HUGE = "1" + "0".repeat(309);
  private static final String REFUSAL = "out of range for float64";
  private static final String CRDS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
  private static final String NOTES = "/apis/example.com/v1/namespaces/default/notes";
  private static final MemoryStorage STORE = new MemoryStorage();

  private static TestApiServer server;
  private static TestClient admin;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    server = TestApiServer.start(directory, EtcdProcess.createPki(directory), STORE);
    admin = new TestClient(server);
    admin.post(CRDS, crd("example.com", "{'type':'number'}")).ok();
    await().atMost(Duration.ofMinutes(1)).until(() -> admin.get(NOTES).code() == 200);
    admin.post(NOTES, note("good", "1")).ok();
  }

  @AfterAll
  static void stop() {
    admin.close();
    server.close();
  }

  private static String crd(String group, String size) {
    return """
    {'metadata':{'name':'notes.%1$s'},'spec':{'group':'%1$s','scope':'Namespaced',
     'names':{'kind':'Note','plural':'notes'},'versions':[{'name':'v1','served':true,
     'storage':true,'subresources':{'status':{}},'schema':{'openAPIV3Schema':{'type':'object',
     'x-kubernetes-preserve-unknown-fields':true,'properties':{'size':%2$s}}}}]}}
    """
        .formatted(group, size);
  }

  private static String note(String name, String size) {
    return "{'kind':'Note','apiVersion':'example.com/v1','metadata':{'name':'%s'},'size':%s}"
        .formatted(name, size);
  }

  private static void assertRefused(TestClient.Response response) {
    assertThat(response.rejected(400)).contains(REFUSAL);
  }

  @Test
  void refusesAHugeIntegerInEveryKindOfWrite() throws Exception {
    String good = NOTES + "/good";
    assertRefused(admin.post(NOTES, note("a", HUGE)));
    assertRefused(admin.post(NOTES + "?dryRun=All", note("a", "-" + HUGE)));
    assertRefused(admin.send("POST", NOTES, "application/yaml", note("a", HUGE)));
    assertRefused(admin.patch(good, "merge-patch", "{'any':[{'a':" + HUGE + "}]}"));
    assertRefused(admin.patch(good + "/status", "merge-patch", "{'status':{'a':" + HUGE + "}}"));
    assertRefused(
        admin.patch(good, "json-patch", "[{'op':'add','path':'/a','value':" + HUGE + "}]"));
    assertRefused(admin.patch(NOTES + "/a?fieldManager=m", "apply-patch", note("a", HUGE)));
    assertRefused(
        admin.post(CRDS, crd("a.example.com", "{'type':'number','default':" + HUGE + "}")));
    assertRefused(
        admin.post(
            "/apis/apps/v1/namespaces/default/controllerrevisions",
            "{'metadata':{'name':'a'},'revision':1,'data':{'a':" + HUGE + "}}"));
  }

  @ParameterizedTest
  @ValueSource(strings = {".inf", "-.inf", ".nan"})
  void refusesYamlNumbersThatJsonLacks(String number) throws Exception {
    admin.send("POST", NOTES, "application/yaml", note("a", number)).rejected(400);
  }

  @Test
  void acceptsALargeIntegerThatFloat64CanHold() throws Exception {
    admin.post(NOTES, note("large", "1" + "0".repeat(308))).ok();
  }

  @Test
  void aStoredHugeIntegerDoesNotPreventUpdatesOrDeletion() throws Exception {
    String stored =
        new String(STORE.get("/registry/example.com/notes/default/good").entry().value(), UTF_8)
            .replace("\"good\"", "\"old\"")
            .replace("\"size\":1", "\"size\":" + HUGE);
    STORE.create("/registry/example.com/notes/default/old", stored.getBytes(UTF_8), Storage.NO_TTL);

    assertThat(admin.get(NOTES).ok().toString()).contains(HUGE);
    admin.patch(NOTES + "/old", "merge-patch", "{'metadata':{'labels':{'a':'b'}}}").ok();
    assertRefused(admin.patch(NOTES + "/old", "merge-patch", "{'size':" + HUGE + "0}"));
    admin.delete(NOTES + "/old").ok();
  }
}
