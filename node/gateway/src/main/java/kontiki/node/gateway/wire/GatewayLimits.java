package kontiki.node.gateway.wire;

import java.time.Duration;

/**
 * The gateway's limits and timeouts for clients and backends.
 *
 * @param maxConnections concurrent client connections; further ones are closed
 * @param maxHeaderBytes size of a request's headers; larger ones get 431
 * @param maxStreams concurrent requests on one HTTP/2 client connection
 * @param headerTimeout time for a client to send the complete headers of its next request
 * @param connectTimeout time for a backend to accept a connection
 * @param responseTimeout time for a backend to start its response, once it has the whole request
 * @param idleTimeout how long a request or an upgraded connection may be idle
 * @param drainTimeout time for requests in flight to finish at shutdown
 */
public record GatewayLimits(
    int maxConnections,
    int maxHeaderBytes,
    int maxStreams,
    Duration headerTimeout,
    Duration connectTimeout,
    Duration responseTimeout,
    Duration idleTimeout,
    Duration drainTimeout) {

  public static final GatewayLimits DEFAULT =
      new GatewayLimits(
          10_000,
          32 << 10,
          128,
          Duration.ofSeconds(60),
          Duration.ofSeconds(2),
          Duration.ofSeconds(60),
          Duration.ofMinutes(10),
          Duration.ofSeconds(10));

  public GatewayLimits withTimeouts(Duration response, Duration idle) {
    return new GatewayLimits(
        maxConnections,
        maxHeaderBytes,
        maxStreams,
        headerTimeout,
        connectTimeout,
        response,
        idle,
        drainTimeout);
  }
}
