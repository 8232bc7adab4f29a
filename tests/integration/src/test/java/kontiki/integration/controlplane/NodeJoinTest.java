package kontiki.integration.controlplane;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.rbac.ClusterRoleBinding;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import kontiki.base.time.Poller;
import kontiki.node.host.Main;
import kontiki.node.setup.bootstrap.controlplane.ControlPlaneCertBundle;
import kontiki.node.setup.bootstrap.join.CsrCertificateRenewer;
import kontiki.node.setup.bootstrap.join.DiscoveredCluster;
import kontiki.node.setup.bootstrap.join.JoinCertificateRequester;
import kontiki.node.setup.bootstrap.join.TokenDiscovery;
import kontiki.node.setup.maintenance.carotation.CaSyncLoop;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.ExternalTrafficSettings;
import kontiki.node.setup.spec.KubeadmConfigMap;
import kontiki.node.setup.spec.KubeconfigGenerator;
import kontiki.node.setup.spec.KubeletConfigMap;
import kontiki.node.setup.spec.NetworkSpec;
import kontiki.node.setup.spec.NodeJoinResourceWriter;
import kontiki.node.setup.spec.ProcessMode;
import kontiki.node.setup.supervisor.LocalCertificateRenewer;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.Watch;
import kontiki.orchestrator.controllers.bootstrap.BootstrapToken;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.Revocations;
import kontiki.pki.ca.SignedText;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests joining with a bootstrap token and renewing the node's certificates, against real
 * components.
 */
@ExtendWith(SharedControlPlaneExtension.class)
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("long")
class NodeJoinTest {
  private static final CertificateSet NODES = CertificateSet.API_SERVER_NODE;

  @TempDir Path directory;

  private static String run(String... arguments) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int code = Main.run(new PrintWriter(out, true), new PrintWriter(err, true), arguments);
    assertThat(code).as(err.toString()).isZero();
    return out.toString().strip();
  }

  private static NetworkSpec site(String server) {
    return new NetworkSpec(
        "n1", "10.9.9.1", server, List.of(), "10.244.0.0/16", "10.96.0.0/16", "cluster.local");
  }

  /** A change of a CA writes these objects again. */
  @Test
  void manualApprovalOfNodesStaysOn(TestControlPlane cluster) throws Exception {
    try (ApiClient api = cluster.admin()) {
      var writer = new NodeJoinResourceWriter(api);
      Resource<ClusterRoleBinding> bindings = api.resource(ClusterRoleBinding.class);
      NetworkSpec network = site(api.server().replace("https://", ""));
      writer.write(network, ExternalTrafficSettings.NONE, cluster.pki());
      ClusterRoleBinding approval = bindings.get("kubeadm:node-autoapprove-bootstrap");
      bindings.delete(approval.getMetadata().getName(), DeleteOptions.DEFAULT);

      writer.write(network, ExternalTrafficSettings.NONE, cluster.pki());

      assertThat(bindings.find(approval.getMetadata().getName())).isEmpty();
      approval.getMetadata().setResourceVersion(null);
      bindings.create(approval); // The other tests share the cluster.
    }
  }

  @Test
  void tokenGrantsOnlyNodeIdentity(TestControlPlane cluster) throws Exception {
    String admin = cluster.adminKubeconfig().toString();
    String server = KubeConfig.load(cluster.adminKubeconfig()).connection().server().getAuthority();
    try (ApiClient api = cluster.admin()) {
      new NodeJoinResourceWriter(api)
          .write(site(server), ExternalTrafficSettings.NONE, cluster.pki());
      KubeletConfigMap.publishCommonConfig(api, "for all");
      new NodeJoinResourceWriter(api)
          .write(site(server), ExternalTrafficSettings.NONE, cluster.pki());
    }
    String[] words =
        run("token", "create", "--print-join-command", "--kubeconfig", admin).split(" ");
    assertThat(words).startsWith("./kontiki", "join", server, "--token").hasSize(7);
    BootstrapToken token = BootstrapToken.parse(words[4]);
    List<String> pins = List.of(words[6]);
    assertThat(run("token", "list", "--kubeconfig", admin))
        .containsPattern(token.id() + "\\.\\*{16}   23h   \\S+Z   authentication,signing   <none> ")
        .endsWith(NodeJoinResourceWriter.BOOTSTRAP_GROUP);

    BootstrapToken mistyped = BootstrapToken.parse(token.id() + ".aaaaaaaaaaaaaaaa");
    assertThatThrownBy(() -> new TokenDiscovery(server, mistyped, pins).discover())
        .isInstanceOf(IOException.class)
        .hasMessageContaining("is not signed with this token");
    List<String> others = List.of("sha256:" + "0".repeat(64));
    assertThatThrownBy(() -> new TokenDiscovery(server, token, others).discover())
        .isInstanceOf(IOException.class)
        .hasMessageContaining("does not match --discovery-token-ca-cert-hash");

    DiscoveredCluster target = new TokenDiscovery(server, token, pins).discover();
    ClusterSpec spec =
        new ClusterSpec(
            "i",
            "m",
            directory,
            0,
            1,
            ProcessMode.SHARED,
            Optional.empty(),
            site(server),
            ExternalTrafficSettings.NONE);
    PkiDirectory own = PkiDirectory.empty(spec.layout().pki());
    JoinCertificateRequester order = new JoinCertificateRequester(own, "n1", _ -> {});
    own.trust(CertificateSet.API_SERVER, target.caPem());
    try (ApiClient newcomer = ApiClient.connect(target.bootstrapKubeconfig(token, server))) {
      KubeadmConfigMap settings = KubeadmConfigMap.read(newcomer);
      assertThat(settings.podCidr()).isEqualTo("10.244.0.0/16");
      assertThat(KubeletConfigMap.readCommonConfig(newcomer)).isEqualTo("for all");
      own.trust(NODES, settings.kubeletClientCa());
      own.trust(CertificateSet.NODE, settings.nodeCa());
      order.requestClientCertificate(newcomer);
    }
    new KubeconfigGenerator(own, spec.network()).write(spec);
    Path kubeconfig = spec.layout().kubeconfig("n1-kubelet");
    try (ApiClient node = ApiClient.connect(KubeConfig.load(kubeconfig))) {
      order.requestServingCertificate(node, List.of("10.9.9.1"));
      order.requestNodeToNodeCertificate(node, List.of("10.9.9.1"));
      assertThat(signer(own, cluster)).as("other nodes identify it by name").isEqualTo("n1");
      assertThat(node.resource(Service.class).list(ListOptions.ALL).items()).isNotEmpty();
      assertThatThrownBy(() -> node.resource(Secret.class).list(ListOptions.ALL))
          .isInstanceOf(ApiException.class)
          .matches(refusal -> ((ApiException) refusal).isForbidden());
      assertReceivesRevocations(cluster, spec, own, node);
    }
    assertRenews(own, kubeconfig);
    assertThat(run("token", "delete", token.id(), "--kubeconfig", admin))
        .isEqualTo("bootstrap token \"" + token.id() + "\" deleted");
  }

  private static String signer(PkiDirectory own, TestControlPlane cluster) throws IOException {
    CertificateSet set = CertificateSet.NODE;
    String signature = SignedText.sign("text", own.certificate(set, "n1"), own.key(set, "n1"));
    return SignedText.verify("text", signature, cluster.pki().caCertificate(set), Instant.now());
  }

  /** Upload the certificates as {@code init phase upload-certs} does. */
  @Test
  void additionalControlPlaneGetsEncryptedCas(TestControlPlane cluster) throws Exception {
    String server = KubeConfig.load(cluster.adminKubeconfig()).connection().server().getAuthority();
    String key = ControlPlaneCertBundle.newKey();
    String[] words;
    Secret owner;
    try (ApiClient api = cluster.admin()) {
      new NodeJoinResourceWriter(api)
          .write(site(server), ExternalTrafficSettings.NONE, cluster.pki());
      owner =
          api.resource(Secret.class)
              .inNamespace("kube-system")
              .create(
                  new BootstrapToken(
                          "clocks",
                          "0123456789abcdef",
                          "",
                          List.of(),
                          List.of(),
                          Optional.of(Instant.now().plus(Duration.ofHours(2))))
                      .toSecret());
      new NodeJoinResourceWriter(api)
          .uploadCertificates(
              ControlPlaneCertBundle.encrypt(ControlPlaneCertBundle.read(cluster.pki()), key),
              owner);
      words =
          run(
                  "token",
                  "create",
                  "--print-join-command",
                  "--certificate-key",
                  key,
                  "--kubeconfig",
                  cluster.adminKubeconfig().toString())
              .split(" ");
    }
    assertThat(words).endsWith("--control-plane", "--certificate-key", key);
    BootstrapToken token = BootstrapToken.parse(words[4]);
    DiscoveredCluster target = new TokenDiscovery(server, token, List.of(words[6])).discover();
    try (ApiClient newcomer = ApiClient.connect(target.bootstrapKubeconfig(token, server));
        ApiClient admin = cluster.admin()) {
      Resource<Secret> secrets = newcomer.resource(Secret.class).inNamespace("kube-system");
      Secret shared = secrets.get(NodeJoinResourceWriter.CERTS_SECRET);
      assertThat(ControlPlaneCertBundle.decrypt(shared.getData(), key))
          .containsAllEntriesOf(ControlPlaneCertBundle.read(cluster.pki()));
      assertThatThrownBy(() -> secrets.get(owner.getMetadata().getName()))
          .isInstanceOf(ApiException.class);
      // The Secret is owned by a token, and is deleted when that token expires.
      admin
          .resource(Secret.class)
          .inNamespace("kube-system")
          .deleteIfPresent(owner.getMetadata().getName(), DeleteOptions.DEFAULT);
      assertThat(
              Poller.until(
                  Duration.ofMinutes(2),
                  () -> secrets.find(NodeJoinResourceWriter.CERTS_SECRET).isEmpty()))
          .isTrue();
    }
  }

  /**
   * Asserts that the node learns of revocations from the ConfigMap that the control plane
   * publishes.
   */
  private static void assertReceivesRevocations(
      TestControlPlane cluster, ClusterSpec spec, PkiDirectory own, ApiClient node)
      throws Exception {
    InstantSource clock = InstantSource.system();
    List<CertificateSet> sets = List.of(NODES, CertificateSet.NODE);
    String root = cluster.pki().root().toString();
    for (CertificateSet set : sets) {
      run("pki", "revoke", set.directory(), "--serial", "5", "--dir", root);
    }
    ClusterSpec plane =
        new ClusterSpec(
            "i",
            "m",
            spec.dataDirectory(),
            1,
            1,
            ProcessMode.SHARED,
            Optional.empty(),
            spec.network(),
            ExternalTrafficSettings.NONE);
    LocalCertificateRenewer keeper =
        new LocalCertificateRenewer(plane.layout(), cluster.pki(), clock);
    try (ApiClient admin = cluster.admin()) {
      new CaSyncLoop(plane, cluster.pki(), keeper, clock).syncOnce(admin);
    }
    try (Watch<ConfigMap> changes =
        node.resource(ConfigMap.class)
            .inNamespace("kube-system")
            .watch(ListOptions.fields("metadata.name=kontiki-authorities"))) {
      assertThat(changes.next()).as("a node may watch for revocations").isNotNull();
    }
    new CaSyncLoop(spec, own, keeper, clock).syncOnce(node);
    for (CertificateSet set : sets) {
      assertThat(Revocations.crlFile(own.caCertificate(set)))
          .hasSameTextualContentAs(Revocations.crlFile(cluster.pki().caCertificate(set)));
      assertThat(own.caKey(set)).doesNotExist();
    }
  }

  /** Asserts that the node renews with its current certificate after two thirds of its lifetime. */
  private static void assertRenews(PkiDirectory own, Path kubeconfig) throws IOException {
    Instant due = Instant.now().plus(Duration.ofDays(250));
    String client = Files.readString(own.key(NODES, "n1-client"));
    String serving = Files.readString(own.key(NODES, "n1"));
    String among = Files.readString(own.key(CertificateSet.NODE, "n1"));
    InstantSource clock = InstantSource.fixed(due);
    CsrCertificateRenewer renewal =
        new CsrCertificateRenewer(kubeconfig, own, "n1", List.of("10.9.9.1"), clock);
    renewal.tick(due.plus(Duration.ofHours(2)));
    assertThat(Poller.until(Duration.ofMinutes(2), () -> !renewal.isRenewing())).isTrue();
    assertThat(own.key(NODES, "n1-client")).content().isNotEqualTo(client);
    assertThat(own.key(NODES, "n1")).content().isNotEqualTo(serving);
    assertThat(own.key(CertificateSet.NODE, "n1")).content().isNotEqualTo(among);
  }
}
