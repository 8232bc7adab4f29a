package kontiki.node.proxy.rules;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import kontiki.node.proxy.rules.NftRuleSet.Chain;
import kontiki.node.proxy.rules.ServicePlan.EntryChain;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.api.value.Sha256;

/**
 * Builds the chains and affinity sets of Services that need more than a random endpoint selection,
 * like kube-proxy's nftables mode (KEP-3866). Not thread-safe.
 */
final class ServiceChains {
  /** The capacity of one affinity set. Further clients are balanced without affinity. */
  static final int MAX_AFFINITY_CLIENTS = 65_535;

  /** The name prefix of affinity sets. */
  static final String AFFINITY = "affinity";

  private static final int MAX_NAME_LENGTH = 96;
  private static final int HASH_DIGITS = 8;

  /** A shortened name is unique by its hash alone, which must resist collision attacks. */
  private static final int LONG_HASH_DIGITS = 40;

  private final String clusterCidr;
  private final NftFamily family;
  private final String ip;
  private final SortedMap<String, String> sets = new TreeMap<>();
  private final SortedMap<String, Chain> chains = new TreeMap<>();

  ServiceChains(String clusterCidr) {
    this.clusterCidr = clusterCidr;
    this.family = NftFamily.of(clusterCidr);
    this.ip = family.keyword();
  }

  SortedMap<String, String> sets() {
    return sets;
  }

  SortedMap<String, Chain> chains() {
    return chains;
  }

  /** Adds a regular chain. */
  void put(String name, String... rules) {
    putBaseChain(name, "", rules);
  }

  /** Adds a base chain. */
  void putBaseChain(String name, String hook, String... rules) {
    chains.put(name, new Chain(hook, List.of(rules)));
  }

  /** Returns the name of an entry chain of a Service. */
  String name(EntryChain entryChain, ServicePortInfo service) {
    return switch (entryChain) {
      case INTERNAL -> name("service", service);
      case EXTERNAL -> name("external", service);
      case FIREWALL -> name("guard", service);
    };
  }

  /** Adds a Service's entry chains and every chain that they jump to. */
  void add(ServicePlan plan) {
    ServicePortInfo service = plan.service();
    boolean isExternal = plan.has(EntryChain.EXTERNAL) || plan.has(EntryChain.FIREWALL);
    boolean isInternal = plan.has(EntryChain.INTERNAL);
    boolean usesLocal =
        isInternal && service.policy().internalLocal()
            || isExternal && service.policy().externalLocal() && !plan.local().isEmpty();
    boolean usesCluster = isExternal || isInternal && !service.policy().internalLocal();
    Set<ServiceEndpoint> used = new LinkedHashSet<>();
    if (usesCluster) {
      put(name("cluster", service), balancingRules(service, plan.cluster()));
      used.addAll(plan.cluster());
    }
    if (usesLocal) {
      put(name("local", service), balancingRules(service, plan.local()));
      used.addAll(plan.local());
    }
    used.forEach(endpoint -> addEndpoint(service, endpoint));
    if (isInternal) {
      put(
          name(EntryChain.INTERNAL, service),
          ip + " saddr != " + clusterCidr + " jump mark-it;",
          "goto " + name(service.policy().internalLocal() ? "local" : "cluster", service) + ";");
    }
    if (isExternal) {
      put(name(EntryChain.EXTERNAL, service), externalRules(service, !plan.local().isEmpty()));
    }
    if (plan.has(EntryChain.FIREWALL)) {
      String ranges = String.join(", ", service.loadBalancer().sourceRanges());
      put(
          name(EntryChain.FIREWALL, service),
          ip + " saddr { " + ranges + " } goto " + name(EntryChain.EXTERNAL, service) + ";");
    }
  }

  /** Adds one chain that picks among many endpoints at random, and returns its name. */
  String addLarge(EntryChain entryChain, ServicePortInfo service, List<ServiceEndpoint> endpoints) {
    String name =
        name(entryChain == EntryChain.INTERNAL ? "large-service" : "large-external", service);
    String targets =
        IntStream.range(0, endpoints.size())
            .mapToObj(i -> i + " : " + endpoints.get(i).address() + " . " + endpoints.get(i).port())
            .collect(Collectors.joining(", "));
    put(
        name,
        "meta l4proto %s dnat %s addr . port to numgen random mod %d map { %s };"
            .formatted(service.protocol().keyword(), ip, endpoints.size(), targets));
    return name;
  }

  private String[] externalRules(ServicePortInfo service, boolean hasLocalEndpoints) {
    String cluster = name("cluster", service);
    if (!service.policy().externalLocal()) {
      return new String[] {"jump mark-it;", "goto " + cluster + ";"};
    }
    List<String> rules = new ArrayList<>();
    // externalTrafficPolicy does not apply to traffic from pods or from the node itself.
    rules.add(ip + " saddr " + clusterCidr + " goto " + cluster + ";");
    rules.add("fib saddr type local jump mark-it;");
    rules.add("fib saddr type local goto " + cluster + ";");
    if (hasLocalEndpoints) {
      rules.add("goto " + name("local", service) + ";");
    }
    return rules.toArray(String[]::new);
  }

  private String[] balancingRules(ServicePortInfo service, List<ServiceEndpoint> endpoints) {
    List<String> rules = new ArrayList<>();
    if (service.policy().affinitySeconds() > 0) {
      for (ServiceEndpoint endpoint : endpoints) {
        String set = name(AFFINITY, service, endpoint);
        rules.add(ip + " saddr @" + set + " goto " + name("endpoint", service, endpoint) + ";");
      }
    }
    if (endpoints.size() == 1) {
      rules.add("goto " + name("endpoint", service, endpoints.getFirst()) + ";");
    } else {
      rules.add(
          IntStream.range(0, endpoints.size())
              .mapToObj(i -> i + " : goto " + name("endpoint", service, endpoints.get(i)))
              .collect(
                  Collectors.joining(
                      ", ", "numgen random mod " + endpoints.size() + " vmap { ", " };")));
    }
    return rules.toArray(String[]::new);
  }

  private void addEndpoint(ServicePortInfo service, ServiceEndpoint endpoint) {
    List<String> rules = new ArrayList<>();
    rules.add(ip + " saddr " + endpoint.address() + " jump mark-it;");
    if (service.policy().affinitySeconds() > 0) {
      String set = name(AFFINITY, service, endpoint);
      sets.put(
          set,
          "type %s; flags dynamic,timeout; size %s; timeout %ss;"
              .formatted(
                  family.addressType(), MAX_AFFINITY_CLIENTS, service.policy().affinitySeconds()));
      rules.add("update @" + set + " { " + ip + " saddr };");
    }
    String target = IpAddresses.withPort(endpoint.address(), endpoint.port());
    rules.add("meta l4proto " + service.protocol().keyword() + " dnat to " + target + ";");
    put(name("endpoint", service, endpoint), rules.toArray(String[]::new));
  }

  private static String name(String kind, ServicePortInfo service) {
    return boundedName(kind, service.id(), "");
  }

  /** The timeout is part of an affinity set's definition, so it is also part of the name. */
  private static String name(String kind, ServicePortInfo service, ServiceEndpoint endpoint) {
    // nftables does not allow colons in names.
    String rest = "/" + endpoint.address().replace(':', '-') + "/" + endpoint.port();
    String timeout = kind.equals(AFFINITY) ? "/" + service.policy().affinitySeconds() : "";
    return boundedName(kind, service.id(), rest + timeout);
  }

  /** Returns a readable name within the nftables length limit, made unique by a hash. */
  private static String boundedName(String kind, String id, String rest) {
    String fullName = id + rest;
    String hash = Sha256.hex(fullName);
    String name = kind + "-" + hash.substring(0, HASH_DIGITS) + "-" + fullName;
    return name.length() <= MAX_NAME_LENGTH
        ? name
        : (kind + "-" + hash.substring(0, LONG_HASH_DIGITS) + "-" + fullName)
            .substring(0, MAX_NAME_LENGTH);
  }
}
