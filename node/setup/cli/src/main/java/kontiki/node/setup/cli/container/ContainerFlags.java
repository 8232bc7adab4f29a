package kontiki.node.setup.cli.container;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import kontiki.base.cli.ClusterNames;
import kontiki.base.platform.Platform;
import kontiki.node.setup.cli.options.RegistryFlags;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/** A picocli mixin that directs a command to a cluster in a container. */
public final class ContainerFlags {
  /** The flags that only the command outside of the container reads. */
  private static final Set<String> OUTER =
      Set.of("--container", "--runtime", ClusterNames.FLAG, "--image", "--publish", "--dry-run");

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--container",
      description = "The cluster is in a container of Docker or Podman, on any operating system.")
  private boolean isSet;

  @Option(
      names = "--runtime",
      paramLabel = "docker|podman",
      description =
          "The program for --container (default: the one that has the cluster, or else the first"
              + " that works).")
  private @Nullable String runtime;

  /**
   * Returns the container of the cluster with this name, which need not exist, or empty if the
   * command is for this host.
   */
  public Optional<ClusterContainer> select(@Nullable String cluster) throws IOException {
    if (!isSet) {
      reject("needs --container", "--runtime", "--image", "--publish");
      Platform.requireLinux(
          "a cluster on this host", "add --container for one in Docker or Podman");
      return Optional.empty();
    }
    reject("cannot be combined with --container", "--data-dir", "--ip-family");
    reject(
        "names a file that the container cannot read: run 'kontiki registry set' in the container",
        RegistryFlags.CA,
        RegistryFlags.CREDENTIALS);
    if (runtime != null && !ContainerProgram.NAMES.contains(runtime)) {
      throw new ParameterException(
          spec.commandLine(), "--runtime " + runtime + ": use docker or podman");
    }
    return Optional.of(
        ClusterContainer.find(
            runtime == null ? ContainerProgram.NAMES : List.of(runtime), cluster));
  }

  private void reject(String reason, String... flags) {
    for (CommandLine line = spec.commandLine(); line != null; line = line.getParent()) {
      for (String flag : flags) {
        if (line.getParseResult().hasMatchedOption(flag)) {
          throw new ParameterException(spec.commandLine(), flag + " " + reason);
        }
      }
    }
  }

  /** Returns the flags and arguments for the same command in the container. */
  public List<String> innerArguments() {
    ParseResult parsed = spec.commandLine().getParseResult();
    List<String> arguments = new ArrayList<>();
    for (OptionSpec option : parsed.matchedOptionsSet()) {
      String flag = option.longestName();
      if (OUTER.contains(flag)) {
        continue;
      }
      if (option.<Object>getValue() instanceof Boolean value) {
        arguments.add(value ? flag : flag + "=false");
      } else {
        option.originalStringValues().forEach(value -> arguments.add(flag + "=" + value));
      }
    }
    parsed.matchedPositionalsSet().forEach(one -> arguments.addAll(one.originalStringValues()));
    return arguments;
  }
}
