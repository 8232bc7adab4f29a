package kontiki.pki.transport.internal.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import com.google.common.net.PercentEscaper;
import com.google.common.primitives.Ints;
import io.grpc.Metadata;
import io.grpc.Status;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.ReadOnlyHttp2Headers;
import io.netty.util.AsciiString;
import java.net.URLDecoder;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the HTTP/2 headers of gRPC calls, as specified in "gRPC over HTTP/2". Values of
 * names that end in {@code -bin} are base64 on the wire. Stateless.
 */
public final class GrpcHeaders {
  static final AsciiString ENCODING = AsciiString.cached("grpc-encoding");

  private static final AsciiString STATUS = AsciiString.cached("grpc-status");
  private static final AsciiString MESSAGE = AsciiString.cached("grpc-message");
  private static final AsciiString TIMEOUT = AsciiString.cached("grpc-timeout");
  private static final AsciiString CONTENT_TYPE = AsciiString.cached("content-type");
  private static final AsciiString GRPC = AsciiString.cached("application/grpc");
  private static final AsciiString HTTP_OK = AsciiString.cached("200");
  private static final AsciiString GRPC_OK = AsciiString.cached("0");

  /** These belong to the protocol, so they are never part of the metadata. */
  private static final List<AsciiString> RESERVED =
      List.of(
          CONTENT_TYPE,
          AsciiString.cached("te"),
          AsciiString.cached("user-agent"),
          AsciiString.cached("grpc-accept-encoding"),
          ENCODING,
          TIMEOUT,
          STATUS,
          MESSAGE);

  private static final Http2Headers PLAIN_RESPONSE =
      ReadOnlyHttp2Headers.serverHeaders(false, HTTP_OK, CONTENT_TYPE, GRPC);
  private static final Http2Headers PLAIN_SUCCESS =
      ReadOnlyHttp2Headers.trailers(false, STATUS, GRPC_OK);

  private static final CharMatcher NAME =
      CharMatcher.inRange('a', 'z').or(CharMatcher.inRange('0', '9')).or(CharMatcher.anyOf("-_."));
  private static final PercentEscaper MESSAGE_ESCAPER =
      new PercentEscaper(" !\"#$&'()*+,-./:;<=>?@[\\]^_`{|}~", false);
  private static final Map<Character, TimeUnit> TIMEOUT_UNITS =
      Map.of(
          'H', TimeUnit.HOURS,
          'M', TimeUnit.MINUTES,
          'S', TimeUnit.SECONDS,
          'm', TimeUnit.MILLISECONDS,
          'u', TimeUnit.MICROSECONDS,
          'n', TimeUnit.NANOSECONDS);

  private GrpcHeaders() {}

  public static boolean isGrpc(Http2Headers headers) {
    CharSequence type = headers.get(CONTENT_TYPE);
    return type != null
        && AsciiString.regionMatches(type, true, 0, GRPC, 0, GRPC.length())
        && (type.length() == GRPC.length() || ";+".indexOf(type.charAt(GRPC.length())) >= 0);
  }

  /**
   * Returns the headers that are valid names of metadata.
   *
   * @throws IllegalArgumentException if a binary value is not base64
   */
  public static Metadata metadata(Http2Headers headers) {
    Metadata metadata = new Metadata();
    for (Map.Entry<CharSequence, CharSequence> field : headers) {
      if (isReserved(field.getKey()) || !NAME.matchesAllOf(field.getKey())) {
        continue;
      }
      String name = field.getKey().toString();
      if (name.endsWith(Metadata.BINARY_HEADER_SUFFIX)) {
        for (String part : Splitter.on(',').trimResults().split(field.getValue())) {
          metadata.put(binaryKey(name), Base64.getDecoder().decode(part));
        }
      } else {
        metadata.put(textKey(name), field.getValue().toString());
      }
    }
    return metadata;
  }

  /**
   * Returns how long the client waits for the call.
   *
   * @throws IllegalArgumentException if the header is malformed
   */
  static OptionalLong timeoutNanos(Http2Headers headers) {
    CharSequence header = headers.get(TIMEOUT);
    if (header == null) {
      return OptionalLong.empty();
    }
    String text = header.toString();
    int last = text.length() - 1;
    TimeUnit unit = last < 1 ? null : TIMEOUT_UNITS.get(text.charAt(last));
    Integer amount = unit == null ? null : Ints.tryParse(text.substring(0, last));
    if (unit == null || amount == null || amount < 0) {
      throw new IllegalArgumentException("grpc-timeout is not a number and a unit");
    }
    return OptionalLong.of(unit.toNanos(amount));
  }

  static Http2Headers response(Metadata metadata) {
    return metadata.keys().isEmpty() ? PLAIN_RESPONSE : add(metadata, responseStart());
  }

  /** Without earlier headers, the trailers are the whole response. */
  static Http2Headers trailers(Status status, Metadata metadata, boolean followHeaders) {
    String description = status.getDescription();
    if (followHeaders && status.isOk() && description == null && metadata.keys().isEmpty()) {
      return PLAIN_SUCCESS;
    }
    Http2Headers trailers = followHeaders ? new DefaultHttp2Headers(false) : responseStart();
    trailers.addInt(STATUS, status.getCode().value());
    if (description != null) {
      // The conversion replaces half of a surrogate pair, which the escaper would refuse.
      trailers.add(MESSAGE, MESSAGE_ESCAPER.escape(new String(description.getBytes(UTF_8), UTF_8)));
    }
    return add(metadata, trailers);
  }

  /** Returns the status of a call. Only the HTTP status tells it if a proxy has responded. */
  public static Status status(int httpStatus, Http2Headers trailers) {
    if (trailers.contains(STATUS, GRPC_OK)) {
      return Status.OK;
    }
    Integer code = trailers.getInt(STATUS);
    if (code != null) {
      return Status.fromCodeValue(code).withDescription(unescape(trailers.get(MESSAGE)));
    }
    Status status =
        switch (httpStatus) {
          case 400 -> Status.INTERNAL;
          case 401 -> Status.UNAUTHENTICATED;
          case 403 -> Status.PERMISSION_DENIED;
          case 404 -> Status.UNIMPLEMENTED;
          case 429, 502, 503, 504 -> Status.UNAVAILABLE;
          default -> Status.UNKNOWN;
        };
    return status.withDescription("HTTP status code " + httpStatus);
  }

  /** The protocol says that a malformed message must be passed on as it is. */
  private static @Nullable String unescape(@Nullable CharSequence message) {
    if (message == null) {
      return null;
    }
    try {
      return URLDecoder.decode(message.toString().replace("+", "%2B"), UTF_8);
    } catch (IllegalArgumentException malformed) {
      return message.toString();
    }
  }

  private static Http2Headers responseStart() {
    return new DefaultHttp2Headers(false).status(HTTP_OK).add(CONTENT_TYPE, GRPC);
  }

  private static Http2Headers add(Metadata metadata, Http2Headers headers) {
    for (String name : metadata.keys()) {
      if (name.endsWith(Metadata.BINARY_HEADER_SUFFIX)) {
        for (byte[] value : Objects.requireNonNull(metadata.getAll(binaryKey(name)))) {
          headers.add(name, Base64.getEncoder().withoutPadding().encodeToString(value));
        }
      } else if (!isReserved(name)) {
        headers.add(name, Objects.requireNonNull(metadata.getAll(textKey(name))));
      }
    }
    return headers;
  }

  private static boolean isReserved(CharSequence name) {
    for (AsciiString reserved : RESERVED) {
      if (reserved.contentEquals(name)) {
        return true;
      }
    }
    return false;
  }

  private static Metadata.Key<String> textKey(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }

  private static Metadata.Key<byte[]> binaryKey(String name) {
    return Metadata.Key.of(name, Metadata.BINARY_BYTE_MARSHALLER);
  }
}
