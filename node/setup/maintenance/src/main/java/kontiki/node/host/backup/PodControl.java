package kontiki.node.host.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import kontiki.base.process.CommandRunner;
import kontiki.node.cri.CriClient;
import kontiki.node.cri.CriException;
import kontiki.node.cri.pb.Container;
import kontiki.node.cri.pb.ContainerFilter;
import kontiki.node.cri.pb.ContainerState;
import kontiki.node.host.backup.NodeTask.Hook;
import kontiki.node.host.backup.NodeTask.PodHooks;
import kontiki.node.host.backup.NodeTask.VolumeGroup;
import kontiki.node.host.cluster.ClusterDataDirLayout;
import kontiki.node.host.registry.PrivateFiles;
import kontiki.node.kubelet.runtime.CriLabels;
import kontiki.orchestrator.client.Json;
import org.jspecify.annotations.Nullable;

/**
 * Runs hooks in a node's pods, and pauses them. What has to be undone is first written to a file,
 * so that the supervisor can {@linkplain #recover undo it} if this process is killed. The caller
 * holds the lock of the host's backup task. Not thread-safe.
 */
final class PodControl implements AutoCloseable {
  /** The total time for the hooks of one namespace, so that it cannot hold up the others. */
  private static final Duration NAMESPACE_BUDGET = Duration.ofMinutes(15);

  /**
   * What is left to undo.
   *
   * @param paused the IDs of containers
   * @param resumeAt when they are resumed at the latest, in Unix milliseconds
   * @param pods the pods whose post hooks have not run
   */
  record Pending(String node, List<String> paused, long resumeAt, List<PodHooks> pods) {}

  private final ClusterDataDirLayout layout;
  private final String node;
  private final CriClient runtime;
  private final Map<String, Duration> spent = new HashMap<>();
  private final List<PodHooks> begun = new ArrayList<>();
  private final List<String> paused = new ArrayList<>();

  PodControl(ClusterDataDirLayout layout, String node) {
    this.layout = layout;
    this.node = node;
    this.runtime = CriClient.open(layout.runtimeSocket(node));
  }

  static Path file(ClusterDataDirLayout layout) {
    return layout.backups().resolve("pending.json");
  }

  /**
   * Undoes what another process has left.
   *
   * @param isGone whether it has exited; if not, only a pause that is past its limit is ended
   * @return the errors of post hooks
   */
  static List<String> recover(ClusterDataDirLayout layout, boolean isGone) throws IOException {
    byte[] json = PrivateFiles.read(file(layout));
    if (json.length == 0) {
      return List.of();
    }
    Pending pending = Json.read(json, Pending.class);
    try (PodControl control = new PodControl(layout, pending.node())) {
      if (isGone || System.currentTimeMillis() > pending.resumeAt()) {
        control.resumeAll(pending.paused());
      }
      control.begun.addAll(pending.pods());
      return isGone ? control.runPostHooks() : List.of();
    }
  }

  /** Runs the pre hooks, and throws if a required one fails. Call {@link #runPostHooks} anyway. */
  void runPreHooks(VolumeGroup group) throws IOException {
    for (PodHooks pod : group.pods()) {
      if ((pod.pre() != null || pod.post() != null) && !containers(pod).isEmpty()) {
        if (spent.getOrDefault(group.namespace(), Duration.ZERO).compareTo(NAMESPACE_BUDGET) > 0) {
          throw new IOException(
              "the hooks of its namespace took more than %d minutes on this node"
                  .formatted(NAMESPACE_BUDGET.toMinutes()));
        }
        begun.add(pod);
        save(0);
        Optional<String> error = run(pod, pod.pre(), "pre");
        if (error.isPresent()) {
          throw new IOException(error.get());
        }
      }
    }
  }

  /** Returns the errors of required hooks. */
  List<String> runPostHooks() throws IOException {
    List<String> errors = new ArrayList<>();
    begun.forEach(pod -> run(pod, pod.post(), "post").ifPresent(errors::add));
    begun.clear();
    if (paused.isEmpty()) {
      Files.deleteIfExists(file(layout));
    }
    return errors;
  }

  private Optional<String> run(PodHooks pod, @Nullable Hook hook, String phase) {
    if (hook == null) {
      return Optional.empty();
    }
    long start = System.nanoTime();
    Optional<String> error = exec(pod, hook);
    spent.merge(
        pod.name().split("/", 2)[0], Duration.ofNanos(System.nanoTime() - start), Duration::plus);
    return error
        .filter(_ -> hook.required())
        .map(cause -> "the %s hook of pod %s %s".formatted(phase, pod.name(), cause));
  }

  /** The hook's output is not reported, because it may contain the tenant's secrets. */
  private Optional<String> exec(PodHooks pod, Hook hook) {
    try {
      Optional<Container> container =
          containers(pod).stream()
              .filter(one -> one.getMetadata().getName().equals(hook.container()))
              .findFirst();
      if (container.isEmpty()) {
        return Optional.of("names a container that is not running");
      }
      int code =
          runtime
              .execSync(container.get().getId(), hook.command(), hook.timeoutSeconds())
              .getExitCode();
      return code == 0 ? Optional.empty() : Optional.of("exited with code " + code);
    } catch (CriException failed) {
      return Optional.of("failed: " + failed.getMessage());
    }
  }

  private List<Container> containers(PodHooks pod) {
    return runtime
        .listContainers(
            ContainerFilter.newBuilder().putLabelSelector(CriLabels.POD_UID, pod.uid()).build())
        .stream()
        .filter(container -> container.getState() == ContainerState.CONTAINER_RUNNING)
        .toList();
  }

  /** Freezes the group's containers. Call {@link #resume} even if this throws. */
  void pause(VolumeGroup group, Duration limit) throws IOException {
    group.pods().forEach(pod -> containers(pod).forEach(one -> paused.add(one.getId())));
    save(System.currentTimeMillis() + limit.toMillis());
    for (String id : paused) {
      // A container may have exited. One that still writes is noticed after the copy.
      var _ = ctr("pause", id);
    }
  }

  void resume() throws IOException {
    resumeAll(paused);
    paused.clear();
    save(0);
  }

  private void resumeAll(List<String> ids) throws IOException {
    for (String id : ids) {
      CommandRunner.Result result = ctr("resume", id);
      // It also fails for a container that has exited, or was resumed already.
      if (!result.isSuccess() && ctr("ls").output().matches("(?s).*" + id + " +\\d+ +PAUS.*")) {
        throw new IOException("cannot resume container " + id + ": " + result.lastLine());
      }
    }
  }

  private CommandRunner.Result ctr(String... arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of("ctr", "--namespace", "k8s.io", "--address"));
    command.addAll(List.of(layout.runtimeSocket(node).toString(), "tasks"));
    command.addAll(List.of(arguments));
    return CommandRunner.tryRun("", command);
  }

  private void save(long resumeAt) throws IOException {
    PrivateFiles.write(file(layout), Json.write(new Pending(node, paused, resumeAt, begun)));
  }

  @Override
  public void close() {
    runtime.close();
  }
}
