package kontiki.orchestrator.controllers.pod;

import static kontiki.orchestrator.controllers.OptionalFields.annotations;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import java.util.List;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.Owners;
import kontiki.orchestrator.objects.LabelSelectors;

/** Builds pods from templates for the workload controllers. */
public final class PodTemplates {
  private static final int MAX_PREFIX = 57;

  private PodTemplates() {}

  /** Builds a pod from the template, controlled by the owner and with a server-generated name. */
  public static Pod pod(PodTemplateSpec template, HasMetadata owner) {
    String prefix = owner.getMetadata().getName();
    if (prefix.length() > MAX_PREFIX) {
      prefix = prefix.substring(0, MAX_PREFIX);
    }
    ObjectMeta meta = template.getMetadata();
    return new PodBuilder()
        .withNewMetadata()
        .withGenerateName(prefix + "-")
        .withNamespace(owner.getMetadata().getNamespace())
        .withLabels(LabelSelectors.labels(meta))
        .withAnnotations(annotations(meta))
        .withFinalizers(meta == null ? List.of() : meta.getFinalizers())
        .withOwnerReferences(Owners.controller(owner))
        .endMetadata()
        .withSpec(Json.copy(template.getSpec(), PodSpec.class))
        .build();
  }
}
