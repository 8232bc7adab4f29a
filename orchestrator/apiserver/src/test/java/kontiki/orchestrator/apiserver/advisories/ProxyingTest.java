package kontiki.orchestrator.apiserver.advisories;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import kontiki.orchestrator.apiserver.TestBackendServer;
import kontiki.orchestrator.apiserver.TestClient;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.transport.Headers;
import kontiki.pki.transport.HttpExchange;
import kontiki.pki.transport.HttpsClient;
import kontiki.pki.transport.TlsIdentity;
import kontiki.pki.transport.TlsServer;
import kontiki.pki.transport.UpgradedConnection;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the API server as a proxy for a misbehaving kubelet and aggregated API server. */
class ProxyingTest extends SharedApiServerTestBase {
  private static final String API_SERVICES = "/apis/apiregistration.k8s.io/v1/apiservices";
  private static final String GROUP = "/apis/sample.example.com/v1";
  private static final String NODE_PROXY = "/api/v1/nodes/kn1/proxy";
  private static final String EXEC = DEFAULT + "/pods/web/exec?stdout=true&command=";

  /** The path of each request that reached a backend, apart from discovery. */
  private final List<String> received = new CopyOnWriteArrayList<>();

  private TlsServer kubelet;
  private TlsServer aggregated;
  private HttpsClient https;

  @BeforeAll
  void startBackends() throws Exception {
    PkiDirectory pki = server.pki();
    CertificateSet nodes = CertificateSet.API_SERVER_NODE;
    kubelet =
        TlsServer.builder()
            .listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .identity(
                TlsIdentity.load(
                    pki.certificate(nodes, "kn1"), pki.key(nodes, "kn1"), pki.caCertificate(nodes)))
            .http(this::serve)
            .start();
    aggregated = TestBackendServer.with(pki).http(this::serve).start();
    https = HttpsClient.create(TestClient.admin(pki));
    node("kn1", "127.0.0.1", port(kubelet));
    pod("web", "kn1");
    String service =
        "{'metadata':{'name':'sample'},'spec':{'type':'ExternalName','externalName':'localhost'}}";
    admin.post(DEFAULT + "/services", service).ok();
    String apiService =
        """
        {'metadata':{'name':'v1.sample.example.com'},'spec':{'group':'sample.example.com',
         'version':'v1','groupPriorityMinimum':2000,'versionPriority':200,'caBundle':'%s',
         'service':{'name':'sample','namespace':'default','port':%d}}}
        """;
    byte[] ca = Files.readAllBytes(pki.caCertificate(CertificateSet.API_SERVER));
    String bundle = Base64.getEncoder().encodeToString(ca);
    admin.post(API_SERVICES, apiService.formatted(bundle, port(aggregated))).ok();
    admin.await(API_SERVICES, event -> event.toString().contains("\"Passed\""));
  }

  @AfterAll
  void stopBackends() {
    https.close();
    kubelet.close();
    aggregated.close();
  }

  @BeforeEach
  void forgetRequests() {
    received.clear();
  }

  /** Redirects to the query's {@code to} or {@code command}, and rejects every other upgrade. */
  private void serve(HttpExchange exchange) {
    if (exchange.path().equals(GROUP) || exchange.path().startsWith("/openapi")) {
      String list = "{\"kind\":\"APIResourceList\",\"resources\":[]}";
      exchange.respond(200, list);
      return;
    }
    received.add(exchange.path());
    String to = exchange.query("to").or(() -> exchange.query("command")).orElse("");
    if (!to.isEmpty() && !to.equals("refuse")) {
      exchange.respond(307, Headers.of("location", to), new byte[0]);
    } else if (exchange.header("upgrade").isPresent()) {
      exchange.respond(400, "no upgrade");
    } else {
      exchange.respond(200, exchange.headers().toString());
    }
  }

  private static int port(TlsServer backend) {
    return backend.addresses().getFirst().getPort();
  }

  private void node(String name, String address, int port) throws Exception {
    admin.post("/api/v1/nodes", "{'metadata':{'name':'%s'}}".formatted(name)).ok();
    String status =
        """
        {'status':{'addresses':[{'type':'InternalIP','address':'%s'}],
         'daemonEndpoints':{'kubeletEndpoint':{'Port':%d}}}}
        """;
    String path = "/api/v1/nodes/" + name + "/status";
    admin.patch(path, "merge-patch", status.formatted(address, port)).ok();
    admin.await("/api/v1/nodes", event -> event.toString().contains("\"" + address + "\""));
  }

  private void pod(String name, String node) throws Exception {
    String pod =
        "{'metadata':{'name':'%s'},'spec':{'nodeName':'%s','containers':[{'name':'c','image':'i'}]}}";
    admin.post(DEFAULT + "/pods", pod.formatted(name, node)).ok();
  }

  private HttpResponse<String> get(String path, String... headers) throws Exception {
    HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(server.url() + path));
    if (headers.length > 0) {
      request.headers(headers);
    }
    return https.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  private static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8);
  }

  /** CVE-2018-1002105: the next request on the connection must not go straight to the backend. */
  @ParameterizedTest
  @ValueSource(strings = {EXEC + "refuse", NODE_PROXY + "/stream", GROUP + "/things"})
  void rejectedUpgradeLeavesNoTunnelToBackend(String path) throws IOException {
    URI url = URI.create(server.url());
    var sockets = TestClient.admin(server.pki()).sslContext().getSocketFactory();
    try (Socket socket = sockets.createSocket(url.getHost(), url.getPort())) {
      socket.setSoTimeout(60_000);
      String upgrade = "Connection: Upgrade\r\nUpgrade: SPDY/3.1\r\n";
      send(socket, path, upgrade);
      assertThat(readThrough(socket.getInputStream(), "no upgrade")).startsWith("HTTP/1.1 400 ");
      send(socket, "/runningpods", "Connection: close\r\n");
      assertThat(socket.getInputStream().readAllBytes()).asString().doesNotContain("200 OK");
    }
    assertThat(received).hasSize(1);
  }

  private static void send(Socket socket, String path, String headers) throws IOException {
    String request = "GET " + path + " HTTP/1.1\r\nHost: a\r\n" + headers + "\r\n";
    socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
  }

  private static String readThrough(InputStream in, String end) throws IOException {
    StringBuilder text = new StringBuilder();
    while (text.indexOf(end) < 0) {
      int next = in.read();
      assertThat(next).as("the connection closed after: %s", text).isNotNegative();
      text.append((char) next);
    }
    return text.toString();
  }

  /** CVE-2018-1002102 (the server followed it) and CVE-2020-8559 (the client did). */
  @ParameterizedTest
  @ValueSource(strings = {EXEC, NODE_PROXY + "/stream?to=", GROUP + "/things?to="})
  void upgradeRedirectIsNeitherFollowedNorForwarded(String path) throws IOException {
    URI uri = URI.create(server.url() + path + encoded("/exec/kube-system/other/c"));
    Headers upgrade = Headers.of("connection", "Upgrade", "upgrade", "SPDY/3.1");
    try (UpgradedConnection response =
        https.upgrade(new UpgradedConnection.Request("GET", uri, upgrade))) {
      assertThat(response.headers().first("location")).isEmpty();
      assertThat(response.status()).isEqualTo(502);
    }
    assertThat(received).hasSize(1);
  }

  /** CVE-2022-3172. */
  @Test
  void aggregatedServerRedirectIsNotForwarded() throws Exception {
    HttpResponse<String> response = get(GROUP + "/things?to=" + encoded("https://other.invalid/"));
    assertThat(response.headers().firstValue("location")).isEmpty();
    assertThat(response.statusCode()).isEqualTo(502);
  }

  /** CVE-2020-8559 without an upgrade: clients send their credentials to any redirect target. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "https://other.invalid/",
        "//other.invalid/",
        "///other.invalid/../../../../..",
        "https:other.invalid",
        "\\\\other.invalid/",
        "../../../secrets",
        "/../../../secrets",
        "/%2e%2E/%2e%2e/%2e%2e/secrets",
        NODE_PROXY + "/../../../secrets",
        NODE_PROXY + "-other/pods"
      })
  void redirectCannotLeaveProxy(String location) throws Exception {
    HttpResponse<String> response = get(NODE_PROXY + "/a?to=" + encoded(location));
    assertThat(response.headers().firstValue("location")).isEmpty();
    assertThat(response.statusCode()).isEqualTo(502);
  }

  @ParameterizedTest
  @ValueSource(strings = {"/login?next=/../a", "login", "../b/", "?page={2}", NODE_PROXY + "/c"})
  void redirectWithinProxyIsForwarded(String location) throws Exception {
    HttpResponse<String> response = get(NODE_PROXY + "/a/b?to=" + encoded(location));
    assertThat(response.statusCode()).isEqualTo(307);
    assertThat(response.headers().firstValue("location").orElseThrow()).endsWith(location);
  }

  /** CVE-2026-126533, as far as it is described: a backend obtained a credential. */
  @ParameterizedTest
  @ValueSource(strings = {NODE_PROXY + "/headers", GROUP + "/headers"})
  void backendNeverSeesCallersToken(String path) throws Exception {
    String token = "the-callers-token";
    String protocol = "base64url.bearer.authorization.k8s.io." + token + ", v4.channel.k8s.io";
    HttpResponse<String> response =
        get(
            path,
            "authorization",
            "Bearer " + token,
            "proxy-authorization",
            "Bearer " + token,
            "sec-websocket-protocol",
            protocol);
    assertThat(response.body()).contains("v4.channel.k8s.io").doesNotContain(token);
  }

  /** CVE-2022-3294: a node names the address of a server that is not a kubelet. */
  @Test
  void kubeletMustPresentKubeletCertificate() throws Exception {
    node("redirected", "localhost", port(aggregated));
    pod("redirected", "redirected");
    admin.get("/api/v1/nodes/redirected/proxy/a").rejected(503);
    admin.get(DEFAULT + "/pods/redirected/log").rejected(500);
    assertThat(admin.get("/api/v1/nodes/https:kn1:" + port(aggregated) + "/proxy/a").rejected(400))
        .isEqualTo("address not allowed");
    assertThat(received).isEmpty();
  }

  /** CVE-2022-3294: the address must not control the path that the API server requests. */
  @Test
  void nodeAddressIsOnlyUsedAsHost() throws Exception {
    node("forged", "::ffff:127.0.0.1]:" + port(kubelet) + "/chosen?rest=[", 1);
    pod("forged", "forged");
    TestClient.Response response = admin.get(DEFAULT + "/pods/forged/log");
    assertThat(received).isEmpty();
    assertThat(response.rejected(500)).contains("is not an IP address or a DNS name");
  }

  /** CVE-2015-7528. */
  @Test
  void containerNameCannotSelectAnotherPodsLog() throws Exception {
    String log = DEFAULT + "/pods/web/log?container=";
    assertThat(admin.get(log + encoded("../../kube-system/other/c")).rejected(400))
        .contains("is not valid for pod web");
    admin.get(log + "c").ok();
    assertThat(received).containsExactly("/containerLogs/default/web/c");
  }
}
