package kontiki.orchestrator.compose.run;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.function.Predicate;
import kontiki.base.time.Poller;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.compose.load.ComposeException;
import kontiki.orchestrator.compose.translate.CopyContainer;
import kontiki.orchestrator.compose.translate.ObjectKind;
import kontiki.orchestrator.compose.translate.ObjectNames;
import kontiki.orchestrator.compose.translate.ProjectObject;
import org.jspecify.annotations.Nullable;

/**
 * A pod that writes to volumes as root, so that files keep their owners. It has the label of the
 * image checks, so {@code down} deletes one that an interrupted command has left.
 */
final class CopyPod implements AutoCloseable {
  private static final String CONTAINER = "check";

  private final ImageChecker checker;
  private final ProjectObject pod;

  /** Takes more fields of the pod's spec, such as those that choose its node. */
  CopyPod(ImageChecker checker, JsonObject fields) {
    this.checker = checker;
    this.pod = checker.pod("", CopyContainer.TOOLS_IMAGE, "Never");
    pod.json().ensureObject("metadata").put("namespace", checker.client().namespace());
    fields.forEach(pod.json().ensureObject("spec")::put);
    List<String> added = List.of("CHOWN", "DAC_OVERRIDE", "FOWNER", "FSETID", "MKNOD");
    container()
        .put("command", List.of("sleep", "604800"))
        .ensureObject("securityContext")
        .put("runAsNonRoot", false)
        .put("runAsUser", 0)
        .put("capabilities", JsonObject.of("drop", List.of("ALL"), "add", added));
    container().ensureObject("resources").ensureObject("limits").put("memory", "256Mi");
  }

  private JsonObject container() {
    return pod.objects("spec", "containers").getFirst();
  }

  /** Returns the path of the new mount in the container. */
  String mount(String type, JsonObject source, boolean readOnly) {
    var volumes = pod.json().ensureObject("spec").ensureList("volumes");
    String name = "volume-" + volumes.size();
    volumes.add(JsonObject.of("name", name, type, source));
    container()
        .ensureList("volumeMounts")
        .add(JsonObject.of("name", name, "mountPath", "/" + name, "readOnly", readOnly));
    return "/" + name;
  }

  String mountPvc(String name) {
    return mount("persistentVolumeClaim", JsonObject.of("claimName", name), false);
  }

  void start() throws InterruptedException {
    checker.client().create(pod);
    await(checker, pod, live -> live.text("status", "phase").equals("Running"), "start");
  }

  /** Runs a script, and fails unless it succeeds. */
  void run(String script, List<String> arguments, @Nullable InputStream input) throws IOException {
    JsonObject json = pod.json().deepCopy();
    // The container of a service's pod has the service's name.
    json.ensureObject("metadata").ensureObject("labels").put(ObjectNames.SERVICE_LABEL, CONTAINER);
    new ServicePod(checker.client(), new ProjectObject(ObjectKind.POD, json))
        .shell()
        .run(ServicePod.script(script, arguments), input, (_, _) -> {});
  }

  /** Waits until a pod meets a condition, and returns it. */
  static ProjectObject await(
      ImageChecker checker, ProjectObject pod, Predicate<ProjectObject> condition, String verb)
      throws InterruptedException {
    var poller = new Poller(checker.clock(), checker.timeout(), ImageChecker.POLL_INTERVAL);
    while (true) {
      ProjectObject live =
          checker
              .client()
              .find(pod)
              .orElseThrow(() -> new ComposeException(pod.id() + " has been deleted"));
      if (condition.test(live)) {
        return live;
      }
      if (live.text("status", "phase").equals("Failed") || !poller.pause()) {
        throw new ComposeException(
            "%s did not %s: %s"
                .formatted(
                    pod.id(),
                    verb,
                    checker.client().lastWarning(live).orElse("no event says why")));
      }
    }
  }

  @Override
  public void close() {
    checker.client().find(pod).ifPresent(checker.client()::delete);
  }
}
