package kontiki.chaos.kubernetes;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import kontiki.pki.transport.TransportLimits;

/**
 * Holds more connections to a server than it accepts, and replaces those that the server closes.
 * They send nothing.
 */
final class IdleConnections implements Closeable {
  private static final int COUNT = TransportLimits.DEFAULT.connections() + 10;
  private static final int CONNECT_TIMEOUT_MILLIS = 2_000;
  private static final int REFILL_INTERVAL_MILLIS = 200;

  private final InetSocketAddress server;
  private final ChaosWorkerThreads refiller = new ChaosWorkerThreads();

  /** Used by the refilling thread, and after that thread has stopped. */
  private final List<SocketChannel> open = new ArrayList<>();

  private IdleConnections(InetSocketAddress server) {
    this.server = server;
  }

  static IdleConnections open(InetSocketAddress server) {
    var connections = new IdleConnections(server);
    var _ = connections.refill();
    connections.refiller.start("idle-connections", connections::refill);
    return connections;
  }

  private int refill() {
    try {
      for (SocketChannel channel : open) {
        if (isClosedByServer(channel)) {
          channel.close();
        }
      }
      open.removeIf(channel -> !channel.isOpen());
      boolean isAccepting = true;
      while (isAccepting && open.size() < COUNT) {
        isAccepting = connect();
      }
      return REFILL_INTERVAL_MILLIS;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot open " + COUNT + " connections to " + server, e);
    }
  }

  /** Returns false if the server does not accept a connection now. */
  private boolean connect() throws IOException {
    SocketChannel channel = SocketChannel.open();
    // Closing then leaves no socket in TIME_WAIT.
    channel.setOption(StandardSocketOptions.SO_LINGER, 0);
    try {
      channel.socket().connect(server, CONNECT_TIMEOUT_MILLIS);
    } catch (ConnectException | SocketTimeoutException _) {
      channel.close();
      return false;
    }
    channel.configureBlocking(false);
    open.add(channel);
    return true;
  }

  private static boolean isClosedByServer(SocketChannel channel) {
    try {
      return channel.read(ByteBuffer.allocate(1)) != 0;
    } catch (IOException _) {
      return true;
    }
  }

  @Override
  public void close() throws IOException {
    try {
      refiller.stop();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while closing the connections to " + server, e);
    }
    for (SocketChannel channel : open) {
      channel.close();
    }
  }
}
