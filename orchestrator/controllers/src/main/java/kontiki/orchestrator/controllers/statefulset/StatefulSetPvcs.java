package kontiki.orchestrator.controllers.statefulset;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimSpec;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.Owners;
import kontiki.orchestrator.objects.LabelSelectors;

/**
 * Builds the PVCs of a StatefulSet's pods and computes their owners. The retention policy is
 * implemented through owner references, which the garbage collector acts on. Pure.
 */
final class StatefulSetPvcs {
  private StatefulSetPvcs() {}

  static String name(StatefulSet set, PersistentVolumeClaim template, int ordinal) {
    return template.getMetadata().getName() + "-" + StatefulSetPods.name(set, ordinal);
  }

  /** Returns whether a PVC's name matches one of the set's templates, for any ordinal. */
  static boolean belongsTo(StatefulSet set, PersistentVolumeClaim claim) {
    String infix = "-" + set.getMetadata().getName() + "-";
    return set.getSpec().getVolumeClaimTemplates().stream()
        .anyMatch(t -> claim.getMetadata().getName().startsWith(t.getMetadata().getName() + infix));
  }

  /** Builds the PVCs of an ordinal. */
  static List<PersistentVolumeClaim> of(StatefulSet set, int ordinal) {
    List<PersistentVolumeClaim> out = new ArrayList<>();
    for (PersistentVolumeClaim template : set.getSpec().getVolumeClaimTemplates()) {
      Map<String, String> labels = new LinkedHashMap<>(LabelSelectors.labels(template));
      var selector = set.getSpec().getSelector();
      if (selector != null && selector.getMatchLabels() != null) {
        labels.putAll(selector.getMatchLabels());
      }
      out.add(
          new PersistentVolumeClaimBuilder()
              .withNewMetadata()
              .withName(name(set, template, ordinal))
              .withNamespace(set.getMetadata().getNamespace())
              .withLabels(labels)
              .withAnnotations(template.getMetadata().getAnnotations())
              .withOwnerReferences(
                  deletesWithSet(set) ? List.of(Owners.controller(set)) : List.<OwnerReference>of())
              .endMetadata()
              .withSpec(Json.copy(template.getSpec(), PersistentVolumeClaimSpec.class))
              .build());
    }
    return out;
  }

  /**
   * Returns the new owner references of a PVC; empty if no change is needed. A PVC that belongs to
   * an older set or pod of the same name, or to another controller, gets no new owner.
   *
   * @param pod the pod of the set that uses the PVC
   * @param inOrdinalRange whether the pod's ordinal is still within the set's range
   */
  static Optional<List<OwnerReference>> desiredOwners(
      StatefulSet set, Pod pod, boolean inOrdinalRange, PersistentVolumeClaim claim) {
    List<OwnerReference> now = claim.getMetadata().getOwnerReferences();
    if (now.stream().anyMatch(ref -> isStale(ref, set) || isStale(ref, pod))) {
      return Optional.empty();
    }
    List<OwnerReference> next = new ArrayList<>(now);
    next.removeIf(ref -> isNamed(ref, set) || isNamed(ref, pod));
    boolean hasNoController =
        next.stream().noneMatch(ref -> Boolean.TRUE.equals(ref.getController()));
    if (hasNoController && !inOrdinalRange && deletesOnScaleDown(set)) {
      next.add(Owners.controller(pod));
    } else if (hasNoController && deletesWithSet(set)) {
      next.add(Owners.controller(set));
    }
    return next.equals(now) ? Optional.empty() : Optional.of(next);
  }

  /** Returns whether another controller of the PVC keeps a Delete policy from being applied. */
  static boolean hasOtherController(StatefulSet set, Pod pod, PersistentVolumeClaim claim) {
    return (deletesWithSet(set) || deletesOnScaleDown(set))
        && Owners.controllerOf(claim)
            .filter(ref -> !isNamed(ref, set) && !isNamed(ref, pod))
            .isPresent();
  }

  /** Returns whether a PVC is being deleted, or will be with its ordinal's previous pod. */
  static boolean isPendingDeletion(PersistentVolumeClaim claim, String pod) {
    return claim.isMarkedForDeletion()
        || claim.getMetadata().getOwnerReferences().stream()
            .anyMatch(ref -> ref.getKind().equals("Pod") && ref.getName().equals(pod));
  }

  private static boolean isStale(OwnerReference ref, HasMetadata owner) {
    return isNamed(ref, owner) && !ref.getUid().equals(owner.getMetadata().getUid());
  }

  private static boolean isNamed(OwnerReference ref, HasMetadata owner) {
    return ref.getKind().equals(owner.getKind())
        && ref.getApiVersion().equals(owner.getApiVersion())
        && ref.getName().equals(owner.getMetadata().getName());
  }

  private static boolean deletesWithSet(StatefulSet set) {
    var policy = set.getSpec().getPersistentVolumeClaimRetentionPolicy();
    return policy != null && "Delete".equals(policy.getWhenDeleted());
  }

  private static boolean deletesOnScaleDown(StatefulSet set) {
    var policy = set.getSpec().getPersistentVolumeClaimRetentionPolicy();
    return policy != null && "Delete".equals(policy.getWhenScaled());
  }
}
