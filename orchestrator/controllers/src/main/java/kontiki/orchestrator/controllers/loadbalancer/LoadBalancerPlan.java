package kontiki.orchestrator.controllers.loadbalancer;

import io.fabric8.kubernetes.api.model.LoadBalancerIngress;
import io.fabric8.kubernetes.api.model.Service;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.client.Store;
import org.jspecify.annotations.Nullable;

/** Decides which pool addresses each LoadBalancer Service gets. Pure. */
final class LoadBalancerPlan {
  /** Services with this {@code loadBalancerClass} always get addresses from the pool. */
  static final String CLASS = "kontiki.io/load-balancer";

  /** Older Services take precedence for an address. */
  private static final Comparator<Service> OLDEST_FIRST =
      Comparator.comparing((Service one) ->
              Objects.requireNonNullElse(one.getMetadata().getCreationTimestamp(), ""))
          .thenComparing((Service one) -> Store.key(one));

  private LoadBalancerPlan() {}

  /** An action for one Service. */
  sealed interface Step {
    Service service();

    /** Set the Service's addresses to exactly these. */
    record Assign(Service service, List<String> addresses) implements Step {}

    /** Remove all of the Service's addresses. */
    record Release(Service service) implements Step {}

    /** Allocation failed, and the Service gets no new address. */
    record Reject(Service service, String message) implements Step {}
  }

  /**
   * Computes the steps.
   *
   * @param assigned addresses that were written but may not be cached yet, by Service UID
   */
  static List<Step> decide(
      Collection<Service> services,
      LoadBalancerAddressPool pool,
      Map<String, List<String>> assigned) {
    List<Step> steps = new ArrayList<>();
    Map<Service, List<String>> waiting = new LinkedHashMap<>();
    LoadBalancerAllocations allocations = new LoadBalancerAllocations();
    for (Service service : services.stream().sorted(OLDEST_FIRST).toList()) {
      List<String> current =
          assigned.getOrDefault(service.getMetadata().getUid(), addresses(service));
      if (!isManaged(service, pool)) {
        // The API server clears the addresses when the type changes, but not the condition.
        if (current.stream().anyMatch(pool::has) || hasPoolCondition(service)) {
          steps.add(new Step.Release(service));
        }
        continue;
      }
      List<String> kept =
          current.stream()
              .filter(one ->
                  pool.has(one)
                      && isAcceptable(service, one)
                      && allocations.conflict(one, service).isEmpty())
              .toList();
      kept.forEach(address -> allocations.add(address, service));
      List<IpFamily> families = families(service, pool);
      if (!kept.equals(current)
          || families.isEmpty()
          || !kept.stream().map(IpFamily::of).toList().equals(families)) {
        waiting.put(service, kept);
      }
    }
    waiting.forEach((service, kept) -> {
      Step step = allocate(service, kept, pool, allocations);
      List<String> current =
          assigned.getOrDefault(service.getMetadata().getUid(), addresses(service));
      if (step instanceof Step.Reject
          && current.stream().anyMatch(one -> pool.has(one) && !kept.contains(one))) {
        // Release first, because another Service may be assigned the address that this one gave up.
        steps.addFirst(kept.isEmpty() ? new Step.Release(service) : new Step.Assign(service, kept));
      }
      steps.add(step);
    });
    return steps;
  }

  /** Allocates an address for each IP family, keeping those that the Service already has. */
  private static Step allocate(
      Service service,
      List<String> kept,
      LoadBalancerAddressPool pool,
      LoadBalancerAllocations allocations) {
    String requested = requestedIp(service);
    if (!requested.isEmpty() && !pool.has(requested)) {
      return new Step.Reject(service, requested + " is not in the load balancer address pool");
    }
    List<IpFamily> families = families(service, pool);
    if (families.isEmpty()) {
      return new Step.Reject(
          service,
          "the load balancer pool has no address of family "
              + String.join(", ", familyNames(service)));
    }
    if (!requested.isEmpty() && !families.contains(IpFamily.of(requested))) {
      return new Step.Reject(service, requested + " does not match the IP families of the Service");
    }
    List<String> addresses = new ArrayList<>();
    for (IpFamily family : families) {
      boolean isRequested = !requested.isEmpty() && IpFamily.of(requested) == family;
      Optional<String> address =
          family.among(kept).stream()
              .findFirst()
              .or(() ->
                  isRequested
                      ? Optional.of(requested)
                          .filter(one -> allocations.conflict(one, service).isEmpty())
                      : allocations
                          .shareable(family, service)
                          .or(() -> pool.next(family, allocations.taken())));
      if (address.isEmpty()) {
        return new Step.Reject(
            service,
            isRequested
                ? requested
                    + " is in use by another Service: "
                    + allocations.conflict(requested, service).orElseThrow()
                : "the load balancer address pool is exhausted");
      }
      addresses.add(address.get());
    }
    addresses.stream()
        .filter(one -> !kept.contains(one))
        .forEach(one -> allocations.add(one, service));
    return new Step.Assign(service, addresses);
  }

  /**
   * Returns whether the Service may have an address. If it requests a specific IP, it may have no
   * other of that family.
   */
  private static boolean isAcceptable(Service service, String address) {
    String requested = requestedIp(service);
    IpFamily family = IpFamily.of(address);
    return familyNames(service).contains(family.apiName())
        && (requested.isEmpty() || IpFamily.of(requested) != family || requested.equals(address));
  }

  private static String requestedIp(Service service) {
    return canonical(Objects.requireNonNullElse(service.getSpec().getLoadBalancerIP(), ""));
  }

  /** Addresses are compared as strings, and an IPv6 address has many text forms. */
  private static String canonical(String text) {
    return IpAddresses.isAddress(text) ? IpAddresses.text(InetAddress.ofLiteral(text)) : text;
  }

  /** Returns the names of the Service's IP families, in order. */
  private static List<String> familyNames(Service service) {
    List<String> names = service.getSpec().getIpFamilies();
    return names == null || names.isEmpty() ? List.of(IpFamily.IPV4.apiName()) : names;
  }

  /** Returns the Service's IP families that the pool covers. The others get no address. */
  private static List<IpFamily> families(Service service, LoadBalancerAddressPool pool) {
    return familyNames(service).stream().map(IpFamily::named).filter(pool::has).toList();
  }

  /** Returns whether this controller assigns the Service's addresses. */
  private static boolean isManaged(Service service, LoadBalancerAddressPool pool) {
    String className = service.getSpec() == null ? null : service.getSpec().getLoadBalancerClass();
    return service.getSpec() != null
        && "LoadBalancer".equals(service.getSpec().getType())
        && (className == null ? pool.isDefault() : className.equals(CLASS));
  }

  private static boolean hasPoolCondition(Service service) {
    return service.getStatus() != null
        && service.getStatus().getConditions().stream()
            .anyMatch(one -> LoadBalancerController.CONDITION.equals(one.getType()));
  }

  /** Returns the addresses in the Service's status. */
  static List<String> addresses(Service service) {
    @Nullable List<LoadBalancerIngress> ingress =
        service.getStatus() == null || service.getStatus().getLoadBalancer() == null
            ? null
            : service.getStatus().getLoadBalancer().getIngress();
    return ingress == null
        ? List.of()
        : ingress.stream()
            .flatMap(one -> Stream.ofNullable(one.getIp()))
            .map(LoadBalancerPlan::canonical)
            .toList();
  }
}
