package kontiki.node.setup.host.registry;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.locks.ReentrantLock;
import kontiki.base.files.LockFiles;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.node.setup.spec.ClusterSpec;

/**
 * Stores the registry settings on a host: the cluster's settings, changes that are not in the
 * cluster's Secret yet, and the host's own additions. Commands and the supervisor may use the files
 * concurrently.
 */
public final class RegistrySettingsStore {
  /** File locks exclude only other processes, not other threads. */
  private static final ReentrantLock THREAD_LOCK = new ReentrantLock();

  private final Path directory;
  private final Path cluster;
  private final Path pending;
  private final Path local;

  /** An action that runs under the lock. */
  public interface Action {
    void run() throws IOException;
  }

  public RegistrySettingsStore(ClusterDataDirLayout layout) {
    directory = layout.nodeSettings();
    cluster = directory.resolve("registries.json");
    pending = directory.resolve("registries.pending.json");
    local = directory.resolve("registries.local.json");
  }

  /** Returns the settings that apply to the nodes on this host. */
  public RegistrySettings effective() throws IOException {
    return clusterSettings().withHostAdditions(hostSettings());
  }

  /** Returns the settings that apply to all nodes, as far as this host knows. */
  public RegistrySettings clusterSettings() throws IOException {
    // Read in this order: a published change reaches the cluster file before it leaves the pending
    // file.
    RegistrySettings change = pending();
    return read(cluster).changedBy(change);
  }

  public RegistrySettings hostSettings() throws IOException {
    return read(local);
  }

  /** Returns the changes that have not been published to the other hosts yet. */
  public RegistrySettings pending() throws IOException {
    return read(pending);
  }

  /** Changes the settings of all nodes. On a control plane, {@link RegistrySync} publishes them. */
  public void changeCluster(ClusterSpec spec, RegistrySettings change) throws IOException {
    withLock(() -> {
      if (spec.network().isHostNode()) {
        write(pending, pending().followedBy(change));
      } else {
        write(cluster, read(cluster).changedBy(change));
      }
    });
  }

  public void changeHost(RegistrySettings change) throws IOException {
    withLock(() -> write(local, hostSettings().changedBy(change)));
  }

  /** Stores the content of the cluster's Secret, which includes the published change. */
  void storeClusterSettings(RegistrySettings settings, RegistrySettings published)
      throws IOException {
    withLock(() -> {
      write(cluster, settings);
      if (pending().equals(published)) {
        Files.deleteIfExists(pending);
      }
    });
  }

  /** Runs an action while holding the lock on the settings and on the files generated from them. */
  public void withLock(Action action) throws IOException {
    Path lock = Files.createDirectories(directory).resolve(".lock");
    THREAD_LOCK.lock();
    try (FileChannel _ = LockFiles.lock(lock)) {
      action.run();
    } finally {
      THREAD_LOCK.unlock();
    }
  }

  private static RegistrySettings read(Path file) throws IOException {
    byte[] text = PrivateFiles.read(file);
    try {
      return text.length == 0 ? RegistrySettings.NONE : RegistrySettings.parse(text);
    } catch (IllegalArgumentException invalid) {
      throw new IOException(
          file + " is invalid (" + invalid.getMessage() + "): fix it or delete it", invalid);
    }
  }

  private static void write(Path file, RegistrySettings settings) throws IOException {
    PrivateFiles.write(file, settings.isEmpty() ? new byte[0] : settings.toJson());
  }
}
