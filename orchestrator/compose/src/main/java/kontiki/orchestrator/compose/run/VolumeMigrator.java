package kontiki.orchestrator.compose.run;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.compose.load.ComposeException;
import kontiki.orchestrator.compose.run.InspectionPods.Found;
import kontiki.orchestrator.compose.run.InspectionPods.Query;
import kontiki.orchestrator.compose.run.InspectionPods.Unknown;
import kontiki.orchestrator.compose.translate.AnonymousVolumes;
import kontiki.orchestrator.compose.translate.CopyContainer;
import kontiki.orchestrator.compose.translate.ObjectKind;
import kontiki.orchestrator.compose.translate.ProjectObject;
import kontiki.orchestrator.compose.translate.ServicePlan;
import kontiki.orchestrator.objects.ImageInspection.Request;

/**
 * Moves the data of anonymous volumes from pods to their new PVCs. Release 1.1.0 kept it in
 * emptyDir volumes and in the container runtime's directories, and so do rolling updates.
 *
 * <p>Those directories last only as long as the pod, and a copy is consistent only once the
 * container has stopped. So the container gets an image name that is not valid: the kubelet stops
 * it, cannot start another, and keeps its files. An interrupted move continues at the next call.
 */
public record VolumeMigrator(ImageChecker checker) {
  /** The annotation of a PVC that does not have all its data yet. */
  static final String INCOMPLETE = "compose.kontiki.io/incomplete";

  private static final String NO_IMAGE = "STOPPED-TO-MOVE-ITS-VOLUMES";
  private static final String FROM_POD = "pod";

  /**
   * Call this before the services' pods are replaced.
   *
   * @param renewed the services whose anonymous volumes start empty
   */
  public void migrate(ProjectApplier applier, Set<String> renewed)
      throws IOException, InterruptedException {
    ProjectClient client = checker.client();
    Map<String, String> states = new HashMap<>();
    for (ProjectObject pvc : client.list(ObjectKind.PVC)) {
      states.put(pvc.name(), pvc.text("metadata", "annotations", INCOMPLETE));
    }
    List<ProjectObject> pods = client.list(ObjectKind.POD);
    boolean checked = false;
    for (ServicePlan plan : applier.plans()) {
      List<ProjectObject> old = renewed.contains(plan.name()) ? List.of() : oldestFirst(plan, pods);
      Map<Integer, List<ProjectObject>> byReplica = new TreeMap<>();
      for (ProjectObject pvc : plan.supporting()) {
        String state =
            pvc.kind() == ObjectKind.PVC ? states.getOrDefault(pvc.name(), FROM_POD) : "";
        if (state.equals(FROM_POD) && isInPod(pvc, old)) {
          byReplica.computeIfAbsent(AnonymousVolumes.replica(pvc), _ -> new ArrayList<>()).add(pvc);
        } else if (!state.isEmpty() && states.containsKey(pvc.name())) {
          throw new ComposeException(
              "an interrupted copy has left the volume %1$s incomplete; repeat the import, or delete it with 'kontiki ctl delete pvc %1$s -n %2$s'"
                  .formatted(pvc.name(), client.namespace()));
        }
      }
      if (!byReplica.isEmpty() && !checked) {
        applier.check();
        checked = true;
      }
      for (Map.Entry<Integer, List<ProjectObject>> each : byReplica.entrySet()) {
        moveOrFail(plan, old.get(each.getKey()), each.getValue());
      }
    }
  }

  /** The pod of a Job loses these directories when its container stops. */
  static boolean isMovable(ProjectObject pod) {
    return !containerId(pod).isEmpty()
        && pod.text("metadata", "deletionTimestamp").isEmpty()
        && pod.text("spec", "restartPolicy").equals("Always")
        && !pod.text("status", "phase").matches("Succeeded|Failed");
  }

  private static List<ProjectObject> oldestFirst(ServicePlan plan, List<ProjectObject> pods) {
    return pods.stream()
        .filter(pod -> pod.service().equals(plan.name()) && isMovable(pod))
        .sorted(
            Comparator.comparing((ProjectObject pod) -> pod.text("metadata", "creationTimestamp"))
                .thenComparing(ProjectObject::name))
        .toList();
  }

  private static String path(ProjectObject pvc) {
    return pvc.text("metadata", "annotations", AnonymousVolumes.PATH_ANNOTATION);
  }

  /**
   * Returns whether a replica's pod has no volume at its PVC's path, or an emptyDir on the disk.
   */
  private static boolean isInPod(ProjectObject pvc, List<ProjectObject> pods) {
    return !path(pvc).isEmpty()
        && AnonymousVolumes.replica(pvc) < pods.size()
        && volumesAt(pods.get(AnonymousVolumes.replica(pvc)), path(pvc))
            .allMatch(VolumeMigrator::isOnDisk);
  }

  /** Returns whether a volume is an emptyDir on the node's disk. */
  static boolean isOnDisk(JsonObject volume) {
    return new JsonObject().equals(volume.get("emptyDir"));
  }

  static Stream<JsonObject> volumesAt(ProjectObject pod, String path) {
    List<String> mounted =
        pod.objects("spec", "containers").getFirst().objects("volumeMounts").stream()
            .filter(
                mount -> AnonymousVolumes.normalize(mount.stringOrEmpty("mountPath")).equals(path))
            .map(mount -> mount.stringOrEmpty("name"))
            .toList();
    return pod.objects("spec", "volumes").stream()
        .filter(volume -> mounted.contains(volume.stringOrEmpty("name")));
  }

  private static JsonObject status(ProjectObject pod) {
    return pod.objects("status", "containerStatuses").stream().findFirst().orElse(new JsonObject());
  }

  /** Returns the ID of the container that ran last, or an empty string. */
  static String containerId(ProjectObject pod) {
    JsonObject status = status(pod);
    String id = status.stringOrEmpty("containerID");
    return (id.isEmpty() ? status.stringOrEmpty("lastState", "terminated", "containerID") : id)
        .replaceFirst(".*://", "");
  }

  private void moveOrFail(ServicePlan plan, ProjectObject pod, List<ProjectObject> pvcs)
      throws InterruptedException {
    try {
      move(plan, pod, pvcs);
    } catch (ComposeException | ApiException | IOException e) {
      throw new ComposeException(
          "cannot move the data in %s of %s to PVCs: %s. Do not delete the pod %s, which has the only copy. Fix the cause and run 'up' again, or discard the data with 'up --renew-anon-volumes %2$s'"
              .formatted(
                  pvcs.stream().map(VolumeMigrator::path).toList(),
                  plan.name(),
                  e.getMessage(),
                  pod.name()),
          e);
    }
  }

  private void move(ServicePlan plan, ProjectObject pod, List<ProjectObject> candidates)
      throws IOException, InterruptedException {
    ProjectClient client = checker.client();
    String node = pod.text("spec", "nodeName");
    Map<String, String> sources = sources(pod);
    // The previous image may not have had a volume at a path.
    List<ProjectObject> pvcs =
        candidates.stream().filter(pvc -> sources.containsKey(path(pvc))).toList();
    if (pvcs.isEmpty()) {
      return;
    }
    checker.out().println(plan.name() + ": moving the data of its anonymous volumes to PVCs");
    // With SELinux, only this type can read the files of another pod.
    JsonObject security = JsonObject.of("seLinuxOptions", JsonObject.of("type", "spc_t"));
    try (CopyPod copier =
        new CopyPod(checker, JsonObject.of("nodeName", node, "securityContext", security))) {
      List<String> arguments = new ArrayList<>();
      for (ProjectObject pvc : pvcs) {
        JsonObject source = JsonObject.of("path", sources.get(path(pvc)), "type", "Directory");
        arguments.add(copier.mount("hostPath", source, true));
        arguments.add(copier.mountPvc(pvc.name()));
        if (client.find(pvc).isEmpty()) {
          new VolumePlacer(client).create(incomplete(pvc, FROM_POD), node);
        }
      }
      copier.start();
      if (!containerId(stop(pod)).equals(containerId(pod))) {
        throw new ComposeException("its container has restarted meanwhile");
      }
      copier.run("move-volumes", arguments, null);
    }
    pvcs.forEach(pvc -> markComplete(client, pvc));
  }

  /** Returns the node's directory for each mount of the pod's container. */
  Map<String, String> sources(ProjectObject pod) throws InterruptedException {
    var query =
        new Query(
            CopyContainer.TOOLS_IMAGE,
            "Never",
            JsonObject.of("nodeName", pod.text("spec", "nodeName")),
            new Request(List.of(), containerId(pod)));
    Map<String, String> sources = new HashMap<>();
    switch (new InspectionPods(checker).run(Set.of(query)).getOrDefault(query, new Unknown(""))) {
      case Found found ->
          found
              .result()
              .mounts()
              .forEach((path, source) -> sources.put(AnonymousVolumes.normalize(path), source));
      case Unknown unknown -> throw new ComposeException(unknown.reason());
    }
    return sources;
  }

  private ProjectObject stop(ProjectObject pod) throws InterruptedException {
    JsonObject spec = pod.json().objectOrEmpty("spec").deepCopy();
    spec.objects("containers").getFirst().put("image", NO_IMAGE);
    checker
        .client()
        .merge(pod, JsonObject.of("spec", JsonObject.of("containers", spec.get("containers"))));
    return CopyPod.await(
        checker,
        pod,
        live -> status(live).stringOrEmpty("state", "waiting", "reason").equals("InvalidImageName"),
        "stop");
  }

  /** Returns a PVC with a mark that says where its data comes from. */
  static ProjectObject incomplete(ProjectObject pvc, String source) {
    JsonObject json = pvc.json().deepCopy();
    json.ensureObject("metadata").ensureObject("annotations").put(INCOMPLETE, source);
    return new ProjectObject(ObjectKind.PVC, json);
  }

  static void markComplete(ProjectClient client, ProjectObject pvc) {
    client.patchMetadata(pvc, JsonObject.of("annotations", new JsonObject().put(INCOMPLETE, null)));
  }
}
