package kontiki.node.setup.bootstrap.teardown;

import java.io.IOException;
import java.nio.file.Path;
import kontiki.node.setup.host.system.Host;
import kontiki.node.setup.spec.ClusterDataDirLayout;

/**
 * Empties a data directory in which nothing is mounted. The spec is renamed first, which needs no
 * free space, and deleted last. So after a crash, no cluster starts on a part of its data, and the
 * rest is still known to be Kontiki's.
 */
record DataDirectoryRemover(Host host, ClusterDataDirLayout layout) {
  /** Keeps lost+found, which belongs to a file system that is mounted on the directory. */
  void empty() throws IOException {
    if (host.exists(layout.spec())) {
      host.delete(layout.removedSpec());
      host.move(layout.spec(), layout.removedSpec());
    }
    for (Path entry : host.list(layout.root())) {
      if (!entry.equals(layout.removedSpec()) && !entry.endsWith("lost+found")) {
        host.delete(entry);
      }
    }
    host.delete(layout.removedSpec());
  }
}
