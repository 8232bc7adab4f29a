package kontiki.node.gateway.wire;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import kontiki.node.gateway.route.HttpModifiers.HeaderChange;
import kontiki.node.gateway.route.RoutingDecision;
import kontiki.node.gateway.route.RoutingRequestAttributes;

/** Builds the responses that the gateway generates itself. */
final class LocalResponses {
  private static final Pattern AUTHORITY =
      Pattern.compile("([\\w.~-]*|\\[[0-9a-fA-F:.]+])(:[0-9]{0,5})?");

  private LocalResponses() {}

  /** Returns the rejection for an invalid request. It is not routed, and its connection closes. */
  static Optional<RoutingDecision.Reject> ofInvalid(
      HttpRequest request, ClientConnectionInfo client) {
    if (request.decoderResult().isFailure()) {
      int status =
          switch (request.decoderResult().cause()) {
            case TooLongHttpHeaderException e -> 431;
            case TooLongHttpLineException e -> 414;
            default -> 400;
          };
      return reject(status, "the request is malformed or too long");
    }
    List<String> hosts = request.headers().getAll(HttpHeaderNames.HOST);
    // With HTTP/2 a client may repeat :authority in a header.
    boolean isAmbiguous =
        hosts.size() > 1 && (!client.multiplexed() || Set.copyOf(hosts).size() > 1);
    boolean isMissing =
        hosts.isEmpty()
            && !client.multiplexed()
            && request.protocolVersion().equals(HttpVersion.HTTP_1_1);
    if (isAmbiguous || isMissing) {
      // The gateway and the backend could disagree on the host (RFC 9112, 3.2).
      return reject(400, "a request needs exactly one Host header");
    }
    List<String> codings = request.headers().getAll(HttpHeaderNames.TRANSFER_ENCODING);
    if (!codings.isEmpty()
        && (codings.size() > 1 || !codings.getFirst().equalsIgnoreCase("chunked"))) {
      return reject(400, "the only supported Transfer-Encoding is chunked");
    }
    String target = RoutingRequestAttributes.originForm(request.uri());
    if ((!hosts.isEmpty() && !AUTHORITY.matcher(hosts.getFirst()).matches())
        || !(target.startsWith("/") || target.equals("*"))) {
      return reject(400, "the host or the path is malformed");
    }
    return ForwardedHeaders.isLooping(request.headers())
        ? reject(508, "an auth-url or ExternalName leads back to its own route")
        : Optional.empty();
  }

  private static Optional<RoutingDecision.Reject> reject(int status, String message) {
    return Optional.of(new RoutingDecision.Reject(status, message));
  }

  static FullHttpResponse of(HttpRequest request, RoutingDecision.Reject reject) {
    return text(request, reject.status(), reject.message(), reject.headers());
  }

  static FullHttpResponse of(HttpRequest request, RoutingDecision.Redirect redirect) {
    FullHttpResponse response =
        text(request, redirect.status(), "see " + redirect.location(), redirect.headers());
    response.headers().set(HttpHeaderNames.LOCATION, redirect.location());
    return response;
  }

  static FullHttpResponse of(RoutingDecision.Preflight preflight) {
    FullHttpResponse response =
        new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.NO_CONTENT);
    ProxyHeaders.complete(response, preflight.headers());
    return response;
  }

  private static FullHttpResponse text(
      HttpRequest request, int status, String line, List<HeaderChange> headers) {
    byte[] body = (line + "\n").getBytes(StandardCharsets.UTF_8);
    FullHttpResponse response =
        new DefaultFullHttpResponse(
            HttpVersion.HTTP_1_1,
            HttpResponseStatus.valueOf(status),
            request.method().equals(HttpMethod.HEAD)
                ? Unpooled.EMPTY_BUFFER
                : Unpooled.wrappedBuffer(body));
    ProxyHeaders.complete(response, headers);
    response
        .headers()
        .set(HttpHeaderNames.CONTENT_TYPE, "text/plain; charset=utf-8")
        .set("x-content-type-options", "nosniff")
        .set(HttpHeaderNames.CONTENT_LENGTH, body.length);
    return response;
  }
}
