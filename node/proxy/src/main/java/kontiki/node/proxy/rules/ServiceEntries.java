package kontiki.node.proxy.rules;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import kontiki.node.proxy.input.Cidr;
import kontiki.node.proxy.rules.RuleSet.Chain;
import kontiki.node.proxy.rules.ServicePlan.Door;
import kontiki.node.proxy.rules.ServicePlan.Entrance;
import kontiki.node.proxy.rules.ServicePlan.Refusal;

/** Computes the map elements, chains and sets that one Service adds to the nftables table. Pure. */
final class ServiceEntries {
  /** A larger Service gets its own chain, because thousands of shared maps would slow nft down. */
  private static final int SHARED_ENDPOINTS_LIMIT = 64;

  /** An element of a map of {@link ServiceFrame}. */
  record Element(String map, String key, String value) {}

  /**
   * The entries of one Service.
   *
   * @param hairpins the address pairs of endpoints that may connect to themselves; other Services
   *     may share them
   * @param picks the shared chains that select its endpoint
   */
  record Entries(
      List<Element> elements,
      List<String> hairpins,
      List<String> picks,
      SortedMap<String, Chain> chains,
      SortedMap<String, String> sets) {}

  private final Ranges ranges;
  private final Cidr serviceRange;

  ServiceEntries(Ranges ranges) {
    this.ranges = ranges;
    this.serviceRange = Cidr.of(ranges.services());
  }

  Entries of(ServicePlan plan) {
    String protocol = plan.service().protocol().word();
    List<Element> elements = new ArrayList<>();
    List<String> hairpins = new ArrayList<>();
    List<String> picks = new ArrayList<>();
    ServiceChains chains = new ServiceChains(ranges.cluster());
    boolean needsChains = false;
    for (Entrance entrance : plan.entrances()) {
      boolean isAddress = entrance.address().isPresent();
      String key =
          (isAddress ? entrance.address().get() + " . " : "") + protocol + " . " + entrance.port();
      String suffix = isAddress ? "services" : "nodeports";
      if (entrance.door().isPresent()) {
        Door door = entrance.door().get();
        if (isSimple(plan, entrance, door)) {
          List<Endpoint> endpoints = door == Door.INTERNAL ? plan.internal() : plan.cluster();
          String target;
          if (endpoints.size() > SHARED_ENDPOINTS_LIMIT) {
            target = chains.addLarge(door, plan.service(), endpoints);
          } else {
            String prefix = isAddress ? ServiceFrame.BY_ADDRESS : ServiceFrame.BY_PORT;
            target = ServiceFrame.pick(prefix, endpoints.size());
            picks.add(target);
            for (int i = 0; i < endpoints.size(); i++) {
              Endpoint one = endpoints.get(i);
              elements.add(new Element(prefix + i, key, one.address() + " . " + one.port()));
            }
          }
          elements.add(new Element(ServiceFrame.BALANCED + suffix, key, "goto " + target));
          endpoints.forEach(one -> hairpins.add(one.address() + " . " + one.address()));
          if (door == Door.EXTERNAL) {
            elements.add(new Element("masqueraded-" + suffix, key, "jump mark-it"));
          }
        } else {
          needsChains = true;
          elements.add(new Element(suffix, key, "goto " + chains.name(door, plan.service())));
        }
      }
      if (entrance.refusal().isPresent()) {
        String verdict = entrance.refusal().get() == Refusal.DROP ? "drop" : "goto reject-it";
        elements.add(new Element("refused-" + suffix, key, verdict));
      }
    }
    plan.beyond().forEach(pod -> hairpins.add(pod + " . " + pod));
    if (needsChains) {
      chains.add(plan);
    }
    return new Entries(elements, hairpins, picks, chains.chains(), chains.sets());
  }

  /** Returns whether a random selection is all that is needed to find the endpoint. */
  private boolean isSimple(ServicePlan plan, Entrance entrance, Door door) {
    if (plan.service().affinitySeconds() > 0) {
      return false;
    }
    return switch (door) {
      case INTERNAL -> entrance.address().filter(serviceRange::contains).isPresent();
      case EXTERNAL -> !plan.service().externalLocal();
      case GUARDED -> false;
    };
  }
}
