package kontiki.orchestrator.compose.translate;

import java.util.List;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.compose.load.ComposeNode;
import kontiki.orchestrator.objects.ComposeMetadata;

/** Wraps a pod spec in a Deployment, StatefulSet, DaemonSet or Job. */
final class WorkloadTranslator {
  /** Without a health check, a container that exits at once would briefly be available. */
  private static final long MIN_RUNNING_SECONDS = 3;

  private static final long PROGRESS_DEADLINE_SECONDS = 600;
  private static final long DEFAULT_JOB_RETRIES = 6;
  private static final long UNLIMITED = Integer.MAX_VALUE;

  /** A StatefulSet adds a hash to its name, and uses the result as the value of a label. */
  private static final int MAX_STATEFUL_NAME_LENGTH = 52;

  private WorkloadTranslator() {}

  static ProjectObject translate(
      ServiceContext service,
      JsonObject metadata,
      JsonObject pod,
      VolumeGroups groups,
      List<ProjectObject> pvcTemplates) {
    ObjectKind kind = service.workloadKind();
    ComposeNode mode = service.get("deploy", "mode");
    if (mode.text().startsWith("global") && kind != ObjectKind.DAEMON_SET) {
      service
          .diagnostics()
          .refuse(
              mode,
              "a Job cannot run once on each node; use replicated-job, or a global service that"
                  + " always restarts");
    }
    JsonObject spec =
        kind == ObjectKind.JOB
            ? jobSpec(service, pod, !pvcTemplates.isEmpty())
            : longRunningSpec(
                service, metadata.objectOrEmpty("labels").has(ComposeMetadata.LOOPBACK_PORTS));
    if (kind == ObjectKind.DEPLOYMENT && !pvcTemplates.isEmpty()) {
      kind = ObjectKind.STATEFUL_SET;
      makeStateful(service, spec, pod, pvcTemplates);
    }
    JsonObject template = JsonObject.of("metadata", metadata, "spec", pod);
    if (kind != ObjectKind.JOB) {
      addRestartPolicy(service, metadata, pod);
    }
    service.annotate(template, service.get("labels"));
    service.annotate(template, service.get("annotations"));
    Long revision = service.options().live().revisions().get(service.name());
    if (revision != null) {
      template
          .ensureObject("metadata")
          .ensureObject("annotations")
          .put(ObjectNames.REVISION_ANNOTATION, revision.toString());
    }
    groups.addAffinity(service, pod, metadata.ensureObject("labels"));
    if (metadata.objectOrEmpty("annotations").isEmpty()) {
      metadata.remove("annotations");
    }
    String hash = hash(service, template);
    template
        .ensureObject("metadata")
        .ensureObject("annotations")
        .put(ObjectNames.TEMPLATE_HASH_ANNOTATION, hash);
    ProjectObject workload =
        service.newObject(kind, service.name(), "spec", spec.put("template", template));
    service.annotate(workload.json(), service.get("deploy", "labels"));
    if (kind == ObjectKind.STATEFUL_SET) {
      String templates = ObjectNames.hash(Json.writeText(spec.get("volumeClaimTemplates")));
      annotations(workload).put(ObjectNames.PVC_TEMPLATES_HASH_ANNOTATION, templates);
    } else if (!pvcTemplates.isEmpty()) {
      annotations(workload)
          .put(ComposeMetadata.INDEXED_VOLUMES, String.join(",", names(pvcTemplates)));
    }
    long startPeriod = service.get("healthcheck", "start_period").seconds(0);
    if (startPeriod > 0) {
      annotations(workload).put(ObjectNames.START_PERIOD_ANNOTATION, String.valueOf(startPeriod));
    }
    if (kind == ObjectKind.JOB && !service.runsToCompletion()) {
      markAsServer(service, workload);
    }
    if (service.isOneOff()) {
      workload
          .json()
          .ensureObject("metadata")
          .ensureObject("labels")
          .put(ObjectNames.ONE_OFF_LABEL, "true");
    }
    return workload;
  }

  private static JsonObject annotations(ProjectObject workload) {
    return workload.json().ensureObject("metadata").ensureObject("annotations");
  }

  private static String hash(ServiceContext service, JsonObject template) {
    return ObjectNames.hash(
        template
            + service
                .options()
                .imageIds()
                .getOrDefault(service.project().image(service.key()), ""));
  }

  private static JsonObject jobSpec(ServiceContext service, JsonObject pod, boolean needsIndex) {
    service
        .diagnostics()
        .ignore(service.get("deploy", "update_config"), "a Job has no rolling update");
    RestartPolicy policy = RestartPolicy.of(service);
    long retries =
        switch (policy.condition()) {
          case NEVER -> 0;
          case ON_FAILURE -> policy.maxRetries() > 0 ? policy.maxRetries() : UNLIMITED;
          case ALWAYS -> policy.maxRetries() > 0 ? policy.maxRetries() : DEFAULT_JOB_RETRIES;
        };
    // With OnFailure and a limit, the Job controller would kill the last attempt when it starts.
    pod.put("restartPolicy", retries == UNLIMITED ? "OnFailure" : "Never");
    JsonObject spec =
        JsonObject.of(
            "completions",
            service.replicas(),
            "parallelism",
            service.replicas(),
            "podReplacementPolicy",
            "Failed");
    // One replica's failure must not stop the others.
    boolean limitsEach =
        retries != UNLIMITED && service.replicas() != 1 && !service.runsToCompletion();
    if (limitsEach || needsIndex) {
      keepHostname(pod);
      spec.put("completionMode", "Indexed");
    }
    return spec.put(limitsEach ? "backoffLimitPerIndex" : "backoffLimit", retries);
  }

  /** The controllers give each pod that has an index a hostname of its own. */
  private static void keepHostname(JsonObject pod) {
    if (pod.has("hostname") && !pod.has("hostNetwork")) {
      pod.put("hostnameOverride", pod.get("hostname"));
    }
  }

  private static List<String> names(List<ProjectObject> objects) {
    return objects.stream().map(ProjectObject::name).toList();
  }

  /** Turns the spec of a Deployment into that of a StatefulSet. */
  private static void makeStateful(
      ServiceContext service, JsonObject spec, JsonObject pod, List<ProjectObject> pvcTemplates) {
    if (service.name().length() > MAX_STATEFUL_NAME_LENGTH) {
      service
          .diagnostics()
          .refuse(
              service.get(),
              "replicas with anonymous volumes need a name of at most %d characters; rename it"
                  .formatted(MAX_STATEFUL_NAME_LENGTH));
    }
    keepHostname(pod);
    List<String> names = names(pvcTemplates);
    pod.ensureList("volumes")
        .removeIf(volume -> volume instanceof JsonObject one && names.contains(one.string("name")));
    spec.remove("progressDeadlineSeconds");
    spec.remove("strategy");
    // As for a DaemonSet, an old revision may show passwords.
    spec.put("podManagementPolicy", "Parallel").put("revisionHistoryLimit", 0);
    pvcTemplates.forEach(pvc -> spec.ensureList("volumeClaimTemplates").add(pvc.json()));
  }

  /** Marks a Job whose container may be a server that never exits. */
  private static void markAsServer(ServiceContext service, ProjectObject job) {
    JsonObject annotations = annotations(job);
    annotations.put(ComposeMetadata.MIN_READY_SECONDS, String.valueOf(minRunningSeconds(service)));
    if (!RestartPolicy.of(service).runsAtMostOnce()) {
      annotations.put(ComposeMetadata.REPLACE_DISRUPTED_PODS, "true");
    }
  }

  private static long minRunningSeconds(ServiceContext service) {
    return ContainerTranslator.hasTest(service.get("healthcheck")) ? 0 : MIN_RUNNING_SECONDS;
  }

  /**
   * The pods of a Deployment or DaemonSet must have the policy Always, but a container need not.
   */
  private static void addRestartPolicy(
      ServiceContext service, JsonObject metadata, JsonObject pod) {
    RestartPolicy policy = RestartPolicy.of(service);
    ComposeNode attempts = service.get("deploy", "restart_policy", "max_attempts");
    if (policy.condition() == RestartPolicy.Condition.ALWAYS) {
      service.diagnostics().ignore(attempts, "only the condition on-failure limits the retries");
    } else if (service.replicas() > 0) {
      pod.objects("containers").getFirst().put("restartPolicy", "OnFailure");
      metadata.ensureObject("annotations").put(ComposeMetadata.KEEP_AFTER_EXIT, "true");
      if (policy.maxRetries() > 0) {
        service
            .diagnostics()
            .warn(
                attempts.or(policy.key()),
                "a service that is global or has an update_config is restarted after every"
                    + " failure");
      }
    }
  }

  private static JsonObject longRunningSpec(ServiceContext service, boolean hasLoopbackPorts) {
    Diagnostics diagnostics = service.diagnostics();
    ComposeNode update = service.get("deploy", "update_config");
    if (update.get("failure_action").is("continue")) {
      diagnostics.ignore(
          update.get("failure_action"), "a rollout stops at pods that do not become ready");
    }
    boolean startsFirst = update.get("order").is("start-first");
    if (startsFirst && hasLoopbackPorts) {
      diagnostics.ignore(update.get("order"), "two pods cannot have the same port on 127.0.0.1");
      startsFirst = false;
    }
    long minReadySeconds =
        Math.max(
            update.get("delay").seconds(0),
            update.get("monitor").seconds(minRunningSeconds(service)));
    JsonObject spec =
        JsonObject.of(
            "selector",
            JsonObject.of("matchLabels", service.labels()),
            "minReadySeconds",
            minReadySeconds);
    if (service.workloadKind() == ObjectKind.DAEMON_SET) {
      diagnostics.ignore(
          service.get("deploy", "replicas").or(service.get("scale")),
          "a global service has one pod on each node");
      // An old revision may show passwords, and a project's users may not delete its revisions.
      return spec.put("updateStrategy", rollingUpdate(update, startsFirst))
          .put("revisionHistoryLimit", 0);
    }
    // A rolling update starts a new pod while the old one is still terminating, so two instances of
    // a database would use the same files.
    boolean stopsFirst = service.replicas() <= 1 && !startsFirst;
    return spec.put("replicas", service.replicas())
        .put("progressDeadlineSeconds", minReadySeconds + PROGRESS_DEADLINE_SECONDS)
        .put(
            "strategy",
            stopsFirst ? JsonObject.of("type", "Recreate") : rollingUpdate(update, startsFirst));
  }

  private static JsonObject rollingUpdate(ComposeNode update, boolean startsFirst) {
    long parallelism = update.get("parallelism").integer(1);
    JsonObject limits =
        JsonObject.of("maxSurge", 0, "maxUnavailable", 0)
            .put(
                startsFirst ? "maxSurge" : "maxUnavailable",
                parallelism == 0 ? "100%" : parallelism);
    return JsonObject.of("type", "RollingUpdate", "rollingUpdate", limits);
  }
}
