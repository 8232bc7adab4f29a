package kontiki.node.setup.cli.options;

import java.io.IOException;
import java.nio.file.Path;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.supervisor.ClusterLocator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** A picocli mixin for {@code --data-dir} in commands that work on an existing cluster. */
public class DataDirFlag {
  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description = "The data directory (default: the running cluster's, or /var/lib/kontiki).")
  private @Nullable Path dataDirectory;

  final @Nullable Path givenDirectory() {
    return dataDirectory;
  }

  public Path directory() throws IOException {
    return ClusterLocator.dataDirectory(dataDirectory);
  }

  /** Returns the cluster in the directory, which must have a control plane on this host. */
  public ClusterSpec controlPlane() throws IOException {
    Path directory = directory();
    return ClusterLocator.find(directory)
        .filter(ClusterSpec::hasControlPlane)
        .orElseThrow(() -> new IOException("there is no control plane in " + directory));
  }
}
