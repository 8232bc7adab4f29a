package kontiki.node.proxy.rules;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import kontiki.node.proxy.network.PodNetwork;
import kontiki.node.proxy.rules.ServicePlan.DenyAction;
import kontiki.node.proxy.rules.ServicePlan.EntryChain;
import kontiki.node.proxy.rules.ServicePlan.Frontend;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.api.value.Sha256;

/**
 * Translates Service plans into iptables chains like those of kube-proxy's iptables mode. Pure and
 * deterministic. Each instance builds one rule set and is not thread-safe.
 */
public final class IptablesRules {
  /** The name prefix reserved for Kontiki's chains. */
  static final String PREFIX = "KONTIKI-";

  private static final String SERVICES = PREFIX + "SERVICES";
  private static final String NODE_PORTS = PREFIX + "NODEPORTS";
  private static final String POSTROUTING = PREFIX + "POSTROUTING";
  private static final String MARK = PREFIX + "MARK";
  private static final String MASQUERADE = PREFIX + "MASQUERADE";
  private static final String REFUSE = PREFIX + "REFUSE";
  private static final String REJECT = PREFIX + "REJECT";
  private static final String NEW = "-m conntrack --ctstate NEW";
  private static final String LOCAL_DESTINATION = "-m addrtype --dst-type LOCAL ";
  private static final String LOCAL_SOURCE = "-m addrtype --src-type LOCAL ";
  private static final String MASQUERADE_BIT = "0x4000";
  private static final int HASH_DIGITS = 16;

  /** The jumps from the built-in chains, by table, without {@code -A}. */
  static final SortedMap<String, List<String>> JUMPS =
      new TreeMap<>(
          Map.of(
              "nat",
              List.of(
                  "PREROUTING -j " + SERVICES,
                  "OUTPUT -j " + SERVICES,
                  "POSTROUTING -j " + POSTROUTING),
              "filter",
              List.of(
                  "INPUT -j " + PREFIX + "INPUT",
                  "FORWARD -j " + PREFIX + "FORWARD",
                  "OUTPUT -j " + PREFIX + "OUTPUT")));

  private final ClusterCidrs cidrs;
  private final SortedMap<String, List<String>> nat = new TreeMap<>();
  private final SortedMap<String, List<String>> filter = new TreeMap<>();

  private IptablesRules(ClusterCidrs cidrs) {
    this.cidrs = cidrs;
  }

  /** Returns the rules by table and chain, without {@code -A} and the chain name. */
  public static SortedMap<String, SortedMap<String, List<String>>> of(
      Collection<ServicePlan> services, ClusterCidrs cidrs) {
    IptablesRules rules = new IptablesRules(cidrs);
    for (String chain : List.of(SERVICES, NODE_PORTS)) {
      rules.nat.put(chain, new ArrayList<>());
    }
    rules.filter.put(REFUSE, new ArrayList<>());
    services.forEach(rules::add);
    rules.addBaseRules();
    SortedMap<String, SortedMap<String, List<String>>> tables = new TreeMap<>();
    tables.put("nat", rules.nat);
    tables.put("filter", rules.filter);
    return tables;
  }

  private void addBaseRules() {
    addRule(nat, SERVICES, toNodePortAddress() + "-j " + NODE_PORTS);
    nat.put(MARK, List.of("-j MARK --or-mark " + MASQUERADE_BIT));
    nat.put(MASQUERADE, List.of("-j MARK --and-mark 0xffffbfff", "-j MASQUERADE --random-fully"));
    addRule(
        nat, POSTROUTING, "-m mark --mark %1$s/%1$s -j %2$s".formatted(MASQUERADE_BIT, MASQUERADE));
    if (cidrs.masqueradesEgress()) {
      addRule(
          nat,
          POSTROUTING,
          "-s %1$s ! -d %1$s -j MASQUERADE --random-fully".formatted(cidrs.cluster()));
    }
    filter.put(REJECT, List.of("-p tcp -j REJECT --reject-with tcp-reset", "-j REJECT"));
    addRule(filter, REFUSE, "-d " + cidrs.services() + " -g " + REJECT);
    List<String> input = new ArrayList<>();
    if (cidrs.ipFamily() == IpFamily.IPV4) {
      // route_localnet lets neighbors send to 127.0.0.1, so accept only DNATed packets.
      input.add("! -i lo -d 127.0.0.0/8 " + NEW + " -m conntrack ! --ctstate DNAT -j DROP");
    }
    if (!cidrs.dnsAddress().isEmpty()) {
      // Pods of a third-party CNI plugin use other interfaces.
      for (String from : List.of("-i lo", "-i " + PodNetwork.BRIDGE, "-s " + cidrs.cluster())) {
        for (String protocol : List.of("udp", "tcp")) {
          input.add(
              from + " -d " + cidrs.dnsAddress() + " -p " + protocol + " --dport 53 -j RETURN");
        }
      }
    }
    input.add(NEW + " -j " + REFUSE);
    filter.put(PREFIX + "INPUT", input);
    List<String> forwardRules =
        List.of(NEW + " -j " + REFUSE, "-d " + cidrs.services() + " -j DROP");
    List<String> forward = new ArrayList<>(forwardRules);
    if (cidrs.ipFamily() == IpFamily.IPV4) {
      // Only the node itself may use a host port on 127.0.0.1, and its packets are not forwarded.
      forward.addFirst("-m conntrack --ctorigdst 127.0.0.0/8 -j DROP");
    }
    filter.put(PREFIX + "FORWARD", forward);
    filter.put(
        PREFIX + "OUTPUT",
        Stream.concat(
                // Non-DNS traffic is rejected in the input chain.
                cidrs.dnsAddress().isEmpty()
                    ? Stream.of()
                    : Stream.of("-o lo -d " + cidrs.dnsAddress() + " -j RETURN"),
                forwardRules.stream())
            .toList());
  }

  /** A node port cannot work on ::1. If it is refused, a client of localhost tries 127.0.0.1. */
  private String toNodePortAddress() {
    return (cidrs.ipFamily() == IpFamily.IPV6 ? "! -d ::1 " : "") + LOCAL_DESTINATION;
  }

  private static void addRule(SortedMap<String, List<String>> table, String chain, String rule) {
    table.computeIfAbsent(chain, absent -> new ArrayList<>()).add(rule);
  }

  private void add(ServicePlan plan) {
    ServicePortInfo service = plan.service();
    for (Frontend frontend : plan.frontends()) {
      String match =
          frontend.address().map(address -> "-d " + address + " ").orElse("")
              + "-p "
              + service.protocol().keyword()
              + " --dport "
              + frontend.port();
      boolean isAddress = frontend.address().isPresent();
      if (frontend.entryChain().isPresent()) {
        String comment = " -m comment --comment \"" + service.id() + "\"";
        String target = " -g " + name(frontend.entryChain().get(), service);
        addRule(nat, isAddress ? SERVICES : NODE_PORTS, match + comment + target);
      }
      if (frontend.denyAction().isPresent()) {
        String target =
            frontend.denyAction().get() == DenyAction.DROP ? " -j DROP" : " -g " + REJECT;
        addRule(filter, REFUSE, (isAddress ? "" : toNodePortAddress()) + match + target);
      }
    }
    addEntryChains(plan);
    Set<ServiceEndpoint> endpoints = new LinkedHashSet<>(plan.cluster());
    endpoints.addAll(plan.local());
    endpoints.forEach(endpoint -> addEndpoint(service, endpoint));
    if (!plan.cluster().isEmpty()) {
      nat.put(name("ALL", service.id()), balancingRules(service, plan.cluster()));
    }
    if (!plan.local().isEmpty()) {
      nat.put(name("LOC", service.id()), balancingRules(service, plan.local()));
    }
  }

  private void addEntryChains(ServicePlan plan) {
    ServicePortInfo service = plan.service();
    String cluster = "-g " + name("ALL", service.id());
    String local = "-g " + name("LOC", service.id());
    if (plan.has(EntryChain.INTERNAL)) {
      nat.put(
          name(EntryChain.INTERNAL, service),
          List.of(
              "! -s " + cidrs.cluster() + " -j " + MARK,
              service.policy().internalLocal() ? local : cluster));
    }
    if (plan.has(EntryChain.EXTERNAL) || plan.has(EntryChain.FIREWALL)) {
      List<String> rules = new ArrayList<>();
      if (service.policy().externalLocal()) {
        // externalTrafficPolicy does not apply to traffic from pods or from the node itself.
        rules.add("-s " + cidrs.cluster() + " " + cluster);
        rules.add(LOCAL_SOURCE + "-j " + MARK);
        rules.add(LOCAL_SOURCE + cluster);
        if (!plan.local().isEmpty()) {
          rules.add(local);
        }
      } else {
        rules.add("-j " + MARK);
        rules.add(cluster);
      }
      nat.put(name(EntryChain.EXTERNAL, service), rules);
    }
    if (plan.has(EntryChain.FIREWALL)) {
      nat.put(
          name(EntryChain.FIREWALL, service),
          service.loadBalancer().sourceRanges().stream()
              .map(range -> "-s " + range + " -g " + name(EntryChain.EXTERNAL, service))
              .toList());
    }
  }

  private static List<String> balancingRules(
      ServicePortInfo service, List<ServiceEndpoint> endpoints) {
    List<String> rules = new ArrayList<>();
    if (service.policy().affinitySeconds() > 0) {
      for (ServiceEndpoint endpoint : endpoints) {
        String chain = name(service, endpoint);
        rules.add(
            "-m recent --name %s --rcheck --seconds %d --reap -g %s"
                .formatted(chain, service.policy().affinitySeconds(), chain));
      }
    }
    for (int i = 0; i < endpoints.size(); i++) {
      int remaining = endpoints.size() - i;
      String probability =
          remaining == 1
              ? ""
              : String.format(
                  Locale.ROOT, "-m statistic --mode random --probability %.10f ", 1.0 / remaining);
      rules.add(probability + "-g " + name(service, endpoints.get(i)));
    }
    return rules;
  }

  private void addEndpoint(ServicePortInfo service, ServiceEndpoint endpoint) {
    String chain = name(service, endpoint);
    String affinityMatch =
        service.policy().affinitySeconds() > 0 ? "-m recent --name " + chain + " --set " : "";
    nat.put(
        chain,
        List.of(
            "-s " + endpoint.address() + " -j " + MARK,
            "-p %s %s-j DNAT --to-destination %s"
                .formatted(
                    service.protocol().keyword(),
                    affinityMatch,
                    IpAddresses.withPort(endpoint.address(), endpoint.port()))));
  }

  private static String name(EntryChain entryChain, ServicePortInfo service) {
    return name(
        switch (entryChain) {
          case INTERNAL -> "SVC";
          case EXTERNAL -> "EXT";
          case FIREWALL -> "FW";
        },
        service.id());
  }

  private static String name(ServicePortInfo service, ServiceEndpoint endpoint) {
    return name("SEP", service.id() + "/" + endpoint.address() + "/" + endpoint.port());
  }

  /** iptables limits chain names to 28 characters. Base 36 fits 82 bits of the hash into them. */
  private static String name(String kind, String id) {
    String hash = new BigInteger(Sha256.hex(id), 16).toString(Character.MAX_RADIX);
    return PREFIX + kind + "-" + hash.substring(hash.length() - HASH_DIGITS);
  }
}
