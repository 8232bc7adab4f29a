package kontiki.orchestrator.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.transport.HttpsClient;
import kontiki.pki.transport.TlsIdentity;

/** A client for a test API server that exposes the raw responses. */
public final class TestClient implements AutoCloseable {
  private static final int WATCH_SECONDS = 60;

  private final String url;
  private final HttpsClient https;
  private final String user;
  private final List<String> groups;
  private final Map<String, String> headers = new HashMap<>();

  private TestClient(String url, HttpsClient https, String user, List<String> groups) {
    this.url = url;
    this.https = https;
    this.user = user;
    this.groups = groups;
  }

  public TestClient(TestApiServer server) {
    this(server.url(), HttpsClient.create(admin(server.pki())), "", List.of());
  }

  public static TlsIdentity admin(PkiDirectory pki) {
    return identity(pki, CertificateSet.API_SERVER, "admin");
  }

  private static TlsIdentity identity(PkiDirectory pki, CertificateSet set, String name) {
    return TlsIdentity.load(
        pki.certificate(set, name),
        pki.key(set, name),
        pki.caCertificate(CertificateSet.API_SERVER));
  }

  /** Returns a client that authenticates with a bearer token. */
  public static TestClient withToken(TestApiServer server, String token) {
    TlsIdentity identity =
        TlsIdentity.trusting(server.pki().caCertificate(CertificateSet.API_SERVER));
    return new TestClient(server.url(), HttpsClient.create(identity), "", List.of())
        .withHeader("authorization", "Bearer " + token);
  }

  /** Returns a client that authenticates as a node's kubelet. */
  static TestClient node(TestApiServer server, String name) {
    TlsIdentity identity = identity(server.pki(), CertificateSet.API_SERVER_NODE, name + "-client");
    return new TestClient(server.url(), HttpsClient.create(identity), "", List.of());
  }

  /**
   * Returns a view of this client that impersonates another user. It does not need to be closed.
   */
  public TestClient as(String impersonated) {
    return as(impersonated, List.of());
  }

  public TestClient as(String impersonated, List<String> of) {
    return new TestClient(url, https, impersonated, of);
  }

  /** Returns a view of this client that adds a header to requests with a {@link Response}. */
  public TestClient withHeader(String name, String value) {
    TestClient view = as(user, groups);
    view.headers.putAll(headers);
    view.headers.put(name, value);
    return view;
  }

  /** Waits until the server's caches have every write so far. */
  public void awaitCaches() throws IOException, InterruptedException {
    String version = get("/api/v1/limitranges").ok().stringAt("metadata", "resourceVersion");
    get("/api/v1/limitranges?resourceVersion=" + version).ok();
  }

  /** The status code, body and warnings of a response. */
  public record Response(int code, JsonObject body, String warnings) {
    public JsonObject ok() {
      assertThat(code).as(body.toString()).isBetween(200, 201);
      return body;
    }

    public String rejected(int expected) {
      assertThat(code).as(body.toString()).isEqualTo(expected);
      return body.string("message", "");
    }
  }

  public Response get(String path) throws IOException, InterruptedException {
    return send("GET", path, "application/json", "");
  }

  /**
   * @param body JSON with single quotes in place of double quotes
   */
  public Response post(String path, String body) throws IOException, InterruptedException {
    return send("POST", path, "application/json", quoted(body));
  }

  public Response put(String path, JsonObject body) throws IOException, InterruptedException {
    return send("PUT", path, "application/json", body.toString());
  }

  public Response delete(String path) throws IOException, InterruptedException {
    return send("DELETE", path, "application/json", "");
  }

  /**
   * @param type the patch type: json-patch, merge-patch, strategic-merge-patch or apply-patch
   */
  public Response patch(String path, String type, String body)
      throws IOException, InterruptedException {
    String suffix = type.equals("apply-patch") ? "+yaml" : "+json";
    return send("PATCH", path, "application/" + type + suffix, quoted(body));
  }

  private static String quoted(String body) {
    return body.replace('\'', '"');
  }

  public Response table(String path) throws IOException, InterruptedException {
    return send(
        "GET", path, "application/json", "", "application/json;as=Table;v=v1;g=meta.k8s.io");
  }

  /**
   * Sends a request unchanged. A response body that is not an object is returned as an empty
   * object.
   */
  public Response send(String method, String path, String type, String body)
      throws IOException, InterruptedException {
    return send(method, path, type, body, "application/json");
  }

  /** Sends a request with an Accept header. */
  public Response send(String method, String path, String type, String body, String accept)
      throws IOException, InterruptedException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(url + path))
            .header("content-type", type)
            .header("accept", accept)
            .method(method, HttpRequest.BodyPublishers.ofString(body));
    headers.forEach(request::header);
    impersonate(request);
    HttpResponse<String> response =
        https.send(request.build(), HttpResponse.BodyHandlers.ofString(StandardCharsets.UTF_8));
    return new Response(
        response.statusCode(),
        response.body().startsWith("{")
            ? Json.parseObject(response.body().getBytes(StandardCharsets.UTF_8), JsonLimits.TRUSTED)
            : new JsonObject(),
        String.join("\n", response.headers().allValues("warning")));
  }

  private void impersonate(HttpRequest.Builder request) {
    if (!user.isEmpty()) {
      request.header("impersonate-user", user);
      groups.forEach(group -> request.header("impersonate-group", group));
    }
  }

  /** Starts a watch as this client's user, and returns its events. Close the stream to stop it. */
  public Stream<JsonObject> openWatch(String path) throws IOException, InterruptedException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(url + path + "&timeoutSeconds=" + WATCH_SECONDS));
    impersonate(request);
    HttpResponse<Stream<String>> response =
        https.send(request.build(), HttpResponse.BodyHandlers.ofLines());
    assertThat(response.statusCode()).as(path).isEqualTo(200);
    return response.body().map(Json::parseObject);
  }

  /** Returns a non-JSON response, such as that of /metrics. */
  public String text(String path) throws IOException, InterruptedException {
    HttpRequest request = HttpRequest.newBuilder(URI.create(url + path)).build();
    return https.send(request, HttpResponse.BodyHandlers.ofString(StandardCharsets.UTF_8)).body();
  }

  /** Watches until the server closes the watch, and returns all events. */
  public List<JsonObject> watch(String path) throws IOException, InterruptedException {
    List<JsonObject> events = new ArrayList<>();
    HttpRequest request = HttpRequest.newBuilder(URI.create(url + path)).build();
    try (BufferedReader lines = lines(https.send(request))) {
      lines.lines().map(Json::parseObject).forEach(events::add);
    }
    return events;
  }

  private static BufferedReader lines(HttpResponse<InputStream> response) {
    return new BufferedReader(new InputStreamReader(response.body(), StandardCharsets.UTF_8));
  }

  /** Watches until a matching event arrives, and returns it. */
  public JsonObject await(String path, Predicate<JsonObject> event)
      throws IOException, InterruptedException {
    String query = (path.contains("?") ? "&" : "?") + "watch=true&timeoutSeconds=" + WATCH_SECONDS;
    HttpRequest request = HttpRequest.newBuilder(URI.create(url + path + query)).build();
    try (BufferedReader events = lines(https.send(request))) {
      for (String line = events.readLine(); line != null; line = events.readLine()) {
        JsonObject seen = Json.parseObject(line);
        if (event.test(seen)) {
          return seen;
        }
      }
    }
    throw new AssertionError("the event did not arrive within " + WATCH_SECONDS + " s: " + path);
  }

  @Override
  public void close() {
    https.close();
  }
}
