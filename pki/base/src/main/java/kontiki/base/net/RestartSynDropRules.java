package kontiki.base.net;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import kontiki.base.process.CommandRunner;

/**
 * Uses nftables rules to make clients of local ports wait while their server restarts. A client
 * whose SYN is dropped retransmits it, whereas a refused client gives up. The rules expire, so the
 * port does not stay blocked if the caller crashes. Not thread-safe.
 */
public final class RestartSynDropRules implements AutoCloseable {
  private static final String TABLE = "inet kontiki-hold";

  /** A gateway holds connections on its own, also during an upgrade. */
  private static final String VIRTUAL_IP_TABLE = "inet kontiki-hold-virtual-ip";

  /** Keeps new connections from reaching a server that is about to stop. */
  private static final String DROP_SYN_RULE =
      "type filter hook input priority raw; tcp dport @held tcp flags & (syn | ack) == syn drop";

  /** Drops the kernel's RST for a closed port. Other resets have a nonzero sequence number. */
  private static final String DROP_RESET_RULE =
      "type filter hook output priority raw; tcp sport @held tcp flags & rst == rst"
          + " tcp sequence 0 drop";

  private final String table;
  private final List<Integer> ports;

  /** Creates a hold without installing any rule. */
  public RestartSynDropRules(Integer... ports) {
    this(TABLE, List.of(ports));
  }

  private RestartSynDropRules(String table, List<Integer> ports) {
    this.table = table;
    this.ports = ports;
  }

  /** Creates a hold that is independent of the others. */
  public static RestartSynDropRules forVirtualIp(List<Integer> ports) {
    return new RestartSynDropRules(VIRTUAL_IP_TABLE, ports);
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
    String elements =
        ports.stream()
            .map(port -> "%d timeout %ds".formatted(port, timeout.toSeconds()))
            .collect(Collectors.joining(", "));
    String rules =
        """
        table %s {
          set held { type inet_service; flags timeout; elements = { %s }; }
          chain hold { %s; }
        }
        """
            .formatted(table, elements, rule);
    CommandRunner.runWithInput(delete(table) + rules, "nft", "-f", "-");
  }

  private static String delete(String table) {
    return "table %1$s\ndelete table %1$s\n".formatted(table);
  }

  @Override
  public void close() throws IOException {
    CommandRunner.runWithInput(delete(table), "nft", "-f", "-");
  }

  /** Removes the rules of all holds, if there are any. */
  public static void remove() throws IOException {
    CommandRunner.runWithInput(delete(TABLE) + delete(VIRTUAL_IP_TABLE), "nft", "-f", "-");
  }
}
