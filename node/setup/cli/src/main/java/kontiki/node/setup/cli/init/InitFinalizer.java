package kontiki.node.setup.cli.init;

import io.fabric8.kubernetes.api.model.Node;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import kontiki.base.time.Poller;
import kontiki.node.proxy.network.PodNetworkMode;
import kontiki.node.proxy.network.PodNetworkModeWatcher;
import kontiki.node.setup.bootstrap.join.ControlPlaneFlagStore;
import kontiki.node.setup.bootstrap.join.DiscoveredCluster;
import kontiki.node.setup.cli.phase.InitPhase;
import kontiki.node.setup.cli.token.TokenCommand;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.KubeconfigGenerator;
import kontiki.node.setup.spec.KubeletConfigMap;
import kontiki.node.setup.spec.NetworkSpec;
import kontiki.node.setup.spec.NodeJoinResourceWriter;
import kontiki.node.setup.spec.ProgramName;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.controllers.bootstrap.BootstrapToken;
import kontiki.orchestrator.controllers.nodelifecycle.NodeHealth;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;
import org.jspecify.annotations.Nullable;

/** Runs the last phases of {@code init}, which prepare a running cluster for nodes to join. */
public final class InitFinalizer {
  private static final String CONTROL_PLANE_LABEL = "node-role.kubernetes.io/control-plane";
  private static final Duration NOT_READY_TIMEOUT = Duration.ofMinutes(1);

  /**
   * The user's options for these phases.
   *
   * @param token the bootstrap token; null for a random one
   * @param tokenTtl zero if the token never expires
   * @param uploadCerts whether to upload the certificates that additional control planes need
   * @param certificateKey null for a random key
   * @param network the pod network mode; empty to leave it unchanged
   * @param kubeletConfig a KubeletConfiguration for all nodes; empty for none
   */
  record Options(
      @Nullable String token,
      Duration tokenTtl,
      boolean uploadCerts,
      @Nullable String certificateKey,
      Optional<PodNetworkMode> network,
      String kubeletConfig) {
    @Override
    public String toString() {
      return "Options[tokenTtl=" + tokenTtl + ", uploadCerts=" + uploadCerts + "]";
    }
  }

  private final PrintWriter out;
  private final Options options;
  private final Set<InitPhase> phases;

  InitFinalizer(PrintWriter out, Options options, Set<InitPhase> phases) {
    this.out = out;
    this.options = options;
    this.phases = phases;
  }

  /** Runs the selected phases. All of them are idempotent, except for creating the token. */
  void run(ClusterSpec cluster, boolean isNew) throws IOException, InterruptedException {
    Path admin = cluster.layout().adminKubeconfig();
    try (ApiClient api = ApiClient.connect(KubeconfigGenerator.hostKubeconfig(cluster))) {
      api.awaitServer();
      uploadConfigAndMarkNode(cluster, api);
      boolean needsPlugin = options.network().equals(Optional.of(PodNetworkMode.NONE));
      if (needsPlugin) {
        if (isNew && phases.contains(InitPhase.UPLOAD_CONFIG)) {
          awaitNotReady(api, cluster.network().node());
        }
        installCoreDns(cluster, api);
      }
      String key =
          options.uploadCerts() && phases.contains(InitPhase.UPLOAD_CERTS)
              ? UploadCertsCommand.uploadCertificates(cluster, api, options.certificateKey())
              : "";
      if (!isNew || !phases.contains(InitPhase.BOOTSTRAP_TOKEN)) {
        if (!key.isEmpty()) {
          out.println("Certificate key for joining control planes (valid for 2 hours): " + key);
        }
        out.println(
            "To add nodes, run the command printed by '"
                + ProgramName.NAME
                + " token create --print-join-command'.");
        return;
      }
      BootstrapToken token = createToken(api);
      printNextSteps(
          admin, phases.contains(InitPhase.SHOW_JOIN_COMMAND) ? joinTarget(cluster) : null, token);
      if (needsPlugin) {
        out.println(
            "Install your CNI plugin next, with the pod CIDR "
                + cluster.network().podCidr()
                + ". Nodes are NotReady until it runs.\n");
      }
      if (cluster.arguments().hasExternalCloudProvider()) {
        out.println(
            "Install your cloud's controller manager next. Nodes stay tainted, and ordinary pods"
                + " stay Pending, until it initializes them.\n");
      }
      if (!key.isEmpty()) {
        out.println(
            """
            To join a host as a control plane, run this on it within 2 hours. Keep the
            certificate key secret, because it gives full access to the cluster:

            %s
            """
                .formatted(joinTarget(cluster).joinCommand(token, key)));
      }
    }
  }

  /** Runs a single phase against a running cluster. */
  void runSinglePhase(ClusterSpec cluster) throws IOException, InterruptedException {
    try (ApiClient api = ApiClient.connect(KubeconfigGenerator.hostKubeconfig(cluster))) {
      uploadConfigAndMarkNode(cluster, api);
      installCoreDns(cluster, api);
      if (phases.contains(InitPhase.BOOTSTRAP_TOKEN)) {
        out.println(createToken(api).text());
      }
      if (phases.contains(InitPhase.SHOW_JOIN_COMMAND)) {
        out.println(joinTarget(cluster).joinCommand(createToken(api)));
      }
    }
  }

  private void uploadConfigAndMarkNode(ClusterSpec cluster, ApiClient api) throws IOException {
    NetworkSpec network = cluster.network();
    if (phases.contains(InitPhase.UPLOAD_CONFIG)) {
      new NodeJoinResourceWriter(api)
          .write(network, cluster.ingress(), PkiDirectory.open(cluster.layout().pki()));
      ControlPlaneFlagStore.write(api, cluster.arguments());
      ControlPlaneFlagStore.writeProxyMode(api, cluster.proxyMode());
      options.network().ifPresent(mode -> PodNetworkModeWatcher.write(api, mode));
      if (!options.kubeletConfig().isEmpty()) {
        KubeletConfigMap.publishCommonConfig(api, options.kubeletConfig());
      }
    }
    if (phases.contains(InitPhase.MARK_CONTROL_PLANE)) {
      markControlPlane(api, network.node());
    }
  }

  /**
   * A new node has the default pod network until it reads the uploaded mode. A pod that started
   * meanwhile would keep an address that the plugin does not route.
   */
  private void awaitNotReady(ApiClient api, String node) {
    if (!Poller.until(
        NOT_READY_TIMEOUT, () -> !NodeHealth.isReady(api.resource(Node.class).get(node)))) {
      out.println(
          "warning: node "
              + node
              + " is still Ready. Recreate the pods that start before your CNI plugin does.");
    }
  }

  private void installCoreDns(ClusterSpec cluster, ApiClient api) {
    if (phases.contains(InitPhase.COREDNS)) {
      out.println(
          CoreDnsInstaller.install(api, cluster.network().domain())
              ? "Installed CoreDNS in kube-system. It serves cluster DNS once its pods are ready."
              : "CoreDNS is already installed, and stays as it is.");
    }
  }

  public static void markControlPlane(ApiClient api, String node) {
    api.resource(Node.class)
        .mergePatch(node, Map.of("metadata", Map.of("labels", Map.of(CONTROL_PLANE_LABEL, ""))));
  }

  private static DiscoveredCluster joinTarget(ClusterSpec cluster) throws IOException {
    PkiDirectory pki = PkiDirectory.open(cluster.layout().pki());
    return new DiscoveredCluster(
        cluster.network().publicEndpoint(),
        Files.readString(pki.caCertificate(CertificateSet.API_SERVER)));
  }

  private BootstrapToken createToken(ApiClient api) throws IOException {
    BootstrapToken token =
        TokenCommand.newToken(
            options.token(),
            "The default bootstrap token generated by 'kontiki init'.",
            List.of(BootstrapToken.SIGNING, BootstrapToken.AUTHENTICATION),
            List.of(NodeJoinResourceWriter.BOOTSTRAP_GROUP),
            options.tokenTtl());
    TokenCommand.create(api, token);
    return token;
  }

  private void printNextSteps(
      Path admin, @Nullable DiscoveredCluster target, BootstrapToken token) {
    out.println(
        """

        The control plane is ready. To use it as a regular user:

          mkdir -p $HOME/.kube
          sudo cp -i %1$s $HOME/.kube/config
          sudo chown $(id -u):$(id -g) $HOME/.kube/config

        Or, as root: export KUBECONFIG=%1$s
        """
            .formatted(admin));
    if (target != null) {
      out.println(
          """
          To join other hosts as nodes, run this on each of them as root:

          %s
          """
              .formatted(target.joinCommand(token)));
    }
  }
}
