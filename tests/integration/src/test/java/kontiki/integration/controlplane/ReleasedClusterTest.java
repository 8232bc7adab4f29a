package kontiki.integration.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import kontiki.base.files.DurableFiles;
import kontiki.node.host.Main;
import kontiki.node.kubelet.mount.LinuxMounter;
import kontiki.node.kubelet.runtime.VolumeLocation;
import kontiki.node.kubelet.volume.VolumeMigration;
import kontiki.node.setup.host.registry.RegistrySettingsStore;
import kontiki.node.setup.maintenance.backup.ClusterBackup;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.node.setup.spec.ClusterNetworkDefaults;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.SecretEncryptionKeys;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.EtcdProcess;
import kontiki.orchestrator.apiserver.TestApiServer;
import kontiki.orchestrator.apiserver.TestClient;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.PkiDirectory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Opens the cluster data directories and the cluster backup in {@code tests/released}, and reads
 * their objects through an API server.
 */
class ReleasedClusterTest {
  private static final Path RELEASED =
      Path.of(System.getProperty("kontiki.root"), "tests/released");

  /** The servers use new certificates, so that these tests still pass when the old ones expire. */
  private static PkiDirectory pki;

  @TempDir private Path directory;

  @BeforeAll
  static void createCertificates(@TempDir Path shared) {
    pki = EtcdProcess.createPki(shared);
  }

  @Test
  void opensDataDirectoryOfAb31718() throws Throwable {
    ClusterSpec spec = unpackDataDirectory("0.1.0-ab31718");
    assertThat(spec.ingress().gateway()).isFalse();
    serve(
        spec,
        api -> {
          assertSecret(api);
          assertThat(get(api, "/api/v1", "configmaps/settings").stringAt("data", "colour"))
              .isEqualTo("blue");
          for (String workload : List.of("deployments/web", "statefulsets/db")) {
            assertThat(get(api, "/apis/apps/v1", workload).integerAt("spec", "replicas"))
                .isEqualTo(2);
          }
          assertThat(
                  get(api, "/apis/rbac.authorization.k8s.io/v1", "rolebindings/rb")
                      .stringAt("roleRef", "name"))
              .isEqualTo("r");
          assertThat(
                  get(api, "/apis/sea.example.com/v1", "boats/kontiki").integerAt("spec", "sails"))
              .isEqualTo(3);
        });
  }

  @Test
  void opensDataDirectoryOfDe3bd7f8() throws Throwable {
    ClusterSpec spec = unpackDataDirectory("0.1.0-de3bd7f8");
    assertThat(spec.ingress().gateway()).isTrue();
    Path volumes = moveVolumes(spec.layout());
    serve(
        spec,
        api -> {
          assertObjectsOfDe3bd7f8(api);
          String volume =
              get(api, "/api/v1", "persistentvolumeclaims/data-db-0")
                  .stringAt("spec", "volumeName");
          assertThat(volumes.resolve(volume).resolve("file")).hasContent("kept");
        });
  }

  @Test
  void restoresBackupOfDe3bd7f8() throws Throwable {
    ClusterBackup.Content content =
        ClusterBackup.read(
            RELEASED.resolve("0.1.0-de3bd7f8/cluster.backup"), "released".toCharArray(), directory);
    ClusterSpec spec = relocate(content.spec());
    assertThat(spec.ingress().gateway()).isTrue();
    ClusterBackup.unpack(content, spec, ReleasedClusterTest::restoreSnapshot);
    PkiDirectory restored = PkiDirectory.open(spec.layout().pki());
    for (CertificateSet set : CertificateSet.values()) {
      var ca = Pem.certificates(Files.readString(restored.caCertificate(set)), "CA").getFirst();
      var key = Pem.privateKey(Files.readString(restored.caKey(set)), "CA key");
      assertThat(Pem.matches(ca, key)).as("the key of the %s CA", set).isTrue();
    }
    serve(spec, ReleasedClusterTest::assertObjectsOfDe3bd7f8);
  }

  @Test
  void readsRegistrySettingsOf3c69692d() throws IOException, InterruptedException {
    ClusterSpec spec = unpackDataDirectory("0.1.0-3c69692d");
    assertThat(new RegistrySettingsStore(spec.layout()).effective().mirrors())
        .containsExactly("https://mirror.example");
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.1.0-3c69692d", "1.0.0", "1.1.0"})
  void opensDataDirectorySinceFormat6(String release) throws Throwable {
    ClusterSpec spec = unpackDataDirectory(release);
    Path volumes = moveVolumes(spec.layout());
    serve(
        spec,
        api -> {
          assertObjectsSinceFormat6(api);
          List<JsonObject> pvcs = api.get("/api/v1/persistentvolumeclaims").ok().objects("items");
          assertThat(pvcs)
              .map(pvc -> volumes.resolve(pvc.stringAt("spec", "volumeName")))
              .hasSize(2)
              .allSatisfy(volume -> assertThat(volume.resolve("file")).hasContent("kept"));
        });
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.1.0-3c69692d", "1.0.0", "1.1.0"})
  void restoresBackupSinceFormat6(String release) throws Throwable {
    ClusterBackup.Content content =
        ClusterBackup.read(
            RELEASED.resolve(release + "/cluster.backup"), "released".toCharArray(), directory);
    ClusterSpec spec = relocate(content.spec());
    ClusterBackup.unpack(content, spec, ReleasedClusterTest::restoreSnapshot);
    serve(spec, ReleasedClusterTest::assertObjectsSinceFormat6);
  }

  private static void assertObjectsSinceFormat6(TestClient api)
      throws IOException, InterruptedException {
    assertSecret(api);
    assertThat(get(api, "/apis/example.com/v1", "notes/n").toString())
        .contains("\"text\":\"kept\"");
    assertThat(get(api, "/apis/apps/v1", "statefulsets/db").integerAt("spec", "replicas")).isOne();
    api.get("/apis/apps/v1/namespaces/stack/deployments/app").ok();
  }

  private static void assertObjectsOfDe3bd7f8(TestClient api)
      throws IOException, InterruptedException {
    assertSecret(api);
    JsonObject service = get(api, "/api/v1", "services/db");
    assertThat(service.object("status").object("loadBalancer").objects("ingress"))
        .extracting(address -> address.stringAt("ip"))
        .containsExactly("10.200.0.128");
    JsonObject ingress = get(api, "/apis/networking.k8s.io/v1", "ingresses/db");
    assertThat(ingress.object("spec").objects("rules"))
        .extracting(rule -> rule.stringAt("host"))
        .containsExactly("keep.example");
  }

  private static void assertSecret(TestClient api) throws IOException, InterruptedException {
    String encoded = get(api, "/api/v1", "secrets/pass").stringAt("data", "key");
    assertThat(Base64.getDecoder().decode(encoded))
        .asString(StandardCharsets.UTF_8)
        .isEqualTo("s3cret");
  }

  private static JsonObject get(TestClient api, String groupVersion, String object)
      throws IOException, InterruptedException {
    return api.get(groupVersion + "/namespaces/keep/" + object).ok();
  }

  private ClusterSpec unpackDataDirectory(String release) throws IOException, InterruptedException {
    Path archive = RELEASED.resolve(release).resolve("cluster.tar.gz");
    Path data = Files.createDirectories(directory.resolve("data"));
    Process tar =
        new ProcessBuilder("tar", "xzf", archive.toString(), "-C", data.toString()).start();
    assertThat(tar.errorReader().lines()).isEmpty();
    assertThat(tar.waitFor()).isZero();
    return relocate(ClusterSpec.read(new ClusterDataDirLayout(data).spec()).orElseThrow());
  }

  /** Does what the node's kubelet does when it starts, and then empties the kubelet's directory. */
  private static Path moveVolumes(ClusterDataDirLayout layout) throws IOException {
    assertThat(layout.volumes("kn1")).as("before the move").isNotEmptyDirectory();
    Path kubelet = layout.kubeletDirectory("kn1");
    assertThat(new VolumeMigration(new VolumeLocation(kubelet), new LinuxMounter()).run())
        .isEmpty();
    DurableFiles.deleteTree(kubelet);
    return layout.volumes("kn1");
  }

  private ClusterSpec relocate(ClusterSpec spec) {
    return spec.movedTo("machine", directory.resolve("data"), spec.network());
  }

  private static int restoreSnapshot(List<String> arguments) {
    StringWriter output = new StringWriter();
    PrintWriter out = new PrintWriter(output, true);
    Stream<String> command =
        Stream.concat(Stream.of("kv", "snapshot", "restore"), arguments.stream());
    int code = Main.run(out, out, command.toArray(String[]::new));
    assertThat(code).as(output.toString()).isZero();
    return code;
  }

  /** Runs the check against a datastore member and an API server on the cluster's data. */
  private void serve(ClusterSpec spec, ThrowingConsumer<TestClient> check) throws Throwable {
    ClusterDataDirLayout layout = spec.layout();
    Files.createDirectories(layout.pki());
    SecretEncryptionKeys.ensure(spec);
    String peerUrl = "https://127.0.0.1:" + ClusterNetworkDefaults.peerPort(1);
    List<String> flags =
        new ArrayList<>(
            SingleMemberFlags.flags(layout.store(SingleMemberFlags.NAME), pki, peerUrl));
    flags.add("--initial-cluster-token=" + spec.id());
    try (ComponentProcess member = ComponentProcess.start(directory, "info", flags)) {
      URI endpoint = URI.create("https://127.0.0.1:" + member.port("listening address="));
      try (TestApiServer server =
              TestApiServer.withEncryption(
                  directory,
                  pki,
                  EtcdProcess.connect(List.of(endpoint), pki),
                  SecretEncryptionKeys.path(layout.pki()));
          TestClient api = new TestClient(server)) {
        check.accept(api);
      }
    }
  }
}
