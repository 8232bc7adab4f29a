package kontiki.node.setup.host.firewall;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import kontiki.base.process.CommandRunner;
import kontiki.node.setup.spec.ClusterSlot;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.NetworkSpec;
import kontiki.orchestrator.api.value.IpFamily;

/**
 * Lets the cluster's own traffic through iptables on hosts that drop by default, as with Docker or
 * ufw. One jump to a Kontiki chain is inserted after the administrator's rules and before the
 * default, so an explicit drop rule still wins. If the host also drops incoming connections by
 * default, none are accepted from other hosts. A host that drops nothing is not changed.
 */
public final class HostFirewallAllowRules {
  /** Not {@code KONTIKI-}, because the iptables proxy deletes every chain with that prefix. */
  private static final String PREFIX = "KONTIKI_HOST_";

  private static final String ACCEPT_ESTABLISHED =
      "-m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT";

  /** Matches a catch-all rule that drops packets or logs them as dropped. */
  private static final Pattern DEFAULT_RULE =
      Pattern.compile(
          "-A \\w+ (-m comment --comment (\"[^\"]*\"|\\S+) )?"
              + "-j (DROP|REJECT( .*)?|ufw6?-after-\\S+)");

  /** The chains of the filter table that the cluster's traffic passes through. */
  public enum Chain {
    INPUT,
    FORWARD;

    String kontikiChain(ClusterSlot slot) {
      return slot.numbered(PREFIX + name());
    }

    String jump(ClusterSlot slot) {
      return "-A " + name() + " -j " + kontikiChain(slot);
    }
  }

  private HostFirewallAllowRules() {}

  /** Adds needed rules if missing. Returns the changed chains, such as {@code iptables FORWARD}. */
  public static List<String> allow(ClusterSpec spec) throws IOException {
    List<String> changed = new ArrayList<>();
    for (IpFamily family : spec.network().families()) {
      for (Chain chain : Chain.values()) {
        String change = change(spec, family, chain);
        if (!change.isEmpty()) {
          restore(family, change);
          changed.add(program(family) + " " + chain);
        }
      }
    }
    return changed;
  }

  /** Returns whether the chain drops by default and lacks Kontiki's rules. */
  public static boolean blocks(ClusterSpec spec, IpFamily family, Chain chain) throws IOException {
    return !change(spec, family, chain).isEmpty();
  }

  /** Returns whether the chain drops packets that no rule accepts. */
  static boolean dropsByDefault(IpFamily family, Chain chain) throws IOException {
    return dropsByDefault(chain, list(family, chain.name()));
  }

  private static boolean dropsByDefault(Chain chain, List<String> lines) {
    return lines.contains("-P " + chain + " DROP")
        || lines.stream().anyMatch(line -> DEFAULT_RULE.matcher(line).matches() && drops(line));
  }

  private static boolean drops(String rule) {
    return !rule.contains("-j ufw");
  }

  private static String change(ClusterSpec spec, IpFamily family, Chain chain) throws IOException {
    List<String> lines = list(family, chain.name());
    if (!dropsByDefault(chain, lines)) {
      return "";
    }
    List<String> rules = rules(spec, family, chain, dropsByDefault(family, Chain.INPUT));
    // iptables prints rules in a normalized form, so compare their count, which differs for each
    // variant.
    boolean isCurrent = list(family, chain.kontikiChain(spec.slot())).size() == rules.size() + 1;
    return rules.isEmpty() ? "" : change(spec.slot(), chain, lines, rules, isCurrent);
  }

  /**
   * Returns the input for iptables-restore; empty if no change is needed.
   *
   * @param lines the chain as printed by {@code iptables -S}
   * @param isCurrent whether Kontiki's chain already has these rules
   */
  static String change(
      ClusterSlot slot, Chain chain, List<String> lines, List<String> rules, boolean isCurrent) {
    if (!dropsByDefault(chain, lines)) {
      return "";
    }
    List<String> before =
        lines.stream()
            .filter(line -> line.startsWith("-A "))
            .takeWhile(line -> !DEFAULT_RULE.matcher(line).matches())
            .toList();
    boolean hasJump = before.contains(chain.jump(slot));
    if (hasJump && isCurrent) {
      return "";
    }
    StringBuilder change = new StringBuilder(":" + chain.kontikiChain(slot) + " - [0:0]\n");
    rules.forEach(rule -> change.append("-A " + chain.kontikiChain(slot) + " " + rule + "\n"));
    return hasJump
        ? change.toString()
        : change
            + deleteJumps(slot, chain, lines)
            + "-I %s %d -j %s\n".formatted(chain, before.size() + 1, chain.kontikiChain(slot));
  }

  private static String deleteJumps(ClusterSlot slot, Chain chain, List<String> lines) {
    return ("-D" + chain.jump(slot).substring(2) + "\n")
        .repeat(Collections.frequency(lines, chain.jump(slot)));
  }

  /**
   * Returns the accept rules for a chain. An isolated cluster forwards nothing through the host.
   *
   * @param dropsInput whether the host drops incoming connections by default. If it drops only
   *     forwarded traffic, that is Docker's default and not meant to block NodePorts
   */
  static List<String> rules(ClusterSpec spec, IpFamily family, Chain chain, boolean dropsInput) {
    NetworkSpec network = spec.network();
    String link = FirewallRequirements.link(spec);
    List<String> rules = new ArrayList<>();
    if (chain == Chain.INPUT) {
      rules.add("-i " + link + " " + ACCEPT_ESTABLISHED);
      if (family == IpFamily.IPV6) {
        rules.add("-i " + link + " -p ipv6-icmp -j ACCEPT");
      }
      if (network.isHostNode()) {
        // Services whose endpoints are on this host, including the API server.
        rules.add("-i " + link + " -m conntrack --ctstate DNAT -j ACCEPT");
      }
      for (FirewallRequirements.Port port : FirewallRequirements.internalPorts(spec)) {
        rules.add(
            "-i %s -p %s --dport %s -j ACCEPT".formatted(link, port.protocol(), port.number()));
      }
    } else if (network.isHostNode() && dropsInput) {
      String pods = FirewallRequirements.podCidr(spec, family);
      rules.add("-i " + link + " -j ACCEPT");
      rules.add("-s " + pods + " -d " + pods + " -j ACCEPT");
      rules.add("-d " + pods + " " + ACCEPT_ESTABLISHED);
    } else if (network.isHostNode()) {
      String pods = FirewallRequirements.podCidr(spec, family);
      rules.add("-s " + pods + " -j ACCEPT");
      rules.add("-d " + pods + " -j ACCEPT");
      // A NodePort whose endpoint is in the host network of another node: the proxy marks it.
      rules.add("-m conntrack --ctstate DNAT -m mark --mark 0x4000/0x4000 -j ACCEPT");
      rules.add("-m conntrack --ctstate DNAT " + ACCEPT_ESTABLISHED);
    } else if (spec.outbound()) {
      rules.add("-i " + link + " -j ACCEPT");
      rules.add("-o " + link + " -m conntrack --ctstate RELATED,ESTABLISHED,DNAT -j ACCEPT");
    }
    return rules;
  }

  /** Removes every rule and chain that {@link #allow} has added for a cluster. */
  public static void remove(ClusterSlot slot) throws IOException {
    for (IpFamily family : IpFamily.values()) {
      for (Chain chain : Chain.values()) {
        String own = chain.kontikiChain(slot);
        if (!list(family, own).isEmpty()) {
          String jumps = deleteJumps(slot, chain, list(family, chain.name()));
          restore(family, jumps + "-F " + own + "\n-X " + own + "\n");
        }
      }
    }
  }

  /** Lists a chain; empty if it or the program is missing, or only nft can read the table. */
  private static List<String> list(IpFamily family, String chain) throws IOException {
    CommandRunner.Result result =
        CommandRunner.tryRun("", List.of("env", program(family), "-w", "-S", chain));
    return result.isSuccess() ? result.output().lines().toList() : List.of();
  }

  private static void restore(IpFamily family, String change) throws IOException {
    CommandRunner.runWithInput(
        "*filter\n" + change + "COMMIT\n", program(family) + "-restore", "-w", "--noflush");
  }

  public static String program(IpFamily family) {
    return family == IpFamily.IPV4 ? "iptables" : "ip6tables";
  }
}
