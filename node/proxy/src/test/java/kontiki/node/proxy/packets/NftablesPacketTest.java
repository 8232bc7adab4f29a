package kontiki.node.proxy.packets;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import kontiki.base.process.CommandRunner;
import kontiki.node.proxy.ProxyMode;
import kontiki.node.proxy.rules.NftFamily;
import kontiki.node.proxy.rules.NftRuleSet;
import kontiki.node.proxy.rules.NftablesTable;
import kontiki.node.proxy.rules.ServiceNftTableBuilder;
import kontiki.node.proxy.rules.ServicePortInfo;
import org.junit.jupiter.api.Test;

/** Runs the Service contract in nftables mode, and tests table updates. */
class NftablesPacketTest extends ServiceProxyContract {
  NftablesPacketTest() {
    super(ProxyMode.NFTABLES);
  }

  private static NftablesTable table() {
    return new NftablesTable(lab.nodeCommand("nft"), NftFamily.IP, ServiceNftTableBuilder.TABLE);
  }

  @Test
  void incrementalUpdatesMatchFullReplacement() throws Exception {
    List<ServicePortInfo[]> steps =
        List.of(
            new ServicePortInfo[] {},
            new ServicePortInfo[] {service(0, A)},
            new ServicePortInfo[] {service(0, A, B), dns(A)},
            new ServicePortInfo[] {service(30, A, B), dns(B)},
            new ServicePortInfo[] {service(60, B, REMOTE)},
            new ServicePortInfo[] {localService(REMOTE), dns(A)},
            new ServicePortInfo[] {service(0)},
            new ServicePortInfo[] {});
    NftRuleSet before = ServiceNftTableBuilder.of(List.of(), RANGES);
    table().apply(before);
    for (ServicePortInfo[] step : steps) {
      NftRuleSet next = ServiceNftTableBuilder.of(plans(step), RANGES);
      // Fails if nftables rejects the update.
      CommandRunner.runWithInput(
          next.changeFrom(before), lab.nodeCommand("nft", "-f", "-").toArray(String[]::new));
      before = next;
      String stepped = listing();
      table().apply(ServiceNftTableBuilder.of(plans(step), RANGES));
      assertThat(sorted(stepped)).isEqualTo(sorted(listing()));
      // The table was replaced with the same content, so incremental updates can continue.
    }
  }

  /** CVE-2019-9946: the CNI plugin portmap adds its rules later, at the usual priority. */
  @Test
  void hostPortDoesNotOverrideNodePort() throws Exception {
    table().apply(ServiceNftTableBuilder.of(plans(service(0, A)), RANGES));
    String hostPort =
        """
        table ip hostport {
          chain a { type nat hook prerouting priority -100; tcp dport 30080 dnat to 10.244.1.3:8080; }
          chain b { type nat hook output priority -100; tcp dport 30080 dnat to 10.244.1.3:8080; }
        }
        """;
    String[] nft = lab.nodeCommand("nft", "-f", "-").toArray(String[]::new);
    CommandRunner.runWithInput(hostPort, nft);
    try {
      assertThat(lab.tcp(lab.outside, NetworkLab.NODE_ADDRESS, 30080)).startsWith("a ");
      assertThat(lab.tcp(lab.node, NetworkLab.NODE_ADDRESS, 30080)).startsWith("a ");
    } finally {
      CommandRunner.runWithInput("delete table ip hostport\n", nft);
    }
  }

  @Test
  void restoresExternallyModifiedTable() throws Exception {
    NftablesTable table = table();
    table.apply(ServiceNftTableBuilder.of(plans(service(0, A)), RANGES));
    // Covers both the first check after a change and later checks.
    for (int i = 0; i < 2; i++) {
      CommandRunner.run(
          lab.nodeCommand(
                  "nft", "flush", "chain", "ip", ServiceNftTableBuilder.TABLE, "nat-prerouting")
              .toArray(String[]::new));
      assertRefusedImmediately(lab.podB, SERVICE, 80);
      table.verify();
      assertThat(lab.tcp(lab.podB, SERVICE, 80)).startsWith("a ");
      table.verify();
    }
    table.remove();
    assertThat(CommandRunner.run(lab.nodeCommand("nft", "list", "tables").toArray(String[]::new)))
        .doesNotContain(ServiceNftTableBuilder.TABLE);
  }

  private static String listing() throws IOException {
    return CommandRunner.run(
        lab.nodeCommand("nft", "-s", "list", "table", "ip", ServiceNftTableBuilder.TABLE)
            .toArray(String[]::new));
  }

  /** nft lists chains in creation order. */
  private static List<String> sorted(String listing) {
    return listing.lines().map(String::strip).sorted().toList();
  }
}
