package kontiki.node.gateway.wire;

import java.time.Duration;

/**
 * The gateway's limits and timeouts for clients and backends.
 *
 * @param connections concurrent client connections; further ones are closed
 * @param headerBytes size of a request's headers; larger ones get 431
 * @param streams concurrent requests on one HTTP/2 client connection
 * @param header time for a client to send the complete headers of its next request
 * @param connect time for a backend to accept a connection
 * @param answer time for a backend to start its response, once it has the whole request
 * @param idle how long a request or an upgraded connection may be idle
 * @param drain time for requests in flight to finish at shutdown
 */
public record Limits(
    int connections,
    int headerBytes,
    int streams,
    Duration header,
    Duration connect,
    Duration answer,
    Duration idle,
    Duration drain) {

  public static final Limits DEFAULT =
      new Limits(
          10_000,
          32 << 10,
          128,
          Duration.ofSeconds(60),
          Duration.ofSeconds(2),
          Duration.ofSeconds(60),
          Duration.ofMinutes(10),
          Duration.ofSeconds(10));

  public Limits withAnswer(Duration most) {
    return new Limits(connections, headerBytes, streams, header, connect, most, idle, drain);
  }

  public Limits withIdle(Duration most) {
    return new Limits(connections, headerBytes, streams, header, connect, answer, most, drain);
  }

  public Limits withConnections(int most) {
    return new Limits(most, headerBytes, streams, header, connect, answer, idle, drain);
  }
}
