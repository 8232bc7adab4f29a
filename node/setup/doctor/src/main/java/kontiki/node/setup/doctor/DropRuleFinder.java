package kontiki.node.setup.doctor;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kontiki.base.process.CommandRunner;
import kontiki.node.proxy.network.PodNetwork;
import kontiki.node.setup.doctor.CheckResult.Status;
import kontiki.node.setup.host.firewall.FirewallAdvice;
import kontiki.node.setup.host.firewall.HostFirewallAllowRules;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.orchestrator.api.value.IpFamily;

/** Finds the rules of the host's firewalls that probably dropped a probe. Immutable. */
final class DropRuleFinder {

  /** Matches a line of {@code iptables-save -c}, except in the cluster's own chains. */
  private static final Pattern IPTABLES =
      Pattern.compile("\\[(\\d{1,18}):\\d+] -A (?!KONTIKI|KUBE-)(.* -j (?:DROP|REJECT)(?: .*)?)");

  private static final Pattern NFT_CHAIN = Pattern.compile("\tchain ([\\w.-]+) \\{.*");
  private static final Pattern NFT_RULE =
      Pattern.compile("\t\t((?:.* )?(?:drop|reject)(?: .*)?) # handle (\\d+)");

  /** Tables managed by iptables or by the cluster itself. */
  private static final Pattern SKIPPED_TABLE =
      Pattern.compile("ip6? (filter|nat|mangle|raw)|\\w+ kontiki.*");

  private final ClusterSpec spec;
  private final Map<String, String> before;

  private DropRuleFinder(ClusterSpec spec, Map<String, String> before) {
    this.spec = spec;
    this.before = before;
  }

  /** Reads the packet counters, whose increase identifies a rule that drops later probes. */
  static DropRuleFinder snapshot(ClusterSpec spec) throws IOException {
    Map<String, String> saved = new LinkedHashMap<>();
    for (IpFamily family : spec.network().families()) {
      String program = HostFirewallAllowRules.program(family);
      saved.put(program, save(program));
    }
    return new DropRuleFinder(spec, saved);
  }

  private static String save(String program) throws IOException {
    return CommandRunner.tryRun("", List.of(program + "-save", "-c", "-t", "filter")).output();
  }

  /** Returns the suspected rules, each with the commands that let the traffic through. */
  List<CheckResult> suspects() throws IOException {
    List<CheckResult> suspects = new ArrayList<>();
    for (Map.Entry<String, String> saved : before.entrySet()) {
      suspects.addAll(iptables(saved.getKey(), saved.getValue(), save(saved.getKey())));
    }
    for (FirewallAdvice advice : FirewallAdvice.internal(spec)) {
      suspects.add(new CheckResult(Status.FAIL, advice.problem(), advice.commands()));
    }
    List<String> names = new ArrayList<>(DoctorContext.cidrs(spec).keySet());
    names.add(spec.network().isHostNode() ? PodNetwork.BRIDGE : spec.slot().hostLink());
    for (String line : CommandRunner.run("nft", "list", "tables").lines().toList()) {
      String table = line.replaceFirst("^table ", "");
      if (table.matches("\\w+ [\\w.-]+") && !SKIPPED_TABLE.matcher(table).matches()) {
        String[] words = table.split(" ", 2);
        List<String> list = List.of("nft", "-a", "list", "table", words[0], words[1]);
        suspects.addAll(nftables(table, CommandRunner.tryRun("", list).output(), names));
      }
    }
    return suspects;
  }

  /** Returns the rules that dropped packets between two outputs of {@code iptables-save -c}. */
  static List<CheckResult> iptables(String program, String before, String after) {
    Map<String, Long> earlier = counters(before);
    List<CheckResult> suspects = new ArrayList<>();
    counters(after)
        .forEach((rule, packets) -> {
          if (packets > earlier.getOrDefault(rule, 0L)) {
            // A rule's comment may contain anything, and users paste the fix into a shell.
            String fix =
                rule.matches("[\\w .,:/!+\"-]+")
                    ? program + " -D " + rule
                    : "delete that rule, or accept the cluster's traffic before it";
            suspects.add(
                CheckResult.fail(
                    "the " + program + " rule '-A " + rule + "' dropped packets", fix));
          }
        });
    return suspects;
  }

  private static Map<String, Long> counters(String saved) {
    Map<String, Long> counters = new LinkedHashMap<>();
    saved
        .lines()
        .map(IPTABLES::matcher)
        .filter(Matcher::matches)
        .forEach(rule -> counters.merge(rule.group(2), Long.parseLong(rule.group(1)), Long::sum));
    return counters;
  }

  /**
   * Returns the drop rules in the output of {@code nft -a list table} that mention one of the
   * names. Most nftables rules have no counter.
   */
  static List<CheckResult> nftables(String table, String listing, List<String> names) {
    List<CheckResult> suspects = new ArrayList<>();
    String chain = "";
    for (String line : listing.lines().toList()) {
      Matcher start = NFT_CHAIN.matcher(line);
      Matcher rule = NFT_RULE.matcher(line);
      if (start.matches()) {
        chain = start.group(1);
      } else if (rule.matches() && names.stream().anyMatch(rule.group(1)::contains)) {
        suspects.add(
            CheckResult.fail(
                "the rule '%s' in the nftables table '%s'".formatted(rule.group(1), table),
                "nft delete rule %s %s handle %s".formatted(table, chain, rule.group(2))));
      }
    }
    return suspects;
  }
}
