package kontiki.orchestrator.controllers.objectmetrics;

import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.NamespaceStatus;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeAddress;
import io.fabric8.kubernetes.api.model.NodeCondition;
import io.fabric8.kubernetes.api.model.NodeSpec;
import io.fabric8.kubernetes.api.model.NodeStatus;
import io.fabric8.kubernetes.api.model.NodeSystemInfo;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimSpec;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimStatus;
import io.fabric8.kubernetes.api.model.PersistentVolumeSpec;
import io.fabric8.kubernetes.api.model.PersistentVolumeStatus;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceQuota;
import io.fabric8.kubernetes.api.model.ResourceQuotaStatus;
import io.fabric8.kubernetes.api.model.Taint;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import kontiki.orchestrator.client.Informer;

/** The metric families of nodes, namespaces, quotas and volumes. */
final class ClusterResourceMetrics {
  private static final String ROLE_PREFIX = "node-role.kubernetes.io/";
  private static final String PHASE_HELP = "1 for the current phase.";
  private static final List<String> NAMESPACE_PHASES = List.of("Active", "Terminating");
  private static final List<String> PVC_PHASES = List.of("Lost", "Bound", "Pending");
  private static final List<String> PV_PHASES =
      List.of("Pending", "Available", "Bound", "Released", "Failed");

  private ClusterResourceMetrics() {}

  static KindMetrics<Node> nodes(Informer<Node> informer) {
    KindMetrics<Node> kind = new KindMetrics<>(informer, "node");
    kind.family("info", "The node's versions and addresses.", ClusterResourceMetrics::nodeInfo)
        .family("role", "One series for each role.", ClusterResourceMetrics::roles);
    kind.part(Node::getSpec, NodeSpec::new)
        .flag("spec_unschedulable", "1 if the node is cordoned.", NodeSpec::getUnschedulable)
        .family("spec_taint", "One series for each taint.", ClusterResourceMetrics::taints);
    kind.part(Node::getStatus, NodeStatus::new)
        .family(
            "status_capacity",
            "Total resources.",
            (status, out) -> out.resources(status.getCapacity()))
        .family(
            "status_allocatable",
            "Resources for pods.",
            (status, out) -> out.resources(status.getAllocatable()))
        .family(
            "status_condition", "Status of each condition.", ClusterResourceMetrics::conditions);
    return kind;
  }

  private static void nodeInfo(Node node, Samples out) {
    NodeSpec spec = Objects.requireNonNullElseGet(node.getSpec(), NodeSpec::new);
    NodeStatus status = Objects.requireNonNullElseGet(node.getStatus(), NodeStatus::new);
    NodeSystemInfo system =
        Objects.requireNonNullElseGet(status.getNodeInfo(), NodeSystemInfo::new);
    String internalIp = "";
    for (NodeAddress address : status.getAddresses()) {
      if ("InternalIP".equals(address.getType())) {
        internalIp = address.getAddress();
      }
    }
    out.add(
        1,
        "kernel_version",
        system.getKernelVersion(),
        "os_image",
        system.getOsImage(),
        "container_runtime_version",
        system.getContainerRuntimeVersion(),
        "kubelet_version",
        system.getKubeletVersion(),
        "kubeproxy_version",
        "deprecated",
        "provider_id",
        spec.getProviderID(),
        "pod_cidr",
        spec.getPodCIDR(),
        "system_uuid",
        system.getSystemUUID(),
        "internal_ip",
        internalIp);
  }

  private static void roles(Node node, Samples out) {
    for (String label : node.getMetadata().getLabels().keySet()) {
      if (label.startsWith(ROLE_PREFIX)) {
        out.add(1, "role", label.substring(ROLE_PREFIX.length()));
      }
    }
  }

  private static void taints(NodeSpec spec, Samples out) {
    for (Taint taint : spec.getTaints()) {
      out.add(1, "key", taint.getKey(), "value", taint.getValue(), "effect", taint.getEffect());
    }
  }

  private static void conditions(NodeStatus status, Samples out) {
    for (NodeCondition condition : status.getConditions()) {
      out.condition("status", condition.getStatus(), "condition", condition.getType());
    }
  }

  static KindMetrics<Namespace> namespaces(Informer<Namespace> informer) {
    KindMetrics<Namespace> kind = new KindMetrics<>(informer, "namespace");
    kind.part(Namespace::getStatus, NamespaceStatus::new)
        .family(
            "status_phase",
            PHASE_HELP,
            (status, out) -> out.oneOf("phase", NAMESPACE_PHASES, status.getPhase()));
    return kind;
  }

  static KindMetrics<ResourceQuota> quotas(Informer<ResourceQuota> informer) {
    KindMetrics<ResourceQuota> kind = new KindMetrics<>(informer, "resourcequota");
    kind.part(ResourceQuota::getStatus, ResourceQuotaStatus::new)
        .family(
            "",
            "Limit and usage of each resource.",
            (status, out) -> {
              quota(status.getHard(), "hard", out);
              quota(status.getUsed(), "used", out);
            });
    return kind;
  }

  private static void quota(Map<String, Quantity> amounts, String type, Samples out) {
    amounts.forEach(
        (resource, amount) -> out.add(Samples.number(amount), "resource", resource, "type", type));
  }

  static KindMetrics<PersistentVolume> volumes(Informer<PersistentVolume> informer) {
    KindMetrics<PersistentVolume> kind = new KindMetrics<>(informer, "persistentvolume");
    kind.part(PersistentVolume::getSpec, PersistentVolumeSpec::new)
        .family("capacity_bytes", "Capacity.", (spec, out) -> storage(spec.getCapacity(), out));
    kind.part(PersistentVolume::getStatus, PersistentVolumeStatus::new)
        .family(
            "status_phase",
            PHASE_HELP,
            (status, out) -> out.oneOf("phase", PV_PHASES, status.getPhase()));
    return kind;
  }

  static KindMetrics<PersistentVolumeClaim> volumeClaims(Informer<PersistentVolumeClaim> informer) {
    KindMetrics<PersistentVolumeClaim> kind = new KindMetrics<>(informer, "persistentvolumeclaim");
    kind.family(
        "labels",
        "The label that excludes a PVC from the standard alerts.",
        ClusterResourceMetrics::alertLabel);
    kind.part(PersistentVolumeClaim::getSpec, PersistentVolumeClaimSpec::new)
        .family(
            "info",
            "The PVC's storage class and PV.",
            (spec, out) ->
                out.add(
                    1,
                    "storageclass",
                    spec.getStorageClassName(),
                    "volumename",
                    spec.getVolumeName(),
                    "volumemode",
                    spec.getVolumeMode()))
        .family(
            "access_mode",
            "One series for each access mode.",
            (spec, out) -> spec.getAccessModes().forEach(mode -> out.add(1, "access_mode", mode)))
        .family(
            "resource_requests_storage_bytes",
            "Requested storage.",
            (spec, out) -> storage(spec.getResources().getRequests(), out));
    kind.part(PersistentVolumeClaim::getStatus, PersistentVolumeClaimStatus::new)
        .family(
            "status_phase",
            PHASE_HELP,
            (status, out) -> out.oneOf("phase", PVC_PHASES, status.getPhase()));
    return kind;
  }

  /** Exports only this label, because the others would be an unbounded set of label names. */
  private static void alertLabel(PersistentVolumeClaim pvc, Samples out) {
    Map<String, String> labels = pvc.getMetadata().getLabels();
    String excluded =
        labels.getOrDefault("excluded-from-alerts", labels.get("excluded_from_alerts"));
    out.add(1, "label_excluded_from_alerts", excluded);
  }

  private static void storage(Map<String, Quantity> amounts, Samples out) {
    Quantity amount = amounts.get("storage");
    if (amount != null) {
      out.add(Samples.number(amount));
    }
  }
}
