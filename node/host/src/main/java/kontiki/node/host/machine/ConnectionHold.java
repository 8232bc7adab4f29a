package kontiki.node.host.machine;

import java.io.IOException;
import java.time.Duration;
import kontiki.node.proxy.program.Program;

/**
 * Lets those who connect to a port of this machine wait while its server restarts, by rules of the
 * kernel: a client that hears nothing asks again by itself, and one that is refused gives up. The
 * rules end by themselves in time, so that the port is not left shut by somebody who dies. For one
 * thread.
 */
public final class ConnectionHold implements AutoCloseable {
  private static final String TABLE = "inet kontiki-hold";
  private static final String NONE = "table %1$s\ndelete table %1$s\n".formatted(TABLE);

  /** Keeps a new connection from a server that is about to end. */
  private static final String ARRIVALS =
      "type filter hook input priority raw; tcp dport @held tcp flags & (syn | ack) == syn drop";

  /** What the kernel answers where nobody listens; other resets have a sequence number. */
  private static final String REFUSALS =
      "type filter hook output priority raw; tcp sport @held tcp flags & rst == rst"
          + " tcp sequence 0 drop";

  private final int port;

  /** No rule yet. */
  public ConnectionHold(int port) {
    this.port = port;
  }

  /** New connections wait, though somebody listens. */
  public void holdAll(Duration atMost) throws IOException {
    lay(ARRIVALS, atMost);
  }

  /** New connections wait until somebody listens. */
  public void holdUntilListening(Duration atMost) throws IOException {
    lay(REFUSALS, atMost);
  }

  private void lay(String rule, Duration atMost) throws IOException {
    String table =
        """
        table %s {
          set held { type inet_service; flags timeout; elements = { %d timeout %ds }; }
          chain hold { %s; }
        }
        """
            .formatted(TABLE, port, atMost.toSeconds(), rule);
    Program.runWith(NONE + table, "nft", "-f", "-");
  }

  @Override
  public void close() throws IOException {
    remove();
  }

  /** Takes the rules away, if there are any. */
  public static void remove() throws IOException {
    Program.runWith(NONE, "nft", "-f", "-");
  }
}
