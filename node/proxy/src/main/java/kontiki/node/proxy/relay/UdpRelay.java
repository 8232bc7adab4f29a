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
import kontiki.base.platform.NetworkNamespace;
import kontiki.node.proxy.rules.ServiceEndpoint;
import kontiki.orchestrator.api.value.IpFamily;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forwards UDP datagrams. Each client has its own socket to its endpoint, until the endpoint is
 * removed or the flow is evicted.
 */
final class UdpRelay implements ServiceRelay {
  static final int MAX_CLIENTS = 1024;

  private static final int MAX_DATAGRAM_BYTES = 65_535;
  private static final Logger LOG = LoggerFactory.getLogger(UdpRelay.class);

  private record Flow(ServiceEndpoint endpoint, DatagramChannel channel) {}

  private final SelectorProvider selectorProvider;
  private final DatagramChannel listener;
  private final int port;
  private final UserspaceProxyBalancer balancer = new UserspaceProxyBalancer();
  private final Map<InetSocketAddress, Flow> flows = new LinkedHashMap<>(16, 0.75f, true);

  UdpRelay(SelectorProvider selectorProvider, String address) throws IOException {
    this(selectorProvider, selectorProvider.openDatagramChannel(family(address)), address, 0);
  }

  /** Listens in another network namespace than that of the endpoints. */
  UdpRelay(NetworkNamespace namespace, String address, int port) throws IOException {
    this(
        SelectorProvider.provider(),
        namespace.open(() -> DatagramChannel.open(family(address))),
        address,
        port);
  }

  private UdpRelay(
      SelectorProvider selectorProvider, DatagramChannel listener, String address, int port)
      throws IOException {
    this.selectorProvider = selectorProvider;
    this.listener = listener;
    this.port = ServiceRelay.bind(listener, address, port);
    Thread.ofVirtual().name("relay-udp-" + this.port).start(this::receive);
  }

  private static StandardProtocolFamily family(String address) {
    return IpFamily.of(address) == IpFamily.IPV4
        ? StandardProtocolFamily.INET
        : StandardProtocolFamily.INET6;
  }

  @Override
  public int port() {
    return port;
  }

  @Override
  public void update(List<ServiceEndpoint> endpoints, int affinitySeconds) {
    balancer.update(endpoints, affinitySeconds);
  }

  @Override
  public boolean isOpen() {
    return listener.isOpen();
  }

  private void receive() {
    ByteBuffer buffer = ByteBuffer.allocate(MAX_DATAGRAM_BYTES);
    try (listener) {
      while (true) {
        buffer.clear();
        InetSocketAddress client = (InetSocketAddress) listener.receive(buffer);
        buffer.flip();
        forward(client, buffer);
      }
    } catch (IOException closed) {
      LOG.debug("relay stopped: port={} reason={}", port, closed.getMessage());
    }
  }

  private void forward(InetSocketAddress client, ByteBuffer datagram) {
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
    Flow existing = flows.get(client);
    if (existing != null && existing.channel().isOpen() && balancer.contains(existing.endpoint())) {
      return existing;
    }
    if (existing != null) {
      flows.remove(client);
      existing.channel().close();
    }
    List<ServiceEndpoint> order = balancer.order(client.getAddress(), System.nanoTime());
    if (order.isEmpty()) {
      return null;
    }
    ServiceEndpoint endpoint = order.getFirst();
    DatagramChannel channel = selectorProvider.openDatagramChannel(family(endpoint.address()));
    try {
      channel.connect(
          new InetSocketAddress(InetAddress.ofLiteral(endpoint.address()), endpoint.port()));
    } catch (IOException e) {
      channel.close();
      throw e;
    }
    balancer.recordAffinity(client.getAddress(), endpoint, System.nanoTime());
    Flow flow = new Flow(endpoint, channel);
    flows.put(client, flow);
    if (flows.size() > MAX_CLIENTS) {
      Iterator<Flow> oldest = flows.values().iterator();
      oldest.next().channel().close();
      oldest.remove();
    }
    Thread.ofVirtual().name("relayed-udp").start(() -> relayResponses(channel, client));
    return flow;
  }

  private void relayResponses(DatagramChannel endpoint, InetSocketAddress client) {
    ByteBuffer buffer = ByteBuffer.allocate(MAX_DATAGRAM_BYTES);
    try (endpoint) {
      while (true) {
        buffer.clear();
        endpoint.read(buffer);
        buffer.flip();
        listener.send(buffer, client);
      }
    } catch (IOException e) {
      LOG.debug("relayed flow closed: {}", e.getMessage());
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
