package kontiki.pki.transport;

/**
 * Receives the events of a {@link FrameConnection} after the mutual TLS handshake. Called in order
 * on the connection's event loop, so blocking stalls all connections of that loop.
 */
public interface FrameHandler {
  /** Called for each complete frame. The handler owns the array. */
  void received(FrameConnection connection, byte[] frame);

  /** Called when the connection has closed; no more frames follow. */
  void closed(FrameConnection connection);
}
