package kontiki.pki.transport;

/** Handles HTTP requests. */
@FunctionalInterface
public interface HttpHandler {
  /**
   * Handles one request on its own virtual thread, so it may block. When it returns, the response
   * is completed (200 with no body if none was started). If it throws before starting a response,
   * the client gets 500; after that, the stream is reset (HTTP/2) or the connection is closed.
   */
  void handle(HttpExchange exchange) throws Exception;
}
