package kontiki.node.setup.cli.cis;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import kontiki.node.setup.cli.cis.ComponentState.Responses;
import kontiki.node.setup.cli.cis.ComponentState.Running;
import kontiki.node.setup.cli.cis.ComponentState.Unavailable;
import kontiki.node.setup.cli.componentflags.KubernetesFlagPreprocessor;
import kontiki.node.setup.cli.kubeadm.ConfigurableComponent;
import kontiki.node.setup.host.processes.ProcessIdentity;
import kontiki.node.setup.spec.ClusterNetworkDefaults;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.KubeconfigGenerator;
import kontiki.node.setup.spec.LocalNode;
import kontiki.node.setup.supervisor.ComponentLauncher;
import kontiki.node.setup.supervisor.ComponentPhase;
import kontiki.node.setup.supervisor.ComponentReport;
import kontiki.node.setup.supervisor.ProcessTopology;
import kontiki.node.setup.supervisor.SupervisorStateFile;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.PkiException;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/**
 * Reads the settings of this host's components from their processes. The spec only says which
 * components to expect, and where.
 */
record ComponentInspector(ClusterSpec spec) {
  private static final Duration TIMEOUT = Duration.ofSeconds(15);

  /** Linux reports the time of the boot, and so the start of a process, in whole seconds. */
  private static final Duration START_TIME_ERROR = Duration.ofSeconds(1);

  /** Sends the requests for a component. */
  private interface Requests {
    Responses send() throws IOException;
  }

  List<ComponentState> inspect() {
    List<ComponentState> all = new ArrayList<>();
    Requests none = () -> Responses.NONE;
    spec.memberNumbers()
        .map(ProcessTopology::etcdMemberName)
        .forEach(name -> all.add(inspect(ConfigurableComponent.ETCD, name, none)));
    if (spec.hasControlPlane()) {
      all.add(inspect(ConfigurableComponent.APISERVER, "apiserver", this::queryApiServer));
      all.add(inspect(ConfigurableComponent.CONTROLLERS, "controllers", none));
      all.add(inspect(ConfigurableComponent.SCHEDULER, "scheduler", none));
    }
    for (LocalNode node : spec.localNodes()) {
      all.add(
          inspect(
              ConfigurableComponent.KUBELET, node.name() + "/kubelet", () -> queryKubelet(node)));
      all.add(inspect(ConfigurableComponent.PROXY, node.name() + "/proxy", none));
    }
    return all;
  }

  private ComponentState inspect(ConfigurableComponent kind, String name, Requests requests) {
    try {
      ProcessIdentity process = healthyProcess(name);
      CommandSpec command = parse(kind, process.commandLine(), process::variable);
      Instant started =
          ProcessHandle.of(process.pid())
              .flatMap(handle -> handle.info().startInstant())
              .orElseThrow(() -> new IOException("it has exited"));
      return new Running(kind, name, command, started.plus(START_TIME_ERROR), requests.send());
    } catch (IOException | ApiException | PkiException | IllegalArgumentException failed) {
      return new Unavailable(kind, name, String.valueOf(failed.getMessage()));
    }
  }

  private ProcessIdentity healthyProcess(String name) throws IOException {
    if (SupervisorStateFile.runningSupervisor(spec.layout().state()).isEmpty()) {
      throw new IOException("the supervisor is not running");
    }
    ComponentReport report =
        SupervisorStateFile.read(spec.layout().state()).stream()
            .filter(one -> one.name().equals(name))
            .findFirst()
            .orElseThrow(() -> new IOException("it has not been started"));
    if (report.phase() != ComponentPhase.RUNNING) {
      throw new IOException(report.problemOrPhase());
    }
    return report
        .process()
        .filter(ProcessIdentity::isAlive)
        .orElseThrow(() -> new IOException("it has exited"));
  }

  /** Parses a component's part of a command line, which can also start other components. */
  static CommandSpec parse(
      ConfigurableComponent kind,
      List<String> commandLine,
      Function<String, Optional<String>> environment)
      throws IOException {
    int start = commandLine.indexOf(kind.commandName());
    if (start < 0) {
      throw new IOException("its process has no such command");
    }
    CommandLine parser = kind.fullParser();
    // The component has logged the warnings about its flags.
    KubernetesFlagPreprocessor.install(parser, _ -> {});
    if (kind == ConfigurableComponent.ETCD) {
      parser.setDefaultValueProvider(argument ->
          argument instanceof OptionSpec option
              ? environment.apply(etcdVariable(option)).orElse(null)
              : null);
    }
    try {
      parser.parseArgs(
          commandLine.stream()
              .skip(start + 1L)
              .takeWhile(word -> !word.equals(ComponentLauncher.SEPARATOR))
              .toArray(String[]::new));
    } catch (ParameterException invalid) {
      throw new IOException("cannot parse its flags: " + invalid.getMessage(), invalid);
    }
    CommandSpec command = parser.getCommandSpec();
    if (kind == ConfigurableComponent.ETCD
        && command.findOption("--config-file").getValue() != null) {
      throw new IOException("ETCD_CONFIG_FILE replaces its flags");
    }
    return command;
  }

  private static String etcdVariable(OptionSpec option) {
    return "ETCD_" + option.longestName().substring(2).replace('-', '_').toUpperCase(Locale.ROOT);
  }

  private KubeconfigGenerator kubeconfigs() {
    return new KubeconfigGenerator(PkiDirectory.open(spec.layout().pki()), spec.network());
  }

  private Responses queryApiServer() {
    return query(kubeconfigs().reloadingAdmin(), "/version", "/api/v1/namespaces");
  }

  private Responses queryKubelet(LocalNode node) {
    String server =
        "https://" + IpAddresses.withPort(node.address(), ClusterNetworkDefaults.KUBELET_PORT);
    String kubeconfig = kubeconfigs().selfProbe(server, node.name());
    return query(KubeConfig.parse(kubeconfig, Path.of("/")), "/configz", "/configz");
  }

  private static Responses query(KubeConfig config, String anonymousPath, String path) {
    try (ApiClient client = ApiClient.connect(config, "kontiki-cis");
        ApiClient anonymous = ApiClient.connect(config.withoutCredentials(), "kontiki-cis");
        var response = anonymous.raw(ApiRequest.get(anonymousPath).withTimeout(TIMEOUT))) {
      byte[] body = client.send(ApiRequest.get(path).withTimeout(TIMEOUT));
      return new Responses(response.status(), Json.parseObject(body));
    }
  }
}
