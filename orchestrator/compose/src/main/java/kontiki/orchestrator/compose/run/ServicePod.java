package kontiki.orchestrator.compose.run;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.CtlFetchedObject;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import kontiki.orchestrator.cli.copy.ContainerShell;
import kontiki.orchestrator.cli.stream.RemoteCommand;
import kontiki.orchestrator.cli.stream.RemoteProcess;
import kontiki.orchestrator.compose.load.ComposeException;
import kontiki.orchestrator.compose.translate.ObjectKind;
import kontiki.orchestrator.compose.translate.ObjectNames;
import kontiki.orchestrator.compose.translate.ProjectObject;

/** A pod of a service, in whose container commands can run. */
public record ServicePod(ProjectClient client, ProjectObject pod) {
  private static final int MAX_OUTPUT_BYTES = 8 << 20;

  /** Returns the pods of the given services or of all, by service, index and then age. */
  public static List<ServicePod> list(ProjectClient client, List<String> services) {
    return client.list(ObjectKind.POD, ObjectNames.selector(client.project(), services)).stream()
        .filter(pod -> pod.text("metadata", "deletionTimestamp").isEmpty())
        .sorted(
            Comparator.comparing(ProjectObject::service)
                .thenComparing(ServicePod::index)
                .thenComparing(pod -> pod.text("metadata", "creationTimestamp"))
                .thenComparing(ProjectObject::name))
        .map(pod -> new ServicePod(client, pod))
        .toList();
  }

  /** Returns 0 for a pod that is neither of a StatefulSet nor of an indexed Job. */
  private static int index(ProjectObject pod) {
    String index =
        pod.text("metadata", "labels", "apps.kubernetes.io/pod-index")
            + pod.text("metadata", "labels", "batch.kubernetes.io/job-completion-index");
    return index.matches("[0-9]{1,9}") ? Integer.parseInt(index) : 0;
  }

  /**
   * Returns the running pods of a service, or fails if there are none.
   *
   * @param index selects one of them, counted from 1; or all if it is 0
   */
  public static List<ServicePod> running(ProjectClient client, String service, int index) {
    List<ServicePod> pods =
        list(client, List.of(service)).stream().filter(ServicePod::isRunning).toList();
    if (pods.isEmpty() || index < 0 || index > pods.size()) {
      throw new ComposeException(
          "service \"%s\" is not running%s; see 'kontiki compose -p %s ps'"
              .formatted(service, index == 0 ? "" : " container #" + index, client.project()));
    }
    return index == 0 ? pods : List.of(pods.get(index - 1));
  }

  public boolean isRunning() {
    return state().has("running");
  }

  JsonObject state() {
    return pod.objects("status", "containerStatuses").stream()
        .filter(status -> pod.service().equals(status.string("name")))
        .findFirst()
        .map(status -> status.objectOrEmpty("state"))
        .orElseGet(JsonObject::new);
  }

  CtlFetchedObject fetched() {
    return new CtlFetchedObject(ResourceDiscovery.PODS, pod.json());
  }

  /** Returns the command's exit code. */
  public int exec(RemoteCommand streams, List<String> command) throws IOException {
    return streams.run(
        client.connection(), RemoteProcess.execPath(fetched(), pod.service(), command));
  }

  public ContainerShell shell() {
    return ContainerShell.of(client.connection(), fetched(), pod.service());
  }

  /** Returns the output of a script. */
  String read(List<String> script) throws IOException {
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    shell()
        .run(
            script,
            null,
            (content, _) -> {
              output.writeBytes(content);
              if (output.size() > MAX_OUTPUT_BYTES) {
                throw new IOException(pod.service() + ": the container printed more than 8 MiB");
              }
            });
    return output.toString(UTF_8);
  }

  /** Returns the command that runs a script of this package's resources with these arguments. */
  public static List<String> script(String name, List<String> arguments) {
    return ContainerShell.script(ServicePod.class, name, arguments);
  }
}
