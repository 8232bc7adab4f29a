package kontiki.orchestrator.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.ClusterPlan;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.transport.Headers;
import kontiki.pki.transport.HttpExchange;
import kontiki.pki.transport.TlsIdentity;
import kontiki.pki.transport.TlsServer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests the OpenAPI documents of an aggregated API server. Like metrics-server, it has a
 * certificate that this server does not trust.
 */
class AggregatedOpenApiTest {
  private static final String SERVICES = "/apis/apiregistration.k8s.io/v1/apiservices";
  private static final String GROUP = "apis/soil.example.com/v1";
  private static final String TYPE = "com.example.soil.v1.Worm";

  private static final String SCHEMA =
      "{'description':'A worm lives in the ground.','type':'object','properties':{"
          + "'apiVersion':{'type':'string'},'kind':{'type':'string'},"
          + "'metadata':{'$ref':'PREFIXio.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta'},"
          + "'spec':{'$ref':'PREFIXcom.example.soil.v1.WormSpec'}},'x-kubernetes-group-version-kind':"
          + "[{'group':'soil.example.com','kind':'Worm','version':'v1'}]}";
  private static final String SPEC =
      "{'type':'object','properties':{'segments':{'description':'How many rings it has.',"
          + "'type':'integer','format':'int32','default':0,'minimum':1}}}";
  private static final String ACTION =
      "'x-kubernetes-action':'list','x-kubernetes-group-version-kind':"
          + "{'group':'soil.example.com','kind':'Worm','version':'v1'}";

  private static final Map<String, String> RESPONSES =
      Map.of(
          "/" + GROUP,
          "{'kind':'APIResourceList','groupVersion':'soil.example.com/v1','resources':[{'name':'worms',"
              + "'singularName':'worm','namespaced':false,'kind':'Worm','verbs':['get','list']}]}",
          "/openapi/v3",
          "{'paths':{'" + GROUP + "':{'serverRelativeURL':'/openapi/v3/" + GROUP + "?hash=ABC'}}}",
          "/openapi/v3/" + GROUP,
          "{'openapi':'3.0.0','info':{'title':'soil','version':'v1'},'paths':{'/"
              + GROUP
              + "/worms':{'get':{"
              + ACTION
              + ",'responses':{'200':{'description':'OK'}}}}},'components':{'schemas':{'"
              + TYPE
              + "':"
              + SCHEMA.replace("PREFIX", "#/components/schemas/")
              + ",'com.example.soil.v1.WormSpec':"
              + SPEC
              + ",'io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta':{'type':'object'}}}}",
          "/openapi/v2",
          "{'swagger':'2.0','info':{'title':'soil','version':'v1'},'parameters':{'limit-1':{'in':'query',"
              + "'name':'limit','type':'integer','uniqueItems':true}},'paths':{'/apis/':{},'/"
              + GROUP
              + "/worms':{'get':{"
              + ACTION
              + ",'parameters':[{'$ref':'#/parameters/limit-1'}],'responses':{'200':{'description':'OK',"
              + "'schema':{'$ref':'#/definitions/"
              + TYPE
              + "'}}}}}},'definitions':{'"
              + TYPE
              + "':"
              + SCHEMA.replace("PREFIX", "#/definitions/")
              + ",'com.example.soil.v1.WormSpec':"
              + SPEC
              + ",'com.example.unused':{'type':'object'}}}");

  @TempDir static Path directory;

  private static TestApiServer server;
  private static TestClient client;
  private static TlsServer backend;

  @BeforeAll
  static void start() throws Exception {
    server = TestApiServer.start(directory, EtcdProcess.createPki(directory), new MemoryStorage());
    client = new TestClient(server);
    ClusterPlan plan = ClusterPlan.of(List.of(), List.of(), List.of("metrics.invalid"));
    PkiDirectory own = PkiDirectory.create(directory.resolve("own"), plan, InstantSource.system());
    backend =
        TlsServer.builder()
            .listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .identity(
                TlsIdentity.load(
                    own.certificate(CertificateSet.API_SERVER, "apiserver"),
                    own.key(CertificateSet.API_SERVER, "apiserver"),
                    server.pki().caCertificate(CertificateSet.API_SERVER)))
            .http(AggregatedOpenApiTest::serve)
            .start();
    client
        .post(
            "/api/v1/namespaces/default/services",
            "{'metadata':{'name':'soil'},'spec':{'type':'ExternalName','externalName':'localhost'}}")
        .ok();
    client.post(SERVICES, service("soil.example.com", "'insecureSkipTLSVerify':true,")).ok();
    client.await(SERVICES, event -> event.toString().contains("\"Passed\""));
  }

  private static String service(String group, String trust) {
    return ("{'metadata':{'name':'v1.%1$s'},'spec':{'group':'%1$s','version':'v1',%2$s"
            + "'groupPriorityMinimum':100,'versionPriority':100,"
            + "'service':{'name':'soil','namespace':'default','port':%3$d}}}")
        .formatted(group, trust, backend.addresses().getFirst().getPort());
  }

  @AfterAll
  static void stop() {
    client.close();
    backend.close();
    server.close();
  }

  private static void serve(HttpExchange exchange) {
    String response = RESPONSES.get(exchange.path());
    exchange.respond(
        response == null ? 404 : 200,
        Headers.of("content-type", "application/json"),
        (response == null ? "{}" : response).replace('\'', '"').getBytes(StandardCharsets.UTF_8));
  }

  @Test
  void untrustedBackendNeedsInsecureSkipTlsVerify() throws Exception {
    client.post(SERVICES, service("proof.example.com", "")).ok();
    JsonObject event =
        client.await(
            SERVICES + "?fieldSelector=metadata.name%3Dv1.proof.example.com",
            each -> each.toString().contains("FailedDiscoveryCheck"));
    assertThat(event.toString()).contains("failing or missing response from https://soil:");
    client.delete(SERVICES + "/v1.proof.example.com").ok();
  }

  @Test
  void mergesAggregatedOpenApiDocuments() throws Exception {
    JsonObject index = client.get("/openapi/v3").ok();
    assertThat(index.stringAt("paths", GROUP, "serverRelativeURL"))
        .isEqualTo("/openapi/v3/" + GROUP + "?hash=ABC");
    assertThat(index.at("paths", "apis/apps/v1")).isNotNull();
    assertThat(client.get("/openapi/v3/" + GROUP).ok().at("components", "schemas", TYPE))
        .isNotNull();
    JsonObject second = client.get("/openapi/v2").ok();
    assertThat(second.at("definitions", "io.k8s.api.apps.v1.Deployment")).isNotNull();
    assertThat(second.at("definitions", TYPE, "properties", "spec")).isNotNull();
    JsonObject segments =
        second.objectAt("definitions", "com.example.soil.v1.WormSpec", "properties", "segments");
    assertThat(segments.keys()).containsExactly("description", "type", "format");
    assertThat(second.at("definitions", "com.example.unused")).isNull();
    JsonObject list = second.objectAt("paths", "/" + GROUP + "/worms", "get");
    assertThat(list.objects("parameters").getFirst().string("name")).isEqualTo("limit");
    String protobuf = "application/com.github.proto-openapi.spec.v2@v1.0+protobuf";
    assertThat(client.send("GET", "/openapi/v2", "text/plain", "", protobuf).code()).isEqualTo(200);
  }

  static List<Path> kubectls() {
    return KubectlRunner.versions();
  }

  @ParameterizedTest
  @MethodSource("kubectls")
  void kubectlExplainsAggregatedResources(Path kubectl) throws Exception {
    Path own = Files.createDirectory(directory.resolve(kubectl.getFileName().toString()));
    Path admin = server.kubeconfig(CertificateSet.API_SERVER, "admin");
    new KubectlRunner(kubectl, admin, own, "")
        .run("explain", "worms.spec.segments")
        .ok()
        .outputContains("How many rings it has.");
    new KubectlRunner(kubectl, admin, own, "")
        .run("explain", "deployments")
        .ok()
        .outputContains("apps");
  }
}
