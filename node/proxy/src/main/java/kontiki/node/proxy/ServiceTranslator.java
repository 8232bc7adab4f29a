package kontiki.node.proxy;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.fabric8.kubernetes.api.model.ServiceSpec;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import kontiki.node.proxy.input.ProxySkippedObjectWarning;
import kontiki.node.proxy.rules.LoadBalancerInfo;
import kontiki.node.proxy.rules.ServicePlan;
import kontiki.node.proxy.rules.ServicePortInfo;
import kontiki.orchestrator.api.value.Cidr;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.objects.LabelSelectors;
import kontiki.orchestrator.objects.network.IpAddressParser;
import kontiki.orchestrator.objects.network.Protocol;
import kontiki.orchestrator.objects.network.UserText;
import org.jspecify.annotations.Nullable;

/**
 * Translates one Service and its slices into plans. Never throws: anything invalid or too large is
 * skipped and reported as a problem. Pure; each instance translates one Service.
 */
final class ServiceTranslator {
  /** The limit on ports times addresses in one IP family. A node port counts as an address. */
  static final int MAX_FRONTENDS = 5_000;

  /**
   * The limit on ports times addresses times endpoints. Further endpoints get no traffic from this
   * node.
   */
  static final int MAX_RULES = 50_000;

  /**
   * With source ranges or externalTrafficPolicy Local, each endpoint needs a chain and each port a
   * set, and the kernel's load time is quadratic in the number of sets. This cost is counted as
   * that many extra addresses.
   */
  private static final int CHAIN_WEIGHT = 25;

  /** The weight for session affinity, where each endpoint also needs a set. */
  private static final int AFFINITY_WEIGHT = 100;

  /** The limit on ports times source ranges. */
  static final int MAX_SOURCE_RANGES = 10_000;

  private static final String PROXY_NAME_LABEL = "service.kubernetes.io/service-proxy-name";
  private static final String SOURCE_RANGES =
      "service.beta.kubernetes.io/load-balancer-source-ranges";

  /** The API default of clientIP.timeoutSeconds. */
  private static final int DEFAULT_AFFINITY_SECONDS = 10_800;

  private static final int MAX_PORT = 65_535;

  private final Service service;
  private final ServiceSpec spec;
  private final List<ServicePlan> plans = new ArrayList<>();
  private final List<ProxySkippedObjectWarning> problems = new ArrayList<>();
  private long size;

  private ServiceTranslator(Service service) {
    this.service = service;
    this.spec = service.getSpec();
  }

  static TranslatedService translate(
      Service service, List<EndpointSlice> slices, NodeTopology topology) {
    try {
      ServiceTranslator translator = new ServiceTranslator(service);
      if (isServed(service)) {
        translator.addFamilies(slices, topology);
      }
      return new TranslatedService(
          service,
          List.copyOf(translator.plans),
          translator.size,
          List.copyOf(translator.problems));
    } catch (RuntimeException invalid) {
      return TranslatedService.rejected(service, String.valueOf(invalid.getMessage()));
    }
  }

  private static boolean isServed(Service service) {
    ServiceSpec spec = service.getSpec();
    return spec != null
        && !"ExternalName".equals(spec.getType())
        && spec.getClusterIP() != null
        && !spec.getClusterIP().isEmpty()
        && !"None".equals(spec.getClusterIP())
        && !LabelSelectors.labels(service).containsKey(PROXY_NAME_LABEL);
  }

  private void addFamilies(List<EndpointSlice> slices, NodeTopology topology) {
    List<String> clusterIps = list(spec.getClusterIPs());
    List<String> cluster =
        addresses("ClusterIP", clusterIps.isEmpty() ? List.of(spec.getClusterIP()) : clusterIps);
    List<String> external = addresses("externalIP", list(spec.getExternalIPs()));
    for (IpFamily family : IpFamily.values()) {
      if (!family.among(cluster).isEmpty()) {
        addPorts(
            family.among(cluster),
            family.among(external),
            balancer(family),
            new ServiceEndpoints(slices, family, topology, problems));
      }
    }
  }

  private void addPorts(
      List<String> cluster,
      List<String> external,
      LoadBalancerInfo balancer,
      ServiceEndpoints endpoints) {
    var ports = list(spec.getPorts());
    long addresses = (long) cluster.size() + external.size() + balancer.addresses().size();
    long frontends =
        ports.size() * addresses + ports.stream().filter(port -> nodePort(port) != 0).count();
    if (frontends > MAX_FRONTENDS) {
      throw new IllegalArgumentException(
          "its ports times its addresses are %d, and the limit is %d"
              .formatted(frontends, MAX_FRONTENDS));
    }
    long perEndpoint = frontends + (long) weight(balancer) * ports.size();
    int limit = (int) Math.max(MAX_RULES / Math.max(perEndpoint, 1), 1);
    if (endpoints.size() > limit) {
      problems.add(
          new ProxySkippedObjectWarning(
              service,
              "TooManyEndpoints",
              "each node uses only %d endpoints of each port, to stay within %d rules: remove ports or addresses"
                  .formatted(limit, MAX_RULES)));
    }
    size += frontends + perEndpoint * Math.min(endpoints.size(), limit);
    size += (long) ports.size() * balancer.sourceRanges().size();
    for (var port : ports) {
      Protocol protocol = Protocol.of(port.getProtocol());
      String name = Objects.requireNonNullElse(port.getName(), "");
      plans.add(
          ServicePlan.of(
              new ServicePortInfo(
                  Store.key(service) + "/" + protocol.keyword() + "/" + name,
                  protocol,
                  cluster,
                  external,
                  balancer,
                  port(port.getPort()),
                  nodePort(port),
                  new ServicePortInfo.TrafficPolicy(
                      "Local".equals(spec.getInternalTrafficPolicy()),
                      "Local".equals(spec.getExternalTrafficPolicy()),
                      affinitySeconds()),
                  endpoints.of(name, protocol, limit))));
    }
  }

  private int weight(LoadBalancerInfo balancer) {
    if (affinitySeconds() > 0) {
      return AFFINITY_WEIGHT;
    }
    boolean isLocal = "Local".equals(spec.getExternalTrafficPolicy());
    return isLocal || !balancer.sourceRanges().isEmpty() ? CHAIN_WEIGHT : 0;
  }

  private List<String> addresses(String field, List<String> texts) {
    List<String> addresses = new ArrayList<>();
    for (String text : texts) {
      IpAddressParser.parseUnicast(text)
          .ifPresentOrElse(
              addresses::add,
              () ->
                  problems.add(
                      ProxyExternalIpValidator.rejected(
                          service,
                          field + " " + UserText.quote(text),
                          "it is not a unicast IP address")));
    }
    return addresses;
  }

  private LoadBalancerInfo balancer(IpFamily family) {
    if (service.getStatus() == null || service.getStatus().getLoadBalancer() == null) {
      return LoadBalancerInfo.NONE;
    }
    List<String> texts =
        list(service.getStatus().getLoadBalancer().getIngress()).stream()
            .filter(ingress -> !"Proxy".equals(ingress.getIpMode()))
            .flatMap(ingress -> Stream.ofNullable(ingress.getIp()))
            .toList();
    List<String> addresses = family.among(addresses("load balancer address", texts));
    List<Cidr> sources;
    try {
      sources = sourceRanges();
    } catch (IllegalArgumentException invalid) {
      String message = "the load balancer accepts no client until its source ranges are fixed: ";
      problems.add(
          new ProxySkippedObjectWarning(
              service, "InvalidSourceRanges", message + invalid.getMessage()));
      return LoadBalancerInfo.NONE;
    }
    List<String> familyRanges =
        outermost(sources.stream().filter(one -> one.family() == family).toList());
    // If all source ranges are of the other IP family, no client of this family is allowed.
    return familyRanges.isEmpty() && !sources.isEmpty()
        ? LoadBalancerInfo.NONE
        : new LoadBalancerInfo(addresses, familyRanges);
  }

  /** Reads loadBalancerSourceRanges, falling back to the legacy annotation. */
  private List<Cidr> sourceRanges() {
    List<String> texts = list(spec.getLoadBalancerSourceRanges());
    String annotation = service.getMetadata().getAnnotations().getOrDefault(SOURCE_RANGES, "");
    if (texts.isEmpty() && !annotation.isBlank()) {
      texts = List.of(annotation.split(",", -1));
    }
    if ((long) texts.size() * list(spec.getPorts()).size() > MAX_SOURCE_RANGES) {
      throw new IllegalArgumentException(
          "its ports times its source ranges exceed the limit of " + MAX_SOURCE_RANGES);
    }
    return texts.stream().map(IpAddressParser::requireCidr).toList();
  }

  /** Drops CIDRs that are contained in another, because nft rejects overlaps in a set. */
  private static List<String> outermost(List<Cidr> ranges) {
    List<Cidr> kept = new ArrayList<>();
    Comparator<Cidr> order = Comparator.comparing(Cidr::first).thenComparing(Cidr::prefixLength);
    for (Cidr range : ranges.stream().sorted(order).toList()) {
      if (kept.isEmpty() || !kept.getLast().contains(range)) {
        kept.add(range);
      }
    }
    return kept.stream().map(Cidr::toString).toList();
  }

  private int affinitySeconds() {
    if (!"ClientIP".equals(spec.getSessionAffinity())) {
      return 0;
    }
    return spec.getSessionAffinityConfig() == null
            || spec.getSessionAffinityConfig().getClientIP() == null
            || spec.getSessionAffinityConfig().getClientIP().getTimeoutSeconds() == null
        ? DEFAULT_AFFINITY_SECONDS
        : spec.getSessionAffinityConfig().getClientIP().getTimeoutSeconds();
  }

  private static int nodePort(ServicePort port) {
    return port.getNodePort() == null || port.getNodePort() == 0 ? 0 : port(port.getNodePort());
  }

  /** Validates a port, or throws IllegalArgumentException if it is missing or out of range. */
  static int port(@Nullable Integer number) {
    if (number == null || number < 1 || number > MAX_PORT) {
      throw new IllegalArgumentException(number + " is not a port number");
    }
    return number;
  }

  static <T> List<T> list(@Nullable List<T> list) {
    return list == null ? List.of() : list;
  }
}
