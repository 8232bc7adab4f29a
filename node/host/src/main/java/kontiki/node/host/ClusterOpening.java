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
import kontiki.node.proxy.network.PodNetworkSetting;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.orchestrator.controllers.bootstrap.BootstrapToken;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;
import org.jspecify.annotations.Nullable;

/** The last steps of {@code init}: the cluster runs, and others are let in. */
final class ClusterOpening {
  /**
   * What people may choose in it.
   *
   * @param token null for a random one
   * @param tokenLife zero: for ever
   * @param uploadCerts whether further control planes are let in
   * @param certificateKey null for a random one
   * @param network how pods reach those of other machines; empty to leave it as it is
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
      return "Choices[tokenLife=" + tokenLife + ", uploadCerts=" + uploadCerts + "]";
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

  /** Lets others in; all but the token is the same after any number of runs. */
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
          out.println("For two hours this key lets further control planes in: " + key);
        }
        out.println(
            "'"
                + Called.NAME
                + " token create --print-join-command' prints how other machines"
                + " join.");
        return;
      }
      BootstrapToken made = makeToken(api);
      farewell(admin, phases.contains(InitPhase.SHOW_JOIN_COMMAND) ? target(cluster) : null, made);
      if (!key.isEmpty()) {
        out.println(
            """
            For two hours they can become control planes, too. The key at the end of this line
            is worth as much as the whole cluster:

            %s
            """
                .formatted(target(cluster).command(made, key)));
      }
    }
  }

  /** One step of it, of a cluster that runs. */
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
      choices.network().ifPresent(mode -> PodNetworkSetting.write(api, mode));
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
    String description = "The first token, made by 'kontiki init'.";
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

        The control plane is ready. To use it as yourself:

          mkdir -p $HOME/.kube
          sudo cp -i %1$s $HOME/.kube/config
          sudo chown $(id -u):$(id -g) $HOME/.kube/config

        As root this is enough: export KUBECONFIG=%1$s
        """
            .formatted(admin));
    if (target != null) {
      out.println(
          """
          Other machines join it when you run this on them, as root:

          %s
          """
              .formatted(target.command(made)));
    }
  }
}
