package kontiki.node.setup.cli.options;

import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import kontiki.base.cli.Step;
import kontiki.node.setup.bootstrap.join.ControlPlaneFlagStore;
import kontiki.node.setup.cli.kubeadm.ComponentFlagValidator;
import kontiki.node.setup.cli.kubeadm.ConfigurableComponent;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.ComponentArguments;
import kontiki.node.setup.spec.KubeconfigGenerator;
import kontiki.orchestrator.client.ApiClient;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** A picocli mixin for the extra flags that are passed to this host's components. */
public final class ComponentFlags {
  private static final String LABEL = "NAME=VALUE";
  private static final String NODE_LABELS = "node-labels";
  private static final String NODE_TAINTS = "register-with-taints";

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--apiserver-arg",
      paramLabel = LABEL,
      description = {
        "A flag for the API server, such as audit-log-path=/var/log/audit.log. Repeatable.",
        "It is saved for later starts; NAME- removes it."
      })
  private List<String> apiServer = new ArrayList<>();

  @Option(
      names = "--controllers-arg",
      paramLabel = LABEL,
      description = "Like --apiserver-arg, for the controllers.")
  private List<String> controllers = new ArrayList<>();

  @Option(
      names = "--scheduler-arg",
      paramLabel = LABEL,
      description = "Like --apiserver-arg, for the scheduler.")
  private List<String> scheduler = new ArrayList<>();

  @Option(
      names = "--kubelet-arg",
      paramLabel = LABEL,
      description = "Like --apiserver-arg, for the kubelet.")
  private List<String> kubelet = new ArrayList<>();

  @Option(
      names = "--proxy-arg",
      paramLabel = LABEL,
      description = "Like --apiserver-arg, for the proxy.")
  private List<String> proxy = new ArrayList<>();

  @Option(
      names = "--gateway-arg",
      paramLabel = LABEL,
      description =
          "Like --apiserver-arg, for the gateway. virtual-ip and publish-address also enable it,"
              + " here and on control plane nodes that join.")
  private List<String> gateway = new ArrayList<>();

  @Option(names = "--etcd-arg", paramLabel = LABEL, description = "Like --apiserver-arg, for etcd.")
  private List<String> etcd = new ArrayList<>();

  @Option(
      names = "--" + NODE_LABELS,
      paramLabel = "KEY=VALUE,...",
      description = "Labels that this host's nodes register with. Repeatable.")
  private List<String> labels = new ArrayList<>();

  @Option(
      names = "--" + NODE_TAINTS,
      paramLabel = "TAINT,...",
      description =
          "Taints that this host's nodes register with, such as gpu=true:NoSchedule. Repeatable.")
  private List<String> taints = new ArrayList<>();

  @Option(
      names = "--hardened",
      arity = "0..1",
      fallbackValue = "true",
      paramLabel = "BOOL",
      description = {
        "Apply the settings of the CIS Kubernetes Benchmark, which 'kontiki cis' checks. It is"
            + " saved for later starts, and hosts that join inherit it; --hardened=false turns it"
            + " off."
      })
  private @Nullable Boolean hardened;

  @Mixin private JvmOptionsFlag jvmOptions = new JvmOptionsFlag();

  private List<String> flagsFor(ConfigurableComponent component) {
    return switch (component) {
      case ETCD -> etcd;
      case APISERVER -> apiServer;
      case CONTROLLERS -> controllers;
      case SCHEDULER -> scheduler;
      case KUBELET ->
          Stream.of(
                  kubelet.stream(),
                  labels.stream().map(value -> NODE_LABELS + "=" + value),
                  taints.stream().map(value -> NODE_TAINTS + "=" + value))
              .flatMap(flags -> flags)
              .toList();
      case PROXY -> proxy;
      case GATEWAY -> gateway;
    };
  }

  /**
   * Returns the spec with these flags merged into its saved flags.
   *
   * @throws ParameterException if a component would not start with them
   */
  public ClusterSpec applyTo(ClusterSpec cluster) {
    ComponentArguments arguments =
        hardened == null ? cluster.arguments() : cluster.arguments().withHardened(hardened);
    boolean isNew = !Files.exists(cluster.layout().spec());
    for (ConfigurableComponent component : ConfigurableComponent.values()) {
      // Saved flags are not validated again: a missing file must not stop the node from starting at
      // boot.
      if (flagsFor(component).isEmpty()
          && (!isNew || arguments.of(component.commandName()).isEmpty())) {
        continue;
      }
      try {
        if (component.isControlPlane() && !cluster.hasControlPlane()) {
          throw new IllegalArgumentException("this host is not a control plane");
        }
        if (component == ConfigurableComponent.GATEWAY && !cluster.runsNodes()) {
          throw new IllegalArgumentException("this host does not run Kontiki's kubelet");
        }
        arguments =
            arguments.with(
                component.commandName(),
                flagsFor(component).stream()
                    .map(flag -> ComponentFlagValidator.normalize(component, flag))
                    .toList());
        ComponentFlagValidator.check(component, arguments.of(component.commandName()))
            .forEach(warning -> spec.commandLine().getErr().println("warning: " + warning));
      } catch (IllegalArgumentException invalid) {
        // Labels and taints have their own flags.
        boolean isOwnFlag = component == ConfigurableComponent.KUBELET && kubelet.isEmpty();
        String prefix = isOwnFlag ? "" : component.flag() + ": ";
        throw new ParameterException(spec.commandLine(), prefix + invalid.getMessage(), invalid);
      }
    }
    boolean enablesGateway = !gateway.isEmpty() && arguments.hasSharedGatewayAddress();
    if (!gateway.isEmpty() && !enablesGateway && !cluster.ingress().gateway()) {
      throw new ParameterException(
          spec.commandLine(), "--gateway-arg: this host runs no gateway: add --gateway");
    }
    if (!isNew && !registrationFlags(arguments).equals(registrationFlags(cluster.arguments()))) {
      spec.commandLine()
          .getErr()
          .println(
              "warning: labels and taints apply when a node registers; for an existing node, use"
                  + " 'kontiki ctl label' and 'kontiki ctl taint'");
    }
    try {
      return (enablesGateway ? cluster.withGateway() : cluster)
          .withArguments(
              jvmOptions.applyTo(
                  cluster.withArguments(arguments), isNew && spec.name().equals("join")));
    } catch (IllegalArgumentException invalid) {
      throw new ParameterException(
          spec.commandLine(), JvmOptionsFlag.NAME + ": " + invalid.getMessage(), invalid);
    }
  }

  /** Returns the step that stores a changed hardening setting for hosts that join later. */
  public List<Step> publish(ClusterSpec cluster) {
    if (hardened == null || !cluster.hasControlPlane() || !cluster.network().isHostNode()) {
      return List.of();
    }
    return List.of(
        new Step(
            "publish-hardening",
            "Save --hardened in the ConfigMap kubeadm-config, for hosts that join.",
            () -> {
              try (ApiClient api = KubeconfigGenerator.connectAsAdmin(cluster)) {
                ControlPlaneFlagStore.writeHardened(api, cluster.arguments());
              }
              spec.commandLine()
                  .getOut()
                  .println(
                      "Hosts that join inherit --hardened=%1$s. On the cluster's other hosts, run '%2$s --hardened=%1$s'."
                          .formatted(hardened, cluster.slot().command("up")));
            }));
  }

  private static List<String> registrationFlags(ComponentArguments arguments) {
    return arguments.of("kubelet").stream()
        .filter(flag -> List.of(NODE_LABELS, NODE_TAINTS).contains(ComponentArguments.name(flag)))
        .toList();
  }
}
