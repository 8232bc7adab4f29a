package kontiki.orchestrator.apiserver;

import static kontiki.orchestrator.apiserver.TenantFixture.RBAC;
import static kontiki.orchestrator.apiserver.TenantFixture.secrets;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import kontiki.orchestrator.apiserver.storage.Storage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The gateway can read only the Secrets and ConfigMaps that its routes need. */
class GatewaySecretsTest {
  private static final String NETWORKING = "/apis/networking.k8s.io/v1";
  private static final String GATEWAY_API = "/apis/gateway.networking.k8s.io/v1/namespaces/";
  private static final String AUTH = "'nginx.ingress.kubernetes.io/auth-secret'";
  private static final List<String> NAMES = List.of("a", "b", "c", "d", "e");
  private static final Storage STORAGE = new MemoryStorage();

  @TempDir static Path directory;
  private static TestApiServer server;
  private static TestClient admin;
  private static TestClient gateway;

  @BeforeAll
  static void start() throws Exception {
    server = TestApiServer.start(directory, EtcdProcess.createPki(directory), STORAGE);
    admin = new TestClient(server);
    gateway = admin.as("kontiki:gateway");
    define("Gateway", "gateways");
    define("ReferenceGrant", "referencegrants");
    define("BackendTLSPolicy", "backendtlspolicies");
  }

  @AfterAll
  static void stop() {
    admin.close();
    server.close();
  }

  private static void namespace(String namespace) throws Exception {
    TenantFixture tenants = new TenantFixture(admin);
    tenants.create(namespace, "owner");
    for (String name : NAMES) {
      tenants.write(namespace, name, name);
    }
  }

  private static String ingress(String namespace, String name, String annotations, String spec)
      throws Exception {
    String ingresses = NETWORKING + "/namespaces/" + namespace + "/ingresses";
    String object =
        "{'metadata':{'name':'%s','annotations':{%s}},'spec':{'rules':[{'host':'a.test'}],%s}}"
            .formatted(name, annotations, spec);
    admin.post(ingresses, object).ok();
    return ingresses + "/" + name;
  }

  private static List<String> readable(String namespace) throws Exception {
    admin.awaitCaches();
    List<String> readable = new ArrayList<>();
    for (String name : NAMES) {
      int code = gateway.get(secrets(namespace) + "/" + name).code();
      assertThat(gateway.get(secrets(namespace) + "?fieldSelector=metadata.name%3D" + name).code())
          .isEqualTo(code)
          .isIn(200, 403);
      gateway.get("/api/v1/secrets?fieldSelector=metadata.name%3D" + name).rejected(403);
      gateway.delete(secrets(namespace) + "/" + name).rejected(403);
      admin.as("other").get(secrets(namespace) + "/" + name).rejected(403);
      if (code == 200) {
        readable.add(name);
      }
    }
    gateway.get(secrets(namespace)).rejected(403);
    return readable;
  }

  @Test
  void followsTheIngressesOfTheSameNamespace() throws Exception {
    namespace("shop");
    namespace("bank");
    assertThat(readable("shop")).isEmpty();

    admin
        .post(
            NETWORKING + "/ingressclasses",
            "{'metadata':{'name':'closed','annotations':{%s:'d'}},'spec':{'controller':'kontiki.io/gateway'}}"
                .formatted(AUTH))
        .ok();
    String first = ingress("shop", "first", AUTH + ":'b'", "'tls':[{'secretName':'a'}]");
    ingress("shop", "second", AUTH + ":'shop/c'", "'tls':[]");
    ingress("shop", "third", AUTH + ":'bank/e'", "'tls':[]");
    assertThat(readable("shop")).containsExactly("a", "b", "c");
    ingress("shop", "fourth", "", "'ingressClassName':'closed'");
    admin.delete(first).ok();
    assertThat(readable("shop")).containsExactly("c", "d");
    assertThat(readable("bank")).isEmpty();
  }

  @Test
  void cannotNameASecretItself() throws Exception {
    namespace("mail");
    String status =
        ingress("mail", "web", AUTH + ":'a'", "'ingressClassName':'missing'") + "/status";

    gateway
        .patch(
            status, "merge-patch", "{'status':{'loadBalancer':{'ingress':[{'ip':'192.0.2.1'}]}}}")
        .ok();
    assertThat(
            gateway
                .patch(
                    status, "merge-patch", "{'metadata':{'annotations':{%s:'b'}}}".formatted(AUTH))
                .rejected(403))
        .contains("names a Secret");
    String ingressClass =
        "{'metadata':{'name':'missing','annotations':{%s}},'spec':{'controller':'kontiki.io/gateway'}}";
    gateway
        .post(NETWORKING + "/ingressclasses", ingressClass.formatted(AUTH + ":'b'"))
        .rejected(403);
    gateway.post(NETWORKING + "/ingressclasses", ingressClass.formatted("")).ok();
    assertThat(readable("mail")).containsExactly("a");
  }

  private static void define(String kind, String plural) throws Exception {
    String crd =
        """
        {'metadata':{'name':'%1$s.gateway.networking.k8s.io','annotations':{'api-approved.kubernetes.io':'unapproved'}},
         'spec':{'group':'gateway.networking.k8s.io','scope':'Namespaced','names':{'plural':'%1$s','kind':'%2$s'},
          'versions':[{'name':'v1','served':true,'storage':true,
           'schema':{'openAPIV3Schema':{'type':'object','x-kubernetes-preserve-unknown-fields':true}}}]}}
        """
            .formatted(plural, kind);
    admin.post("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", crd).ok();
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> admin.get(GATEWAY_API + "default/" + plural).code() == 200);
  }

  @Test
  void aGatewayOfAnotherNamespaceNeedsAReferenceGrant() throws Exception {
    namespace("edge");
    namespace("certs");
    String object =
        "{'apiVersion':'gateway.networking.k8s.io/v1','kind':'%s','metadata':{'name':'%s'},'spec':{%s}}";
    String references =
        "{'name':'a'},{'name':'b','kind':'ConfigMap'},{'name':'c','namespace':'certs'},{'name':'d','namespace':'certs'}";
    admin
        .post(
            GATEWAY_API + "edge/gateways",
            object.formatted(
                "Gateway", "web", "'listeners':[{'tls':{'certificateRefs':[" + references + "]}}]"))
        .ok();
    assertThat(readable("edge")).containsExactly("a");
    assertThat(readable("certs")).isEmpty();

    String grant =
        "'from':[{'group':'gateway.networking.k8s.io','kind':'%s','namespace':'edge'}],'to':[{'group':'','kind':'Secret'%s}]";
    String grants = GATEWAY_API + "certs/referencegrants";
    admin
        .post(
            grants, object.formatted("ReferenceGrant", "routes", grant.formatted("HTTPRoute", "")))
        .ok();
    admin
        .post(
            grants,
            object.formatted("ReferenceGrant", "one", grant.formatted("Gateway", ",'name':'c'")))
        .ok();
    assertThat(readable("certs")).containsExactly("c");
    admin
        .post(grants, object.formatted("ReferenceGrant", "all", grant.formatted("Gateway", "")))
        .ok();
    assertThat(readable("certs")).containsExactly("c", "d");
  }

  private static void create(String namespace, String plural, String kind, String spec)
      throws Exception {
    admin
        .post(
            GATEWAY_API + namespace + "/" + plural,
            "{'apiVersion':'gateway.networking.k8s.io/v1','kind':'%s','metadata':{'generateName':'a'},'spec':{%s}}"
                .formatted(kind, spec))
        .ok();
  }

  /** The ConfigMaps do not exist, so a request that is allowed gets 404. */
  private static List<String> readableConfigMaps(String namespace) throws Exception {
    admin.awaitCaches();
    List<String> readable = new ArrayList<>();
    for (String name : NAMES) {
      if (gateway.get("/api/v1/namespaces/" + namespace + "/configmaps/" + name).code() != 403) {
        readable.add(name);
      }
    }
    return readable;
  }

  @Test
  void readsOnlyTheConfigMapsWithTheCasOfGatewaysAndPolicies() throws Exception {
    namespace("front");
    namespace("cas");
    assertThat(readableConfigMaps("front")).isEmpty();
    String validation = "'validation':{'caCertificateRefs':[{'kind':'ConfigMap','name':%s}]}";
    create(
        "front",
        "gateways",
        "Gateway",
        "'tls':{'frontend':{'default':{%s},'perPort':[{'tls':{%s}},{'tls':{%s}}]}},'listeners':[{'tls':{'certificateRefs':[{'name':'e'}]}}]"
            .formatted(
                validation.formatted("'a'"),
                validation.formatted("'b'"),
                validation.formatted("'d','namespace':'cas'")));
    create("front", "backendtlspolicies", "BackendTLSPolicy", validation.formatted("'c'"));
    assertThat(readableConfigMaps("front")).containsExactly("a", "b", "c");
    assertThat(readable("front")).containsExactly("e");

    String grant =
        "'from':[{'group':'gateway.networking.k8s.io','kind':'Gateway','namespace':'front'}],'to':[{'group':'','kind':'%s'}]";
    create("cas", "referencegrants", "ReferenceGrant", grant.formatted("Secret"));
    assertThat(readableConfigMaps("cas")).isEmpty();
    create("cas", "referencegrants", "ReferenceGrant", grant.formatted("ConfigMap"));
    assertThat(readableConfigMaps("cas")).containsExactly("d");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          app.kubernetes.io/name in (ingress-nginx,rke2-ingress-nginx) | 200
          app.kubernetes.io/name in (ingress-nginx,shop)               | 403
          app.kubernetes.io/name notin (ingress-nginx)                 | 403
          app.kubernetes.io/name                                       | 403
          app=ingress-nginx                                            | 403
          ''                                                           | 403
          """)
  void listsOnlyTheConfigMapsOfIngressNginx(String selector, int code) throws Exception {
    String query = "?labelSelector=" + URLEncoder.encode(selector, StandardCharsets.UTF_8);
    assertThat(gateway.get("/api/v1/configmaps" + query).code()).isEqualTo(code);
    gateway.get("/api/v1/secrets" + query).rejected(403);
    gateway.get("/api/v1/namespaces/default/configmaps/a" + query).rejected(403);
    admin.as("other").get("/api/v1/configmaps" + query).rejected(403);
  }

  @Test
  void anUpgradeTakesAwayTheRuleOfRelease110() throws Exception {
    String rules =
        "{'rules':[{'verbs':['list','watch'],'apiGroups':[''],'resources':['namespaces','secrets']},"
            + "{'verbs':['get'],'apiGroups':[''],'resources':['configmaps']},"
            + "{'verbs':['get'],'apiGroups':[''],'resources':['pods']}]}";
    admin.patch(RBAC + "/clusterroles/kontiki:gateway", "merge-patch", rules).ok();
    admin.awaitCaches();
    gateway.get("/api/v1/secrets").ok();

    TestApiServer.start(directory, server.pki(), STORAGE).close();
    admin.awaitCaches();

    gateway.get("/api/v1/secrets").rejected(403);
    assertThat(readableConfigMaps("default")).isEmpty();
    gateway.get("/api/v1/namespaces").ok();
    gateway.get("/api/v1/namespaces/default/pods/added-by-the-administrator").rejected(404);
  }
}
