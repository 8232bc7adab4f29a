package kontiki.node.proxy.dns;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;
import kontiki.node.proxy.dns.DnsRecordData.Address;
import kontiki.node.proxy.dns.DnsRecordData.Cname;
import kontiki.node.proxy.dns.DnsRecordData.NameServer;
import kontiki.node.proxy.dns.DnsRecordData.Ptr;
import kontiki.node.proxy.dns.DnsRecordData.Soa;
import kontiki.node.proxy.dns.DnsRecordData.Srv;
import kontiki.node.proxy.dns.DnsRecordData.Text;
import kontiki.node.proxy.dns.DnsResponse.Code;
import kontiki.orchestrator.api.value.Cidr;
import kontiki.orchestrator.objects.ComposeMetadata;

/**
 * A snapshot of the cluster's DNS zone, following "Kubernetes DNS-Based Service Discovery" 1.1.0.
 * Immutable and pure: the same query always gets the same response.
 */
public final class ClusterDnsZone {

  static final String SCHEMA_VERSION = "1.1.0";

  /** The TTL of all records. It is short because a Service can change at any time. */
  static final int TTL_SECONDS = 5;

  /** The maximum number of CNAMEs followed for one query. */
  private static final int MAX_CNAME_CHAIN = 8;

  /** The most targets whose addresses go in the additional section. More would not fit. */
  private static final int MAX_ADDITIONAL_TARGETS = 32;

  /** The longest cluster domain under which every valid object name gives a valid DNS name. */
  private static final int MAX_DOMAIN_LENGTH = 58;

  /** The domain of imported Services (KEP-1645). */
  private static final DnsName CLUSTER_SET = DnsName.of("clusterset.local");

  /** A namespace's own Service comes before one that refers to another project. */
  private static final Comparator<ServiceDnsInfo> ALIAS_PRECEDENCE =
      Comparator.comparing((ServiceDnsInfo service) -> service.externalName().isPresent())
          .thenComparing(ServiceDnsInfo::created)
          .thenComparing(ServiceDnsInfo::name);

  /**
   * The configuration of the zone.
   *
   * @param domain such as {@code cluster.local}
   * @param server the address of the DNS server
   * @param ranges the cluster's CIDRs, whose reverse lookups are never forwarded
   */
  public record Config(DnsName domain, InetAddress server, List<Cidr> ranges) {
    public Config {
      domain = domain.toLowerCase();
      ranges = List.copyOf(ranges);
      if (domain.labels().isEmpty() || domain.toString().length() > MAX_DOMAIN_LENGTH) {
        throw new IllegalArgumentException(
            "the cluster domain must have 1 to " + MAX_DOMAIN_LENGTH + " bytes: " + domain);
      }
    }
  }

  private final Config config;
  private final ServiceDnsRecords serviceRecords;
  private final Optional<ClusterDnsZone> clusterSet;
  private final Map<String, Map<String, ServiceDnsInfo>> namespaces = new HashMap<>();

  /** The Services by ALIAS.NAMESPACE. */
  private final Map<String, ServiceDnsInfo> aliases = new HashMap<>();

  private final ReverseDnsIndex byAddress;

  public ClusterDnsZone(Config config, Collection<ServiceDnsInfo> services) {
    this.config = config;
    this.serviceRecords = new ServiceDnsRecords(config.domain());
    List<ServiceDnsInfo> imports =
        services.stream().flatMap(service -> service.imported().stream()).toList();
    this.clusterSet =
        imports.isEmpty()
            ? Optional.empty()
            : Optional.of(
                new ClusterDnsZone(new Config(CLUSTER_SET, config.server(), List.of()), imports));
    for (ServiceDnsInfo service : services) {
      namespaces
          .computeIfAbsent(service.namespace(), absent -> new HashMap<>())
          .put(service.name(), service);
      for (String alias : service.aliases()) {
        aliases.merge(
            alias + "." + service.namespace(), service, BinaryOperator.minBy(ALIAS_PRECEDENCE));
      }
    }
    byAddress = new ReverseDnsIndex(services);
  }

  /** Returns the response to a query of class IN, or empty if the name is outside the zone. */
  public Optional<DnsResponse> lookup(DnsName queryName, int type) {
    DnsName name = queryName.toLowerCase();
    if (zoneOf(name).isPresent()) {
      return Optional.of(resolve(queryName, type));
    }
    return ReverseDnsNames.address(name)
        .filter(address -> isClusterAddress(address) || !byAddress.owners(address).isEmpty())
        .map(address -> reverse(queryName, type, address));
  }

  /**
   * Like {@link #lookup(DnsName, int)}, but the entries of the settings come first, also for the
   * target of a CNAME that leaves the zone. A query is rewritten at most once.
   */
  public Optional<DnsResponse> lookup(DnsName queryName, int type, DnsSettings settings) {
    List<DnsRecord> chain = new ArrayList<>();
    boolean isRewritten = false;
    DnsName next = queryName;
    for (int steps = 0; steps <= MAX_CNAME_CHAIN; steps++) {
      DnsName name = next;
      Optional<DnsResponse> alias = isRewritten ? Optional.empty() : settings.rewrite(name);
      isRewritten |= alias.isPresent();
      DnsResponse step =
          alias.or(() -> settings.lookup(name, type)).or(() -> lookup(name, type)).orElse(null);
      if (step == null) {
        return chain.isEmpty()
            ? Optional.empty()
            : Optional.of(
                new DnsResponse(Code.NOERROR, chain, List.of(), List.of(), Optional.of(name)));
      }
      chain.addAll(step.answers());
      if (step.externalTarget().isEmpty() || type == DnsRecordData.CNAME) {
        return Optional.of(steps == 0 ? step : step.withAnswers(chain));
      }
      next = step.externalTarget().get();
    }
    return Optional.of(DnsResponse.of(Code.SERVFAIL));
  }

  /**
   * Other clusterset.local names are forwarded, so that imports affect only their own namespace.
   */
  private Optional<ClusterDnsZone> zoneOf(DnsName name) {
    return clusterSet
        .filter(zone -> zone.hasNamespaceOf(name))
        .or(() -> name.isIn(config.domain()) ? Optional.of(this) : Optional.empty());
  }

  private boolean hasNamespaceOf(DnsName name) {
    DnsName services = config.domain().child("svc");
    return name.isIn(services)
        && !name.equals(services)
        && namespaces.containsKey(name.relativeTo(services).getLast());
  }

  private boolean isClusterAddress(InetAddress address) {
    return config.ranges().stream().anyMatch(range -> range.contains(address));
  }

  private DnsResponse reverse(DnsName queryName, int type, InetAddress address) {
    List<DnsRecordData> pointers = pointers(address);
    List<DnsRecord> answers = matching(queryName, pointers, type);
    if (!answers.isEmpty()) {
      return new DnsResponse(Code.NOERROR, answers, List.of(), List.of(), Optional.empty());
    }
    Code code = pointers.isEmpty() ? Code.NXDOMAIN : Code.NOERROR;
    return negative(code, List.of(), ReverseDnsNames.zone(queryName.toLowerCase()));
  }

  /** Looks up a name and follows CNAMEs until the chain ends or leaves the zone. */
  private DnsResponse resolve(DnsName queryName, int type) {
    List<DnsRecord> answers = new ArrayList<>();
    DnsName owner = queryName;
    while (answers.size() <= MAX_CNAME_CHAIN) {
      DnsName name = owner.toLowerCase();
      ClusterDnsZone zone = zoneOf(name).orElse(null);
      if (zone == null) {
        return new DnsResponse(Code.NOERROR, answers, List.of(), List.of(), Optional.of(owner));
      }
      Optional<List<DnsRecordData>> data = zone.data(name.relativeTo(zone.config.domain()), type);
      List<DnsRecord> found = matching(owner, data.orElse(List.of()), type);
      answers.addAll(found);
      if (found.isEmpty()) {
        Code code = data.isEmpty() ? Code.NXDOMAIN : Code.NOERROR;
        return negative(code, answers, zone.config.domain());
      }
      if (type == DnsRecordData.ANY || !(found.getFirst().data() instanceof Cname alias)) {
        return new DnsResponse(
            Code.NOERROR, answers, List.of(), zone.additionalRecords(found), Optional.empty());
      }
      if (type == DnsRecordData.CNAME) {
        return new DnsResponse(Code.NOERROR, answers, List.of(), List.of(), Optional.empty());
      }
      owner = alias.target();
    }
    return DnsResponse.of(Code.SERVFAIL);
  }

  private static List<DnsRecord> matching(DnsName owner, List<DnsRecordData> data, int type) {
    return data.stream()
        .filter(one ->
            one.type() == type || one.type() == DnsRecordData.CNAME || type == DnsRecordData.ANY)
        .map(one -> new DnsRecord(owner, TTL_SECONDS, one))
        .toList();
  }

  private DnsResponse negative(Code code, List<DnsRecord> answers, DnsName zone) {
    DnsRecord soaRecord = new DnsRecord(zone, TTL_SECONDS, soa());
    return new DnsResponse(code, answers, List.of(soaRecord), List.of(), Optional.empty());
  }

  private DnsRecordData soa() {
    return new Soa(serverName(), config.domain().child("hostmaster"), TTL_SECONDS);
  }

  private DnsName serverName() {
    return config.domain().child("ns", "dns");
  }

  /** Returns the addresses of the SRV and NS targets. */
  private List<DnsRecord> additionalRecords(List<DnsRecord> records) {
    return records.stream()
        .flatMap(record ->
            switch (record.data()) {
              case Srv srv -> Stream.of(srv.target());
              case NameServer server -> Stream.of(server.target());
              case Address _, Cname _, Ptr _, Text _, Soa _ -> Stream.<DnsName>empty();
            })
        .distinct()
        .limit(MAX_ADDITIONAL_TARGETS)
        .flatMap(target ->
            data(target.relativeTo(config.domain()), DnsRecordData.A).stream()
                .flatMap(List::stream)
                .filter(Address.class::isInstance)
                .map(address -> new DnsRecord(target, TTL_SECONDS, address)))
        .toList();
  }

  /**
   * Returns all records of a name in the cluster domain: empty if the name does not exist, and an
   * empty list if it has only subdomains (RFC 8020). The SRV records of a Service's own name are
   * returned only for SRV queries.
   */
  private Optional<List<DnsRecordData>> data(List<String> labels, int type) {
    if (labels.isEmpty()) {
      return Optional.of(List.of(soa(), new NameServer(serverName())));
    }
    List<String> rest = labels.subList(0, labels.size() - 1);
    return switch (labels.getLast()) {
      case "svc" -> lookupService(rest, type);
      case ComposeMetadata.ALIAS_SUBDOMAIN -> lookupAlias(rest, type);
      case "pod" -> lookupPod(rest);
      case "dns-version" -> leafRecord(rest, new Text(SCHEMA_VERSION));
      case "dns" ->
          rest.isEmpty()
              ? Optional.of(List.of())
              : leafRecord(rest.subList(1, rest.size()), new Address(config.server()))
                  .filter(found -> rest.getFirst().equals("ns"));
      default -> Optional.empty();
    };
  }

  private static Optional<List<DnsRecordData>> leafRecord(List<String> below, DnsRecordData data) {
    return below.isEmpty() ? Optional.of(List.of(data)) : Optional.empty();
  }

  /**
   * Resolves any IP in any namespace, as the specification allows. Verifying pods would require
   * every node to cache all of them.
   */
  private static Optional<List<DnsRecordData>> lookupPod(List<String> labels) {
    return switch (labels.size()) {
      case 0, 1 -> Optional.of(List.of());
      case 2 -> DashedIpLabels.address(labels.getFirst()).map(found -> List.of(new Address(found)));
      default -> Optional.empty();
    };
  }

  private Optional<List<DnsRecordData>> lookupService(List<String> labels, int type) {
    if (labels.isEmpty()) {
      return Optional.of(List.of());
    }
    Map<String, ServiceDnsInfo> namespace = namespaces.get(labels.getLast());
    if (namespace == null) {
      return Optional.empty();
    }
    if (labels.size() == 1) {
      return Optional.of(List.of());
    }
    ServiceDnsInfo service = namespace.get(labels.get(labels.size() - 2));
    if (service == null) {
      return Optional.empty();
    }
    List<String> below = labels.subList(0, labels.size() - 2);
    return serviceRecords.lookup(service, below, type);
  }

  /**
   * The parent of an alias does not exist, although RFC 8020 says otherwise, because an empty
   * response would keep musl from trying the next search domain.
   */
  private Optional<List<DnsRecordData>> lookupAlias(List<String> labels, int type) {
    return Optional.ofNullable(aliases.get(String.join(".", labels)))
        .flatMap(service -> serviceRecords.lookup(service, List.of(), type));
  }

  /** Returns PTR records: the Service name for a ClusterIP, or one per Service for an endpoint. */
  private List<DnsRecordData> pointers(InetAddress address) {
    List<ServiceDnsInfo> owners = byAddress.owners(address);
    List<DnsRecordData> clusterIpRecords =
        owners.stream()
            .filter(service -> service.addresses().contains(address))
            .<DnsRecordData>map(service -> new Ptr(serviceRecords.nameOf(service)))
            .distinct()
            .toList();
    return clusterIpRecords.isEmpty()
        ? owners.stream()
            .flatMap(service ->
                service.hosts().stream()
                    .filter(host -> host.address().equals(address))
                    .map(host -> serviceRecords.nameOf(service, host)))
            .distinct()
            .<DnsRecordData>map(Ptr::new)
            .toList()
        : clusterIpRecords;
  }
}
