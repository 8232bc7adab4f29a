package kontiki.orchestrator.apiserver;

import static kontiki.orchestrator.apiserver.TenantFixture.RBAC;
import static kontiki.orchestrator.apiserver.TenantFixture.secrets;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import kontiki.orchestrator.apiserver.storage.Storage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The gateway can read only the Secrets that Ingresses and Gateways refer to. */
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

  private static void define(String kind) throws Exception {
    String plural = kind.toLowerCase(Locale.ROOT) + "s";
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
    define("Gateway");
    define("ReferenceGrant");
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

  @Test
  void anUpgradeTakesAwayTheRuleOfRelease110() throws Exception {
    String rules =
        "{'rules':[{'verbs':['list','watch'],'apiGroups':[''],'resources':['namespaces','secrets']},"
            + "{'verbs':['get'],'apiGroups':[''],'resources':['pods']}]}";
    admin.patch(RBAC + "/clusterroles/kontiki:gateway", "merge-patch", rules).ok();
    admin.awaitCaches();
    gateway.get("/api/v1/secrets").ok();

    TestApiServer.start(directory, server.pki(), STORAGE).close();
    admin.awaitCaches();

    gateway.get("/api/v1/secrets").rejected(403);
    gateway.get("/api/v1/namespaces").ok();
    gateway.get("/api/v1/namespaces/default/pods/added-by-the-administrator").rejected(404);
  }
}
