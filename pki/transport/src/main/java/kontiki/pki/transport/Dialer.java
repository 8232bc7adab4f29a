package kontiki.pki.transport;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import kontiki.base.Internal;

/**
 * Opens connections through a proxy. It is called on virtual threads, and interrupted on timeout.
 */
@Internal
public interface Dialer extends AutoCloseable {
  /** Both directions of a connection. Closing either stream closes it. */
  record Connection(InputStream in, OutputStream out) {}

  /** Connects to {@code HOST:PORT}. The proxy resolves the host. */
  Connection dial(String address) throws IOException;

  @Override
  default void close() {}
}
