package kontiki.pki.ca.internal.cli;

import java.io.IOException;
import java.nio.file.Path;
import kontiki.base.cli.ClusterNames;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options that select the certificate directory. */
public final class PkiDirOption {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      defaultValue = "/var/lib/kontiki/pki",
      description = "Certificate directory (default: ${DEFAULT-VALUE}).")
  private Path directory = Path.of("/var/lib/kontiki/pki");

  @Option(
      names = ClusterNames.FLAG,
      paramLabel = "NAME",
      converter = ClusterNames.Converter.class,
      description = ClusterNames.HELP)
  private @Nullable String clusterName;

  /** Returns the selected directory, or throws a ParameterException if the options select none. */
  public Path path() {
    if (directory.toString().isBlank()) {
      throw new ParameterException(
          spec.commandLine(), "--dir is empty: name a directory, or omit the flag");
    }
    if (clusterName == null) {
      return directory;
    }
    Path named;
    try {
      named = KubeconfigOptions.cluster(spec).pkiDirectory(clusterName);
    } catch (IOException unknown) {
      throw new ParameterException(spec.commandLine(), unknown.getMessage(), unknown);
    }
    if (spec.commandLine().getParseResult().hasMatchedOption("--dir")
        && !directory.toAbsolutePath().normalize().equals(named)) {
      throw new ParameterException(
          spec.commandLine(),
          "the certificates of the cluster %s are in %s, not in %s: omit --dir"
              .formatted(clusterName, named, directory));
    }
    return named;
  }
}
