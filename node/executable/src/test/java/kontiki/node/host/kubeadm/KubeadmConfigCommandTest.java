package kontiki.node.host.kubeadm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import kontiki.node.host.Main;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests configuration files and phases, as far as possible without changing the host. */
class KubeadmConfigCommandTest {
  private final StringWriter out = new StringWriter();

  @TempDir Path directory;

  private int run(String... arguments) {
    out.getBuffer().setLength(0);
    PrintWriter both = new PrintWriter(out, true);
    return Main.run(both, both, arguments);
  }

  private Path file(String text) throws IOException {
    return Files.writeString(directory.resolve("file.yaml"), text);
  }

  @Test
  void printedConfigurationIsValid() throws IOException {
    for (String command : new String[] {"init", "join"}) {
      assertThat(run("config", "print", command + "-defaults")).isZero();
      Path file = file(out.toString());
      assertThat(run("config", "validate", "--config", file.toString())).isZero();
      assertThat(out.toString()).isEqualTo(file + ": valid for './kontiki " + command + "'\n");
    }
    assertThat(run("config", "print", "reset-defaults")).isEqualTo(2);
  }

  @Test
  void rejectsInvalidFileWithReason() throws IOException {
    Path file =
        file(
            """
            apiVersion: kubeadm.k8s.io/v1beta4
            kind: InitConfiguration
            bootstrapTokens: [{ttl: soon}]
            """);
    assertThat(run("config", "validate", "--config", file.toString())).isEqualTo(1);
    assertThat(out.toString()).startsWith("error: " + file + ": ").contains("--token-ttl", "soon");
    file("apiVersion: kubeadm.k8s.io/v1beta4\nkind: InitConfiguration\nnodeName: a\n");
    assertThat(run("config", "validate", "--config", file.toString())).isEqualTo(1);
    assertThat(out.toString())
        .contains("InitConfiguration.nodeName cannot be enforced: the field is unknown");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          Cluster | apiServer: {extraArgs: {enable-admission-plugins: "AlwaysPullImages,EventRateLimit"}} | apiServer.extraArgs.enable-admission-plugins.EventRateLimit
          Cluster | apiServer: {extraArgs: {encryption-provider-config: /kms.yaml}} | apiServer.extraArgs.encryption-provider-config
          Cluster | apiServer: {extraArgs: {authorization-policy-file: /abac}} | apiServer.extraArgs.authorization-policy-file
          Cluster | apiServer: {extraArgs: {bind-address: 127.0.0.1}} | apiServer.extraArgs.bind-address
          Cluster | apiServer: {extraArgs: {anonymus-auth: false}} | apiServer.extraArgs.anonymus-auth
          Cluster | apiServer: {extraArgs: [anonymous-auth=false]} | apiServer.extraArgs
          Cluster | apiServer: {extraArgs: [{name: anonymous-auth, vaule: false}]} | apiServer.extraArgs[].vaule
          Cluster | apiServer: {extraEnvs: [{name: GODEBUG, value: fips140=on}]} | apiServer.extraEnvs
          Cluster | apiServer: {anonymousAuth: false} | apiServer.anonymousAuth
          Cluster | etcd: {external: {endpoints: ["https://127.0.0.1:1"], caFile: /ca}} | etcd.external
          Cluster | etcd: {local: {extraArg: {tls-min-version: TLS1.3}}} | etcd.local.extraArg.tls-min-version
          Cluster | etcd: {local: {extraArgs: {tls-min-versoin: TLS1.3}}} | etcd.local.extraArgs.tls-min-versoin
          Cluster | encryptionAlgorithm: RSA-4096 | encryptionAlgorithm
          Cluster | caCertificateValidityPeriod: 8760h | caCertificateValidityPeriod
          Init | bootstrapTokens: [{usages: [signing]}] | bootstrapTokens[0].usages
          Init | bootstrapTokens: [{expires: "2030-01-01T00:00:00Z"}] | bootstrapTokens[0].expires
          Init | patches: {directory: /patches} | patches.directory
          Join | nodeRegistration: {kubeletExtraArgs: {address: 127.0.0.1}} | nodeRegistration.kubeletExtraArgs.address
          Kubelet | enableServer: false | enableServer
          KubeProxy | iptables: {localhostNodePorts: false} | iptables.localhostNodePorts
          KubeProxy | nodePortAddresses: [10.0.0.0/8] | nodePortAddresses
          """)
  void refusesPossibleRestrictionUnlessSkipped(String kind, String fields, String field)
      throws IOException {
    String head = "apiVersion: kubeadm.k8s.io/v1beta4\nkind: %sConfiguration\n";
    String first = kind.startsWith("Kube") ? head.formatted("Cluster") + "---\n" : "";
    String config = "--config=" + file(first + head.formatted(kind) + fields);
    String skip = "--skip-setting=" + kind + "Configuration." + field;
    // The unknown phase keeps the command from changing this host if it accepts the file.
    String command = kind.equals("Join") ? "join" : "init";
    assertThat(run(command, config, "--dry-run", "--skip-phases=none")).isOne();
    assertThat(out.toString()).contains(skip);
    assertThat(run("config", "validate", config, "--skip-setting=other")).isOne();
    assertThat(out.toString()).endsWith(skip + "\n");
    assertThat(run("config", "validate", config, skip)).as("%s", out).isZero();
    assertThat(out.toString()).contains(field + " is not enforced");
  }

  /** The output of 'kubeadm config print join-defaults', which skips CA verification. */
  @Test
  void reportsMissingFields() throws IOException {
    Path file =
        file(
            """
            apiVersion: kubeadm.k8s.io/v1beta4
            kind: JoinConfiguration
            discovery:
              bootstrapToken:
                apiServerEndpoint: kube-apiserver:6443
                token: abcdef.0123456789abcdef
                unsafeSkipCAVerification: true
            """);
    assertThat(run("config", "validate", "--config", file.toString())).isZero();
    assertThat(out.toString())
        .contains("unsafeSkipCAVerification")
        .endsWith(": valid for './kontiki join --discovery-token-ca-cert-hash'\n");
  }

  /** Flags from the file and the command line are merged, and the command line wins. */
  @Test
  void commandReadsConfigFile() throws IOException {
    Path file =
        file(
            """
            apiVersion: kubeadm.k8s.io/v1beta4
            kind: ClusterConfiguration
            controlPlaneEndpoint: "no endpoint"
            kubernetesVersion: v1.33.0
            """);
    assertThat(run("init", "--config", file.toString())).isEqualTo(2);
    assertThat(out.toString())
        .contains(
            "warning: "
                + file
                + ": ignoring unsupported fields:"
                + " ClusterConfiguration.kubernetesVersion\n")
        .contains("--control-plane-endpoint no endpoint is not HOST:PORT");
    Files.writeString(file, "etcd: {external: {caFile: /ca}}", StandardOpenOption.APPEND);
    run(
        "init",
        "--control-plane-endpoint",
        "neither this",
        "--config=" + file,
        "--skip-setting=ClusterConfiguration.etcd.external");
    assertThat(out.toString()).contains("--control-plane-endpoint neither this is not HOST:PORT");
  }

  @Test
  void listsAndValidatesPhasesBeforeRunning() {
    assertThat(run("init", "phase", "--help")).isZero();
    assertThat(out.toString())
        .containsSubsequence(
            "preflight",
            "certs",
            "kubeconfig",
            "control-plane",
            "upload-config",
            "upload-certs",
            "mark-control-plane",
            "bootstrap-token",
            "show-join-command");
    assertThat(run("init", "--skip-phases", "certs")).isEqualTo(2);
    assertThat(out.toString()).contains("--skip-phases certs: the phase is required");
    assertThat(run("init", "--skip-phases", "preflight,nonsense")).isEqualTo(2);
    assertThat(out.toString())
        .contains(
            "--skip-phases nonsense: there is no such phase; these can be skipped: preflight");
    assertThat(run("join", "--skip-phases", "kubelet-start")).isEqualTo(2);
    assertThat(out.toString()).contains("--skip-phases kubelet-start: the phase is required");
  }

  @Test
  void joinResetAndUpgradeHavePhases() {
    assertThat(run("join", "phase", "--help")).isZero();
    assertThat(out.toString())
        .containsSubsequence("preflight", "certs", "kubelet-start", "service");
    assertThat(run("reset", "phase")).isZero();
    assertThat(out.toString()).containsSubsequence("remove-etcd-member", "service", "cleanup-node");
    String here = "--data-dir=" + directory;
    assertThat(run("upgrade", "node", "phase", "certs", here)).isEqualTo(2);
    assertThat(out.toString())
        .contains("unknown phase certs; the phases are: control-plane, kubelet");
    assertThat(run("upgrade", "apply", here, "phase", "kubelet")).isOne();
    assertThat(out.toString()).contains("there is no cluster in " + directory);
    assertThat(run("reset", "--skip-phases", "certs", here)).isEqualTo(2);
    assertThat(out.toString()).contains("no such phase; these can be skipped: remove-etcd-member");
    assertThat(run("join", "phase", "certs", "--control-plane", here)).isEqualTo(2);
    assertThat(out.toString()).contains("run all phases of 'join'");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          Cluster | networking: {podSubnet: 10.244.0.0/33} | 10.244.0.0/33
          Cluster | networking: {serviceSubnet: 10.96.0.0} | 10.96.0.0
          Cluster | controlPlaneEndpoint: https://a.example:6443 | HOST:PORT
          Cluster | apiServer: {certSAN: [a.example]} | check the spelling
          Cluster | apiServer: {certSANs: [<name>]} | DNS name
          Init | localAPIEndpoint: {advertiseAddress: <your-ip>} | IP address
          Init | localAPIEndpoint: {bindPort: 70000} | not a port
          Init | bootstrapTokens: [{token: short}] | token
          Init | nodeRegistration: {name: My_Host} | My_Host
          Join | nodeRegistration: {taints: [{key: gpu}]} | needs one of the effects
          Join | discovery: {bootstrapToken: {caCertHashes: [abc]}} | sha256
          """)
  void rejectsInvalidValues(String kind, String fields, String message) throws IOException {
    Path file =
        file("apiVersion: kubeadm.k8s.io/v1beta4\nkind: " + kind + "Configuration\n" + fields);
    assertThat(run("config", "validate", "--config", file.toString())).isOne();
    assertThat(out.toString()).startsWith("error: ").contains(message);
  }
}
