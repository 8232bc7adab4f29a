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
final class BalancerPlan {
  /** Services with this {@code loadBalancerClass}, or none, get addresses from the pool. */
  static final String CLASS = "kontiki.io/load-balancer";

  /** Older Services take precedence for an address. */
  private static final Comparator<Service> AGE =
      Comparator.comparing((Service one) ->
              Objects.requireNonNullElse(one.getMetadata().getCreationTimestamp(), ""))
          .thenComparing((Service one) -> Store.key(one));

  private BalancerPlan() {}

  /** An action for one Service. */
  sealed interface Step {
    Service service();

    /** Set the Service's addresses to exactly these. */
    record Give(Service service, List<String> addresses) implements Step {}

    /** Remove all of the Service's addresses. */
    record Take(Service service) implements Step {}

    /** Allocation failed, and the Service gets no new address. */
    record Refuse(Service service, String why) implements Step {}
  }

  /**
   * Computes the steps.
   *
   * @param given addresses that were written but may not be cached yet, by Service UID
   */
  static List<Step> decide(
      Collection<Service> services, AddressPool pool, Map<String, List<String>> given) {
    List<Step> steps = new ArrayList<>();
    Map<Service, List<String>> waiting = new LinkedHashMap<>();
    AddressUsers users = new AddressUsers();
    for (Service service : services.stream().sorted(AGE).toList()) {
      List<String> has = given.getOrDefault(service.getMetadata().getUid(), addresses(service));
      if (!isServed(service)) {
        if (has.stream().anyMatch(pool::has)) {
          steps.add(new Step.Take(service));
        }
        continue;
      }
      List<String> kept =
          has.stream()
              .filter(one ->
                  pool.has(one) && suits(service, one) && users.conflict(one, service).isEmpty())
              .toList();
      kept.forEach(address -> users.add(address, service));
      List<IpFamily> families = families(service, pool);
      if (!kept.equals(has)
          || families.isEmpty()
          || !kept.stream().map(IpFamily::of).toList().equals(families)) {
        waiting.put(service, kept);
      }
    }
    waiting.forEach((service, kept) -> {
      Step step = place(service, kept, pool, users);
      List<String> has = given.getOrDefault(service.getMetadata().getUid(), addresses(service));
      if (step instanceof Step.Refuse
          && has.stream().anyMatch(one -> pool.has(one) && !kept.contains(one))) {
        // Release first, because another Service may be assigned the address that this one gave up.
        steps.addFirst(kept.isEmpty() ? new Step.Take(service) : new Step.Give(service, kept));
      }
      steps.add(step);
    });
    return steps;
  }

  /** Allocates an address for each IP family, keeping those that the Service already has. */
  private static Step place(
      Service service, List<String> kept, AddressPool pool, AddressUsers users) {
    String wanted = wanted(service);
    if (!wanted.isEmpty() && !pool.has(wanted)) {
      return new Step.Refuse(service, wanted + " is not in the load balancer address pool");
    }
    List<IpFamily> families = families(service, pool);
    if (families.isEmpty()) {
      return new Step.Refuse(
          service,
          "the load balancer pool has no address of family " + String.join(", ", words(service)));
    }
    if (!wanted.isEmpty() && !families.contains(IpFamily.of(wanted))) {
      return new Step.Refuse(service, wanted + " does not match the IP families of the Service");
    }
    List<String> addresses = new ArrayList<>();
    for (IpFamily family : families) {
      boolean isWanted = !wanted.isEmpty() && IpFamily.of(wanted) == family;
      Optional<String> address =
          family.among(kept).stream()
              .findFirst()
              .or(() ->
                  isWanted
                      ? Optional.of(wanted).filter(one -> users.conflict(one, service).isEmpty())
                      : users
                          .shareable(family, service)
                          .or(() -> pool.next(family, users.taken())));
      if (address.isEmpty()) {
        return new Step.Refuse(
            service,
            isWanted
                ? wanted
                    + " is in use by another Service: "
                    + users.conflict(wanted, service).orElseThrow()
                : "the load balancer address pool is exhausted");
      }
      addresses.add(address.get());
    }
    addresses.stream().filter(one -> !kept.contains(one)).forEach(one -> users.add(one, service));
    return new Step.Give(service, addresses);
  }

  /**
   * Returns whether the Service may have an address. If it requests a specific IP, it may have no
   * other of that family.
   */
  private static boolean suits(Service service, String address) {
    String wanted = wanted(service);
    IpFamily family = IpFamily.of(address);
    return words(service).contains(family.word())
        && (wanted.isEmpty() || IpFamily.of(wanted) != family || wanted.equals(address));
  }

  private static String wanted(Service service) {
    return canonical(Objects.requireNonNullElse(service.getSpec().getLoadBalancerIP(), ""));
  }

  /** Addresses are compared as strings, and an IPv6 address has many text forms. */
  private static String canonical(String text) {
    return IpAddresses.isAddress(text) ? IpAddresses.text(InetAddress.ofLiteral(text)) : text;
  }

  /** Returns the names of the Service's IP families, in order. */
  private static List<String> words(Service service) {
    List<String> words = service.getSpec().getIpFamilies();
    return words == null || words.isEmpty() ? List.of(IpFamily.IPV4.word()) : words;
  }

  /** Returns the Service's IP families that the pool covers. The others get no address. */
  private static List<IpFamily> families(Service service, AddressPool pool) {
    return words(service).stream().map(IpFamily::named).filter(pool::has).toList();
  }

  /** Returns whether this controller assigns the Service's addresses. */
  static boolean isServed(Service service) {
    String of = service.getSpec() == null ? null : service.getSpec().getLoadBalancerClass();
    return service.getSpec() != null
        && "LoadBalancer".equals(service.getSpec().getType())
        && (of == null || of.equals(CLASS));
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
            .map(BalancerPlan::canonical)
            .toList();
  }
}
