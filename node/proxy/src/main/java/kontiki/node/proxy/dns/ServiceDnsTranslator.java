package kontiki.node.proxy.dns;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceSpec;
import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import kontiki.node.proxy.dns.ServiceDnsInfo.Host;
import kontiki.node.proxy.dns.ServiceDnsInfo.Port;
import kontiki.node.proxy.input.ProxySkippedObjectWarning;
import kontiki.node.proxy.input.ServiceProxyInputResult;
import kontiki.orchestrator.api.value.Names;
import kontiki.orchestrator.objects.ComposeMetadata;
import kontiki.orchestrator.objects.LabelSelectors;
import kontiki.orchestrator.objects.network.ConflictAgeOrder;
import org.jspecify.annotations.Nullable;

/**
 * Translates Services and EndpointSlices into the input of the DNS zone. Pure; never modifies an
 * object. Values that are invalid in DNS are skipped, so one object never affects the records of
 * another.
 */
public final class ServiceDnsTranslator {

  private static final Pattern HOSTNAME = Pattern.compile("[A-Za-z0-9-]{1,63}");
  private static final Pattern EXTERNAL_NAME = Pattern.compile("[A-Za-z0-9_.-]+");

  private static final String IMPORT_NAME = "multicluster.kubernetes.io/service-name";
  private static final String SOURCE_CLUSTER = "multicluster.kubernetes.io/source-cluster";
  private static final String MANAGED_BY = "endpointslice.kubernetes.io/managed-by";
  private static final String SLICE_CONTROLLER = "endpointslice-controller.k8s.io";

  /** The maximum number of endpoints per Service that get DNS records. */
  static final int MAX_HOSTS = 10_000;

  /** The maximum number of ports per EndpointSlice that get SRV records. */
  static final int MAX_SLICE_PORTS = 100;

  private ServiceDnsTranslator() {}

  /** Translates one Service with its slices. The result is empty if that fails. */
  public static ServiceProxyInputResult<Optional<ServiceDnsInfo>> translate(
      Service service, List<EndpointSlice> slices) {
    List<ProxySkippedObjectWarning> problems = new ArrayList<>();
    try {
      Optional<ServiceDnsInfo> names =
          Optional.ofNullable(service.getSpec()).map(_ -> names(service, slices, problems));
      return new ServiceProxyInputResult<>(names, problems);
    } catch (RuntimeException invalid) {
      ProxySkippedObjectWarning problem =
          problem(service, "it has no DNS records: " + invalid.getMessage());
      return new ServiceProxyInputResult<>(Optional.empty(), List.of(problem));
    }
  }

  private static ProxySkippedObjectWarning problem(Service service, String message) {
    return new ProxySkippedObjectWarning(service, "DNSRecordsSkipped", message);
  }

  private static ServiceDnsInfo names(
      Service service, List<EndpointSlice> slices, List<ProxySkippedObjectWarning> problems) {
    ServiceSpec spec = service.getSpec();
    String namespace = service.getMetadata().getNamespace();
    String name = service.getMetadata().getName();
    if ("ExternalName".equals(spec.getType())) {
      Optional<DnsName> target =
          Optional.ofNullable(spec.getExternalName())
              .filter(EXTERNAL_NAME.asMatchPredicate())
              .flatMap(text -> tryParse(text, DnsName::of));
      if (target.isEmpty()) {
        problems.add(
            problem(
                service,
                "externalName is not a DNS name: use labels of 1 to 63 letters, digits or"
                    + " hyphens"));
      }
      return new ServiceDnsInfo(
          namespace,
          name,
          List.of(),
          target,
          List.of(),
          List.of(),
          "",
          Optional.empty(),
          aliases(service, problems));
    }
    List<Port> ports =
        list(spec.getPorts()).stream()
            .map(port -> port(port.getName(), port.getProtocol(), port.getPort()))
            .toList();
    boolean publishAll = Boolean.TRUE.equals(spec.getPublishNotReadyAddresses());
    List<Host> hosts =
        slices.stream().flatMap(slice -> hosts(slice, publishAll)).limit(MAX_HOSTS + 1L).toList();
    if (hosts.size() > MAX_HOSTS) {
      problems.add(problem(service, "only " + MAX_HOSTS + " endpoints of a Service get records"));
      hosts = hosts.subList(0, MAX_HOSTS);
    }
    List<InetAddress> addresses = clusterAddresses(spec);
    if (addresses.isEmpty()
        && slices.stream().anyMatch(slice -> list(slice.getPorts()).size() > MAX_SLICE_PORTS)) {
      problems.add(
          problem(
              service,
              "only the first %s ports of a headless Service get SRV records"
                  .formatted(MAX_SLICE_PORTS)));
    }
    Optional<ServiceDnsInfo> imported =
        dnsLabel(service, IMPORT_NAME)
            .map(importName ->
                new ServiceDnsInfo(
                    namespace,
                    importName,
                    addresses,
                    Optional.empty(),
                    ports,
                    addresses.isEmpty() ? importedHosts(slices) : List.of()));
    return new ServiceDnsInfo(
        namespace,
        name,
        addresses,
        Optional.empty(),
        ports,
        hosts,
        ConflictAgeOrder.created(service),
        imported,
        aliases(service, problems));
  }

  private static List<String> aliases(Service service, List<ProxySkippedObjectWarning> problems) {
    Map<String, String> annotations = service.getMetadata().getAnnotations();
    String text = annotations == null ? null : annotations.get(ComposeMetadata.ALIASES);
    if (text == null) {
      return List.of();
    }
    List<String> all = List.of(text.split(",", ComposeMetadata.MAX_ALIASES + 1));
    List<String> valid =
        all.stream().limit(ComposeMetadata.MAX_ALIASES).filter(ComposeMetadata::isAlias).toList();
    if (valid.size() < all.size()) {
      problems.add(
          problem(
              service,
              "some names in %s have no records: list at most %d lowercase DNS names, separated by commas"
                  .formatted(ComposeMetadata.ALIASES, ComposeMetadata.MAX_ALIASES)));
    }
    return valid;
  }

  /** Names each endpoint HOST.CLUSTER, because hostnames are unique only within a cluster. */
  private static List<Host> importedHosts(List<EndpointSlice> slices) {
    return slices.stream()
        .flatMap(slice -> {
          String suffix = dnsLabel(slice, SOURCE_CLUSTER).map(cluster -> "." + cluster).orElse("");
          return hosts(slice, false)
              .map(host -> new Host(host.hostname() + suffix, host.address(), host.ports(), false));
        })
        .limit(MAX_HOSTS)
        .toList();
  }

  /** Returns the value of an object's label if it is a valid DNS label. */
  private static Optional<String> dnsLabel(HasMetadata object, String key) {
    return Optional.ofNullable(LabelSelectors.labels(object).get(key))
        .filter(value -> Names.dnsLabel(value).isEmpty());
  }

  private static <T> List<T> list(@Nullable List<T> list) {
    return list == null ? List.of() : list;
  }

  private static Port port(@Nullable String name, @Nullable String protocol, int number) {
    return new Port(
        Objects.requireNonNullElse(name, "").toLowerCase(Locale.ROOT),
        Objects.requireNonNullElse(protocol, "TCP").toLowerCase(Locale.ROOT),
        number);
  }

  private static List<InetAddress> clusterAddresses(ServiceSpec spec) {
    List<String> all = list(spec.getClusterIPs());
    Stream<String> texts = all.isEmpty() ? Stream.ofNullable(spec.getClusterIP()) : all.stream();
    return texts
        .filter(text -> !text.isEmpty() && !text.equals("None"))
        .flatMap(text -> tryParse(text, InetAddress::ofLiteral).stream())
        .toList();
  }

  private static <T> Optional<T> tryParse(String text, Function<String, T> parser) {
    try {
      return Optional.of(parser.apply(text));
    } catch (IllegalArgumentException invalid) {
      return Optional.empty();
    }
  }

  private static Stream<Host> hosts(EndpointSlice slice, boolean publishAll) {
    List<Port> ports =
        list(slice.getPorts()).stream()
            .filter(port -> port.getPort() != null && Names.portNumber(port.getPort()).isEmpty())
            .limit(MAX_SLICE_PORTS)
            .map(port -> port(port.getName(), port.getProtocol(), port.getPort()))
            .toList();
    boolean isPodSlice = SLICE_CONTROLLER.equals(LabelSelectors.labels(slice).get(MANAGED_BY));
    return list(slice.getEndpoints()).stream()
        .filter(endpoint -> publishAll || isReady(endpoint))
        .flatMap(endpoint ->
            list(endpoint.getAddresses()).stream()
                .limit(1)
                .flatMap(text -> tryParse(text, InetAddress::ofLiteral).stream())
                .map(address -> new Host(hostname(endpoint, address), address, ports, isPodSlice)));
  }

  /** An absent condition means ready, as in discovery.k8s.io/v1. */
  private static boolean isReady(Endpoint endpoint) {
    return endpoint.getConditions() == null
        || !Boolean.FALSE.equals(endpoint.getConditions().getReady());
  }

  private static String hostname(Endpoint endpoint, InetAddress address) {
    String declared = endpoint.getHostname();
    return declared == null || !HOSTNAME.matcher(declared).matches()
        ? DashedIpLabels.label(address)
        : declared.toLowerCase(Locale.ROOT);
  }
}
