package kontiki.orchestrator.api.validation;

import java.util.List;
import java.util.regex.Pattern;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/** Validates pods and pod templates. Stateless and thread-safe. */
final class PodValidation {
  private static final String MIRROR = "kubernetes.io/config.mirror";
  private static final String DELETION_COST = "controller.kubernetes.io/pod-deletion-cost";
  private static final Pattern NUMBER = Pattern.compile("0|-?[1-9][0-9]{0,9}");

  private PodValidation() {}

  static void pod(Part pod, @Nullable JsonObject old) {
    whole(pod);
    Part spec = pod.part("spec");
    if (old != null) {
      PodUpdateValidation.check(pod, old);
      return;
    }
    if (!spec.parts("ephemeralContainers").isEmpty()) {
      spec.forbidden("ephemeralContainers", "cannot be set on create");
    }
    if (!spec.text("nodeName").isEmpty() && !spec.parts("schedulingGates").isEmpty()) {
      spec.forbidden("nodeName", "cannot be set until all schedulingGates have been cleared");
    }
  }

  /** Runs the checks that apply on both create and update. */
  static void whole(Part pod) {
    Part spec = pod.part("spec");
    annotations(pod.part("metadata"), spec);
    String name = pod.part("metadata").text("name");
    PodSpecValidation.check(spec, name.isEmpty() ? "pod" : name);
    if (spec.text("serviceAccountName").isEmpty()) {
      for (Part volume : spec.parts("volumes")) {
        for (Part source : volume.part("projected").parts("sources")) {
          if (source.has("serviceAccountToken")) {
            source.forbidden(
                "serviceAccountToken", "must not be specified when serviceAccountName is not set");
          }
        }
      }
    }
    spec.parts("containers").forEach(ContainerValidation::image);
    spec.parts("initContainers").forEach(ContainerValidation::image);
  }

  /** Validates the pod template in a workload's spec. */
  static void template(Part template) {
    LabelRules.labels(template.part("metadata", ""), "labels");
    MetadataValidation.annotations(template.part("metadata", ""), "annotations");
    annotations(template.part("metadata", ""), template.part("spec"));
    PodSpecValidation.check(template.part("spec"), "");
    if (!template.part("spec").parts("ephemeralContainers").isEmpty()) {
      template.forbidden(
          "spec.ephemeralContainers", "ephemeral containers not allowed in pod template");
    }
  }

  /** Validates the well-known pod annotations. */
  private static void annotations(Part metadata, Part spec) {
    JsonObject annotations = metadata.fields().object("annotations");
    if (annotations == null) {
      return;
    }
    if (annotations.has(MIRROR) && spec.text("nodeName").isEmpty()) {
      metadata.invalid(
          "annotations[" + MIRROR + "]",
          annotations.get(MIRROR),
          "must set spec.nodeName if mirror pod annotation is set");
    }
    String cost = annotations.string(DELETION_COST, "0");
    if (!NUMBER.matcher(cost).matches() || Long.parseLong(cost) != (int) Long.parseLong(cost)) {
      metadata.invalid("annotations[" + DELETION_COST + "]", cost, "must be a 32bit integer");
    }
  }

  /** Returns whether the pod is the mirror pod of a static pod. */
  static boolean isMirror(JsonObject pod) {
    return pod.stringAt("metadata", "annotations", MIRROR) != null;
  }

  /**
   * Checks that the template of a long-running workload has restartPolicy Always and no
   * activeDeadlineSeconds.
   */
  static void runsForEver(Part template, String kind) {
    Part spec = template.part("spec");
    if (!spec.text("restartPolicy").equals("Always")) {
      spec.unsupported("restartPolicy", spec.text("restartPolicy"), List.of("Always"));
    }
    if (spec.has("activeDeadlineSeconds")) {
      spec.forbidden(
          "activeDeadlineSeconds", "activeDeadlineSeconds in " + kind + " is not Supported");
    }
  }
}
