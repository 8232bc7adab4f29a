package kontiki.node.setup.maintenance.backup;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import kontiki.node.cri.CriException;
import kontiki.node.setup.host.system.ErrorText;
import kontiki.node.setup.host.system.Host;

/**
 * Runs a task for a node on its host. It deletes nothing at the destination. The caller holds the
 * host's lock for tasks, and has {@linkplain PodControl#recover recovered} from a killed one.
 *
 * @param hostFiles writes the host's settings to an empty directory
 */
public record NodeTaskRunner(NodeContext context, HostFileSource hostFiles) {
  static final String LOCK = "task";

  /** See {@link HostFiles}. */
  public interface HostFileSource {
    void stage(Path directory, boolean withImages) throws IOException;
  }

  static List<String> tags(NodeTask.Save task) {
    return List.of(BackupRepository.BACKUP_TAG + "=" + task.backup());
  }

  /**
   * Throws if the whole task fails. A volume that cannot be saved is reported in the result.
   *
   * @param work an empty directory
   */
  public NodeTask.Result run(NodeTask task, Path work) throws IOException {
    Host host = context.host();
    Destination destination = task.destination();
    Path cache = context.layout().backups().resolve("node-cache");
    var access = new Restic.Access(host, destination, cache, context.progress());
    Restic restic =
        new Restic(access, destination.nodeRepository(task.repositoryNode()), task.password());
    VolumeRestorer restorer = new VolumeRestorer(host, restic, context.volumes());
    restorer.deleteLeftovers();
    host.delete(GroupCopier.mirrorDirectory(context.layout(), context.node()));
    host.delete(Restic.temporaryFiles(access));
    if (task.restore() != null) {
      return new NodeTask.Result(List.of(), "", List.of(), 0, 0, restorer.restore(task.restore()));
    }
    if (!Destination.isRemote(destination.location())
        && !host.exists(Path.of(destination.clusterRepository(), "config"))) {
      throw new IOException(
          destination + " is not the control plane's directory: mount the same one on every host");
    }
    NodeTask.Save save = Objects.requireNonNull(task.save());
    boolean isNew = restic.createIfMissing();
    restic.unlock();
    NodeTask.Result volumes = new VolumeSaver(context, restic, save).save(!isNew);
    return save.withHost() ? withHost(volumes, restic, save, work.resolve("host")) : volumes;
  }

  private NodeTask.Result withHost(
      NodeTask.Result volumes, Restic restic, NodeTask.Save task, Path directory) {
    List<NodeTask.Failure> failures = new ArrayList<>(volumes.failures());
    Restic.Saved saved = new Restic.Saved("", 0, 0, List.of());
    try {
      context.host().createDirectory(directory);
      hostFiles.stage(directory, task.withImages());
      Restic.Saved files = restic.backupAll(directory, tags(task), "the host's files");
      if (!files.readErrors().isEmpty()) {
        throw new IOException("cannot read " + files.readErrors().getFirst().text());
      }
      saved = files;
    } catch (IOException | CriException failed) {
      failures.add(new NodeTask.Failure(null, ErrorText.of(failed)));
    }
    return new NodeTask.Result(
        volumes.volumes(),
        saved.id(),
        failures,
        volumes.bytes() + saved.bytes(),
        volumes.addedBytes() + saved.addedBytes(),
        null);
  }
}
