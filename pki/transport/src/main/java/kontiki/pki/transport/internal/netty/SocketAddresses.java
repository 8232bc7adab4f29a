package kontiki.pki.transport.internal.netty;

import io.netty.channel.unix.DomainSocketAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;

/** Converts and resolves Unix domain and IP socket addresses. Stateless. */
public final class SocketAddresses {
  private SocketAddresses() {}

  public static boolean isUnixSocket(SocketAddress address) {
    return address instanceof UnixDomainSocketAddress;
  }

  /** Converts an address to the type that Netty's epoll transport expects. */
  public static SocketAddress toNetty(SocketAddress address) {
    return address instanceof UnixDomainSocketAddress unix
        ? new DomainSocketAddress(unix.getPath().toFile())
        : address;
  }

  /**
   * Resolves HOST:PORT. Must not run on an event loop, because DNS can block. An unknown host
   * yields an unresolved address, to which connecting fails.
   */
  public static InetSocketAddress resolve(String hostPort) {
    int colon = hostPort.lastIndexOf(':');
    String host = hostPort.substring(0, colon).replaceAll("[\\[\\]]", "");
    return new InetSocketAddress(host, Integer.parseInt(hostPort.substring(colon + 1)));
  }

  /** Returns the IP address; a Unix socket peer is on this host and maps to loopback. */
  public static InetSocketAddress toInetAddress(SocketAddress address) {
    return address instanceof InetSocketAddress inet
        ? inet
        : new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
  }

  /** Deletes the socket file of an earlier listener. Fails if the path is another kind of file. */
  public static void removeStaleSocket(Path socket) throws IOException {
    if (Files.exists(socket)) {
      if (!Files.readAttributes(socket, BasicFileAttributes.class).isOther()) {
        throw new IOException(
            "cannot listen on " + socket + ": the file exists and is not a socket");
      }
      Files.delete(socket);
    }
  }
}
