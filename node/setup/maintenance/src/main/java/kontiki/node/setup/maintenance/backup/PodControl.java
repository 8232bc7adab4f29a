package kontiki.node.setup.maintenance.backup;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import kontiki.node.kubelet.probe.ContainerPauses;
import kontiki.node.setup.host.system.Deadline;
import kontiki.node.setup.host.system.ErrorText;
import kontiki.node.setup.host.system.Host;
import kontiki.node.setup.host.system.Stopwatch;
import kontiki.node.setup.maintenance.backup.NodeTask.Hook;
import kontiki.node.setup.maintenance.backup.NodeTask.PodHooks;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.orchestrator.client.Json;
import org.jspecify.annotations.Nullable;

/**
 * Runs hooks in a node's pods, and pauses them. What has to be undone is first written to a file,
 * so that the supervisor can {@linkplain #recover undo it} if this process is killed. The caller
 * holds the lock of the host's backup task. Not thread-safe.
 */
public final class PodControl {
  /** How long after its limit a pause may last before the supervisor has resumed the pods. */
  private static final Duration RECOVERY_TIME = Duration.ofSeconds(10);

  /**
   * What is left to undo.
   *
   * @param paused the IDs of containers
   * @param resumeAt when they are resumed at the latest, in Unix milliseconds
   * @param pods the pods whose post hooks have not run
   */
  record Pending(String node, List<String> paused, long resumeAt, List<PodHooks> pods) {}

  private final Host host;
  private final ContainerRuntime runtime;
  private final ClusterDataDirLayout layout;
  private final String node;
  private final ContainerPauses pauses;
  private final List<PodHooks> begun = new ArrayList<>();
  private final List<String> paused = new ArrayList<>();
  private @Nullable Stopwatch frozen;

  PodControl(Host host, ContainerRuntime runtime, ClusterDataDirLayout layout, String node) {
    this.host = host;
    this.runtime = runtime;
    this.layout = layout;
    this.node = node;
    this.pauses = new ContainerPauses(layout.kubeletDirectory(node));
  }

  static Path file(ClusterDataDirLayout layout) {
    return layout.backups().resolve("pending.json");
  }

  /**
   * Undoes what another process has left.
   *
   * @param runtimes opens the runtime of a node
   * @param isGone whether it has exited; if not, only a pause that is past its limit is ended
   * @return the errors of post hooks
   */
  public static List<String> recover(
      Host host,
      ClusterDataDirLayout layout,
      Function<String, ContainerRuntime> runtimes,
      boolean isGone)
      throws IOException {
    Optional<byte[]> json = host.read(file(layout));
    if (json.isEmpty()) {
      return List.of();
    }
    Pending pending = Json.read(json.get(), Pending.class);
    try (ContainerRuntime runtime = runtimes.apply(pending.node())) {
      PodControl control = new PodControl(host, runtime, layout, pending.node());
      if (isGone || host.now().toEpochMilli() > pending.resumeAt()) {
        for (String id : pending.paused()) {
          runtime.resume(id);
        }
      }
      if (isGone) {
        host.delete(GroupCopier.mirrorDirectory(layout, pending.node()));
      }
      control.begun.addAll(pending.pods());
      return isGone ? control.runPostHooks() : List.of();
    }
  }

  /** Makes the supervisor clean up if this process is killed. */
  void begin() throws IOException {
    save(0);
  }

  /** Deletes the kubelet's files about the pauses in earlier backups. */
  void forgetPauses() throws IOException {
    host.delete(pauses.directory());
  }

  /** Returns the IDs of the running containers of these pods. */
  Set<String> containers(List<PodHooks> pods) throws IOException {
    Set<String> ids = new TreeSet<>();
    for (PodHooks pod : pods) {
      ids.addAll(runtime.containers(pod.uid()).values());
    }
    return ids;
  }

  /**
   * Runs the pre hooks of the pods that are running. Call {@link #runPostHooks} even if this
   * throws.
   *
   * @param budget a pod's hooks start only if they and the pending post hooks fit before it
   * @return the containers of each pod whose hook has succeeded, by the pod's UID
   * @throws IOException if a required hook fails
   */
  Map<String, Set<String>> runPreHooks(List<PodHooks> pods, Deadline budget) throws IOException {
    Map<String, Set<String>> hooked = new HashMap<>();
    for (PodHooks pod : pods) {
      Set<String> containers =
          pod.pre() == null && pod.post() == null ? Set.of() : containers(List.of(pod));
      if (containers.isEmpty()) {
        continue;
      }
      budget
          .minus(postHookTime().plus(timeout(pod.pre())).plus(timeout(pod.post())))
          .check("the hooks of pod " + pod.name());
      begun.add(pod);
      save(0);
      Hook hook = pod.pre();
      Optional<String> error = hook == null ? Optional.empty() : run(pod, hook, "pre");
      if (hook != null && error.isEmpty()) {
        hooked.put(pod.uid(), containers);
      } else if (hook != null && hook.required()) {
        throw new IOException(error.orElseThrow());
      }
    }
    return hooked;
  }

  /** Returns the longest time that the pending post hooks can take. */
  Duration postHookTime() {
    return begun.stream().map(pod -> timeout(pod.post())).reduce(Duration.ZERO, Duration::plus);
  }

  private static Duration timeout(@Nullable Hook hook) {
    return Duration.ofSeconds(hook == null ? 0 : hook.timeoutSeconds());
  }

  /** Returns the errors of required hooks. */
  List<String> runPostHooks() throws IOException {
    List<String> errors = new ArrayList<>();
    for (PodHooks pod : begun) {
      Hook hook = pod.post();
      if (hook != null) {
        run(pod, hook, "post").filter(_ -> hook.required()).ifPresent(errors::add);
      }
    }
    begun.clear();
    if (paused.isEmpty()) {
      host.delete(file(layout));
    }
    return errors;
  }

  /** The hook's output is not reported, because it may contain the tenant's secrets. */
  private Optional<String> run(PodHooks pod, Hook hook, String phase) {
    String cause;
    try {
      String container = runtime.containers(pod.uid()).get(hook.container());
      if (container == null) {
        cause = "names a container that is not running";
      } else {
        int code = runtime.exec(container, hook.command(), hook.timeoutSeconds());
        if (code == 0) {
          return Optional.empty();
        }
        cause = "exited with code " + code;
      }
    } catch (IOException failed) {
      cause = "failed: " + ErrorText.of(failed);
    }
    return Optional.of("the %s hook of pod %s %s".formatted(phase, pod.name(), cause));
  }

  /** Freezes containers, and notifies the kubelet. Call {@link #resume} even if this throws. */
  void pause(Set<String> containers, Duration limit) throws IOException {
    paused.addAll(containers);
    notifyKubelet(host.nanoTime() + limit.plus(RECOVERY_TIME).toNanos());
    save(host.now().plus(limit).toEpochMilli());
    frozen = Stopwatch.start(host);
    for (String id : containers) {
      runtime.pause(id);
    }
  }

  /** Returns how long the containers were frozen, without the disk writes before and after. */
  Duration resume() throws IOException {
    for (String id : paused) {
      runtime.resume(id);
    }
    Duration pause = frozen == null ? Duration.ZERO : frozen.elapsed();
    frozen = null;
    notifyKubelet(host.nanoTime());
    paused.clear();
    save(0);
    return pause;
  }

  private void notifyKubelet(long endNanos) throws IOException {
    for (String id : paused) {
      host.write(pauses.file(id), ContainerPauses.content(endNanos));
    }
  }

  private void save(long resumeAt) throws IOException {
    host.write(file(layout), Json.write(new Pending(node, paused, resumeAt, begun)));
  }
}
