package kontiki.orchestrator.apiserver;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.transport.Headers;
import kontiki.pki.transport.HttpExchange;
import kontiki.pki.transport.HttpHandler;
import kontiki.pki.transport.TlsIdentity;
import kontiki.pki.transport.TlsServer;

/** A webhook server on loopback whose responses are set per path by the test. */
public final class TestWebhookServer implements AutoCloseable {
  private final TlsServer server;
  private final String caBundle;
  private final Map<String, HttpHandler> paths = new ConcurrentHashMap<>();
  private final Map<String, List<JsonObject>> requests = new ConcurrentHashMap<>();

  public TestWebhookServer(PkiDirectory pki) throws IOException {
    this(pki, 0);
  }

  TestWebhookServer(PkiDirectory pki, int port) throws IOException {
    Path authority = pki.caCertificate(CertificateSet.API_SERVER);
    this.caBundle = Base64.getEncoder().encodeToString(Files.readAllBytes(authority));
    this.server =
        TlsServer.builder()
            .listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
            .identity(
                TlsIdentity.load(
                    pki.certificate(CertificateSet.API_SERVER, "apiserver"),
                    pki.key(CertificateSet.API_SERVER, "apiserver"),
                    authority))
            .clientAuth(TlsServer.ClientAuth.OPTIONAL)
            .http(exchange -> serve(exchange))
            .start();
  }

  private void serve(HttpExchange exchange) throws Exception {
    HttpHandler handler = paths.get(exchange.path());
    if (handler == null) {
      exchange.respond(404, "nothing at " + exchange.path());
    } else {
      handler.handle(exchange);
    }
  }

  /** Handles reviews of any kind. The function maps the request to a response without the uid. */
  public TestWebhookServer on(String path, Function<JsonObject, JsonObject> result) {
    return onRaw(
        path,
        exchange -> {
          JsonObject review = Json.parseObject(exchange.body().readAllBytes());
          JsonObject request = review.ensureObject("request");
          requests
              .computeIfAbsent(path, key -> new CopyOnWriteArrayList<>())
              .add(request.deepCopy());
          JsonObject response = result.apply(request).put("uid", request.get("uid"));
          review.remove("request");
          exchange.respond(
              200,
              Headers.of("content-type", "application/json"),
              Json.write(review.put("response", response)));
        });
  }

  /** Responds with an arbitrary body. */
  public TestWebhookServer onRaw(String path, HttpHandler handler) {
    paths.put(path, handler);
    return this;
  }

  /** Returns the review requests that a path received, in order. */
  public List<JsonObject> requests(String path) {
    return requests.getOrDefault(path, List.of());
  }

  int port() {
    return server.addresses().getFirst().getPort();
  }

  /** Returns the CA of the server's certificate as a caBundle. */
  String caBundle() {
    return caBundle;
  }

  /** Returns a URL clientConfig as JSON with single quotes. */
  public String clientConfig(String path) {
    return "{'url':'https://127.0.0.1:" + port() + path + "','caBundle':'" + caBundle + "'}";
  }

  public static JsonObject allowed() {
    return JsonObject.of("allowed", true);
  }

  public static JsonObject denied(String reason) {
    return JsonObject.of(
        "allowed", false, "status", JsonObject.of("message", reason, "code", 403L));
  }

  /**
   * @param operations JSON with single quotes in place of double quotes
   */
  static JsonObject patched(String operations) {
    byte[] patch = operations.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
    return allowed()
        .put("patchType", "JSONPatch")
        .put("patch", Base64.getEncoder().encodeToString(patch));
  }

  @Override
  public void close() {
    server.close();
  }
}
