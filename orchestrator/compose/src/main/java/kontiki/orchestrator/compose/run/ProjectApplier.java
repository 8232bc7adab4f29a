package kontiki.orchestrator.compose.run;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.compose.load.ComposeException;
import kontiki.orchestrator.compose.translate.ObjectKind;
import kontiki.orchestrator.compose.translate.ObjectNames;
import kontiki.orchestrator.compose.translate.ProjectObject;
import kontiki.orchestrator.compose.translate.ServicePlan;

/** Applies a project's objects. It never changes an object that lacks the project's label. */
public record ProjectApplier(ProjectClient client, List<ServicePlan> plans) {
  /** Checks all objects, with a server-side dry run. */
  public void check() {
    client.ensureNamespace();
    plans.forEach(plan -> plan.external().forEach(this::checkExternal));
    plans.forEach(plan -> checkOtherKinds(plan.workload()));
    plans.forEach(plan -> plan.objects().forEach(this::check));
    plans.forEach(new VolumePlacer(client)::check);
  }

  /** Checks all objects, and then applies all but the workloads. */
  public void prepare() {
    check();
    plans.forEach(new VolumePlacer(client)::placeBindMounts);
    Set<String> external =
        plans.stream()
            .flatMap(plan -> plan.external().stream())
            .map(ProjectObject::id)
            .collect(Collectors.toSet());
    client.list(ObjectKind.PVC).stream()
        .filter(pvc -> external.contains(pvc.id()))
        .forEach(client::release);
    // A port that is no longer published must close even if the rollout fails.
    deleteObsolete(List.of(ObjectKind.SERVICE));
    plans.forEach(plan -> plan.supporting().forEach(this::apply));
  }

  /** Deletes what only the previous pods used. Call it after a successful rollout. */
  public void prune() {
    Map<String, Set<String>> used =
        plans.stream()
            .collect(
                Collectors.toMap(ServicePlan::name, plan -> secretsAndConfigs(plan.workload())));
    // Such a revision cannot start without its objects, or shows what is now in a Secret.
    client.list(ObjectKind.REPLICA_SET).stream()
        .filter(old -> old.number("spec", "replicas") == 0 && used.containsKey(old.service()))
        .filter(old -> !secretsAndConfigs(old).equals(used.get(old.service())))
        .forEach(client::delete);
    deleteObsolete(ProjectRemover.POD_DEPENDENCIES);
  }

  private static Set<String> secretsAndConfigs(ProjectObject workload) {
    JsonObject pod = workload.json().objectOrEmpty("spec", "template", "spec");
    Stream<String> ofVariables =
        pod.objects("containers").stream()
            .flatMap(container -> container.objects("env").stream())
            .map(variable -> variable.stringOrEmpty("valueFrom", "secretKeyRef", "name"));
    Stream<String> ofVolumes =
        pod.objects("volumes").stream()
            .map(volume ->
                volume.stringOrEmpty("secret", "secretName")
                    + volume.stringOrEmpty("configMap", "name"))
            .filter(name -> !name.isEmpty());
    return Stream.concat(ofVariables, ofVolumes).collect(Collectors.toSet());
  }

  private void checkExternal(ProjectObject object) {
    if (client.find(object).isEmpty()) {
      String advice =
          object.kind() == ObjectKind.PVC
              ? "create it in the namespace " + client.namespace()
              : "run 'kontiki ctl create %s %s -n %s --from-file content=FILE'"
                  .formatted(
                      object.kind() == ObjectKind.SECRET ? "secret generic" : "configmap",
                      object.name(),
                      client.namespace());
      throw new ComposeException("the external " + object.id() + " does not exist; " + advice);
    }
  }

  /** The restart policy decides a workload's kind, so its name must be free among all kinds. */
  private void checkOtherKinds(ProjectObject workload) {
    ProjectClient.WORKLOADS.stream()
        .filter(kind -> kind != workload.kind())
        .flatMap(kind -> client.find(new ProjectObject(kind, workload.json())).stream())
        .forEach(this::checkOwner);
  }

  private void checkOwner(ProjectObject live) {
    if (live.peer().isEmpty()
        && !live.text("metadata", "labels", ObjectNames.PROJECT_LABEL)
            .equals(ObjectNames.projectLabel(client.project()))) {
      throw new ComposeException(
          "%s in the namespace %s does not belong to this project; choose another project name with -p"
              .formatted(live.id(), client.namespace()));
    }
  }

  private void check(ProjectObject desired) {
    ProjectObject live = client.find(desired).orElse(null);
    if (live != null) {
      checkOwner(live);
    }
    if (live == null || (live.kind() != ObjectKind.PVC && !mustReplace(live, desired))) {
      client.dryRun(desired);
    } else if (ProjectClient.WORKLOADS.contains(live.kind())) {
      // Its pods may be running, so it must not be deleted for an invalid successor.
      JsonObject successor = desired.json().deepCopy();
      successor.ensureObject("metadata").put("name", "dry-run-" + ObjectNames.hash(live.name()));
      client.dryRun(new ProjectObject(live.kind(), successor));
    }
  }

  /**
   * Returns the object as it was before. An existing PVC is left unchanged, and a workload that was
   * read from the cluster is only started.
   */
  Optional<ProjectObject> apply(ProjectObject desired) {
    if (!desired.text("metadata", "uid").isEmpty()) {
      new ServiceStopper(client).start(desired);
      return Optional.empty();
    }
    Optional<ProjectObject> previous = client.find(desired);
    previous.filter(live -> mustReplace(live, desired)).ifPresent(client::delete);
    if (previous.isEmpty() || desired.kind() != ObjectKind.PVC) {
      client.apply(desired);
    }
    previous.ifPresent(new ServiceStopper(client)::unmark);
    return previous;
  }

  /**
   * A Job's template, PVC templates and a cluster IP are immutable. As in Compose, a finished Job
   * runs again. A name of the project's own replaces one from a shared network.
   */
  static boolean mustReplace(ProjectObject live, ProjectObject desired) {
    if (!live.peer().isEmpty()) {
      return true;
    }
    if (live.kind() == ObjectKind.STATEFUL_SET) {
      String[] hash = {"metadata", "annotations", ObjectNames.PVC_TEMPLATES_HASH_ANNOTATION};
      return !live.text(hash).equals(desired.text(hash));
    }
    if (live.kind() == ObjectKind.JOB) {
      return ServiceStatus.needsNewRun(live)
          || Stream.of("completions", "backoffLimitPerIndex")
              .anyMatch(field ->
                  !Objects.equals(
                      live.json().integerAt("spec", field),
                      desired.json().integerAt("spec", field)))
          || !ServiceStatus.templateHash(live).equals(ServiceStatus.templateHash(desired));
    }
    return live.text("spec", "clusterIP").equals("None")
        != desired.text("spec", "clusterIP").equals("None");
  }

  private void deleteObsolete(List<ObjectKind> kinds) {
    Set<String> services = plans.stream().map(ServicePlan::name).collect(Collectors.toSet());
    Set<String> desired =
        plans.stream()
            .flatMap(plan -> plan.objects().stream())
            .map(ProjectObject::id)
            .collect(Collectors.toSet());
    client.list(kinds).stream()
        .filter(live -> services.contains(live.service()) && !desired.contains(live.id()))
        .forEach(client::delete);
  }
}
