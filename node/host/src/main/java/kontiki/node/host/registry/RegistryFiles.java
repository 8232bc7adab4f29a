package kontiki.node.host.registry;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.locks.ReentrantLock;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.cluster.Layout;

/**
 * Stores the registry settings on a host: the cluster's settings, changes that are not in the
 * cluster's Secret yet, and the host's own additions. Commands and the supervisor may use the files
 * concurrently.
 */
public final class RegistryFiles {
  /** File locks exclude only other processes, not other threads. */
  private static final ReentrantLock THREADS = new ReentrantLock();

  private final Path directory;
  private final Path cluster;
  private final Path pending;
  private final Path local;

  /** An action that runs under the lock. */
  public interface Action {
    void run() throws IOException;
  }

  public RegistryFiles(Layout layout) {
    directory = layout.nodeSettings();
    cluster = directory.resolve("registries.json");
    pending = directory.resolve("registries.pending.json");
    local = directory.resolve("registries.local.json");
  }

  /** Returns the settings that apply to the nodes on this host. */
  public RegistrySettings effective() throws IOException {
    return ofCluster().plus(ofMachine());
  }

  /** Returns the settings that apply to all nodes, as far as this host knows. */
  public RegistrySettings ofCluster() throws IOException {
    // Read in this order: a published change reaches the cluster file before it leaves the pending
    // file.
    RegistrySettings change = pending();
    return read(cluster).changedBy(change);
  }

  public RegistrySettings ofMachine() throws IOException {
    return read(local);
  }

  /** Returns the changes that have not been published to the other hosts yet. */
  public RegistrySettings pending() throws IOException {
    return read(pending);
  }

  /**
   * Changes the settings of all nodes. On a control plane, {@link RegistrySync} publishes the
   * change.
   */
  public void changeCluster(ClusterSpec spec, RegistrySettings change) throws IOException {
    locked(() -> {
      if (spec.site().isMachine()) {
        write(pending, pending().followedBy(change));
      } else {
        write(cluster, read(cluster).changedBy(change));
      }
    });
  }

  public void changeMachine(RegistrySettings change) throws IOException {
    locked(() -> write(local, ofMachine().changedBy(change)));
  }

  /** Stores the content of the cluster's Secret, which includes the published change. */
  void received(RegistrySettings settings, RegistrySettings published) throws IOException {
    locked(() -> {
      write(cluster, settings);
      if (pending().equals(published)) {
        Files.deleteIfExists(pending);
      }
    });
  }

  /** Runs an action while holding the lock on the settings and on the files generated from them. */
  public void locked(Action action) throws IOException {
    Path lock = Files.createDirectories(directory).resolve(".lock");
    THREADS.lock();
    try (FileChannel channel =
        FileChannel.open(lock, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      channel.lock();
      action.run();
    } finally {
      THREADS.unlock();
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
