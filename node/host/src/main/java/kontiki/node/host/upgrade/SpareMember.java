package kontiki.node.host.upgrade;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import kontiki.node.host.plane.StoreOutlook;

/** Waits until the datastore can keep quorum while one member restarts. Stateless. */
final class SpareMember {
  private static final long INTERVAL_MILLIS = 200;

  private SpareMember() {}

  /** Queries the quorum status. */
  interface Question {
    StoreOutlook ask() throws IOException;
  }

  /**
   * Blocks until a member may restart. Failed queries are retried too, because a member on a busy
   * host may exceed the request timeout.
   *
   * @throws IOException on timeout, with the last status in its message
   */
  static void await(Question question, Duration patience) throws IOException, InterruptedException {
    long end = System.nanoTime() + patience.toNanos();
    while (true) {
      String state;
      try {
        StoreOutlook outlook = question.ask();
        if (outlook.sparesOne()) {
          return;
        }
        state = outlook.text() + " A restart here is not safe: start the other members first.";
      } catch (IOException silent) {
        state = silent.getMessage() + ". Cannot tell whether a restart here is safe.";
      }
      if (System.nanoTime() > end) {
        throw new IOException(state + " Components that were not restarted keep running unchanged");
      }
      TimeUnit.MILLISECONDS.sleep(INTERVAL_MILLIS);
    }
  }
}
