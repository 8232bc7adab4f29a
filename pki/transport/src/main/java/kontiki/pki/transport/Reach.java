package kontiki.pki.transport;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;

/**
 * @deprecated use {@link ReachabilityProbe}
 */
@Deprecated
public final class Reach {
  private Reach() {}

  /** The constants of {@link ReachabilityProbe.FailureReason}, in the same order. */
  public enum Obstacle {
    REFUSED,
    SILENT,
    NO_ROUTE,
    CERTIFICATE,
    BROKEN
  }

  /** See {@link ReachabilityProbe.Response}. */
  public record Answer(int status, String body, Duration roundTrip) {}

  /** See {@link ReachabilityProbe.UnreachableException}. */
  public static final class UnreachedException extends IOException {
    private static final long serialVersionUID = 1L;

    private final Obstacle obstacle;

    UnreachedException(ReachabilityProbe.UnreachableException failure) {
      super(failure.getMessage(), failure.getCause());
      obstacle = Obstacle.values()[failure.reason().ordinal()];
    }

    public Obstacle obstacle() {
      return obstacle;
    }
  }

  public static Answer ask(
      TlsIdentity identity, InetSocketAddress server, String path, Duration timeout)
      throws UnreachedException {
    try {
      var response = ReachabilityProbe.get(identity, server, path, timeout);
      return new Answer(response.status(), response.body(), response.roundTrip());
    } catch (ReachabilityProbe.UnreachableException e) {
      throw new UnreachedException(e);
    }
  }
}
