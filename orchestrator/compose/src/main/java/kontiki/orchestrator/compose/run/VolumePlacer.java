package kontiki.orchestrator.compose.run;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import kontiki.base.platform.Platform;
import kontiki.orchestrator.api.backup.BackupCoverage;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.CtlFetchedObject;
import kontiki.orchestrator.compose.load.ComposeException;
import kontiki.orchestrator.compose.translate.ObjectKind;
import kontiki.orchestrator.compose.translate.ProjectObject;
import kontiki.orchestrator.compose.translate.ServicePlan;
import kontiki.orchestrator.objects.volume.Claims;
import kontiki.orchestrator.objects.volume.NodeDisk;

/**
 * Keeps the volumes of a group on one node's disk. Pod affinity does that only while another pod of
 * the group runs.
 */
record VolumePlacer(ProjectClient client) {
  private static final String PROVISIONER = "volume.kubernetes.io/storage-provisioner";

  /** Fails if the service's pods could never be scheduled. */
  void check(ServicePlan plan) {
    checkBindMounts(plan);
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

  /** Creates the missing PVCs of bind mounts whose files are known to be on a node. */
  void placeBindMounts(ServicePlan plan) {
    for (ProjectObject pvc : plan.supporting()) {
      String path = pvc.text("metadata", "annotations", BackupCoverage.HOST_PATH);
      if (!path.isEmpty() && client.find(pvc).isEmpty()) {
        nodesThatMount(path).stream()
            .findFirst()
            .or(() -> ownNode(plan, path))
            .ifPresent(node -> create(pvc, node));
      }
    }
  }

  /**
   * Returns this host's node if it has the files, and nothing else decides where a service runs.
   */
  private Optional<String> ownNode(ServicePlan plan, String path) {
    JsonObject pod = plan.workload().json().objectOrEmpty("spec", "template", "spec");
    if (pod.has("nodeSelector")
        || pod.at("affinity", "nodeAffinity") != null
        || !nodesByPvc(pvcsOfGroup(plan)).isEmpty()
        || plan.supporting().stream()
            .anyMatch(object -> object.kind() == ObjectKind.PVC && client.find(object).isPresent())
        || !Files.exists(Path.of(path))) {
      return Optional.empty();
    }
    try {
      String hostname = Platform.readProc("sys/kernel/hostname").orElse("").strip();
      return client.readyNodes().stream()
          .filter(node -> node.json().objectOrEmpty("spec").objects("taints").isEmpty())
          .map(CtlFetchedObject::name)
          .filter(hostname::equalsIgnoreCase)
          .findFirst();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Creates a PVC whose volume will be on a node. */
  void create(ProjectObject pvc, String node) {
    JsonObject json = pvc.json().deepCopy();
    json.ensureObject("metadata").ensureObject("annotations").put(Claims.SELECTED_NODE, node);
    client.create(new ProjectObject(ObjectKind.PVC, json));
  }

  private void checkBindMounts(ServicePlan plan) {
    for (ProjectObject pvc : plan.supporting()) {
      String path = pvc.text("metadata", "annotations", BackupCoverage.HOST_PATH);
      if (path.isEmpty() || client.find(pvc).isPresent()) {
        continue;
      }
      Set<String> nodes = nodesThatMount(path);
      if (nodes.size() > 1 && !nodesAreLocal()) {
        throw new ComposeException(
            "pods use %s on the nodes %s, and a writable bind mount must stay on one; if the nodes share these files, use --bind-mounts shared, or else move the data to one node and run 'kontiki compose down' first, which deletes the pods"
                .formatted(path, nodes));
      }
    }
  }

  private boolean nodesAreLocal() {
    try {
      return client.nodesAreLocal();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Set<String> nodesThatMount(String path) {
    return client.list(ObjectKind.POD).stream()
        .filter(pod ->
            pod.objects("spec", "volumes").stream()
                .anyMatch(volume ->
                    (volume.stringOrEmpty("hostPath", "path") + "/").startsWith(path + "/")))
        .map(pod -> pod.text("spec", "nodeName"))
        .filter(node -> !node.isEmpty())
        .collect(Collectors.toCollection(TreeSet::new));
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
