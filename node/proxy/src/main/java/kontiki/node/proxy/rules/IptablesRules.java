package kontiki.node.proxy.rules;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import kontiki.node.proxy.network.PodNetwork;
import kontiki.node.proxy.rules.ServicePlan.Door;
import kontiki.node.proxy.rules.ServicePlan.Entrance;
import kontiki.node.proxy.rules.ServicePlan.Refusal;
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
  private static final String LOCAL = "-m addrtype --dst-type LOCAL ";
  private static final String FROM_HERE = "-m addrtype --src-type LOCAL ";
  private static final String BIT = "0x4000";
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

  private final Ranges ranges;
  private final SortedMap<String, List<String>> nat = new TreeMap<>();
  private final SortedMap<String, List<String>> filter = new TreeMap<>();

  private IptablesRules(Ranges ranges) {
    this.ranges = ranges;
  }

  /** Returns the rules by table and chain, without {@code -A} and the chain name. */
  public static SortedMap<String, SortedMap<String, List<String>>> of(
      Collection<ServicePlan> services, Ranges ranges) {
    IptablesRules rules = new IptablesRules(ranges);
    for (String chain : List.of(SERVICES, NODE_PORTS)) {
      rules.nat.put(chain, new ArrayList<>());
    }
    rules.filter.put(REFUSE, new ArrayList<>());
    services.forEach(rules::add);
    rules.addFrame();
    SortedMap<String, SortedMap<String, List<String>>> tables = new TreeMap<>();
    tables.put("nat", rules.nat);
    tables.put("filter", rules.filter);
    return tables;
  }

  private void addFrame() {
    rule(nat, SERVICES, LOCAL + "-j " + NODE_PORTS);
    nat.put(MARK, List.of("-j MARK --or-mark " + BIT));
    nat.put(MASQUERADE, List.of("-j MARK --and-mark 0xffffbfff", "-j MASQUERADE --random-fully"));
    nat.put(
        POSTROUTING,
        List.of(
            "-m mark --mark " + BIT + "/" + BIT + " -j " + MASQUERADE,
            "-s "
                + ranges.cluster()
                + " ! -d "
                + ranges.cluster()
                + " -j MASQUERADE --random-fully"));
    filter.put(REJECT, List.of("-p tcp -j REJECT --reject-with tcp-reset", "-j REJECT"));
    rule(filter, REFUSE, "-d " + ranges.services() + " -g " + REJECT);
    List<String> input = new ArrayList<>();
    // route_localnet lets neighbors send to 127.0.0.1, so accept only DNATed packets.
    input.add("! -i lo -d 127.0.0.0/8 " + NEW + " -m conntrack ! --ctstate DNAT -j DROP");
    if (!ranges.names().isEmpty()) {
      // Pods of a third-party CNI plugin use other interfaces.
      for (String from : List.of("-i lo", "-i " + PodNetwork.BRIDGE, "-s " + ranges.cluster())) {
        for (String protocol : List.of("udp", "tcp")) {
          input.add(from + " -d " + ranges.names() + " -p " + protocol + " --dport 53 -j RETURN");
        }
      }
    }
    input.add(NEW + " -j " + REFUSE);
    filter.put(PREFIX + "INPUT", input);
    List<String> passing = List.of(NEW + " -j " + REFUSE, "-d " + ranges.services() + " -j DROP");
    filter.put(PREFIX + "FORWARD", passing);
    filter.put(
        PREFIX + "OUTPUT",
        Stream.concat(
                // Non-DNS traffic is rejected in the input chain.
                ranges.names().isEmpty()
                    ? Stream.of()
                    : Stream.of("-o lo -d " + ranges.names() + " -j RETURN"),
                passing.stream())
            .toList());
  }

  private static void rule(SortedMap<String, List<String>> table, String chain, String rule) {
    table.computeIfAbsent(chain, absent -> new ArrayList<>()).add(rule);
  }

  private void add(ServicePlan plan) {
    ServicePort service = plan.service();
    for (Entrance entrance : plan.entrances()) {
      String where =
          entrance.address().map(address -> "-d " + address + " ").orElse("")
              + "-p "
              + service.protocol().word()
              + " --dport "
              + entrance.port();
      entrance
          .door()
          .ifPresent(door ->
              rule(
                  nat,
                  entrance.address().isPresent() ? SERVICES : NODE_PORTS,
                  where
                      + " -m comment --comment \""
                      + service.id()
                      + "\" -g "
                      + name(door, service)));
      entrance
          .refusal()
          .ifPresent(refusal ->
              rule(
                  filter,
                  REFUSE,
                  (entrance.address().isPresent() ? "" : LOCAL)
                      + where
                      + (refusal == Refusal.DROP ? " -j DROP" : " -g " + REJECT)));
    }
    addDoors(plan);
    Set<Endpoint> endpoints = new LinkedHashSet<>(plan.cluster());
    endpoints.addAll(plan.local());
    endpoints.forEach(endpoint -> addEndpoint(service, endpoint));
    if (!plan.cluster().isEmpty()) {
      nat.put(name("ALL", service.id()), spread(service, plan.cluster()));
    }
    if (!plan.local().isEmpty()) {
      nat.put(name("LOC", service.id()), spread(service, plan.local()));
    }
  }

  private void addDoors(ServicePlan plan) {
    ServicePort service = plan.service();
    String cluster = "-g " + name("ALL", service.id());
    String local = "-g " + name("LOC", service.id());
    if (plan.has(Door.INTERNAL)) {
      nat.put(
          name(Door.INTERNAL, service),
          List.of(
              "! -s " + ranges.cluster() + " -j " + MARK,
              service.internalLocal() ? local : cluster));
    }
    if (plan.has(Door.EXTERNAL) || plan.has(Door.GUARDED)) {
      List<String> rules = new ArrayList<>();
      if (service.externalLocal()) {
        // externalTrafficPolicy does not apply to traffic from pods or from the node itself.
        rules.add("-s " + ranges.cluster() + " " + cluster);
        rules.add(FROM_HERE + "-j " + MARK);
        rules.add(FROM_HERE + cluster);
        if (!plan.local().isEmpty()) {
          rules.add(local);
        }
      } else {
        rules.add("-j " + MARK);
        rules.add(cluster);
      }
      nat.put(name(Door.EXTERNAL, service), rules);
    }
    if (plan.has(Door.GUARDED)) {
      nat.put(
          name(Door.GUARDED, service),
          service.balancer().sourceRanges().stream()
              .map(range -> "-s " + range + " -g " + name(Door.EXTERNAL, service))
              .toList());
    }
  }

  private static List<String> spread(ServicePort service, List<Endpoint> endpoints) {
    List<String> rules = new ArrayList<>();
    if (service.affinitySeconds() > 0) {
      for (Endpoint endpoint : endpoints) {
        String chain = name(service, endpoint);
        rules.add(
            "-m recent --name %s --rcheck --seconds %d --reap -g %s"
                .formatted(chain, service.affinitySeconds(), chain));
      }
    }
    for (int i = 0; i < endpoints.size(); i++) {
      int left = endpoints.size() - i;
      String chance =
          left == 1 ? "" : "-m statistic --mode random --probability %.10f ".formatted(1.0 / left);
      rules.add(chance + "-g " + name(service, endpoints.get(i)));
    }
    return rules;
  }

  private void addEndpoint(ServicePort service, Endpoint endpoint) {
    String chain = name(service, endpoint);
    String remember = service.affinitySeconds() > 0 ? "-m recent --name " + chain + " --set " : "";
    nat.put(
        chain,
        List.of(
            "-s " + endpoint.address() + " -j " + MARK,
            "-p "
                + service.protocol().word()
                + " "
                + remember
                + "-j DNAT --to-destination "
                + endpoint.address()
                + ":"
                + endpoint.port()));
  }

  private static String name(Door door, ServicePort service) {
    return name(
        switch (door) {
          case INTERNAL -> "SVC";
          case EXTERNAL -> "EXT";
          case GUARDED -> "FW";
        },
        service.id());
  }

  private static String name(ServicePort service, Endpoint endpoint) {
    return name("SEP", service.id() + "/" + endpoint.address() + "/" + endpoint.port());
  }

  /** iptables limits chain names to 28 characters. Base 36 fits 82 bits of the hash into them. */
  private static String name(String kind, String id) {
    String hash = new BigInteger(Sha256.hex(id), 16).toString(Character.MAX_RADIX);
    return PREFIX + kind + "-" + hash.substring(hash.length() - HASH_DIGITS);
  }
}
