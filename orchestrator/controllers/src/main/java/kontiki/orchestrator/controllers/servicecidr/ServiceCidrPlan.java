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
sealed interface ServiceCidrPlan {
  String FINALIZER = "networking.k8s.io/service-cidr-finalizer";

  /** How long API servers may keep allocating IPs from a ServiceCIDR that is being deleted. */
  Duration DELETION_GRACE_PERIOD = Duration.ofSeconds(10);

  /** Do nothing. */
  record NoChange() implements ServiceCidrPlan {}

  /** Add the finalizer. */
  record AddFinalizer() implements ServiceCidrPlan {}

  /** Set the Ready condition. */
  record SetReadyCondition(boolean ready, String reason, String message)
      implements ServiceCidrPlan {}

  /** The ServiceCIDR is unused. Check again once all API servers have observed its deletion. */
  record Wait(Duration time) implements ServiceCidrPlan {}

  /** Remove the finalizer, which completes the deletion. */
  record RemoveFinalizer() implements ServiceCidrPlan {}

  /** Decides the next action for one ServiceCIDR, which {@code all} may or may not include. */
  static ServiceCidrPlan decide(
      ServiceCIDR serviceCidr,
      List<ServiceCIDR> all,
      Collection<IPAddress> addresses,
      Instant now) {
    boolean hasFinalizer = serviceCidr.getMetadata().getFinalizers().contains(FINALIZER);
    if (!serviceCidr.isMarkedForDeletion()) {
      if (!hasFinalizer) {
        return new AddFinalizer();
      }
      return hasReadyStatus(serviceCidr, "True")
          ? new NoChange()
          : new SetReadyCondition(true, "", "Kubernetes Service CIDR is ready");
    }
    if (!hasFinalizer) {
      return new NoChange();
    }
    if (isInUse(serviceCidr, all, addresses)) {
      return hasReadyStatus(serviceCidr, "False")
          ? new NoChange()
          : new SetReadyCondition(
              false,
              "Terminating",
              "There are still IPAddresses referencing the ServiceCIDR, please remove them or"
                  + " create a new ServiceCIDR");
    }
    Instant graceEnd =
        Instant.parse(serviceCidr.getMetadata().getDeletionTimestamp()).plus(DELETION_GRACE_PERIOD);
    return now.isBefore(graceEnd)
        ? new Wait(Duration.between(now, graceEnd))
        : new RemoveFinalizer();
  }

  private static boolean hasReadyStatus(ServiceCIDR serviceCidr, String status) {
    return condition(serviceCidr).filter(found -> status.equals(found.getStatus())).isPresent();
  }

  private static Optional<Condition> condition(ServiceCIDR serviceCidr) {
    return serviceCidr.getStatus() == null
        ? Optional.empty()
        : serviceCidr.getStatus().getConditions().stream()
            .filter(condition -> "Ready".equals(condition.getType()))
            .findFirst();
  }

  /** Returns whether a Service has an IP in this ServiceCIDR that no remaining one covers. */
  private static boolean isInUse(
      ServiceCIDR serviceCidr, List<ServiceCIDR> all, Collection<IPAddress> addresses) {
    List<String> remaining =
        all.stream()
            .filter(other -> !other.isMarkedForDeletion())
            .flatMap(other -> cidrs(other).stream())
            .toList();
    List<String> uncovered =
        cidrs(serviceCidr).stream()
            .filter(
                cidr -> remaining.stream().noneMatch(other -> IpAddresses.isWithin(cidr, other)))
            .toList();
    return addresses.stream()
        .filter(ServiceCidrPlan::isServiceAddress)
        .map(address -> address.getMetadata().getName())
        .map(name -> name + (name.contains(":") ? "/128" : "/32"))
        .anyMatch(address ->
            uncovered.stream().anyMatch(cidr -> IpAddresses.isWithin(address, cidr))
                && remaining.stream().noneMatch(cidr -> IpAddresses.isWithin(address, cidr)));
  }

  private static List<String> cidrs(ServiceCIDR serviceCidr) {
    return serviceCidr.getSpec() == null ? List.of() : serviceCidr.getSpec().getCidrs();
  }

  /** IPAddresses managed by other allocators do not come from ServiceCIDRs. */
  private static boolean isServiceAddress(IPAddress address) {
    Map<String, String> labels = address.getMetadata().getLabels();
    return labels != null
        && "ipallocator.k8s.io".equals(labels.get("ipaddress.kubernetes.io/managed-by"))
        && IpAddresses.isAddress(address.getMetadata().getName());
  }
}
