package kontiki.node.host.cluster;

import java.util.List;
import java.util.Optional;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.controllers.nodeipam.PodCidrFlags;

/**
 * Checks that the pod and Service CIDRs are compatible with each other and with the host's
 * addresses. Stateless.
 */
final class SiteRanges {
  /** The minimum number of host bits in a Service CIDR. */
  private static final int SERVICE_BITS = 4;

  private SiteRanges() {}

  /** Returns the first problem, with advice on how to fix it. */
  static Optional<String> problem(Site site) {
    List<String> pods = List.of(site.podRange().split(",", -1));
    List<String> services = List.of(site.serviceRange().split(",", -1));
    for (List<String> ranges : List.of(pods, services)) {
      for (String range : ranges) {
        Optional<String> problem = problem(range, site.addresses());
        if (problem.isPresent()) {
          return problem;
        }
      }
    }
    if (!IpFamily.ofAll(site.podRange()).equals(site.families())
        || pods.size() != site.families().size()
        || services.size() != site.families().size()) {
      return Optional.of(
          "pods ("
              + site.podRange()
              + ") and services ("
              + site.serviceRange()
              + ") need CIDRs of the same IP families in the same order, one per family");
    }
    for (int i = 0; i < pods.size(); i++) {
      Optional<String> problem = problem(pods.get(i), services.get(i));
      if (problem.isPresent()) {
        return problem;
      }
    }
    return PodCidrFlags.problem(site.podRange());
  }

  /** Validates a single CIDR. */
  private static Optional<String> problem(String range, List<String> machine) {
    if (!IpAddresses.isCidr(range)) {
      return Optional.of(
          "'"
              + range
              + "' is not a valid CIDR: use the form 10.244.0.0/16, or"
              + " 10.244.0.0/16,fd00:10:244::/56 for dual-stack");
    }
    return machine.stream()
        .filter(own -> IpAddresses.isWithin(own + "/" + IpFamily.of(own).bits(), range))
        .findFirst()
        .map(own ->
            "the CIDR " + range + " contains this host's address " + own + ": choose another CIDR");
  }

  /** Validates the pod and Service CIDRs of one IP family against each other. */
  private static Optional<String> problem(String pods, String services) {
    int most = IpFamily.of(services).bits() - SERVICE_BITS;
    if (Integer.parseInt(services.substring(services.indexOf('/') + 1)) > most) {
      return Optional.of(
          "the CIDR " + services + " is too small for services: use at most /" + most);
    }
    return IpAddresses.isWithin(pods, services) || IpAddresses.isWithin(services, pods)
        ? Optional.of("the pod and service CIDRs overlap: " + pods + ", " + services)
        : Optional.empty();
  }
}
