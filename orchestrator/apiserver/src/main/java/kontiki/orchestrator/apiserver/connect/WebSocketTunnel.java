package kontiki.orchestrator.apiserver.connect;

import java.io.IOException;
import java.util.Arrays;
import kontiki.orchestrator.apiserver.proxying.StreamCopier;
import kontiki.pki.transport.UpgradedConnection;
import kontiki.pki.transport.streams.WebSocketConnection;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tunnels a byte stream through WebSocket messages, ignoring message boundaries. Client input is
 * copied on a separate thread, which exits when either connection closes.
 */
record WebSocketTunnel(WebSocketConnection client, UpgradedConnection server) {
  private static final Logger LOG = LoggerFactory.getLogger(WebSocketTunnel.class);
  private static final int BUFFER_BYTES = 16 * 1024;

  void run() throws IOException {
    Thread.startVirtualThread(this::copyFromClient);
    byte[] buffer = new byte[BUFFER_BYTES];
    for (int read = readFromServer(buffer); read >= 0; read = readFromServer(buffer)) {
      client.send(Arrays.copyOf(buffer, read));
    }
    client.close();
  }

  /** Returns -1 once either side has closed the connection. */
  private int readFromServer(byte[] buffer) {
    try {
      return server.in().read(buffer);
    } catch (IOException e) {
      LOG.debug("tunnel closed cause={}", e.getMessage());
      return -1;
    }
  }

  private void copyFromClient() {
    try {
      for (var part = client.read(); part != null; part = client.read()) {
        server.out().write(part.content());
        server.out().flush();
      }
    } catch (IOException e) {
      LOG.debug("tunnel closed cause={}", e.getMessage());
    }
    StreamCopier.closeQuietly(server);
  }
}
