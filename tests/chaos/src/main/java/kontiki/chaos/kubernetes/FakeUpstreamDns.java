package kontiki.chaos.kubernetes;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.DatagramChannel;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A DNS server outside the cluster that resolves every name to {@link #ADDRESS}, or drops all
 * queries. One virtual thread serves requests; the methods are thread-safe.
 */
final class FakeUpstreamDns implements AutoCloseable {
  /** An address from the documentation range, which is not routed. */
  static final String ADDRESS = "192.0.2.1";

  private static final int HEADER_OCTETS = 12;
  private static final int MAX_OCTETS = 4096;
  private static final int TYPE_A = 1;

  /** The header flags of a successful response to a standard query. */
  private static final short RESPONSE_FLAGS = (short) 0x8180;

  /** A pointer to the question's name, type A, class IN, TTL 0, and four octets of data. */
  private static final byte[] RECORD = {
    (byte) 0xc0, HEADER_OCTETS, 0, 1, 0, 1, 0, 0, 0, 0, 0, 4, (byte) 192, 0, 2, 1
  };

  private final DatagramChannel channel;
  private final AtomicReference<@Nullable IOException> failure = new AtomicReference<>();
  private volatile boolean dropsQueries;

  private FakeUpstreamDns(DatagramChannel channel) {
    this.channel = channel;
  }

  static FakeUpstreamDns start(InetSocketAddress address) throws IOException {
    var channel = DatagramChannel.open();
    try {
      channel.bind(address);
    } catch (IOException e) {
      channel.close();
      throw e;
    }
    var server = new FakeUpstreamDns(channel);
    Thread.ofVirtual().name("outside-names").start(server::serve);
    return server;
  }

  void setDropQueries(boolean dropsQueries) {
    this.dropsQueries = dropsQueries;
  }

  private void serve() {
    var message = ByteBuffer.allocate(MAX_OCTETS);
    try {
      while (true) {
        var client = channel.receive(message.clear());
        if (!dropsQueries && toResponse(message.flip())) {
          channel.send(message.flip(), client);
        }
      }
    } catch (ClosedChannelException closed) {
      // The server was closed.
    } catch (IOException e) {
      failure.set(e);
    }
  }

  /** Rewrites a query into its response in place. Returns false if the query is malformed. */
  private static boolean toResponse(ByteBuffer message) {
    int end = HEADER_OCTETS;
    while (end < message.limit() && message.get(end) != 0) {
      end += 1 + (message.get(end) & 0xff);
    }
    end++;
    if (end + 2 * Short.BYTES > message.limit()) {
      return false;
    }
    boolean isTypeA = message.getShort(end) == TYPE_A;
    message.putShort(2, RESPONSE_FLAGS).putShort(6, (short) (isTypeA ? 1 : 0)).putInt(8, 0);
    message.limit(message.capacity()).position(end + 2 * Short.BYTES);
    if (isTypeA) {
      message.put(RECORD);
    }
    return true;
  }

  /**
   * @throws IOException if the server failed while it was running
   */
  @Override
  public void close() throws IOException {
    channel.close();
    var cause = failure.get();
    if (cause != null) {
      throw cause;
    }
  }
}
