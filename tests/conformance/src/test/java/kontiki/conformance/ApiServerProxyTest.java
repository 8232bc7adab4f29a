package kontiki.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.ApiTransport;
import kontiki.pki.transport.Headers;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Conformance tests for proxying to pods and Services through the API server. */
@Tag("cluster")
@ExtendWith(LiveClusterExtension.class)
class ApiServerProxyTest {
  private static final List<String> BACKENDS = List.of("pods/web:8080", "services/web");
  private static final List<String> WRITES = List.of("DELETE", "OPTIONS", "PATCH", "POST", "PUT");

  /** Runs the sample server, and a TLS server on port 8443 whose page describes the connection. */
  private static final String PLAIN_AND_TLS =
      "/app/kubia & cd /tmp && /usr/bin/openssl genrsa -out key 2048"
          + " && /usr/bin/openssl x509 -new -key key -subj /CN=web -out certificate"
          + " && exec /usr/bin/openssl s_server -accept 8443 -key key -cert certificate -www";

  @Test
  @DisplayName(
      "Proxy version v1 A set of valid responses are returned for both pod and service"
          + " ProxyWithPath")
  void proxiesEveryVerbWithPath(TestNamespace space) throws IOException {
    start(space);
    for (String backend : BACKENDS) {
      for (String verb : List.of("DELETE", "GET", "HEAD", "OPTIONS", "PATCH", "POST", "PUT")) {
        assertResponds(space, verb, backend + "/proxy/some/path/with/" + verb);
      }
    }
  }

  @Test
  @DisplayName(
      "Proxy version v1 A set of valid responses are returned for both pod and service Proxy")
  void proxiesEveryVerbWithoutPath(TestNamespace space) throws IOException {
    start(space);
    for (String backend : BACKENDS) {
      for (String verb : WRITES) {
        assertResponds(space, verb, backend + "/proxy?method=" + verb);
      }
      for (String verb : List.of("GET", "HEAD")) {
        try (var response = request(space, verb, backend + "/proxy?method=" + verb)) {
          assertThat(response.status()).as(verb).isEqualTo(301);
          assertThat(response.header("Location")).contains("/proxy/").endsWith("?method=" + verb);
        }
      }
    }
  }

  @Test
  @DisplayName("Proxy version v1 should proxy through a service and a pod")
  void selectsPortByNameNumberAndScheme(TestNamespace space) throws IOException {
    NetworkTestPods.toolsWithScript(space, "web", PLAIN_AND_TLS);
    NetworkTestPods.service(
        space,
        "web",
        "selector: {app: web}, ports: [{name: plain, port: 80, targetPort: 8080},"
            + " {name: tls, port: 443, targetPort: 8443}]");
    space.awaitReady("web");
    // The pod can resolve itself by its short name.
    NetworkTestPods.awaitPods(space, "web", "http://web." + space.name() + "/", "web");
    space.shell("web", "until netstat -ltn | grep 8443; do sleep 1; done");
    for (String backend :
        List.of("pods/web:8080", "pods/http:web:8080", "services/web:plain", "services/web:80")) {
      assertResponds(space, "GET", backend + "/proxy/");
    }
    for (String backend :
        List.of("pods/https:web:8443", "services/https:web:tls", "services/https:web:443")) {
      try (var response = request(space, "GET", backend + "/proxy/")) {
        assertThat(response.status()).as(backend).isEqualTo(200);
        assertThat(text(response)).contains("s_server");
      }
    }
  }

  private static void start(TestNamespace space) {
    NetworkTestPods.client(space);
    NetworkTestPods.web(space, "web", "web", "");
    NetworkTestPods.service(
        space, "web", "selector: {app: web}, ports: [{port: 80, targetPort: 8080}]");
    NetworkTestPods.awaitPods(space, NetworkTestPods.CLIENT, "http://web/", "web");
  }

  private static void assertResponds(TestNamespace space, String verb, String path)
      throws IOException {
    try (var response = request(space, verb, path)) {
      assertThat(response.status()).as(verb + " " + path).isEqualTo(200);
      if (!verb.equals("HEAD")) {
        assertThat(text(response)).isEqualTo("You've hit web\n");
      }
    }
  }

  private static ApiTransport.Answer request(TestNamespace space, String verb, String path) {
    String whole = "/api/v1/namespaces/" + space.name() + "/" + path;
    return space
        .admin()
        .raw(new ApiRequest(verb, whole, Headers.empty(), null, ApiRequest.DEFAULT_TIMEOUT));
  }

  private static String text(ApiTransport.Answer response) throws IOException {
    return new String(response.body().readAllBytes(), StandardCharsets.UTF_8);
  }
}
