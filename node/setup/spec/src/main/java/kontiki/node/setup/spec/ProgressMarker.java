package kontiki.node.setup.spec;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import kontiki.base.files.DurableFiles;

/**
 * An empty file in the data directory that exists while some work is unfinished, where the state of
 * the host does not show that. Set it before the first change, and clear it after the last.
 */
public enum ProgressMarker {
  /** The first {@code init}, or the {@code join} of a control plane. */
  SETUP("setup-in-progress"),
  /** A host that joins lacks a certificate or its etcd member, so it cannot start. */
  JOIN("join-in-progress"),
  /** The host and its components may not match the spec, even if a supervisor runs. */
  START("run/start-in-progress"),
  /** The nodes' namespaces and links may exist, but lack addresses, routes or sysctls. */
  NETWORK("run/network-in-progress"),
  /** A process may be stopped or unhealthy, although none runs another release. */
  UPGRADE("run/upgrade-in-progress");

  private final String name;

  ProgressMarker(String name) {
    this.name = name;
  }

  public Path file(ClusterDataDirLayout layout) {
    return layout.root().resolve(name);
  }

  public boolean isSet(ClusterDataDirLayout layout) {
    return Files.exists(file(layout));
  }

  public void set(ClusterDataDirLayout layout) throws IOException {
    Path directory = Files.createDirectories(file(layout).resolveSibling(""));
    Files.write(file(layout), new byte[0]);
    DurableFiles.sync(directory);
  }

  public void clear(ClusterDataDirLayout layout) throws IOException {
    if (Files.deleteIfExists(file(layout))) {
      DurableFiles.sync(file(layout).resolveSibling(""));
    }
  }
}
