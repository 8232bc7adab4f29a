package kontiki.node.setup.maintenance.backup.restore;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import kontiki.base.cli.DataLoss;
import kontiki.node.setup.bootstrap.controlplane.ControlPlaneCertBundle;
import kontiki.node.setup.bootstrap.controlplane.EncryptionKeySync;
import kontiki.node.setup.bootstrap.controlplane.EtcdMembership;
import kontiki.node.setup.bootstrap.join.VersionSkew;
import kontiki.node.setup.bootstrap.start.HostLock;
import kontiki.node.setup.maintenance.backup.ClusterApi;
import kontiki.node.setup.maintenance.backup.ClusterBackup;
import kontiki.node.setup.maintenance.backup.HttpClusterApi;
import kontiki.node.setup.maintenance.backup.ReplacedState;
import kontiki.node.setup.spec.CertificatePlanner;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.node.setup.spec.ClusterNetworkDefaults;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.ComponentArguments;
import kontiki.node.setup.spec.EtcdJoinState;
import kontiki.node.setup.spec.KubeconfigGenerator;
import kontiki.node.setup.spec.NetworkSpec;
import kontiki.node.setup.spec.ProgramName;
import kontiki.node.setup.spec.ProgressMarker;
import kontiki.node.setup.spec.SavedApiServerAddresses;
import kontiki.node.setup.spec.SecretEncryptionKeys;
import kontiki.node.setup.supervisor.ClusterLocator;
import kontiki.node.setup.supervisor.JvmRole;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.pki.ca.PkiDirectory;
import org.jspecify.annotations.Nullable;

/**
 * Restores one node of a running multi-node cluster, on an empty host or in place. It keeps the
 * volumes that the host has. A control plane whose member is lost, or is from before a restore of
 * the cluster, rejoins with an empty one. Running it again resumes. Used once.
 */
public final class NodeRestorer {
  private static final Duration KUBELET_TIMEOUT = Duration.ofMinutes(1);

  private final RestoreTarget target;
  private final HostCommands command;
  private final ClusterDataDirLayout layout;
  private final Flags flags;
  private final List<String> failures = new ArrayList<>();

  /**
   * The flags of {@code backup restore --node}.
   *
   * @param address this host's address; null for the default
   * @param server an API server; null for those that the host knows, or else that in the backup
   */
  public record Flags(
      String node, @Nullable String address, @Nullable String server, boolean joins, boolean yes) {}

  public NodeRestorer(RestoreTarget target, Flags flags) {
    this.target = target;
    this.command = target.command();
    this.layout = target.layout();
    this.flags = flags;
  }

  /** Returns what could not be restored. The rest is running. */
  public List<String> failures() {
    return failures;
  }

  /**
   * Restores the node, and returns when it runs.
   *
   * @param backup may be empty on a control plane, which needs it only for missing volumes
   */
  public void restore(Optional<BackupSource> backup) throws IOException, InterruptedException {
    Optional<BackupSource.Whole> whole =
        backup.filter(BackupSource.Whole.class::isInstance).map(BackupSource.Whole.class::cast);
    Optional<ClusterSpec> joined =
        target.existing().filter(one -> one.hasControlPlane() || ClusterLocator.hasJoined(one));
    checkFlags(joined, backup, whole);
    Optional<ClusterBackup.Content> content =
        backup.isEmpty() ? Optional.empty() : Optional.of(target.extract(backup.get()));
    HostData data = new HostData(target, whole, List.of(flags.node()));
    Optional<ClusterSpec> saved = data.extractFiles();
    if (content.isPresent()) {
      if (!content.get().spec().network().isHostNode()) {
        throw new IOException("all nodes of this backup are on one host: omit --node");
      }
      target.requireSameCluster(backup.orElseThrow(), content.get(), saved.stream().toList());
    }
    if (joined.isEmpty()) {
      restoreOnEmptyHost(whole.orElseThrow(), content.orElseThrow(), saved, data);
    } else if (flags.joins()) {
      restoreInPlace(joined.get(), content, data);
    } else {
      var _ = data.plan(Optional.empty());
      if (data.needsStoppedKubelet()) {
        command.stop(joined.get());
      }
      data.restore();
      command
          .out()
          .printf("The files are restored. '%s up' starts a stopped node.%n", ProgramName.NAME);
    }
    failures.addAll(data.failures());
  }

  private void checkFlags(
      Optional<ClusterSpec> joined,
      Optional<BackupSource> backup,
      Optional<BackupSource.Whole> whole)
      throws IOException {
    if (backup.isEmpty() && joined.filter(ClusterSpec::hasControlPlane).isEmpty()) {
      throw new IOException("only a control plane can rejoin without a backup: name the SOURCE");
    }
    if (joined.isEmpty()) {
      if (whole.filter(one -> one.manifest().nodes().contains(flags.node())).isEmpty()) {
        throw new IOException(
            "backup %s has nothing of a node named %s"
                .formatted(backup.orElseThrow().id(), flags.node()));
      }
      return;
    }
    NetworkSpec network = joined.get().network();
    if (!network.isHostNode()) {
      throw new IOException("all nodes of this cluster are on this host: omit --node");
    } else if (!network.node().equals(flags.node())) {
      throw new IOException(
          "this host is node %s, so nothing was changed: run this on the host of %s, or on an empty one"
              .formatted(network.node(), flags.node()));
    } else if (flags.address() != null && !flags.address().equals(network.address())) {
      throw new IOException(
          "this node has the address %s, and keeps it: omit --apiserver-advertise-address"
              .formatted(network.address()));
    }
  }

  private void restoreOnEmptyHost(
      BackupSource.Whole backup,
      ClusterBackup.Content content,
      Optional<ClusterSpec> saved,
      HostData data)
      throws IOException, InterruptedException {
    var _ = data.plan(Optional.empty());
    if (Files.exists(target.datastore()) || target.marker().unfinished().isPresent()) {
      // The host was a control plane, and has lost its spec.
      Optional<ReplacedState> replaced = target.planReplacement();
      if (replaced.isPresent()) {
        confirm(replaced.get());
      }
      target.clearDatastore(backup.id(), replaced);
    } else {
      target.marker().begin(new RestoreMarker.Unfinished(backup.id(), ""));
    }
    data.restore();
    target.marker().finish();
    boolean wasControlPlane = saved.filter(ClusterSpec::hasControlPlane).isPresent();
    if (wasControlPlane || !flags.joins()) {
      command
          .out()
          .printf(
              "The files are restored. Now run '%s join%s --node-name %s', and then this command"
                  + " again.%n",
              ProgramName.NAME, wasControlPlane ? " --control-plane" : "", flags.node());
      return;
    }
    Path admin = adminKubeconfig(content, flags.server());
    List<String> arguments = new ArrayList<>(tokenArguments(admin));
    saved.ifPresent(spec -> arguments.addAll(savedFlags(spec)));
    if (flags.address() != null) {
      arguments.add("--apiserver-advertise-address=" + flags.address());
    }
    join(arguments);
    data.loadImages();
    try (ApiClient client = ApiClient.connect(KubeConfig.load(admin))) {
      reconcile(client);
    }
  }

  private void restoreInPlace(
      ClusterSpec host, Optional<ClusterBackup.Content> content, HostData data)
      throws IOException, InterruptedException {
    String server = findServer(host, content);
    try (ApiClient client = ApiClient.connect(admin(host, content, server))) {
      ClusterApi api = new HttpClusterApi(client);
      var _ = data.plan(Optional.of(api.list(ClusterApi.PVS)));
      // The lock is released before 'join', which takes it.
      try (HostLock _ = HostLock.await(command::step)) {
        if (host.hasControlPlane() && needsNewMember(host, server)) {
          replaceMember(host, server, client);
        } else if (data.needsStoppedKubelet()
            || !SavedApiServerAddresses.read(host).contains(server)
            // A kubelet registers its Node only when it starts.
            || api.find(ClusterApi.NODES, flags.node()).isEmpty()) {
          command.stop(host);
          SavedApiServerAddresses.write(layout, List.of(server));
        }
        data.restore();
      }
      join(List.of());
      data.loadImages();
      reconcile(client);
    }
    command.out().printf("Node %s is restored.%n", flags.node());
  }

  /** Returns an API server that has a quorum. A control plane tries its own last. */
  private String findServer(ClusterSpec host, Optional<ClusterBackup.Content> content)
      throws IOException {
    List<String> servers =
        flags.server() != null
            ? List.of(flags.server())
            : SavedApiServerAddresses.read(host).reversed();
    List<String> errors = new ArrayList<>();
    for (String server : servers) {
      try (ApiClient client = ApiClient.connect(admin(host, content, server))) {
        var _ = client.send(ApiRequest.get("/readyz").withTimeout(Duration.ofSeconds(10)));
        return server;
      } catch (ApiException notReady) {
        errors.add(
            server + ": " + String.valueOf(notReady.getMessage()).lines().findFirst().orElse(""));
      }
    }
    throw new IOException(
        "no API server is ready (%s), so nothing was changed: restore the cluster first, or use --server or --no-join"
            .formatted(String.join("; ", errors)));
  }

  private KubeConfig admin(ClusterSpec host, Optional<ClusterBackup.Content> content, String server)
      throws IOException {
    KubeConfig admin =
        host.hasControlPlane()
            ? new KubeconfigGenerator(PkiDirectory.open(layout.pki()), host.network()).admin()
            : KubeConfig.load(adminKubeconfig(content.orElseThrow(), server));
    return admin.withServers(List.of("https://" + server));
  }

  /** Returns whether this host's member does not run, or belongs to another etcd cluster. */
  private boolean needsNewMember(ClusterSpec host, String server) throws IOException {
    String address = SavedApiServerAddresses.host(server);
    if (address.equals(host.network().address())) {
      return false;
    }
    OptionalLong running =
        EtcdMembership.clusterId(
            EtcdMembership.clientUrl(address), PkiDirectory.open(layout.pki()));
    if (running.isEmpty()) {
      throw new IOException(
          "the datastore member at %s does not respond, so nothing was changed: name a control plane itself with --server"
              .formatted(address));
    }
    return target.marker().unfinished().isPresent()
        || !running.equals(command.clusterId(layout.store(ClusterNetworkDefaults.memberName(1))))
        || !isMemberHealthy(host);
  }

  private boolean isMemberHealthy(ClusterSpec host) {
    String url = EtcdMembership.clientUrl(host.network().address());
    return EtcdMembership.clusterId(url, PkiDirectory.open(layout.pki())).isPresent();
  }

  /**
   * Leaves the host as an interrupted {@code join --control-plane} would, with its keys in place.
   */
  private void replaceMember(ClusterSpec host, String server, ApiClient client)
      throws IOException, InterruptedException {
    VersionSkew.query(admin(host, Optional.empty(), server), List.of(server)).requireCanJoin(true);
    command.check(host, true);
    Optional<SecretEncryptionKeys> keys =
        new EncryptionKeySync(client, PkiDirectory.open(layout.pki())).fetchPublished();
    Optional<ReplacedState> replaced = target.planReplacement();
    if (replaced.isPresent()) {
      confirm(replaced.get());
    }
    target.clearDatastore("", replaced);
    if (keys.isPresent()) {
      keys.get().write(SecretEncryptionKeys.path(layout.pki()));
    }
    SavedApiServerAddresses.write(layout, List.of(server));
    ProgressMarker.JOIN.set(layout);
    ProgressMarker.SETUP.set(layout);
    String self = flags.node() + "=" + EtcdMembership.peerUrl(host.network().address());
    host.withJoined(new EtcdJoinState(self, Optional.empty())).write(layout.spec());
    target.marker().finish();
  }

  private void confirm(ReplacedState replaced) throws IOException {
    target.confirm(
        replaced,
        "this host's copy of the datastore, which the running cluster's replaces",
        new DataLoss.LastBackup.Absent("not needed, because the cluster is running"));
  }

  /** The first control plane never joined, so it can only be started. */
  private void join(List<String> arguments) throws IOException {
    boolean isFirst =
        ClusterSpec.read(layout.spec())
            .filter(one -> one.hasControlPlane() && one.joined().isEmpty())
            .isPresent();
    List<String> line =
        new ArrayList<>(isFirst ? List.of("up") : List.of("join", "--node-name=" + flags.node()));
    line.add("--data-dir=" + layout.root());
    line.addAll(arguments);
    if (flags.yes()) {
      line.add("--yes");
    }
    target.run(command.out(), line, "the volumes are restored, but the node has not joined");
  }

  private void reconcile(ApiClient client) throws InterruptedException {
    var reconciler =
        new VolumeReconciler(new HttpClusterApi(client), command, target::allReplacedVolumes);
    if (!reconciler.reconcile(List.of(flags.node()), KUBELET_TIMEOUT).isEmpty()) {
      failures.add(
          "the kubelet does not respond, so volumes that are newer than the backup have no PV yet");
    }
    failures.addAll(reconciler.failures());
  }

  /** Returns the flags of {@code join} that give a worker the settings that it had. */
  private static List<String> savedFlags(ClusterSpec worker) {
    List<String> flags = new ArrayList<>(List.of("--proxy-mode=" + worker.proxyMode().flagValue()));
    if (worker.arguments().isHardened()) {
      flags.add("--hardened");
    }
    for (var saved : worker.arguments().withHardened(false).byComponent().entrySet()) {
      String name = saved.getKey();
      String flag = name.equals(JvmRole.ARGUMENTS_KEY) ? "--jvm-options=" : "--" + name + "-arg=";
      // A worker inherits the cloud provider from its cluster.
      saved.getValue().stream()
          .filter(value -> !value.equals(ComponentArguments.EXTERNAL_CLOUD_PROVIDER))
          .forEach(value -> flags.add(flag + value));
    }
    return flags;
  }

  /**
   * Writes an administrator's kubeconfig with a certificate from the backup's CA.
   *
   * @param server null for the API server in the backup
   */
  private Path adminKubeconfig(ClusterBackup.Content content, @Nullable String server)
      throws IOException {
    ClusterSpec staged =
        content.spec().movedTo("", target.work().resolve("admin"), content.spec().network());
    if (Files.notExists(staged.layout().pki())) {
      ControlPlaneCertBundle.write(content.caFiles(), PkiDirectory.empty(staged.layout().pki()));
    }
    NetworkSpec old = staged.network();
    NetworkSpec network =
        new NetworkSpec(
            old.node(),
            old.address(),
            old.server(),
            old.extraSans(),
            old.podCidr(),
            old.serviceCidr(),
            old.domain(),
            Objects.requireNonNullElse(server, old.endpoint()),
            old.secondaryAddress());
    PkiDirectory pki = CertificatePlanner.issue(staged, InstantSource.system());
    Path kubeconfig = staged.layout().adminKubeconfig();
    new KubeconfigGenerator(pki, network).admin().write(kubeconfig);
    return kubeconfig;
  }

  /** Creates a short-lived token, and returns the arguments of {@code join} that use it. */
  private List<String> tokenArguments(Path kubeconfig) throws IOException {
    StringWriter line = new StringWriter();
    target.run(
        new PrintWriter(line, true),
        List.of(
            "token", "create", "--ttl=30m", "--print-join-command", "--kubeconfig=" + kubeconfig),
        "cannot get a token: restore the control plane first, or use --server or --no-join");
    return Arrays.stream(line.toString().strip().split("[\\s\\\\]+"))
        .dropWhile(word -> !word.equals("join"))
        .skip(1)
        .toList();
  }
}
