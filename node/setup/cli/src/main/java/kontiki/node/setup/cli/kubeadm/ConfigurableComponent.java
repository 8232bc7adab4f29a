package kontiki.node.setup.cli.kubeadm;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import kontiki.kvstore.server.EtcdCommand;
import kontiki.node.gateway.GatewayCommand;
import kontiki.node.kubelet.KubeletCommand;
import kontiki.node.proxy.ProxyCommand;
import kontiki.node.setup.spec.ComponentArguments;
import kontiki.orchestrator.apiserver.ApiServerCommand;
import kontiki.orchestrator.controllers.ControllersCommand;
import kontiki.orchestrator.scheduler.SchedulerCommand;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The components that accept extra flags from the user, and the flags that each one allows. */
public enum ConfigurableComponent {
  ETCD("etcd.local.extraArgs", () -> new EtcdCommand()),
  APISERVER("apiServer.extraArgs", () -> new ApiServerCommand()),
  CONTROLLERS("controllerManager.extraArgs", () -> new ControllersCommand()),
  SCHEDULER("scheduler.extraArgs", () -> new SchedulerCommand()),
  KUBELET("nodeRegistration.kubeletExtraArgs", () -> new KubeletCommand()),
  PROXY("", () -> new ProxyCommand()),
  GATEWAY("", () -> new GatewayCommand());

  /** Flags for the addresses, identities and paths that connect the components to each other. */
  private static final Pattern RESERVED =
      Pattern.compile(
          String.join(
              "|",
              "help|version|cleanup|name|data-dir|root-dir|config-(file|dir)|(node-)?kubeconfig",
              "listen-(client|peer|client-http)-urls|advertise-.*|initial-(advertise-.*|cluster.*)",
              "discovery(-srv|-endpoints)?|cert-dir|auth(entic|oriz)ation-kubeconfig",
              "(peer-)?(cert-file|key-file|trusted-ca-file|client-cert-auth|auto-tls)",
              "etcd-(servers|cafile|certfile|keyfile)|bind-address|(secure-)?port|tls-.*-file",
              "(node-|requestheader-)?client-ca-file|root-ca-file|node-(cert|key|ca)-file",
              "service-account-(signing-|private-)?key-file|cluster-signing-.*-file",
              "kubelet-(client-.*|certificate-authority)|proxy-client-.*|encryption-provider-.*",
              "service-cluster-ip-range|cluster-(cidr|domain)|load-balancer-pool|event-archive-dir",
              "metrics-(target|service|proxy-port|client-.*|certificate-authority)",
              "certificate-metrics-dir",
              "leader-elect-identity|node-(name|ip)|hostname-override|container-runtime-.*",
              "exit-on-config-change|node|listen-address|https?-port",
              "cgroup-root|pod-infra-container-image|proxy-mode|pod-network|cni-.*"));

  private static final Pattern ALL_ADDRESSES =
      Pattern.compile("(--)?bind-address(=0\\.0\\.0\\.0|=::|-)");

  private final String kubeadmPath;
  private final Supplier<Object> command;

  ConfigurableComponent(String kubeadmPath, Supplier<Object> command) {
    this.kubeadmPath = kubeadmPath;
    this.command = command;
  }

  /** Returns the component's command name, such as {@code apiserver}. */
  public String commandName() {
    return name().toLowerCase(Locale.ROOT);
  }

  /**
   * Returns the flag of {@code up}, {@code init} and {@code join} that passes a flag to this
   * component.
   */
  public String flag() {
    return "--" + commandName() + "-arg";
  }

  public boolean isControlPlane() {
    return this != KUBELET && this != PROXY;
  }

  /** Returns the path of the component's extra flags in a kubeadm configuration. */
  String kubeadmPath() {
    return kubeadmPath;
  }

  /** Returns the component that has an extra flag at this path of a kubeadm configuration. */
  static Optional<ConfigurableComponent> containing(String path) {
    return Arrays.stream(values())
        .filter(one -> !one.kubeadmPath.isEmpty() && path.startsWith(one.kubeadmPath + "."))
        .findFirst();
  }

  /** Returns a new parser for the component's whole command line. */
  public CommandLine fullParser() {
    return new CommandLine(command.get()).setExpandAtFiles(false);
  }

  /** Returns a new parser for the component's command line, with no required flags. */
  CommandLine parser() {
    CommandLine line = fullParser();
    CommandSpec spec = line.getCommandSpec();
    for (OptionSpec option : List.copyOf(spec.options())) {
      if (option.required()) {
        spec.remove(option);
      }
    }
    return line;
  }

  /** Returns whether Kontiki sets this flag itself, to a value that other components depend on. */
  public boolean isReserved(String name) {
    return RESERVED.matcher(name).matches()
        || name.equals("config") && this == KUBELET
        || name.equals("cluster-dns") && this != KUBELET;
  }

  /**
   * Returns whether the user may set a flag to this value, or remove it. The API server, the
   * controller manager and the scheduler may listen on all addresses, which include the one that
   * Kontiki uses.
   */
  public boolean isSettable(String flag) {
    return !isReserved(ComponentArguments.name(flag))
        || isControlPlane()
            && this != ETCD
            && this != GATEWAY
            && ALL_ADDRESSES.matcher(flag).matches();
  }

  /** Returns whether the component has this flag and the user may set it to this value. */
  public boolean accepts(String name, String value) {
    return isSettable(name + "=" + value)
        && parser().getCommandSpec().optionsMap().containsKey("--" + name);
  }
}
