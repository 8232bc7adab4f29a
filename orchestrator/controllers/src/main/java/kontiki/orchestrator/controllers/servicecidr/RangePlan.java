package kontiki.orchestrator.controllers.servicecidr;

import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.networking.v1.IPAddress;
import io.fabric8.kubernetes.api.model.networking.v1.ServiceCIDR;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import kontiki.orchestrator.api.value.IpAddresses;

/** The next action for a ServiceCIDR (see Kubernetes' pkg/controller/servicecidrs). Pure. */
sealed interface RangePlan {
  String FINALIZER = "networking.k8s.io/service-cidr-finalizer";

  /** How long API servers may keep allocating IPs from a ServiceCIDR that is being deleted. */
  Duration ANNOUNCED = Duration.ofSeconds(10);

  /** Do nothing. */
  record Rest() implements RangePlan {}

  /** Add the finalizer. */
  record Hold() implements RangePlan {}

  /** Set the Ready condition. */
  record Tell(boolean ready, String reason, String message) implements RangePlan {}

  /** The ServiceCIDR is unused. Check again once all API servers have observed its deletion. */
  record Wait(Duration time) implements RangePlan {}

  /** Remove the finalizer, which completes the deletion. */
  record Release() implements RangePlan {}

  /**
   * Decides the next action for one ServiceCIDR.
   *
   * @param all all ServiceCIDRs; may or may not include this one
   */
  static RangePlan decide(
      ServiceCIDR range, List<ServiceCIDR> all, Collection<IPAddress> addresses, Instant now) {
    boolean held = range.getMetadata().getFinalizers().contains(FINALIZER);
    if (!isBeingDeleted(range)) {
      if (!held) {
        return new Hold();
      }
      return says(range, "True")
          ? new Rest()
          : new Tell(true, "", "Kubernetes Service CIDR is ready");
    }
    if (!held) {
      return new Rest();
    }
    if (isNeeded(range, all, addresses)) {
      return says(range, "False")
          ? new Rest()
          : new Tell(
              false,
              "Terminating",
              "There are still IPAddresses referencing the ServiceCIDR, please remove them or"
                  + " create a new ServiceCIDR");
    }
    Instant known = Instant.parse(range.getMetadata().getDeletionTimestamp()).plus(ANNOUNCED);
    return now.isBefore(known) ? new Wait(Duration.between(now, known)) : new Release();
  }

  static boolean isBeingDeleted(ServiceCIDR range) {
    return range.getMetadata().getDeletionTimestamp() != null;
  }

  private static boolean says(ServiceCIDR range, String status) {
    return condition(range).filter(found -> status.equals(found.getStatus())).isPresent();
  }

  private static Optional<Condition> condition(ServiceCIDR range) {
    return range.getStatus() == null
        ? Optional.empty()
        : range.getStatus().getConditions().stream()
            .filter(condition -> "Ready".equals(condition.getType()))
            .findFirst();
  }

  /**
   * Returns whether a Service has an IP in this ServiceCIDR that no remaining ServiceCIDR covers.
   */
  private static boolean isNeeded(
      ServiceCIDR range, List<ServiceCIDR> all, Collection<IPAddress> addresses) {
    List<String> staying =
        all.stream()
            .filter(other -> !isBeingDeleted(other))
            .flatMap(other -> cidrs(other).stream())
            .toList();
    List<String> going =
        cidrs(range).stream()
            .filter(cidr -> staying.stream().noneMatch(other -> IpAddresses.isWithin(cidr, other)))
            .toList();
    return addresses.stream()
        .filter(RangePlan::isOfService)
        .map(address -> address.getMetadata().getName())
        .map(name -> name + (name.contains(":") ? "/128" : "/32"))
        .anyMatch(address ->
            going.stream().anyMatch(cidr -> IpAddresses.isWithin(address, cidr))
                && staying.stream().noneMatch(cidr -> IpAddresses.isWithin(address, cidr)));
  }

  private static List<String> cidrs(ServiceCIDR range) {
    return range.getSpec() == null ? List.of() : range.getSpec().getCidrs();
  }

  /** IPAddresses managed by other allocators do not come from ServiceCIDRs. */
  private static boolean isOfService(IPAddress address) {
    Map<String, String> labels = address.getMetadata().getLabels();
    return labels != null
        && "ipallocator.k8s.io".equals(labels.get("ipaddress.kubernetes.io/managed-by"))
        && IpAddresses.isAddress(address.getMetadata().getName());
  }
}
