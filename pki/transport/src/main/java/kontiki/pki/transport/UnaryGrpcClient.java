package kontiki.pki.transport;

import com.google.common.base.CharMatcher;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.ReadOnlyHttp2Headers;
import io.netty.util.AsciiString;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import kontiki.pki.transport.internal.grpc.GrpcHeaders;
import kontiki.pki.transport.internal.http.Http2ClientConnection;
import kontiki.pki.transport.internal.http.Http2ClientStream;

/**
 * Calls one unary gRPC method with less CPU time than a gRPC channel needs, round-robin across the
 * connected endpoints. It never waits for a connection: without one, it starts to connect and
 * leaves the call to the caller's channel, which handles retries and reports connection errors.
 * Thread-safe.
 */
public final class UnaryGrpcClient implements AutoCloseable {
  /** A silent server is dropped after twice this time, as by a channel's keepalive. */
  private static final Duration PING_INTERVAL = Duration.ofSeconds(20);

  /** The compression flag and the length that precede a message. */
  private static final int PREFIX_BYTES = 5;

  private static final CharMatcher PRINTABLE = CharMatcher.inRange(' ', '~');
  private static final AsciiString POST = AsciiString.cached("POST");
  private static final AsciiString HTTPS = AsciiString.cached("https");

  private record Endpoint(AsciiString authority, Http2ConnectionPool connections) {}

  private final List<Endpoint> endpoints;
  private final AsciiString path;
  private final Duration timeout;
  private final AsciiString[] fields;
  private final AtomicInteger next = new AtomicInteger();

  /** Creates a client for the {@code https} endpoints; others are ignored. */
  public UnaryGrpcClient(
      List<URI> endpoints, TlsIdentity identity, MethodDescriptor<?, ?> method, Duration timeout) {
    this.endpoints =
        endpoints.stream()
            .filter(uri -> "https".equals(uri.getScheme()))
            .map(uri ->
                new Endpoint(
                    new AsciiString(uri.getHost() + ":" + uri.getPort()),
                    new Http2ConnectionPool(identity, uri, PING_INTERVAL)))
            .toList();
    this.path = new AsciiString("/" + method.getFullMethodName());
    this.timeout = timeout;
    this.fields =
        List.of(
                "content-type",
                "application/grpc",
                "te",
                "trailers",
                "grpc-timeout",
                timeout.toMillis() + "m")
            .stream()
            .map(AsciiString::cached)
            .toArray(AsciiString[]::new);
  }

  /**
   * Returns the response message, or empty if no server has processed the request.
   *
   * @param header the name of an extra header, which is sent unless {@code value} is empty
   * @throws IllegalArgumentException if {@code value} is not printable ASCII
   * @throws StatusRuntimeException if the call failed; the server may have processed it
   */
  public Optional<ByteBuffer> tryCall(byte[] message, Metadata.Key<String> header, String value) {
    if (!PRINTABLE.matchesAllOf(value)) {
      throw new IllegalArgumentException(
          "the header " + header.name() + " must be printable ASCII");
    }
    int first = next.getAndIncrement();
    for (int i = 0; i < endpoints.size(); i++) {
      Endpoint endpoint = endpoints.get(Math.floorMod(first + i, endpoints.size()));
      Optional<Http2ClientConnection> connection = endpoint.connections().tryReserveStream();
      if (connection.isPresent()) {
        return call(connection.get(), head(endpoint, header.name(), value), message);
      }
    }
    return Optional.empty();
  }

  private Http2Headers head(Endpoint endpoint, String name, String value) {
    AsciiString[] all = fields;
    if (!value.isEmpty()) {
      all = Arrays.copyOf(fields, fields.length + 2);
      all[fields.length] = new AsciiString(name);
      all[fields.length + 1] = new AsciiString(value);
    }
    return ReadOnlyHttp2Headers.clientHeaders(false, POST, path, HTTPS, endpoint.authority(), all);
  }

  private Optional<ByteBuffer> call(
      Http2ClientConnection connection, Http2Headers head, byte[] message) {
    ByteBuffer framed = ByteBuffer.allocate(PREFIX_BYTES + message.length);
    framed.put((byte) 0).putInt(message.length).put(message);
    long deadline = System.nanoTime() + timeout.toNanos();
    try {
      return Optional.of(message(connection.sendUnary(head, framed.array(), deadline).awaitEnd()));
    } catch (Http2ClientStream.RefusedException notProcessed) {
      return Optional.empty();
    } catch (HttpTimeoutException e) {
      throw Status.DEADLINE_EXCEEDED
          .withDescription("no response within " + timeout.toMillis() + " ms")
          .asRuntimeException();
    } catch (IOException e) {
      throw Status.UNAVAILABLE.withDescription("io exception").withCause(e).asRuntimeException();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw Status.CANCELLED
          .withDescription("Thread interrupted")
          .withCause(e)
          .asRuntimeException();
    }
  }

  private static ByteBuffer message(Http2ClientStream.WholeResponse response) {
    Status status = GrpcHeaders.status(response.status(), response.lastHeaders());
    if (!status.isOk()) {
      throw status.asRuntimeException(GrpcHeaders.metadata(response.lastHeaders()));
    }
    ByteBuffer body = ByteBuffer.wrap(response.body());
    if (body.remaining() < PREFIX_BYTES || body.get() != 0 || body.getInt() != body.remaining()) {
      throw Status.INTERNAL
          .withDescription("the response is not one uncompressed message")
          .asRuntimeException();
    }
    return body;
  }

  /** Aborts all calls in progress. */
  @Override
  public void close() {
    endpoints.forEach(endpoint -> endpoint.connections().close());
  }
}
