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
import kontiki.orchestrator.apiserver.http.SubresourceHandlers;
import kontiki.orchestrator.apiserver.proxying.ProxyHeaderFilter;
import kontiki.orchestrator.apiserver.proxying.StreamCopier;
import kontiki.orchestrator.apiserver.registry.ResourceCall;
import kontiki.orchestrator.apiserver.status.ApiErrors;
import kontiki.orchestrator.apiserver.status.StatusException;
import kontiki.pki.transport.Headers;
import kontiki.pki.transport.UpgradedConnection;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code pods/proxy}, {@code services/proxy} and {@code nodes/proxy} by forwarding requests
 * to a backend in the cluster. The backend's links to itself are rewritten to go through the proxy,
 * and redirects that leave the proxy are rejected. The user's identity is not forwarded.
 */
record ProxySubresourceHandler(TargetResolver resolver, ConnectAdmission admission)
    implements SubresourceHandlers.Handler {
  /** Larger pages are forwarded without rewriting their links. */
  private static final int PAGE_MAX_BYTES = 4 << 20;

  private static final List<String> METHODS =
      List.of("GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS");

  /** Backend CORS headers are dropped, since browsers attribute the page to the API server. */
  private static final String CORS_HEADER_PREFIX = "access-control-allow-";

  /** Resolves the backend of a proxy request. */
  interface TargetResolver {
    ProxyTarget find(ResourceCall call) throws InterruptedException;
  }

  @Override
  public void serve(ApiRequest request, ResourceCall call, @Nullable Subresource subresource)
      throws IOException, InterruptedException {
    if (subresource == null || !METHODS.contains(request.method())) {
      throw ApiErrors.methodNotAllowed();
    }
    if (request.info().verb().equals("watch")) {
      throw ApiErrors.noSuchPath();
    }
    ProxyPath path = ProxyPath.of(request.info().path(), call.type().namespaced() ? 7 : 5);
    JsonObject options = JsonObject.of("kind", subresource.kind(), "apiVersion", "v1");
    if (path.backendPath().length() > 1) {
      options.put("path", path.backendPath().substring(1));
    }
    admission.admit(request, call, options);
    ProxyTarget backend = resolver.find(call);
    String query = request.exchange().rawQuery();
    URI address = backend.uri(path.backendPath().isEmpty() ? "/" : path.backendPath(), query);
    if (StreamCopier.isUpgrade(request)) {
      upgrade(request, backend, address);
      return;
    }
    boolean isRead = request.method().equals("GET") || request.method().equals("HEAD");
    if (path.backendPath().isEmpty() && isRead) {
      // Without the trailing slash, relative links on the root page would leave the proxy.
      String location = path.prefix() + "/" + (query.isEmpty() ? "" : "?" + query);
      request.respond(301, Headers.of("location", location), new byte[0]);
      return;
    }
    forward(request, backend, address, path);
  }

  private void forward(ApiRequest request, ProxyTarget backend, URI address, ProxyPath path)
      throws IOException, InterruptedException {
    HttpRequest.Builder outgoing = HttpRequest.newBuilder(address);
    ProxyHeaderFilter.copyRequestHeaders(
        request,
        (name, value) -> {
          if (!name.equals("x-forwarded-uri")) {
            outgoing.header(name, value);
          }
        });
    outgoing.header("x-forwarded-for", clientIp(request));
    outgoing.header("x-forwarded-uri", path.prefix() + address.getRawPath());
    outgoing.method(request.method(), StreamCopier.requestBody(request));
    HttpResponse<InputStream> response;
    try {
      response = backend.client().send(outgoing.build());
    } catch (IOException e) {
      throw unreachable(e);
    }
    ProxyUrlRewriter rewriter =
        new ProxyUrlRewriter(
            path.prefix(), request.exchange().authority(), address.getRawAuthority());
    try (InputStream body = response.body()) {
      writeResponse(request, response, body, rewriter);
    }
  }

  private static void upgrade(ApiRequest request, ProxyTarget backend, URI address)
      throws IOException, InterruptedException {
    Headers.Builder headers = Headers.builder().add("connection", "Upgrade");
    ProxyHeaderFilter.copyRequestHeaders(request, headers::add);
    headers.add("upgrade", request.header("upgrade")).add("x-forwarded-for", clientIp(request));
    UpgradedConnection connection;
    try {
      connection =
          backend
              .client()
              .upgrade(new UpgradedConnection.Request(request.method(), address, headers.build()));
    } catch (IOException e) {
      throw unreachable(e);
    }
    try (connection) {
      StreamCopier.relayUpgrade(request, connection);
    }
  }

  private static String clientIp(ApiRequest request) {
    return IpAddresses.text(request.exchange().remoteAddress().getAddress());
  }

  private static StatusException unreachable(IOException cause) {
    String reason = cause.getMessage() == null ? "connection refused" : cause.getMessage();
    return ApiErrors.unavailable("error trying to reach service: " + reason);
  }

  private static void writeResponse(
      ApiRequest request,
      HttpResponse<InputStream> response,
      InputStream body,
      ProxyUrlRewriter rewriter)
      throws IOException {
    String type = response.headers().firstValue("content-type").orElse("").split(";")[0].strip();
    String encoding = response.headers().firstValue("content-encoding").orElse("");
    boolean redirects = response.headers().firstValue("location").isPresent();
    boolean rewritesBody =
        type.equalsIgnoreCase("text/html")
            && !redirects
            && !request.method().equals("HEAD")
            && (encoding.isEmpty() || encoding.equals("gzip"));
    Headers.Builder headers = Headers.builder();
    ProxyHeaderFilter.responseHeaders(response.headers().map())
        .build()
        .forEach((name, value) -> {
          boolean describesBody = name.equals("content-length") || name.equals("content-encoding");
          if (name.equals("location")) {
            String location = rewriter.rewrite(value);
            if (response.statusCode() / 100 == 3
                && !rewriter.staysWithinProxy(request.exchange().rawPath(), location)) {
              throw StreamCopier.redirectError();
            }
            headers.add(name, location);
          } else if (!name.startsWith(CORS_HEADER_PREFIX) && !(rewritesBody && describesBody)) {
            headers.add(name, value);
          }
        });
    InputStream content;
    try {
      content = rewritesBody ? rewritePage(body, encoding, rewriter) : body;
    } catch (IOException e) {
      throw ApiErrors.badGateway("failed to read the backend's page: " + e.getMessage());
    }
    StreamCopier.copyResponse(request, response.statusCode(), headers.build(), content);
  }

  /** Rewrites a page's links and preserves all other bytes, in any character encoding. */
  private static InputStream rewritePage(
      InputStream body, String encoding, ProxyUrlRewriter rewriter) throws IOException {
    InputStream plain = encoding.isEmpty() ? body : new GZIPInputStream(body);
    byte[] start = plain.readNBytes(PAGE_MAX_BYTES + 1);
    if (start.length > PAGE_MAX_BYTES) {
      return new SequenceInputStream(new ByteArrayInputStream(start), plain);
    }
    String page = new String(start, StandardCharsets.ISO_8859_1);
    return new ByteArrayInputStream(
        HtmlLinkRewriter.rewrite(page, rewriter::rewrite).getBytes(StandardCharsets.ISO_8859_1));
  }
}
