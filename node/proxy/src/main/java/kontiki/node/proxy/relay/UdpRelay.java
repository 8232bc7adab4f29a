package kontiki.node.proxy.relay;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.spi.SelectorProvider;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import kontiki.node.proxy.rules.Endpoint;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forwards UDP datagrams. Each client has its own socket to its endpoint, until the endpoint is
 * removed or the flow is evicted.
 */
final class UdpRelay implements Relay {
  static final int CLIENTS_LIMIT = 1024;

  private static final int DATAGRAM_OCTETS = 65_535;
  private static final Logger LOG = LoggerFactory.getLogger(UdpRelay.class);

  private record Flow(Endpoint endpoint, DatagramChannel channel) {}

  private final SelectorProvider sockets;
  private final DatagramChannel listener;
  private final int port;
  private final Chooser chooser = new Chooser();
  private final Map<InetSocketAddress, Flow> flows = new LinkedHashMap<>(16, 0.75f, true);

  UdpRelay(SelectorProvider sockets) throws IOException {
    this.sockets = sockets;
    this.listener = sockets.openDatagramChannel(StandardProtocolFamily.INET);
    listener.bind(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0));
    this.port = ((InetSocketAddress) listener.getLocalAddress()).getPort();
    Thread.ofVirtual().name("relay-udp-" + port).start(this::receive);
  }

  @Override
  public int port() {
    return port;
  }

  @Override
  public void update(List<Endpoint> endpoints, int affinitySeconds) {
    chooser.update(endpoints, affinitySeconds);
  }

  @Override
  public boolean isOpen() {
    return listener.isOpen();
  }

  private void receive() {
    ByteBuffer buffer = ByteBuffer.allocate(DATAGRAM_OCTETS);
    try (listener) {
      while (true) {
        buffer.clear();
        InetSocketAddress client = (InetSocketAddress) listener.receive(buffer);
        buffer.flip();
        lead(client, buffer);
      }
    } catch (IOException closed) {
      LOG.debug("relay stopped: port={} reason={}", port, closed.getMessage());
    }
  }

  private void lead(InetSocketAddress client, ByteBuffer datagram) {
    try {
      Flow flow = flow(client);
      if (flow != null) {
        flow.channel().write(datagram);
      }
    } catch (IOException unreachable) {
      LOG.debug("cannot forward a datagram: {}", unreachable.getMessage());
    }
  }

  private synchronized @Nullable Flow flow(InetSocketAddress client) throws IOException {
    Flow there = flows.get(client);
    if (there != null && there.channel().isOpen() && chooser.has(there.endpoint())) {
      return there;
    }
    if (there != null) {
      flows.remove(client);
      there.channel().close();
    }
    List<Endpoint> order = chooser.order(client.getAddress(), System.nanoTime());
    if (order.isEmpty()) {
      return null;
    }
    Endpoint endpoint = order.getFirst();
    DatagramChannel channel = sockets.openDatagramChannel(StandardProtocolFamily.INET);
    channel.connect(
        new InetSocketAddress(InetAddress.ofLiteral(endpoint.address()), endpoint.port()));
    chooser.chosen(client.getAddress(), endpoint, System.nanoTime());
    Flow flow = new Flow(endpoint, channel);
    flows.put(client, flow);
    if (flows.size() > CLIENTS_LIMIT) {
      Iterator<Flow> oldest = flows.values().iterator();
      oldest.next().channel().close();
      oldest.remove();
    }
    Thread.ofVirtual().name("relayed-udp").start(() -> answer(channel, client));
    return flow;
  }

  private void answer(DatagramChannel endpoint, InetSocketAddress client) {
    ByteBuffer buffer = ByteBuffer.allocate(DATAGRAM_OCTETS);
    try (endpoint) {
      while (true) {
        buffer.clear();
        endpoint.read(buffer);
        buffer.flip();
        listener.send(buffer, client);
      }
    } catch (IOException gone) {
      LOG.debug("relayed flow closed: {}", gone.getMessage());
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
    List<Flow> open;
    synchronized (this) {
      open = new ArrayList<>(flows.values());
      flows.clear();
    }
    for (Flow flow : open) {
      flow.channel().close();
    }
  }
}
