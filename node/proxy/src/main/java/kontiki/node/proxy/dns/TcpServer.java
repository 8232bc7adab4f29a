package kontiki.node.proxy.dns;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves DNS over TCP, with one virtual thread per connection. At the connection limit a new
 * connection closes the oldest, so that idle clients cannot lock others out.
 */
final class TcpServer implements AutoCloseable {

  static final int CONNECTIONS_LIMIT = 128;

  private static final Duration IDLE_LIMIT = Duration.ofSeconds(10);
  private static final Logger LOG = LoggerFactory.getLogger(TcpServer.class);

  private final ServerSocket listener;
  private final Responder responder;
  private final Deque<Socket> connections = new ArrayDeque<>();
  private volatile boolean ended;

  private TcpServer(ServerSocket listener, Responder responder) {
    this.listener = listener;
    this.responder = responder;
  }

  static TcpServer start(InetSocketAddress address, Responder responder) throws IOException {
    ServerSocket listener = new ServerSocket();
    try {
      listener.bind(address);
    } catch (IOException refused) {
      listener.close();
      throw refused;
    }
    TcpServer server = new TcpServer(listener, responder);
    Thread.ofVirtual().name("dns-tcp").start(server::accept);
    return server;
  }

  InetSocketAddress address() {
    return (InetSocketAddress) listener.getLocalSocketAddress();
  }

  boolean isOpen() {
    return !listener.isClosed();
  }

  private void accept() {
    try (listener) {
      while (true) {
        Socket client = listener.accept();
        Optional<Socket> oldest = admit(client);
        if (oldest.isPresent()) {
          oldest.get().close();
        }
        Thread.ofVirtual().name("dns-connection").start(() -> serve(client));
      }
    } catch (IOException broken) {
      if (!ended) {
        LOG.error("DNS TCP listener failed, will restart: {}", broken.getMessage());
      }
    }
  }

  private synchronized Optional<Socket> admit(Socket client) {
    connections.addLast(client);
    return connections.size() > CONNECTIONS_LIMIT
        ? Optional.of(connections.removeFirst())
        : Optional.empty();
  }

  private synchronized void forget(Socket client) {
    connections.remove(client);
  }

  private void serve(Socket client) {
    try (client) {
      client.setSoTimeout((int) IDLE_LIMIT.toMillis());
      Optional<byte[]> answer = responder.respond(Frames.read(client), Transport.TCP);
      while (answer.isPresent()) {
        Frames.write(client, answer.get());
        answer = responder.respond(Frames.read(client), Transport.TCP);
      }
    } catch (IOException left) {
      LOG.trace("DNS connection closed: {}", left.getMessage());
    } finally {
      forget(client);
    }
  }

  /** Closes the listener and its connections. */
  @Override
  public synchronized void close() throws IOException {
    ended = true;
    listener.close();
    for (Socket connection : connections) {
      connection.close();
    }
  }
}
