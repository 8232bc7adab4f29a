package kontiki.node.proxy.relay;

import java.io.IOException;
import java.util.List;
import kontiki.node.proxy.rules.ServiceEndpoint;

/** Forwards traffic from a port of this process to the endpoints of a Service. Thread-safe. */
interface ServiceRelay extends AutoCloseable {
  /** Returns the loopback port. */
  int port();

  /** Sets the endpoints for new connections. Existing connections continue. */
  void update(List<ServiceEndpoint> endpoints, int affinitySeconds);

  boolean isOpen();

  @Override
  void close() throws IOException;
}
