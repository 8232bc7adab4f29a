package kontiki.node.setup.maintenance.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import kontiki.base.text.Units;
import kontiki.base.time.Deadline;
import kontiki.base.time.TimedOutException;
import kontiki.node.setup.host.system.ErrorText;
import kontiki.node.setup.host.system.FileTrees;
import kontiki.node.setup.host.system.Host;
import kontiki.node.setup.host.system.Stopwatch;
import kontiki.node.setup.maintenance.backup.Manifest.Consistency;
import kontiki.node.setup.maintenance.backup.Manifest.VolumeCopy;
import kontiki.node.setup.maintenance.backup.NodeTask.Volume;
import kontiki.node.setup.maintenance.backup.NodeTask.VolumeGroup;
import kontiki.node.setup.spec.ProgramName;
import kontiki.orchestrator.api.table.HumanDuration;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.objects.volume.NodeDisk;

/**
 * Saves a node's volumes, one namespace after the other, each within its budget. The pods are read
 * when a group's turn comes, because they may have been replaced since the backup began. Used once.
 */
final class VolumeSaver {
  /** Files that were changed this recently are expected to change during the copy. */
  private static final Duration RECENT = Duration.ofMinutes(1);

  private final NodeContext context;
  private final Host host;
  private final Restic restic;
  private final NodeTask.Save task;
  private final PodControl pods;
  private final List<VolumeCopy> copies = new ArrayList<>();
  private final List<NodeTask.Failure> failures = new ArrayList<>();
  private final Map<String, Long> usedBytes = new HashMap<>();
  private long bytes;
  private long addedBytes;

  VolumeSaver(NodeContext context, Restic restic, NodeTask.Save task) {
    this.context = context;
    this.host = context.host();
    this.restic = restic;
    this.task = task;
    this.pods = new PodControl(host, context.runtime(), context.layout(), context.node());
  }

  /**
   * Reports each volume that cannot be saved in the result.
   *
   * @param hasParents false if the repository is new, and so lacks the volumes' earlier copies
   */
  NodeTask.Result save(boolean hasParents) throws IOException {
    pods.inherit();
    pods.forgetPauses();
    Map<String, List<Volume>> byNamespace = new LinkedHashMap<>();
    for (Volume volume : task.volumes()) {
      Optional<String> refusal = isPresent(volume) ? hostPathRefusal(volume) : Optional.empty();
      if (refusal.isPresent()) {
        fail(List.of(volume), refusal.get());
      } else if (isPresent(volume)) {
        byNamespace
            .computeIfAbsent(BackupPlan.namespaceOf(volume.claim()), _ -> new ArrayList<>())
            .add(
                hasParents
                    ? volume
                    : new Volume(volume.handle(), volume.claim(), true, "", volume.hostPath()));
      } else if (volume.hasData()) {
        fail(List.of(volume), "its directory is missing on node " + context.node());
      }
    }
    byNamespace.forEach(this::saveNamespace);
    return new NodeTask.Result(copies, "", failures, bytes, addedBytes, null);
  }

  private boolean isPresent(Volume volume) throws IOException {
    return NodeDisk.isHandle(volume.handle())
        && host.isDirectory(context.volumes().resolve(volume.handle()));
  }

  private Optional<String> hostPathRefusal(Volume volume) throws IOException {
    if (volume.hostPath().isEmpty()) {
      return Optional.empty();
    }
    String subject = "the bind mount " + volume.hostPath();
    if (!Files.isDirectory(Path.of(volume.hostPath()))
        && !Files.isRegularFile(Path.of(volume.hostPath()))) {
      return Optional.of(
          "%s is missing on node %s: restore the PVC, or delete it"
              .formatted(subject, context.node()));
    }
    Path path = context.dataOf(volume);
    return context.volumes().startsWith(path) || restic.isBelow(path)
        ? Optional.of(
            "%s contains the cluster's data or its backups: mount a smaller directory, or label the PVC %s=true"
                .formatted(subject, BackupPlan.EXCLUDE))
        : Optional.empty();
  }

  private void saveNamespace(String namespace, List<Volume> pending) {
    Duration time = Duration.ofSeconds(task.limits().of(namespace).seconds());
    Deadline budget = Deadline.after(host::nanoTime, time);
    while (!pending.isEmpty()) {
      List<Volume> volumes = List.copyOf(pending);
      try {
        budget.check("waiting for its turn");
        VolumeGroup group = PodGroups.of(pending, context.pods(namespace)).getFirst();
        volumes = group.volumes();
        saveGroup(group, budget);
      } catch (TimedOutException tooSlow) {
        fail(
            volumes,
            "%s (its namespace has %s on this node: see '%s backup configure --namespace-time')"
                .formatted(ErrorText.of(tooSlow), HumanDuration.of(time), ProgramName.NAME));
      } catch (IOException | ApiException failed) {
        fail(volumes, ErrorText.of(failed));
      }
      pending.removeAll(volumes);
    }
  }

  private void saveGroup(VolumeGroup group, Deadline budget) throws IOException {
    Map<Volume, FileTrees.Summary> accepted;
    GroupCopier.Copy copy;
    try {
      Map<String, Set<String>> hooked = pods.runPreHooks(group.pods(), budget);
      Deadline deadline = budget.minus(pods.postHookTime());
      accepted = accept(group, deadline);
      if (accepted.isEmpty()) {
        return;
      }
      var job =
          new GroupCopier.Job(
              new VolumeGroup(group.namespace(), List.copyOf(accepted.keySet()), group.pods()),
              hooked,
              task.limits().pauseSeconds(),
              NodeTaskRunner.tags(task),
              deadline);
      copy =
          new GroupCopier(context, restic, pods, job)
              .copy(
                  accepted.values().stream()
                      .reduce(FileTrees.Summary.EMPTY, FileTrees.Summary::plus));
    } finally {
      pods.runPostHooks().forEach(error -> fail(group.volumes(), error));
    }
    bytes += copy.saved().bytes();
    addedBytes += copy.addedBytes();
    accepted.forEach((volume, files) -> report(volume, files, copy));
  }

  /** Checks the volumes after their hooks, which may have written anything. */
  private Map<Volume, FileTrees.Summary> accept(VolumeGroup group, Deadline deadline)
      throws IOException {
    Map<Volume, FileTrees.Summary> accepted = new LinkedHashMap<>();
    FileTrees.Space disk = host.trees().space(context.volumes());
    for (Volume volume : group.volumes()) {
      List<Path> root = List.of(context.dataOf(volume));
      FileTrees.Summary files =
          host.trees().summarize(root, Stopwatch.start(host).minus(RECENT).fileTimes(), deadline);
      long used = usedBytes.getOrDefault(group.namespace(), 0L);
      Optional<String> refusal =
          CopyRules.refusal(files, task.limits().of(group.namespace()), used, disk);
      if (refusal.isPresent()) {
        fail(List.of(volume), refusal.get());
      } else {
        usedBytes.put(group.namespace(), used + files.bytes());
        accepted.put(volume, files);
      }
    }
    return accepted;
  }

  private void report(Volume volume, FileTrees.Summary files, GroupCopier.Copy copy) {
    Consistency consistency = copy.label().consistency();
    Optional<String> readError = CopyRules.readError(copy.saved(), volume.handle(), consistency);
    if (readError.isPresent()) {
      fail(List.of(volume), readError.get());
      return;
    }
    copy.label().error().ifPresent(error -> fail(List.of(volume), error));
    copies.add(
        new VolumeCopy(
            volume.handle(),
            volume.claim(),
            context.node(),
            copy.saved().id(),
            task.backup(),
            consistency,
            new Manifest.Details(
                0, files.bytes(), "", false, false, files.entries(), volume.hostPath())));
    String pause =
        consistency == Consistency.PAUSED ? " for " + PauseEvents.seconds(copy.pause()) : "";
    context
        .progress()
        .accept(
            "saved %s, %s, %s%s"
                .formatted(
                    copies.getLast().subject(),
                    Units.formatSize(files.bytes()),
                    consistency.description(),
                    pause));
  }

  private void fail(List<Volume> volumes, String cause) {
    volumes.forEach(volume -> failures.add(new NodeTask.Failure(volume.handle(), cause)));
  }
}
