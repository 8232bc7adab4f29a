package kontiki.pki.transport;

import java.io.IOException;
import kontiki.base.Internal;
import kontiki.pki.transport.internal.proxy.Tunnel;
import org.jspecify.annotations.Nullable;

/** How HTTP clients reach their servers. Clients can share a route, and do not close it. */
@Internal
public final class EgressRoute implements AutoCloseable {
  public static final EgressRoute DIRECT = new EgressRoute(null);

  final @Nullable Tunnel tunnel;

  private EgressRoute(@Nullable Tunnel tunnel) {
    this.tunnel = tunnel;
  }

  /** Returns a route for at most 16,384 connections, which closes the dialer when it is closed. */
  public static EgressRoute through(Dialer dialer) throws IOException {
    return new EgressRoute(Tunnel.open(dialer));
  }

  @Override
  public void close() {
    if (tunnel != null) {
      tunnel.close();
    }
  }
}
