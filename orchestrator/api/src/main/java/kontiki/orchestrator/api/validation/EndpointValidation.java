package kontiki.orchestrator.api.validation;

import java.net.InetAddress;
import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.api.value.Names;
import org.jspecify.annotations.Nullable;

/** Validates Endpoints and EndpointSlices. Stateless. */
final class EndpointValidation {
  private static final int ENDPOINTS_MAX = 1_000;
  private static final int ADDRESSES_MAX = 100;
  private static final int PORTS_MAX = 20_000;

  private EndpointValidation() {}

  static void endpoints(Part endpoints, @Nullable JsonObject old) {
    if (old != null && endpoints.fields().equals(old)) {
      return;
    }
    for (Part subset : endpoints.parts("subsets")) {
      if (subset.parts("addresses").isEmpty() && subset.parts("notReadyAddresses").isEmpty()) {
        subset.required("", "must specify `addresses` or `notReadyAddresses`");
      }
      for (String list : List.of("addresses", "notReadyAddresses")) {
        for (Part address : subset.parts(list)) {
          PodSpecValidation.address(address, "ip", address.text("ip"));
          address.formed("hostname", Names::dnsLabel);
          address.formed("nodeName", Names::dnsSubdomain);
          reachable(address, "ip", address.text("ip"));
        }
      }
      List<Part> ports = subset.parts("ports");
      for (Part port : ports) {
        if (ports.size() > 1) {
          port.present("name");
        }
        port.formed("name", Names::dnsLabel);
        ContainerValidation.portNumber(port, "port");
        port.chosen("protocol", ContainerValidation.PROTOCOLS);
        port.formed("appProtocol", Names::qualifiedName);
      }
    }
  }

  /** Rejects unspecified, loopback and link-local addresses, which cannot be endpoints. */
  static void reachable(Part part, String at, String ip) {
    if (!IpAddresses.isAddress(ip)) {
      return;
    }
    // Parse the address: IPv6 has many notations and can embed an IPv4 address.
    InetAddress address = InetAddress.ofLiteral(ip);
    if (address.isAnyLocalAddress()) {
      part.invalid(at, ip, "may not be unspecified (" + ip + ")");
    } else if (address.isLoopbackAddress()) {
      part.invalid(at, ip, "may not be in the loopback range (127.0.0.0/8, ::1/128)");
    } else if (address.isLinkLocalAddress()) {
      part.invalid(at, ip, "may not be in the link-local range (169.254.0.0/16, fe80::/10)");
    } else if (address.isMCLinkLocal()) {
      part.invalid(
          at, ip, "may not be in the link-local multicast range (224.0.0.0/24, ff02::/10)");
    }
  }

  static void slice(Part slice, @Nullable JsonObject old) {
    slice.chosen("addressType", List.of("FQDN", "IPv4", "IPv6"));
    List<Part> endpoints = slice.parts("endpoints");
    slice.tooMany("endpoints", endpoints.size(), ENDPOINTS_MAX);
    String type = slice.text("addressType");
    for (Part endpoint : endpoints) {
      List<String> addresses = endpoint.texts("addresses");
      if (addresses.isEmpty()) {
        endpoint.required("addresses", "must contain at least 1 address");
      }
      endpoint.tooMany("addresses", addresses.size(), ADDRESSES_MAX);
      for (int i = 0; i < addresses.size(); i++) {
        address(endpoint, i, addresses.get(i), type);
      }
      endpoint.formed("nodeName", Names::dnsSubdomain);
      LabelRules.labels(endpoint, "deprecatedTopology");
      endpoint.formed("hostname", Names::dnsLabel);
    }
    List<Part> ports = slice.parts("ports");
    slice.tooMany("ports", ports.size(), PORTS_MAX);
    for (Part port : ports) {
      port.formed("name", Names::dnsLabel);
      port.chosen("protocol", ContainerValidation.PROTOCOLS);
      if (port.has("port")) {
        ContainerValidation.portNumber(port, "port");
      }
      port.formed("appProtocol", Names::qualifiedName);
    }
    Part.distinct(ports, "name");
    if (old != null) {
      slice.same("addressType", old);
    }
  }

  private static void address(Part endpoint, int index, String address, String type) {
    switch (type) {
      case "IPv4", "IPv6" -> {
        boolean sound = type.equals("IPv4") ? IpAddresses.isV4(address) : IpAddresses.isV6(address);
        if (!sound) {
          endpoint.invalid(
              "addresses[" + index + "]", address, "must be a valid " + type + " address");
        } else {
          reachable(endpoint, "addresses[" + index + "]", address);
        }
      }
      case "FQDN" ->
          endpoint.named("addresses[" + index + "]", address, Names.dnsSubdomain(address));
      default -> {
        // The invalid address type has already been reported.
      }
    }
  }
}
