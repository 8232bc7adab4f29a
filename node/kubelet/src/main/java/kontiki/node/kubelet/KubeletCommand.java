package kontiki.node.kubelet;

import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.Callable;
import kontiki.node.cri.CriClient;
import kontiki.node.kubelet.image.ImageArchive;
import kontiki.node.kubelet.runtime.CgroupManager;
import kontiki.node.kubelet.settings.KubeletConfigFlags;
import kontiki.node.kubelet.settings.KubeletSettingResolver;
import kontiki.node.kubelet.shutdown.HostShutdownDetector;
import kontiki.node.kubelet.volume.LinuxMounter;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.orchestrator.client.OomScoreAdj;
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
      names = "--container-runtime-endpoint",
      defaultValue = "unix:///run/containerd/containerd.sock",
      paramLabel = "ENDPOINT",
      description = "Socket of the container runtime (default: ${DEFAULT-VALUE}).")
  private String endpoint = "";

  @Option(
      names = "--root-dir",
      defaultValue = "/var/lib/kubelet",
      paramLabel = "DIR",
      description = "Directory for volumes and pod files (default: ${DEFAULT-VALUE}).")
  private Path rootDir = Path.of("");

  @Option(
      names = "--pod-logs-dir",
      paramLabel = "DIR",
      description = "Directory for pod logs (default: ROOT-DIR/log/pods).")
  private @Nullable Path logDir;

  @Option(
      names = "--port",
      defaultValue = "10250",
      paramLabel = "PORT",
      description = "Port that the kubelet serves on (default: ${DEFAULT-VALUE}).")
  private int port;

  @Option(names = "--tls-cert-file", paramLabel = "FILE", description = "Serving certificate.")
  private String certificate = "";

  @Option(
      names = "--tls-private-key-file",
      paramLabel = "FILE",
      description = "Private key of the serving certificate.")
  private String key = "";

  @Option(
      names = "--client-ca-file",
      paramLabel = "FILE",
      description = "CA that verifies client certificates, such as the API server's.")
  private String clientCa = "";

  @Option(
      names = "--container-runtime-ca-file",
      paramLabel = "FILE",
      description = "CA of the runtime's streaming server; --client-ca-file is trusted too.")
  private @Nullable Path runtimeCa;

  @Option(
      names = "--cluster-dns",
      split = ",",
      paramLabel = "ADDRESS",
      description = "DNS server addresses for pods.")
  private List<String> clusterDns = List.of();

  @Option(
      names = "--cluster-domain",
      defaultValue = "cluster.local",
      paramLabel = "NAME",
      description = "The DNS domain of the cluster (default: ${DEFAULT-VALUE}).")
  private String clusterDomain = "";

  @Option(
      names = "--pod-infra-container-image",
      defaultValue = ImageArchive.PAUSE,
      paramLabel = "IMAGE",
      description = "Pause image, which is never garbage collected (default: ${DEFAULT-VALUE}).")
  private String pauseImage = "";

  @Option(
      names = "--cgroup-root",
      defaultValue = "/",
      paramLabel = "PATH",
      description = "Root cgroup for pods (default: ${DEFAULT-VALUE}).")
  private String cgroupRoot = "";

  @Option(
      names = "--oom-score-adj",
      defaultValue = OomScoreAdj.DEFAULT,
      paramLabel = "NUMBER",
      description =
          "This process's OOM score adjustment, -1000 to 1000 (default: ${DEFAULT-VALUE}).")
  private String oomScoreAdj = "";

  @Mixin private KubeletConfigFlags settings = new KubeletConfigFlags();

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() throws IOException, InterruptedException {
    Path root = rootDir.toAbsolutePath().normalize();
    JsonObject file = settings.loadFiles();
    KubeletSettingResolver resolver =
        new KubeletSettingResolver(spec.commandLine().getParseResult()::hasMatchedOption, file);
    String logs =
        resolver.text("--pod-logs-dir", logDir == null ? "" : logDir.toString(), "podLogsDir");
    Path clientCaFile =
        requiredPath(
            resolver, "--client-ca-file", clientCa, "authentication", "x509", "clientCAFile");
    TlsIdentity identity =
        TlsIdentity.load(
            requiredPath(resolver, "--tls-cert-file", certificate, "tlsCertFile"),
            requiredPath(resolver, "--tls-private-key-file", key, "tlsPrivateKeyFile"),
            clientCaFile);
    // A container runtime started by an earlier version presents a node certificate.
    TlsIdentity streams =
        runtimeCa == null
            ? TlsIdentity.trusting(clientCaFile)
            : TlsIdentity.trusting(runtimeCa, clientCaFile);
    String runtimeEndpoint =
        resolver.text("--container-runtime-endpoint", endpoint, "containerRuntimeEndpoint");
    OomScoreAdj.apply(resolver.text("--oom-score-adj", oomScoreAdj, "oomScoreAdj"));
    KubeletConfig config =
        new KubeletConfig(
            nodeName,
            nodeIps,
            root,
            logs.isEmpty() ? root.resolve("log").resolve("pods") : Path.of(logs).toAbsolutePath(),
            Integer.parseInt(resolver.text("--port", Integer.toString(port), "port")),
            resolver.texts("--cluster-dns", clusterDns, "clusterDNS"),
            resolver.text("--cluster-domain", clusterDomain, "clusterDomain"),
            pauseImage,
            resolver.text("--cgroup-root", cgroupRoot, "cgroupRoot"),
            settings.read(file));
    KubeConfig credentials = KubeConfig.load(kubeconfig);
    try (CriClient runtime = CriClient.open(runtimeEndpoint);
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
      try (Kubelet kubelet = Kubelet.startAfterServer(config, deps)) {
        Runtime.getRuntime()
            .addShutdownHook(
                Thread.ofPlatform()
                    .unstarted(() -> kubelet.shutDown(HostShutdownDetector.SYSTEMD)));
        throw new IOException(kubelet.awaitRestartReason());
      }
    }
  }

  private Path requiredPath(
      KubeletSettingResolver resolver, String flag, String value, String... field) {
    String path = resolver.text(flag, value, field);
    if (path.isEmpty()) {
      throw new ParameterException(
          spec.commandLine(),
          "Missing required option: '%s=FILE', or %s in --config"
              .formatted(flag, String.join(".", field)));
    }
    return Path.of(path);
  }
}
