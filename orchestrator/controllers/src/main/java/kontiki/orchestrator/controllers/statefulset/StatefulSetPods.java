package kontiki.orchestrator.controllers.statefulset;

import static kontiki.orchestrator.controllers.OptionalFields.orDefault;
import static kontiki.orchestrator.controllers.OptionalFields.orZero;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import kontiki.orchestrator.controllers.history.ControllerRevisions;
import kontiki.orchestrator.controllers.pod.PodTemplates;
import kontiki.orchestrator.objects.LabelSelectors;

/** Builds a StatefulSet's pods and derives their identity from their ordinals. Pure. */
final class StatefulSetPods {
  private static final String POD_NAME = "statefulset.kubernetes.io/pod-name";
  private static final String POD_INDEX = "apps.kubernetes.io/pod-index";
  private static final int MAX_DIGITS = 10;

  private StatefulSetPods() {}

  static String name(StatefulSet set, int ordinal) {
    return set.getMetadata().getName() + "-" + ordinal;
  }

  /** Returns the ordinal in a pod's name; empty if the name does not belong to the set. */
  static OptionalInt ordinal(StatefulSet set, Pod pod) {
    String prefix = set.getMetadata().getName() + "-";
    String name = pod.getMetadata().getName();
    if (!name.startsWith(prefix)) {
      return OptionalInt.empty();
    }
    String digits = name.substring(prefix.length());
    boolean number =
        digits.matches("0|[1-9][0-9]*")
            && digits.length() <= MAX_DIGITS
            && Long.parseLong(digits) <= Integer.MAX_VALUE;
    return number ? OptionalInt.of(Integer.parseInt(digits)) : OptionalInt.empty();
  }

  /** Returns the set's first ordinal. */
  static int startOrdinal(StatefulSet set) {
    var ordinals = set.getSpec().getOrdinals();
    return ordinals == null ? 0 : orZero(ordinals.getStart());
  }

  /** Returns the replica count, capped so that the last ordinal fits in an int. */
  static int replicas(StatefulSet set) {
    return (int)
        Math.min(
            orDefault(set.getSpec().getReplicas(), 1), Integer.MAX_VALUE + 1L - startOrdinal(set));
  }

  /** Returns whether the set should have a pod with this ordinal. */
  static boolean isInOrdinalRange(StatefulSet set, int ordinal) {
    return ordinal >= startOrdinal(set) && ordinal - startOrdinal(set) < replicas(set);
  }

  /**
   * Returns the lowest ordinal that a rolling update replaces. Lower ones stay at the current
   * revision.
   */
  static long partitionOrdinal(StatefulSet set) {
    var strategy = set.getSpec().getUpdateStrategy();
    var rolling = strategy == null ? null : strategy.getRollingUpdate();
    return (long) startOrdinal(set) + (rolling == null ? 0 : orZero(rolling.getPartition()));
  }

  static boolean isRollingUpdate(StatefulSet set) {
    var strategy = set.getSpec().getUpdateStrategy();
    return strategy == null || !"OnDelete".equals(strategy.getType());
  }

  /** Builds the pod for an ordinal from the template of its revision. */
  static Pod build(StatefulSet set, int ordinal, PodTemplateSpec template, String revision) {
    Pod pod = PodTemplates.pod(template, set);
    return new PodBuilder(pod)
        .editMetadata()
        .withName(name(set, ordinal))
        .addToLabels(identityLabels(set, ordinal))
        .addToLabels(ControllerRevisions.HASH, revision)
        .endMetadata()
        .editSpec()
        .withHostname(name(set, ordinal))
        .withSubdomain(set.getSpec().getServiceName())
        .withVolumes(volumes(set, ordinal, pod.getSpec().getVolumes()))
        .endSpec()
        .build();
  }

  /** Returns the pod-name and pod-index labels. */
  static Map<String, String> identityLabels(StatefulSet set, int ordinal) {
    return Map.of(POD_NAME, name(set, ordinal), POD_INDEX, Integer.toString(ordinal));
  }

  static boolean hasIdentity(StatefulSet set, int ordinal, Pod pod) {
    return LabelSelectors.matches(identityLabels(set, ordinal), LabelSelectors.labels(pod));
  }

  /** Returns the pod's volumes. The set's PVCs replace template volumes of the same name. */
  private static List<Volume> volumes(StatefulSet set, int ordinal, List<Volume> others) {
    List<Volume> out = new ArrayList<>();
    Set<String> names = new HashSet<>();
    for (var template : set.getSpec().getVolumeClaimTemplates()) {
      String name = template.getMetadata().getName();
      names.add(name);
      out.add(
          new VolumeBuilder()
              .withName(name)
              .withNewPersistentVolumeClaim()
              .withClaimName(StatefulSetPvcs.name(set, template, ordinal))
              .endPersistentVolumeClaim()
              .build());
    }
    others.stream().filter(volume -> !names.contains(volume.getName())).forEach(out::add);
    return out;
  }
}
