package kontiki.kvstore.server.peer;

import java.time.Duration;

/**
 * Size limits and timeouts for peer connections.
 *
 * @param maxFrameBytes the maximum size of one message
 * @param connect the connect timeout, and the longest that a call waits for a connection
 * @param handshake the TLS handshake timeout, which must allow for an overloaded host
 * @param response the timeout for a Raft response
 * @param idle how long a connection with pending requests may receive nothing before it is closed
 */
public record PeerLimits(
    int maxFrameBytes, Duration connect, Duration handshake, Duration response, Duration idle) {}
