package kontiki.node.proxy.relay;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.NetworkChannel;
import java.util.List;
import kontiki.node.proxy.rules.ServiceEndpoint;

/** Forwards traffic from a port of this process to the endpoints of a Service. Thread-safe. */
interface ServiceRelay extends AutoCloseable {
  /**
   * Binds a listener and returns its port. Closes the listener if that fails.
   *
   * @param port 0 for any free one
   */
  static int bind(NetworkChannel listener, String address, int port) throws IOException {
    try {
      listener.bind(new InetSocketAddress(InetAddress.ofLiteral(address), port));
      return ((InetSocketAddress) listener.getLocalAddress()).getPort();
    } catch (IOException e) {
      listener.close();
      throw e;
    }
  }

  /** Returns the loopback port. */
  int port();

  /** Sets the endpoints for new connections. Existing connections continue. */
  void update(List<ServiceEndpoint> endpoints, int affinitySeconds);

  boolean isOpen();

  @Override
  void close() throws IOException;
}
