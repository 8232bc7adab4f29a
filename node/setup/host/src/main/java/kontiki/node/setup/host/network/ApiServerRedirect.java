package kontiki.node.setup.host.network;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import kontiki.base.process.CommandRunner;
import kontiki.node.proxy.rules.NftFamily;

/**
 * Redirects this host's connections to its local API server to another one with an nftables rule,
 * so that kubectl and other tools keep working with their kubeconfig. Connections from other hosts
 * are not redirected. Not thread-safe.
 */
public final class ApiServerRedirect {
  private static final String TABLE = "kontiki-detour";

  private final String address;
  private final int port;
  private Optional<String> currentTarget = Optional.empty();
  private boolean isInitialized;

  /** Creates a redirect for this host's API server address, without installing any rule. */
  public ApiServerRedirect(String address, int port) {
    this.address = address;
    this.port = port;
  }

  /**
   * Sets the target of the redirect.
   *
   * @param host another API server that listens on the same port, or empty to stop redirecting
   */
  public void redirectTo(Optional<String> host) throws IOException {
    if (isInitialized && currentTarget.equals(host)) {
      return;
    }
    if (host.isPresent()) {
      CommandRunner.runWithInput(rules(address, port, host.get()), "nft", "-f", "-");
    } else {
      remove();
    }
    currentTarget = host;
    isInitialized = true;
  }

  /** Returns the rules. They precede the Service rules, which skip connections with a DNAT. */
  static String rules(String address, int port, String host) {
    return """
    table %5$s %1$s
    delete table %5$s %1$s
    table %5$s %1$s {
      chain output {
        type nat hook output priority -110;
        %5$s daddr %2$s tcp dport %3$d dnat to %4$s
      }
    }
    """
        .formatted(TABLE, address, port, host, NftFamily.of(address).keyword());
  }

  /** Returns whether requests are currently redirected. */
  public static boolean isInstalled() throws IOException {
    return !families().isEmpty();
  }

  /** Returns the nft families that have the table: at most one, that of the node addresses. */
  private static List<String> families() throws IOException {
    List<String> families = new ArrayList<>();
    for (NftFamily family : NftFamily.values()) {
      List<String> listCommand = List.of("nft", "list", "table", family.keyword(), TABLE);
      if (CommandRunner.tryRun("", listCommand).isSuccess()) {
        families.add(family.keyword());
      }
    }
    return families;
  }

  /** Removes the rule, if there is one. */
  public static void remove() throws IOException {
    for (String family : families()) {
      CommandRunner.run("nft", "delete", "table", family, TABLE);
    }
  }
}
