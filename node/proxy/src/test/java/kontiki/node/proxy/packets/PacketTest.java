package kontiki.node.proxy.packets;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import kontiki.node.proxy.ProxyMode;
import kontiki.node.proxy.program.Program;
import kontiki.node.proxy.rules.NftablesTable;
import kontiki.node.proxy.rules.RuleSet;
import kontiki.node.proxy.rules.ServicePort;
import kontiki.node.proxy.rules.ServiceRules;
import org.junit.jupiter.api.Test;

/** Runs the Service contract in nftables mode, and tests table updates. */
class PacketTest extends ServiceContract {
  PacketTest() {
    super(ProxyMode.NFTABLES);
  }

  private static NftablesTable table() {
    return new NftablesTable(lab.nodeCommand("nft"), ServiceRules.TABLE);
  }

  @Test
  void changesStepByStepEndWhereAReplacementEnds() throws Exception {
    List<ServicePort[]> steps =
        List.of(
            new ServicePort[] {},
            new ServicePort[] {service(0, A)},
            new ServicePort[] {service(0, A, B), dns(A)},
            new ServicePort[] {service(30, A, B), dns(B)},
            new ServicePort[] {service(60, B, REMOTE)},
            new ServicePort[] {localService(REMOTE), dns(A)},
            new ServicePort[] {service(0)},
            new ServicePort[] {});
    RuleSet before = ServiceRules.of(List.of(), RANGES);
    table().apply(before);
    for (ServicePort[] step : steps) {
      RuleSet next = ServiceRules.of(plans(step), RANGES);
      // Fails if nftables rejects the update.
      Program.runWith(
          next.changeFrom(before), lab.nodeCommand("nft", "-f", "-").toArray(String[]::new));
      before = next;
      String stepped = listing();
      table().apply(ServiceRules.of(plans(step), RANGES));
      assertThat(sorted(stepped)).isEqualTo(sorted(listing()));
      // The table was replaced with the same content, so incremental updates can continue.
    }
  }

  /** CVE-2019-9946: the CNI plugin portmap adds its rules later, at the usual priority. */
  @Test
  void aHostPortDoesNotTakeOverANodePort() throws Exception {
    table().apply(ServiceRules.of(plans(service(0, A)), RANGES));
    String hostPort =
        """
        table ip hostport {
          chain a { type nat hook prerouting priority -100; tcp dport 30080 dnat to 10.244.1.3:8080; }
          chain b { type nat hook output priority -100; tcp dport 30080 dnat to 10.244.1.3:8080; }
        }
        """;
    String[] nft = lab.nodeCommand("nft", "-f", "-").toArray(String[]::new);
    Program.runWith(hostPort, nft);
    try {
      assertThat(lab.tcp(lab.outside, Lab.NODE_ADDRESS, 30080)).startsWith("a ");
      assertThat(lab.tcp(lab.node, Lab.NODE_ADDRESS, 30080)).startsWith("a ");
    } finally {
      Program.runWith("delete table ip hostport\n", nft);
    }
  }

  @Test
  void whatSomebodyElseChangedIsPutBack() throws Exception {
    NftablesTable table = table();
    table.apply(ServiceRules.of(plans(service(0, A)), RANGES));
    // Covers both the first check after a change and later checks.
    for (int i = 0; i < 2; i++) {
      Program.run(
          lab.nodeCommand("nft", "flush", "chain", "ip", ServiceRules.TABLE, "nat-prerouting")
              .toArray(String[]::new));
      assertRefusedAtOnce(lab.podB, SERVICE, 80);
      table.verify();
      assertThat(lab.tcp(lab.podB, SERVICE, 80)).startsWith("a ");
      table.verify();
    }
    table.remove();
    assertThat(Program.run(lab.nodeCommand("nft", "list", "tables").toArray(String[]::new)))
        .doesNotContain(ServiceRules.TABLE);
  }

  private static String listing() throws IOException {
    return Program.run(
        lab.nodeCommand("nft", "-s", "list", "table", "ip", ServiceRules.TABLE)
            .toArray(String[]::new));
  }

  /** nft lists chains in creation order. */
  private static List<String> sorted(String listing) {
    return listing.lines().map(String::strip).sorted().toList();
  }
}
