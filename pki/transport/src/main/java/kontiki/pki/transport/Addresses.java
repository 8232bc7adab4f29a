package kontiki.pki.transport;

import io.netty.channel.unix.DomainSocketAddress;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;

/** Converts and resolves Unix domain and IP socket addresses. Stateless. */
final class Addresses {
  private Addresses() {}

  static boolean isLocal(SocketAddress address) {
    return address instanceof UnixDomainSocketAddress;
  }

  /** Converts an address to the type that Netty's epoll transport expects. */
  static SocketAddress forNetty(SocketAddress address) {
    return address instanceof UnixDomainSocketAddress local
        ? new DomainSocketAddress(local.getPath().toFile())
        : address;
  }

  /**
   * Resolves HOST:PORT. Must not run on an event loop, because DNS can block. An unknown host
   * yields an unresolved address, to which connecting fails.
   */
  static InetSocketAddress lookUp(String authority) {
    int colon = authority.lastIndexOf(':');
    String host = authority.substring(0, colon).replaceAll("[\\[\\]]", "");
    return new InetSocketAddress(host, Integer.parseInt(authority.substring(colon + 1)));
  }

  /** Returns the IP address; a Unix socket peer is on this host and maps to loopback. */
  static InetSocketAddress internet(SocketAddress address) {
    return address instanceof InetSocketAddress internet
        ? internet
        : new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
  }
}
