package kontiki.node.setup.maintenance.backup.restore;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import kontiki.base.files.DurableFiles;
import kontiki.node.setup.bootstrap.controlplane.EtcdMembership;
import kontiki.node.setup.host.processes.ClusterProcessFinder;
import kontiki.node.setup.host.registry.PrivateFiles;
import kontiki.node.setup.host.system.LocalHost;
import kontiki.node.setup.maintenance.backup.BackupSuspension;
import kontiki.node.setup.maintenance.backup.ClusterBackup;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.ProgramName;
import kontiki.node.setup.spec.SavedApiServerAddresses;
import kontiki.node.setup.spec.SecretEncryptionKeys;

/**
 * Replaces a stopped cluster's datastore with a local snapshot. Volumes and certificates stay as
 * they are, and the replaced datastore is kept. Running it again completes an interrupted run.
 */
public final class DatastoreRollback {
  private static final int CONNECT_TIMEOUT_MILLIS = 3000;

  private DatastoreRollback() {}

  /**
   * Returns the spec with which to start the cluster.
   *
   * @param work an empty directory in the data directory
   */
  public static ClusterSpec run(
      HostCommands command, ClusterSpec cluster, BackupSource snapshot, Path work)
      throws IOException {
    ClusterBackup.Content content = snapshot.extract(work);
    if (!content.spec().id().equals(cluster.id())) {
      throw new IOException(snapshot + " is from another cluster or host, so nothing was changed");
    }
    if (!new ClusterProcessFinder(cluster.id()).all().isEmpty()) {
      throw new IOException(
          "the cluster is running: stop it with '%s' first"
              .formatted(cluster.slot().command("down --keep-data")));
    }
    requireNoOtherMember(cluster);
    ClusterDataDirLayout layout = cluster.layout();
    ClusterSpec staged = cluster.movedTo(cluster.machineId(), work, cluster.network());
    ClusterBackup.restoreDatastore(content.store(), staged, command::restoreStore);

    BackupSuspension.begin(new LocalHost(), layout, snapshot.id());
    Path store = layout.root().resolve("store");
    Path keys = SecretEncryptionKeys.path(layout.pki());
    if (Files.exists(store)) {
      Path replaced = Files.createTempDirectory(layout.backups(), "replaced-");
      PrivateFiles.write(replaced.resolve(SecretEncryptionKeys.FILE), PrivateFiles.read(keys));
      Files.move(store, replaced.resolve("store"));
      command.out().println("The replaced datastore is in " + replaced + ". Delete it later.");
    }
    PrivateFiles.write(
        keys, content.caFiles().getOrDefault(SecretEncryptionKeys.FILE, new byte[0]));
    ClusterSpec restored = cluster.movedTo(cluster.machineId(), layout.root(), cluster.network());
    restored.write(layout.spec());
    Files.move(work.resolve("store"), store);
    DurableFiles.sync(layout.root());
    return restored;
  }

  /** The other members would go on with the old data, and could overwrite the restored data. */
  private static void requireNoOtherMember(ClusterSpec cluster) throws IOException {
    if (!cluster.network().isHostNode()) {
      return;
    }
    for (String server : SavedApiServerAddresses.read(cluster)) {
      String host = SavedApiServerAddresses.host(server);
      if (accepts(host, URI.create(EtcdMembership.peerUrl(host)).getPort())) {
        throw new IOException(
            "the control plane at %s is running: stop it with '%s down --keep-data' first"
                .formatted(host, ProgramName.NAME));
      }
    }
  }

  private static boolean accepts(String host, int port) {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(host, port), CONNECT_TIMEOUT_MILLIS);
      return true;
    } catch (IOException notListening) {
      return false;
    }
  }
}
