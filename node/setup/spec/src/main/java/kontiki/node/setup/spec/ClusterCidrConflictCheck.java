package kontiki.node.setup.spec;

import java.util.List;
import java.util.Optional;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.controllers.nodeipam.NodeIpamFlags;

/** Checks the pod and Service CIDRs against each other and the host's addresses. Stateless. */
final class ClusterCidrConflictCheck {
  /** The minimum number of host bits in a Service CIDR. */
  private static final int MIN_SERVICE_HOST_BITS = 4;

  private ClusterCidrConflictCheck() {}

  /** Returns the first problem, with advice on how to fix it. */
  static Optional<String> problem(NetworkSpec network) {
    List<String> pods = List.of(network.podCidr().split(",", -1));
    List<String> services = List.of(network.serviceCidr().split(",", -1));
    for (List<String> cidrs : List.of(pods, services)) {
      for (String cidr : cidrs) {
        Optional<String> problem = problem(cidr, network.addresses());
        if (problem.isPresent()) {
          return problem;
        }
      }
    }
    if (!IpFamily.ofAll(network.podCidr()).equals(network.families())
        || pods.size() != network.families().size()
        || services.size() != network.families().size()) {
      return Optional.of(
          "pods ("
              + network.podCidr()
              + ") and services ("
              + network.serviceCidr()
              + ") need CIDRs of the same IP families in the same order, one per family");
    }
    for (int i = 0; i < pods.size(); i++) {
      Optional<String> problem = problem(pods.get(i), services.get(i));
      if (problem.isPresent()) {
        return problem;
      }
    }
    return NodeIpamFlags.problem(network.podCidr());
  }

  /** Validates a single CIDR. */
  private static Optional<String> problem(String cidr, List<String> hostAddresses) {
    if (!IpAddresses.isCidr(cidr)) {
      return Optional.of(
          "'"
              + cidr
              + "' is not a valid CIDR: use the form 10.244.0.0/16, or"
              + " 10.244.0.0/16,fd00:10:244::/56 for dual-stack");
    }
    return hostAddresses.stream()
        .filter(address -> IpAddresses.isWithin(address + "/" + IpFamily.of(address).bits(), cidr))
        .findFirst()
        .map(address ->
            "the CIDR "
                + cidr
                + " contains this host's address "
                + address
                + ": choose another CIDR");
  }

  /** Validates the pod and Service CIDRs of one IP family against each other. */
  private static Optional<String> problem(String pods, String services) {
    int maxPrefixLength = IpFamily.of(services).bits() - MIN_SERVICE_HOST_BITS;
    if (Integer.parseInt(services.substring(services.indexOf('/') + 1)) > maxPrefixLength) {
      return Optional.of(
          "the CIDR " + services + " is too small for services: use at most /" + maxPrefixLength);
    }
    return IpAddresses.isWithin(pods, services) || IpAddresses.isWithin(services, pods)
        ? Optional.of("the pod and service CIDRs overlap: " + pods + ", " + services)
        : Optional.empty();
  }
}
