package kontiki.node.setup.cli.options;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.base.cli.ClusterNames;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.HostClusters;
import kontiki.node.setup.supervisor.ClusterLocator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** A picocli mixin that selects one of the clusters on this host, by name or by data directory. */
public final class ClusterFlags extends DataDirFlag {
  @Option(
      names = {ClusterNames.FLAG, "--name"},
      paramLabel = "NAME",
      converter = ClusterNames.Converter.class,
      description = ClusterNames.HELP)
  private @Nullable String name;

  @Override
  public Path directory() throws IOException {
    return ClusterLocator.existingDirectory(name, givenDirectory());
  }

  /** Like {@link #directory}, but a named cluster need not exist. */
  public Path possibleDirectory() throws IOException {
    return ClusterLocator.dataDirectory(name, givenDirectory());
  }

  public @Nullable String name() {
    return name;
  }

  public boolean hasName() {
    return name != null;
  }

  /** Returns a line that lists the named clusters outside this directory, if there are any. */
  public static Optional<String> otherClusters(Path directory) throws IOException {
    List<ClusterSpec> stopped = HostClusters.LOCAL.stopped();
    String names =
        Stream.concat(HostClusters.LOCAL.active().stream(), stopped.stream())
            .filter(one -> one.slot().isNamed() && !one.dataDirectory().equals(directory))
            .map(one -> one.slot().name() + (stopped.contains(one) ? " (stopped)" : ""))
            .collect(Collectors.joining(", "));
    return names.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "Named clusters also on this host: " + names + ". Select one with --cluster-name.");
  }
}
