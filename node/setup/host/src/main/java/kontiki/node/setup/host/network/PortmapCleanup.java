package kontiki.node.setup.host.network;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import kontiki.base.process.CommandRunner;

/**
 * Removes what the CNI portmap plugin leaves in the {@code nat} tables after the last pod with a
 * host port is gone: empty chains, the jumps to them, and the tables it created.
 */
final class PortmapCleanup {

  private static final String CHAIN_PREFIX = "CNI-HOSTPORT-";

  private PortmapCleanup() {}

  /** Removes the leftovers. Chains and tables that still have rules are in use, and stay. */
  static void remove() throws IOException {
    remove("iptables", "ip");
    remove("ip6tables", "ip6");
  }

  private static void remove(String program, String family) throws IOException {
    List<String> lines = dumpNatTable(program);
    if (lines.stream().noneMatch(line -> line.startsWith("-A CNI-DN-"))
        && lines.stream().anyMatch(line -> line.startsWith(":" + CHAIN_PREFIX))) {
      CommandRunner.runWithInput(deletionScript(lines), program + "-restore", "--noflush");
      lines = dumpNatTable(program);
    }
    boolean isEmpty =
        lines.contains("*nat")
            && lines.stream().noneMatch(line -> line.startsWith("-A "))
            && lines.stream()
                .filter(line -> line.startsWith(":"))
                .allMatch(line -> line.contains(" ACCEPT "));
    // Legacy iptables has its own tables, which always exist and are not visible to nft.
    if (isEmpty
        && CommandRunner.tryRun("", List.of("nft", "list", "table", family, "nat")).isSuccess()) {
      CommandRunner.run("nft", "delete", "table", family, "nat");
    }
  }

  /** Returns the lines of the saved nat table, or none if the table cannot be read. */
  private static List<String> dumpNatTable(String program) throws IOException {
    CommandRunner.Result all = CommandRunner.tryRun("", List.of(program + "-save", "-t", "nat"));
    return all.isSuccess() ? all.output().lines().toList() : List.of();
  }

  /** Returns iptables-restore input that deletes the jumps to the chains, and then the chains. */
  private static String deletionScript(List<String> lines) {
    StringBuilder script = new StringBuilder("*nat\n");
    lines.stream()
        .filter(line -> line.startsWith("-A ") && line.contains("-j " + CHAIN_PREFIX))
        .forEach(line -> script.append("-D").append(line.substring(2)).append('\n'));
    List<String> chains =
        lines.stream()
            .filter(line -> line.startsWith(":" + CHAIN_PREFIX))
            .map(line -> line.substring(1, line.indexOf(' ')))
            .toList();
    Stream.of("-F ", "-X ")
        .forEach(verb -> chains.forEach(chain -> script.append(verb).append(chain).append('\n')));
    return script.append("COMMIT\n").toString();
  }
}
