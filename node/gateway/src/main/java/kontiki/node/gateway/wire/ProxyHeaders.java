package kontiki.node.gateway.wire;

import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http2.HttpConversionUtil.ExtensionHeaderNames;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import kontiki.node.gateway.route.HttpModifiers;
import kontiki.node.gateway.route.HttpSyntax;
import kontiki.node.gateway.route.OriginalClient;
import kontiki.node.gateway.route.PercentEncoding;
import kontiki.node.gateway.route.RoutingRequestAttributes;

/**
 * Builds the heads of forwarded requests and responses: removes hop-by-hop headers (RFC 9110,
 * 7.6.1) and adds the forwarding headers. Pure; the original messages are not modified.
 */
final class ProxyHeaders {
  private ProxyHeaders() {}

  /** Returns the protocol to which an HTTP/1.1 client wants to upgrade, ignoring h2c. */
  static Optional<String> upgrade(HttpRequest request) {
    HttpHeaders headers = request.headers();
    return headers.containsValue(HttpHeaderNames.CONNECTION, HttpHeaderValues.UPGRADE, true)
        ? Optional.ofNullable(headers.get(HttpHeaderNames.UPGRADE))
            .filter(protocol -> !protocol.toLowerCase(Locale.ROOT).startsWith("h2c"))
        : Optional.empty();
  }

  /** Returns whether a request is a gRPC call, which needs HTTP/2 end to end. */
  static boolean isGrpc(HttpRequest request) {
    String type = request.headers().get(HttpHeaderNames.CONTENT_TYPE);
    return type != null
        && type.startsWith("application/grpc")
        && !type.startsWith("application/grpc-web");
  }

  /** Returns the request head to send to the backend. */
  static HttpRequest forBackend(
      HttpRequest request,
      ClientConnectionInfo client,
      OriginalClient peer,
      HttpModifiers changes) {
    Optional<String> upgrade = client.multiplexed() ? Optional.empty() : upgrade(request);
    boolean trailers =
        request.headers().containsValue(HttpHeaderNames.TE, HttpHeaderValues.TRAILERS, true);
    HttpHeaders headers = withoutHopByHop(request.headers());
    headers.remove(HttpHeaderNames.EXPECT);
    if (trailers) {
      headers.set(HttpHeaderNames.TE, HttpHeaderValues.TRAILERS);
    }
    upgrade.ifPresent(protocol ->
        headers
            .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.UPGRADE)
            .set(HttpHeaderNames.UPGRADE, protocol));
    ForwardedHeaders.set(headers, client, peer);
    // HTTP/1.1 requires the Host header, which an HTTP/1.0 client may omit.
    headers.set(HttpHeaderNames.HOST, changes.host().orElse(headers.get(HttpHeaderNames.HOST, "")));
    applyChanges(headers, changes.request(), false);
    String target = target(request);
    return new DefaultHttpRequest(
        HttpVersion.HTTP_1_1,
        request.method(),
        changes.path().map(path -> path.applyToTarget(target)).orElse(target),
        headers);
  }

  /**
   * Returns the path and query. Netty would encode raw non-ASCII bytes a second time, so they are
   * escaped.
   */
  static String target(HttpRequest request) {
    return PercentEncoding.encodeRawBytes(RoutingRequestAttributes.originForm(request.uri()));
  }

  /** Returns a new request with the headers of this one, and no body or upgrade. */
  static HttpRequest withoutBody(HttpRequest request, HttpMethod method, String target) {
    HttpHeaders headers =
        withoutHopByHop(request.headers()).remove(HttpHeaderNames.TRANSFER_ENCODING);
    return new DefaultHttpRequest(
        HttpVersion.HTTP_1_1, method, target, headers.set(HttpHeaderNames.CONTENT_LENGTH, 0));
  }

  /**
   * Returns the response head to send to the client.
   *
   * @param request as the client sent it
   * @param keepAlive whether the client may send another request on its connection
   */
  static HttpResponse forClient(
      HttpResponse response,
      HttpRequest request,
      ClientConnectionInfo client,
      boolean keepAlive,
      HttpModifiers changes) {
    Optional<String> upgrade =
        response.status().equals(HttpResponseStatus.SWITCHING_PROTOCOLS)
            ? Optional.ofNullable(response.headers().get(HttpHeaderNames.UPGRADE))
            : Optional.empty();
    HttpHeaders headers = withoutHopByHop(response.headers());
    HttpResponse next = new DefaultHttpResponse(HttpVersion.HTTP_1_1, response.status(), headers);
    complete(next, changes.response());
    if (upgrade.isPresent()) {
      headers
          .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.UPGRADE)
          .set(HttpHeaderNames.UPGRADE, upgrade.get());
    } else if (!client.multiplexed()) {
      boolean isDelimited = setFraming(next, request);
      if (!keepAlive || !isDelimited) {
        headers.set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
      } else if (request.protocolVersion().equals(HttpVersion.HTTP_1_0)) {
        headers.set(HttpHeaderNames.CONNECTION, HttpHeaderValues.KEEP_ALIVE);
      }
    }
    return next;
  }

  /** Sets the framing of the body. Returns false if only closing the connection can delimit it. */
  private static boolean setFraming(HttpResponse response, HttpRequest request) {
    boolean supportsChunked = !request.protocolVersion().equals(HttpVersion.HTTP_1_0);
    int status = response.status().code();
    if (HttpUtil.isContentLengthSet(response)
        || request.method().equals(HttpMethod.HEAD)
        || status == HttpResponseStatus.NO_CONTENT.code()
        || status == HttpResponseStatus.NOT_MODIFIED.code()) {
      return true;
    }
    HttpUtil.setTransferEncodingChunked(response, supportsChunked);
    return supportsChunked;
  }

  /** Adds the gateway's headers to a response, and applies the changes of its route. */
  static void complete(HttpResponse response, List<HttpModifiers.HeaderChange> changes) {
    ServerHeaders.addMissing(response.headers());
    boolean isSuccess =
        switch (response.status().code()) {
          case 200, 201, 204, 206, 301, 302, 303, 304, 307, 308 -> true;
          default -> false;
        };
    applyChanges(response.headers(), changes, isSuccess);
  }

  static void applyChanges(
      HttpHeaders headers, List<HttpModifiers.HeaderChange> changes, boolean isSuccess) {
    for (HttpModifiers.HeaderChange change : changes) {
      if (HttpSyntax.isFramingHeader(change.name())) {
        continue;
      }
      var _ =
          switch (change.operation()) {
            case SET -> headers.set(change.name(), change.value());
            case ADD -> headers.add(change.name(), change.value());
            case ADD_ON_SUCCESS -> isSuccess ? headers.add(change.name(), change.value()) : headers;
            case REMOVE -> headers.remove(change.name());
          };
    }
  }

  /** Returns a copy without hop-by-hop headers, except those that frame the body. */
  private static HttpHeaders withoutHopByHop(HttpHeaders all) {
    HttpHeaders headers = all.copy();
    for (String named : all.getAll(HttpHeaderNames.CONNECTION)) {
      for (String name : named.split(",", -1)) {
        if (!name.isBlank() && !isProtectedHeader(name.strip())) {
          headers.remove(name.strip());
        }
      }
    }
    headers
        .remove(HttpHeaderNames.CONNECTION)
        .remove("keep-alive")
        .remove("proxy-connection")
        .remove(HttpHeaderNames.TE)
        .remove(HttpHeaderNames.UPGRADE);
    for (ExtensionHeaderNames name : ExtensionHeaderNames.values()) {
      headers.remove(name.text());
    }
    return headers;
  }

  /** Removing these would make two hops disagree on where a message ends, or on its host. */
  private static boolean isProtectedHeader(String name) {
    return HttpSyntax.isFramingHeader(name) || HttpHeaderNames.HOST.contentEqualsIgnoreCase(name);
  }
}
