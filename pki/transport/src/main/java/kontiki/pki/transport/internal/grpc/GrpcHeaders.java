package kontiki.pki.transport.internal.grpc;

import io.grpc.InternalMetadata;
import io.grpc.Metadata;
import io.grpc.internal.TransportFrameUtil;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.ReadOnlyHttp2Headers;
import io.netty.util.AsciiString;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;

/**
 * Converts between gRPC metadata and HTTP/2 headers, as specified in "gRPC over HTTP/2". Values of
 * names that end in {@code -bin} are base64 on the wire. Stateless.
 */
public final class GrpcHeaders {
  private static final AsciiString STATUS_200 = AsciiString.cached("200");
  private static final AsciiString CONTENT_TYPE = AsciiString.cached("content-type");
  private static final AsciiString GRPC = AsciiString.cached("application/grpc");

  /** Headers reserved for the transport. A service that set them would break the protocol. */
  private static final Set<AsciiString> RESERVED_HEADERS =
      Set.of(CONTENT_TYPE, AsciiString.cached("te"), AsciiString.cached("user-agent"));

  private static final AsciiString[] NONE = {};

  private GrpcHeaders() {}

  public static boolean isGrpc(Http2Headers headers) {
    CharSequence type = headers.get(CONTENT_TYPE);
    return type != null
        && AsciiString.regionMatches(type, true, 0, GRPC, 0, GRPC.length())
        && (type.length() == GRPC.length() || ";+".indexOf(type.charAt(GRPC.length())) >= 0);
  }

  public static Metadata metadata(Http2Headers headers) {
    byte[][] fields = new byte[headers.size() * 2][];
    int count = 0;
    for (Map.Entry<CharSequence, CharSequence> field : headers) {
      if (field.getKey().charAt(0) != ':') {
        fields[count++] = bytes(field.getKey());
        fields[count++] = bytes(field.getValue());
      }
    }
    byte[][] exact = count == fields.length ? fields : Arrays.copyOf(fields, count);
    return InternalMetadata.newMetadata(TransportFrameUtil.toRawSerializedHeaders(exact));
  }

  /** Returns the response headers, also used for a trailers-only response. */
  static Http2Headers response(Metadata metadata) {
    return ReadOnlyHttp2Headers.serverHeaders(false, STATUS_200, fields(metadata, true));
  }

  static Http2Headers trailers(Metadata metadata) {
    return ReadOnlyHttp2Headers.trailers(false, fields(metadata, false));
  }

  private static AsciiString[] fields(Metadata metadata, boolean isResponseHeader) {
    byte[][] wire = TransportFrameUtil.toHttp2Headers(metadata);
    AsciiString[] fields = new AsciiString[wire.length + (isResponseHeader ? 2 : 0)];
    int count = 0;
    if (isResponseHeader) {
      fields[count++] = CONTENT_TYPE;
      fields[count++] = GRPC;
    }
    for (int i = 0; i < wire.length; i += 2) {
      AsciiString name = new AsciiString(wire[i], false);
      if (!RESERVED_HEADERS.contains(name)) {
        fields[count++] = name;
        fields[count++] = new AsciiString(wire[i + 1], false);
      }
    }
    return count == 0 ? NONE : count == fields.length ? fields : Arrays.copyOf(fields, count);
  }

  private static byte[] bytes(CharSequence text) {
    return text instanceof AsciiString ascii
        ? ascii.isEntireArrayUsed() ? ascii.array() : ascii.toByteArray()
        : text.toString().getBytes(StandardCharsets.ISO_8859_1);
  }
}
