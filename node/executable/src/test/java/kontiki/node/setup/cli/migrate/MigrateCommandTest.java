package kontiki.node.setup.cli.migrate;

import static kontiki.node.setup.cli.migrate.KubeadmFixture.protobuf;
import static kontiki.node.setup.cli.migrate.KubeadmFixture.yaml;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import kontiki.kvstore.api.pb.KeyValue;
import kontiki.kvstore.mvcc.HeaderIds;
import kontiki.kvstore.mvcc.HistoryRecord;
import kontiki.kvstore.mvcc.MvccStore;
import kontiki.kvstore.mvcc.StoreView;
import kontiki.kvstore.mvcc.rocks.RocksEngine;
import kontiki.kvstore.mvcc.rocks.RocksSettings;
import kontiki.kvstore.server.OfflineMaintenance;
import kontiki.node.host.Main;
import kontiki.node.setup.spec.CertificatePlanner;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.ComponentArguments;
import kontiki.node.setup.spec.SecretEncryptionKeys;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.wire.KubernetesProtobuf;
import kontiki.orchestrator.apiserver.encryption.OfflineEncryption;
import kontiki.orchestrator.apiserver.options.EncryptionConfigFile;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.ClusterPlan;
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.PkiDirectory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MigrateCommandTest {
  private static PkiDirectory pki;
  private KubeadmFixture source;
  private ClusterDataDirLayout target;

  @BeforeAll
  static void createCa(@TempDir Path directory) {
    pki =
        PkiDirectory.create(
            directory,
            ClusterPlan.of(List.of(), List.of(), List.of("api.example.com")),
            InstantSource.system());
  }

  @BeforeEach
  void createCluster(@TempDir Path directory) throws Exception {
    source = new KubeadmFixture(directory.resolve("kubernetes"), pki);
    target = new ClusterDataDirLayout(directory.resolve("kontiki"));
  }

  private String migrate(int exitCode, String... flags) throws IOException {
    return migrate(source.snapshot(), exitCode, flags);
  }

  private String migrate(Path snapshot, int exitCode, String... flags) {
    StringWriter output = new StringWriter();
    PrintWriter writer = new PrintWriter(output, true);
    Stream<String> command =
        Stream.of(
            "migrate",
            "--snapshot=" + snapshot,
            "--kubernetes-dir=" + source.root,
            "--data-dir=" + target.root());
    int actual =
        Main.run(writer, writer, Stream.concat(command, Stream.of(flags)).toArray(String[]::new));
    assertThat(actual).as("%s", output).isEqualTo(exitCode);
    return output.toString();
  }

  private ClusterSpec spec() throws IOException {
    return ClusterSpec.read(target.spec()).orElseThrow();
  }

  private Map<String, KeyValue> stored() throws IOException {
    List<HistoryRecord> records = new ArrayList<>();
    try (RocksEngine engine =
            RocksEngine.open(target.store("m1").resolve("member/db"), RocksSettings.DEFAULT);
        MvccStore store = new MvccStore(engine, new HeaderIds(0, 0));
        StoreView view = store.view()) {
      view.history(records::add);
    }
    Map<String, KeyValue> values = new TreeMap<>();
    for (HistoryRecord record : records) {
      KeyValue value = KeyValue.parseFrom(record.value());
      values.put(value.getKey().toStringUtf8(), value);
    }
    return values;
  }

  @Test
  void keepsTheCurrentObjectsWithTheirRevisionsAndLeases() throws Exception {
    String widget = "{apiVersion: example.com/v1, kind: Widget, metadata: {name: w}, size: %d}";
    String key = "/registry/example.com/widgets/w";
    source.put(key, Json.write(yaml(widget.formatted(1))));
    long updated = source.put(key, Json.write(yaml(widget.formatted(2))));
    source.put(
        "/registry/events/default/e",
        protobuf("{apiVersion: v1, kind: Event, metadata: {namespace: default, name: e}}"));
    source.put("/registry/pods/default/deleted", new byte[1]);
    long last = source.put("/registry/pods/default/deleted", new byte[0]);

    assertThat(migrate(0)).contains("migrated 5 objects");

    assertThat(stored())
        .containsOnlyKeys(
            key,
            "/registry/core/namespaces/default",
            "/registry/core/nodes/cp",
            "/registry/core/secrets/default/password",
            "/registry/core/events/default/e")
        .hasEntrySatisfying(
            "/registry/core/events/default/e",
            event -> assertThat(event.getLease()).isEqualTo(KubeadmFixture.LEASE))
        .hasEntrySatisfying(
            key,
            value -> {
              assertThat(value.getModRevision()).isEqualTo(updated);
              assertThat(Json.parseObject(value.getValue().toByteArray()))
                  .isEqualTo(yaml(widget.formatted(2)));
            });
    assertThat(OfflineMaintenance.checksum(target.store("m1"), 0).compactRevision())
        .isEqualTo(last + 1_000_000_000);
  }

  @ParameterizedTest
  @CsvSource({"secrets, secretbox:v1:key1", "'secrets, configmaps', aesgcm:v1:old"})
  void secretsStayEncrypted(String resources, String provider) throws Exception {
    source.writeEncryption(resources);
    migrate(0);

    String key = "/registry/core/secrets/default/password";
    ByteString value = Objects.requireNonNull(stored().get(key)).getValue();
    assertThat(value.toStringUtf8()).startsWith("k8s:enc:" + provider);
    byte[] config = Files.readAllBytes(SecretEncryptionKeys.path(target.pki()));
    try (OfflineEncryption encryption = new OfflineEncryption(EncryptionConfigFile.read(config))) {
      assertThat(Json.parseObject(encryption.decrypt(key, key, value.toByteArray())))
          .isEqualTo(yaml(KubeadmFixture.SECRET));
    }
  }

  @Test
  void keepsTheCredentialsAndSettingsAndRunsNoNode() throws Exception {
    source.writeApiServer(
        "--anonymous-auth=false", "--kubelet-certificate-authority=/mounted/apiserver/ca.crt");
    source.put(
        "/registry/configmaps/kube-system/kubeadm-config",
        protobuf(
            """
            {apiVersion: v1, kind: ConfigMap, metadata: {namespace: kube-system, name: kubeadm-config},
             data: {ClusterConfiguration: "{controlPlaneEndpoint: lb, networking: {dnsDomain: corp}}"}}
            """));
    migrate(0);

    for (String file : List.of("apiserver/ca.crt", "service-account.key", "service-account.pub")) {
      assertThat(target.pki().resolve(file)).hasSameBinaryContentAs(pki.root().resolve(file));
    }
    assertThat(spec().network().extraSans()).contains("api.example.com");
    assertThat(spec().network().endpoint()).isEqualTo("lb:6443");
    assertThat(spec().network().domain()).isEqualTo("corp");
    assertThat(spec().arguments().of("apiserver"))
        .map(ComponentArguments::name)
        .containsExactly("anonymous-auth", "bind-address", "kubeadm-nodes-before");
    assertThat(spec().localNodes()).isEmpty();
    assertThat(spec().ports()).contains(6443).doesNotContain(10250);
    PkiDirectory issued = CertificatePlanner.issue(spec(), InstantSource.system());
    Path kubeletClient =
        issued.certificate(CertificateSet.API_SERVER, PkiDirectory.KUBEADM_KUBELET_CLIENT);
    assertThat(Pem.certificates(kubeletClient).getFirst().getSubjectX500Principal())
        .hasToString("CN=kube-apiserver-kubelet-client");
  }

  @Test
  void checkListsObjectsAndMissingFeaturesAndWritesNothing() throws Exception {
    source.put(
        "/registry/pods/default/p",
        protobuf(
            """
            {apiVersion: v1, kind: Pod, metadata: {namespace: default, name: p},
             spec: {schedulingGroup: {podGroupName: a}, containers: [{name: c}]}}
            """));

    assertThat(migrate(0, "--check"))
        .contains(
            "1  pods", "1  /registry/ranges/", "Pod default/p: on a Kontiki node, schedulingGroup");
    assertThat(target.root()).doesNotExist();
  }

  @Test
  void checkNamesStaticPodsAndWhatNeedsCoreDns() throws Exception {
    String mirror =
        """
        {apiVersion: v1, kind: Pod, spec: {containers: [{name: c}]},
         metadata: {namespace: kube-system, name: %s, labels: {%s}, annotations: {kubernetes.io/config.mirror: a}}}
        """;
    source.put(
        "/registry/pods/kube-system/kube-vip-cp", protobuf(mirror.formatted("kube-vip-cp", "")));
    source.put(
        "/registry/pods/kube-system/etcd-cp",
        protobuf(mirror.formatted("etcd-cp", "tier: control-plane")));
    source.put(
        "/registry/daemonsets/kube-system/cilium",
        protobuf(
            "{apiVersion: apps/v1, kind: DaemonSet, metadata: {namespace: kube-system, name:"
                + " cilium}}"));
    source.put(
        "/registry/configmaps/kube-system/coredns",
        protobuf(
            """
            apiVersion: v1
            kind: ConfigMap
            metadata: {namespace: kube-system, name: coredns}
            data:
              Corefile: |
                .:53 {
                  forward . /etc/resolv.conf
                  rewrite name a.example web.default.svc.cluster.local
                }
                corp.example:53 {
                  forward . 10.1.0.53
                }
            """));

    assertThat(migrate(0, "--check"))
        .contains(
            "Pod kube-system/kube-vip-cp: a static pod",
            "DaemonSet kube-system/cilium: with this CNI plugin",
            "move [rewrite, forward . 10.1.0.53] to")
        .doesNotContain("etcd-cp");
  }

  @ParameterizedTest
  @CsvSource({
    "v=2, bind-address=0.0.0.0, false",
    "bind-address=::, bind-address=::, false",
    "bind-address=127.0.0.1, '', false",
    "bind-address=192.0.2.1, '', true"
  })
  void theApiServerKeepsListeningOnAllAddresses(String flag, String kept, boolean warns)
      throws Exception {
    source.writeApiServer("--" + flag);

    assertThat(migrate(0).contains("will not listen on")).isEqualTo(warns);
    assertThat(
            spec().arguments().of("apiserver").stream()
                .filter(each -> each.startsWith("bind-address"))
                .findFirst()
                .orElse(""))
        .isEqualTo(kept);
  }

  @ParameterizedTest
  @CsvSource({
    "/registry/secrets/default/moved, cannot be decrypted",
    "/registry/podsecuritypolicy/old, does not serve podsecuritypolicy",
    "/calico/ipam, not the key of a Kubernetes object"
  })
  void anUnreadableKeyStopsTheMigrationUntilItIsSkipped(String key, String reason)
      throws Exception {
    source.put(
        key, KubeadmFixture.encrypt(KubeadmFixture.SECRET_KEY, protobuf(KubeadmFixture.SECRET)));

    assertThat(migrate(1, "--skip-key=" + key.substring(0, key.length() - 1)))
        .contains("error: " + key, reason);
    assertThat(target.root()).isEmptyDirectory();
    assertThat(migrate(0, "--skip-key=" + key)).contains(key + " (--skip-key)");
  }

  @Test
  void aRefusedFlagStopsTheMigrationUntilItIsSkipped() throws Exception {
    source.writeApiServer("--authorization-policy-file=/mounted/policy.jsonl");

    assertThat(migrate(1)).contains("--authorization-policy-file is not supported");
    migrate(0, "--skip-flag=authorization-policy-file");
  }

  @Test
  void keepsTlsLimitsOfEtcdAndStopsForRestrictionsOfKubelets() throws Exception {
    Files.writeString(
        Files.createDirectories(source.root.resolve("manifests")).resolve("etcd.yaml"),
        "spec: {containers: [{name: etcd, command: [etcd, --name=a, --tls-min-version=TLS1.3]}]}");
    source.put(
        "/registry/configmaps/kube-system/kubelet-config",
        protobuf(
            """
            {apiVersion: v1, kind: ConfigMap, metadata: {namespace: kube-system, name: kubelet-config},
             data: {kubelet: "{kind: KubeletConfiguration, seccompDefault: true, authentication: {webhook: {enabled: true}}}"}}
            """));

    assertThat(migrate(1)).contains("--skip-flag seccompDefault");
    migrate(0, "--skip-flag=seccompDefault");
    assertThat(spec().arguments().of("etcd")).containsExactly("tls-min-version=TLS1.3");
  }

  @Test
  void restartsAnInterruptedMigrationButNeverReplacesACluster() throws Exception {
    migrate(0);
    Path staging = target.root().resolve("migration");
    Files.createFile(Files.createDirectory(staging).resolve("kontiki.lock"));
    assertThat(migrate(0)).contains("Now stop etcd").doesNotContain("migrated ");
    assertThat(staging).doesNotExist();
    assertThat(migrate(1)).contains("already a cluster");

    Files.createFile(Files.createDirectory(staging).resolve("kontiki.lock"));
    Files.createDirectory(target.logs());
    assertThat(migrate(1)).contains("already a cluster");
    Files.delete(target.spec());
    migrate(0);

    Files.delete(target.spec());
    assertThat(migrate(1)).contains("is not empty");
    assertThat(stored()).hasSize(3);
  }

  @Test
  void refusesARunningControlPlane() throws Exception {
    Files.move(
        source.root.resolve(StaticPodManifest.STOPPED),
        source.root.resolve(StaticPodManifest.ACTIVE));

    assertThat(migrate(1)).contains("the kubelet still runs");
    migrate(0, "--check");
  }

  @Test
  void refusesADamagedSnapshot() throws Exception {
    Path snapshot = source.snapshot();
    byte[] content = Files.readAllBytes(snapshot);
    content[content.length / 2] ^= 1;

    assertThat(migrate(Files.write(snapshot, content), 1)).contains("is damaged");
  }

  @Test
  void refusesTheSnapshotOfAnotherCluster() throws Exception {
    JsonObject map =
        yaml(
            "{apiVersion: v1, kind: ConfigMap, metadata: {namespace: kube-system, name:"
                + " kube-root-ca.crt}}");
    map.ensureObject("data")
        .put("ca.crt", Files.readString(pki.caCertificate(CertificateSet.NODE)));
    source.put("/registry/configmaps/kube-system/kube-root-ca.crt", KubernetesProtobuf.encode(map));

    assertThat(migrate(1)).contains("lacks this host's CA");
  }

  @Test
  void kubeletsAreVerifiedUnlessTheOperatorOptsOut() throws Exception {
    assertThat(migrate(0, "--check"))
        .contains("use --kubelet-insecure-tls")
        .doesNotContain("--kubeadm-kubelet-insecure-tls");
    assertThat(migrate(0, "--check", "--kubelet-insecure-tls"))
        .contains("--kubeadm-kubelet-insecure-tls=true");
  }

  @Test
  void asksForAMissingPodCidr() throws Exception {
    source.writeManifest("kube-controller-manager", List.of());

    assertThat(migrate(1)).contains("set --pod-network-cidr");
    assertThat(migrate(0, "--pod-network-cidr=192.168.0.0/16")).contains("pods 192.168.0.0/16");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE"})
  void readsManifestsWithABomAndCrlf(Charset charset) throws Exception {
    Path file = source.writeApiServer("--anonymous-auth=false");
    Files.writeString(
        file, ("\uFEFF---\n---\n" + Files.readString(file)).replace("\n", "\r\n"), charset);

    assertThat(migrate(0, "--check")).contains("--anonymous-auth=false\n");
  }
}
