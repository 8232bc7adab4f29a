package kontiki.orchestrator.apiserver.monitoring;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.apiserver.bootstrap.ApiServerEndpointReconciler;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.registry.ObjectMetadataAccessor;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;

/**
 * Finds the control planes and nodes that have metrics endpoints, in the watch caches. A host that
 * is down is found until its Node is deleted. Thread-safe.
 */
final class MetricsTargetDirectory {
  static final String LEASES = "leases.coordination.k8s.io";
  static final String NAMESPACE = "kube-system";

  /** NodeRestriction does not let a node set this label. */
  private static final String CONTROL_PLANE_LABEL = "node-role.kubernetes.io/control-plane";

  private static final String SIMULATED_LABEL = "kontiki.simulated";

  private final ResourceRegistry registry;
  private final ControlPlaneTargets local;

  MetricsTargetDirectory(ResourceRegistry registry, ControlPlaneTargets local) {
    this.registry = registry;
    this.local = local;
  }

  ControlPlaneTargets local() {
    return local;
  }

  /** Returns this control plane, and then the others that have published their targets. */
  List<ControlPlaneTargets> controlPlanes() {
    List<ControlPlaneTargets> all = new ArrayList<>(List.of(local));
    Set<String> others = new TreeSet<>(controlPlaneAddresses());
    others.remove(local.address());
    for (String address : others) {
      CachedObject lease =
          registry
              .resource(LEASES)
              .cached(NAMESPACE, ApiServerEndpointReconciler.leaseName(address));
      if (lease != null && address.equals(lease.tree().stringAt("spec", "holderIdentity"))) {
        String annotation =
            ObjectMetadataAccessor.annotation(lease.tree(), ControlPlaneTargets.ANNOTATION);
        ControlPlaneTargets.parse(address, annotation).ifPresent(all::add);
      }
    }
    return all;
  }

  /** Returns the addresses of the live API servers and of all control plane nodes. */
  private Set<String> controlPlaneAddresses() {
    Set<String> addresses = new HashSet<>();
    JsonObject endpoints = registry.resource("endpoints").cachedTree("default", "kubernetes");
    if (endpoints != null) {
      addresses.addAll(ApiServerEndpointReconciler.addresses(endpoints));
    }
    for (CachedObject node : registry.cache("nodes").all()) {
      if (node.labels().has(CONTROL_PLANE_LABEL)) {
        node.tree().ensureObject("status").objects("addresses").stream()
            .map(address -> address.string("address", ""))
            .filter(IpAddresses::isAddress)
            .forEach(address -> addresses.add(IpAddresses.canonical(address)));
      }
    }
    return addresses;
  }

  /** Returns the names of the nodes that run a kubelet, sorted. */
  List<String> nodes() {
    List<String> names = new ArrayList<>();
    for (CachedObject node : registry.cache("nodes").all()) {
      if (!node.labels().has(SIMULATED_LABEL)) {
        names.add(node.name());
      }
    }
    names.sort(null);
    return names;
  }
}
