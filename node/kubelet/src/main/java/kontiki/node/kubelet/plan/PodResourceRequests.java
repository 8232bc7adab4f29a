package kontiki.node.kubelet.plan;

import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import kontiki.orchestrator.api.quota.Amounts;
import kontiki.orchestrator.api.quota.PodAmounts;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.Json;

/**
 * The node resources and host ports that a pod reserves.
 *
 * @param amounts its requests, its overhead, and one unit of {@code pods}
 * @param ports its host ports
 */
public record PodResourceRequests(Amounts amounts, List<HostPort> ports) {
  private static final String ANY_ADDRESS = "0.0.0.0";

  /** A host port. */
  record HostPort(String protocol, String address, int number) {
    boolean conflictsWith(HostPort other) {
      return number == other.number
          && protocol.equals(other.protocol)
          && (address.equals(other.address)
              || address.equals(ANY_ADDRESS)
              || other.address.equals(ANY_ADDRESS));
    }
  }

  public PodResourceRequests {
    ports = List.copyOf(ports);
  }

  public static PodResourceRequests of(PodSpec spec) {
    JsonObject tree = tree(spec);
    return new PodResourceRequests(
        PodAmounts.requests(tree)
            .plus(PodAmounts.overhead(tree))
            .with("pods", kontiki.orchestrator.api.value.Quantity.parse("1")),
        PodSpecContainers.hostPorts(PodSpecContainers.all(spec)).stream()
            .map(port ->
                new HostPort(
                    Objects.requireNonNullElse(port.getProtocol(), "TCP"),
                    port.getHostIP() == null || port.getHostIP().isEmpty()
                        ? ANY_ADDRESS
                        : port.getHostIP(),
                    port.getHostPort()))
            .toList());
  }

  /** Returns whether a resource is an extended resource rather than a native one. */
  public static boolean isExtended(String resource) {
    return resource.contains("/") && !resource.contains("kubernetes.io/");
  }

  /**
   * Returns the allocatable amounts to check this pod against. A native resource that the node does
   * not advertise, such as huge pages, counts as zero. An unadvertised extended resource is not
   * checked, because its device plugin may still register; the container waits for that.
   */
  public Amounts effectiveAllocatable(Amounts allocatable) {
    Amounts effective = allocatable;
    for (String resource : amounts.names()) {
      if (!allocatable.has(resource) && !isExtended(resource)) {
        effective = effective.with(resource, kontiki.orchestrator.api.value.Quantity.ZERO);
      }
    }
    return effective;
  }

  /** Returns how much of what this pod requests is not free next to the other pods. */
  public Amounts missing(List<PodResourceRequests> others, Amounts allocatable) {
    Amounts total =
        others.stream().map(PodResourceRequests::amounts).reduce(amounts, Amounts::plus);
    return PreemptionPlanner.excess(total, allocatable)
        .only(allocatable.names())
        .only(PreemptionPlanner.excess(amounts, Amounts.NONE).names());
  }

  /** Returns the requests and limits of the whole pod, including its overhead. */
  public static ResourceRequirements totals(PodSpec spec) {
    ResourceRequirements totals = new ResourceRequirements();
    if (spec.getOverhead().isEmpty()
        && PodResizePlanner.resources(spec).values().stream().allMatch(totals::equals)) {
      return totals;
    }
    JsonObject tree = tree(spec);
    Amounts limits = PodAmounts.limits(tree);
    PodAmounts.requests(tree)
        .plus(PodAmounts.overhead(tree))
        .byName()
        .forEach((name, amount) -> totals.getRequests().put(name, new Quantity(amount.toString())));
    limits
        .plus(PodAmounts.overhead(tree).only(limits.names()))
        .byName()
        .forEach((name, amount) -> totals.getLimits().put(name, new Quantity(amount.toString())));
    var cgroup = PodCgroupResourceCalculator.ofPod(spec);
    totals
        .getLimits()
        .keySet()
        .removeIf(name ->
            name.equals("cpu")
                ? cgroup.cpuQuotaMicros() == null
                : name.equals("memory") && cgroup.memoryBytes() == null);
    return totals;
  }

  /** Converts a resource list from a node status. */
  public static Amounts amounts(Map<String, Quantity> quantities) {
    return Amounts.of(tree(quantities));
  }

  private static JsonObject tree(Object value) {
    return kontiki.orchestrator.api.tree.Json.parseObject(Json.write(value));
  }
}
