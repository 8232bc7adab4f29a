package kontiki.node.kubelet.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Random;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import kontiki.node.cri.fake.FakeRuntime;
import kontiki.node.kubelet.Kubelet;
import kontiki.node.kubelet.KubeletUnderTest;
import kontiki.node.kubelet.mount.LinuxMounter;
import kontiki.node.kubelet.runtime.CgroupManager;
import kontiki.node.kubelet.settings.KubeletConfig;
import kontiki.node.kubelet.settings.KubeletSettings;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.memory.MemoryApi;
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

/**
 * Tests access without a client certificate: Prometheus is allowed; other users and anonymous
 * requests are not.
 */
class KubeletServerTest {
  private static final String PROMETHEUS = "system:serviceaccount:monitoring:prometheus";

  @TempDir static Path directory;

  private static PkiDirectory pki;
  private static Kubelet kubelet;
  private static ApiClient api;
  private static HttpsClient https;
  private static HttpsClient apiServer;

  @BeforeAll
  static void start() throws Exception {
    pki = KubeletUnderTest.certificates(directory.resolve("pki"), "127.0.0.1");
    MemoryApi memory = new MemoryApi(InstantSource.system(), new Random(3));
    memory.permit(PROMETHEUS);
    api = new ApiClient(new FakeTokenReviewApi(memory));
    kubelet = startKubelet("default");
    String caPem = Files.readString(pki.caCertificate(CertificateSet.API_SERVER_NODE));
    https = HttpsClient.create(TlsIdentity.ofPem(null, null, caPem));
    apiServer = HttpsClient.create(identity(pki, "apiserver"));
  }

  private static Kubelet startKubelet(String name, Object... fields) throws IOException {
    CertificateSet set = CertificateSet.API_SERVER_NODE;
    InstantSource clock = InstantSource.system();
    KubeletConfig config =
        new KubeletConfig(
            KubeletUnderTest.NODE,
            List.of("127.0.0.1"),
            directory.resolve(name),
            directory.resolve(name + "-logs"),
            0,
            List.of("10.96.0.10"),
            "cluster.local",
            "docker.io/kontiki/pause:1",
            "/kontiki-test",
            KubeletSettings.of(JsonObject.of(fields)));
    return Kubelet.start(
        config,
        new Kubelet.Dependencies(
            new FakeRuntime(clock),
            api,
            TlsIdentity.trusting(pki.caCertificate(set)),
            identity(pki, KubeletUnderTest.NODE),
            TlsIdentity.trusting(pki.caCertificate(set)),
            new LinuxMounter(),
            new CgroupManager(directory.resolve("cgroup")),
            clock));
  }

  private static TlsIdentity identity(PkiDirectory pki, String name) {
    CertificateSet set = CertificateSet.API_SERVER_NODE;
    return TlsIdentity.load(pki.certificate(set, name), pki.key(set, name), pki.caCertificate(set));
  }

  @AfterAll
  static void stop() throws IOException {
    apiServer.close();
    https.close();
    kubelet.close();
    api.close();
    new LinuxMounter().unmountBelow(directory);
  }

  private static String get(HttpsClient client, String path, String authorization)
      throws Exception {
    return get(kubelet, client, path, authorization);
  }

  private static String get(Kubelet target, HttpsClient client, String path, String authorization)
      throws Exception {
    int port = target.addresses().getFirst().getPort();
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port + path));
    if (!authorization.isEmpty()) {
      request.header("authorization", authorization);
    }
    HttpResponse<InputStream> response = client.send(request.build());
    try (InputStream body = response.body()) {
      String text = new String(body.readAllBytes(), StandardCharsets.UTF_8);
      return response.statusCode() + " " + text.lines().findFirst().orElse("");
    }
  }

  @ParameterizedTest(name = "{0} {1}")
  @CsvSource(
      delimiter = '|',
      value = {
        "/metrics|Bearer token-of-" + PROMETHEUS + "|200 # HELP ",
        "/healthz|bearer  token-of-" + PROMETHEUS + "|200 ok",
        "/metrics|Bearer token-of-somebody|403 Forbidden (user=somebody, verb=get, resource=nodes,"
            + " subresource(s)=[metrics])",
        "/healthz|Bearer token-of-somebody|403 Forbidden (user=somebody, verb=get, resource=nodes,"
            + " subresource(s)=[healthz, proxy])",
        "/configz|Bearer token-of-somebody|403 Forbidden (user=somebody, verb=get, resource=nodes,"
            + " subresource(s)=[configz, proxy])",
        "/metrics|Bearer stolen|401 Unauthorized",
        "/metrics|Basic dG9rZW4=|401 Unauthorized",
        "/metrics|''|401 Unauthorized",
        "/healthz|''|401 Unauthorized",
        "/nothing|''|401 Unauthorized",
      })
  void authorizesBearerTokenAsItsUser(String path, String authorization, String response)
      throws Exception {
    assertThat(get(https, path, authorization)).startsWith(response);
  }

  @Test
  void certificateTakesPrecedenceOverToken() throws Exception {
    assertThat(get(apiServer, "/healthz", "")).isEqualTo("200 ok");
    assertThat(get(apiServer, "/metrics", "Bearer token-of-" + PROMETHEUS))
        .startsWith("403 Forbidden (user=kube-apiserver-kubelet-client,");
  }

  /** CVE-2019-11248: the profiler was served beside the health check, without authentication. */
  @ParameterizedTest
  @CsvSource({"/debug/pprof/", "/debug/pprof/heap", "/healthz/debug/pprof", "/debug/flags/v"})
  void servesNoDebugEndpoints(String path) throws Exception {
    assertThat(get(https, path, "")).startsWith("401");
    assertThat(get(https, path, "Bearer token-of-" + PROMETHEUS)).startsWith("404");
  }

  /** CVE-2020-8551: each new path of a request became a series of the kubelet's metrics. */
  @Test
  void requestsDoNotAddMetricSeries() throws Exception {
    String token = "Bearer token-of-" + PROMETHEUS;
    assertThat(get(https, "/chosen-anonymously", "")).startsWith("401");
    assertThat(get(https, "/chosen-with-a-token", token)).startsWith("404");

    URI metrics =
        URI.create("https://127.0.0.1:" + kubelet.addresses().getFirst().getPort() + "/metrics");
    try (InputStream body =
        https.send(HttpRequest.newBuilder(metrics).header("authorization", token).build()).body()) {
      assertThat(new String(body.readAllBytes(), StandardCharsets.UTF_8))
          .contains("kubelet_node_name")
          .doesNotContain("chosen");
    }
  }

  @Test
  void configzHasEffectiveSettingsAndNoSecrets() throws Exception {
    JsonObject header = JsonObject.of("Authorization", JsonArray.of("secret"));
    try (Kubelet own = startKubelet("configz", "maxPods", 250L, "staticPodURLHeader", header)) {
      assertThat(get(own, https, "/configz", "Bearer token-of-" + PROMETHEUS))
          .startsWith("200 {\"kubeletconfig\":{")
          .contains("\"maxPods\":250", "\"memorySwap\":{\"swapBehavior\":\"NoSwap\"}")
          .doesNotContain("secret");
    }
  }

  @Test
  void onlyItsOwnNodeReadsConfigzWithoutARole() throws Exception {
    String node = "Bearer token-of-system:node:" + KubeletUnderTest.NODE;
    assertThat(get(https, "/configz", node)).startsWith("200");
    assertThat(get(https, "/pods", node)).startsWith("403");
    assertThat(get(https, "/configz", node + "-other")).startsWith("403");
  }

  @Test
  void debuggingHandlersCanBeDisabled() throws Exception {
    String token = "Bearer token-of-" + PROMETHEUS;
    try (Kubelet own = startKubelet("no-debugging", "enableDebuggingHandlers", false)) {
      for (String path : List.of("/exec/a/b/c", "/containerLogs/a/b/c", "/logsearch")) {
        assertThat(get(own, https, path, token)).isEqualTo("405 Debug endpoints are disabled.");
      }
      assertThat(get(own, https, "/pods", token)).startsWith("200");
    }
  }

  @Test
  void tokensCanBeDisabled() throws Exception {
    JsonObject authentication = JsonObject.of("webhook", JsonObject.of("enabled", false));
    try (Kubelet own = startKubelet("no-tokens", "authentication", authentication)) {
      assertThat(get(own, https, "/healthz", "Bearer token-of-" + PROMETHEUS)).startsWith("401");
      assertThat(get(own, apiServer, "/healthz", "")).isEqualTo("200 ok");
    }
  }

  private static String handshakeWithTls12(Kubelet target) throws IOException {
    try (SSLSocket socket =
        (SSLSocket)
            identity(pki, "apiserver")
                .sslContext()
                .getSocketFactory()
                .createSocket("127.0.0.1", target.addresses().getFirst().getPort())) {
      socket.setEnabledProtocols(new String[] {"TLSv1.2"});
      socket.startHandshake();
      return socket.getSession().getCipherSuite();
    }
  }

  @Test
  void restrictsTls() throws Exception {
    JsonArray suites =
        JsonArray.of(
            "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305", "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305");
    assertThat(handshakeWithTls12(kubelet)).contains("AES");
    try (Kubelet own = startKubelet("suites", "tlsCipherSuites", suites)) {
      assertThat(handshakeWithTls12(own)).contains("CHACHA20");
    }
    try (Kubelet own = startKubelet("version", "tlsMinVersion", "VersionTLS13")) {
      assertThatThrownBy(() -> handshakeWithTls12(own)).isInstanceOf(SSLException.class);
      assertThat(get(own, apiServer, "/healthz", "")).isEqualTo("200 ok");
    }
  }
}
