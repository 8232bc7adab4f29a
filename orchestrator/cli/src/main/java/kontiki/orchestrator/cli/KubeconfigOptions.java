package kontiki.orchestrator.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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

  /** Loads the kubeconfig, or throws an IOException naming the file if it is missing or invalid. */
  public KubeConfig load() throws IOException {
    Path file = file();
    if (!Files.exists(file)) {
      throw new IOException(
          "kubeconfig "
              + file
              + " not found: start a cluster with 'kontiki up', or specify a file with"
              + " --kubeconfig");
    }
    KubeConfig config = KubeConfig.load(file);
    return context == null ? config : config.withCurrentContext(context);
  }

  private Path file() {
    if (kubeconfig != null) {
      return kubeconfig;
    }
    String fromEnvironment = System.getenv("KUBECONFIG");
    if (fromEnvironment != null && !fromEnvironment.isEmpty()) {
      return Path.of(fromEnvironment.split(":", 2)[0]);
    }
    String home = System.getenv("HOME");
    return Path.of(home == null ? System.getProperty("user.home") : home, ".kube", "config");
  }
}
