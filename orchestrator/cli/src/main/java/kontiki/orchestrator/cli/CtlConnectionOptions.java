package kontiki.orchestrator.cli;

import java.io.IOException;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.client.KubeConfig;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that select the cluster, the user and the namespace of a command. */
public final class CtlConnectionOptions {
  @Mixin private KubeconfigOptions kubeconfig = new KubeconfigOptions();

  @Option(
      names = {"-n", "--namespace"},
      paramLabel = "NAME",
      description = "The namespace (default: that of the current context).")
  private @Nullable String namespace;

  /** Loads the kubeconfig, or throws an IOException naming the file if it is missing or invalid. */
  public KubeConfig load() throws IOException {
    return kubeconfig.load();
  }

  /** Returns the namespace for objects that do not specify one. */
  public String namespace(KubeConfig config) {
    return namespace == null || namespace.isEmpty() ? config.namespace() : namespace;
  }

  /** Returns whether the namespace was given by a flag rather than by the context. */
  public boolean hasExplicitNamespace() {
    return namespace != null && !namespace.isEmpty();
  }

  /** Rejects {@code -n ""}, which would make a deletion fall back to the context's namespace. */
  public void rejectEmptyNamespace() {
    if ("".equals(namespace)) {
      throw new IllegalArgumentException("--namespace is empty: specify one, or omit the flag");
    }
  }

  /** Sets the namespace of a new object if the flag was given, as kubectl does. */
  public void setNamespace(JsonObject object) {
    if (hasExplicitNamespace()) {
      object.ensureObject("metadata").put("namespace", namespace);
    }
  }

  /**
   * Opens a session, which the caller must close.
   *
   * @throws IOException if the kubeconfig is missing or invalid; the message names the file
   */
  public CtlApiConnection open() throws IOException {
    KubeConfig config = load();
    return new CtlApiConnection(config, namespace(config));
  }
}
