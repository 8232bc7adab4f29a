package kontiki.node.proxy.relay;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.spi.SelectorProvider;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import kontiki.node.proxy.rules.Endpoint;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forwards TCP connections, each on two virtual threads. An endpoint that does not accept the
 * connection is skipped. At the connection limit, new connections wait.
 */
final class TcpRelay implements Relay {
  static final int CONNECTIONS_LIMIT = 4096;

  private static final int CONNECT_MILLIS = 2000;
  private static final int BUFFER_OCTETS = 32 << 10;
  private static final Logger LOG = LoggerFactory.getLogger(TcpRelay.class);

  private final SelectorProvider sockets;
  private final Set<SocketChannel> clients;
  private final ServerSocketChannel listener;
  private final int port;
  private final Chooser chooser = new Chooser();
  private final Semaphore free = new Semaphore(CONNECTIONS_LIMIT);

  /**
   * @param clients tracks the open connections, which outlive the relay
   */
  TcpRelay(SelectorProvider sockets, Set<SocketChannel> clients) throws IOException {
    this.sockets = sockets;
    this.clients = clients;
    this.listener = sockets.openServerSocketChannel();
    listener.bind(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0));
    this.port = ((InetSocketAddress) listener.getLocalAddress()).getPort();
    Thread.ofVirtual().name("relay-" + port).start(this::accept);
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

  private void accept() {
    try (listener) {
      while (true) {
        free.acquire();
        SocketChannel client = listener.accept();
        Thread.ofVirtual().name("relayed").start(() -> lead(client));
      }
    } catch (IOException closed) {
      LOG.debug("relay stopped: port={} reason={}", port, closed.getMessage());
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private void lead(SocketChannel client) {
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
    } catch (IOException broken) {
      LOG.debug("relayed connection failed: {}", broken.getMessage());
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    } finally {
      clients.remove(client);
      free.release();
    }
  }

  private Optional<SocketChannel> connect(InetAddress client) throws IOException {
    for (Endpoint endpoint : chooser.order(client, System.nanoTime())) {
      SocketChannel channel = sockets.openSocketChannel();
      try {
        channel
            .socket()
            .connect(
                new InetSocketAddress(InetAddress.ofLiteral(endpoint.address()), endpoint.port()),
                CONNECT_MILLIS);
        chooser.chosen(client, endpoint, System.nanoTime());
        return Optional.of(channel);
      } catch (IOException refused) {
        LOG.debug("cannot connect to endpoint {}: {}", endpoint, refused.getMessage());
        channel.close();
      }
    }
    return Optional.empty();
  }

  /** Copies until end of stream, then half-closes the other side, which may still respond. */
  private static void copy(SocketChannel from, SocketChannel to) {
    ByteBuffer buffer = ByteBuffer.allocate(BUFFER_OCTETS);
    try {
      while (from.read(buffer) >= 0) {
        buffer.flip();
        while (buffer.hasRemaining()) {
          to.write(buffer);
        }
        buffer.clear();
      }
      to.shutdownOutput();
    } catch (IOException broken) {
      close(from);
      close(to);
    }
  }

  private static void close(SocketChannel channel) {
    try {
      channel.close();
    } catch (IOException failed) {
      LOG.debug("cannot close a relayed connection: {}", failed.getMessage());
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
