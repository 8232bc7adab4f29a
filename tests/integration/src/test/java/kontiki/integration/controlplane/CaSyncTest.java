package kontiki.integration.controlplane;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Secret;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import kontiki.node.host.Main;
import kontiki.node.setup.bootstrap.controlplane.ControlPlaneCertBundle;
import kontiki.node.setup.maintenance.carotation.CaSyncLoop;
import kontiki.node.setup.maintenance.carotation.ClusterRevocations;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.ExternalTrafficSettings;
import kontiki.node.setup.spec.NetworkSpec;
import kontiki.node.setup.spec.ProcessMode;
import kontiki.node.setup.supervisor.LocalCertificateRenewer;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.Resource;
import kontiki.pki.ca.AuthorityFiles;
import kontiki.pki.ca.CaConsumers;
import kontiki.pki.ca.CertificateExpiries;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.ClusterAccess;
import kontiki.pki.ca.ClusterPlan;
import kontiki.pki.ca.IssuedCertificate;
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.PkiCommand;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.Renewal;
import kontiki.pki.ca.Revocations;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/**
 * Tests that changes made by {@code kontiki pki} on one control plane reach the others through a
 * real API server.
 */
@ExtendWith(SharedControlPlaneExtension.class)
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("long")
class CaSyncTest {
  /** A set that no component of the test control plane uses. */
  private static final CertificateSet SET = CertificateSet.NODE;

  private static final InstantSource CLOCK = InstantSource.system();

  /** A control plane's certificates, and the supervisor tasks that maintain them. */
  private record ControlPlaneHost(
      PkiDirectory pki, LocalCertificateRenewer renewer, CaSyncLoop watch) {
    static ControlPlaneHost of(String name, Path directory, PkiDirectory pki) {
      NetworkSpec network =
          new NetworkSpec(
              name,
              "10.9.9.9",
              "10.9.9.9:6443",
              List.of(),
              "10.244.0.0/16",
              "10.96.0.0/16",
              "cluster.local");
      ClusterSpec spec =
          new ClusterSpec(
              "i",
              "m",
              directory,
              1,
              1,
              ProcessMode.SHARED,
              Optional.empty(),
              network,
              ExternalTrafficSettings.NONE);
      LocalCertificateRenewer renewer = new LocalCertificateRenewer(spec.layout(), pki, CLOCK);
      return new ControlPlaneHost(pki, renewer, new CaSyncLoop(spec, pki, renewer, CLOCK));
    }

    void run(String... arguments) {
      StringWriter output = new StringWriter();
      PrintWriter out = new PrintWriter(output, true);
      String[] words = new String[arguments.length + 3];
      words[0] = "pki";
      System.arraycopy(arguments, 0, words, 1, arguments.length);
      words[words.length - 2] = "--dir";
      words[words.length - 1] = pki.root().toString();
      assertThat(Main.run(out, out, words)).as(output.toString()).isZero();
    }

    /** Runs the supervisor's periodic work. */
    void sync(ApiClient api) throws IOException {
      watch.syncOnce(api);
      renewer.tick(CLOCK.instant());
      watch.syncOnce(api);
    }

    String digest() {
      return AuthorityFiles.read(pki, SET).digest();
    }

    List<X509CRL> revoked() throws IOException {
      Path lists = Revocations.crlFile(pki.caCertificate(SET));
      return Revocations.parse(Files.readAllBytes(lists), lists.toString());
    }
  }

  @TempDir Path directory;
  private ControlPlaneHost first;
  private ControlPlaneHost second;

  /** The second control plane starts with the files that {@code join --control-plane} provides. */
  @BeforeEach
  void setUp(TestControlPlane cluster) throws Exception {
    first = ControlPlaneHost.of("first", directory.resolve("first"), cluster.pki());
    Path root = Files.createDirectories(directory.resolve("second")).resolve("pki");
    ControlPlaneCertBundle.write(
        ControlPlaneCertBundle.read(cluster.pki()), PkiDirectory.empty(root));
    ClusterPlan plan = ClusterPlan.of(List.of(), List.of(), List.of());
    second =
        ControlPlaneHost.of(
            "second", directory.resolve("second"), PkiDirectory.create(root, plan, CLOCK));
    try (ApiClient api = cluster.admin()) {
      for (String name : List.of("first", "second")) {
        if (api.resource(Node.class).find(name).isEmpty()) {
          api.resource(Node.class)
              .create(new NodeBuilder().withNewMetadata().withName(name).endMetadata().build());
        }
      }
      first.sync(api);
      second.sync(api);
    }
    assertThat(second.digest()).isEqualTo(first.digest());
  }

  private static String annotation(ApiClient api, String node) {
    return annotation(api, node, "kontiki.io/authorities");
  }

  private static String annotation(ApiClient api, String node, String annotation) {
    return api.resource(Node.class).get(node).getMetadata().getAnnotations().get(annotation);
  }

  @Test
  void newCaReachesOtherControlPlane(TestControlPlane cluster) throws Exception {
    String old = Files.readString(first.pki.caCertificate(SET));
    try (ApiClient api = cluster.admin()) {
      Resource<Secret> secrets = api.resource(Secret.class).inNamespace("kube-system");
      Map<String, String> earlier = secrets.get("kontiki-authorities").getData();
      for (int phase = 0; phase < 3; phase++) {
        first.run("rotate", SET.directory(), "--step");
        assertThat(second.digest()).isNotEqualTo(first.digest());
        first.sync(api);
        second.sync(api);
        assertThat(second.digest()).isEqualTo(first.digest());
        assertThat(new Renewal(second.pki, CLOCK).outdated()).isEmpty();
        assertThat(annotation(api, "second"))
            .contains(SET.directory() + "=")
            .isEqualTo(annotation(api, "first"));
        assertThat(annotation(api, "second", CertificateExpiries.ANNOTATION))
            .isEqualTo(CertificateExpiries.of(second.pki).text());
        second.run("verify");
      }
      // Simulates a datastore that was restored from a backup.
      String present = first.digest();
      secrets.mergePatch("kontiki-authorities", Map.of("data", earlier));
      second.sync(api);
      first.sync(api);
      assertThat(first.digest()).isEqualTo(second.digest()).isEqualTo(present);
    }
    assertThat(Files.readString(second.pki.caCertificate(SET))).doesNotContain(old);
    assertThat(second.pki.root().resolve("node/next/ca.key")).doesNotExist();
  }

  /** Both change at the same time, and neither change is lost. */
  @Test
  void revocationReachesAllControlPlanes(TestControlPlane cluster) throws Exception {
    first.run("revoke", SET.directory(), "--serial", "a1");
    second.run("revoke", SET.directory(), "--serial", "b2");
    try (ApiClient api = cluster.admin()) {
      first.sync(api);
      second.watch.syncOnce(api);
      first.sync(api);
    }
    assertThat(first.digest()).isEqualTo(second.digest());
    for (String serial : List.of("a1", "b2")) {
      BigInteger number = new BigInteger(serial, 16);
      assertThat(first.revoked())
          .anyMatch(list -> list.getRevokedCertificate(number) != null, serial);
    }
  }

  /** Runs {@code pki revoke} on the first control plane, while only the given hosts are up. */
  private String revoke(ApiClient api, String target, int exitCode, ControlPlaneHost... up) {
    var revocations = new ClusterRevocations(api, first.pki, SET, "first");
    ClusterAccess access =
        new ClusterAccess() {
          @Override
          public List<IssuedCertificate> issued(PkiDirectory pki, CertificateSet set)
              throws IOException {
            return revocations.issued();
          }

          @Override
          public void awaitRevocation(PkiDirectory pki, CertificateSet set, boolean byName)
              throws IOException, InterruptedException {
            for (ControlPlaneHost host : up) {
              host.sync(api);
            }
            revocations.await(byName, Duration.ZERO);
          }
        };
    StringWriter output = new StringWriter();
    PrintWriter out = new PrintWriter(output, true);
    int code =
        new CommandLine(new PkiCommand(CaConsumers.FILE_READERS, access))
            .setOut(out)
            .setErr(out)
            .execute("revoke", SET.directory() + "/" + target, "--dir=" + first.pki.root());
    assertThat(code).as(output.toString()).isEqualTo(exitCode);
    return output.toString();
  }

  private X509Certificate issueOnSecond(String name, String folder) throws IOException {
    Path out = directory.resolve(folder);
    second.run("issue", SET.directory(), name, "--out=" + out);
    return Pem.certificates(out.resolve(name + ".crt")).getFirst();
  }

  @Test
  void revokesByNameWhatAnotherControlPlaneIssued(TestControlPlane cluster) throws Exception {
    try (ApiClient api = cluster.admin()) {
      X509Certificate published = issueOnSecond("eve", "a");
      X509Certificate other = issueOnSecond("bob", "a");
      second.sync(api);
      X509Certificate unpublished = issueOnSecond("eve", "b");

      assertThat(revoke(api, "eve", 1, first))
          .containsPattern("do not have the revocation.*: second");
      assertThat(Revocations.revoked(first.revoked(), published)).isPresent();

      revoke(api, "eve", 0, first, second);
      assertThat(Revocations.revoked(second.revoked(), published)).isPresent();
      assertThat(Revocations.revoked(second.revoked(), unpublished)).isPresent();
      assertThat(Revocations.revoked(second.revoked(), other)).isEmpty();
    }
  }

  /** A control plane of an earlier release adopts CRLs, but does not publish what it issued. */
  @Test
  void namesAControlPlaneWhoseCertificatesAreUnknown(TestControlPlane cluster) throws Exception {
    try (ApiClient api = cluster.admin()) {
      var revocations = new ClusterRevocations(api, first.pki, SET, "first");
      var label = Map.of("node-role.kubernetes.io/control-plane", "");
      api.resource(Node.class).mergePatch("second", Map.of("metadata", Map.of("labels", label)));
      revocations.await(true, Duration.ZERO);
      var none = Map.of("kontiki.io/issued-published", "");
      api.resource(Node.class)
          .mergePatch("second", Map.of("metadata", Map.of("annotations", none)));
      revocations.await(false, Duration.ZERO);
      assertThatThrownBy(() -> revocations.await(true, Duration.ZERO))
          .hasMessageMatching(".*have not published the certificates.*: second");
    }
  }
}
