package kontiki.node.host.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import kontiki.node.cri.CriException;
import kontiki.node.host.backup.Manifest.VolumeCopy;
import kontiki.node.host.backup.NodeTask.Volume;
import kontiki.node.host.backup.NodeTask.VolumeGroup;
import kontiki.node.host.cluster.ClusterDataDirLayout;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.images.ProgressBar;
import kontiki.orchestrator.client.volume.NodeDisk;

/** Runs a task for a node on this host. A host runs one at a time. Needs a platform thread. */
final class NodeTaskRunner {
  static final String LOCK = "task";
  static final String BACKUP_TAG = "backup";

  private final ClusterSpec spec;
  private final String node;
  private final Consumer<String> progress;
  private final List<VolumeCopy> copies = new ArrayList<>();
  private final List<String> failures = new ArrayList<>();
  private long bytes;
  private long addedBytes;

  private NodeTaskRunner(ClusterSpec spec, String node, Consumer<String> progress) {
    this.spec = spec;
    this.node = node;
    this.progress = progress;
  }

  /** Throws if the whole task fails. A volume that cannot be saved is reported in the result. */
  static NodeTask.Result run(
      ClusterSpec spec, String node, NodeTask task, Consumer<String> progress) throws IOException {
    ClusterDataDirLayout layout = spec.layout();
    try (WorkDirectory work = WorkDirectory.lock(layout, LOCK)) {
      PodControl.recover(layout, true).forEach(error -> progress.accept("warning: " + error));
      Restic restic = task.restic(layout.backups().resolve("node-cache"), progress);
      VolumeRestorer restorer = new VolumeRestorer(restic, layout.volumes(node));
      restorer.deleteLeftovers();
      if (task.restore() != null) {
        restorer.restore(task.restore());
      }
      if (task.save() == null) {
        return NodeTask.Result.EMPTY;
      }
      requireMounted(task.destination());
      var _ = restic.openOrCreate();
      restic.unlock();
      return new NodeTaskRunner(spec, node, progress).save(task.save(), restic, work.path());
    }
  }

  private static void requireMounted(Destination destination) throws IOException {
    if (!Destination.isRemote(destination.location())
        && !Files.exists(Path.of(destination.clusterRepository(), "config"))) {
      throw new IOException(
          destination + " is not the control plane's directory: mount the same one on every host");
    }
  }

  private NodeTask.Result save(NodeTask.Save task, Restic restic, Path work) throws IOException {
    List<String> tags = List.of(BACKUP_TAG + "=" + task.backup());
    try (PodControl pods = new PodControl(spec.layout(), node)) {
      VolumeSaver saver = new VolumeSaver(spec.layout().volumes(node), work, restic, pods, tags);
      task.groups().forEach(group -> save(group, saver, task.backup()));
      addedBytes += saver.addedBytes();
    }
    String hostSnapshot = "";
    try {
      if (task.withHost()) {
        Path staged = work.resolve("host");
        List<String> entries = HostFiles.stage(spec, staged, task.withImages());
        Restic.Saved saved = restic.backup(staged, entries, tags, MonitoredProcess.NO_TIMEOUT);
        hostSnapshot = saved.id();
        bytes += saved.bytes();
        addedBytes += saved.addedBytes();
      }
    } catch (IOException | CriException failed) {
      failures.add("the settings of node " + node + ": " + failed.getMessage());
    }
    deleteUnused(task, restic);
    return new NodeTask.Result(copies, hostSnapshot, failures, bytes, addedBytes);
  }

  private void save(VolumeGroup group, VolumeSaver saver, String backup) {
    List<Volume> present = new ArrayList<>();
    for (Volume volume : group.volumes()) {
      if (NodeDisk.isHandle(volume.handle())
          && Files.isDirectory(spec.layout().volumes(node).resolve(volume.handle()))) {
        present.add(volume);
      } else if (volume.hasData()) {
        failures.add(volume.claim() + ": its directory is missing on node " + node);
      }
    }
    if (present.isEmpty()) {
      return;
    }
    String claims = present.stream().map(Volume::claim).collect(Collectors.joining(", "));
    try {
      VolumeSaver.Copy copy = saver.save(group, present.stream().map(Volume::handle).toList());
      Restic.Saved saved = copy.saved();
      for (Volume volume : present) {
        copies.add(
            new VolumeCopy(
                volume.handle(), volume.claim(), node, saved.id(), backup, copy.consistency()));
      }
      bytes += saved.bytes();
      copy.failures().forEach(failure -> failures.add(claims + ": " + failure));
      progress.accept(
          "saved %s, %s, %s"
              .formatted(
                  claims, ProgressBar.formatSize(saved.bytes()), copy.consistency().description()));
    } catch (IOException | CriException failed) {
      failures.add(claims + ": " + failed.getMessage());
    }
  }

  private void deleteUnused(NodeTask.Save task, Restic restic) {
    try {
      restic.forget(
          restic.snapshots().stream()
              .filter(one -> isUnused(one, task))
              .map(Restic.Snapshot::id)
              .toList());
    } catch (IOException failed) {
      failures.add("old backups of node " + node + " are not deleted: " + failed.getMessage());
    }
  }

  /** A snapshot without the tag is not ours, and a later one is of a backup that is running. */
  private static boolean isUnused(Restic.Snapshot snapshot, NodeTask.Save task) {
    String backup = snapshot.tag(BACKUP_TAG);
    return !backup.isEmpty()
        && backup.compareTo(task.backup()) < 0
        && !task.keptBackups().contains(backup)
        && task.keptSnapshots().stream().noneMatch(snapshot.id()::startsWith);
  }
}
