package kontiki.node.proxy.dns;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import kontiki.node.proxy.dns.Answer.Code;
import kontiki.node.proxy.dns.DnsData.Address;
import kontiki.node.proxy.dns.DnsData.Alias;
import kontiki.node.proxy.dns.DnsData.Authority;
import kontiki.node.proxy.dns.DnsData.Location;
import kontiki.node.proxy.dns.DnsData.NameServer;
import kontiki.node.proxy.dns.DnsData.Pointer;
import kontiki.node.proxy.dns.DnsData.Text;
import kontiki.node.proxy.dns.ServiceNames.Host;
import kontiki.node.proxy.dns.ServiceNames.Port;

/**
 * A snapshot of the cluster's DNS zone, following "Kubernetes DNS-Based Service Discovery" 1.1.0.
 * Immutable and pure: the same query always gets the same response.
 */
public final class Zone {

  static final String SCHEMA_VERSION = "1.1.0";

  /** The TTL of all records. It is short because a Service can change at any time. */
  static final int SECONDS = 5;

  /** The maximum number of CNAMEs followed for one query. */
  private static final int ALIASES_LIMIT = 8;

  /**
   * The maximum number of targets whose addresses go in the additional section. More would not fit.
   */
  private static final int TARGETS_LIMIT = 32;

  /**
   * The longest cluster domain under which every valid object name still gives a valid DNS name.
   */
  private static final int DOMAIN_LIMIT = 58;

  private static final int WEIGHT = 100;

  /** The maximum number of SRV records for a Service's own name. No DNS message can hold more. */
  private static final int MAX_RECORDS = 4096;

  /** The maximum number of Services that give one address a PTR record. */
  private static final int MAX_REVERSE_SERVICES = 32;

  /** The SRV data of an endpoint without ports. */
  private static final List<Port> NO_PORTS = List.of(new Port("", "", 0));

  private static final Comparator<ServiceNames> OLDEST_FIRST =
      Comparator.comparing(ServiceNames::created).thenComparing(ServiceNames::namespace);

  /**
   * The configuration of the zone.
   *
   * @param domain such as {@code cluster.local}
   * @param server the address of the DNS server
   * @param ranges the cluster's CIDRs, whose reverse lookups are never forwarded
   */
  public record Place(DnsName domain, InetAddress server, List<AddressRange> ranges) {
    public Place {
      domain = domain.lower();
      ranges = List.copyOf(ranges);
      if (domain.labels().isEmpty() || domain.toString().length() > DOMAIN_LIMIT) {
        throw new IllegalArgumentException(
            "the cluster domain must have 1 to " + DOMAIN_LIMIT + " bytes: " + domain);
      }
    }
  }

  private final Place place;
  private final Map<String, Map<String, ServiceNames>> namespaces = new HashMap<>();
  private final Map<InetAddress, List<ServiceNames>> byAddress = new HashMap<>();

  public Zone(Place place, Collection<ServiceNames> services) {
    this.place = place;
    for (ServiceNames service : services) {
      namespaces
          .computeIfAbsent(service.namespace(), absent -> new HashMap<>())
          .put(service.name(), service);
    }
    List<ServiceNames> byAge = services.stream().sorted(OLDEST_FIRST).toList();
    byAge.forEach(service -> service.addresses().forEach(address -> claim(address, service)));
    for (boolean isPod : List.of(true, false)) {
      for (ServiceNames service : byAge) {
        service.hosts().stream()
            .filter(host -> host.isPod() == isPod)
            .map(Host::address)
            .distinct()
            .forEach(address -> claim(address, service));
      }
    }
  }

  /**
   * The PTR records of an address come from the first namespace to claim it. ClusterIPs take
   * precedence over pods, and pods over manually listed endpoints.
   */
  private void claim(InetAddress address, ServiceNames service) {
    List<ServiceNames> owners = byAddress.computeIfAbsent(address, absent -> new ArrayList<>(1));
    if (owners.isEmpty()
        || owners.size() < MAX_REVERSE_SERVICES
            && owners.getFirst().namespace().equals(service.namespace())) {
      owners.add(service);
    }
  }

  /** Returns the response to a query of class IN, or empty if the name is outside the zone. */
  public Optional<Answer> answer(DnsName asked, int type) {
    DnsName name = asked.lower();
    if (name.isIn(place.domain())) {
      return Optional.of(follow(asked, type));
    }
    return ReverseNames.address(name)
        .filter(address -> byAddress.containsKey(address) || isOwn(address))
        .map(address -> reverse(asked, type, address));
  }

  private boolean isOwn(InetAddress address) {
    return place.ranges().stream().anyMatch(range -> range.contains(address));
  }

  private Answer reverse(DnsName asked, int type, InetAddress address) {
    List<DnsData> pointers = pointers(address);
    List<DnsRecord> answers = matching(asked, pointers, type);
    if (!answers.isEmpty()) {
      return new Answer(Code.NOERROR, answers, List.of(), List.of(), Optional.empty());
    }
    Code code = pointers.isEmpty() ? Code.NXDOMAIN : Code.NOERROR;
    return negative(code, List.of(), ReverseNames.zone(asked.lower()));
  }

  /** Looks up a name and follows CNAMEs until the chain ends or leaves the zone. */
  private Answer follow(DnsName asked, int type) {
    List<DnsRecord> answers = new ArrayList<>();
    DnsName owner = asked;
    while (answers.size() <= ALIASES_LIMIT) {
      DnsName name = owner.lower();
      if (!name.isIn(place.domain())) {
        return new Answer(Code.NOERROR, answers, List.of(), List.of(), Optional.of(owner));
      }
      Optional<List<DnsData>> data = data(name.below(place.domain()), type);
      List<DnsRecord> found = matching(owner, data.orElse(List.of()), type);
      answers.addAll(found);
      if (found.isEmpty()) {
        Code code = data.isEmpty() ? Code.NXDOMAIN : Code.NOERROR;
        return negative(code, answers, place.domain());
      }
      if (type == DnsData.ANY || !(found.getFirst().data() instanceof Alias alias)) {
        return new Answer(Code.NOERROR, answers, List.of(), targets(found), Optional.empty());
      }
      if (type == DnsData.CNAME) {
        return new Answer(Code.NOERROR, answers, List.of(), List.of(), Optional.empty());
      }
      owner = alias.target();
    }
    return Answer.of(Code.SERVFAIL);
  }

  private static List<DnsRecord> matching(DnsName owner, List<DnsData> data, int type) {
    return data.stream()
        .filter(one -> one.type() == type || one.type() == DnsData.CNAME || type == DnsData.ANY)
        .map(one -> new DnsRecord(owner, SECONDS, one))
        .toList();
  }

  private Answer negative(Code code, List<DnsRecord> answers, DnsName zone) {
    DnsRecord start = new DnsRecord(zone, SECONDS, authority());
    return new Answer(code, answers, List.of(start), List.of(), Optional.empty());
  }

  private DnsData authority() {
    return new Authority(serverName(), place.domain().child("hostmaster"), SECONDS);
  }

  private DnsName serverName() {
    return place.domain().child("ns", "dns");
  }

  /** Returns the addresses of the SRV and NS targets. */
  private List<DnsRecord> targets(List<DnsRecord> records) {
    return records.stream()
        .flatMap(record ->
            switch (record.data()) {
              case Location location -> Stream.of(location.target());
              case NameServer server -> Stream.of(server.target());
              case Address _, Alias _, Pointer _, Text _, Authority _ -> Stream.<DnsName>empty();
            })
        .distinct()
        .limit(TARGETS_LIMIT)
        .flatMap(target ->
            data(target.below(place.domain()), DnsData.A).stream()
                .flatMap(List::stream)
                .filter(Address.class::isInstance)
                .map(address -> new DnsRecord(target, SECONDS, address)))
        .toList();
  }

  /**
   * Returns all records of a name in the cluster domain: empty if the name does not exist, and an
   * empty list if it has only subdomains (RFC 8020). The SRV records of a Service's own name are
   * returned only for SRV queries.
   */
  private Optional<List<DnsData>> data(List<String> labels, int type) {
    if (labels.isEmpty()) {
      return Optional.of(List.of(authority(), new NameServer(serverName())));
    }
    List<String> rest = labels.subList(0, labels.size() - 1);
    return switch (labels.getLast()) {
      case "svc" -> inServices(rest, type);
      case "pod" -> inPods(rest);
      case "dns-version" -> only(rest, new Text(SCHEMA_VERSION));
      case "dns" ->
          rest.isEmpty()
              ? Optional.of(List.of())
              : only(rest.subList(1, rest.size()), new Address(place.server()))
                  .filter(found -> rest.getFirst().equals("ns"));
      default -> Optional.empty();
    };
  }

  private static Optional<List<DnsData>> only(List<String> below, DnsData data) {
    return below.isEmpty() ? Optional.of(List.of(data)) : Optional.empty();
  }

  /**
   * Resolves any IP in any namespace, as the specification allows. Verifying pods would require
   * every node to cache all of them.
   */
  private static Optional<List<DnsData>> inPods(List<String> labels) {
    return switch (labels.size()) {
      case 0, 1 -> Optional.of(List.of());
      case 2 -> AddressNames.address(labels.getFirst()).map(found -> List.of(new Address(found)));
      default -> Optional.empty();
    };
  }

  private Optional<List<DnsData>> inServices(List<String> labels, int type) {
    if (labels.isEmpty()) {
      return Optional.of(List.of());
    }
    Map<String, ServiceNames> namespace = namespaces.get(labels.getLast());
    if (namespace == null) {
      return Optional.empty();
    }
    if (labels.size() == 1) {
      return Optional.of(List.of());
    }
    ServiceNames service = namespace.get(labels.get(labels.size() - 2));
    if (service == null) {
      return Optional.empty();
    }
    List<String> below = labels.subList(0, labels.size() - 2);
    return switch (below.size()) {
      case 0 ->
          type == DnsData.SRV && service.alias().isEmpty()
              ? atService(service).map(_ -> allLocations(service))
              : atService(service);
      case 1 -> belowService(service, below.getFirst());
      case 2 -> atPort(service, below.getFirst(), below.getLast());
      default -> Optional.empty();
    };
  }

  private static Optional<List<DnsData>> atService(ServiceNames service) {
    if (service.alias().isPresent()) {
      return Optional.of(List.of(new Alias(service.alias().get())));
    }
    Stream<InetAddress> addresses =
        service.isHeadless()
            ? service.hosts().stream().map(Host::address).distinct()
            : service.addresses().stream();
    return existing(addresses.map(Address::new));
  }

  /**
   * Returns SRV records for every port, named or not, of the Service or of each endpoint of a
   * headless Service.
   */
  private List<DnsData> allLocations(ServiceNames service) {
    Stream<DnsData> all =
        service.isHeadless()
            ? service.hosts().stream()
                .flatMap(host -> locations(host.ports(), nameOf(service).child(host.hostname())))
            : locations(service.ports(), nameOf(service));
    return all.distinct().limit(MAX_RECORDS).toList();
  }

  private static Stream<DnsData> locations(List<Port> ports, DnsName target) {
    return (ports.isEmpty() ? NO_PORTS : ports)
        .stream().map(port -> new Location(0, WEIGHT, port.number(), target));
  }

  /** Returns the records, or empty (no such name) if there are none. */
  private static Optional<List<DnsData>> existing(Stream<? extends DnsData> records) {
    List<DnsData> all = records.<DnsData>map(one -> one).toList();
    return all.isEmpty() ? Optional.empty() : Optional.of(all);
  }

  private Optional<List<DnsData>> belowService(ServiceNames service, String label) {
    if (label.startsWith("_")) {
      boolean isThere =
          ports(service).anyMatch(port -> !port.name().isEmpty() && isProtocol(port, label));
      return isThere ? Optional.of(List.of()) : Optional.empty();
    }
    return existing(
        service.hosts().stream()
            .filter(host -> host.hostname().equals(label))
            .map(Host::address)
            .distinct()
            .map(Address::new));
  }

  private static Stream<Port> ports(ServiceNames service) {
    return service.isHeadless()
        ? service.hosts().stream().flatMap(host -> host.ports().stream())
        : service.ports().stream();
  }

  private static boolean isProtocol(Port port, String label) {
    return label.equals("_" + port.protocol());
  }

  private Optional<List<DnsData>> atPort(ServiceNames service, String name, String protocol) {
    if (!service.isHeadless()) {
      return existing(locations(service.ports(), name, protocol, nameOf(service)));
    }
    return existing(
        service.hosts().stream()
            .flatMap(host ->
                locations(host.ports(), name, protocol, nameOf(service).child(host.hostname())))
            .distinct());
  }

  private static Stream<DnsData> locations(
      List<Port> ports, String name, String protocol, DnsName target) {
    return ports.stream()
        .filter(port -> !port.name().isEmpty())
        .filter(port -> name.equals("_" + port.name()) && isProtocol(port, protocol))
        .map(port -> new Location(0, WEIGHT, port.number(), target));
  }

  private DnsName nameOf(ServiceNames service) {
    return place.domain().child(service.name(), service.namespace(), "svc");
  }

  /**
   * Returns the PTR records: the Service name for a ClusterIP, or one name per Service for an
   * endpoint.
   */
  private List<DnsData> pointers(InetAddress address) {
    List<ServiceNames> there = byAddress.getOrDefault(address, List.of());
    List<DnsData> own =
        there.stream()
            .filter(service -> service.addresses().contains(address))
            .<DnsData>map(service -> new Pointer(nameOf(service)))
            .distinct()
            .toList();
    return own.isEmpty()
        ? there.stream()
            .flatMap(service ->
                service.hosts().stream()
                    .filter(host -> host.address().equals(address))
                    .map(host -> nameOf(service).child(host.hostname())))
            .distinct()
            .<DnsData>map(Pointer::new)
            .toList()
        : own;
  }
}
