package kontiki.orchestrator.cli;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.base.cli.ClusterNames;
import kontiki.base.platform.Platform;
import kontiki.orchestrator.client.KubeConfig;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that select the kubeconfig file and context. */
public final class KubeconfigOptions {
  @Option(
      names = "--kubeconfig",
      paramLabel = "FILE",
      description = "The kubeconfig to use (default: $KUBECONFIG, then ~/.kube/config).")
  private @Nullable Path kubeconfig;

  @Option(names = "--context", paramLabel = "NAME", description = "The kubeconfig context to use.")
  private @Nullable String context;

  @Option(
      names = ClusterNames.FLAG,
      paramLabel = "NAME",
      converter = ClusterNames.Converter.class,
      description = ClusterNames.HELP)
  private @Nullable String clusterName;

  /** Returns the value of {@code --cluster-name}. */
  public Optional<String> clusterName() {
    return Optional.ofNullable(clusterName);
  }

  /** Loads the kubeconfig, or throws an IOException naming the file if it is missing or invalid. */
  public KubeConfig load() throws IOException {
    List<Path> files = files();
    if (files.stream().noneMatch(Files::exists)) {
      throw new IOException(
          "kubeconfig "
              + files.stream().map(Path::toString).collect(Collectors.joining(", "))
              + " not found: start a cluster with 'kontiki up', or specify a file with"
              + " --kubeconfig");
    }
    KubeConfig config = KubeConfig.loadAll(files);
    if (clusterName != null) {
      return withNamedCluster(config, clusterName);
    }
    return context == null ? config : config.withCurrentContext(context);
  }

  private KubeConfig withNamedCluster(KubeConfig config, String name) throws IOException {
    String named = ClusterNames.context(name);
    if (context != null && !context.equals(named)) {
      throw new IOException(
          "--cluster-name %s and --context %s select different clusters: omit one"
              .formatted(name, context));
    }
    if (!config.contexts().contains(named)) {
      throw new IOException(
          ("there is no cluster named %1$s in the kubeconfig, whose contexts are %2$s: start it"
                  + " with 'kontiki up --cluster-name %1$s', or select one with --context")
              .formatted(name, config.contexts()));
    }
    return config.withCurrentContext(named);
  }

  private List<Path> files() {
    if (kubeconfig != null) {
      return List.of(kubeconfig);
    }
    List<Path> listed =
        Stream.of(System.getenv().getOrDefault("KUBECONFIG", "").split(File.pathSeparator))
            .filter(name -> !name.isEmpty())
            .map(Path::of)
            .toList();
    if (!listed.isEmpty()) {
      return listed;
    }
    return List.of(Platform.current().defaultKubeconfig(System.getenv()));
  }
}
