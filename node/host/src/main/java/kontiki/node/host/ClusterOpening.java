package kontiki.node.host;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Secret;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import kontiki.node.host.cluster.Called;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.cluster.Site;
import kontiki.node.host.join.Introduction;
import kontiki.node.host.join.JoinTarget;
import kontiki.node.host.join.KubeletConfigMap;
import kontiki.node.host.join.SharedArguments;
import kontiki.node.proxy.network.PodNetworkMode;
import kontiki.node.proxy.network.PodNetworkModeWatcher;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.orchestrator.controllers.bootstrap.BootstrapToken;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;
import org.jspecify.annotations.Nullable;

/**
 * Runs the last phases of {@code init}, which prepare a running cluster for other nodes to join.
 */
final class ClusterOpening {
  /**
   * The user's options for these phases.
   *
   * @param token the bootstrap token; null for a random one
   * @param tokenLife zero if the token never expires
   * @param uploadCerts whether to upload the certificates that additional control planes need
   * @param certificateKey null for a random key
   * @param network the pod network mode; empty to leave it unchanged
   * @param kubelet a KubeletConfiguration for all nodes; empty for none
   */
  record Choices(
      @Nullable String token,
      Duration tokenLife,
      boolean uploadCerts,
      @Nullable String certificateKey,
      Optional<PodNetworkMode> network,
      String kubelet) {
    @Override
    public String toString() {
      return "Options[tokenTtl=" + tokenLife + ", uploadCerts=" + uploadCerts + "]";
    }
  }

  private final PrintWriter out;
  private final Choices choices;
  private final Set<InitPhase> phases;

  ClusterOpening(PrintWriter out, Choices choices, Set<InitPhase> phases) {
    this.out = out;
    this.choices = choices;
    this.phases = phases;
  }

  /** Runs the selected phases. All of them are idempotent, except for creating the token. */
  void run(ClusterSpec cluster, boolean isNew) throws IOException, InterruptedException {
    Path admin = cluster.layout().adminKubeconfig();
    try (ApiClient api = ApiClient.connect(KubeConfig.load(admin))) {
      api.awaitServer();
      tellCluster(cluster, api);
      String key =
          choices.uploadCerts() && phases.contains(InitPhase.UPLOAD_CERTS)
              ? UploadCertsCommand.share(cluster, api, choices.certificateKey())
              : "";
      if (!isNew || !phases.contains(InitPhase.BOOTSTRAP_TOKEN)) {
        if (!key.isEmpty()) {
          out.println("Certificate key for joining control planes (valid for 2 hours): " + key);
        }
        out.println(
            "To add nodes, run the command printed by '"
                + Called.NAME
                + " token create --print-join-command'.");
        return;
      }
      BootstrapToken made = makeToken(api);
      farewell(admin, phases.contains(InitPhase.SHOW_JOIN_COMMAND) ? target(cluster) : null, made);
      if (!key.isEmpty()) {
        out.println(
            """
            To join a host as a control plane, run this on it within 2 hours. Keep the
            certificate key secret, because it gives full access to the cluster:

            %s
            """
                .formatted(target(cluster).command(made, key)));
      }
    }
  }

  /** Runs a single phase against a running cluster. */
  void runAlone(ClusterSpec cluster) throws IOException, InterruptedException {
    try (ApiClient api = ApiClient.connect(KubeConfig.load(cluster.layout().adminKubeconfig()))) {
      tellCluster(cluster, api);
      if (phases.contains(InitPhase.BOOTSTRAP_TOKEN)) {
        out.println(makeToken(api).text());
      }
      if (phases.contains(InitPhase.SHOW_JOIN_COMMAND)) {
        out.println(target(cluster).command(makeToken(api)));
      }
    }
  }

  private void tellCluster(ClusterSpec cluster, ApiClient api) throws IOException {
    Site site = cluster.site();
    if (phases.contains(InitPhase.UPLOAD_CONFIG)) {
      new Introduction(api)
          .write(site, cluster.waysIn(), PkiDirectory.open(cluster.layout().pki()));
      SharedArguments.write(api, cluster.arguments());
      choices.network().ifPresent(mode -> PodNetworkModeWatcher.write(api, mode));
      if (!choices.kubelet().isEmpty()) {
        KubeletConfigMap.share(api, choices.kubelet());
      }
    }
    if (phases.contains(InitPhase.MARK_CONTROL_PLANE)) {
      Node unused =
          api.resource(Node.class)
              .mergePatch(
                  site.node(), Map.of("metadata", Map.of("labels", Map.of(InitCommand.ROLE, ""))));
    }
  }

  private static JoinTarget target(ClusterSpec cluster) throws IOException {
    PkiDirectory pki = PkiDirectory.open(cluster.layout().pki());
    return new JoinTarget(
        cluster.site().published(), Files.readString(pki.authority(CertificateSet.API_SERVER)));
  }

  private BootstrapToken makeToken(ApiClient api) throws IOException {
    BootstrapToken made = token();
    Secret unused = TokenCommand.create(api, made);
    return made;
  }

  private BootstrapToken token() {
    Optional<Instant> end =
        choices.tokenLife().isZero()
            ? Optional.empty()
            : Optional.of(Instant.now().plus(choices.tokenLife()));
    List<String> usages = List.of(BootstrapToken.SIGNING, BootstrapToken.AUTHENTICATION);
    List<String> groups = List.of(Introduction.NEWCOMERS);
    String description = "The default bootstrap token generated by 'kontiki init'.";
    String chosen = choices.token();
    if (chosen == null) {
      return TokenCommand.random(description, usages, groups, end);
    }
    BootstrapToken wanted = BootstrapToken.parse(chosen);
    return new BootstrapToken(wanted.id(), wanted.secret(), description, usages, groups, end);
  }

  private void farewell(Path admin, @Nullable JoinTarget target, BootstrapToken made) {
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
              .formatted(target.command(made)));
    }
  }
}
