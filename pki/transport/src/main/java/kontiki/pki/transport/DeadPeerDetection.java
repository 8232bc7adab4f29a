package kontiki.pki.transport;

import io.netty.channel.Channel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.UnknownHostException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.regex.Pattern;
import jdk.net.ExtendedSocketOptions;
import kontiki.base.Internal;
import kontiki.base.platform.Platform;
import kontiki.pki.transport.internal.proxy.UrlPort;
import kontiki.pki.transport.internal.tcp.ChannelMonitor;
import kontiki.pki.transport.internal.tcp.PeerTimeout;
import kontiki.pki.transport.internal.tcp.SocketMonitor;

/**
 * Makes a connection fail when its peer's host has lost power or the network drops its packets:
 * within 5 s between components, and within 30 s otherwise. Every client and server of this module
 * uses it.
 *
 * <p>Only the peer's kernel has to respond, so a process that is busy, paused or slow to read is
 * not taken for dead. TCP keepalive probes an idle connection. It does not probe while data is
 * unacknowledged, so on Linux a monitor also reads {@code TCP_INFO}. {@code TCP_USER_TIMEOUT} is no
 * substitute: it also closes the connection to a peer that only does not read. Loopback connections
 * are left alone. Thread-safe.
 */
@Internal
public final class DeadPeerDetection {
  /** The common names of the client certificates of components, here and in kubeadm's clusters. */
  private static final Pattern COMPONENT_SUBJECT =
      Pattern.compile(
          "(^|,)CN=(system:node:|system:kube-|kube-apiserver|front-proxy-client|kontiki:gateway)");

  /** Applies to the connections that this process opens. */
  private static volatile PeerTimeout outgoing = PeerTimeout.USER;

  private static volatile SocketMonitor sockets = new SocketMonitor(outgoing);

  private DeadPeerDetection() {}

  /** Declares that this process is a component. Call it before the process opens a connection. */
  public static void runAsComponent() {
    outgoing = PeerTimeout.COMPONENT;
    sockets = new SocketMonitor(PeerTimeout.COMPONENT);
  }

  /** Covers a channel that is about to connect. */
  public static void enable(Channel channel) {
    ChannelMonitor.install(channel, outgoing);
  }

  /** Covers a connected socket. */
  public static void enable(Socket socket) throws IOException {
    if (!(socket.getRemoteSocketAddress() instanceof InetSocketAddress peer)
        || peer.getAddress().isLoopbackAddress()) {
      return;
    }
    if (Platform.current() == Platform.LINUX) {
      sockets.expect(peer);
      return;
    }
    if (socket.supportedOptions().contains(ExtendedSocketOptions.TCP_KEEPIDLE)) {
      socket.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, outgoing.intervalSeconds());
      socket.setOption(ExtendedSocketOptions.TCP_KEEPINTERVAL, outgoing.intervalSeconds());
      socket.setOption(ExtendedSocketOptions.TCP_KEEPCOUNT, outgoing.probes());
    }
    socket.setKeepAlive(true);
  }

  /** Covers the connection that the JDK's HTTP client is about to use, on Linux only. */
  static void enable(URI server) {
    if (Platform.current() != Platform.LINUX) {
      return;
    }
    InetAddress address;
    try {
      // The client's own lookup then gets the same address from the JDK's cache.
      address = InetAddress.getByName(server.getHost());
    } catch (UnknownHostException _) {
      // There will be no connection, and the client reports why.
      return;
    }
    if (!address.isLoopbackAddress()) {
      sockets.expect(new InetSocketAddress(address, UrlPort.of(server)));
    }
  }

  /**
   * Covers an accepted channel. A client that has not shown the certificate of a component may be a
   * user on a slow link.
   */
  static void enableForClient(Channel channel, List<X509Certificate> chain) {
    boolean isComponent =
        !chain.isEmpty()
            && COMPONENT_SUBJECT
                .matcher(chain.getFirst().getSubjectX500Principal().getName())
                .find();
    ChannelMonitor.install(channel, isComponent ? PeerTimeout.COMPONENT : PeerTimeout.USER);
  }

  /** Covers a channel between two datastore members, in either direction. */
  static void enableForMember(Channel channel) {
    ChannelMonitor.install(channel, PeerTimeout.COMPONENT);
  }
}
