package kontiki.integration.controlplane;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import kontiki.kvstore.api.KvClient;
import kontiki.node.host.Main;
import kontiki.node.setup.bootstrap.controlplane.EtcdMembership;
import kontiki.node.setup.maintenance.backup.ClusterBackup;
import kontiki.node.setup.maintenance.secrets.SecretEncryptionScanner;
import kontiki.node.setup.spec.CertificatePlanner;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.ExternalTrafficSettings;
import kontiki.node.setup.spec.KubeconfigGenerator;
import kontiki.node.setup.spec.NetworkSpec;
import kontiki.node.setup.spec.ProcessMode;
import kontiki.node.setup.spec.SecretEncryptionKeys;
import kontiki.orchestrator.client.ApiClient;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.ClusterPlan;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.Revocations;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests restoring a cluster on a host that has only the backup file. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("long")
class BackupTest {
  private static final Map<String, String> DATA = Map.of("a", "aHVudGVyMg==");
  private static final char[] PASSPHRASE = "correct horse".toCharArray();

  @TempDir private Path directory;

  static ClusterSpec machine(Path directory, int number) throws IOException {
    String address = "127.0.8." + number;
    return new ClusterSpec(
        "same-id",
        "m",
        Files.createDirectories(directory.resolve("n" + number)),
        1,
        1,
        ProcessMode.SEPARATE,
        Optional.empty(),
        new NetworkSpec(
            "n1",
            address,
            address + ":6443",
            List.of(),
            "10.244.0.0/16",
            "10.96.0.0/16",
            "cluster.local"),
        ExternalTrafficSettings.NONE);
  }

  private static PkiDirectory certificates(ClusterSpec spec) throws IOException {
    return PkiDirectory.create(
        spec.layout().pki(), CertificatePlanner.plan(spec), InstantSource.system());
  }

  private static List<String> client(ClusterSpec spec) {
    return List.of(EtcdMembership.clientUrl(spec.network().address()));
  }

  private static int restore(List<String> arguments) {
    List<String> words = new ArrayList<>(List.of("kv", "snapshot", "restore"));
    words.addAll(arguments);
    return run(words);
  }

  private static void pki(PkiDirectory pki, String... arguments) {
    List<String> words = new ArrayList<>(List.of("pki"));
    words.addAll(List.of(arguments));
    words.add("--dir=" + pki.root());
    run(words);
  }

  /** No supervisor is running, so the command cannot confirm that other hosts have the CRL. */
  private static void revoke(PkiDirectory pki, String user) {
    StringWriter output = new StringWriter();
    PrintWriter out = new PrintWriter(output, true);
    Main.run(out, out, "pki", "revoke", "apiserver/" + user, "--dir=" + pki.root());
    assertThat(output.toString()).contains("revoked " + user, "the cluster is not running");
  }

  private static ComponentProcess apiServer(ClusterSpec spec, PkiDirectory pki) throws IOException {
    SecretEncryptionKeys.ensure(spec);
    return ComponentProcess.start(
        spec.dataDirectory(),
        "info",
        TestControlPlane.apiServerFlags(pki, client(spec).getFirst()));
  }

  private static ApiClient admin(ComponentProcess server, ClusterSpec spec) throws Exception {
    String url = "https://127.0.0.1:" + server.port("ready addresses=");
    PkiDirectory pki = PkiDirectory.open(spec.layout().pki());
    return ApiClient.connect(
        new KubeconfigGenerator(pki, spec.network()).admin().withServers(List.of(url)));
  }

  private static int run(List<String> words) {
    StringWriter output = new StringWriter();
    int code =
        Main.run(
            new PrintWriter(output, true),
            new PrintWriter(output, true),
            words.toArray(String[]::new));
    assertThat(code).as(output.toString()).isZero();
    return code;
  }

  private void issueRevokeAndImport(PkiDirectory pki) throws IOException {
    pki(pki, "issue", "apiserver", "alice", "--out=" + directory);
    pki(pki, "issue", "apiserver", "eve", "--out=" + directory);
    revoke(pki, "eve");
    // Externally signed certificates must be valid for the new host too.
    ClusterPlan.Member both = new ClusterPlan.Member("m1", List.of("127.0.8.1", "127.0.8.2"));
    PkiDirectory.create(
        pki.root(),
        ClusterPlan.of(List.of(both), List.of(), List.of()),
        Set.of(CertificateSet.STORE_PEER),
        InstantSource.system());
    Files.move(pki.caKey(CertificateSet.STORE_PEER), directory.resolve("kept"));
    pki(pki, "import", "store-peer", "--authority=" + pki.caCertificate(CertificateSet.STORE_PEER));
  }

  @Test
  void restoresDatastoreAndCas() throws Exception {
    ClusterSpec before = machine(directory, 1);
    before.write(before.layout().spec());
    PkiDirectory pki = certificates(before);
    SecretEncryptionKeys.ensure(before);
    issueRevokeAndImport(pki);
    Path file = directory.resolve("saved");
    try (ComponentProcess member = EtcdMembershipChangeTest.start(before, pki)) {
      EtcdMembershipChangeTest.awaitServing(member, "127.0.8.1");
      try (ComponentProcess server = apiServer(before, pki);
          ApiClient api = admin(server, before)) {
        Secret secret =
            new SecretBuilder()
                .withNewMetadata()
                .withName("hidden")
                .withNamespace("default")
                .endMetadata()
                .withData(DATA)
                .build();
        api.resource(Secret.class).inNamespace("default").create(secret);
      }
      ClusterBackup.write(before, client(before), file, PASSPHRASE);
    }
    Path wrong = Files.createDirectories(directory.resolve("wrong"));
    assertThatThrownBy(() -> ClusterBackup.read(file, "another".toCharArray(), wrong))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("the passphrase is wrong");

    ClusterSpec after = machine(directory, 2);
    Path parts = Files.createDirectories(directory.resolve("parts"));
    ClusterBackup.Content content = ClusterBackup.read(file, PASSPHRASE, parts);
    assertThat(content.spec()).isEqualTo(before);
    ClusterBackup.unpack(content, after, BackupTest::restore);
    PkiDirectory again = certificates(after);
    for (CertificateSet set : CertificateSet.values()) {
      assertThat(again.caCertificate(set)).hasSameTextualContentAs(pki.caCertificate(set));
    }
    assertThat(Revocations.crlFile(again.caCertificate(CertificateSet.API_SERVER)))
        .hasSameTextualContentAs(Revocations.crlFile(pki.caCertificate(CertificateSet.API_SERVER)));
    assertThat(again.caKey(CertificateSet.STORE_PEER)).doesNotExist();
    pki(again, "revoke", "apiserver/alice");
    pki(again, "verify");
    try (ComponentProcess member = EtcdMembershipChangeTest.start(after, again)) {
      EtcdMembershipChangeTest.awaitServing(member, "127.0.8.2");
      // Clients that were accepted before the backup are still accepted.
      try (KvClient store = EtcdMembership.client(client(after), pki)) {
        assertThat(new SecretEncryptionScanner(store).countByKey()).containsOnlyKeys("key1");
      }
      try (ComponentProcess server = apiServer(after, again);
          ApiClient api = admin(server, before)) {
        assertThat(api.resource(Secret.class).inNamespace("default").get("hidden").getData())
            .isEqualTo(DATA);
      }
    }
  }
}
