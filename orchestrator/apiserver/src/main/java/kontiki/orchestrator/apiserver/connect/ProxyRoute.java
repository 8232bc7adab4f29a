package kontiki.orchestrator.apiserver.connect;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.zip.GZIPInputStream;
import kontiki.orchestrator.api.catalog.Subresource;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.apiserver.http.ApiRequest;
import kontiki.orchestrator.apiserver.http.Subresources;
import kontiki.orchestrator.apiserver.proxying.Passage;
import kontiki.orchestrator.apiserver.proxying.PassedHeaders;
import kontiki.orchestrator.apiserver.registry.Call;
import kontiki.orchestrator.apiserver.status.Failures;
import kontiki.orchestrator.apiserver.status.StatusException;
import kontiki.pki.transport.Headers;
import kontiki.pki.transport.UpgradedConnection;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code pods/proxy}, {@code services/proxy} and {@code nodes/proxy} by forwarding requests
 * to a backend in the cluster. The backend's links to itself are rewritten to go through the proxy,
 * and redirects that leave the proxy are rejected. The user's identity is not forwarded.
 */
final class ProxyRoute implements Subresources.Handler {
  /** Larger pages are forwarded without rewriting their links. */
  private static final int PAGE_MAX_BYTES = 4 << 20;

  private static final List<String> METHODS =
      List.of("GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS");

  /**
   * The backend's CORS headers are dropped, because browsers treat the page as coming from the API
   * server.
   */
  private static final String CROSS_ORIGIN = "access-control-allow-";

  /** Resolves the backend of a proxy request. */
  interface Finder {
    Destination find(Call call) throws InterruptedException;
  }

  private final Finder finder;
  private final ConnectGate gate;

  ProxyRoute(Finder finder, ConnectGate gate) {
    this.finder = finder;
    this.gate = gate;
  }

  @Override
  public void serve(ApiRequest request, Call call, @Nullable Subresource part)
      throws IOException, InterruptedException {
    if (part == null || !METHODS.contains(request.method())) {
      throw Failures.methodNotAllowed();
    }
    if (request.info().verb().equals("watch")) {
      throw Failures.noSuchPath();
    }
    ProxyPath path = ProxyPath.of(request.info().path(), call.type().namespaced() ? 7 : 5);
    JsonObject options = JsonObject.of("kind", part.kind(), "apiVersion", "v1");
    if (path.rest().length() > 1) {
      options.put("path", path.rest().substring(1));
    }
    gate.admit(request, call, options);
    Destination server = finder.find(call);
    String query = request.exchange().rawQuery();
    URI address = server.at(path.rest().isEmpty() ? "/" : path.rest(), query);
    if (Passage.isUpgrade(request)) {
      upgrade(request, server, address);
      return;
    }
    boolean reads = request.method().equals("GET") || request.method().equals("HEAD");
    if (path.rest().isEmpty() && reads) {
      // Without the trailing slash, relative links on the root page would leave the proxy.
      String location = path.prefix() + "/" + (query.isEmpty() ? "" : "?" + query);
      request.respond(301, Headers.of("location", location), new byte[0]);
      return;
    }
    pass(request, server, address, path);
  }

  private void pass(ApiRequest request, Destination server, URI address, ProxyPath path)
      throws IOException, InterruptedException {
    HttpRequest.Builder outgoing = HttpRequest.newBuilder(address);
    PassedHeaders.request(
        request,
        (name, value) -> {
          if (!name.equals("x-forwarded-uri")) {
            outgoing.header(name, value);
          }
        });
    outgoing.header("x-forwarded-for", client(request));
    outgoing.header("x-forwarded-uri", path.prefix() + address.getRawPath());
    outgoing.method(request.method(), Passage.body(request));
    HttpResponse<InputStream> answer;
    try {
      answer = server.via().send(outgoing.build());
    } catch (IOException e) {
      throw unreached(e);
    }
    Links links =
        new Links(path.prefix(), request.exchange().authority(), address.getRawAuthority());
    try (InputStream body = answer.body()) {
      answer(request, answer, body, links);
    }
  }

  private static void upgrade(ApiRequest request, Destination server, URI address)
      throws IOException, InterruptedException {
    Headers.Builder headers = Headers.builder().add("connection", "Upgrade");
    PassedHeaders.request(request, headers::add);
    headers.add("upgrade", request.header("upgrade")).add("x-forwarded-for", client(request));
    UpgradedConnection connection;
    try {
      connection =
          server
              .via()
              .upgrade(new UpgradedConnection.Request(request.method(), address, headers.build()));
    } catch (IOException e) {
      throw unreached(e);
    }
    try (connection) {
      Passage.join(request, connection);
    }
  }

  private static String client(ApiRequest request) {
    return IpAddresses.text(request.exchange().remoteAddress().getAddress());
  }

  private static StatusException unreached(IOException cause) {
    String reason = cause.getMessage() == null ? "connection refused" : cause.getMessage();
    return Failures.unavailable("error trying to reach service: " + reason);
  }

  private static void answer(
      ApiRequest request, HttpResponse<InputStream> answer, InputStream body, Links links)
      throws IOException {
    String type = answer.headers().firstValue("content-type").orElse("").split(";")[0].strip();
    String encoding = answer.headers().firstValue("content-encoding").orElse("");
    boolean redirects = answer.headers().firstValue("location").isPresent();
    boolean changes =
        type.equalsIgnoreCase("text/html")
            && !redirects
            && !request.method().equals("HEAD")
            && (encoding.isEmpty() || encoding.equals("gzip"));
    Headers.Builder headers = Headers.builder();
    PassedHeaders.answer(answer.headers().map())
        .build()
        .forEach((name, value) -> {
          boolean ofTheBytes = name.equals("content-length") || name.equals("content-encoding");
          if (name.equals("location")) {
            String location = links.fromOutside(value);
            if (answer.statusCode() / 100 == 3
                && !links.staysInside(request.exchange().rawPath(), location)) {
              throw Passage.refusedRedirect();
            }
            headers.add(name, location);
          } else if (!name.startsWith(CROSS_ORIGIN) && !(changes && ofTheBytes)) {
            headers.add(name, value);
          }
        });
    InputStream content;
    try {
      content = changes ? page(body, encoding, links) : body;
    } catch (IOException e) {
      throw Failures.badGateway("failed to read the backend's page: " + e.getMessage());
    }
    Passage.answer(request, answer.statusCode(), headers.build(), content);
  }

  /**
   * Rewrites a page's links and preserves all other bytes, regardless of the character encoding.
   */
  private static InputStream page(InputStream body, String encoding, Links links)
      throws IOException {
    InputStream plain = encoding.isEmpty() ? body : new GZIPInputStream(body);
    byte[] start = plain.readNBytes(PAGE_MAX_BYTES + 1);
    if (start.length > PAGE_MAX_BYTES) {
      return new SequenceInputStream(new ByteArrayInputStream(start), plain);
    }
    String page = new String(start, StandardCharsets.ISO_8859_1);
    return new ByteArrayInputStream(
        PageLinks.changed(page, links::fromOutside).getBytes(StandardCharsets.ISO_8859_1));
  }
}
