package kontiki.orchestrator.cli;

import java.io.IOException;
import java.util.Optional;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import kontiki.orchestrator.cli.client.ServerWarnings;
import kontiki.orchestrator.client.KubeConfig;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options that select the cluster, the user and the namespace of a command. */
public final class CtlConnectionOptions {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec = CommandSpec.create();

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

  /** Returns the namespace that was given by a flag. */
  public Optional<String> explicitNamespace() {
    return Optional.ofNullable(namespace).filter(name -> !name.isEmpty());
  }

  /** Sets the namespace of a new object if the flag was given, as kubectl does. */
  public void setNamespace(JsonObject object) {
    if (hasExplicitNamespace()) {
      object.ensureObject("metadata").put("namespace", namespace);
    }
  }

  /**
   * Sets a manifest's namespace to the session's if it has none, and returns it. Removes the
   * namespace of a cluster-scoped object.
   *
   * @throws IllegalArgumentException if it conflicts with the {@code --namespace} flag
   */
  public String resolveNamespace(
      CtlApiConnection session, JsonObject document, ResourceDiscovery.Resource resource) {
    JsonObject metadata = document.ensureObject("metadata");
    if (!resource.namespaced()) {
      metadata.remove("namespace");
      return "";
    }
    String own = metadata.string("namespace", "");
    if (own.isEmpty()) {
      metadata.put("namespace", session.namespace());
      return session.namespace();
    }
    if (hasExplicitNamespace() && !own.equals(session.namespace())) {
      throw new IllegalArgumentException(
          ("the namespace from the provided object \"%s\" does not match the namespace \"%s\"."
                  + " You must pass '--namespace=%s' to perform this operation.")
              .formatted(own, session.namespace(), own));
    }
    return own;
  }

  /**
   * Opens a session, which the caller must close.
   *
   * @throws IOException if the kubeconfig is missing or invalid; the message names the file
   */
  public CtlApiConnection open() throws IOException {
    KubeConfig config = load();
    return new CtlApiConnection(
        config, namespace(config), ServerWarnings.printer(spec.commandLine().getErr()));
  }

  /**
   * Like {@link #open}, for a command that reads kinds which the user has not named. It omits the
   * server's warnings, such as that one of those kinds is deprecated.
   */
  public CtlApiConnection openWithoutWarnings() throws IOException {
    KubeConfig config = load();
    return new CtlApiConnection(config, namespace(config), _ -> {});
  }
}
