package kontiki.node.proxy;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import kontiki.node.proxy.input.ProxySkippedObjectWarning;
import kontiki.node.proxy.input.ServiceProxyInputResult;
import kontiki.node.proxy.rules.ClusterCidrs;
import kontiki.node.proxy.rules.NodeRuleLimit;
import kontiki.node.proxy.rules.RejectedProxyRuleFinder;
import kontiki.node.proxy.rules.RulesRejectedException;
import kontiki.node.proxy.rules.ServicePlan;
import kontiki.node.proxy.rules.ServiceProxyModeBackend;
import kontiki.orchestrator.objects.network.ConflictAgeOrder;

/**
 * Computes one node's plans for all Services. Each Service is translated separately, and again only
 * when it or one of its slices changes. Not thread-safe.
 */
public final class ServicePlanner {
  /** The rule limit for all Services in one namespace. The oldest Services that fit are proxied. */
  static final int MAX_NAMESPACE_RULES = 200_000;

  /** The rule limit for the node. Above it, the largest namespaces get a lower limit. */
  static final int MAX_NODE_RULES = 1_000_000;

  private final NodeRuleLimit nodeLimit;
  private final List<ClusterCidrs> ranges;
  private NodeTopology topology;
  private PerServiceCache<TranslatedService> translations;
  private Set<String> poolAddresses = Set.of();

  /** The error of each Service whose rules nft or iptables has rejected. */
  private IdentityHashMap<TranslatedService, String> refused = new IdentityHashMap<>();

  /** Creates a planner for one node, given the cluster's CIDRs with one entry per IP family. */
  public ServicePlanner(String node, List<ClusterCidrs> ranges) {
    this(node, ranges, MAX_NODE_RULES);
  }

  ServicePlanner(String node, List<ClusterCidrs> ranges, int maxNodeRules) {
    this.nodeLimit = new NodeRuleLimit(maxNodeRules, InstantSource.system());
    this.ranges = List.copyOf(ranges);
    this.topology = new NodeTopology(node, "");
    this.translations = newCache(topology);
  }

  private static PerServiceCache<TranslatedService> newCache(NodeTopology node) {
    return new PerServiceCache<>(
        (service, slices) -> ServiceTranslator.translate(service, slices, node));
  }

  /** Sets the node's zone; an empty string means none. */
  public void setZone(String zone) {
    if (!zone.equals(topology.zone())) {
      topology = new NodeTopology(topology.node(), zone);
      translations = newCache(topology);
    }
  }

  /** Returns the plans and the problems found. Runs no commands. */
  public ServiceProxyInputResult<List<ServicePlan>> plans(
      Collection<Service> services, Collection<EndpointSlice> slices, Collection<Node> nodes) {
    List<TranslatedService> all = withinLimits(withoutRefused(translations.of(services, slices)));
    List<ProxySkippedObjectWarning> problems = new ArrayList<>();
    all.forEach(service -> problems.addAll(service.problems()));
    ProxyExternalIpValidator addresses = new ProxyExternalIpValidator(all, nodes, ranges, problems);
    poolAddresses = addresses.poolAddresses();
    return new ServiceProxyInputResult<>(plansOf(all).map(addresses::allowed).toList(), problems);
  }

  /** Computes and applies the plans. If the rules are rejected, skips the Services at fault. */
  public ServiceProxyInputResult<List<ServicePlan>> apply(
      Collection<Service> services,
      Collection<EndpointSlice> slices,
      Collection<Node> nodes,
      ServiceProxyModeBackend proxy)
      throws IOException {
    return nodeLimit.load(() -> load(services, slices, nodes, proxy));
  }

  private ServiceProxyInputResult<List<ServicePlan>> load(
      Collection<Service> services,
      Collection<EndpointSlice> slices,
      Collection<Node> nodes,
      ServiceProxyModeBackend proxy)
      throws IOException {
    ServiceProxyInputResult<List<ServicePlan>> planned = plans(services, slices, nodes);
    try {
      proxy.apply(planned.result());
    } catch (RulesRejectedException failure) {
      List<TranslatedService> all = withinLimits(withoutRefused(translations.of(services, slices)));
      refused.putAll(
          RejectedProxyRuleFinder.findRejected(
              all, subset -> proxy.check(plansOf(subset).toList()), failure));
      planned = plans(services, slices, nodes);
      proxy.apply(planned.result());
    }
    return planned;
  }

  /** Returns the IPs from the load balancer pool that the last plans accepted. */
  Set<String> poolAddresses() {
    return poolAddresses;
  }

  private static Stream<ServicePlan> plansOf(List<TranslatedService> services) {
    return services.stream().flatMap(service -> service.plans().stream());
  }

  private List<TranslatedService> withoutRefused(List<TranslatedService> services) {
    IdentityHashMap<TranslatedService, String> before = refused;
    refused = new IdentityHashMap<>();
    List<TranslatedService> all = new ArrayList<>(services.size());
    for (TranslatedService service : services) {
      String error = before.get(service);
      if (error == null) {
        all.add(service);
      } else {
        refused.put(service, error);
        all.add(TranslatedService.rejected(service.service(), "its rules were refused: " + error));
      }
    }
    return all;
  }

  private List<TranslatedService> withinLimits(List<TranslatedService> services) {
    List<TranslatedService> all =
        limitNamespaces(
            services,
            MAX_NAMESPACE_RULES,
            "with the older Services of this namespace it exceeds the limit of %d rules"
                .formatted(MAX_NAMESPACE_RULES));
    Map<String, Long> sizes = new HashMap<>();
    all.forEach(
        one -> sizes.merge(one.service().getMetadata().getNamespace(), one.size(), Long::sum));
    return limitNamespaces(
        all,
        nodeLimit.share(size(all), sizes.values()),
        "the node has too many Service rules, and this namespace is among the largest: remove"
            + " Services, ports or addresses");
  }

  private static long size(List<TranslatedService> services) {
    return services.stream().mapToLong(TranslatedService::size).sum();
  }

  /** Disables the newest Services of each namespace that exceeds the limit. */
  private static List<TranslatedService> limitNamespaces(
      List<TranslatedService> services, long limit, String reason) {
    if (size(services) <= limit) {
      return services;
    }
    Map<String, Long> used = new HashMap<>();
    List<TranslatedService> all = new ArrayList<>(services.size());
    for (TranslatedService service :
        services.stream()
            .sorted(Comparator.comparing(TranslatedService::service, ConflictAgeOrder.OLDEST_FIRST))
            .toList()) {
      String namespace = service.service().getMetadata().getNamespace();
      long total = used.getOrDefault(namespace, 0L) + service.size();
      if (total <= limit) {
        used.put(namespace, total);
        all.add(service);
      } else {
        all.add(TranslatedService.rejected(service.service(), reason));
      }
    }
    return all;
  }
}
