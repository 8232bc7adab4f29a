package kontiki.node.setup.cli.options;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.node.setup.spec.ClusterSlot;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.HostClusters;
import kontiki.node.setup.spec.ProgramName;
import kontiki.node.setup.supervisor.ClusterLocator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** A picocli mixin that selects one of the clusters on this host, by name or by data directory. */
public final class ClusterFlags extends DataDirFlag {
  public static final String NAME_HELP =
      "Use the cluster that 'up --name' created, not the default one.";

  /** Rejects an invalid name as a usage error. */
  public static final class NameConverter implements ITypeConverter<String> {
    @Override
    public String convert(String name) {
      try {
        ClusterSlot.checkName(name);
        return name;
      } catch (IllegalArgumentException invalid) {
        throw new TypeConversionException(invalid.getMessage());
      }
    }
  }

  @Option(
      names = "--name",
      paramLabel = "NAME",
      converter = NameConverter.class,
      description = NAME_HELP)
  private @Nullable String name;

  @Override
  public Path directory() throws IOException {
    return existingDirectory(name, givenDirectory());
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

  /** Returns the selected data directory, or throws if no cluster has the name. */
  public static Path existingDirectory(@Nullable String name, @Nullable Path given)
      throws IOException {
    Path directory = ClusterLocator.dataDirectory(name, given);
    if (name != null && ClusterLocator.find(directory).isEmpty()) {
      throw new IOException(
          "there is no cluster named %1$s: '%2$s status' lists the clusters, and '%2$s up --name %1$s' starts one"
              .formatted(name, ProgramName.NAME));
    }
    return directory;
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
        : Optional.of("Named clusters also on this host: " + names + ". Select one with --name.");
  }
}
