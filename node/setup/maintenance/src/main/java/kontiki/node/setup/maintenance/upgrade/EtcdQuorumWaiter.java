package kontiki.node.setup.maintenance.upgrade;

import java.io.IOException;
import java.time.Duration;
import kontiki.base.time.Poller;
import kontiki.node.setup.bootstrap.controlplane.EtcdQuorumStatus;

/** Waits until the datastore can keep quorum while one member restarts. Stateless. */
final class EtcdQuorumWaiter {
  private static final Duration INTERVAL = Duration.ofMillis(200);

  private EtcdQuorumWaiter() {}

  /** Queries the quorum status. */
  interface StatusQuery {
    EtcdQuorumStatus get() throws IOException;
  }

  /**
   * Blocks until a member may restart. Failed queries are retried too, because a member on a busy
   * host may exceed the request timeout.
   *
   * @throws IOException on timeout, with the last status in its message
   */
  static void await(StatusQuery query, Duration timeout) throws IOException, InterruptedException {
    Poller poller = new Poller(timeout, INTERVAL);
    while (true) {
      String state;
      try {
        EtcdQuorumStatus status = query.get();
        if (status.allowsRestart()) {
          return;
        }
        state = status.text() + " A restart here is not safe: start the other members first.";
      } catch (IOException unreachable) {
        state = unreachable.getMessage() + ". Cannot tell whether a restart here is safe.";
      }
      if (!poller.pause()) {
        throw new IOException(state + " Components that were not restarted keep running unchanged");
      }
    }
  }
}
