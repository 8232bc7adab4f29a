package kontiki.pki.transport;

import java.time.Duration;

/**
 * The limits that a listener enforces on its clients. A connection that exceeds one is refused or
 * closed without affecting the others.
 *
 * @param connections the maximum number of open connections; further ones are closed immediately
 * @param streamsPerConnection the maximum number of concurrent HTTP/2 streams; the client waits for
 *     a free one. New streams are refused while twice as many HTTP handlers of the connection are
 *     still running
 * @param headerBytes the maximum size of the request headers; exceeding it causes a 431 or a stream
 *     reset
 * @param streamWindow the maximum unread bytes per HTTP/2 stream
 * @param connectionWindow the maximum unread bytes per HTTP/2 connection
 * @param grpcMessageBytes the maximum size of a gRPC request message; exceeding it causes
 *     RESOURCE_EXHAUSTED
 * @param resetsPerHalfMinute how many streams a client may cancel, or cause the server to reset, in
 *     30 s
 * @param handshake the timeout for the whole TLS handshake
 * @param requestHeader the timeout for the headers of an HTTP/1.1 request
 * @param idle how long a connection without requests stays open
 * @param pingInterval how long an HTTP/2 peer may send nothing before it is pinged
 * @param pingTimeout how long to wait for the ping response before closing the connection
 * @param drain how long {@link TlsServer#close} waits for requests in progress
 * @param reading how long a client may take to read {@link ResponseBody#LEAST_READ} bytes of a
 *     pending response, or to send a body that is needed in full, before the exchange is aborted
 */
public record TransportLimits(
    int connections,
    int streamsPerConnection,
    int headerBytes,
    int streamWindow,
    int connectionWindow,
    int grpcMessageBytes,
    int resetsPerHalfMinute,
    Duration handshake,
    Duration requestHeader,
    Duration idle,
    Duration pingInterval,
    Duration pingTimeout,
    Duration drain,
    Duration reading) {

  /** Defaults that suit the API server and the datastore on one host. */
  public static final TransportLimits DEFAULT =
      new TransportLimits(
          10_000,
          1_000,
          1 << 20,
          1 << 20,
          8 << 20,
          4 << 20,
          20_000,
          Duration.ofSeconds(10),
          Duration.ofSeconds(30),
          Duration.ofMinutes(5),
          Duration.ofSeconds(30),
          Duration.ofSeconds(15),
          Duration.ofSeconds(2),
          Duration.ofSeconds(60));

  public TransportLimits {
    requirePositive("connections", connections);
    requirePositive("streamsPerConnection", streamsPerConnection);
    requirePositive("headerBytes", headerBytes);
    requirePositive("streamWindow", streamWindow);
    requirePositive("connectionWindow", connectionWindow);
    requirePositive("grpcMessageBytes", grpcMessageBytes);
    requirePositive("resetsPerHalfMinute", resetsPerHalfMinute);
    if (connectionWindow < streamWindow) {
      throw new IllegalArgumentException("connectionWindow is smaller than streamWindow");
    }
  }

  public TransportLimits withConnections(int limit) {
    Copy copy = new Copy();
    copy.connections = limit;
    return copy.build();
  }

  public TransportLimits withStreamsPerConnection(int limit) {
    Copy copy = new Copy();
    copy.streamsPerConnection = limit;
    return copy.build();
  }

  public TransportLimits withGrpcMessageBytes(int limit) {
    Copy copy = new Copy();
    copy.grpcMessageBytes = limit;
    return copy.build();
  }

  public TransportLimits withHandshake(Duration limit) {
    Copy copy = new Copy();
    copy.handshake = limit;
    return copy.build();
  }

  public TransportLimits withIdle(Duration limit) {
    Copy copy = new Copy();
    copy.idle = limit;
    return copy.build();
  }

  public TransportLimits withPing(Duration interval, Duration timeout) {
    Copy copy = new Copy();
    copy.pingInterval = interval;
    copy.pingTimeout = timeout;
    return copy.build();
  }

  public TransportLimits withHeader(int maxBytes, Duration timeout) {
    Copy copy = new Copy();
    copy.headerBytes = maxBytes;
    copy.requestHeader = timeout;
    return copy.build();
  }

  public TransportLimits withDrain(Duration limit) {
    Copy copy = new Copy();
    copy.drain = limit;
    return copy.build();
  }

  public TransportLimits withReading(Duration limit) {
    Copy copy = new Copy();
    copy.reading = limit;
    return copy.build();
  }

  private static void requirePositive(String name, int value) {
    if (value <= 0) {
      throw new IllegalArgumentException(name + " must be above 0, not " + value);
    }
  }

  /** A mutable copy of these limits. */
  private final class Copy {
    int connections = connections();
    int streamsPerConnection = streamsPerConnection();
    int headerBytes = headerBytes();
    int streamWindow = streamWindow();
    int connectionWindow = connectionWindow();
    int grpcMessageBytes = grpcMessageBytes();
    int resetsPerHalfMinute = resetsPerHalfMinute();
    Duration handshake = handshake();
    Duration requestHeader = requestHeader();
    Duration idle = idle();
    Duration pingInterval = pingInterval();
    Duration pingTimeout = pingTimeout();
    Duration drain = drain();
    Duration reading = reading();

    TransportLimits build() {
      return new TransportLimits(
          connections,
          streamsPerConnection,
          headerBytes,
          streamWindow,
          connectionWindow,
          grpcMessageBytes,
          resetsPerHalfMinute,
          handshake,
          requestHeader,
          idle,
          pingInterval,
          pingTimeout,
          drain,
          reading);
    }
  }
}
