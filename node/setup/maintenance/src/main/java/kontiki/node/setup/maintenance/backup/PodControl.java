package kontiki.node.setup.maintenance.backup;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import kontiki.base.time.Deadline;
import kontiki.node.kubelet.probe.ContainerPauses;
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
 *
 * <p>A container that cannot be resumed stays in that file, and delays only its own pod's post
 * hook. Until it is resumed, no other container of its node is paused.
 */
public final class PodControl {
  /** How long after its limit a pause may last before the supervisor has resumed the pods. */
  private static final Duration RECOVERY_TIME = Duration.ofSeconds(10);

  private static final String SUFFIX = ".json";

  /**
   * What is left to undo on a node.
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

  /** The pods whose post hooks cannot run, because a container of theirs is still paused. */
  private final Set<PodHooks> waiting = new LinkedHashSet<>();

  private final List<String> paused = new ArrayList<>();
  private @Nullable Stopwatch frozen;

  PodControl(Host host, ContainerRuntime runtime, ClusterDataDirLayout layout, String node) {
    this.host = host;
    this.runtime = runtime;
    this.layout = layout;
    this.node = node;
    this.pauses = new ContainerPauses(layout.kubeletDirectory(node));
  }

  /** Returns the directory that has a file for each node with something left to undo. */
  static Path directory(ClusterDataDirLayout layout) {
    return layout.backups().resolve("pending");
  }

  private Path file() {
    return directory(layout).resolve(node + SUFFIX);
  }

  /** Returns the files in the {@link #directory}, without those of interrupted writes. */
  static List<Path> files(Host host, ClusterDataDirLayout layout) throws IOException {
    return host.list(directory(layout)).stream()
        .filter(file -> file.toString().endsWith(SUFFIX))
        .toList();
  }

  /**
   * Undoes what other processes have left. What cannot be undone stays for the next call.
   *
   * @param runtimes opens the runtime of a node
   * @param isGone whether they have exited; if not, only a pause that is past its limit is ended
   * @return the errors
   */
  public static List<String> recover(
      Host host,
      ClusterDataDirLayout layout,
      Function<String, ContainerRuntime> runtimes,
      boolean isGone)
      throws IOException {
    List<String> errors = new ArrayList<>();
    for (Path file : files(host, layout)) {
      try {
        Optional<Pending> pending = read(host, file);
        if (pending.isPresent()) {
          String node = pending.get().node();
          try (ContainerRuntime runtime = runtimes.apply(node)) {
            new PodControl(host, runtime, layout, node).undo(pending.get(), isGone, errors);
          }
        }
      } catch (IOException failed) {
        errors.add(ErrorText.of(failed));
      }
    }
    return errors;
  }

  private static Optional<Pending> read(Host host, Path file) throws IOException {
    return host.read(file).map(json -> Json.read(json, Pending.class));
  }

  private void undo(Pending pending, boolean isGone, List<String> errors) throws IOException {
    paused.addAll(pending.paused());
    if (isGone || host.now().toEpochMilli() > pending.resumeAt()) {
      errors.addAll(resumeEach());
    }
    if (isGone) {
      begun.addAll(pending.pods());
      errors.addAll(runPostHooks());
      host.delete(GroupCopier.mirrorDirectory(layout, node));
    }
  }

  /** Takes over what {@link #recover} could not undo, so that it is not forgotten. */
  void inherit() throws IOException {
    read(host, file())
        .ifPresent(pending -> {
          paused.addAll(pending.paused());
          waiting.addAll(pending.pods());
        });
  }

  /** Returns why nothing may be paused now. Call it only outside a pause. */
  Optional<String> refusal() {
    return paused.stream()
        .findFirst()
        .map(id ->
            "its pods were not paused, because container %s on node %s could not be resumed: delete that container's pod, or restart the node"
                .formatted(id, node));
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
      if (hook != null && isStillPaused(pod)) {
        waiting.add(pod);
      } else if (hook != null) {
        run(pod, hook, "post").filter(_ -> hook.required()).ifPresent(errors::add);
      }
    }
    begun.clear();
    if (paused.isEmpty() && waiting.isEmpty()) {
      host.delete(file());
    } else {
      save(0);
    }
    return errors;
  }

  private boolean isStillPaused(PodHooks pod) {
    try {
      return !paused.isEmpty() && !Collections.disjoint(paused, containers(List.of(pod)));
    } catch (IOException unknown) {
      // The hook would fail too, so it is tried again with the next attempt to resume.
      return true;
    }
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

  /**
   * Freezes containers, and notifies the kubelet. Call it only without a {@link #refusal}, and call
   * {@link #resume} even if it throws.
   */
  void pause(Set<String> containers, Duration limit) throws IOException {
    paused.addAll(containers);
    notifyKubelet(paused, host.nanoTime() + limit.plus(RECOVERY_TIME).toNanos());
    save(host.now().plus(limit).toEpochMilli());
    frozen = Stopwatch.start(host);
    for (String id : containers) {
      runtime.pause(id);
    }
  }

  /**
   * Returns how long the containers were frozen, without the disk writes before and after.
   *
   * @throws IOException if a container is still paused; all others have been resumed
   */
  Duration resume() throws IOException {
    List<String> resumed = new ArrayList<>(paused);
    List<String> errors = resumeEach();
    resumed.removeAll(paused);
    Duration pause = frozen == null ? Duration.ZERO : frozen.elapsed();
    frozen = null;
    notifyKubelet(resumed, host.nanoTime());
    save(0);
    if (!errors.isEmpty()) {
      throw new IOException(errors.getFirst());
    }
    return pause;
  }

  /** Tries every paused container, and returns an error for each that stays paused. */
  private List<String> resumeEach() {
    List<String> errors = new ArrayList<>();
    for (String id : List.copyOf(paused)) {
      try {
        runtime.resume(id);
        paused.remove(id);
      } catch (IOException failed) {
        errors.add(
            "container %s on node %s may still be paused, and the supervisor keeps trying to resume it: %s"
                .formatted(id, node, ErrorText.of(failed)));
      }
    }
    return errors;
  }

  private void notifyKubelet(List<String> containers, long endNanos) throws IOException {
    for (String id : containers) {
      host.write(pauses.file(id), ContainerPauses.content(endNanos));
    }
  }

  private void save(long resumeAt) throws IOException {
    List<PodHooks> pods = Stream.concat(waiting.stream(), begun.stream()).toList();
    host.write(file(), Json.write(new Pending(node, paused, resumeAt, pods)));
  }
}
