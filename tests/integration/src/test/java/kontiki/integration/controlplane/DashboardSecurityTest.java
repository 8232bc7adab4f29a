package kontiki.integration.controlplane;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.StringJoiner;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import kontiki.base.net.HttpHead;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.EtcdProcess;
import kontiki.orchestrator.apiserver.TestApiServer;
import kontiki.orchestrator.apiserver.TestClient;
import kontiki.orchestrator.apiserver.logs.ScriptedKubelet;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.orchestrator.dashboard.Dashboard;
import kontiki.orchestrator.dashboard.server.Sessions;
import kontiki.pki.ca.CertificateSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What the dashboard's server refuses. Requests are written by hand, so that any header can be set.
 */
class DashboardSecurityTest {
  private static final String POD = "?resource=pods&namespace=default&name=web";
  private static final List<String> SOCKETS = List.of("logs", "terminal");
  private static final AtomicReference<Instant> NOW = new AtomicReference<>(Instant.now());
  private static final List<String> KUBELET_PATHS = new CopyOnWriteArrayList<>();

  @TempDir static Path directory;
  private static TestApiServer server;
  private static ScriptedKubelet kubelet;
  private static KubeConfig config;
  private static DashboardClient dashboard;

  private record Response(int status, String head, String body) {
    String reason() {
      return status + " " + Json.parseObject(body).string("reason");
    }
  }

  @BeforeAll
  static void start() throws Exception {
    server = TestApiServer.start(directory, EtcdProcess.createPki(directory), new MemoryStorage());
    config = KubeConfig.load(server.kubeconfig(CertificateSet.API_SERVER, "admin"));
    dashboard = new DashboardClient(config, false, NOW::get);
    kubelet = new ScriptedKubelet(server.pki());
    kubelet.handles(exchange -> {
      KUBELET_PATHS.add(exchange.path());
      exchange.respond(404, "not found");
    });
    try (TestClient admin = new TestClient(server)) {
      kubelet.register(admin, "kn1");
      admin.post("/api/v1/namespaces/default/configmaps", "{'metadata':{'name':'web'}}").ok();
    }
  }

  @AfterAll
  static void stop() {
    dashboard.close();
    server.close();
    kubelet.close();
  }

  /** Returns the routes of api.d.ts whose parameters start with this text. */
  private static List<String> routes(String parameters) throws IOException {
    try (InputStream contract = Dashboard.class.getResourceAsStream("/dashboard/api.d.ts")) {
      List<String> routes =
          Pattern.compile("([a-z-]+)\"?: \\{\\s+params: " + parameters)
              .matcher(new String(contract.readAllBytes(), UTF_8))
              .results()
              .map(route -> route.group(1))
              .toList();
      assertThat(routes).contains("object", "logs", "terminal");
      return routes;
    }
  }

  private static List<String> allRoutes() throws IOException {
    return Stream.concat(routes("").stream(), Stream.of("action", "create", "validate")).toList();
  }

  /** The Host header is the dashboard's own, unless the headers have one. */
  private static Response send(
      DashboardClient to, String request, String body, List<String> headers) throws IOException {
    StringBuilder text = new StringBuilder(request + " HTTP/1.1\r\n");
    if (headers.stream().noneMatch(header -> header.startsWith("host:"))) {
      text.append("host: ").append(to.address().getAuthority()).append("\r\n");
    }
    headers.forEach(header -> text.append(header).append("\r\n"));
    text.append("content-length: ").append(body.getBytes(UTF_8).length).append("\r\n\r\n");
    try (Socket socket = new Socket(to.address().getHost(), to.address().getPort())) {
      socket.getOutputStream().write(text.append(body).toString().getBytes(UTF_8));
      InputStream in = new BufferedInputStream(socket.getInputStream());
      String head = HttpHead.read(in);
      int length =
          Pattern.compile("(?i)content-length: (\\d+)")
              .matcher(head)
              .results()
              .mapToInt(found -> Integer.parseInt(found.group(1)))
              .sum();
      return new Response(
          Integer.parseInt(head.substring(9, 12)), head, new String(in.readNBytes(length), UTF_8));
    }
  }

  /** Calls a route as the page does. The secret is left out if it is null. */
  private static Response call(
      DashboardClient to, String route, String secret, String body, String... more)
      throws IOException {
    List<String> headers = new ArrayList<>(List.of(more));
    if (SOCKETS.stream().anyMatch(route::startsWith)) {
      headers.addAll(
          List.of(
              "connection: Upgrade",
              "upgrade: websocket",
              "sec-websocket-version: 13",
              "sec-websocket-key: dGhlIHNhbXBsZSBub25jZQ=="));
      headers.add(
          "sec-websocket-protocol: dashboard" + (secret == null ? "" : ", secret." + secret));
    } else if (secret != null) {
      headers.add("authorization: Bearer " + secret);
    }
    return send(
        to,
        (route.matches("action|create|validate|session") ? "POST" : "GET") + " /api/" + route,
        body,
        headers);
  }

  private static Response call(String route, String body, String... headers) throws IOException {
    return call(dashboard, route, dashboard.secret(), body, headers);
  }

  private static Response get(String path, String... headers) throws IOException {
    return send(dashboard, "GET " + path, "", List.of(headers));
  }

  private static Response redeem(String code, String... headers) throws IOException {
    return call(dashboard, "session", null, JsonObject.of("code", code).toString(), headers);
  }

  @Test
  void refusesOtherOrigins() throws IOException {
    int port = dashboard.address().getPort();
    String own = "origin: http://127.0.0.1:" + port;
    String code = dashboard.newCode();
    for (String origin :
        List.of(
            "null",
            "",
            "http://example.test",
            "http://127.0.0.1",
            "http://127.0.0.1:" + (port - 1),
            "http://localhost:" + port,
            "https://127.0.0.1:" + port,
            "http://127.0.0.1:" + port + ".example.test")) {
      for (String route : allRoutes()) {
        assertThat(call(route, "", "origin: " + origin).reason()).isEqualTo("403 WrongOrigin");
      }
      assertThat(call("cluster", "", own, "origin: " + origin).status()).isEqualTo(403);
      assertThat(redeem(code, "origin: " + origin).reason()).isEqualTo("403 WrongOrigin");
    }
    assertThat(redeem(code, own).status()).isEqualTo(200);
    assertThat(call("cluster", "", own).status()).isEqualTo(200);
    assertThat(call("logs", "", own).status()).isEqualTo(101);
  }

  @Test
  void refusesOtherHosts() throws IOException {
    for (String host :
        List.of(
            "example.test",
            "127.0.0.1.example.test",
            "localhost.example.test:80",
            "x@127.0.0.1",
            "127x0x0x1")) {
      String[] headers = {"host: " + host, "origin: http://" + host};
      assertThat(get("/", headers).reason()).isEqualTo("403 WrongHost");
      assertThat(redeem(dashboard.newCode(), headers).reason()).isEqualTo("403 WrongHost");
      for (String route : allRoutes()) {
        assertThat(call(route, "", headers).reason()).isEqualTo("403 WrongHost");
      }
    }
    assertThat(get("/", "host: localhost:8001").status()).as("an SSH tunnel").isEqualTo(200);
  }

  @Test
  void acceptsACodeOnceAndOnlyUntilItExpires() throws IOException {
    String code = dashboard.newCode();
    String late = dashboard.newCode();
    assertThat(call("session", "{}").reason()).isEqualTo("401 NoSession");
    for (String wrong : List.of("", code + "x", code.substring(1), dashboard.secret())) {
      assertThat(redeem(wrong).reason()).isEqualTo("401 NoSession");
    }
    NOW.updateAndGet(now -> now.plus(Sessions.CODE_LIFETIME).minusSeconds(1));
    assertThat(redeem(code).body()).contains(dashboard.secret());
    assertThat(redeem(code).reason()).isEqualTo("401 NoSession");
    NOW.updateAndGet(now -> now.plusSeconds(1));
    assertThat(redeem(late).reason()).isEqualTo("401 NoSession");
  }

  @Test
  void everyRouteNeedsTheSecret() throws IOException {
    String secret = dashboard.secret();
    for (String route : allRoutes()) {
      for (String wrong :
          Arrays.asList(null, "", secret + "x", secret.substring(1), dashboard.newCode())) {
        assertThat(call(dashboard, route, wrong, "").reason()).isEqualTo("401 NoSession");
      }
      assertThat(get("/api/" + route + "?secret=" + secret, "cookie: secret=" + secret).reason())
          .isEqualTo("401 NoSession");
    }
  }

  @Test
  void readOnlyRefusesActionsAndTerminals() throws IOException {
    try (DashboardClient readOnly = new DashboardClient(config, true, NOW::get)) {
      String secret = readOnly.secret();
      for (boolean dryRun : List.of(true, false)) {
        JsonObject delete = action().put("dryRun", dryRun);
        assertThat(call(readOnly, "action", secret, delete.toString()).reason())
            .isEqualTo("403 ReadOnly");
      }
      assertThat(call(readOnly, "terminal" + POD, secret, "").reason()).isEqualTo("403 ReadOnly");
      assertThat(call(readOnly, "logs" + POD, secret, "").status()).isEqualTo(101);
      assertThat(call(readOnly, "cluster", secret, "").status()).isEqualTo(200);
    }
    assertThat(call("action", action().toString()).status()).isEqualTo(200);
    assertThat(call("terminal" + POD, "").status()).isEqualTo(101);
  }

  private static JsonObject action() {
    return JsonObject.of("resource", "configmaps", "namespace", "default", "name", "web")
        .put("action", "delete")
        .put("dryRun", true);
  }

  /** The class path has the files that these paths try to reach. */
  @Test
  void servesOnlyThePagesFiles() throws IOException {
    String library = "META-INF/resources/webjars/preact/10.26.4/dist/preact.js";
    for (String prefix :
        List.of("/", "//", "/../", "/lib/../../", "/%2e%2e/", "/..%2f", "/..%5c", "/%252e%252e/")) {
      for (String file :
          List.of(
              library,
              "dashboard/index.html",
              "dashboard/api.d.ts",
              "kontiki/node/host/Main.class")) {
        assertThat(get(prefix + file).reason()).as(prefix + file).isEqualTo("404 NotFound");
      }
    }
    assertThat(get("/lib/preact.js").head()).contains(" 200 ", "text/javascript");
  }

  @Test
  void aNameOrNamespaceCannotReachASubresource() throws Exception {
    for (List<String> target :
        List.of(
            List.of("nodes", "", "kn1/proxy/marker"),
            List.of("nodes", "", "kn1%2Fproxy%2Fmarker"),
            List.of("nodes/kn1/proxy", "", "marker"),
            List.of("pods", "../nodes/kn1/proxy", "marker"),
            List.of("pods", "..", "marker"),
            List.of("pods", "default", ".."))) {
      JsonObject request =
          action()
              .put("resource", target.get(0))
              .put("namespace", target.get(1))
              .put("name", target.get(2));
      String expected = target.getFirst().contains("/") ? "NotFound" : "BadRequest";
      assertThat(call("action", request.toString()).reason()).endsWith(expected);
      for (String route : routes("Target")) {
        String path = route + query(request);
        assertThat(SOCKETS.contains(route) ? firstReason(path) : call(path, "").reason())
            .as(path)
            .endsWith(expected);
      }
      for (String route : routes("")) {
        assertThat(call(route + query(request), "").status()).as(route).isLessThan(500);
      }
    }
    assertThat(KUBELET_PATHS)
        .noneMatch(path -> path.contains("marker") || path.startsWith("/pods"));
  }

  private static String firstReason(String route) throws InterruptedException {
    try (DashboardSocket socket = dashboard.socket(route)) {
      return socket.next().string("reason", "");
    }
  }

  private static String query(JsonObject parameters) {
    StringJoiner query = new StringJoiner("&", "?", "");
    parameters.forEach(
        (name, value) -> query.add(name + "=" + ApiRequest.escape(String.valueOf(value))));
    return query.toString();
  }

  @Test
  void refusesOversizedAndMalformedBodies() throws IOException {
    assertThat(redeem("x".repeat(1024)).status()).isEqualTo(413);
    assertThat(call("action", " ".repeat((3 << 20) + 1)).status()).isEqualTo(413);
    for (String body :
        List.of("", "{", "[]", "null", "7", "{}{}", "\0", "{\"a\":" + "[".repeat(1000))) {
      assertThat(call("session", body).reason()).as(body).isEqualTo("400 BadRequest");
      assertThat(call("action", body).reason()).as(body).isEqualTo("400 BadRequest");
    }
    assertThat(call("action", "{\"a\":".repeat(100_000)).status()).isEqualTo(400);
    assertThat(call("session", "{\"code\":[1]}").status()).isEqualTo(401);
    assertThat(get("/api/action", "authorization: Bearer " + dashboard.secret()).status())
        .isEqualTo(405);
  }

  @Test
  void everyResponseHasTheSecurityHeaders() throws IOException {
    for (Response response :
        List.of(
            get("/"),
            get("/none"),
            get("/api/cluster"),
            get("/", "host: example.test"),
            call("cluster", ""))) {
      assertThat(response.head())
          .contains(
              "default-src 'none'",
              "frame-ancestors 'none'",
              "x-content-type-options: nosniff",
              "cache-control: no-store",
              "cross-origin-opener-policy: same-origin",
              "cross-origin-resource-policy: same-origin")
          .containsPattern("script-src 'self' 'sha256-[^' ]+';")
          .doesNotContainIgnoringCase("access-control-allow", "set-cookie");
    }
  }

  @Test
  @Tag("long")
  void noRandomRequestCausesAnInternalError() throws Exception {
    long seed = Long.getLong("seed", 1);
    Random random = new Random(seed);
    List<String> routes = allRoutes().stream().filter(route -> !route.equals("logs")).toList();
    for (int i = 0; i < Integer.getInteger("fuzz.requests", 300); i++) {
      String route = DashboardRandomInput.pick(random, routes);
      JsonObject request = DashboardRandomInput.request(random, action());
      String what = "-Dseed=" + seed + ": " + route + " " + request;
      if (route.equals("terminal")) {
        assertThat(firstReason(route + query(request))).as(what).isNotEqualTo("InternalError");
      } else {
        Response response =
            route.matches("action|create|validate")
                ? call(route, request.toString())
                : call(route + query(request), "");
        assertThat(response.status()).as(what + response.body()).isNotEqualTo(500);
      }
      String path =
          DashboardRandomInput.pick(random, List.of("/", "/api/", "/lib/"))
              + DashboardRandomInput.text(random).replaceAll("[^!-~]", "%00");
      assertThat(get(path).status()).as("-Dseed=" + seed + ": " + path).isLessThan(500);
    }
  }
}
