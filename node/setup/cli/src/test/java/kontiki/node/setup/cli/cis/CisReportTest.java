package kontiki.node.setup.cli.cis;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import kontiki.base.files.DurableFiles;
import kontiki.node.kubelet.settings.KubeletConfigFlags;
import kontiki.node.setup.cli.cis.ComponentState.Responses;
import kontiki.node.setup.cli.cis.ComponentState.Running;
import kontiki.node.setup.cli.cis.Finding.Result;
import kontiki.node.setup.cli.kubeadm.ConfigurableComponent;
import kontiki.node.setup.cli.options.ComponentFlags;
import kontiki.node.setup.spec.CertificatePlanner;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.HardeningProfile;
import kontiki.node.setup.spec.KubeconfigGenerator;
import kontiki.node.setup.spec.KubeletConfigDirectory;
import kontiki.node.setup.spec.NetworkSpec;
import kontiki.node.setup.spec.ProcessMode;
import kontiki.node.setup.spec.SecretEncryptionKeys;
import kontiki.node.setup.supervisor.ProcessSpec;
import kontiki.node.setup.supervisor.ProcessTopology;
import kontiki.node.setup.supervisor.SupervisedComponent;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.options.AuthenticationOptions;
import kontiki.pki.ca.PkiDirectory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * Evaluates the checks on a real data directory, and the command lines that the supervisor runs.
 */
class CisReportTest {
  private static final String POD_SECURITY =
      "5.2.1 5.2.2 5.2.3 5.2.4 5.2.5 5.2.6 5.2.7 5.2.8 5.2.9 5.2.10 5.2.11 5.2.12";

  @TempDir static Path template;
  @TempDir Path directory;

  private final Map<String, String> environment = new HashMap<>();
  private final JsonArray namespaces = new JsonArray();
  private UnaryOperator<List<String>> commandLine = UnaryOperator.identity();
  private Instant started = Instant.MAX;
  private ClusterSpec spec;
  private String owner;

  @Command
  private static final class Up {
    @Mixin ComponentFlags flags = new ComponentFlags();
  }

  private static ClusterSpec cluster(Path root) {
    return new ClusterSpec("i", "m", root, 1, 2, ProcessMode.SHARED, Optional.empty());
  }

  @BeforeAll
  static void createCertificates() throws IOException {
    CertificatePlanner.issue(cluster(template), InstantSource.system());
    SecretEncryptionKeys.ensure(cluster(template));
  }

  @BeforeEach
  void createHardenedCluster() throws IOException {
    try (var files = Files.walk(template)) {
      for (Path file : files.skip(1).toList()) {
        Files.copy(file, directory.resolve(template.relativize(file)));
      }
    }
    owner =
        Files.getAttribute(directory, "unix:uid") + ":" + Files.getAttribute(directory, "unix:gid");
    spec = cluster(directory);
    up("--hardened");
    new KubeconfigGenerator(PkiDirectory.open(spec.layout().pki()), spec.network()).write(spec);
    // The components create these.
    Files.createDirectories(spec.layout().store("m1"));
    chmod("store/m1", "rwx------");
    write("nodes/kn1/cni/10-kontiki.conflist", "{}");
    write("nodes/kn2/cni/10-kontiki.conflist", "{}");
  }

  private void up(String... flags) throws IOException {
    CommandLine.populateCommand(new Up(), flags).flags.applyTo(spec).write(spec.layout().spec());
    chmod("cluster.json", "rw-r--r--");
    spec = ClusterSpec.read(spec.layout().spec()).orElseThrow();
    new HardeningProfile(spec).prepare();
  }

  private Path write(String name, String text) throws IOException {
    Path file = directory.resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, text);
    return Files.setPosixFilePermissions(file, DurableFiles.OWNER_ONLY);
  }

  private void chmod(String name, String mode) throws IOException {
    Files.setPosixFilePermissions(directory.resolve(name), PosixFilePermissions.fromString(mode));
  }

  private CisReport report() throws IOException {
    List<ComponentState> components = new ArrayList<>();
    for (ProcessSpec process :
        new ProcessTopology(spec, PkiDirectory.open(spec.layout().pki())).processes()) {
      for (SupervisedComponent component : process.components()) {
        String command = component.name().replace("store-m1", "etcd").replaceFirst(".*/", "");
        for (ConfigurableComponent kind : ConfigurableComponent.values()) {
          if (kind.commandName().equals(command)) {
            components.add(running(kind, component.name(), process));
          }
        }
      }
    }
    return CisReport.of(components, new FileRules(spec.layout(), owner), spec.slot());
  }

  /** Derives the responses from the settings. HardeningTest has those of real servers. */
  private Running running(ConfigurableComponent kind, String name, ProcessSpec process)
      throws IOException {
    var command =
        ComponentInspector.parse(
            kind,
            commandLine.apply(process.command()),
            variable -> Optional.ofNullable(environment.get(variable)));
    Running parsed = new Running(kind, name, command, started, Responses.NONE);
    Responses responses = Responses.NONE;
    if (kind == ConfigurableComponent.KUBELET) {
      KubeletConfigFlags flags = parsed.options(KubeletConfigFlags.class);
      responses = new Responses(401, flags.read(flags.loadFiles()).configz());
    } else if (kind == ConfigurableComponent.APISERVER) {
      var access = parsed.options(AuthenticationOptions.class).settings().anonymous();
      int status = access.enabled() && access.paths().isEmpty() ? 200 : 401;
      responses = new Responses(status, JsonObject.of("items", namespaces));
    }
    return new Running(kind, name, command, started, responses);
  }

  private static String ids(CisReport report, Result result) {
    return String.join(
        " ",
        report.rows().stream()
            .filter(row -> row.finding().result() == result)
            .map(row -> row.check().id())
            .toList());
  }

  private Finding finding(String id) throws IOException {
    return report().rows().stream()
        .filter(row -> row.check().id().equals(id))
        .findFirst()
        .orElseThrow()
        .finding();
  }

  private void assertFails(String expected) throws IOException {
    CisReport report = report();
    assertThat(ids(report, Result.FAIL))
        .as(() -> String.join("\n", report.lines()))
        .isEqualTo(expected.replace("POD_SECURITY", POD_SECURITY));
    assertThat(report.toJson().objects("checks"))
        .filteredOn(check -> check.string("result").equals("fail"))
        .allSatisfy(check -> assertThat(check.string("fix")).endsWith(".").doesNotContain("{"));
  }

  @Test
  void hardenedClusterFailsNoCheck() throws IOException {
    assertFails("");
    CisReport report = report();
    assertThat(report.rows())
        .extracting(row -> row.check().id())
        .hasSize(131)
        .doesNotHaveDuplicates();
    assertThat(ids(report, Result.EXCEPTION))
        .isEqualTo(
            "1.1.1 1.1.3 1.1.5 1.1.7 1.1.12 1.2.9 1.3.6 4.1.1 4.2.5 4.2.6 4.2.7 4.2.8 4.2.10 4.2.11"
                + " 4.3.1 5.2.6 5.2.7 5.2.8 5.2.9");
    assertThat(report.rows())
        .allSatisfy(row -> assertThat(row.finding().detail()).hasSizeGreaterThan(2));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --hardened=false | 1.2.1 1.2.3 1.2.11 1.2.16 1.2.17 1.2.18 1.2.19 1.2.30 1.3.3 3.2.1 3.2.2 4.2.13 4.2.14 POD_SECURITY 5.6.2
          --apiserver-arg=anonymous-auth=true                              | 1.2.1
          --apiserver-arg=anonymous-auth-paths=/healthz,/api               | 1.2.1
          --apiserver-arg=disable-admission-plugins=DenyServiceExternalIPs | 1.2.3
          --apiserver-arg=authorization-mode=Node,RBAC,AlwaysAllow         | 1.2.6
          --apiserver-arg=authorization-mode=RBAC                          | 1.2.7
          --apiserver-arg=authorization-mode=Node                          | 1.2.8
          --apiserver-arg=enable-admission-plugins=AlwaysAdmit             | 1.2.10
          --apiserver-arg=disable-admission-plugins=AlwaysPullImages       | 1.2.11
          --apiserver-arg=disable-admission-plugins=ServiceAccount         | 1.2.12
          --apiserver-arg=disable-admission-plugins=NamespaceLifecycle     | 1.2.13
          --apiserver-arg=disable-admission-plugins=NodeRestriction        | 1.2.14
          --apiserver-arg=admission-control=PodSecurity,ServiceAccount     | 1.2.3 1.2.11 1.2.13 1.2.14
          --apiserver-arg=audit-log-maxage=29                              | 1.2.17
          --apiserver-arg=audit-log-maxbackup=0                            | 1.2.18
          --apiserver-arg=audit-log-maxsize=99                             | 1.2.19
          --apiserver-arg=request-timeout=0s                               | 1.2.20
          --apiserver-arg=service-account-extend-token-expiration          | 1.2.30
          --apiserver-arg=disable-admission-plugins=PodSecurity            | POD_SECURITY
          --apiserver-arg=admission-control-config-file=                   | POD_SECURITY
          --controllers-arg=terminated-pod-gc-threshold=0                  | 1.3.1
          --controllers-arg=use-service-account-credentials=false          | 1.3.3
          --controllers-arg=bind-address=0.0.0.0                           | 1.3.7
          --scheduler-arg=bind-address=0.0.0.0                             | 1.4.2
          --kubelet-arg=pod-max-pids=-1                                    | 4.2.13
          --kubelet-arg=seccomp-default=false                              | 4.2.14 5.6.2
          --apiserver-arg=anonymous-auth=false                             | ''
          """)
  void undoingASettingFailsItsChecks(String flag, String failures) throws IOException {
    up(flag);
    assertFails(failures);
  }

  @ParameterizedTest
  @CsvSource({
    "--kubelet-client-key, 1.2.4",
    "--kubelet-certificate-authority, 1.2.5",
    "--service-account-key-file, 1.2.22",
    "--etcd-certfile, 1.2.23",
    "--etcd-cafile, 1.2.26",
    "--encryption-provider-config, 1.2.27 1.2.28",
    "--audit-, 1.2.16 1.2.17 1.2.18 1.2.19 3.2.1 3.2.2",
    "--service-account-private-key-file, 1.3.4",
    "--root-ca-file, 1.3.5",
    "--key-file, 2.1",
    "--client-cert-auth, 2.2",
    "--peer-key-file, 2.4",
    "--peer-client-cert-auth, 2.5"
  })
  void processWithoutAFlagFailsDespiteTheSpec(String prefix, String failures) throws IOException {
    commandLine = words -> words.stream().filter(word -> !word.startsWith(prefix)).toList();
    assertFails(failures);
  }

  @ParameterizedTest
  @CsvSource({
    "cluster.json, rw-rw-r--, 1.1.1 1.1.3 1.1.5 1.1.7 4.1.1",
    "nodes/kn2/cni/10-kontiki.conflist, rw-r--r--, 1.1.9",
    "store/m1, rwxr-x---, 1.1.11",
    "admin.kubeconfig, rw-r-----, 1.1.13",
    "kubeconfig/scheduler.kubeconfig, rw----r--, 1.1.15",
    "kubeconfig/controllers.kubeconfig, rwx------, 1.1.17",
    "pki/apiserver-node/ca.crt, rw-rw-r--, 1.1.20 4.1.7",
    "pki/apiserver/ca.key, rw-r--r--, 1.1.21",
    "pki/encryption.yaml, rw-r--r--, 1.1.21",
    "kubeconfig/kn1-proxy.kubeconfig, rw-r--r--, 4.1.3",
    "kubeconfig/kn2-kubelet.kubeconfig, rw-r--r--, 4.1.5",
    "node-settings/kn1/hardened-defaults.yaml, rw-r--r--, 4.1.9"
  })
  void looserModeFailsItsChecks(String file, String mode, String failures) throws IOException {
    chmod(file, mode);
    assertFails(failures);
    assertThat(finding(failures.split(" ", -1)[0]).fix()).contains("chmod", file);
  }

  @Test
  void anotherOwnerFailsEveryOwnershipCheck() throws IOException {
    owner += "1";
    assertFails(
        "1.1.2 1.1.4 1.1.6 1.1.8 1.1.10 1.1.12 1.1.14 1.1.16 1.1.18 1.1.19 4.1.2 4.1.4 4.1.6 4.1.8"
            + " 4.1.10");
  }

  @ParameterizedTest
  @CsvSource({
    "admin.kubeconfig, 1.1.13 1.1.14",
    "nodes/kn1/cni/10-kontiki.conflist, 1.1.9 1.1.10",
    "hardening/admission.yaml, POD_SECURITY",
    "hardening/audit-policy.yaml, 1.2.17 1.2.18 1.2.19 3.2.2"
  })
  void missingFileFails(String file, String failures) throws IOException {
    Files.delete(directory.resolve(file));
    assertFails(failures);
  }

  @Test
  void policiesThatChangedAfterTheStartFail() throws IOException {
    started = Instant.EPOCH;
    assertFails("3.2.2 POD_SECURITY");
  }

  @Test
  void preparingAgainKeepsUnchangedPolicies() throws IOException {
    Path policy = directory.resolve("hardening/admission.yaml");
    Object inode = Files.getAttribute(policy, "unix:ino");
    up();
    assertThat(Files.getAttribute(policy, "unix:ino")).isEqualTo(inode);
  }

  @ParameterizedTest
  @CsvSource({"None, is not logged", "Request, 'create secrets'' is logged with its body'"})
  void auditPolicyMustLogSecretsWithoutBodies(String level, String problem) throws IOException {
    write(
        "hardening/audit-policy.yaml",
        "{apiVersion: audit.k8s.io/v1, kind: Policy, rules: [{level: " + level + "}]}");
    assertFails("3.2.2");
    assertThat(finding("3.2.2").detail()).contains(problem);
  }

  @Test
  void filesAndVariablesOfTheUserTakeEffect() throws IOException {
    write(
        "node-settings/kn2/kubelet.conf.d/mine.conf",
        KubeletConfigDirectory.document(JsonObject.of("podPidsLimit", -1)));
    SecretEncryptionKeys.NONE.write(SecretEncryptionKeys.path(spec.layout().pki()));
    write("pki/store-client/ca.crt", Files.readString(directory.resolve("pki/apiserver/ca.crt")));
    environment.putAll(Map.of("ETCD_AUTO_TLS", "true", "ETCD_PEER_AUTO_TLS", "true"));
    up("--apiserver-arg=token-auth-file=" + write("tokens", "token,user,1\n"));
    assertFails("1.2.2 1.2.28 2.3 2.6 2.7 4.2.13");
    assertThat(finding("4.2.13").detail()).startsWith("kn2/kubelet: ");
  }

  @Test
  void privilegedNamespaceNeedsAReview() throws IOException {
    for (String name : List.of("kube-system", "storage")) {
      JsonObject labels = JsonObject.of("pod-security.kubernetes.io/enforce", "privileged");
      namespaces.append(JsonObject.of("metadata", JsonObject.of("name", name, "labels", labels)));
    }
    assertThat(finding("5.2.2"))
        .isEqualTo(new Finding(Result.MANUAL, "Review these exemptions: namespace storage"));
  }

  @Test
  void hostsThatOthersJoinKeepDiscoveryOpenAlsoWithOidc() throws IOException {
    spec =
        spec.withNetwork(
            new NetworkSpec(
                "kn1",
                "192.0.2.1",
                "192.0.2.1:6443",
                List.of(),
                "10.244.0.0/16",
                "10.96.0.0/16",
                "cluster.local"));
    up("--apiserver-arg=oidc-issuer-url=https://a.test", "--apiserver-arg=oidc-client-id=a");
    assertThat(finding("1.2.1").result()).isEqualTo(Result.EXCEPTION);
    assertThat(finding("1.2.1").detail()).contains("/readyz", "cluster-info");
  }

  @Test
  void stoppedClusterPassesNothing() throws IOException {
    CisReport report =
        CisReport.of(
            new ComponentInspector(spec).inspect(),
            new FileRules(spec.layout(), owner),
            spec.slot());
    assertThat(report.count(Result.FAIL)).isEqualTo(131 - report().count(Result.MANUAL));
    assertThat(report.lines()).anyMatch(line -> line.contains("the supervisor is not running"));
  }
}
