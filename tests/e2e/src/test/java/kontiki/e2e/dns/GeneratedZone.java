package kontiki.e2e.dns;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Seeded Services and EndpointSlices, and queries for their names and for similar ones. */
public final class GeneratedZone {
  private static final List<String> NAMESPACES = List.of("one", "two");
  private static final int SERVICES = 60;
  private static final List<String> PORTS = List.of("http", "dns", "grpc-web");
  private static final List<String> PROTOCOLS = List.of("TCP", "TCP", "UDP", "SCTP");
  private static final List<String> TYPES =
      List.of(
          "A", "A", "A", "A", "AAAA", "AAAA", "SRV", "SRV", "SRV", "CNAME", "TXT", "MX", "PTR",
          "NS", "SOA", "TYPE65");

  /** A query, and whether it is sent over TCP. */
  public record Query(String name, String type, boolean tcp) {}

  private final Random random;
  private final boolean forOldCoreDns;
  private final List<String> objects = new ArrayList<>();
  private final List<String> serviceNames = new ArrayList<>();

  /** Names that may have records. */
  private final List<String> names = new ArrayList<>();

  private final List<String> addresses =
      new ArrayList<>(List.of("192.0.2.1", "192.0.2.2", "10.244.200.1", "10.96.200.1"));

  /**
   * @param forOldCoreDns leaves out what CoreDNS 1.8 has no valid names for: EndpointSlices without
   *     ports, and IPv6 addresses that end with zeros
   */
  public GeneratedZone(long seed, boolean forOldCoreDns) {
    this.forOldCoreDns = forOldCoreDns;
    random = new Random(seed);
    for (String namespace : List.of("one", "two", "empty")) {
      objects.add("{apiVersion: v1, kind: Namespace, metadata: {name: %s}}".formatted(namespace));
    }
    for (int i = 0; i < SERVICES; i++) {
      addService("s" + i, pick(NAMESPACES), i);
    }
  }

  public String manifest() {
    return String.join("\n---\n", objects) + "\n";
  }

  private void addService(String name, String namespace, int number) {
    String domain = name + "." + namespace + ".svc.cluster.local";
    String spec;
    int kind = random.nextInt(5);
    if (kind == 0) {
      List<String> targets =
          new ArrayList<>(
              List.of(
                  "www.example.com",
                  "www.example.com.",
                  "alias.example.com",
                  "missing.example.com",
                  "192.0.2.1",
                  "missing.one.svc.cluster.local"));
      targets.addAll(serviceNames.subList(Math.max(0, number - 4), number));
      spec =
          "type: ExternalName, externalName: '%s', ports: %s"
              .formatted(pick(targets), ports(domain, 0));
    } else if (kind < 3) {
      addresses.add("10.96.7." + (number + 1));
      spec = "clusterIP: %s, ports: %s".formatted(addresses.getLast(), ports(domain, 1));
    } else {
      spec = "clusterIP: None, ports: " + ports(domain, 0);
    }
    boolean publishAll = random.nextInt(5) == 0;
    objects.add(
        "{apiVersion: v1, kind: Service, metadata: {name: %s, namespace: %s}, spec: {%s, publishNotReadyAddresses: %s}}"
            .formatted(name, namespace, spec, publishAll));
    serviceNames.add(domain);
    names.addAll(List.of(domain, domain, domain));
    for (int slice = kind == 0 ? 0 : random.nextInt(4); slice > 0; slice--) {
      boolean ipv6 = random.nextInt(3) == 0;
      String endpoints =
          IntStream.range(0, random.nextInt(12) == 0 ? 40 : random.nextInt(5))
              .mapToObj(_ -> endpoint(domain, NAMESPACES.indexOf(namespace), ipv6))
              // As the EndpointSlice controller does.
              .map(endpoint ->
                  publishAll ? endpoint.replace("ready: false", "ready: true") : endpoint)
              .collect(Collectors.joining(", "));
      objects.add(
          """
          {apiVersion: discovery.k8s.io/v1, kind: EndpointSlice, addressType: %s, ports: %s, endpoints: [%s],
           metadata: {name: %s-%d, namespace: %s, labels: {kubernetes.io/service-name: %4$s}}}\
          """
              .formatted(
                  ipv6 ? "IPv6" : "IPv4",
                  ports(domain, forOldCoreDns ? 1 : 0),
                  endpoints,
                  name,
                  slice,
                  namespace));
    }
  }

  private String ports(String domain, int min) {
    int count = min + random.nextInt(4 - min);
    List<String> ports = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      String name = count == 1 && random.nextBoolean() ? "" : PORTS.get(i);
      String protocol = pick(PROTOCOLS);
      ports.add(
          "{name: '%s', protocol: %s, port: %d}"
              .formatted(name, protocol, 80 + 10 * i + random.nextInt(2)));
      names.add("_%s._%s.%s".formatted(PORTS.get(i), protocol.toLowerCase(Locale.ROOT), domain));
    }
    return ports.toString();
  }

  /** Services of one namespace share some addresses. */
  private String endpoint(String domain, int namespace, boolean ipv6) {
    int host = random.nextInt(120);
    String address =
        !ipv6
            ? "10.244.%d.%d".formatted(50 + namespace, host + 1)
            : host % 10 == 0 && !forOldCoreDns
                ? "fd00:%x:%x::".formatted(namespace + 1, host + 1)
                : "fd00:%x::%x".formatted(namespace + 1, host + 1);
    String hostname = random.nextBoolean() ? "" : "host-" + random.nextInt(4);
    String dashed = address.replaceAll("[.:]", "-").replaceAll("-$", "-0");
    if (random.nextInt(3) == 0) {
      addresses.add(address);
      names.add((hostname.isEmpty() || random.nextInt(4) == 0 ? dashed : hostname) + "." + domain);
    }
    return "{addresses: ['%s'], %s conditions: {%s}}"
        .formatted(
            address,
            hostname.isEmpty() ? "" : "hostname: " + hostname + ",",
            pick(
                List.of(
                    "",
                    "ready: true",
                    "ready: true",
                    "ready: false",
                    "ready: false, serving: true, terminating: true")));
  }

  public Query query() {
    int kind = random.nextInt(20);
    String type = pick(TYPES);
    String name;
    if (kind < 3) {
      name = reverse(pick(addresses));
      type = random.nextInt(5) == 0 ? type : "PTR";
    } else if (kind == 3) {
      name =
          pick(addresses).replaceAll("[.:]", "-")
              + "."
              + pick(List.of("one", "empty", "absent"))
              + ".pod.cluster.local";
    } else if (kind == 4) {
      name =
          pick(
              List.of(
                  "dns-version.cluster.local",
                  "ns.dns.cluster.local",
                  "empty.svc.cluster.local",
                  "www.example.com",
                  "alias.example.com",
                  "missing.example.com"));
    } else {
      name = pick(names);
    }
    return new Query(alter(name) + ".", type, random.nextInt(10) == 0);
  }

  private String alter(String name) {
    return switch (random.nextInt(20)) {
      case 0 -> name.toUpperCase(Locale.ROOT);
      case 1 -> name.substring(name.indexOf('.') + 1);
      case 2 -> name.substring(name.indexOf('.', name.indexOf('.') + 1) + 1);
      case 3 ->
          pick(List.of("x", "_tcp", "_http", "host-1", "_http._tcp", "http.tcp")) + "." + name;
      case 4 ->
          name + pick(List.of(".one.svc.cluster.local", ".svc.cluster.local", ".cluster.local"));
      case 5 -> name.replace(".one.", "." + pick(List.of("two", "empty", "absent")) + ".");
      default -> name;
    };
  }

  private static String reverse(String text) {
    InetAddress address = InetAddress.ofLiteral(text);
    return address instanceof Inet4Address
        ? String.join(".", List.of(text.split("\\.")).reversed()) + ".in-addr.arpa"
        : String.join(
                ".", List.of(HexFormat.of().formatHex(address.getAddress()).split("")).reversed())
            + ".ip6.arpa";
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
