package kontiki.node.proxy.rules;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import kontiki.node.proxy.rules.NftRuleSet.Chain;
import kontiki.node.proxy.rules.ServicePlan.DenyAction;
import kontiki.node.proxy.rules.ServicePlan.EntryChain;
import kontiki.node.proxy.rules.ServicePlan.Frontend;
import kontiki.orchestrator.api.value.Cidr;
import kontiki.orchestrator.objects.network.IpAddressParser;

/** Computes the map elements, chains and sets that one Service adds to the nftables table. Pure. */
final class ServiceNftEntries {
  /** A larger Service gets its own chain, because thousands of shared maps would slow nft down. */
  private static final int MAX_SHARED_ENDPOINTS = 64;

  /** An element of a map of {@link NftBaseRules}. */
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

  private final ClusterCidrs cidrs;
  private final Cidr serviceCidr;

  ServiceNftEntries(ClusterCidrs cidrs) {
    this.cidrs = cidrs;
    this.serviceCidr = IpAddressParser.requireCidr(cidrs.services());
  }

  Entries of(ServicePlan plan) {
    String protocol = plan.service().protocol().keyword();
    List<Element> elements = new ArrayList<>();
    List<String> hairpins = new ArrayList<>();
    List<String> picks = new ArrayList<>();
    ServiceChains chains = new ServiceChains(cidrs.cluster());
    boolean needsChains = false;
    for (Frontend frontend : plan.frontends()) {
      boolean isAddress = frontend.address().isPresent();
      String key =
          (isAddress ? frontend.address().get() + " . " : "") + protocol + " . " + frontend.port();
      String suffix = isAddress ? "services" : "nodeports";
      if (frontend.entryChain().isPresent()) {
        EntryChain entryChain = frontend.entryChain().get();
        if (isSimple(plan, frontend, entryChain)) {
          List<ServiceEndpoint> endpoints =
              entryChain == EntryChain.INTERNAL ? plan.internal() : plan.cluster();
          String target;
          if (endpoints.size() > MAX_SHARED_ENDPOINTS) {
            target = chains.addLarge(entryChain, plan.service(), endpoints);
          } else {
            String prefix = isAddress ? NftBaseRules.BY_ADDRESS : NftBaseRules.BY_PORT;
            target = NftBaseRules.pick(prefix, endpoints.size());
            picks.add(target);
            for (int i = 0; i < endpoints.size(); i++) {
              ServiceEndpoint one = endpoints.get(i);
              elements.add(new Element(prefix + i, key, one.address() + " . " + one.port()));
            }
          }
          elements.add(new Element(NftBaseRules.BALANCED + suffix, key, "goto " + target));
          // A pod's connection to itself passes only the rules of its own node.
          endpoints.stream()
              .filter(one -> one.location() != ServiceEndpoint.Location.OTHER_NODE)
              .forEach(one -> hairpins.add(one.address() + " . " + one.address()));
          if (entryChain == EntryChain.EXTERNAL) {
            elements.add(new Element("masqueraded-" + suffix, key, "jump mark-it"));
          }
        } else {
          needsChains = true;
          elements.add(new Element(suffix, key, "goto " + chains.name(entryChain, plan.service())));
        }
      }
      if (frontend.denyAction().isPresent()) {
        String verdict = frontend.denyAction().get() == DenyAction.DROP ? "drop" : "goto reject-it";
        elements.add(new Element("refused-" + suffix, key, verdict));
      }
    }
    plan.relayedPodIps().forEach(pod -> hairpins.add(pod + " . " + pod));
    if (needsChains) {
      chains.add(plan);
    }
    return new Entries(elements, hairpins, picks, chains.chains(), chains.sets());
  }

  /** Returns whether a random selection is all that is needed to find the endpoint. */
  private boolean isSimple(ServicePlan plan, Frontend frontend, EntryChain entryChain) {
    if (plan.service().policy().affinitySeconds() > 0) {
      return false;
    }
    return switch (entryChain) {
      case INTERNAL -> frontend.address().filter(serviceCidr::contains).isPresent();
      case EXTERNAL -> !plan.service().policy().externalLocal();
      case FIREWALL -> false;
    };
  }
}
