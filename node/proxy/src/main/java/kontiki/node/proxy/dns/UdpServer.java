package kontiki.node.proxy.dns;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.DatagramChannel;
import java.util.concurrent.Semaphore;
import kontiki.node.proxy.dns.Responder.Outcome;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves DNS over UDP. Local queries are handled on the receiving thread, and each forwarded query
 * on its own virtual thread. Queries to forward are dropped while too many are in flight.
 */
final class UdpServer implements AutoCloseable {

  static final int IN_FLIGHT_LIMIT = 1024;

  private static final int QUERY_OCTETS_LIMIT = 4096;
  private static final int WAITING_OCTETS = 1 << 20;
  private static final Logger LOG = LoggerFactory.getLogger(UdpServer.class);

  private final DatagramChannel channel;
  private final Responder responder;
  private final Semaphore free = new Semaphore(IN_FLIGHT_LIMIT);

  private UdpServer(DatagramChannel channel, Responder responder) {
    this.channel = channel;
    this.responder = responder;
  }

  static UdpServer start(InetSocketAddress address, Responder responder) throws IOException {
    DatagramChannel channel = DatagramChannel.open();
    try {
      // All pods of a node may send queries at the same time.
      channel.setOption(StandardSocketOptions.SO_RCVBUF, WAITING_OCTETS);
      channel.bind(address);
    } catch (IOException refused) {
      channel.close();
      throw refused;
    }
    UdpServer server = new UdpServer(channel, responder);
    Thread.ofVirtual().name("dns-udp").start(server::receive);
    return server;
  }

  InetSocketAddress address() throws IOException {
    return (InetSocketAddress) channel.getLocalAddress();
  }

  boolean isOpen() {
    return channel.isOpen();
  }

  private void receive() {
    ByteBuffer buffer = ByteBuffer.allocate(QUERY_OCTETS_LIMIT);
    try (channel) {
      while (true) {
        buffer.clear();
        SocketAddress client = channel.receive(buffer);
        byte[] message = new byte[buffer.flip().remaining()];
        buffer.get(message);
        switch (responder.begin(message, Transport.UDP)) {
          case Outcome.Nothing _ -> {}
          case Outcome.Now now -> send(now.answer(), client);
          case Outcome.Later later -> {
            if (free.tryAcquire()) {
              Thread.ofVirtual().name("dns-query").start(() -> answer(later, client));
            }
          }
        }
      }
    } catch (ClosedChannelException closed) {
      // The server was closed.
    } catch (IOException broken) {
      LOG.error("DNS UDP listener failed, will restart: {}", broken.getMessage());
    }
  }

  private void answer(Outcome.Later later, SocketAddress client) {
    try {
      send(later.answer().get(), client);
    } finally {
      free.release();
    }
  }

  private void send(byte[] answer, SocketAddress client) {
    try {
      int unused = channel.send(ByteBuffer.wrap(answer), client);
    } catch (IOException unreachable) {
      LOG.debug("cannot send a DNS response: {}", unreachable.getMessage());
    }
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
