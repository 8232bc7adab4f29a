package kontiki.orchestrator.controllers.deployment;

import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.LabelSelectorBuilder;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpecBuilder;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetBuilder;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import kontiki.orchestrator.client.Owners;
import kontiki.orchestrator.controllers.history.ControllerRevisions;
import kontiki.orchestrator.controllers.pod.CanonicalTemplates;

/** Compares and hashes a Deployment's pod templates, and builds ReplicaSets from them. Pure. */
final class DeploymentTemplates {
  static final String HASH = "pod-template-hash";

  private static final int MAX_NAME = 253;

  private DeploymentTemplates() {}

  /** Returns the oldest ReplicaSet with the Deployment's template, or else an equivalent one. */
  static Optional<ReplicaSet> newest(Deployment deployment, List<ReplicaSet> sets) {
    PodTemplateSpec wanted = withoutHash(deployment.getSpec().getTemplate());
    return oldest(sets, wanted::equals)
        .or(() -> oldest(sets, template -> CanonicalTemplates.equivalent(template, wanted)));
  }

  private static Optional<ReplicaSet> oldest(
      List<ReplicaSet> sets, Predicate<PodTemplateSpec> matches) {
    return sets.stream()
        .filter(set -> matches.test(withoutHash(set.getSpec().getTemplate())))
        .min(RolloutCalculator.OLDEST_FIRST);
  }

  static PodTemplateSpec withoutHash(PodTemplateSpec template) {
    return new PodTemplateSpecBuilder(template)
        .editOrNewMetadata()
        .removeFromLabels(HASH)
        .endMetadata()
        .build();
  }

  /** Builds a ReplicaSet for the Deployment's current template. */
  static ReplicaSet newSet(Deployment deployment, int replicas, Map<String, String> annotations) {
    Integer collisions =
        deployment.getStatus() == null ? null : deployment.getStatus().getCollisionCount();
    PodTemplateSpec template = withoutHash(deployment.getSpec().getTemplate());
    String hash = ControllerRevisions.hash(template, collisions);
    PodTemplateSpec labelled =
        new PodTemplateSpecBuilder(template)
            .editOrNewMetadata()
            .addToLabels(HASH, hash)
            .endMetadata()
            .build();
    LabelSelector selector =
        new LabelSelectorBuilder(deployment.getSpec().getSelector())
            .addToMatchLabels(HASH, hash)
            .build();
    String name = deployment.getMetadata().getName();
    return new ReplicaSetBuilder()
        .withNewMetadata()
        .withName(
            name.substring(0, Math.min(name.length(), MAX_NAME - 1 - hash.length())) + "-" + hash)
        .withNamespace(deployment.getMetadata().getNamespace())
        .withLabels(labelled.getMetadata().getLabels())
        .withAnnotations(annotations)
        .withOwnerReferences(Owners.controller(deployment))
        .endMetadata()
        .withNewSpec()
        .withReplicas(replicas)
        .withMinReadySeconds(deployment.getSpec().getMinReadySeconds())
        .withSelector(selector)
        .withTemplate(labelled)
        .endSpec()
        .build();
  }
}
