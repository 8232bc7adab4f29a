package kontiki.orchestrator.cli;

import java.io.IOException;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.KubeConfig;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that say which cluster a command talks to, as whom, and in which namespace. */
public final class ClusterOptions {
  @Mixin private KubeconfigOptions kubeconfig = new KubeconfigOptions();

  @Option(
      names = {"-n", "--namespace"},
      paramLabel = "NAME",
      description = "The namespace (default: the context's).")
  private @Nullable String namespace;

  /** Filled by the command line. */
  public ClusterOptions() {}

  /**
   * Reads the kubeconfig.
   *
   * @throws IOException when there is none, or none that can be used; the message says which file
   *     was looked at
   */
  public KubeConfig load() throws IOException {
    return kubeconfig.load();
  }

  /** The namespace of what names none itself. */
  public String namespace(KubeConfig config) {
    return namespace == null ? config.connection().namespace() : namespace;
  }

  /** Whether the user named a namespace, as opposed to taking the context's. */
  boolean namesNamespace() {
    return namespace != null;
  }

  /** Writes the namespace into a new object if the user named one, as kubectl does. */
  void setNamespace(JsonObject object) {
    if (namespace != null) {
      object.ensureObject("metadata").put("namespace", namespace);
    }
  }

  /**
   * Connects; the caller closes the session.
   *
   * @throws IOException when there is no kubeconfig, or none that can be used; the message says
   *     which file was looked at
   */
  Session open() throws IOException {
    KubeConfig config = load();
    return Session.open(config, namespace(config));
  }
}
