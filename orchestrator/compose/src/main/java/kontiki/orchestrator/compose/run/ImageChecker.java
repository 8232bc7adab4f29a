package kontiki.orchestrator.compose.run;

import java.io.PrintWriter;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import kontiki.base.time.Poller;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.CtlFetchedObject;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.compose.load.ComposeException;
import kontiki.orchestrator.compose.translate.ObjectKind;
import kontiki.orchestrator.compose.translate.ObjectNames;
import kontiki.orchestrator.compose.translate.ProjectObject;
import kontiki.orchestrator.compose.translate.ServicePlan;

/**
 * Pulls images, and finds the services whose tag now refers to another image than their pods run.
 * The API can do neither except through a pod. So this class creates short-lived pods whose command
 * does not exist, and reads the image ID from their status.
 */
public record ImageChecker(
    ProjectClient client,
    InstantSource clock,
    Duration timeout,
    PrintWriter out,
    Consumer<String> warnings) {
  /** Not the project's label, which would make these pods a part of its status and logs. */
  static final String LABEL = "compose.kontiki.io/image-check";

  private static final Duration TIMEOUT_WITHOUT_PULL = Duration.ofSeconds(30);
  static final Duration POLL_INTERVAL = Duration.ofMillis(200);
  static final Set<String> PULL_ERRORS =
      Set.of("ErrImagePull", "ImagePullBackOff", "ErrImageNeverPull", "InvalidImageName");

  /**
   * An image on a node.
   *
   * @param pull if false, the node's copy is read
   * @param required whether it is an error, and not a warning, if the check cannot run
   */
  private record Check(String node, String image, boolean pull, boolean required) {}

  /**
   * Changes no service, so a failed pull leaves the project running.
   *
   * @param pullAll whether to pull also for services without {@code pull_policy: always}
   */
  public Set<String> outdatedServices(List<ServicePlan> plans, boolean pullAll)
      throws InterruptedException {
    List<CtlFetchedObject> nodes = client.readyNodes();
    Set<String> nodeNames = nodes.stream().map(CtlFetchedObject::name).collect(Collectors.toSet());
    List<ProjectObject> pods =
        client.list(ObjectKind.POD).stream()
            .filter(pod -> nodes.isEmpty() || nodeNames.contains(pod.text("spec", "nodeName")))
            .toList();
    Map<Check, List<ProjectObject>> podsByCheck = new LinkedHashMap<>();
    for (ServicePlan plan : plans) {
      JsonObject container =
          plan.workload().objects("spec", "template", "spec", "containers").getFirst();
      String image = container.string("image", "");
      String policy = container.string("imagePullPolicy", "");
      boolean pull = policy.equals("Always") || (pullAll && !policy.equals("Never"));
      boolean required = pull && pullAll;
      String architecture =
          plan.workload().text("spec", "template", "spec", "nodeSelector", "kubernetes.io/arch");
      // A new pod may run on another node, which must not have an older copy.
      nodes.stream()
          .filter(node -> required && hasArchitecture(node, architecture))
          .forEach(node ->
              podsByCheck.putIfAbsent(
                  new Check(node.name(), image, true, true), new ArrayList<>()));
      pods.stream()
          .filter(pod -> pod.service().equals(plan.name()) && runs(pod, image))
          .forEach(pod ->
              podsByCheck
                  .computeIfAbsent(
                      new Check(pod.text("spec", "nodeName"), image, pull, required),
                      _ -> new ArrayList<>())
                  .add(pod));
    }
    Set<String> outdated = new TreeSet<>();
    imageIds(podsByCheck.keySet())
        .forEach((check, id) ->
            podsByCheck.getOrDefault(check, List.of()).stream()
                .filter(pod -> !imageId(pod).equals(id))
                .forEach(pod -> outdated.add(pod.service())));
    outdated.forEach(service -> out.println(service + ": the image has changed"));
    return outdated;
  }

  /**
   * Pulls an image on every ready node, or on one node if the user may not list them.
   *
   * @param architecture of the nodes, or empty for all
   */
  public void pull(String image, String architecture) throws InterruptedException {
    List<CtlFetchedObject> nodes = client.readyNodes();
    imageIds(
        nodes.isEmpty()
            ? Set.of(new Check("", image, true, true))
            : nodes.stream()
                .filter(node -> hasArchitecture(node, architecture))
                .map(node -> new Check(node.name(), image, true, true))
                .collect(Collectors.toSet()));
  }

  /** Returns whether an image may be missing from a ready node. */
  public boolean isMissing(String image) throws InterruptedException {
    Set<Check> checks =
        client.readyNodes().stream()
            .map(node -> new Check(node.name(), image, false, false))
            .collect(Collectors.toSet());
    return imageIds(checks).size() < checks.size();
  }

  private static boolean hasArchitecture(CtlFetchedObject node, String wanted) {
    return wanted.isEmpty() || wanted.equals(node.string("status", "nodeInfo", "architecture"));
  }

  private static boolean runs(ProjectObject pod, String image) {
    return pod.text("status", "phase").equals("Running")
        && pod.text("metadata", "deletionTimestamp").isEmpty()
        && !imageId(pod).isEmpty()
        && image.equals(pod.objects("spec", "containers").getFirst().string("image"));
  }

  private static String imageId(ProjectObject pod) {
    return pod.objects("status", "containerStatuses").stream()
        .findFirst()
        .map(status -> status.string("imageID", ""))
        .orElse("");
  }

  /** Leaves out the images that could not be read. */
  private Map<Check, String> imageIds(Set<Check> checks) throws InterruptedException {
    Map<Check, String> ids = new HashMap<>();
    if (checks.isEmpty()) {
      return ids;
    }
    checks.stream()
        .filter(Check::pull)
        .map(Check::image)
        .distinct()
        .forEach(image -> out.println("Pulling " + image));
    client.ensureNamespace();
    try {
      Map<String, Check> pending = createPods(checks);
      Duration limit = checks.stream().anyMatch(Check::pull) ? timeout : TIMEOUT_WITHOUT_PULL;
      var poller = new Poller(clock, limit, POLL_INTERVAL);
      while (!pending.isEmpty() && poller.pause()) {
        for (ProjectObject pod : listPods(client)) {
          Check check = pending.get(pod.name());
          if (check != null && readResult(check, pod, ids)) {
            pending.remove(pod.name());
          }
        }
      }
      pending.values().forEach(check -> fail(check, "the node did not respond in time"));
    } finally {
      listPods(client).forEach(client::delete);
    }
    return ids;
  }

  /** Includes those that an interrupted command has left. */
  static List<ProjectObject> listPods(ProjectClient client) {
    return client.list(ObjectKind.POD, LABEL + "=" + ObjectNames.projectLabel(client.project()));
  }

  private Map<String, Check> createPods(Set<Check> checks) {
    Map<String, Check> checksByPod = new HashMap<>();
    for (Check check : checks) {
      ProjectObject pod = pod(check);
      try {
        client.apply(pod);
        checksByPod.put(pod.name(), check);
      } catch (ApiException e) {
        if (!e.isForbidden()) {
          throw e;
        }
        fail(check, String.valueOf(e.getMessage()));
      }
    }
    return checksByPod;
  }

  /** Returns whether the check has finished. */
  private boolean readResult(Check check, ProjectObject pod, Map<Check, String> ids) {
    if (!imageId(pod).isEmpty()) {
      ids.put(check, imageId(pod));
      return true;
    }
    for (JsonObject status : pod.objects("status", "containerStatuses")) {
      if (PULL_ERRORS.contains(
          Objects.toString(status.stringAt("state", "waiting", "reason"), ""))) {
        // An image that is missing from the node has not been replaced by another.
        if (check.pull()) {
          throw pullError(
              check, Objects.toString(status.stringAt("state", "waiting", "message"), ""));
        }
        return true;
      }
    }
    boolean rejected = pod.text("status", "phase").equals("Failed");
    if (rejected) {
      fail(check, pod.text("status", "message"));
    }
    return rejected;
  }

  private void fail(Check check, String reason) {
    if (check.required()) {
      throw pullError(check, reason);
    }
    warnings.accept(
        "cannot check whether %s has changed on the node %s; if it has, use --force-recreate: %s"
            .formatted(check.image(), check.node(), reason));
  }

  private static ComposeException pullError(Check check, String reason) {
    return new ComposeException(
        "cannot pull %s%s, so no service was changed: %s"
            .formatted(
                check.image(),
                check.node().isEmpty() ? "" : " on the node " + check.node(),
                reason));
  }

  private ProjectObject pod(Check check) {
    return pod(check.node(), check.image(), check.pull() ? "Always" : "Never");
  }

  /**
   * The pod is allowed by the restricted Pod Security Standard, and by a quota with room for it.
   */
  ProjectObject pod(String node, String image, String pullPolicy) {
    JsonObject container =
        JsonObject.of(
            "name",
            "check",
            "image",
            image,
            "imagePullPolicy",
            pullPolicy,
            "command",
            List.of("/.kontiki-image-check"));
    container
        .ensureObject("resources")
        .put("requests", JsonObject.of("cpu", "0", "memory", "0"))
        .put("limits", JsonObject.of("cpu", "500m", "memory", "32Mi"));
    container
        .ensureObject("securityContext")
        .put("runAsNonRoot", true)
        .put("runAsUser", 65534)
        .put("allowPrivilegeEscalation", false)
        .put("capabilities", JsonObject.of("drop", List.of("ALL")))
        .put("seccompProfile", JsonObject.of("type", "RuntimeDefault"));
    JsonObject pod = JsonObject.of("apiVersion", "v1", "kind", "Pod");
    pod.ensureObject("metadata")
        .put("name", "image-check-" + UUID.randomUUID())
        .put("labels", JsonObject.of(LABEL, ObjectNames.projectLabel(client.project())));
    pod.ensureObject("spec")
        .put("nodeName", node)
        .put("containers", List.of(container))
        .put("restartPolicy", "Never")
        .put("terminationGracePeriodSeconds", 0)
        .put("automountServiceAccountToken", false)
        .put("tolerations", List.of(JsonObject.of("operator", "Exists")));
    return new ProjectObject(ObjectKind.POD, pod);
  }
}
