package kontiki.orchestrator.api.validation;

import java.util.List;
import java.util.Map;

/** Generates the API warnings of PVs, the storage kinds and RuntimeClasses. Stateless. */
final class StorageWarnings {
  private static final String MOUNT_OPTIONS = "volume.beta.kubernetes.io/mount-options";

  /** The field and the status of each deprecated volume source. */
  private static final List<Map.Entry<String, String>> DEPRECATED_SOURCES =
      List.of(
          Map.entry("cephfs", "deprecated in v1.28, non-functional in v1.31+"),
          Map.entry("photonPersistentDisk", "deprecated in v1.11, non-functional in v1.16+"),
          Map.entry("scaleIO", "deprecated in v1.16, non-functional in v1.22+"),
          Map.entry("storageos", "deprecated in v1.22, non-functional in v1.25+"),
          Map.entry("glusterfs", "deprecated in v1.25, non-functional in v1.26+"),
          Map.entry("rbd", "deprecated in v1.28, non-functional in v1.31+"));

  private StorageWarnings() {}

  static void volume(ValidatedObjectView volume, List<String> found) {
    if (volume.child("metadata").child("annotations").has(MOUNT_OPTIONS)) {
      found.add(
          "metadata.annotations["
              + MOUNT_OPTIONS
              + "]: deprecated since v1.31; use \"mountOptions\" attribute instead");
    }
    ValidatedObjectView spec = volume.child("spec");
    for (ValidatedObjectView term :
        spec.child("nodeAffinity").child("required").children("nodeSelectorTerms")) {
      expressions(term, "matchExpressions", found);
    }
    for (Map.Entry<String, String> source : DEPRECATED_SOURCES) {
      if (spec.has(source.getKey())) {
        found.add(spec.path(source.getKey()) + ": " + source.getValue());
      }
    }
  }

  static void storageClass(ValidatedObjectView type, List<String> found) {
    for (ValidatedObjectView term : type.children("allowedTopologies")) {
      for (ValidatedObjectView expression : term.children("matchLabelExpressions")) {
        nodeLabel(expression.path("key") + ": ", expression.string("key"), found);
      }
    }
  }

  static void storageCapacity(ValidatedObjectView capacity, List<String> found) {
    ValidatedObjectView topology = capacity.child("nodeTopology");
    expressions(topology, "matchExpressions", found);
    for (String key : topology.child("matchLabels").fields().keys()) {
      nodeLabel(topology.path("matchLabels." + key) + ": ", key, found);
    }
  }

  static void runtimeClass(ValidatedObjectView type, List<String> found) {
    for (String key : type.child("scheduling").child("nodeSelector").fields().keys()) {
      nodeLabel("scheduling.nodeSelector: ", key, found);
    }
  }

  private static void expressions(ValidatedObjectView term, String name, List<String> found) {
    for (ValidatedObjectView expression : term.children(name)) {
      String key = expression.string("key");
      nodeLabel(expression.path("key") + ": " + key + " is ", key, found);
    }
  }

  private static void nodeLabel(String prefix, String key, List<String> found) {
    String advice = PodWarnings.DEPRECATED_NODE_LABELS.get(key);
    if (advice != null) {
      found.add(prefix + advice);
    }
  }
}
