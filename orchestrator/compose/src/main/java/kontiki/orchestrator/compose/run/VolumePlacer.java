package kontiki.orchestrator.compose.run;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.volume.Claims;
import kontiki.orchestrator.client.volume.NodeDisk;
import kontiki.orchestrator.compose.load.ComposeException;
import kontiki.orchestrator.compose.translate.ObjectKind;
import kontiki.orchestrator.compose.translate.ProjectObject;
import kontiki.orchestrator.compose.translate.ServicePlan;

/**
 * Keeps the volumes of a group on one node's disk. Pod affinity does that only while another pod of
 * the group runs.
 */
record VolumePlacer(ProjectClient client) {
  private static final String PROVISIONER = "volume.kubernetes.io/storage-provisioner";

  /** Fails if the service's pods could never be scheduled. */
  void check(ServicePlan plan) {
    Map<String, String> nodesByPvc = nodesByPvc(pvcsOfGroup(plan));
    if (Set.copyOf(nodesByPvc.values()).size() > 1) {
      throw new ComposeException(
          "services mount these volumes together, but they are on different nodes: "
              + nodesByPvc
              + "; copy the data to volumes on one node, or mount them in separate services");
    }
  }

  /** Assigns the new volumes of a service's group to the node that has the others. */
  void place(ServicePlan plan) {
    List<ProjectObject> pvcs = pvcsOfGroup(plan);
    nodesByPvc(pvcs).values().stream()
        .findFirst()
        .ifPresent(node ->
            pvcs.stream()
                .filter(
                    pvc -> selectedNode(pvc).isEmpty() && pvc.text("spec", "volumeName").isEmpty())
                .forEach(pvc ->
                    client.patchMetadata(
                        pvc,
                        JsonObject.of("annotations", JsonObject.of(Claims.SELECTED_NODE, node)))));
  }

  static boolean inSameGroup(ServicePlan one, ServicePlan other) {
    return !Collections.disjoint(one.startup().volumeGroup(), other.startup().volumeGroup());
  }

  private List<ProjectObject> pvcsOfGroup(ServicePlan plan) {
    List<String> group = plan.startup().volumeGroup();
    return group.isEmpty()
        ? List.of()
        : client.list(ObjectKind.PVC).stream().filter(pvc -> group.contains(pvc.name())).toList();
  }

  /** Leaves out volumes of other provisioners, which may be attached to any node. */
  private static Map<String, String> nodesByPvc(List<ProjectObject> pvcs) {
    Map<String, String> nodes = new TreeMap<>();
    pvcs.stream()
        .filter(pvc ->
            !selectedNode(pvc).isEmpty()
                && pvc.text("metadata", "annotations", PROVISIONER).equals(NodeDisk.DRIVER))
        .forEach(pvc -> nodes.put(pvc.name(), selectedNode(pvc)));
    return nodes;
  }

  private static String selectedNode(ProjectObject pvc) {
    return pvc.text("metadata", "annotations", Claims.SELECTED_NODE);
  }
}
