package kontiki.node.setup.host.outbound;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import kontiki.base.files.LockFiles;
import kontiki.node.setup.spec.ClusterDataDirLayout;

/**
 * Keeps a running cluster's supervisor from repairing firewall rules and sysctls while a command
 * changes them. Only one thread of a process may use it.
 */
public final class HostNetworkLock {
  /** A change to the host's network. */
  public interface Task {
    void run() throws IOException;
  }

  private HostNetworkLock() {}

  /** Waits for the lock, and runs the task while holding it. */
  public static void run(ClusterDataDirLayout layout, Task task) throws IOException {
    Path file = layout.run().resolve("network.lock");
    try (FileChannel _ = LockFiles.lock(file)) {
      task.run();
    }
  }
}
