package kontiki.node.kubelet;

import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import kontiki.node.cri.CriClient;
import kontiki.node.kubelet.image.ImageArchive;
import kontiki.node.kubelet.mount.LinuxMounter;
import kontiki.node.kubelet.runtime.CgroupManager;
import kontiki.node.kubelet.settings.ConfigFields;
import kontiki.node.kubelet.settings.KubeletConfig;
import kontiki.node.kubelet.settings.KubeletConfigFlags;
import kontiki.node.kubelet.settings.KubeletSettings;
import kontiki.node.kubelet.shutdown.HostShutdownDetector;
import kontiki.node.kubelet.topology.TopologyManager;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.orchestrator.component.OomScoreAdj;
import kontiki.pki.transport.TlsIdentity;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The {@code kubelet} command, which runs the node agent. */
@Command(
    name = "kubelet",
    mixinStandardHelpOptions = true,
    description = {"Run the node agent, which runs the node's pods through a container runtime."},
    footer = {
      "",
      "Example:",
      "  kontiki kubelet --kubeconfig kubelet.kubeconfig --node-name kn1 --node-ip 10.200.0.11 \\",
      "    --container-runtime-endpoint unix:///run/containerd/containerd.sock \\",
      "    --tls-cert-file kn1.crt --tls-private-key-file kn1.key --client-ca-file ca.crt"
    })
public final class KubeletCommand implements Callable<Integer> {
  @Option(
      names = "--kubeconfig",
      required = true,
      paramLabel = "FILE",
      description = "Kubeconfig for connecting to the API server as system:node:NAME.")
  private Path kubeconfig = Path.of("");

  @Option(
      names = {"--node-name", "--hostname-override"},
      required = true,
      paramLabel = "NAME",
      description = "Name of the node.")
  private String nodeName = "";

  @Option(
      names = "--node-ip",
      required = true,
      paramLabel = "ADDRESS",
      split = ",",
      description = {
        "Node IP that the kubelet listens on. For dual-stack, a comma-separated pair, one per IP",
        "family."
      })
  private List<String> nodeIps = List.of();

  @Option(
      names = "--root-dir",
      defaultValue = "/var/lib/kubelet",
      paramLabel = "DIR",
      description = {
        "Directory for pod files (default: ${DEFAULT-VALUE}). The volumes of the default",
        "StorageClass are beside it, in kontiki-NAME-volumes."
      })
  private Path rootDir = Path.of("");

  @Option(
      names = "--container-runtime-ca-file",
      paramLabel = "FILE",
      description = "CA of the runtime's streaming server (default: --client-ca-file).")
  private @Nullable Path runtimeCa;

  @Option(
      names = "--pod-infra-container-image",
      defaultValue = ImageArchive.PAUSE,
      paramLabel = "IMAGE",
      description = "Pause image, which is never garbage collected (default: ${DEFAULT-VALUE}).")
  private String pauseImage = "";

  @Option(
      names = "--exit-on-config-change",
      description = {
        "Exit when the configuration files have valid new settings, so that a supervisor restarts",
        "the kubelet with them. Pods keep running."
      })
  private boolean exitOnConfigChange;

  @Mixin private KubeletConfigFlags flags = new KubeletConfigFlags();

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() throws IOException, InterruptedException, ExecutionException {
    JsonObject files = flags.loadFiles();
    KubeletSettings settings = flags.read(files);
    ConfigFields fields = settings.fields();
    Path clientCaFile =
        requiredPath(fields, "--client-ca-file", "authentication.x509.clientCAFile");
    TlsIdentity identity =
        TlsIdentity.load(
            requiredPath(fields, "--tls-cert-file", "tlsCertFile"),
            requiredPath(fields, "--tls-private-key-file", "tlsPrivateKeyFile"),
            clientCaFile);
    TlsIdentity streams = TlsIdentity.trusting(runtimeCa == null ? clientCaFile : runtimeCa);
    OomScoreAdj.apply(fields.text("oomScoreAdj"));
    KubeletConfig config = config(settings);
    KubeConfig credentials = KubeConfig.load(kubeconfig);
    try (CriClient runtime = CriClient.open(fields.text("containerRuntimeEndpoint"));
        ApiClient client = ApiClient.forComponent(credentials, "kubelet")) {
      Kubelet.Dependencies deps =
          new Kubelet.Dependencies(
              runtime,
              client,
              credentials.connection().identity(),
              identity,
              streams,
              new LinuxMounter(),
              new CgroupManager(Path.of("/sys/fs/cgroup")),
              InstantSource.system());
      try (Kubelet kubelet = Kubelet.startAfterServer(config, deps, spec, flags::problems)) {
        Runtime.getRuntime()
            .addShutdownHook(
                Thread.ofPlatform()
                    .unstarted(() -> kubelet.shutDown(HostShutdownDetector.SYSTEMD)));
        throw new IOException(awaitRestartReason(kubelet, files, settings));
      }
    }
  }

  private KubeletConfig config(KubeletSettings settings) {
    ConfigFields fields = settings.fields();
    Path root = rootDir.toAbsolutePath().normalize();
    String logs = fields.text("podLogsDir");
    return new KubeletConfig(
        nodeName,
        nodeIps,
        root,
        logs.isEmpty() ? root.resolve("log").resolve("pods") : Path.of(logs).toAbsolutePath(),
        fields.number("port", 0, 65535),
        fields.texts("clusterDNS"),
        fields.text("clusterDomain"),
        pauseImage,
        fields.text("cgroupRoot"),
        settings);
  }

  private String awaitRestartReason(Kubelet kubelet, JsonObject files, KubeletSettings settings)
      throws InterruptedException, ExecutionException {
    if (!exitOnConfigChange) {
      return kubelet.awaitRestartReason();
    }
    Callable<String> configChange =
        () -> {
          flags.awaitChange(files, settings, TopologyManager::checkFit);
          return "the configuration has changed: the kubelet must restart to use it";
        };
    ExecutorService waiters = Executors.newVirtualThreadPerTaskExecutor();
    try {
      CompletionService<String> reasons = new ExecutorCompletionService<>(waiters);
      var _ = reasons.submit(configChange);
      var _ = reasons.submit(kubelet::awaitRestartReason);
      return reasons.take().get();
    } finally {
      waiters.shutdownNow();
    }
  }

  private Path requiredPath(ConfigFields fields, String flag, String field) {
    if (fields.text(field).isEmpty()) {
      throw new ParameterException(
          spec.commandLine(),
          "Missing required option: '%s=FILE', or %s in --config".formatted(flag, field));
    }
    return Path.of(fields.text(field));
  }
}
