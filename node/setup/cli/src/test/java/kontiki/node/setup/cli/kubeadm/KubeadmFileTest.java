package kontiki.node.setup.cli.kubeadm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests configuration files from existing kubeadm clusters, as saved by various editors. */
class KubeadmFileTest {
  private static final Set<KubeadmKind> INIT = Set.of(KubeadmKind.INIT, KubeadmKind.CLUSTER);

  private static final String CLUSTER =
      """
      apiVersion: kubeadm.k8s.io/v1beta3
      kind: ClusterConfiguration
      kubernetesVersion: v1.30.2
      clusterName: kontiki
      controlPlaneEndpoint: "k8s.example.org:6443"
      apiServer:
        certSANs: [a.example.org, 10.0.0.9]
        extraArgs:
          audit-log-path: /var/log/audit.log
      controllerManager:
        extraArgs:
          load-balancer-pool: 10.0.0.240-10.0.0.250
      dns: {}
      scheduler: {}
      networking:
        podSubnet: 10.32.0.0/16
        serviceSubnet: 10.97.0.0/16
      """;

  private static final String INIT_FILE =
      """
      apiVersion: kubeadm.k8s.io/v1beta4
      kind: InitConfiguration
      bootstrapTokens:
      - token: abcdef.0123456789abcdef
        ttl: 2h0m0s
        groups: [system:bootstrappers:kubeadm:default-node-token]
        usages: [signing, authentication]
      - token: second.0123456789abcdef
      localAPIEndpoint: {advertiseAddress: 10.0.0.5, bindPort: 7443}
      nodeRegistration:
        name: first
        taints: []
        criSocket: unix:///run/containerd/containerd.sock
        kubeletExtraArgs:
        - {name: node-ip, value: 10.0.0.5}
      skipPhases: [addon/kube-proxy, show-join-command]
      """;

  @TempDir Path directory;

  private FlagsFromKubeadmConfig translate(String text, Set<KubeadmKind> kinds) throws IOException {
    return translate(text.getBytes(StandardCharsets.UTF_8), kinds);
  }

  private FlagsFromKubeadmConfig translate(byte[] text, Set<KubeadmKind> kinds) throws IOException {
    return KubeadmFile.read(Files.write(directory.resolve("file.yaml"), text)).translate(kinds);
  }

  private static List<String> args(FlagsFromKubeadmConfig translation) {
    return translation.flags().stream()
        .flatMap(flag -> flag.arguments().stream())
        .sorted()
        .toList();
  }

  @Test
  void translatesFieldsToInitFlags() throws IOException {
    FlagsFromKubeadmConfig translation = translate(INIT_FILE + "---\n" + CLUSTER, INIT);
    assertThat(args(translation))
        .containsExactly(
            "--apiserver-advertise-address=10.0.0.5",
            "--apiserver-bind-port=7443",
            "--apiserver-cert-extra-sans=10.0.0.9",
            "--apiserver-cert-extra-sans=a.example.org",
            "--control-plane-endpoint=k8s.example.org:6443",
            "--load-balancer-pool=10.0.0.240-10.0.0.250",
            "--node-ip=10.0.0.5",
            "--node-name=first",
            "--pod-network-cidr=10.32.0.0/16",
            "--service-cidr=10.97.0.0/16",
            "--skip-phases=addon/kube-proxy",
            "--skip-phases=show-join-command",
            "--token-ttl=2h0m0s",
            "--token=abcdef.0123456789abcdef");
    assertThat(translation.ignored())
        .containsExactlyInAnyOrder(
            "ClusterConfiguration.kubernetesVersion",
            "ClusterConfiguration.apiServer.extraArgs.audit-log-path",
            "InitConfiguration.bootstrapTokens[1].token",
            "InitConfiguration.nodeRegistration.criSocket");
    assertThat(translation.refused()).isEmpty();
  }

  @Test
  void ipvsSchedulerReachesTheProxy() throws IOException {
    String text = CLUSTER + "---\nkind: KubeProxyConfiguration\nipvs: {scheduler: '%s'}\n";
    assertThat(args(translate(text.formatted("lc"), INIT)))
        .contains("--proxy-arg=ipvs-scheduler=lc");
    assertThat(translate(text.formatted(""), INIT).ignored())
        .contains("all of KubeProxyConfiguration");
  }

  @Test
  void extraArgsOfBothVersionsReachTheirComponents() throws IOException {
    String text =
        """
        apiVersion: kubeadm.k8s.io/v1beta4
        kind: ClusterConfiguration
        apiServer:
          extraArgs:
          - {name: anonymous-auth, value: false}
          - {name: oidc-required-claim, value: a=1}
          - {name: oidc-required-claim, value: b=2}
          - {name: profiling, value: "false"}
          - {name: max-connection-bytes-per-sec, value: "1"}
          - {name: runtime-config, value: resource.k8s.io/v1beta1=true}
          - {name: enable-admission-plugins, value: AlwaysPullImages}
        scheduler: {extraArgs: {bind-address: 0.0.0.0, scheduler-name: second}}
        etcd: {local: {extraArgs: {quota-backend-bytes: 4000000000}}}
        ---
        apiVersion: kubeadm.k8s.io/v1beta3
        kind: InitConfiguration
        nodeRegistration: {kubeletExtraArgs: {pod-max-pids: "100"}}
        """;
    FlagsFromKubeadmConfig translation = translate(text, INIT);
    assertThat(args(translation))
        .containsExactly(
            "--apiserver-arg=anonymous-auth=false",
            "--apiserver-arg=enable-admission-plugins=AlwaysPullImages",
            "--apiserver-arg=oidc-required-claim=a=1",
            "--apiserver-arg=oidc-required-claim=b=2",
            "--etcd-arg=quota-backend-bytes=4000000000",
            "--kubelet-arg=pod-max-pids=100",
            "--scheduler-arg=bind-address=0.0.0.0",
            "--scheduler-arg=scheduler-name=second");
    assertThat(translation.ignored())
        .containsExactly("ClusterConfiguration.apiServer.extraArgs.profiling");
    assertThat(translation.refused())
        .containsOnlyKeys(
            "ClusterConfiguration.apiServer.extraArgs.max-connection-bytes-per-sec",
            "ClusterConfiguration.apiServer.extraArgs.runtime-config.resource.k8s.io/v1beta1");
  }

  @Test
  void unsupportedPluginDoesNotDropTheOthers() throws IOException {
    String plugins = "enable-admission-plugins: AlwaysPullImages,EventRateLimit";
    FlagsFromKubeadmConfig translation =
        translate(CLUSTER.replace("audit-log-path: /var/log/audit.log", plugins), INIT);
    assertThat(args(translation))
        .contains("--apiserver-arg=enable-admission-plugins=AlwaysPullImages");
    assertThat(translation.refused())
        .containsOnlyKeys(
            "ClusterConfiguration.apiServer.extraArgs.enable-admission-plugins.EventRateLimit");
  }

  @Test
  void acceptsHardeningThatIsInForceAnyway() throws IOException {
    String text =
        """
        apiVersion: kubeadm.k8s.io/v1beta4
        kind: ClusterConfiguration
        caCertificateValidityPeriod: 87600h0m0s
        encryptionAlgorithm: RSA-2048
        controllerManager: {extraArgs: {bind-address: 127.0.0.1, profiling: false}}
        etcd: {local: {dataDir: /var/lib/etcd, extraArgs: {client-cert-auth: true, auto-tls: false}}}
        ---
        {apiVersion: kubeadm.k8s.io/v1beta4, kind: InitConfiguration, dryRun: true}
        ---
        {kind: KubeProxyConfiguration, mode: nftables, nodePortAddresses: null}
        """;
    FlagsFromKubeadmConfig translation = translate(text, INIT);
    assertThat(translation.refused()).isEmpty();
    assertThat(args(translation)).containsExactly("--dry-run");
  }

  @Test
  void translatesFieldsToJoinFlags() throws IOException {
    String pin = "sha256:" + "0".repeat(64);
    String text =
        """
        apiVersion: kubeadm.k8s.io/v1beta4
        kind: JoinConfiguration
        caCertPath: /etc/kubernetes/pki/ca.crt
        discovery:
          bootstrapToken:
            apiServerEndpoint: 10.0.0.5:6443
            token: abcdef.0123456789abcdef
            caCertHashes: [%s]
            unsafeSkipCAVerification: false
          tlsBootstrapToken: abcdef.0123456789abcdef
        controlPlane:
          certificateKey: "%s"
          localAPIEndpoint: {bindPort: 6443}
        """
            .formatted(pin, "1".repeat(64));
    FlagsFromKubeadmConfig translation = translate(text, Set.of(KubeadmKind.JOIN));
    assertThat(args(translation))
        .containsExactly(
            "--certificate-key=" + "1".repeat(64),
            "--control-plane",
            "--discovery-token-ca-cert-hash=" + pin,
            "--token=abcdef.0123456789abcdef",
            "10.0.0.5:6443");
    assertThat(translation.ignored()).containsExactly("JoinConfiguration.caCertPath");
    assertThatThrownBy(() -> translate(text, INIT))
        .hasMessageEndingWith("it has no ClusterConfiguration or InitConfiguration");
  }

  @Test
  void acceptsAnyEncoding() throws IOException {
    List<String> plain = args(translate(CLUSTER, INIT));
    String crlf = CLUSTER.replace("\n", "\r\n");
    for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE)) {
      assertThat(args(translate(("\ufeff" + crlf).getBytes(charset), INIT))).isEqualTo(plain);
    }
    String joined = "---\n---\n# nothing yet\n---\n\ufeff" + crlf + "\r\n---\r\n...\n";
    assertThat(args(translate(joined, INIT))).isEqualTo(plain);
  }

  @Test
  void reportsPossibleTypos() throws IOException {
    FlagsFromKubeadmConfig translation = translate(CLUSTER.replace("podSubnet", "podSubent"), INIT);
    assertThat(translation.refused()).containsOnlyKeys("ClusterConfiguration.networking.podSubent");
  }

  @Test
  void appliesSupportedKubeletConfigurationFields() throws IOException {
    String file =
        CLUSTER
            +
"""
---
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
cgroupDriver: systemd
staticPodPath: /etc/kubernetes/manifests
evictionPressureTransitionPeriod: 0s
systemReserved: {cpu: 100m}
""";
    FlagsFromKubeadmConfig taken = translate(file, INIT);
    assertThat(taken.flags().getLast().value())
        .contains("cpu: 100m")
        .doesNotContain("systemd", "staticPodPath", "0s");
    assertThat(taken.ignored())
        .contains("KubeletConfiguration.cgroupDriver", "KubeletConfiguration.staticPodPath");

    FlagsFromKubeadmConfig wrong = translate(file.replace("cpu:", "wind:"), INIT);
    assertThat(wrong.flags()).isEqualTo(translate(CLUSTER, INIT).flags());
    assertThat(wrong.refused().get("KubeletConfiguration")).contains("cannot reserve \"wind\"");
  }

  @Test
  void labelsAndTaintsBecomeFlagsOfThisNodeOnly() throws IOException {
    String text =
        """
        apiVersion: kubeadm.k8s.io/v1beta4
        kind: InitConfiguration
        nodeRegistration:
          taints: [{key: gpu, value: "yes", effect: NoSchedule}]
          kubeletExtraArgs: [{name: node-labels, value: disk=ssd}]
        ---
        apiVersion: kubelet.config.k8s.io/v1beta1
        kind: KubeletConfiguration
        maxPods: 250
        registerWithTaints: [{key: spot, effect: NoExecute}]
        authentication: {x509: {clientCAFile: /ca.crt}, anonymous: {enabled: false}}
        """;
    FlagsFromKubeadmConfig translation = translate(text, INIT);
    assertThat(args(translation))
        .contains(
            "--kubelet-arg=node-labels=disk=ssd",
            "--register-with-taints=gpu=yes:NoSchedule",
            "--register-with-taints=spot:NoExecute");
    assertThat(translation.flags().getLast().value())
        .as("the document that other nodes inherit")
        .contains("maxPods: 250")
        .doesNotContain("spot", "gpu", "ssd", "ca.crt");
    assertThat(translation.ignored())
        .containsExactly("KubeletConfiguration.authentication.x509.clientCAFile");
  }

  @Test
  void rejectsInvalidConfigurationWithReason() {
    for (String[] one :
        new String[][] {
          {CLUSTER.replace("v1beta3", "v1beta1"), "has apiVersion kubeadm.k8s.io/v1beta1: use"},
          {CLUSTER + "---\n" + CLUSTER, "two documents of kind ClusterConfiguration"},
          {
            CLUSTER + "---\nkind: KubeletConfiguration\n".repeat(2), "two documents of kind Kubelet"
          },
          {CLUSTER + "networking: {}\n", "key \"networking\" already set in map"},
          {CLUSTER + "\tdns: {}\n", "error converting YAML"},
          {"kind: Pod\n", "unknown kind Pod"},
          {"a: b\n", "a document has no kind"},
          {"- a\n", "is not a mapping"},
          {"", "it has no InitConfiguration, ClusterConfiguration or JoinConfiguration"},
        }) {
      assertThatThrownBy(() -> translate(one[0], INIT))
          .isInstanceOf(IOException.class)
          .hasMessageStartingWith(directory.resolve("file.yaml") + ": ")
          .hasMessageContaining(one[1]);
    }
    assertThatThrownBy(() -> KubeadmFile.read(directory.resolve("none.yaml")))
        .hasMessage("there is no file " + directory.resolve("none.yaml"));
  }

  /** A token is a secret, and must not be logged with the other fields. */
  @Test
  void valuesAreNotPrinted() throws IOException {
    String all =
        translate(INIT_FILE, INIT).flags().stream()
            .map(FlagsFromKubeadmConfig.Flag::toString)
            .collect(Collectors.joining());
    assertThat(all).contains("--token").doesNotContain("abcdef");
  }
}
