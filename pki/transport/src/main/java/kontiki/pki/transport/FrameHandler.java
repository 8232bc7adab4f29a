package kontiki.pki.transport;

import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLSession;

/**
 * Receives the events of a {@link FrameConnection} after the mutual TLS handshake. Called in order
 * on the connection's event loop, so blocking stalls all connections of that loop.
 */
public interface FrameHandler {
  /**
   * Called after the handshake. Frames are held back until the future completes, and the connection
   * is closed unless it completes with true.
   */
  default CompletableFuture<Boolean> admit(FrameConnection connection, SSLSession session) {
    return CompletableFuture.completedFuture(true);
  }

  /** Called for each complete frame. The handler owns the array. */
  void received(FrameConnection connection, byte[] frame);

  /** Called when the connection has closed; no more frames follow. */
  void closed(FrameConnection connection);
}
