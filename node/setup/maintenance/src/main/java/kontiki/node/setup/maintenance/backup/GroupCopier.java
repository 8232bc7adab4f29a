package kontiki.node.setup.maintenance.backup;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.base.time.Deadline;
import kontiki.base.time.TimedOutException;
import kontiki.node.setup.host.system.ErrorText;
import kontiki.node.setup.host.system.FileTrees;
import kontiki.node.setup.host.system.Host;
import kontiki.node.setup.host.system.Stopwatch;
import kontiki.node.setup.host.system.TimeRange;
import kontiki.node.setup.maintenance.backup.Manifest.Consistency;
import kontiki.node.setup.maintenance.backup.NodeTask.PodHooks;
import kontiki.node.setup.maintenance.backup.NodeTask.Volume;
import kontiki.node.setup.maintenance.backup.NodeTask.VolumeGroup;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import org.jspecify.annotations.Nullable;

/**
 * Copies a group of volumes to its node's repository, after its pre hooks. Volumes that nothing
 * writes to are simply read. For the others, the pods are paused, unless they have a hook. Every
 * label rests on a check after the copy. Used once.
 */
final class GroupCopier {
  /** How long to watch recently changed volumes, to see whether they are still being written. */
  private static final Duration OBSERVATION = Duration.ofMillis(250);

  /**
   * A group, ready to be copied.
   *
   * @param hooked the containers of each pod whose pre hook has succeeded, by the pod's UID
   * @param defaultPauseSeconds the limit of a pause for pods that have chosen none
   */
  record Job(
      VolumeGroup group,
      Map<String, Set<String>> hooked,
      long defaultPauseSeconds,
      List<String> tags,
      Deadline deadline) {}

  /**
   * A group's snapshot.
   *
   * @param addedBytes the new data of all attempts
   * @param pause how long the pods were paused in the last attempt
   */
  record Copy(Restic.Saved saved, CopyRules.Label label, long addedBytes, Duration pause) {}

  /** A snapshot that was made while the pods ran, and the state of the files after it. */
  private record LiveCopy(
      Restic.Saved saved, boolean isChanged, FileTrees.Summary files, Stopwatch time) {}

  private interface PausedWork<T> {
    T run(Deadline deadline) throws IOException;
  }

  private final NodeContext context;
  private final Host host;
  private final Restic restic;
  private final PodControl pods;
  private final Job job;
  private final List<String> handles;
  private final List<Path> roots = new ArrayList<>();
  private final boolean hasHostPaths;
  private final Path work;
  private @Nullable LiveCopy live;
  private long addedBytes;
  private Duration pause = Duration.ZERO;

  GroupCopier(NodeContext context, Restic restic, PodControl pods, Job job) throws IOException {
    this.context = context;
    this.host = context.host();
    this.restic = restic;
    this.pods = pods;
    this.job = job;
    this.work = mirrorDirectory(context.layout(), context.node());
    this.handles = job.group().volumes().stream().map(Volume::handle).toList();
    for (Volume volume : job.group().volumes()) {
      roots.add(context.dataOf(volume));
    }
    this.hasHostPaths = job.group().volumes().stream().anyMatch(one -> !one.hostPath().isEmpty());
  }

  /** Returns the directory for mirrors, which is on the file system of the volumes. */
  static Path mirrorDirectory(ClusterDataDirLayout layout, String node) {
    return layout.volumes(node).resolve(".backup");
  }

  /**
   * Throws if there is no usable copy.
   *
   * @param initial the state of the files, with the changes of the last minute
   */
  Copy copy(FileTrees.Summary initial) throws IOException {
    Duration limit = pauseLimit(job.group().pods());
    FileTrees.Summary files = initial;
    if (limit.isZero() || !isBeingWritten(initial)) {
      LiveCopy first = copyLive(initial);
      if (!first.isChanged()) {
        return result(first.saved(), Consistency.UNCHANGED, Optional.empty());
      } else if (limit.isZero()) {
        return new Copy(first.saved(), labelWithoutPause(), addedBytes, pause);
      }
      files = first.files();
    }
    Optional<String> refusal = pods.refusal();
    if (refusal.isPresent()) {
      return fallBack(refusal.get());
    }
    pods.begin();
    host.createDirectory(work);
    try {
      FileTrees.Space disk = host.trees().space(context.volumes());
      boolean canClone = host.trees().canClone(work);
      // A mirror needs all files on the file system of the volumes.
      var methods =
          new ArrayList<>(
              hasHostPaths
                  ? List.of(CopyRules.Method.DIRECT)
                  : CopyRules.methods(files, disk, canClone, limit));
      for (int i = 0; i < methods.size(); i++) {
        Optional<Restic.Saved> saved =
            switch (methods.get(i)) {
              case DIRECT -> copyDirectly(limit);
              case MIRROR -> tryMirror(methods);
            };
        if (saved.isPresent()) {
          return result(saved.get(), Consistency.PAUSED, Optional.empty());
        }
      }
    } finally {
      host.delete(work);
    }
    return fallBack(
        "no consistent copy within a pause of %d s: raise the pod's annotation backup.kontiki.io/max-pause, set it to 0s, or add a hook"
            .formatted(limit.toSeconds()));
  }

  /** A copy that is not consistent is better than none, but worse than an older one. */
  private Copy fallBack(String error) throws IOException {
    if (job.group().volumes().stream().noneMatch(volume -> volume.parent().isEmpty())) {
      throw new IOException(error);
    }
    LiveCopy last = live == null ? copyLive(summarize(job.deadline())) : live;
    return last.isChanged()
        ? result(last.saved(), Consistency.LIVE, Optional.of(error))
        : result(last.saved(), Consistency.UNCHANGED, Optional.empty());
  }

  private Copy result(Restic.Saved saved, Consistency consistency, Optional<String> error) {
    return new Copy(saved, new CopyRules.Label(consistency, error), addedBytes, pause);
  }

  private boolean isBeingWritten(FileTrees.Summary files) throws IOException {
    if (files.changedEntries() == 0) {
      return false;
    }
    host.sleep(OBSERVATION);
    return summarize(job.deadline()).fingerprint() != files.fingerprint();
  }

  /**
   * @param before the state of the files, from before the sync: only then does every later write
   *     through mmap show
   */
  private LiveCopy copyLive(FileTrees.Summary before) throws IOException {
    Stopwatch time = Stopwatch.start(host);
    for (Path path : hasHostPaths ? roots : List.of(context.volumes())) {
      host.trees().sync(path, job.deadline());
    }
    Restic.Saved saved = save(context.volumes(), parent(), job.deadline());
    FileTrees.Summary after = host.trees().summarize(roots, time.fileTimes(), job.deadline());
    LiveCopy copy = new LiveCopy(saved, after.fingerprint() != before.fingerprint(), after, time);
    if (copy.isChanged()) {
      touchChanged(time);
    }
    live = copy;
    return copy;
  }

  private String parent() {
    return live != null
        ? live.saved().id()
        : job.group().volumes().stream()
            .map(Volume::parent)
            .filter(parent -> !parent.isEmpty())
            .findFirst()
            .orElse("");
  }

  /**
   * A mapped file can change after restic has read it, and keep its ctime. This makes restic read
   * it again next time.
   */
  private void touchChanged(Stopwatch since) throws IOException {
    host.trees().touchChanged(roots, since.fileTimes(), job.deadline());
  }

  private Optional<Restic.Saved> copyDirectly(Duration limit) throws IOException {
    LiveCopy last = live == null ? copyLive(summarize(job.deadline())) : live;
    if (last.time().elapsed().compareTo(limit) > 0) {
      // Catch up with the changes during a long copy, so that the pause is short.
      last = copyLive(summarize(job.deadline()));
    }
    Optional<Restic.Saved> saved =
        whilePaused(deadline -> save(context.volumes(), parent(), deadline));
    touchChanged(last.time());
    return saved;
  }

  /** restic may read what a mirror cannot, such as a file that cannot be cloned or has a lease. */
  private Optional<Restic.Saved> tryMirror(List<CopyRules.Method> methods) throws IOException {
    try {
      return copyMirror();
    } catch (IOException failed) {
      if (failed instanceof TimedOutException
          || methods.contains(CopyRules.Method.DIRECT)
          || pods.refusal().isPresent()) {
        throw failed;
      }
      context
          .progress()
          .accept(
              "warning: no copy of " + subject() + " on the node's disk: " + ErrorText.of(failed));
      host.delete(work);
      methods.add(CopyRules.Method.DIRECT);
      return Optional.empty();
    }
  }

  private Optional<Restic.Saved> copyMirror() throws IOException {
    FileTrees.Mirror mirror = host.trees().mirror(roots, work);
    context.progress().accept("copying " + subject() + " on the node's disk");
    mirror.prepare(job.deadline());
    Optional<Path> directory =
        whilePaused(deadline -> {
          mirror.complete(deadline);
          return mirror.directory();
        });
    Optional<Restic.Saved> saved = Optional.empty();
    if (directory.isPresent()) {
      mirror.unshare(job.deadline());
      saved = Optional.of(save(directory.get(), "", job.deadline()));
    }
    defragment(mirror);
    return saved;
  }

  /** This only shortens the next pause, so it leaves time for other volumes, and may fail. */
  private void defragment(FileTrees.Mirror mirror) {
    context.progress().accept("removing the copy of " + subject() + " from the node's disk");
    try {
      mirror.discardAndDefragment(
          Deadline.after(host::nanoTime, job.deadline().remaining().dividedBy(4)));
    } catch (IOException failed) {
      context
          .progress()
          .accept("warning: " + subject() + " stays fragmented: " + ErrorText.of(failed));
    }
  }

  /** Returns empty if the work took too long, or if the files changed although pods were paused. */
  private <T> Optional<T> whilePaused(PausedWork<T> paused) throws IOException {
    List<PodHooks> current = currentPods();
    Duration limit = pauseLimit(current);
    if (limit.isZero()) {
      return Optional.empty();
    }
    Set<String> containers = pods.containers(current);
    Deadline deadline = Deadline.after(host::nanoTime, limit).orEarlier(job.deadline());
    try {
      pods.pause(containers, limit);
      long before = summarize(deadline).fingerprint();
      T result = paused.run(deadline);
      return summarize(deadline).fingerprint() == before && !deadline.hasPassed()
          ? Optional.of(result)
          : Optional.empty();
    } catch (TimedOutException tooSlow) {
      job.deadline().check("the copy");
      return Optional.empty();
    } finally {
      pause = pods.resume();
      current.forEach(pod -> PauseEvents.record(context, pod, pause));
    }
  }

  private Duration pauseLimit(List<PodHooks> current) {
    return Duration.ofSeconds(
        PodGroups.pauseSeconds(
            current, pod -> job.hooked().containsKey(pod.uid()), job.defaultPauseSeconds()));
  }

  private List<PodHooks> currentPods() {
    List<String> claims = job.group().volumes().stream().map(Volume::claim).toList();
    return context.pods(job.group().namespace()).stream()
        .filter(pod -> !Collections.disjoint(pod.claims(), claims))
        .toList();
  }

  private CopyRules.Label labelWithoutPause() throws IOException {
    List<PodHooks> declaring =
        Stream.concat(job.group().pods().stream(), currentPods().stream())
            .filter(pod -> pod.pre() != null)
            .toList();
    Map<String, Set<String>> running = new HashMap<>();
    for (PodHooks pod : declaring) {
      running.put(pod.uid(), pods.containers(List.of(pod)));
    }
    return CopyRules.withoutPause(job.hooked(), declaring, running);
  }

  private FileTrees.Summary summarize(Deadline deadline) throws IOException {
    return host.trees().summarize(roots, TimeRange.NONE, deadline);
  }

  private Restic.Saved save(Path directory, String parent, Deadline deadline) throws IOException {
    Restic.Saved saved =
        restic.backup(
            new Restic.Source(directory, handles, parent, subject()),
            hasHostPaths ? roots : List.of(),
            job.tags(),
            deadline);
    addedBytes += saved.addedBytes();
    return saved;
  }

  private String subject() {
    return job.group().volumes().stream().map(Volume::claim).collect(Collectors.joining(", "));
  }
}
