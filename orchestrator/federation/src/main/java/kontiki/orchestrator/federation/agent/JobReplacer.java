package kontiki.orchestrator.federation.agent;

import static kontiki.orchestrator.federation.api.FederationNames.SPEC_HASH_ANNOTATION;
import static kontiki.orchestrator.federation.api.ObjectFields.annotation;
import static kontiki.orchestrator.federation.api.ObjectFields.isTerminating;

import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.CtlFetchedObject;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.federation.api.ApiKind;
import kontiki.orchestrator.federation.api.ClusterClient;
import kontiki.orchestrator.federation.api.ManifestId;
import kontiki.orchestrator.federation.api.WorkHealth;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Replaces a Job whose immutable fields have changed in its manifest. Stateless. */
final class JobReplacer {
  private static final Logger LOG = LoggerFactory.getLogger(JobReplacer.class);

  private JobReplacer() {}

  /**
   * The spec must have changed: an unchanged one is rejected too if a webhook has modified the Job,
   * which would then run again and again.
   */
  static boolean canReplace(JsonObject live, JsonObject desired) {
    return ManifestId.of(live).is(ApiKind.JOB)
        && !ManifestId.isRetained(live)
        && !annotation(live, SPEC_HASH_ANNOTATION)
            .equals(annotation(desired, SPEC_HASH_ANNOTATION));
  }

  /**
   * Deletes the Job once it no longer runs, so that the next sync creates the new one.
   *
   * @throws ApiException if the new Job is invalid
   */
  static WorkHealth replace(ClusterClient member, JsonObject live, JsonObject desired) {
    try {
      member.dryRun(ApiKind.JOB, desired);
    } catch (ApiException e) {
      if (!e.isAlreadyExists()) {
        throw e;
      }
    }
    CtlFetchedObject job = new CtlFetchedObject(ApiKind.JOB.resource(), live);
    // A Job with several completions is not interrupted between two pods. One whose pods cannot
    // start would never finish.
    if ((job.number("status", "succeeded") > 0 && !isFinished(job))
        || CtlFetchedObject.list(
                member.connection(), ResourceDiscovery.PODS, job.namespace(), job.selector())
            .stream()
            .anyMatch(JobReplacer::isRunning)) {
      return WorkHealth.progressing("waiting for the previous Job to finish before it is replaced");
    }
    if (!isTerminating(live)) {
      member.deleteUnchanged(job.path(), live);
      LOG.info("event=replacing object=\"{}\"", ManifestId.of(live));
    }
    return WorkHealth.progressing("is being replaced");
  }

  static boolean isFinished(CtlFetchedObject job) {
    return Stream.of("Complete", "Failed")
        .anyMatch(type -> job.condition(type).stringOrEmpty("status").equals("True"));
  }

  private static boolean isRunning(CtlFetchedObject pod) {
    String phase = pod.string("status", "phase");
    return phase.equals("Running")
        || (phase.equals("Pending")
            && pod.object("status").objects("initContainerStatuses").stream()
                .anyMatch(container -> container.at("state", "running") != null));
  }
}
