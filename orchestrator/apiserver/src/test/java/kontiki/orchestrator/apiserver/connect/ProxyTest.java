package kontiki.orchestrator.apiserver.connect;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.Executors;
import kontiki.orchestrator.apiserver.EtcdProcess;
import kontiki.orchestrator.apiserver.KubectlRunner;
import kontiki.orchestrator.apiserver.TestApiServer;
import kontiki.orchestrator.apiserver.TestClient;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.transport.HttpsClient;
import kontiki.pki.transport.TlsIdentity;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The pod, service and node proxies, in front of an ordinary web server. */
class ProxyTest {
  private static final String NAMESPACE = "/api/v1/namespaces/default";
  private static final String POD = NAMESPACE + "/pods/web/proxy";

  @TempDir static Path directory;

  private static TestApiServer server;
  private static TestClient client;
  private static HttpsClient https;
  private static FakeKubelet node;
  private static HttpServer web;

  @BeforeAll
  static void start() throws Exception {
    InetAddress address = TestPods.hostAddress();
    web = HttpServer.create(new InetSocketAddress(address, 0), 0);
    web.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
    web.createContext("/", ProxyTest::serve);
    web.start();
    server = TestApiServer.start(directory, EtcdProcess.createPki(directory), new MemoryStorage());
    client = new TestClient(server);
    PkiDirectory pki = server.pki();
    https =
        HttpsClient.create(
            TlsIdentity.load(
                pki.certificate(CertificateSet.API_SERVER, "admin"),
                pki.key(CertificateSet.API_SERVER, "admin"),
                pki.caCertificate(CertificateSet.API_SERVER)));
    node = new FakeKubelet(pki);
    node.register(client);
    TestPods pods = TestPods.inDefault(client);
    pods.create("web", address.getHostAddress(), web.getAddress().getPort(), "]");
    pods.create("near", "127.0.0.1", web.getAddress().getPort(), "]");
    service(address.getHostAddress());
  }

  private static void service(String address) throws Exception {
    client
        .post(
            NAMESPACE + "/services",
            "{'apiVersion':'v1','kind':'Service','metadata':{'name':'site'},"
                + "'spec':{'ports':[{'name':'http','port':80},{'name':'none','port':81}]}}")
        .ok();
    String slices = "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices";
    String slice =
        "{'apiVersion':'discovery.k8s.io/v1','kind':'EndpointSlice','addressType':'IPv4',"
            + "'metadata':{'name':'%s','labels':{'kubernetes.io/service-name':'site'}},"
            + "'ports':[{'name':'%s','port':%d}],"
            + "'endpoints':[{'addresses':['%s'],'conditions':{'ready':%b}%s}]}";
    String pod = ",'targetRef':{'kind':'Pod','namespace':'default','name':'web'}";
    int port = web.getAddress().getPort();
    client.post(slices, slice.formatted("a", "http", port, address, true, pod)).ok();
    client.post(slices, slice.formatted("b", "http", 9, address, false, pod)).ok();
    client.post(slices, slice.formatted("c", "http", 9, "192.0.2.77", true, pod)).ok();
    client.post(slices, slice.formatted("d", "none", port, address, true, "")).ok();
  }

  @AfterAll
  static void stop() {
    if (web == null) {
      return; // The tests were skipped.
    }
    https.close();
    client.close();
    server.close();
    node.close();
    web.stop(0);
  }

  /** Echoes the request, except on a few paths that have fixed responses. */
  private static void serve(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getRawPath();
    String text =
        switch (path) {
          case "/page" -> {
            exchange.getResponseHeaders().set("content-type", "text/html; charset=utf-8");
            yield "<a href=\"/b?c=d\">ü</a><a href='next'></a><script>'<a href=\"/b\">'</script>";
          }
          case "/moved" -> {
            exchange.getResponseHeaders().set("location", "/there");
            yield "";
          }
          case "/who" ->
              "authorization=%s impersonate=%s remote=%s cookie=%s"
                  .formatted(
                      exchange.getRequestHeaders().get("authorization"),
                      exchange.getRequestHeaders().get("impersonate-user"),
                      exchange.getRequestHeaders().get("x-remote-user"),
                      exchange.getRequestHeaders().getFirst("cookie"));
          default -> {
            String body =
                new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            yield exchange.getRequestMethod() + " " + exchange.getRequestURI() + " " + body;
          }
        };
    exchange.getResponseHeaders().set("access-control-allow-origin", "*");
    exchange.getResponseHeaders().set("x-own", "yes");
    byte[] response = text.getBytes(StandardCharsets.UTF_8);
    boolean head = exchange.getRequestMethod().equals("HEAD");
    exchange.sendResponseHeaders(path.equals("/moved") ? 302 : 200, head ? -1 : response.length);
    if (!head) {
      exchange.getResponseBody().write(response);
    }
    exchange.close();
  }

  private static HttpResponse<String> request(String method, String path, String... headers)
      throws Exception {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(server.url() + path))
            .method(
                method,
                method.equals("GET") || method.equals("HEAD")
                    ? HttpRequest.BodyPublishers.noBody()
                    : HttpRequest.BodyPublishers.ofString("some"));
    if (headers.length > 0) {
      request.headers(headers);
    }
    return https.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  @ParameterizedTest
  @ValueSource(strings = {"GET", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"})
  void proxiesEveryMethod(String method) throws Exception {
    HttpResponse<String> response = request(method, POD + "/a%20b/?c=d%26");
    assertThat(response.statusCode()).isEqualTo(200);
    assertThat(response.body())
        .isEqualTo(method + " /a%20b/?c=d%26 " + (method.equals("GET") ? "" : "some"));
    assertThat(response.headers().firstValue("x-own")).contains("yes");
    assertThat(response.headers().firstValue("access-control-allow-origin")).isEmpty();
  }

  @Test
  void headResponseHasNoBody() throws Exception {
    HttpResponse<String> response = request("HEAD", POD + "/a");
    assertThat(response.statusCode()).isEqualTo(200);
    assertThat(response.body()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "/pods/http:web:%d/proxy/x",
    "/pods/web:%d/proxy/x",
    "/services/site:http/proxy/x",
    "/services/site:80/proxy/x",
    "/services/http:site:http/proxy/x"
  })
  void resolvesNamedPort(String path) throws Exception {
    String named = path.formatted(web.getAddress().getPort());
    assertThat(request("GET", NAMESPACE + named).body()).isEqualTo("GET /x ");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "/pods/near/proxy/|400|address not allowed",
        "/pods/ftp:web:1/proxy/|400|invalid pod request \"ftp:web:1\"",
        "/pods/none/proxy/|404|pods \"none\" not found",
        "/pods/web:1/proxy/|503|error trying to reach service",
        "/services/site:82/proxy/|503|no service port 82 found for service \"site\"",
        "/services/site:none/proxy/|503|no endpoints available for service \"site\"",
        "/pods/web/proxy/?dryRun=All|400|dryRun is not supported"
      })
  void rejectionsIncludeReason(String path, int code, String words) throws Exception {
    assertThat(client.get(NAMESPACE + path).rejected(code)).startsWith(words);
  }

  @Test
  void hidesClientIdentityFromBackend() throws Exception {
    HttpResponse<String> response =
        request("GET", POD + "/who", "x-remote-user", "somebody", "cookie", "a=b");
    assertThat(response.statusCode()).isEqualTo(200);
    assertThat(response.body())
        .isEqualTo("authorization=null impersonate=null remote=null cookie=a=b");
  }

  @Test
  void rewritesLinksThroughProxy() throws Exception {
    assertThat(request("GET", POD + "/page").body())
        .isEqualTo(
            "<a href=\""
                + POD
                + "/b?c=d\">ü</a><a href='next'></a><script>'<a href=\"/b\">'</script>");
    assertThat(request("GET", POD + "/moved").headers().firstValue("location"))
        .contains(POD + "/there");
    HttpResponse<String> bare = request("GET", POD + "?a=b");
    assertThat(bare.statusCode()).isEqualTo(301);
    assertThat(bare.headers().firstValue("location")).contains(POD + "/?a=b");
  }

  @Test
  void nodeProxyReachesKubelet() throws Exception {
    assertThat(request("GET", "/api/v1/nodes/kn1/proxy/pods?a=b").body())
        .isEqualTo("GET /pods?a=b");
    assertThat(request("GET", "/api/v1/nodes/kn1:" + node.port() + "/proxy/pods").body())
        .isEqualTo("GET /pods");
    assertThat(node.headers.toString()).doesNotContain("authorization", "x-remote");
    assertThat(client.get("/api/v1/nodes/kn1:1/proxy/").rejected(400))
        .isEqualTo("address not allowed");
  }

  @Test
  void kubectlReadsThroughProxies() throws Exception {
    for (Path each : KubectlRunner.versions()) {
      KubectlRunner kubectl =
          new KubectlRunner(
              each, server.kubeconfig(CertificateSet.API_SERVER, "admin"), directory, "");
      kubectl
          .run("get", "--raw", NAMESPACE + "/services/site:http/proxy/a?b=c")
          .ok()
          .outputContains("/a?b=c");
      kubectl.run("get", "--raw", POD).ok().outputContains("GET /");
    }
  }
}
