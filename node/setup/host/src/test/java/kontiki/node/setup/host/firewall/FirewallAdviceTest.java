package kontiki.node.setup.host.firewall;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.ExternalTrafficSettings;
import kontiki.node.setup.spec.NetworkSpec;
import kontiki.node.setup.spec.ProcessMode;
import org.junit.jupiter.api.Test;

class FirewallAdviceTest {
  static final ClusterSpec UP =
      new ClusterSpec("i", "m", Path.of("/d"), 1, 1, ProcessMode.SHARED, Optional.empty())
          .withOutbound(true);
  static final ClusterSpec MACHINE =
      new ClusterSpec(
          "i",
          "m",
          Path.of("/d"),
          1,
          1,
          ProcessMode.SHARED,
          Optional.empty(),
          new NetworkSpec(
              "a",
              "192.0.2.1",
              "192.0.2.1:6443",
              List.of(),
              "10.244.0.0/16",
              "10.96.0.0/16",
              "cluster.local"),
          ExternalTrafficSettings.NONE);

  private static final String FIREWALLD =
      """
      table inet firewalld { # progname firewalld
      \tchain filter_INPUT {
      \t\ttype filter hook input priority filter + 10; policy accept;
      \t\tjump filter_INPUT_POLICIES
      \t\treject with icmpx admin-prohibited
      \t}
      }
      """;

  private static final String NFTABLES =
      """
      table inet filter {
      \tchain forward {
      \t\ttype filter hook forward priority filter; policy drop;
      \t}
      \tchain input {
      \t\ttype filter hook input priority filter; policy accept;
      \t\tip saddr 192.0.2.9 drop
      \t}
      }
      table ip filter {
      \tchain FORWARD {
      \t\ttype filter hook forward priority filter; policy drop;
      \t}
      }
      """;

  private static List<String> commands(ClusterSpec spec, String ruleset) {
    return FirewallAdvice.internal(spec, FirewallAdvice.droppingChains(ruleset)).stream()
        .flatMap(advice -> advice.commands().stream())
        .toList();
  }

  @Test
  void advisesFirewalldToTrustBridgeAndPods() {
    assertThat(commands(MACHINE, FIREWALLD))
        .containsExactly(
            "firewall-cmd --permanent --zone=trusted --add-interface=cni0",
            "firewall-cmd --permanent --zone=trusted --add-source=10.244.0.0/16",
            "firewall-cmd --reload");
  }

  @Test
  void skipsTableThatNamesInterface() {
    assertThat(commands(UP, FIREWALLD.replace("jump", "iifname \"khost0\" jump"))).isEmpty();
  }

  @Test
  void onlyNativeChainsThatDropByDefaultNeedRules() {
    assertThat(commands(UP, NFTABLES))
        .containsExactly(
            "nft insert rule inet filter forward iifname khost0 accept",
            "nft insert rule inet filter forward oifname khost0 accept");
    assertThat(commands(UP.withOutbound(false), NFTABLES)).isEmpty();
  }

  @Test
  void inputRuleDoesNotCoverForward() {
    assertThat(
            commands(UP, NFTABLES.replace("ip saddr 192.0.2.9 drop", "iifname \"khost0\" accept")))
        .hasSize(2);
  }

  @Test
  void skipsPortsThatHaveRules() {
    String rules =
        "--dports 6443,2379,2380 --dport 10250 --dport 110256 --dport 8472 --dport 51820";
    assertThat(
            FirewallAdvice.closedPorts(MACHINE, "ufw", rules, port -> "ufw allow " + port)
                .orElseThrow()
                .commands())
        .containsExactly("ufw allow 10256/tcp");
  }

  @Test
  void malformedRulesetYieldsOnlySafeNames() {
    Random random = new Random(31);
    String characters = "{}\t\n ;'$`\"#a";
    int found = 0;
    for (int round = 0; round < 2000; round++) {
      StringBuilder text = new StringBuilder(FIREWALLD + NFTABLES);
      for (int i = 0; i < 4; i++) {
        text.setCharAt(
            random.nextInt(text.length()), characters.charAt(random.nextInt(characters.length())));
      }
      List<String> commands = commands(MACHINE, text.toString());
      assertThat(commands).as("%s", text).allMatch(line -> line.matches("[\\w ./=-]+"));
      found += commands.size();
    }
    assertThat(found).isPositive();
  }
}
