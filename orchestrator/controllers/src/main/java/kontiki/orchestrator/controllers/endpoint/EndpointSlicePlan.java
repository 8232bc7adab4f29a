package kontiki.orchestrator.controllers.endpoint;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointPort;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointPortBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSliceBuilder;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import kontiki.orchestrator.client.Owners;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.objects.LabelSelectors;
import org.jspecify.annotations.Nullable;

/**
 * The slices to create, update and delete so that a Service's slices contain exactly its backends.
 * Pure. Endpoints stay in their current slice where possible, to minimize updates.
 */
record EndpointSlicePlan(
    List<EndpointSlice> create, List<EndpointSlice> update, List<EndpointSlice> delete) {
  static final int MAX_ENDPOINTS_PER_SLICE = 100;

  static final String SERVICE_NAME = "kubernetes.io/service-name";
  static final String MANAGED_BY = "endpointslice.kubernetes.io/managed-by";
  static final String CONTROLLER = "endpointslice-controller.k8s.io";
  static final String HEADLESS = "service.kubernetes.io/headless";

  static final String ZONE = "topology.kubernetes.io/zone";

  static EndpointSlicePlan decide(
      Service service,
      List<Pod> pods,
      List<EndpointSlice> existing,
      Function<String, Optional<Node>> nodes,
      Supplier<ZoneCpuDistribution> shares) {
    List<EndpointSlice> create = new ArrayList<>();
    List<EndpointSlice> update = new ArrayList<>();
    List<EndpointSlice> delete = new ArrayList<>(existing);
    for (String family : EndpointPod.families(service)) {
      Map<List<EndpointPort>, Map<String, Endpoint>> groups = new LinkedHashMap<>();
      List<EndpointPod> backends = EndpointPod.of(service, pods, family);
      List<Endpoint> plain = backends.stream().map(one -> endpoint(service, one, nodes)).toList();
      Iterator<Endpoint> hinted = TopologyHints.apply(service, plain, shares).iterator();
      IdentityHashMap<List<EndpointPod.Port>, Map<String, Endpoint>> byPorts =
          new IdentityHashMap<>();
      for (EndpointPod backend : backends) {
        byPorts
            .computeIfAbsent(
                backend.ports(),
                _ -> groups.computeIfAbsent(ports(backend), _ -> new LinkedHashMap<>()))
            .put(uid(backend), hinted.next());
      }
      if (groups.isEmpty()) {
        groups.put(List.of(), new LinkedHashMap<>());
      }
      groups.forEach((ports, endpoints) -> {
        List<EndpointSlice> matching =
            delete.stream()
                .filter(s -> family.equals(s.getAddressType()) && ports.equals(s.getPorts()))
                .filter(s -> Owners.isControlledBy(s, service))
                .toList();
        delete.removeAll(matching);
        fill(new Group(service, family, ports), endpoints, matching, create, update, delete);
      });
    }
    EndpointSlicePlan plan = new EndpointSlicePlan(create, update, delete);
    if (!service.isMarkedForDeletion()) {
      return plan;
    }
    // A finalizer may keep a Service for long, but the garbage collector would delete a new slice.
    plan = plan.reusingSlices();
    return new EndpointSlicePlan(
        List.of(),
        plan.update,
        plan.delete.stream().filter(slice -> Owners.isControlledBy(slice, service)).toList());
  }

  /** Updates a slice that would be deleted instead of creating another, which saves a write. */
  EndpointSlicePlan reusingSlices() {
    EndpointSlicePlan plan =
        new EndpointSlicePlan(new ArrayList<>(), new ArrayList<>(update), new ArrayList<>(delete));
    for (EndpointSlice slice : create) {
      Optional<EndpointSlice> spare =
          plan.delete.stream()
              .filter(old -> old.getAddressType().equals(slice.getAddressType()))
              .filter(old -> Owners.controllerOf(old).equals(Owners.controllerOf(slice)))
              .findFirst();
      if (spare.isEmpty()) {
        plan.create.add(slice);
        continue;
      }
      plan.delete.remove(spare.get());
      ObjectMeta old = spare.get().getMetadata();
      plan.update.add(
          new EndpointSliceBuilder(slice)
              .editMetadata()
              .withName(old.getName())
              .withResourceVersion(old.getResourceVersion())
              .endMetadata()
              .build());
    }
    return plan;
  }

  private record Group(Service service, String family, List<EndpointPort> ports) {}

  private static void fill(
      Group group,
      Map<String, Endpoint> desired,
      List<EndpointSlice> slices,
      List<EndpointSlice> create,
      List<EndpointSlice> update,
      List<EndpointSlice> delete) {
    Map<String, Endpoint> unplaced = new LinkedHashMap<>(desired);
    Map<EndpointSlice, List<Endpoint>> kept = new LinkedHashMap<>();
    for (EndpointSlice slice : slices) {
      List<Endpoint> retained = new ArrayList<>();
      for (Endpoint endpoint : slice.getEndpoints()) {
        String uid = endpoint.getTargetRef() == null ? "" : endpoint.getTargetRef().getUid();
        Endpoint now = unplaced.remove(uid);
        if (now != null) {
          retained.add(now);
        }
      }
      kept.put(slice, retained);
    }
    List<Endpoint> remaining = new ArrayList<>(unplaced.values());
    kept.forEach((slice, endpoints) -> {
      while (endpoints.size() < MAX_ENDPOINTS_PER_SLICE && !remaining.isEmpty()) {
        endpoints.add(remaining.remove(0));
      }
    });
    boolean any = kept.values().stream().anyMatch(list -> !list.isEmpty()) || !remaining.isEmpty();
    boolean placeholder = !any;
    for (var e : kept.entrySet()) {
      EndpointSlice desiredSlice = slice(group, e.getKey(), e.getValue());
      if (e.getValue().isEmpty() && !placeholder) {
        delete.add(e.getKey());
      } else if (!desiredSlice.equals(e.getKey())) {
        update.add(desiredSlice);
      }
      placeholder &= !e.getValue().isEmpty();
    }
    for (int i = 0; i < remaining.size(); i += MAX_ENDPOINTS_PER_SLICE) {
      create.add(
          slice(
              group,
              null,
              remaining.subList(i, Math.min(remaining.size(), i + MAX_ENDPOINTS_PER_SLICE))));
    }
    if (!any && kept.isEmpty()) {
      create.add(slice(group, null, List.of()));
    }
  }

  private static EndpointSlice slice(
      Group group, @Nullable EndpointSlice old, List<Endpoint> endpoints) {
    Service service = group.service();
    return builder(service, old)
        .editMetadata()
        .withLabels(labels(service))
        .endMetadata()
        .withAddressType(group.family())
        .withPorts(group.ports())
        .withEndpoints(endpoints)
        .build();
  }

  /** Returns a builder for a copy of the old slice, or for a new slice of the owner. */
  static EndpointSliceBuilder builder(HasMetadata owner, @Nullable EndpointSlice old) {
    return old != null
        ? new EndpointSliceBuilder(old)
        : new EndpointSliceBuilder()
            .withNewMetadata()
            .withGenerateName(owner.getMetadata().getName() + "-")
            .withNamespace(owner.getMetadata().getNamespace())
            .withOwnerReferences(Owners.controller(owner))
            .endMetadata();
  }

  private static Map<String, String> labels(Service service) {
    Map<String, String> labels = EndpointPod.inheritedLabels(service);
    labels.put(SERVICE_NAME, service.getMetadata().getName());
    labels.put(MANAGED_BY, CONTROLLER);
    return labels;
  }

  private static String uid(EndpointPod backend) {
    return backend.pod().getMetadata().getUid();
  }

  private static List<EndpointPort> ports(EndpointPod backend) {
    Set<EndpointPort> out = new LinkedHashSet<>();
    for (EndpointPod.Port port : backend.ports()) {
      out.add(
          new EndpointPortBuilder()
              .withName(port.name())
              .withProtocol(port.protocol())
              .withPort(port.number())
              .withAppProtocol(port.appProtocol())
              .build());
    }
    return List.copyOf(out);
  }

  private static Endpoint endpoint(
      Service service, EndpointPod backend, Function<String, Optional<Node>> nodes) {
    String nodeName = Pods.nodeName(backend.pod());
    String zone =
        nodes.apply(nodeName).map(node -> LabelSelectors.labels(node).get(ZONE)).orElse(null);
    return new EndpointBuilder()
        .withAddresses(backend.address())
        .withNewConditions()
        .withReady(backend.ready())
        .withServing(backend.serving())
        .withTerminating(backend.terminating())
        .endConditions()
        .withHostname(backend.hostname(service))
        .withNodeName(nodeName.isEmpty() ? null : nodeName)
        .withZone(zone)
        .withTargetRef(backend.reference())
        .build();
  }
}
