package kontiki.node.setup.host.network;

import java.io.IOException;
import java.time.Duration;
import kontiki.base.process.CommandRunner;

/**
 * Uses nftables rules to make clients of a local port wait while its server restarts. A client
 * whose SYN is dropped retransmits it, whereas a refused client gives up. The rules expire, so the
 * port does not stay blocked if the caller crashes. Not thread-safe.
 */
public final class RestartSynDropRules implements AutoCloseable {
  private static final String TABLE = "inet kontiki-hold";
  private static final String DELETE_TABLE = "table %1$s\ndelete table %1$s\n".formatted(TABLE);

  /** Keeps new connections from reaching a server that is about to stop. */
  private static final String DROP_SYN_RULE =
      "type filter hook input priority raw; tcp dport @held tcp flags & (syn | ack) == syn drop";

  /** Drops the kernel's RST for a closed port. Other resets have a nonzero sequence number. */
  private static final String DROP_RESET_RULE =
      "type filter hook output priority raw; tcp sport @held tcp flags & rst == rst"
          + " tcp sequence 0 drop";

  private final int port;

  /** Creates a hold without installing any rule. */
  public RestartSynDropRules(int port) {
    this.port = port;
  }

  /** Makes new connections wait even if a server is listening. */
  public void holdAll(Duration timeout) throws IOException {
    install(DROP_SYN_RULE, timeout);
  }

  /** Makes new connections wait until a server is listening. */
  public void holdUntilListening(Duration timeout) throws IOException {
    install(DROP_RESET_RULE, timeout);
  }

  private void install(String rule, Duration timeout) throws IOException {
    String table =
        """
        table %s {
          set held { type inet_service; flags timeout; elements = { %d timeout %ds }; }
          chain hold { %s; }
        }
        """
            .formatted(TABLE, port, timeout.toSeconds(), rule);
    CommandRunner.runWithInput(DELETE_TABLE + table, "nft", "-f", "-");
  }

  @Override
  public void close() throws IOException {
    remove();
  }

  /** Removes the rules, if there are any. */
  public static void remove() throws IOException {
    CommandRunner.runWithInput(DELETE_TABLE, "nft", "-f", "-");
  }
}
