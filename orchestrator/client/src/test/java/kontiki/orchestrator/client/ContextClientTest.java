package kontiki.orchestrator.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import javax.net.ServerSocketFactory;
import javax.net.ssl.SSLContext;
import kontiki.orchestrator.client.internal.transport.FailoverTransport;
import kontiki.orchestrator.client.internal.transport.ReadTimeout;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.ClusterPlan;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.transport.Headers;
import kontiki.pki.transport.TlsIdentity;
import kontiki.pki.transport.TlsServer;
import kontiki.pki.transport.UpgradedConnection;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests credential plugins, proxies and server names against a server that echoes credentials. */
class ContextClientTest {
  private static final CertificateSet SET = CertificateSet.API_SERVER;
  private static final String V1 = "client.authentication.k8s.io/v1";
  private static final String EXEC =
      "exec: {apiVersion: " + V1 + ", command: ./plugin, interactiveMode: Never}";

  /** A name in the server's certificate, which only the proxy can reach. */
  private static final String REMOTE = "api.invalid";

  @TempDir private static Path shared;
  private static PkiDirectory pki;
  private static TlsIdentity serving;
  private static TlsServer server;
  private static int port;

  @TempDir private Path directory;

  @BeforeAll
  static void startServer() throws IOException {
    ClusterPlan plan = ClusterPlan.of(List.of(), List.of(), List.of("127.0.0.1", REMOTE));
    pki = PkiDirectory.create(shared.resolve("pki"), plan, InstantSource.system());
    serving =
        TlsIdentity.load(
            pki.certificate(SET, "apiserver"), pki.key(SET, "apiserver"), pki.caCertificate(SET));
    server =
        TlsServer.builder()
            .listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .identity(serving)
            .clientAuth(TlsServer.ClientAuth.OPTIONAL)
            .http(exchange -> {
              if (exchange.path().equals("/hangs")) {
                var closed = new CountDownLatch(1);
                exchange.onClose(closed::countDown);
                exchange.stream(200, Headers.empty()).flush();
                closed.await();
                return;
              }
              String seen =
                  exchange.header("authorization").orElse("")
                      + exchange.header("proxy-authorization").orElse("")
                      + exchange.peerCertificates().stream()
                          .findFirst()
                          .map(certificate -> certificate.getSubjectX500Principal().getName())
                          .orElse("");
              int status = exchange.path().equals("/expired") ? 401 : 200;
              exchange.respond(status, Headers.empty(), seen.getBytes(UTF_8));
            })
            .start();
    port = server.addresses().getFirst().getPort();
  }

  @AfterAll
  static void stopServer() {
    server.close();
  }

  private KubeConfig config(String host, String cluster, String user) {
    return KubeConfig.parse(
        """
        current-context: c
        contexts: [{name: c, context: {cluster: c, user: u}}]
        clusters: [{name: c, cluster: {server: "https://%s:%d", certificate-authority: %s, %s}}]
        users: [{name: u, user: {%s}}]
        """
            .formatted(host, port, pki.caCertificate(SET), cluster, user),
        directory);
  }

  private ApiClient connect(String user) {
    return ApiClient.connect(config("127.0.0.1", "", user));
  }

  private static String get(ApiClient client, String path) throws IOException {
    try (ApiTransport.Answer response = client.raw(ApiRequest.get(path))) {
      return new String(response.body().readAllBytes(), UTF_8);
    }
  }

  /** Returns what the server saw, which must be the same for a request and for an upgrade. */
  private static String echo(KubeConfig config) throws IOException, InterruptedException {
    ContextClient context = ContextClient.of(config);
    try (ApiClient client = ApiClient.connect(config, context, "test")) {
      String seen = get(client, "/");
      try (UpgradedConnection upgraded = context.upgrade("GET", "/", Headers.builder())) {
        assertThat(upgraded.readBody()).asString(UTF_8).isEqualTo(seen);
      }
      return seen;
    }
  }

  /** Writes a plugin in which $RUN counts its runs. */
  private void plugin(String script) throws IOException {
    Path file = directory.resolve("plugin");
    Files.writeString(
        file, "#!/bin/sh\ncd \"${0%/*}\"; echo >>runs; RUN=$(wc -l <runs)\n" + script + "\n");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
  }

  private static String printing(Map<String, String> status) {
    Map<String, Object> credential =
        Map.of("apiVersion", V1, "kind", "ExecCredential", "status", status);
    return "cat <<EOF\n" + Json.text(credential) + "\nEOF";
  }

  @Test
  @Timeout(60)
  void watchFailsIfTheServerDoesNotCloseItInTime() throws Exception {
    var watch = ApiRequest.get("/hangs?watch=true&timeoutSeconds=1");
    try (ContextClient client = ContextClient.of(config("127.0.0.1", "", "token: t"));
        var body = client.send(watch, "test").body()) {
      assertThatThrownBy(body::read).isInstanceOf(SocketTimeoutException.class);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "/api/v1/pods?watch=true&timeoutSeconds=300, 310",
    "/api/v1/pods?timeoutSeconds=30&watch=1&resourceVersion=7, 40",
    "/api/v1/pods?watch=true&timeoutSeconds=0, 3610",
    "/api/v1/pods?watch=1, 3610",
    "/api/v1/pods?limit=500&timeoutSeconds=1, 120",
    "/api/v1/namespaces/a/pods/b/log?follow=false, 120",
    "/api/v1/namespaces/a/pods/b/log?container=c&follow=true, 0",
    "/api/v1/namespaces/a/pods/b/proxy/events, 0"
  })
  void readTimeoutDependsOnTheKindOfRequest(String path, long seconds) {
    assertThat(ReadTimeout.of(ApiRequest.get(path))).hasSeconds(seconds);
  }

  @Test
  void cachesTokenUntilServerRejectsIt() throws IOException {
    plugin(printing(Map.of("token", "t$RUN", "expirationTimestamp", "2999-01-01T00:00:00+02:00")));
    try (ApiClient client = connect(EXEC)) {
      assertThat(List.of(get(client, "/"), get(client, "/expired"), get(client, "/")))
          .containsExactly("Bearer t1", "Bearer t1", "Bearer t2");
    }
  }

  @Test
  void runsPluginAgainAfterExpiry() throws IOException {
    plugin(printing(Map.of("token", "t$RUN", "expirationTimestamp", "2000-01-01T00:00:00Z")));
    try (ApiClient client = connect(EXEC)) {
      assertThat(List.of(get(client, "/"), get(client, "/")))
          .containsExactly("Bearer t1", "Bearer t2");
    }
  }

  @Test
  void presentsAndRotatesCertificateOfPlugin() throws IOException {
    plugin(
        printing(
            Map.of(
                "clientCertificateData", Files.readString(pki.certificate(SET, "admin")),
                "clientKeyData", Files.readString(pki.key(SET, "admin")))));
    try (ApiClient client = connect(EXEC)) {
      assertThat(get(client, "/expired")).contains("admin");
      plugin(printing(Map.of("token", "t")));
      assertThat(get(client, "/")).isEqualTo("Bearer t");
    }
  }

  @Test
  void passesArgumentsEnvironmentAndClusterInfo() throws Exception {
    plugin(
        "printf %s \"$KUBERNETES_EXEC_INFO\" >info\n" + printing(Map.of("token", "$1-$NAME-$RUN")));
    String more = ", args: [a b], env: [{name: NAME, value: c}], provideClusterInfo: True}";
    String extension = "extensions: [{name: client.authentication.k8s.io/exec, extension: {n: 1}}]";
    assertThat(echo(config("127.0.0.1", extension, EXEC.replace("}", more))))
        .isEqualTo("Bearer a b-c-1");
    assertThat(directory.resolve("info"))
        .content()
        .contains(
            "\"kind\":\"ExecCredential\"",
            "\"interactive\":false",
            "\"server\":\"https://127.0.0.1:",
            "\"certificate-authority-data\":\"LS0t",
            "\"config\":{\"n\":1}");
  }

  @Test
  void tokenInKubeconfigOverridesPlugin() throws Exception {
    assertThat(echo(config("127.0.0.1", "", EXEC + ", token: fixed"))).isEqualTo("Bearer fixed");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          exit 3                  | failed with exit code 3
          echo secret             | did not print a JSON object
          echo {}                 | did not print an ExecCredential of client.authentication.k8s.io/v1
          head -c 2000000 /dev/zero | printed more than 1048576 bytes
          """)
  void reportsFailedPlugin(String script, String message) throws IOException {
    plugin(script);
    assertRequestFails(EXEC, message);
  }

  @Test
  void reportsUnusableCredential() throws IOException {
    assertRequestFails(EXEC.replace("}", ", installHint: Install it.}"), "started. Install it.");
    plugin(printing(Map.of("clientKeyData", "secret")));
    assertRequestFails(EXEC, "must return a token, or both a certificate and its key");
    plugin(printing(Map.of("token", "secret\n")));
    assertRequestFails(EXEC, "not printable ASCII");
    plugin(printing(Map.of("token", "secret", "expirationTimestamp", "soon")));
    assertRequestFails(EXEC, "RFC 3339");
  }

  private void assertRequestFails(String user, String message) {
    try (ApiClient client = connect(user)) {
      assertThatThrownBy(() -> get(client, "/"))
          .hasMessageContainingAll("credential plugin", message)
          .hasMessageNotContaining("secret");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          /v1,     | /v1alpha1,       | exec.apiVersion
          Never    | Sometimes        | exec.interactiveMode
          command: | other:           | exec.command
          Never    | Never, args: [1] | exec.args
          Never    | Never, env: [{}] | exec.env
          exec:    | auth-provider:   | auth-provider
          """)
  void rejectsInvalidPlugin(String valid, String invalid, String message) {
    assertThatThrownBy(() -> connect(EXEC.replace(valid, invalid))).hasMessageContaining(message);
  }

  @Test
  void rejectsImpersonationRatherThanUseWiderPermissions() {
    assertThatThrownBy(() -> connect("token: t, as: viewer")).hasMessageContaining("impersonation");
  }

  @Test
  void verifiesCertificateAgainstServerName() throws Exception {
    assertThat(echo(config("localhost", "tls-server-name: " + REMOTE, "token: t")))
        .isEqualTo("Bearer t");
    KubeConfig wrong = config("127.0.0.1", "tls-server-name: other.invalid", "token: t");
    assertThatThrownBy(() -> echo(wrong)).hasMessageContaining("other.invalid");
    try (ContextClient client = ContextClient.of(wrong)) {
      assertThatThrownBy(() -> client.upgrade("GET", "/", Headers.builder()))
          .hasMessageContaining("other.invalid");
    }
  }

  private LoopbackProxy proxy(String scheme, String credentials) throws IOException {
    ServerSocketFactory sockets =
        scheme.equals("https")
            ? serving.sslContext().getServerSocketFactory()
            : ServerSocketFactory.getDefault();
    return new LoopbackProxy(sockets, scheme.equals("socks5"), credentials, port);
  }

  private KubeConfig through(LoopbackProxy proxy, String prefix) {
    return config(REMOTE, "proxy-url: '" + prefix + "127.0.0.1:" + proxy.port() + "'", "token: t");
  }

  @ParameterizedTest
  @ValueSource(strings = {"http", "socks5"})
  void connectsThroughProxy(String scheme) throws Exception {
    try (LoopbackProxy proxy = proxy(scheme, "")) {
      assertThat(echo(through(proxy, scheme + "://"))).isEqualTo("Bearer t");
      assertThat(proxy.targets).containsExactly(REMOTE + ":" + port, REMOTE + ":" + port);
    }
  }

  @ParameterizedTest
  @CsvSource({"http, 407, 407", "socks5, authentication is required, wrong user name or password"})
  void authenticatesToProxy(String scheme, String ifMissing, String ifWrong) throws Exception {
    try (LoopbackProxy proxy = proxy(scheme, "jane:p@ss")) {
      assertThat(echo(through(proxy, scheme + "://jane:p%40ss@"))).isEqualTo("Bearer t");
      assertThatThrownBy(() -> echo(through(proxy, scheme + "://")))
          .hasMessageContainingAll("proxy 127.0.0.1:", ifMissing);
      assertThatThrownBy(() -> echo(through(proxy, scheme + "://jane:secret@")))
          .hasMessageContaining(ifWrong)
          .hasMessageNotContaining("secret")
          .matches(FailoverTransport::isUnsent);
    }
  }

  @Test
  void verifiesHttpsProxyWithDefaultCas() throws Exception {
    SSLContext original = SSLContext.getDefault();
    try (LoopbackProxy proxy = proxy("https", "")) {
      assertThatThrownBy(() -> echo(through(proxy, "https://"))).hasMessageContaining("PKIX");
      SSLContext.setDefault(TlsIdentity.trusting(pki.caCertificate(SET)).sslContext());
      assertThat(echo(through(proxy, "https://"))).isEqualTo("Bearer t");
    } finally {
      SSLContext.setDefault(original);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"ftp://u:secret@127.0.0.1", "127.0.0.1", "http://u:secret x@127.0.0.1"})
  void rejectsInvalidProxyUrl(String url) {
    KubeConfig config = config(REMOTE, "proxy-url: '" + url + "'", "token: t");
    assertThatThrownBy(() -> ContextClient.of(config))
        .hasMessageContaining("proxy")
        .hasMessageNotContaining("secret");
    assertThatThrownBy(config::connection).hasMessageContaining("proxy-url");
  }

  @Test
  void componentSendsOnlyItsOwnToken() throws IOException {
    try (ApiClient client = ApiClient.forComponent(config("127.0.0.1", "", "token: own"), "test")) {
      assertThat(client.send(ApiRequest.get("/").withHeader("Authorization", "Bearer other")))
          .asString(UTF_8)
          .isEqualTo("Bearer own");
    }
  }

  /** A load balancer that terminates TLS may offer only HTTP/1.1. */
  @Test
  void componentFallsBackToHttp1() throws IOException {
    HttpsServer http1 = HttpsServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    http1.setHttpsConfigurator(new HttpsConfigurator(serving.sslContext()));
    http1.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(200, 0);
          try (exchange) {
            exchange.getRequestBody().transferTo(exchange.getResponseBody());
          }
        });
    http1.start();
    KubeConfig config =
        config("127.0.0.1", "", "token: own")
            .withServers(List.of("https://127.0.0.1:" + http1.getAddress().getPort()));
    try (ApiClient client = ApiClient.forComponent(config, "test")) {
      assertThat(client.send(ApiRequest.of("POST", "/", "text/plain", "body".getBytes(UTF_8))))
          .asString(UTF_8)
          .isEqualTo("body");
    } finally {
      http1.stop(0);
    }
  }
}
