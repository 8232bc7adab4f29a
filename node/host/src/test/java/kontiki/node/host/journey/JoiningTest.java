package kontiki.node.host.journey;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Service;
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
import kontiki.node.host.Main;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.cluster.Processes;
import kontiki.node.host.cluster.Site;
import kontiki.node.host.cluster.WaysIn;
import kontiki.node.host.join.CertificateOrder;
import kontiki.node.host.join.ClusterSettings;
import kontiki.node.host.join.Discovery;
import kontiki.node.host.join.Introduction;
import kontiki.node.host.join.JoinTarget;
import kontiki.node.host.join.KubeletConfigMap;
import kontiki.node.host.join.RequestedRenewal;
import kontiki.node.host.plane.SealedAuthorities;
import kontiki.node.host.supervise.CertificateRenewal;
import kontiki.node.host.supervise.Kubeconfigs;
import kontiki.node.host.teardown.Patience;
import kontiki.node.host.trust.AuthorityWatch;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.controllers.bootstrap.BootstrapToken;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.Revocations;
import kontiki.pki.ca.SignedText;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests joining with a bootstrap token and renewing the node's certificates, against real
 * components.
 */
@ExtendWith(SharedHouse.class)
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class JoiningTest {
  private static final CertificateSet NODES = CertificateSet.API_SERVER_NODE;

  @TempDir Path folder;

  private static String run(String... arguments) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int code = Main.run(new PrintWriter(out, true), new PrintWriter(err, true), arguments);
    assertThat(code).as(err.toString()).isZero();
    return out.toString().strip();
  }

  private static Site site(String server) {
    return new Site(
        "n1", "10.9.9.1", server, List.of(), "10.244.0.0/16", "10.96.0.0/16", "cluster.local");
  }

  @Test
  void byATokenAMachineBecomesANodeAndNoMore(SmallHouse house) throws Exception {
    String admin = house.adminKubeconfig().toString();
    String server = KubeConfig.load(house.adminKubeconfig()).connection().server().getAuthority();
    try (ApiClient api = house.admin()) {
      new Introduction(api).write(site(server), WaysIn.NONE, house.pki());
      KubeletConfigMap.share(api, "for all");
      new Introduction(api).write(site(server), WaysIn.NONE, house.pki());
    }
    String[] words =
        run("token", "create", "--print-join-command", "--kubeconfig", admin).split(" ");
    assertThat(words).startsWith("./kontiki", "join", server, "--token").hasSize(7);
    BootstrapToken token = BootstrapToken.parse(words[4]);
    List<String> pins = List.of(words[6]);
    assertThat(run("token", "list", "--kubeconfig", admin))
        .containsPattern(token.text() + "   23h   \\S+Z   authentication,signing   <none> ")
        .endsWith(Introduction.NEWCOMERS);

    BootstrapToken mistyped = BootstrapToken.parse(token.id() + ".aaaaaaaaaaaaaaaa");
    assertThatThrownBy(() -> new Discovery(server, mistyped, pins).find())
        .isInstanceOf(IOException.class)
        .hasMessageContaining("is not signed with this token");
    List<String> others = List.of("sha256:" + "0".repeat(64));
    assertThatThrownBy(() -> new Discovery(server, token, others).find())
        .isInstanceOf(IOException.class)
        .hasMessageContaining("does not match --discovery-token-ca-cert-hash");

    JoinTarget target = new Discovery(server, token, pins).find();
    ClusterSpec spec =
        new ClusterSpec("i", "m", folder, 0, 1, Processes.SHARED, Optional.empty(), site(server));
    PkiDirectory own = PkiDirectory.empty(spec.layout().pki());
    CertificateOrder order = new CertificateOrder(own, "n1", _ -> {});
    own.trust(CertificateSet.API_SERVER, target.authority());
    try (ApiClient newcomer = ApiClient.connect(target.asNewcomer(token, server))) {
      ClusterSettings settings = ClusterSettings.read(newcomer);
      assertThat(settings.podRange()).isEqualTo("10.244.0.0/16");
      assertThat(KubeletConfigMap.shared(newcomer)).isEqualTo("for all");
      own.trust(NODES, settings.kubeletClients());
      own.trust(CertificateSet.NODE, settings.nodes());
      order.orderClient(newcomer);
    }
    new Kubeconfigs(own, spec.site()).write(spec);
    Path kubeconfig = spec.layout().kubeconfig("n1-kubelet");
    try (ApiClient node = ApiClient.connect(KubeConfig.load(kubeconfig))) {
      order.orderServing(node, List.of("10.9.9.1"));
      order.orderBetweenNodes(node, List.of("10.9.9.1"));
      assertThat(signer(own, house)).as("other nodes know it by its name").isEqualTo("n1");
      assertThat(node.resource(Service.class).list(ListOptions.ALL).items()).isNotEmpty();
      assertThatThrownBy(() -> node.resource(Secret.class).list(ListOptions.ALL))
          .isInstanceOf(ApiException.class)
          .matches(refusal -> ((ApiException) refusal).isForbidden());
      hearsWhoIsRevoked(house, spec, own, node);
    }
    renews(own, kubeconfig);
    assertThat(run("token", "delete", token.id(), "--kubeconfig", admin))
        .isEqualTo("bootstrap token \"" + token.id() + "\" deleted");
  }

  private static String signer(PkiDirectory own, SmallHouse house) throws IOException {
    CertificateSet set = CertificateSet.NODE;
    String signature = SignedText.sign("text", own.certificate(set, "n1"), own.key(set, "n1"));
    return SignedText.signer("text", signature, house.pki().authority(set), Instant.now());
  }

  /** Upload the certificates as {@code init phase upload-certs} does. */
  @Test
  void aFurtherControlPlaneGetsTheAuthoritiesSealed(SmallHouse house) throws Exception {
    String server = KubeConfig.load(house.adminKubeconfig()).connection().server().getAuthority();
    String key = SealedAuthorities.newKey();
    String[] words;
    Secret owner;
    try (ApiClient api = house.admin()) {
      new Introduction(api).write(site(server), WaysIn.NONE, house.pki());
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
      new Introduction(api)
          .share(SealedAuthorities.seal(SealedAuthorities.read(house.pki()), key), owner);
      words =
          run(
                  "token",
                  "create",
                  "--print-join-command",
                  "--certificate-key",
                  key,
                  "--kubeconfig",
                  house.adminKubeconfig().toString())
              .split(" ");
    }
    assertThat(words).endsWith("--control-plane", "--certificate-key", key);
    BootstrapToken token = BootstrapToken.parse(words[4]);
    JoinTarget target = new Discovery(server, token, List.of(words[6])).find();
    try (ApiClient newcomer = ApiClient.connect(target.asNewcomer(token, server));
        ApiClient admin = house.admin()) {
      Resource<Secret> secrets = newcomer.resource(Secret.class).inNamespace("kube-system");
      Secret shared = secrets.get(Introduction.CERTIFICATES);
      assertThat(SealedAuthorities.open(shared.getData(), key))
          .containsAllEntriesOf(SealedAuthorities.read(house.pki()));
      assertThatThrownBy(() -> secrets.get(owner.getMetadata().getName()))
          .isInstanceOf(ApiException.class);
      // The Secret is owned by a token, and is deleted when that token expires.
      boolean unused =
          admin
              .resource(Secret.class)
              .inNamespace("kube-system")
              .deleteIfPresent(owner.getMetadata().getName(), DeleteOptions.DEFAULT);
      assertThat(
              Patience.until(
                  Duration.ofMinutes(2), () -> secrets.find(Introduction.CERTIFICATES).isEmpty()))
          .isTrue();
    }
  }

  /**
   * Asserts that the node learns of revocations from the ConfigMap that the control plane
   * publishes.
   */
  private static void hearsWhoIsRevoked(
      SmallHouse house, ClusterSpec spec, PkiDirectory own, ApiClient node) throws Exception {
    InstantSource clock = InstantSource.system();
    List<CertificateSet> sets = List.of(NODES, CertificateSet.NODE);
    String root = house.pki().root().toString();
    for (CertificateSet set : sets) {
      run("pki", "revoke", set.directory(), "--serial", "5", "--dir", root);
    }
    ClusterSpec plane =
        new ClusterSpec(
            "i", "m", spec.dataDirectory(), 1, 1, Processes.SHARED, Optional.empty(), spec.site());
    CertificateRenewal keeper = new CertificateRenewal(plane.layout(), house.pki(), clock);
    try (ApiClient admin = house.admin()) {
      new AuthorityWatch(plane, house.pki(), keeper, clock).step(admin);
    }
    new AuthorityWatch(spec, own, keeper, clock).step(node);
    for (CertificateSet set : sets) {
      assertThat(Revocations.beside(own.authority(set)))
          .hasSameTextualContentAs(Revocations.beside(house.pki().authority(set)));
      assertThat(own.authorityKey(set)).doesNotExist();
    }
  }

  /** Asserts that the node renews with its current certificate after two thirds of its lifetime. */
  private static void renews(PkiDirectory own, Path kubeconfig) throws IOException {
    Instant due = Instant.now().plus(Duration.ofDays(250));
    String client = Files.readString(own.key(NODES, "n1-client"));
    String serving = Files.readString(own.key(NODES, "n1"));
    String among = Files.readString(own.key(CertificateSet.NODE, "n1"));
    InstantSource clock = InstantSource.fixed(due);
    RequestedRenewal renewal =
        new RequestedRenewal(kubeconfig, own, "n1", List.of("10.9.9.1"), clock);
    renewal.tick(due.plus(Duration.ofHours(2)));
    assertThat(Patience.until(Duration.ofMinutes(2), () -> !renewal.isAsking())).isTrue();
    assertThat(own.key(NODES, "n1-client")).content().isNotEqualTo(client);
    assertThat(own.key(NODES, "n1")).content().isNotEqualTo(serving);
    assertThat(own.key(CertificateSet.NODE, "n1")).content().isNotEqualTo(among);
  }
}
