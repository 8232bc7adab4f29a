package kontiki.orchestrator.apiserver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.CertificateSubject;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.transport.Headers;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks what Kubernetes' flags change in the responses of a running server. */
@Tag("long")
class ApiServerFlagEffectsTest {
  private static final String PODS = "/api/v1/namespaces/default/pods";
  private static final String MAPS = "/api/v1/namespaces/default/configmaps";
  private static final String ACCOUNTS = "/api/v1/namespaces/default/serviceaccounts";
  private static final String SERVICES = "/api/v1/namespaces/default/services";
  private static final String RBAC = "/apis/rbac.authorization.k8s.io/v1/";
  private static final String NO_ACCOUNTS = "--disable-admission-plugins=ServiceAccount";

  @TempDir static Path directory;
  private static PkiDirectory pki;

  private final MemoryStorage storage = new MemoryStorage();
  private TestApiServer server;
  private TestClient client;

  @BeforeAll
  static void createPki() throws Exception {
    pki = EtcdProcess.createPki(directory);
  }

  @AfterEach
  void stop() {
    client.close();
    server.close();
  }

  private void start(String... flags) throws IOException {
    server = TestApiServer.withFlags(directory, pki, storage, flags);
    client = new TestClient(server);
  }

  private static String pod(String name, String containerFields) {
    return "{'metadata':{'name':'%s'},'spec':{'containers':[{'name':'c','image':'a:1'%s}]}}"
        .formatted(name, containerFields);
  }

  @Test
  void podNeedsItsServiceAccountByDefault() throws Exception {
    start();
    assertThat(client.post(PODS, pod("p", "")).rejected(403)).contains("default");
  }

  @Test
  void pluginsAreDisabledAndEnabled() throws Exception {
    start(
        NO_ACCOUNTS,
        "--enable-admission-plugins=AlwaysPullImages,DenyServiceExternalIPs",
        "--default-not-ready-toleration-seconds=7");
    JsonObject spec = client.post(PODS, pod("p", "")).ok().object("spec");
    assertThat(spec.string("serviceAccountName")).isNull();
    assertThat(spec.objects("containers").getFirst().string("imagePullPolicy")).isEqualTo("Always");
    assertThat(spec.objects("tolerations"))
        .extracting(each -> String.valueOf(each.get("tolerationSeconds")))
        .containsExactly("7", "300");
    String service = "{'metadata':{'name':'s'},'spec':{'ports':[{'port':80}]%s}}";
    assertThat(
            client.post(SERVICES, service.formatted(",'externalIPs':['192.0.2.9']")).rejected(403))
        .contains("external IPs");
    client.post(SERVICES, service.formatted("")).ok();
  }

  @Test
  void emptyAdmissionControlDisablesAllPlugins() throws Exception {
    start("--admission-control=");
    assertThat(client.post(PODS, pod("p", "")).ok().object("spec").objects("tolerations"))
        .isEmpty();
  }

  @Test
  void privilegedContainersCanBeForbidden() throws Exception {
    start(NO_ACCOUNTS, "--allow-privileged=false");
    assertThat(client.post(PODS, pod("p", ",'securityContext':{'privileged':true}")).rejected(422))
        .contains("spec.containers[0].securityContext.privileged: Forbidden");
    client.post(PODS, pod("p", ",'securityContext':{'privileged':false}")).ok();
  }

  @Test
  void ownerReferencesNeedPermissions() throws Exception {
    start("--enable-admission-plugins=OwnerReferencesPermissionEnforcement");
    client
        .post(
            RBAC + "clusterroles",
            "{'metadata':{'name':'w'},'rules':[{'apiGroups':[''],'resources':['configmaps'],"
                + "'verbs':['create','update']}]}")
        .ok();
    client
        .post(
            RBAC + "clusterrolebindings",
            "{'metadata':{'name':'w'},'subjects':[{'kind':'User','name':'u'}],'roleRef':"
                + "{'apiGroup':'rbac.authorization.k8s.io','kind':'ClusterRole','name':'w'}}")
        .ok();
    String owned =
        "{'metadata':{'name':'%s','ownerReferences':[{'apiVersion':'v1','kind':'Pod','name':'o',"
            + "'uid':'1','blockOwnerDeletion':%s}]}}";
    TestClient user = client.as("u");
    JsonObject created = user.post(MAPS, owned.formatted("a", false)).ok();
    assertThat(user.post(MAPS, owned.formatted("b", true)).rejected(403))
        .contains("blockOwnerDeletion");
    client.post(MAPS, owned.formatted("b", true)).ok();
    created.object("metadata").remove("ownerReferences");
    assertThat(user.put(MAPS + "/a", created).rejected(403)).contains("you can't delete");
  }

  @Test
  void runtimeConfigRemovesApis() throws Exception {
    start("--runtime-config=autoscaling/v1=false,autoscaling/v2=false,batch/v1/cronjobs=false");
    client.get("/apis/autoscaling/v2/horizontalpodautoscalers").rejected(404);
    client.get("/apis/batch/v1/cronjobs").rejected(404);
    client.get("/apis/batch/v1/jobs").ok();
    assertThat(client.text("/apis")).contains("batch/v1").doesNotContain("autoscaling");
    assertThat(client.text("/apis/batch/v1")).doesNotContain("cronjobs");
  }

  @Test
  void serverStartsWithOnlyTheCoreApi() throws Exception {
    start("--runtime-config=api/all=false,api/v1=true");
    client.get(MAPS).ok();
    client.get("/apis/apps/v1/deployments").rejected(404);
  }

  @Test
  void tokensFollowIssuersAndAudiences() throws Exception {
    start("--service-account-issuer=https://old", "--api-audiences=api");
    client.post(ACCOUNTS, "{'metadata':{'name':'a'}}").ok();
    JsonObject issued = client.post(ACCOUNTS + "/a/token", "{'spec':{}}").ok();
    assertThat(issued.object("spec").strings("audiences")).containsExactly("api");
    String token = issued.object("status").string("token");
    String newIssuer = "--service-account-issuer=https://new";
    String oldIssuer = "--service-account-issuer=https://old";
    assertThat(isAcceptedWith(token, newIssuer, oldIssuer, "--api-audiences=x,api")).isTrue();
    assertThat(isAcceptedWith(token, newIssuer, "--api-audiences=api")).isFalse();
    assertThat(isAcceptedWith(token, oldIssuer, "--api-audiences=x")).isFalse();
  }

  private boolean isAcceptedWith(String token, String... flags) throws Exception {
    stop();
    start(flags);
    return client
        .post("/apis/authentication.k8s.io/v1/tokenreviews", "{'spec':{'token':'" + token + "'}}")
        .ok()
        .object("status")
        .bool("authenticated");
  }

  @Test
  void tlsFlagsRestrictTheHandshake() throws Exception {
    start(
        "--tls-cipher-suites=TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305,TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305");
    assertThat(tls12CipherSuite()).contains("CHACHA20");
    stop();
    start("--tls-min-version=VersionTLS13");
    client.get(MAPS).ok();
    assertThatThrownBy(this::tls12CipherSuite).isInstanceOf(SSLException.class);
  }

  private String tls12CipherSuite() throws Exception {
    int port = server.server().addresses().getFirst().getPort();
    SSLSocketFactory sockets = TestClient.admin(pki).sslContext().getSocketFactory();
    try (SSLSocket socket = (SSLSocket) sockets.createSocket("127.0.0.1", port)) {
      socket.setEnabledProtocols(new String[] {"TLSv1.2"});
      socket.startHandshake();
      return socket.getSession().getCipherSuite();
    }
  }

  @Test
  void tokenLifetimeIsLimited() throws Exception {
    start("--service-account-max-token-expiration=2h");
    client.post(ACCOUNTS, "{'metadata':{'name':'a'}}").ok();
    JsonObject issued =
        client.post(ACCOUNTS + "/a/token", "{'spec':{'expirationSeconds':9000}}").ok();
    assertThat(issued.integerAt("spec", "expirationSeconds")).isEqualTo(7_200);
  }

  @Test
  void proxyPassesTheUid() throws Exception {
    String proxy =
        CertificateSubject.of(TestClient.admin(pki).certificateChain().getFirst()).user();
    start(
        "--requestheader-client-ca-file=" + pki.caCertificate(CertificateSet.API_SERVER),
        "--requestheader-allowed-names=" + proxy,
        "--requestheader-uid-headers=X-Remote-Uid");
    JsonObject review =
        client
            .withHeader("x-remote-user", Headers.encodeText("Zoë 李"))
            .withHeader("x-remote-uid", "42")
            .post("/apis/authentication.k8s.io/v1/selfsubjectreviews", "{}")
            .ok();
    assertThat(review.stringAt("status", "userInfo", "uid")).isEqualTo("42");
    assertThat(review.stringAt("status", "userInfo", "username")).isEqualTo("Zoë 李");
  }

  @Test
  void impersonatedNamesAreUtf8() throws Exception {
    start();
    JsonObject review =
        client
            .withHeader("impersonate-user", Headers.encodeText("Zoë 李"))
            .withHeader("impersonate-group", Headers.encodeText("équipe"))
            .post("/apis/authentication.k8s.io/v1/selfsubjectreviews", "{}")
            .ok();
    assertThat(review.stringAt("status", "userInfo", "username")).isEqualTo("Zoë 李");
    assertThat(review.objectAt("status", "userInfo").strings("groups")).contains("équipe");
  }
}
