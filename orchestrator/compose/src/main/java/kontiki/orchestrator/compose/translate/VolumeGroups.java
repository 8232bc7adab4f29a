package kontiki.orchestrator.compose.translate;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.compose.load.ComposeNode;
import kontiki.orchestrator.compose.load.ComposeProject;

/**
 * The volumes that must be on one node, because services mount several of them. A volume is created
 * where its first pod runs, so all services of a group need pod affinity. Immutable.
 */
public final class VolumeGroups {
  private static final String LABEL = "compose.kontiki.io/volume-group";

  private final ComposeProject project;
  private final BindMountClaims binds;
  private final Map<String, SortedSet<String>> groupsByPvc = new HashMap<>();

  /** Groups only the named volumes. */
  public VolumeGroups(ComposeProject project) {
    this(project, ProjectTranslator.BindMounts.SHARED);
  }

  /** Includes services that are not enabled, because they may be started later. */
  VolumeGroups(ComposeProject project, ProjectTranslator.BindMounts mode) {
    this.project = project;
    this.binds = new BindMountClaims(project, mode);
    for (ComposeNode service : project.allServices().entries().values()) {
      SortedSet<String> group = new TreeSet<>();
      for (String pvc : pvcNames(service)) {
        if (!group.contains(pvc)) {
          group.addAll(groupsByPvc.getOrDefault(pvc, new TreeSet<>(List.of(pvc))));
        }
      }
      group.forEach(pvc -> groupsByPvc.put(pvc, group));
    }
  }

  BindMountClaims binds() {
    return binds;
  }

  /** Returns the names of the PVCs in a service's group, or none if there is only one. */
  List<String> of(ComposeNode service) {
    return pvcNames(service).stream()
        .findFirst()
        .map(groupsByPvc::get)
        .filter(group -> group.size() > 1)
        .map(List::copyOf)
        .orElse(List.of());
  }

  /** Returns the PVCs that {@code up} creates for the enabled services. */
  public Set<String> ofEnabledServices() {
    Set<String> names = new TreeSet<>();
    project.services().values().forEach(service -> names.addAll(pvcNames(service)));
    return names;
  }

  /** Makes the pods of a service run on the same node as the other pods of its group. */
  void addAffinity(ServiceContext service, JsonObject pod, JsonObject podLabels) {
    List<String> group = of(service.get());
    if (!group.isEmpty()) {
      String name = ObjectNames.dnsLabel(group.getFirst());
      podLabels.put(LABEL, name);
      JsonObject labels =
          JsonObject.of(
              ObjectNames.PROJECT_LABEL, ObjectNames.projectLabel(project.name()), LABEL, name);
      pod.ensureObject("affinity")
          .ensureObject("podAffinity")
          .ensureList(PlacementTranslator.REQUIRED)
          .add(PlacementTranslator.topologyTerm(labels, PlacementTranslator.HOSTNAME));
    }
  }

  /** Leaves out external volumes, which may be reachable from all nodes. */
  private List<String> pvcNames(ComposeNode service) {
    Stream<String> named =
        service.get("volumes").items().stream()
            .filter(mount -> mount.get("type").is("volume") && mount.get("source").isSet())
            .map(mount -> mount.get("source").text())
            .filter(key -> !project.fullModel().get("volumes", key, "external").isTrue())
            .map(key -> VolumeTranslator.objectName(project, "volumes", key));
    return Stream.concat(named, binds.paths(service).stream().map(BindMountClaims::name)).toList();
  }
}
