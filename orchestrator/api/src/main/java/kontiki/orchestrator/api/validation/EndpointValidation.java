package kontiki.orchestrator.api.validation;

import java.net.InetAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.api.value.Names;
import org.jspecify.annotations.Nullable;

/** Validates Endpoints and EndpointSlices. Stateless. */
final class EndpointValidation {
  private static final int ENDPOINTS_MAX = 1_000;
  private static final int ADDRESSES_MAX = 100;
  private static final int PORTS_MAX = 20_000;
  private static final int HINTS_MAX = 8;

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
          address.addInvalid("ip", address.string("ip"), IpValidation.ip(address.string("ip")));
          address.checkFormat("hostname", Names::dnsLabel);
          address.checkFormatIfPresent("nodeName", Names::dnsSubdomain);
          if (!IpValidation.resemblesIp(address.string("ip"))) {
            address.invalid("ip", address.string("ip"), "must be a valid IP address");
          }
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
        port.checkFormatIfPresent("appProtocol", Names::qualifiedName);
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
    if (old == null || !Objects.equals(slice.value("endpoints"), old.get("endpoints"))) {
      sliceEndpoints(slice);
    }
    slicePorts(slice);
    if (old != null) {
      slice.checkImmutable("addressType", old);
    }
  }

  private static void sliceEndpoints(ValidatedObjectView slice) {
    List<ValidatedObjectView> endpoints = slice.children("endpoints");
    slice.tooMany("endpoints", endpoints.size(), ENDPOINTS_MAX);
    for (ValidatedObjectView endpoint : endpoints) {
      List<String> addresses = endpoint.strings("addresses");
      if (addresses.isEmpty()) {
        endpoint.required("addresses", "must contain at least 1 address");
      }
      endpoint.tooMany("addresses", addresses.size(), ADDRESSES_MAX);
      for (int i = 0; i < addresses.size(); i++) {
        address(endpoint, "addresses[" + i + "]", addresses.get(i), slice.string("addressType"));
      }
      endpoint.checkFormatIfPresent("nodeName", Names::dnsSubdomain);
      endpoint.checkFormatIfPresent("hostname", Names::dnsLabel);
      hints(endpoint.child("hints"), "forZones", Names::labelValue);
      hints(endpoint.child("hints"), "forNodes", Names::dnsSubdomain);
    }
  }

  private static void hints(
      ValidatedObjectView hints, String list, Function<String, List<String>> format) {
    List<ValidatedObjectView> items = hints.children(list);
    if (items.size() > HINTS_MAX) {
      hints.tooMany(list, items.size(), HINTS_MAX);
      return;
    }
    Set<String> seen = new HashSet<>();
    for (ValidatedObjectView item : items) {
      String name = item.string("name");
      if (!seen.add(name)) {
        item.duplicate("name", name);
      }
      item.addInvalid("name", name, format.apply(name));
    }
  }

  /** Kubernetes accepts any port number in an EndpointSlice. */
  private static void slicePorts(ValidatedObjectView slice) {
    List<ValidatedObjectView> ports = slice.children("ports");
    slice.tooMany("ports", ports.size(), PORTS_MAX);
    Set<String> names = new HashSet<>();
    for (ValidatedObjectView port : ports) {
      port.checkFormat("name", Names::dnsLabel);
      if (!names.add(port.string("name"))) {
        port.duplicate("name", port.string("name"));
      }
      port.requireSupported("protocol", ContainerValidation.PROTOCOLS);
      port.checkFormatIfPresent("appProtocol", Names::qualifiedName);
    }
  }

  private static void address(
      ValidatedObjectView endpoint, String at, String address, String type) {
    switch (type) {
      case "IPv4", "IPv6" -> {
        List<String> errors =
            type.equals("IPv4") ? IpValidation.ip(address) : IpValidation.canonicalIp(address);
        endpoint.addInvalid(at, address, errors);
        if (errors.isEmpty() && !IpFamily.of(address).apiName().equals(type)) {
          endpoint.invalid("addresses", address, "must be an " + type + " address");
        }
        checkNonSpecialIp(endpoint, at, address);
      }
      case "FQDN" -> domainName(endpoint, at, address);
      default -> {
        // The invalid address type has already been reported.
      }
    }
  }

  private static void domainName(ValidatedObjectView endpoint, String at, String address) {
    String name = address.endsWith(".") ? address.substring(0, address.length() - 1) : address;
    List<String> errors = Names.dnsSubdomain(name);
    if (address.isEmpty()) {
      endpoint.required(at, "");
    } else if (!errors.isEmpty()) {
      endpoint.invalid(at, name, String.join(",", errors));
    } else if (!name.contains(".")) {
      endpoint.invalid(at, name, "should be a domain with at least two segments separated by dots");
    } else {
      for (String label : name.split("\\.", -1)) {
        endpoint.addInvalid(at, label, Names.dnsLabel(label));
      }
    }
  }
}
