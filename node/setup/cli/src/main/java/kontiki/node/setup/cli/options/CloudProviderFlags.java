package kontiki.node.setup.cli.options;

import java.util.List;
import java.util.Objects;
import kontiki.node.kubelet.settings.CloudSettings;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.ComponentArguments;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** A picocli mixin for the cloud provider flags, which are saved as flags of the components. */
public final class CloudProviderFlags {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--cloud-provider",
      paramLabel = "NAME",
      description = {
        "Set to 'external' to let your cloud's controller manager initialize the node and provide",
        "load balancers. Nodes that join inherit the value of 'init'."
      })
  private @Nullable String provider;

  @Option(
      names = "--provider-id",
      paramLabel = "ID",
      description =
          "This machine's ID in the cloud (default: set by the cloud controller manager).")
  private String providerId = "";

  /** Throws a ParameterException if a value is invalid. */
  public void check() {
    try {
      var _ = CloudSettings.of(Objects.requireNonNullElse(provider, ""), providerId);
    } catch (IllegalArgumentException invalid) {
      throw new ParameterException(spec.commandLine(), invalid.getMessage(), invalid);
    }
  }

  /** Returns the spec with these flags. Those that were not given keep their saved values. */
  public ClusterSpec applyTo(ClusterSpec cluster) {
    ComponentArguments arguments = cluster.arguments();
    if (provider != null) {
      List<String> flag =
          List.of(provider.isEmpty() ? "cloud-provider-" : "cloud-provider=" + provider);
      arguments = arguments.with("kubelet", flag);
      if (cluster.hasControlPlane()) {
        arguments = arguments.with("controllers", flag);
      }
    }
    if (!providerId.isEmpty()) {
      arguments = arguments.with("kubelet", List.of("provider-id=" + providerId));
    }
    return cluster.withArguments(arguments);
  }
}
