package kontiki.orchestrator.compose.translate;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.compose.load.ComposeNode;

/** Wraps a pod spec in a Deployment, DaemonSet or Job. */
final class WorkloadTranslator {
  /** Without a health check, a container that exits at once would briefly be available. */
  private static final long MIN_RUNNING_SECONDS = 3;

  private static final long PROGRESS_DEADLINE_SECONDS = 600;
  private static final long DEFAULT_JOB_RETRIES = 6;

  private WorkloadTranslator() {}

  static ProjectObject translate(ServiceContext service, JsonObject pod, VolumeGroups groups) {
    ObjectKind kind = service.workloadKind();
    ComposeNode mode = service.get("deploy", "mode");
    if (mode.text().startsWith("global") && kind != ObjectKind.DAEMON_SET) {
      service.diagnostics().refuse(mode, "a Job cannot run once on each node; use replicated-job");
    }
    JsonObject spec = kind == ObjectKind.JOB ? jobSpec(service, pod) : longRunningSpec(service);
    JsonObject podLabels = NetworkPolicyTranslator.podLabels(service);
    JsonObject template =
        JsonObject.of("metadata", JsonObject.of("labels", podLabels), "spec", pod);
    service.annotate(template, service.get("labels"));
    service.annotate(template, service.get("annotations"));
    Long revision = service.options().live().revisions().get(service.name());
    if (revision != null) {
      template
          .ensureObject("metadata")
          .ensureObject("annotations")
          .put(ObjectNames.REVISION_ANNOTATION, revision.toString());
    }
    // Earlier releases did not add these. They are no reason to replace a ready pod, which would
    // lose the files outside its named volumes.
    if (!service.options().live().readyTemplates().contains(hash(service, template))) {
      SecurityTranslator.addDefaultSysctls(service, pod);
      groups.addAffinity(service, pod, podLabels);
    }
    String hash = hash(service, template);
    template
        .ensureObject("metadata")
        .ensureObject("annotations")
        .put(ObjectNames.TEMPLATE_HASH_ANNOTATION, hash);
    ProjectObject workload =
        service.newObject(kind, service.name(), "spec", spec.put("template", template));
    service.annotate(workload.json(), service.get("deploy", "labels"));
    if (service.isOneOff()) {
      workload
          .json()
          .ensureObject("metadata")
          .ensureObject("labels")
          .put(ObjectNames.ONE_OFF_LABEL, "true");
    }
    return workload;
  }

  private static String hash(ServiceContext service, JsonObject template) {
    return ObjectNames.hash(
        template
            + service
                .options()
                .imageIds()
                .getOrDefault(service.project().image(service.key()), ""));
  }

  /** Docker Compose does not restart a container by default. Swarm does, as a Deployment does. */
  static void warnOfDefaultRestart(List<ServiceContext> services, Diagnostics diagnostics) {
    List<ServiceContext> affected =
        services.stream()
            .filter(service ->
                service.workloadKind() != ObjectKind.JOB
                    && !restartPolicy(service).isSet()
                    && !isForSwarm(service))
            .toList();
    if (!affected.isEmpty()) {
      diagnostics.warn(
          affected.getFirst().get(),
          "a service with no restart policy is restarted whenever it exits, unlike in Docker; set"
              + " 'restart: unless-stopped', or deploy.mode to replicated-job to run it once, for: "
              + affected.stream().map(ServiceContext::key).collect(Collectors.joining(", ")));
    }
  }

  private static boolean isForSwarm(ServiceContext service) {
    return !service.get("deploy", "placement").entries().isEmpty()
        || Stream.of("mode", "endpoint_mode", "update_config", "restart_policy")
            .anyMatch(key -> service.get("deploy", key).isSet());
  }

  private static ComposeNode restartPolicy(ServiceContext service) {
    ComposeNode policy =
        service.get("deploy", "restart_policy", "condition").or(service.get("restart"));
    if (!policy
        .text("no")
        .matches("no|none|false|always|any|unless-stopped|on-failure(:[0-9]{1,9})?")) {
      throw policy.error("expected no, always, unless-stopped or on-failure[:RETRIES]");
    }
    return policy;
  }

  private static JsonObject jobSpec(ServiceContext service, JsonObject pod) {
    service
        .diagnostics()
        .ignore(service.get("deploy", "update_config"), "a Job has no rolling update");
    String[] policy = restartPolicy(service).text("no").split(":", 2);
    long retries = policy[0].matches("no|none|false") ? 0 : DEFAULT_JOB_RETRIES;
    pod.put("restartPolicy", "Never");
    return JsonObject.of(
        "completions",
        service.replicas(),
        "parallelism",
        service.replicas(),
        "backoffLimit",
        service
            .get("deploy", "restart_policy", "max_attempts")
            .integer(policy.length == 2 ? Long.parseLong(policy[1]) : retries));
  }

  private static JsonObject longRunningSpec(ServiceContext service) {
    Diagnostics diagnostics = service.diagnostics();
    ComposeNode policy = restartPolicy(service);
    if (!policy.text().matches("always|any|unless-stopped")) {
      diagnostics.ignore(
          policy,
          "the container is restarted whenever it exits; to run it once, set deploy.mode to"
              + " replicated-job");
    }
    diagnostics.ignore(
        service.get("deploy", "restart_policy", "max_attempts"), "only a Job limits its retries");
    ComposeNode update = service.get("deploy", "update_config");
    if (update.get("failure_action").is("continue")) {
      diagnostics.ignore(
          update.get("failure_action"), "a rollout stops at pods that do not become ready");
    }
    long minReadySeconds =
        Math.max(
            update.get("delay").seconds(0),
            update
                .get("monitor")
                .seconds(
                    ContainerTranslator.hasTest(service.get("healthcheck"))
                        ? 0
                        : MIN_RUNNING_SECONDS));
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
      return spec.put("updateStrategy", rollingUpdate(update));
    }
    // A rolling update starts a new pod while the old one is still terminating, so two instances of
    // a database would use the same files.
    boolean stopsFirst = service.replicas() <= 1 && !update.get("order").is("start-first");
    return spec.put("replicas", service.replicas())
        .put("progressDeadlineSeconds", minReadySeconds + PROGRESS_DEADLINE_SECONDS)
        .put("strategy", stopsFirst ? JsonObject.of("type", "Recreate") : rollingUpdate(update));
  }

  private static JsonObject rollingUpdate(ComposeNode update) {
    long parallelism = update.get("parallelism").integer(1);
    JsonObject limits =
        JsonObject.of("maxSurge", 0, "maxUnavailable", 0)
            .put(
                update.get("order").is("start-first") ? "maxSurge" : "maxUnavailable",
                parallelism == 0 ? "100%" : parallelism);
    return JsonObject.of("type", "RollingUpdate", "rollingUpdate", limits);
  }
}
