package kontiki.orchestrator.federation.agent;

import static kontiki.orchestrator.federation.api.ObjectFields.generation;
import static kontiki.orchestrator.federation.api.ObjectFields.isTerminating;
import static kontiki.orchestrator.federation.api.ObjectFields.label;
import static kontiki.orchestrator.federation.api.ObjectFields.uid;

import java.util.Optional;
import kontiki.orchestrator.cli.client.CtlFetchedObject;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import kontiki.orchestrator.federation.api.ClusterClient;
import kontiki.orchestrator.federation.api.ManifestId;
import kontiki.orchestrator.federation.api.WorkHealth;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Unblocks the rollout of a StatefulSet, whose controller replaces no pod while one is not ready.
 * Only a pod of an abandoned revision is deleted: the rollout would replace it anyway, and it is
 * never created again. Stateless.
 */
final class StuckPodDeleter {
  private static final Logger LOG = LoggerFactory.getLogger(StuckPodDeleter.class);

  private StuckPodDeleter() {}

  /** Returns the set's health if an outdated pod blocks its rollout. */
  static Optional<WorkHealth> check(ClusterClient member, CtlFetchedObject set, boolean mayDelete) {
    if (set.number("status", "observedGeneration") != generation(set.json())
        || set.string("spec", "podManagementPolicy").equals("Parallel")) {
      return Optional.empty();
    }
    Optional<WorkHealth> health = Optional.empty();
    for (CtlFetchedObject pod :
        CtlFetchedObject.list(
            member.connection(), ResourceDiscovery.PODS, set.namespace(), set.selector())) {
      String revision = label(pod.json(), "controller-revision-hash");
      if (!isInRollout(set, pod)
          || isTerminating(pod.json())
          || revision.equals(set.string("status", "updateRevision"))
          || pod.condition("Ready").stringOrEmpty("status").equals("True")) {
        continue;
      }
      if (mayDelete
          && !revision.equals(set.string("status", "currentRevision"))
          && !ManifestId.isRetained(pod.json())) {
        member.deleteUnchanged(pod.path(), pod.json());
        LOG.info(
            "event=deleted-stuck-pod pod={}/{} revision={}", pod.namespace(), pod.name(), revision);
      } else {
        health =
            Optional.of(
                WorkHealth.progressing(
                    ("waiting for the outdated pod %s to be ready; if it cannot start, delete the"
                            + " pod in that cluster, which also deletes its emptyDir and ephemeral"
                            + " volumes")
                        .formatted(pod.name())));
      }
    }
    return health;
  }

  /** Returns whether the pod is one of the set's replicas, and not below its partition. */
  private static boolean isInRollout(CtlFetchedObject set, CtlFetchedObject pod) {
    String ordinal = pod.name().substring(pod.name().lastIndexOf('-') + 1);
    if (!ordinal.matches("[0-9]{1,10}")
        || pod.object("metadata").objects("ownerReferences").stream()
            .noneMatch(owner -> uid(set.json()).equals(owner.string("uid")))) {
      return false;
    }
    long index = Long.parseLong(ordinal) - set.number("spec", "ordinals", "start");
    return index >= set.number("spec", "updateStrategy", "rollingUpdate", "partition")
        && index < set.number("spec", "replicas");
  }
}
