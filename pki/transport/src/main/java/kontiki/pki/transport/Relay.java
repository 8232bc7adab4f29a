package kontiki.pki.transport;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import kontiki.pki.transport.internal.http.SpdyPingResponder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Relays bytes between a client and a server on an upgraded connection. Data is forwarded as it
 * arrives, and a slow reader blocks only its own sender. When one side closes, the other receives
 * the remaining data and is then closed too. One exception: if a client disconnects while the
 * server is not reading, this is noticed only once the server reads, because the EOF is queued
 * behind the data.
 */
public final class Relay {
  /** How long the server may take to read the remaining data of a disconnected client. */
  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(5);

  private static final int BUFFER_BYTES = 32 * 1024;
  private static final Logger LOG = LoggerFactory.getLogger(Relay.class);

  private Relay() {}

  /**
   * Relays until both sides have closed. Call it on the exchange's thread.
   *
   * @param client the result of {@link HttpExchange#upgrade} on this exchange
   * @param server closed by this method
   */
  public static void run(HttpExchange exchange, Duplex client, UpgradedConnection server)
      throws InterruptedException {
    InputStream fromClient = client.in();
    OutputStream toClient = client.out();
    if (server.headers().first("upgrade").filter("SPDY/3.1"::equalsIgnoreCase).isPresent()) {
      SpdyPingResponder pings = new SpdyPingResponder(fromClient, toClient);
      fromClient = pings.in();
      toClient = pings.out();
    }
    copyBothWays(exchange, fromClient, toClient, server);
  }

  private static void copyBothWays(
      HttpExchange exchange,
      InputStream fromClient,
      OutputStream toClient,
      UpgradedConnection server)
      throws InterruptedException {
    Thread clientToServer = Thread.startVirtualThread(() -> copy(fromClient, server.out()));
    exchange.onClose(() -> {
      // Leave the event loop: both steps may block on the server.
      Thread.startVirtualThread(() -> closeAfterDrain(clientToServer, server));
    });
    copy(server.in(), toClient);
    closeQuietly(server);
    closeQuietly(fromClient);
    clientToServer.join();
  }

  private static void closeAfterDrain(Thread clientToServer, UpgradedConnection server) {
    try {
      if (!clientToServer.join(DRAIN_TIMEOUT)) {
        LOG.debug("timed out forwarding the remaining data of a disconnected client");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      closeQuietly(server);
    }
  }

  /** Copies until either stream is closed. */
  private static void copy(InputStream from, OutputStream to) {
    byte[] buffer = new byte[BUFFER_BYTES];
    try {
      for (int read = from.read(buffer); read >= 0; read = from.read(buffer)) {
        to.write(buffer, 0, read);
        to.flush();
      }
    } catch (IOException e) {
      LOG.debug("one side of an upgraded connection has closed cause={}", e.getMessage());
    }
  }

  private static void closeQuietly(Closeable side) {
    try {
      side.close();
    } catch (IOException e) {
      LOG.debug("cannot close one side of an upgraded connection cause={}", e.getMessage());
    }
  }
}
