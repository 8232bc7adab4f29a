package kontiki.orchestrator.federation.agent;

import static kontiki.orchestrator.federation.api.ObjectFields.annotation;
import static kontiki.orchestrator.federation.api.ObjectFields.isTerminating;
import static kontiki.orchestrator.federation.api.ObjectFields.name;
import static kontiki.orchestrator.federation.api.ObjectFields.putAnnotation;
import static kontiki.orchestrator.federation.api.ObjectFields.resourceVersion;
import static kontiki.orchestrator.federation.api.ObjectFields.uid;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.CtlFetchedObject;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.federation.api.ApiKind;
import kontiki.orchestrator.federation.api.ClusterClient;
import kontiki.orchestrator.federation.api.FederationNames;
import kontiki.orchestrator.federation.api.ManifestId;
import kontiki.orchestrator.federation.api.Work;
import kontiki.orchestrator.federation.api.WorkHealth;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies and deletes the objects of one Work, and their stuck pods. Not thread-safe. */
final class ManifestApplier {
  private static final Logger LOG = LoggerFactory.getLogger(ManifestApplier.class);

  /** Managers of the scale subresource that are users, or an HPA that may have been deleted. */
  private static final List<String> NOT_AUTOSCALERS =
      List.of("kubectl", "kontiki", "kube-controller-manager");

  /** The outcome for one manifest. */
  record Result(boolean applied, boolean exists, WorkHealth health) {}

  private record LastApply(JsonObject configuration, String resourceVersion) {}

  private final ClusterClient member;
  private final String work;
  private final List<String> namespaces;
  private final Map<ManifestId, LastApply> lastApplies = new HashMap<>();

  ManifestApplier(ClusterClient member, String work, List<String> namespaces) {
    this.member = member;
    this.work = work;
    this.namespaces = namespaces;
  }

  /** Without {@code mayDelete}, it neither replaces a Job nor deletes a stuck pod. */
  Result apply(
      ResourceDiscovery.Resource resource,
      JsonObject manifest,
      boolean mayDelete,
      FinishedJobs jobs) {
    ManifestId id = ManifestId.of(manifest);
    if (!isAllowed(id)) {
      return new Result(
          false,
          false,
          WorkHealth.failed(
              "this cluster accepts only objects in the namespaces "
                  + String.join(", ", namespaces)));
    }
    String path = resource.path(id.namespace(), id.name());
    JsonObject live = new JsonObject();
    try {
      live = member.connection().find(path).orElse(live);
      if (!live.isEmpty() && !isOwned(live)) {
        // Namespaces are shared, so an existing one is used as it is.
        return id.is(ApiKind.NAMESPACE)
            ? new Result(true, true, WorkHealth.HEALTHY)
            : new Result(false, true, notOwned(live));
      }
      return id.is(ApiKind.JOB)
          ? applyJob(resource, manifest, live, mayDelete, jobs)
          : applyObject(resource, manifest, live, mayDelete);
    } catch (ApiException e) {
      return new Result(false, !live.isEmpty(), WorkHealth.ofError(e));
    }
  }

  private Result applyObject(
      ResourceDiscovery.Resource resource,
      JsonObject manifest,
      JsonObject before,
      boolean mayDelete) {
    ManifestId id = ManifestId.of(manifest);
    Optional<String> autoscaler = autoscaler(id, before);
    CtlFetchedObject live =
        applyIfChanged(resource, configuration(manifest, before, autoscaler.isPresent()), before);
    WorkHealth health = HealthChecker.check(member, live);
    if (id.is(ApiKind.STATEFUL_SET) && health.state() == WorkHealth.State.PROGRESSING) {
      health = StuckPodDeleter.check(member, live, mayDelete).orElse(health);
    }
    return new Result(
        true,
        true,
        health.isHealthy() && autoscaler.isPresent()
            ? new WorkHealth(health.state(), "spec.replicas is left to " + autoscaler.get())
            : health);
  }

  /**
   * A Job gets its TTL only once its result is stored, or it could be deleted unnoticed and run
   * again.
   */
  private Result applyJob(
      ResourceDiscovery.Resource resource,
      JsonObject manifest,
      JsonObject before,
      boolean mayDelete,
      FinishedJobs jobs) {
    Optional<WorkHealth> result = jobs.result(manifest);
    if (result.isPresent() && (before.isEmpty() || isTerminating(before))) {
      return new Result(true, true, result.get());
    }
    JsonObject desired = configuration(manifest, before, false);
    if (result.isPresent()) {
      // With a UID, the request fails instead of creating a Job that has just been deleted.
      desired.ensureObject("metadata").put("uid", uid(before));
    } else {
      desired.ensureObject("spec").remove(FinishedJobs.TTL);
    }
    CtlFetchedObject live;
    try {
      live = applyIfChanged(resource, desired, before);
    } catch (ApiException e) {
      if (e.code() == 422 && mayDelete && JobReplacer.canReplace(before, desired)) {
        desired.ensureObject("metadata").remove("uid");
        return new Result(false, true, JobReplacer.replace(member, before, desired));
      }
      throw e;
    }
    if (JobReplacer.isFinished(live)) {
      jobs.add(manifest, HealthChecker.isTrue(live, "Complete"));
    }
    return new Result(true, true, HealthChecker.check(member, live));
  }

  private CtlFetchedObject applyIfChanged(
      ResourceDiscovery.Resource resource, JsonObject desired, JsonObject before) {
    ManifestId id = ManifestId.of(desired);
    JsonObject live = before;
    if (!new LastApply(desired, resourceVersion(live)).equals(lastApplies.get(id))) {
      live = member.apply(resource.path(id.namespace(), id.name()), desired);
      lastApplies.put(id, new LastApply(desired, resourceVersion(live)));
    }
    return new CtlFetchedObject(resource, live);
  }

  /** Reports an object without applying it. */
  Result postpone(ResourceDiscovery.Resource resource, ManifestId id, String reason) {
    return new Result(
        false,
        isAllowed(id)
            && member.connection().find(resource.path(id.namespace(), id.name())).isPresent(),
        WorkHealth.progressing(reason));
  }

  /** Deletes an object that was removed from the Work, unless it must be kept. */
  void delete(ResourceDiscovery.Resource resource, ManifestId id) {
    lastApplies.remove(id);
    String path = resource.path(id.namespace(), id.name());
    Optional<JsonObject> live = isAllowed(id) ? member.connection().find(path) : Optional.empty();
    if (live.isPresent() && isOwned(live.get()) && !ManifestId.isRetained(live.get())) {
      member.deleteUnchanged(path, live.get());
      LOG.info("event=deleted work={} object=\"{}\"", work, id);
    }
  }

  private JsonObject configuration(JsonObject manifest, JsonObject live, boolean autoscaled) {
    JsonObject configuration = manifest.deepCopy();
    configuration.remove("status");
    JsonObject metadata = configuration.ensureObject("metadata");
    // An exported object has these. Owners from another cluster would get it garbage-collected.
    List.of(
            "uid",
            "resourceVersion",
            "generation",
            "creationTimestamp",
            "managedFields",
            "ownerReferences")
        .forEach(metadata::remove);
    putAnnotation(configuration, FederationNames.OWNER_ANNOTATION, work);
    if (ManifestId.of(manifest).is(ApiKind.JOB)) {
      putAnnotation(
          configuration,
          FederationNames.SPEC_HASH_ANNOTATION,
          Work.hash(List.of(manifest.objectOrEmpty("spec"))));
    }
    if (autoscaled) {
      // Omitting the field would reset it if the autoscaler has not written it yet.
      configuration.ensureObject("spec").put("replicas", live.at("spec", "replicas"));
      metadata.put("resourceVersion", resourceVersion(live));
    }
    return configuration;
  }

  private Optional<String> autoscaler(ManifestId id, JsonObject live) {
    if (live.integerAt("spec", "replicas") == null) {
      return Optional.empty();
    }
    for (JsonObject hpa : member.list(ApiKind.HPA, id.namespace(), "")) {
      JsonObject target = hpa.objectOrEmpty("spec", "scaleTargetRef");
      if (id.kind().equals(target.string("kind")) && id.name().equals(target.string("name"))) {
        return Optional.of("HorizontalPodAutoscaler " + name(hpa));
      }
    }
    return live.objectOrEmpty("metadata").objects("managedFields").stream()
        .filter(entry -> "scale".equals(entry.string("subresource")))
        .map(entry -> entry.stringOrEmpty("manager"))
        .filter(manager -> NOT_AUTOSCALERS.stream().noneMatch(manager::startsWith))
        .findFirst();
  }

  private WorkHealth notOwned(JsonObject live) {
    String owner = annotation(live, FederationNames.OWNER_ANNOTATION);
    return WorkHealth.failed(
        "%s; to adopt it, annotate it in this cluster with %s=%s"
            .formatted(
                owner.isEmpty() ? "already exists" : "belongs to the Work " + owner,
                FederationNames.OWNER_ANNOTATION,
                work));
  }

  private boolean isOwned(JsonObject live) {
    return work.equals(annotation(live, FederationNames.OWNER_ANNOTATION));
  }

  private boolean isAllowed(ManifestId id) {
    return namespaces.isEmpty()
        || namespaces.contains(id.is(ApiKind.NAMESPACE) ? id.name() : id.namespace());
  }
}
