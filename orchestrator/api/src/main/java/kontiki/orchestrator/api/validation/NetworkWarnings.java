package kontiki.orchestrator.api.validation;

import java.util.List;
import java.util.stream.Stream;

/** The API warnings of Nodes and of the networking kinds. Stateless. */
final class NetworkWarnings {
  private NetworkWarnings() {}

  static void serviceAddresses(ValidatedObjectView spec, List<String> found) {
    each(spec, "clusterIPs", found);
    each(spec, "externalIPs", found);
    canonical(spec, "loadBalancerIP", spec.string("loadBalancerIP"), found);
    each(spec, "loadBalancerSourceRanges", found);
  }

  static void endpoints(ValidatedObjectView endpoints, List<String> found) {
    for (ValidatedObjectView subset : endpoints.children("subsets")) {
      for (String list : List.of("addresses", "notReadyAddresses")) {
        subset
            .children(list)
            .forEach(address -> canonical(address, "ip", address.string("ip"), found));
      }
    }
  }

  static void slice(ValidatedObjectView slice, List<String> found) {
    if (slice.string("addressType").equals("FQDN")) {
      found.add("spec.addressType: FQDN endpoints are deprecated");
    }
  }

  static void networkPolicy(ValidatedObjectView policy, List<String> found) {
    ValidatedObjectView spec = policy.child("spec");
    Stream.concat(
            spec.children("ingress").stream().flatMap(rule -> rule.children("from").stream()),
            spec.children("egress").stream().flatMap(rule -> rule.children("to").stream()))
        .map(peer -> peer.child("ipBlock"))
        .forEach(block -> {
          canonical(block, "cidr", block.string("cidr"), found);
          each(block, "except", found);
        });
  }

  static void node(ValidatedObjectView node, List<String> found) {
    ValidatedObjectView spec = node.child("spec");
    if (!spec.string("externalID").isEmpty()) {
      found.add("spec.externalID: this field is deprecated, and is unused by Kubernetes");
    }
    each(spec, "podCIDRs", found);
  }

  private static void each(ValidatedObjectView parent, String list, List<String> found) {
    List<String> values = parent.strings(list);
    for (int i = 0; i < values.size(); i++) {
      canonical(parent, list + "[" + i + "]", values.get(i), found);
    }
  }

  /** Warns about a valid IPv6 address or CIDR that is not in canonical form. */
  private static void canonical(
      ValidatedObjectView parent, String at, String text, List<String> found) {
    boolean isCidr = text.contains("/");
    if (text.contains(":")
        && (isCidr ? IpValidation.cidr(text) : IpValidation.ip(text)).isEmpty()
        && !IpValidation.canonical(text).equals(text)) {
      found.add(
          "%s: IPv6 %s \"%s\" should be in RFC 5952 canonical format (\"%s\")"
              .formatted(
                  parent.path(at),
                  isCidr ? "CIDR value" : "address",
                  text,
                  IpValidation.canonical(text)));
    }
  }
}
