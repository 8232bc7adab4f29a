package kontiki.pki.transport;

import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;

/** An HTTP client. Implementations differ in how they authenticate the server. Thread-safe. */
public interface HttpRequester {
  /**
   * Sends the request and waits for the response headers. The caller reads the body from the stream
   * and must close it.
   *
   * @throws IOException if the server is unreachable or fails authentication
   */
  HttpResponse<InputStream> send(HttpRequest request) throws IOException, InterruptedException;

  /**
   * Sends an upgrade request on a new connection, which the caller must close.
   *
   * @throws IOException if the server is unreachable or fails authentication
   */
  UpgradedConnection upgrade(UpgradedConnection.Request request) throws IOException;
}
