package kontiki.node.gateway.wire;

import java.net.InetAddress;
import java.util.function.Predicate;

/**
 * The properties of a client connection.
 *
 * @param trustedProxies the addresses whose forwarding headers are trusted
 * @param secure whether it uses TLS
 * @param multiplexed whether it uses HTTP/2, where each request has its own channel
 */
record ClientConnectionInfo(
    InetAddress address,
    Predicate<InetAddress> trustedProxies,
    boolean secure,
    boolean multiplexed) {
  boolean isTrustedProxy() {
    return trustedProxies.test(address);
  }
}
