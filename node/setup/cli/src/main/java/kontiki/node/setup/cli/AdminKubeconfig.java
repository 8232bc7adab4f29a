package kontiki.node.setup.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.supervisor.ClusterLocator;
import kontiki.orchestrator.cli.KubeconfigOptions;
import kontiki.orchestrator.client.KubeConfig;
import picocli.CommandLine.Model.CommandSpec;

/** Finds the kubeconfig for a command that administers a cluster through its API. */
public final class AdminKubeconfig {
  private AdminKubeconfig() {}

  /** Returns the user-specified kubeconfig, or else this control plane's admin kubeconfig. */
  public static KubeConfig load(CommandSpec command, KubeconfigOptions options) throws IOException {
    String named = System.getenv("KUBECONFIG");
    boolean isExplicit =
        named != null && !named.isEmpty()
            || command.commandLine().getParseResult().hasMatchedOption("--kubeconfig")
            || command.commandLine().getParseResult().hasMatchedOption("--context");
    if (isExplicit) {
      return options.load();
    }
    Optional<Path> local =
        localCluster(options).map(one -> one.layout().adminKubeconfig()).filter(Files::isReadable);
    return local.isEmpty() ? options.load() : KubeConfig.load(local.get());
  }

  /** Returns the cluster of {@code --cluster-name}, or else the one of this control plane. */
  public static Optional<ClusterSpec> localCluster(KubeconfigOptions options) throws IOException {
    Optional<String> name = options.clusterName();
    return name.isPresent()
        ? ClusterLocator.find(ClusterLocator.dataDirectory(name.get(), null))
        : controlPlane();
  }

  /** Returns the running cluster, if this host is one of its control planes. */
  public static Optional<ClusterSpec> controlPlane() throws IOException {
    return ClusterLocator.running().filter(ClusterSpec::hasControlPlane);
  }
}
