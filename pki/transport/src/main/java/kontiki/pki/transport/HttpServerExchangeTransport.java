package kontiki.pki.transport;

import io.netty.buffer.ByteBuf;

/**
 * The protocol-specific operations of an HTTP exchange. Every method may be called on any thread
 * and returns immediately; calls from one thread take effect in order. After the peer disconnects,
 * they only release their arguments.
 */
interface HttpServerExchangeTransport {
  /**
   * Starts the response.
   *
   * @param end whether the response has no body
   */
  void writeResponseHead(int status, Headers headers, boolean end);

  /** Sends a whole response. The transport releases the body. */
  default void writeResponse(int status, Headers headers, ByteBuf body) {
    writeResponseHead(status, headers, false);
    writeBody(body, true, () -> {});
  }

  /**
   * Sends body data and flushes.
   *
   * @param data released by the transport
   * @param end whether this is the last data
   * @param written called once, on the event loop, when the data has been written to the socket or
   *     dropped
   */
  void writeBody(ByteBuf data, boolean end, Runnable written);

  /**
   * Responds with 101 and switches the connection to raw bytes: received bytes go to {@code
   * inbound}, and {@link #writeBody} sends bytes unchanged.
   *
   * @return whether the protocol supports upgrades; if not, nothing was sent
   */
  boolean upgrade(Headers headers, HttpRequestBodyStream inbound);

  /** Signals that the handler reads the body, and sends 100 Continue if the client expects it. */
  void requestBodyData();

  /** Signals that the handler has consumed body bytes, so the peer may send as many more. */
  void consumeBody(int bytes);

  /** Aborts the exchange, before or during the response. */
  void abort();

  /** Signals that the handler has returned and the response is complete. */
  void handlerFinished();
}
