package kontiki.node.proxy.relay;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.spi.SelectorProvider;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import kontiki.base.platform.NetworkNamespace;
import kontiki.node.proxy.rules.ServiceEndpoint;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forwards TCP connections, each on two virtual threads. An endpoint that does not accept the
 * connection is skipped. At the connection limit, new connections wait.
 */
final class TcpRelay implements ServiceRelay {
  static final int MAX_CONNECTIONS = 4096;

  private static final int CONNECT_TIMEOUT_MILLIS = 2000;
  private static final int BUFFER_BYTES = 32 << 10;
  private static final Logger LOG = LoggerFactory.getLogger(TcpRelay.class);

  private final SelectorProvider selectorProvider;
  private final Set<SocketChannel> clients;
  private final ServerSocketChannel listener;
  private final int port;
  private final UserspaceProxyBalancer balancer = new UserspaceProxyBalancer();
  private final Semaphore permits = new Semaphore(MAX_CONNECTIONS);

  /**
   * @param clients tracks the open connections, which outlive the relay
   */
  TcpRelay(SelectorProvider selectorProvider, String address, Set<SocketChannel> clients)
      throws IOException {
    this(selectorProvider, selectorProvider.openServerSocketChannel(), address, 0, clients);
  }

  /** Listens in another network namespace than that of the endpoints. */
  TcpRelay(NetworkNamespace namespace, String address, int port) throws IOException {
    this(
        SelectorProvider.provider(),
        namespace.open(ServerSocketChannel::open),
        address,
        port,
        ConcurrentHashMap.newKeySet());
  }

  private TcpRelay(
      SelectorProvider selectorProvider,
      ServerSocketChannel listener,
      String address,
      int port,
      Set<SocketChannel> clients)
      throws IOException {
    this.selectorProvider = selectorProvider;
    this.clients = clients;
    this.listener = listener;
    this.port = ServiceRelay.bind(listener, address, port);
    Thread.ofVirtual().name("relay-" + this.port).start(this::accept);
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

  private void accept() {
    try (listener) {
      while (true) {
        permits.acquire();
        SocketChannel client = listener.accept();
        Thread.ofVirtual().name("relayed").start(() -> forward(client));
      }
    } catch (IOException closed) {
      LOG.debug("relay stopped: port={} reason={}", port, closed.getMessage());
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private void forward(SocketChannel client) {
    clients.add(client);
    try (client) {
      InetAddress from = ((InetSocketAddress) client.getRemoteAddress()).getAddress();
      // A thread that closed the relay in the meantime did not see this client in the set.
      Optional<SocketChannel> found = isOpen() ? connect(from) : Optional.empty();
      if (found.isPresent()) {
        try (SocketChannel endpoint = found.get()) {
          Thread back = Thread.ofVirtual().name("relayed-back").start(() -> copy(endpoint, client));
          copy(client, endpoint);
          back.join();
        }
      }
    } catch (IOException e) {
      LOG.debug("relayed connection failed: {}", e.getMessage());
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    } finally {
      clients.remove(client);
      permits.release();
    }
  }

  private Optional<SocketChannel> connect(InetAddress client) throws IOException {
    for (ServiceEndpoint endpoint : balancer.order(client, System.nanoTime())) {
      SocketChannel channel = selectorProvider.openSocketChannel();
      try {
        channel
            .socket()
            .connect(
                new InetSocketAddress(InetAddress.ofLiteral(endpoint.address()), endpoint.port()),
                CONNECT_TIMEOUT_MILLIS);
        balancer.recordAffinity(client, endpoint, System.nanoTime());
        return Optional.of(channel);
      } catch (IOException e) {
        LOG.debug("cannot connect to endpoint {}: {}", endpoint, e.getMessage());
        channel.close();
      }
    }
    return Optional.empty();
  }

  /** Copies until end of stream, then half-closes the other side, which may still respond. */
  private static void copy(SocketChannel from, SocketChannel to) {
    ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
    try {
      // The sender has already decided when to send, so waiting for more would only add a delay.
      to.setOption(StandardSocketOptions.TCP_NODELAY, true);
      while (from.read(buffer) >= 0) {
        buffer.flip();
        while (buffer.hasRemaining()) {
          to.write(buffer);
        }
        buffer.clear();
      }
      to.shutdownOutput();
    } catch (IOException e) {
      close(from);
      close(to);
    }
  }

  private static void close(SocketChannel channel) {
    try {
      channel.close();
    } catch (IOException e) {
      LOG.debug("cannot close a relayed connection: {}", e.getMessage());
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
