package kontiki.node.setup.cli.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import kontiki.node.proxy.network.PodNetworkMode;
import kontiki.node.proxy.network.PodNetworkModeWatcher;
import kontiki.node.setup.bootstrap.join.ControlPlaneFlagStore;
import kontiki.node.setup.cli.join.JoinCommand;
import kontiki.node.setup.cli.kubeadm.ComponentFlagValidator;
import kontiki.node.setup.cli.kubeadm.ConfigurableComponent;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.ComponentArguments;
import kontiki.node.setup.spec.ProcessMode;
import kontiki.node.setup.supervisor.ProcessSpec;
import kontiki.node.setup.supervisor.ProcessTopology;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.memory.MemoryApi;
import kontiki.pki.ca.PkiDirectory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.ParameterException;

class ComponentFlagsTest {
  @TempDir Path directory;

  @Command
  private static final class Up {
    @Mixin ComponentFlags flags = new ComponentFlags();
    @Mixin CloudProviderFlags cloud = new CloudProviderFlags();
  }

  private ClusterSpec cluster() {
    return new ClusterSpec("i", "m", directory, 1, 1, ProcessMode.SEPARATE, Optional.empty());
  }

  private static ClusterSpec choose(ClusterSpec cluster, String... words) {
    return CommandLine.populateCommand(new Up(), words).flags.applyTo(cluster);
  }

  private List<String> command(ClusterSpec cluster, String process) {
    return new ProcessTopology(cluster, PkiDirectory.empty(directory.resolve("pki")))
        .processes().stream()
            .filter(one -> one.name().equals(process))
            .findFirst()
            .orElseThrow()
            .command();
  }

  @ParameterizedTest
  @CsvSource({
    "--apiserver-arg=max-connection-bytes-per-sec=1, is not supported",
    "--apiserver-arg=enable-admission-plugins=PodNodeSelector, is not implemented",
    "--apiserver-arg=event-archive-max-age=5m, must be at least 1h",
    "--apiserver-arg=service-node-port-range=many, --service-node-port-range",
    "--apiserver-arg=request-timeout=soon, --request-timeout",
    "--apiserver-arg=max-requests-inflight=-1, must not be negative",
    "--kubelet-arg=cloud-provider=aws, use --cloud-provider=external",
    "--kubelet-arg=provider-id=a b, must not contain spaces",
    "--controllers-arg=cloud-provider=aws, no in-tree cloud providers",
    "--controllers-arg=controllers=-jobs, not in the list of known controllers"
  })
  void refusesKubernetesFlagBeforeAnythingStarts(String argument, String message) {
    assertThatThrownBy(() -> choose(cluster(), argument)).hasMessageContaining(message);
  }

  @Test
  void flagReplacesDefaultAndPersists() throws IOException {
    choose(
            cluster(),
            "--apiserver-arg=--service-node-port-range=80-32767",
            "--etcd-arg",
            "quota-backend-bytes=4000000000")
        .write(cluster().layout().spec());
    ClusterSpec stored = ClusterSpec.read(cluster().layout().spec()).orElseThrow();
    assertThat(command(stored, "apiserver"))
        .filteredOn(word -> word.contains("node-port-range"))
        .containsExactly("--service-node-port-range=80-32767");
    assertThat(command(stored, "store-m1")).contains("--quota-backend-bytes=4000000000");
    assertThat(stored.outbound()).isFalse();
  }

  @Test
  void sharedAddressEnablesTheGatewayAndReplacesThatOfTheNode() {
    ClusterSpec shared = choose(cluster(), "--gateway-arg=publish-address=lb.example");
    assertThat(command(shared, "kn1/gateway"))
        .filteredOn(word -> word.contains("publish-address"))
        .containsExactly("--publish-address=lb.example");
  }

  @Test
  void schedulerOnAllAddressesAcceptsTokensAndGetsAService() {
    ClusterSpec open = choose(cluster(), "--scheduler-arg=bind-address=0.0.0.0");

    assertThat(command(open, "scheduler"))
        .contains("--authorization-kubeconfig=" + open.layout().kubeconfig("scheduler"))
        .doesNotContain("--bind-address=127.0.0.1");
    assertThat(command(open, "controllers")).isEqualTo(command(cluster(), "controllers"));
    assertThat(command(open, "apiserver"))
        .filteredOn(word -> word.startsWith("--metrics-service"))
        .containsExactly("--metrics-service=kube-scheduler");
    assertThat(choose(open, "--scheduler-arg=bind-address-")).isEqualTo(cluster());
  }

  @Test
  void laterFlagsChangeOrRemoveEarlierOnes() {
    ClusterSpec first =
        choose(
            cluster(), "--kubelet-arg=pod-max-pids=100", "--kubelet-arg=container-log-max-files=3");
    assertThat(choose(first, "--kubelet-arg=pod-max-pids=100")).isEqualTo(first);
    assertThat(choose(first, "--kubelet-arg=pod-max-pids=200").arguments().of("kubelet"))
        .containsExactly("container-log-max-files=3", "pod-max-pids=200");
    assertThat(
            choose(first, "--kubelet-arg=pod-max-pids-", "--kubelet-arg=container-log-max-files-"))
        .isEqualTo(cluster());
  }

  @Test
  void kubeletSettingsChangeOnlyTheKubeletsProcess() {
    PkiDirectory pki = PkiDirectory.empty(directory.resolve("pki"));
    ClusterSpec changed =
        choose(
            cluster(),
            "--kubelet-arg=max-pods=250",
            "--node-labels=disk=ssd",
            "--register-with-taints=gpu:NoSchedule");
    assertThat(command(changed, "kn1/kubelet"))
        .contains(
            "--max-pods=250", "--node-labels=disk=ssd", "--register-with-taints=gpu:NoSchedule");
    List<ProcessSpec> before = new ProcessTopology(cluster(), pki).processes();
    assertThat(new ProcessTopology(changed, pki).processes())
        .filteredOn(after ->
            before.stream()
                .noneMatch(one ->
                    one.command().equals(after.command())
                        && one.environment().equals(after.environment())))
        .extracting(ProcessSpec::name)
        .containsExactly("kn1/kubelet");
  }

  @Test
  void resolvesRelativePathAgainstWorkingDirectory() {
    assertThat(
            ComponentFlagValidator.normalize(
                ConfigurableComponent.APISERVER, "audit-log-path=audit.log"))
        .isEqualTo("audit-log-path=" + Path.of("audit.log").toAbsolutePath());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --apiserver-arg=no-such=1                       | there is no flag --no-such
          --scheduler-arg=bind-address=192.0.2.1          | Kontiki sets --bind-address itself
          --proxy-arg=bind-address=0.0.0.0                | Kontiki sets --bind-address itself
          --apiserver-arg=secure-port=1                   | Kontiki sets --secure-port itself
          --apiserver-arg=oidc-issuer-url=https://a.test  | --oidc-client-id must be specified together
          --apiserver-arg=token-auth-file=/no/such        | there is no file /no/such
          --apiserver-arg=authorization-mode=Open         | is not one of Node, RBAC
          --etcd-arg=no-such=1                            | unknown flag --no-such
          --controllers-arg=concurrent-syncs=many         | is not a whole number
          --scheduler-arg=config=/no/such                 | there is no file
          --kubelet-arg=eviction-hard=memory              | expected NAME<VALUE
          --kubelet-arg=enable-server=false               | --enable-server is not supported
          --node-labels=kubernetes.io/role=a              | may not give itself the label
          --register-with-taints=gpu=true                 | needs one of the effects
          --proxy-arg=@/etc/passwd                        | use NAME=VALUE
          --proxy-arg=ipvs-scheduler=none                 | use one of rr, wrr, lc
          --gateway-arg=http-port=8080                    | Kontiki sets --http-port itself
          --gateway-arg=virtual-ip=a.example              | a.example is not an IP address
          --gateway-arg=virtual-ip=127.0.0.9              | is in no subnet of this host
          --gateway-arg=proxy-protocol-from=lb            | must be an IP address or a CIDR
          --gateway-arg=trusted-proxy=10.0.0.0/8          | add --gateway
          --proxy-arg=cleanup                             | Kontiki sets --cleanup itself
          """)
  void rejectsFlagsThatWouldPreventStartup(String flag, String message) {
    assertThatThrownBy(() -> choose(cluster(), flag))
        .isInstanceOf(ParameterException.class)
        .hasMessageContaining(message);
  }

  @Test
  void rejectsInvalidAuditPolicy() throws IOException {
    Path policy =
        Files.writeString(directory.resolve("audit.yaml"), "kind: Policy\nrules: [{level: All}]\n");
    assertThatThrownBy(() ->
            choose(
                cluster(),
                "--apiserver-arg=audit-policy-file=" + policy,
                "--apiserver-arg=audit-log-path=-"))
        .isInstanceOf(ParameterException.class)
        .hasMessageContaining(policy.toString());
  }

  @Test
  void workerRejectsControlPlaneFlags() {
    ClusterSpec worker =
        new ClusterSpec("i", "m", directory, 0, 1, ProcessMode.SHARED, Optional.empty());
    assertThatThrownBy(() -> choose(worker, "--apiserver-arg=anonymous-auth=false"))
        .hasMessageContaining("not a control plane");
  }

  /** A flag that is added to the topology must be reserved, or be listed here as safe to change. */
  @Test
  void onlyTuningFlagsCanBeOverridden() {
    List<String> replaceable = new ArrayList<>();
    for (ProcessSpec process :
        new ProcessTopology(cluster(), PkiDirectory.empty(directory.resolve("pki"))).processes()) {
      for (ConfigurableComponent role : ConfigurableComponent.values()) {
        process.command().stream()
            .dropWhile(word -> !word.equals(role.commandName()))
            .skip(1)
            .map(ComponentArguments::name)
            .filter(name -> !role.isReserved(name))
            .forEach(replaceable::add);
      }
    }
    assertThat(replaceable)
        .containsOnly(
            "peer-skip-client-san-verification",
            "etcd-compaction-interval",
            "service-account-issuer",
            "service-node-port-range",
            "requestheader-allowed-names",
            "enable-bootstrap-token-auth",
            "node-disk-class",
            "leader-elect-lease-duration",
            "leader-elect-renew-deadline",
            "leader-elect-retry-period",
            "horizontal-pod-autoscaler-sync-period",
            "cluster-dns",
            "host-gateway-ip",
            "datastore-dirs",
            "other-log-dirs",
            "relay-loopback-ports",
            "upstream-dns");
  }

  @Test
  void joiningNodesInheritCloudProviderButNotProviderIdLabelsOrTaints() {
    ClusterSpec cluster =
        CommandLine.populateCommand(new Up(), "--cloud-provider=external", "--provider-id=fake://1")
            .cloud
            .applyTo(choose(cluster(), "--node-labels=a=b", "--register-with-taints=a:NoExecute"));
    assertThat(command(cluster, "controllers")).contains("--cloud-provider=external");
    assertThat(command(cluster, "kn1/kubelet"))
        .contains("--cloud-provider=external", "--provider-id=fake://1");
    try (ApiClient api = new ApiClient(new MemoryApi(InstantSource.system(), new Random(1)))) {
      PodNetworkModeWatcher.write(api, PodNetworkMode.CLOUD);
      ControlPlaneFlagStore.write(api, cluster.arguments());
      List<String> flag = List.of("cloud-provider=external");
      assertThat(ControlPlaneFlagStore.read(api, false).byComponent())
          .isEqualTo(Map.of("kubelet", flag));
      assertThat(ControlPlaneFlagStore.read(api, true).byComponent())
          .isEqualTo(Map.of("kubelet", flag, "controllers", flag));
    }
  }

  @Test
  void joiningHostsInheritHardeningUnlessTheyOptOut() {
    ClusterSpec hardened = choose(cluster(), "--hardened");
    assertThat(choose(hardened)).isEqualTo(hardened);
    assertThat(choose(hardened, "--hardened=false")).isEqualTo(cluster());

    try (ApiClient api = new ApiClient(new MemoryApi(InstantSource.system(), new Random(1)))) {
      PodNetworkModeWatcher.write(api, PodNetworkMode.CLOUD);
      ControlPlaneFlagStore.write(api, hardened.arguments());
      assertThat(ControlPlaneFlagStore.read(api, false)).isEqualTo(hardened.arguments());
      assertThat(ControlPlaneFlagStore.read(api, true)).isEqualTo(hardened.arguments());
      ControlPlaneFlagStore.writeHardened(api, cluster().arguments());
      assertThat(ControlPlaneFlagStore.read(api, true)).isEqualTo(cluster().arguments());
    }
  }

  @Test
  void hardenedDoesNotTakeTheAddressOfJoinAsItsValue() {
    var parsed = new CommandLine(new JoinCommand()).parseArgs("--hardened", "192.0.2.1:6443");
    assertThat(parsed.matchedPositional(0).stringValues()).containsExactly("192.0.2.1:6443");
  }
}
