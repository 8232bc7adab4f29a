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

  static void endpoints(ValidatedObjectView endpoints, @Nullable JsonObject old) {
    if (old != null && endpoints.fields().equals(old)) {
      return;
    }
    for (ValidatedObjectView subset : endpoints.children("subsets")) {
      if (subset.children("addresses").isEmpty()
          && subset.children("notReadyAddresses").isEmpty()) {
        subset.required("", "must specify `addresses` or `notReadyAddresses`");
      }
      for (String list : List.of("addresses", "notReadyAddresses")) {
        for (ValidatedObjectView address : subset.children(list)) {
          PodSpecValidation.address(address, "ip", address.string("ip"));
          address.checkFormat("hostname", Names::dnsLabel);
          address.checkFormat("nodeName", Names::dnsSubdomain);
          checkNonSpecialIp(address, "ip", address.string("ip"));
        }
      }
      List<ValidatedObjectView> ports = subset.children("ports");
      for (ValidatedObjectView port : ports) {
        if (ports.size() > 1) {
          port.requireNonEmpty("name");
        }
        port.checkFormat("name", Names::dnsLabel);
        ContainerValidation.portNumber(port, "port");
        port.requireOneOf("protocol", ContainerValidation.PROTOCOLS);
        port.checkFormat("appProtocol", Names::qualifiedName);
      }
    }
  }

  /** Rejects unspecified, loopback and link-local addresses, which cannot be endpoints. */
  static void checkNonSpecialIp(ValidatedObjectView part, String at, String ip) {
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

  static void slice(ValidatedObjectView slice, @Nullable JsonObject old) {
    slice.requireOneOf("addressType", List.of("FQDN", "IPv4", "IPv6"));
    List<ValidatedObjectView> endpoints = slice.children("endpoints");
    slice.tooMany("endpoints", endpoints.size(), ENDPOINTS_MAX);
    String type = slice.string("addressType");
    for (ValidatedObjectView endpoint : endpoints) {
      List<String> addresses = endpoint.strings("addresses");
      if (addresses.isEmpty()) {
        endpoint.required("addresses", "must contain at least 1 address");
      }
      endpoint.tooMany("addresses", addresses.size(), ADDRESSES_MAX);
      for (int i = 0; i < addresses.size(); i++) {
        address(endpoint, i, addresses.get(i), type);
      }
      endpoint.checkFormat("nodeName", Names::dnsSubdomain);
      LabelValidation.labels(endpoint, "deprecatedTopology");
      endpoint.checkFormat("hostname", Names::dnsLabel);
    }
    List<ValidatedObjectView> ports = slice.children("ports");
    slice.tooMany("ports", ports.size(), PORTS_MAX);
    for (ValidatedObjectView port : ports) {
      port.checkFormat("name", Names::dnsLabel);
      port.requireOneOf("protocol", ContainerValidation.PROTOCOLS);
      if (port.has("port")) {
        ContainerValidation.portNumber(port, "port");
      }
      port.checkFormat("appProtocol", Names::qualifiedName);
    }
    ValidatedObjectView.checkUnique(ports, "name");
    if (old != null) {
      slice.checkImmutable("addressType", old);
    }
  }

  private static void address(
      ValidatedObjectView endpoint, int index, String address, String type) {
    switch (type) {
      case "IPv4", "IPv6" -> {
        boolean valid = type.equals("IPv4") ? IpAddresses.isV4(address) : IpAddresses.isV6(address);
        if (!valid) {
          endpoint.invalid(
              "addresses[" + index + "]", address, "must be a valid " + type + " address");
        } else {
          checkNonSpecialIp(endpoint, "addresses[" + index + "]", address);
        }
      }
      case "FQDN" ->
          endpoint.addInvalid("addresses[" + index + "]", address, Names.dnsSubdomain(address));
      default -> {
        // The invalid address type has already been reported.
      }
    }
  }
}
