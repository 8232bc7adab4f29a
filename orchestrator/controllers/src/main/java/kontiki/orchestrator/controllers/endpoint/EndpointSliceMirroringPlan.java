package kontiki.orchestrator.controllers.endpoint;

import static kontiki.orchestrator.controllers.OptionalFields.annotations;

import io.fabric8.kubernetes.api.model.EndpointAddress;
import io.fabric8.kubernetes.api.model.EndpointSubset;
import io.fabric8.kubernetes.api.model.Endpoints;
import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointPort;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointPortBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.objects.LabelSelectors;

/** Computes the EndpointSlices that mirror a user-managed Endpoints object. Pure. */
final class EndpointSliceMirroringPlan {
  /** The maximum number of addresses in all subsets with the same ports; the rest are dropped. */
  static final int MAX_ADDRESSES_PER_SUBSET = 1000;

  /** The maximum number of mirrored subsets; each needs its own slices. */
  static final int MAX_SUBSETS = 100;

  static final String CONTROLLER = "endpointslicemirroring-controller.k8s.io";

  private static final String LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration";

  /** The key by which endpoints are grouped into slices. */
  private record Group(String family, List<EndpointPort> ports) {}

  private EndpointSliceMirroringPlan() {}

  static EndpointSlicePlan decide(Endpoints endpoints, List<EndpointSlice> existing) {
    Map<Group, List<Endpoint>> groups = new LinkedHashMap<>();
    byPorts(endpoints)
        .forEach((ports, subset) -> {
          int remaining = add(groups, ports, subset.getAddresses(), true, MAX_ADDRESSES_PER_SUBSET);
          add(groups, ports, subset.getNotReadyAddresses(), false, remaining);
        });
    List<EndpointSlice> create = new ArrayList<>();
    List<EndpointSlice> update = new ArrayList<>();
    List<EndpointSlice> delete = new ArrayList<>(existing);
    groups.forEach((group, desired) -> {
      Optional<EndpointSlice> old =
          delete.stream()
              .filter(slice -> group.equals(new Group(slice.getAddressType(), slice.getPorts())))
              .findFirst();
      EndpointSlice slice = slice(endpoints, group, desired, old);
      old.ifPresentOrElse(
          known -> {
            delete.remove(known);
            if (!slice.equals(known)) {
              update.add(slice);
            }
          },
          () -> create.add(slice));
    });
    return new EndpointSlicePlan(create, update, delete);
  }

  static boolean hasTooManyAddresses(Endpoints endpoints) {
    return byPorts(endpoints).values().stream()
        .anyMatch(one ->
            one.getAddresses().size() + one.getNotReadyAddresses().size()
                > MAX_ADDRESSES_PER_SUBSET);
  }

  /** Merges the subsets that have the same ports, because they share a slice. */
  private static Map<List<EndpointPort>, EndpointSubset> byPorts(Endpoints endpoints) {
    Map<List<EndpointPort>, EndpointSubset> merged = new LinkedHashMap<>();
    for (EndpointSubset subset : endpoints.getSubsets().stream().limit(MAX_SUBSETS).toList()) {
      EndpointSubset all = merged.computeIfAbsent(ports(subset), _ -> new EndpointSubset());
      all.getAddresses().addAll(subset.getAddresses());
      all.getNotReadyAddresses().addAll(subset.getNotReadyAddresses());
    }
    return merged;
  }

  private static int add(
      Map<Group, List<Endpoint>> groups,
      List<EndpointPort> ports,
      List<EndpointAddress> addresses,
      boolean ready,
      int limit) {
    int remaining = limit;
    for (EndpointAddress address : addresses) {
      if (remaining-- > 0) {
        String ip = IpAddresses.canonical(address.getIp());
        String family = ip.contains(":") ? "IPv6" : "IPv4";
        groups
            .computeIfAbsent(new Group(family, ports), group -> new ArrayList<>())
            .add(
                new EndpointBuilder()
                    .withAddresses(ip)
                    .withNewConditions()
                    .withReady(ready)
                    .endConditions()
                    .withHostname(address.getHostname())
                    .withNodeName(address.getNodeName())
                    .withTargetRef(address.getTargetRef())
                    .build());
      }
    }
    return remaining;
  }

  private static List<EndpointPort> ports(EndpointSubset subset) {
    return subset.getPorts().stream()
        .map(port ->
            new EndpointPortBuilder()
                .withName(port.getName() == null ? "" : port.getName())
                .withProtocol(port.getProtocol() == null ? "TCP" : port.getProtocol())
                .withPort(port.getPort())
                .withAppProtocol(port.getAppProtocol())
                .build())
        .toList();
  }

  private static EndpointSlice slice(
      Endpoints endpoints, Group group, List<Endpoint> desired, Optional<EndpointSlice> old) {
    Map<String, String> labels = new LinkedHashMap<>(LabelSelectors.labels(endpoints));
    labels.put(EndpointSlicePlan.SERVICE_NAME, endpoints.getMetadata().getName());
    labels.put(EndpointSlicePlan.MANAGED_BY, CONTROLLER);
    Map<String, String> annotations = new LinkedHashMap<>(annotations(endpoints));
    annotations.remove(LAST_APPLIED);
    return EndpointSlicePlan.builder(endpoints, old.orElse(null))
        .editMetadata()
        .withLabels(labels)
        .withAnnotations(annotations)
        .endMetadata()
        .withAddressType(group.family())
        .withPorts(group.ports())
        .withEndpoints(desired)
        .build();
  }
}
