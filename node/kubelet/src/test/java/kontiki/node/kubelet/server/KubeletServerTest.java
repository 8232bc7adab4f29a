package kontiki.node.kubelet.server;

import static org.assertj.core.api.Assertions.assertThat;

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
import kontiki.node.cri.fake.FakeRuntime;
import kontiki.node.kubelet.Kubelet;
import kontiki.node.kubelet.KubeletConfig;
import kontiki.node.kubelet.KubeletUnderTest;
import kontiki.node.kubelet.runtime.CgroupManager;
import kontiki.node.kubelet.settings.KubeletSettings;
import kontiki.node.kubelet.volume.LinuxMounter;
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

  private static Kubelet kubelet;
  private static ApiClient api;
  private static HttpsClient https;
  private static HttpsClient apiServer;

  @BeforeAll
  static void start() throws Exception {
    PkiDirectory pki = KubeletUnderTest.certificates(directory.resolve("pki"), "127.0.0.1");
    CertificateSet set = CertificateSet.API_SERVER_NODE;
    InstantSource clock = InstantSource.system();
    MemoryApi memory = new MemoryApi(clock, new Random(3));
    memory.permit(PROMETHEUS);
    api = new ApiClient(new FakeTokenReviewApi(memory));
    KubeletConfig config =
        new KubeletConfig(
            KubeletUnderTest.NODE,
            List.of("127.0.0.1"),
            directory.resolve("kubelet"),
            directory.resolve("pod-logs"),
            0,
            List.of("10.96.0.10"),
            "cluster.local",
            "docker.io/kontiki/pause:1",
            "/kontiki-test",
            KubeletSettings.DEFAULT);
    kubelet =
        Kubelet.start(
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
    String caPem = Files.readString(pki.caCertificate(set));
    https = HttpsClient.create(TlsIdentity.ofPem(null, null, caPem));
    apiServer = HttpsClient.create(identity(pki, "apiserver"));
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
    int port = kubelet.addresses().getFirst().getPort();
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
}
