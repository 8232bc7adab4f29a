package kontiki.node.setup.maintenance.backup.restore;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import kontiki.base.Release;
import kontiki.base.cli.DataLoss;
import kontiki.base.text.Units;
import kontiki.node.setup.bootstrap.controlplane.EncryptionKeySync;
import kontiki.node.setup.bootstrap.start.ClusterUpSequence;
import kontiki.node.setup.host.network.NodeAddressDetector;
import kontiki.node.setup.host.registry.PrivateFiles;
import kontiki.node.setup.host.system.DirectoryTrees;
import kontiki.node.setup.host.system.ErrorText;
import kontiki.node.setup.host.system.LocalHost;
import kontiki.node.setup.maintenance.backup.BackupIds;
import kontiki.node.setup.maintenance.backup.BackupSuspension;
import kontiki.node.setup.maintenance.backup.ClusterApi;
import kontiki.node.setup.maintenance.backup.ClusterBackup;
import kontiki.node.setup.maintenance.backup.EtcdSnapshot;
import kontiki.node.setup.maintenance.backup.HttpClusterApi;
import kontiki.node.setup.maintenance.backup.ReplacedState;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.node.setup.spec.ClusterNetworkDefaults;
import kontiki.node.setup.spec.ClusterSlot;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.HostClusters;
import kontiki.node.setup.spec.KubeconfigGenerator;
import kontiki.node.setup.spec.LocalNode;
import kontiki.node.setup.spec.NetworkSpec;
import kontiki.node.setup.spec.ProgramName;
import kontiki.node.setup.spec.ProgressMarker;
import kontiki.node.setup.spec.SavedApiServerAddresses;
import kontiki.node.setup.spec.SecretEncryptionKeys;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.pki.ca.PkiDirectory;
import org.jspecify.annotations.Nullable;

/**
 * Restores a cluster on an empty host, or in place on one of its control planes, and starts it. In
 * place, only the datastore and its encryption keys are replaced: the host keeps its identity,
 * settings, certificates and volumes. Everything is checked before the first change, and running it
 * again resumes. Used once.
 */
public final class HostRestorer {
  /** The datastore rejects writes when its disk has less than half of this free. */
  private static final long RESERVE_BYTES = 128L << 20;

  private static final long MIN_REVISION_BUMP = 1_000_000_000;
  private static final long REVISIONS_PER_MILLISECOND = 10;

  /** A worker needs a moment to reconnect before its kubelet can authorize requests. */
  private static final Duration NODE_TIMEOUT = Duration.ofSeconds(20);

  private final RestoreTarget target;
  private final HostCommands command;
  private final ClusterDataDirLayout layout;
  private final BackupSource backup;
  private final List<String> failures = new ArrayList<>();

  public HostRestorer(RestoreTarget target, BackupSource backup) {
    this.target = target;
    this.command = target.command();
    this.layout = target.layout();
    this.backup = backup;
  }

  /** Returns what could not be restored. The rest is running. */
  public List<String> failures() {
    return failures;
  }

  /**
   * Returns the spec of the running cluster.
   *
   * @param name the cluster's name; null for the default cluster
   * @param address this host's address; null for the one that it has, or else that in the backup
   */
  public ClusterSpec restore(@Nullable String name, @Nullable String address)
      throws IOException, InterruptedException {
    ClusterBackup.Content content = target.extract(backup);
    target.requireSameCluster(backup, content, List.of(content.spec()));
    ClusterSpec cluster = plan(content.spec(), name, address);
    OtherMembers.requireStopped(otherControlPlanes(content, cluster));
    requireSpace(content, cluster);
    Optional<ReplacedState> replaced = target.planReplacement();
    command.check(cluster, target.existing().isPresent());
    Optional<BackupSource.Whole> whole =
        backup instanceof BackupSource.Whole full ? Optional.of(full) : Optional.empty();
    HostData data =
        new HostData(target, whole, cluster.localNodes().stream().map(LocalNode::name).toList());
    var _ = data.extractFiles();
    var _ = data.plan(volumesIn(content));
    if (replaced.isPresent()) {
      target.confirm(
          replaced.get(),
          "the API objects, which return to their state in " + backup.id(),
          lastBackup());
    }

    cluster = withNewClusterId(cluster);
    ClusterDataDirLayout staged = stage(content, cluster);
    target.clearDatastore(whole.map(BackupSource.Whole::id).orElse(""), replaced);
    install(staged, cluster);
    data.restore();
    cluster.write(layout.spec());
    target.marker().finish();

    command.start(cluster);
    data.loadImages();
    failures.addAll(data.failures());
    List<String> unseen = reconcile(cluster, replaced, data);
    printSummary(cluster, replaced, unseen);
    return cluster;
  }

  private ClusterSpec plan(ClusterSpec saved, @Nullable String name, @Nullable String address)
      throws IOException {
    ClusterSpec own = target.existing().orElse(saved);
    ClusterSlot slot = own.slot();
    if (target.existing().isEmpty() && !slot.name().equals(Objects.requireNonNullElse(name, ""))) {
      throw new IOException(
          "this is a backup of %s, which cannot be renamed: use '%s'"
              .formatted(slot.description(), slot.command("backup restore " + backup)));
    }
    if (!own.hasControlPlane()) {
      throw new IOException(
          "this host is a worker, so nothing was changed: restore the cluster on a control plane,"
              + " or this node with --node "
              + own.network().node());
    }
    if (address != null && !own.network().isHostNode()) {
      throw new IOException(
          "a single-host cluster has no address to change: omit --apiserver-advertise-address");
    }
    boolean keepsNetwork = target.existing().isPresent() && address == null;
    ClusterSpec moved =
        own.movedTo(
                ClusterSpec.localMachineId(),
                layout.root(),
                keepsNetwork ? own.network() : relocate(own.network(), address))
            .withNodes(
                own.network().isHostNode() ? own.nodes() : Math.max(own.nodes(), saved.nodes()));
    return target
        .existing()
        .flatMap(ClusterSpec::kubeconfig)
        .map(moved::withKubeconfig)
        .orElse(moved);
  }

  private static NetworkSpec relocate(NetworkSpec network, @Nullable String address)
      throws IOException {
    if (!network.isHostNode()) {
      return network;
    }
    // The backup's secondary address may belong to another host, so it is detected again.
    List<String> addresses =
        NodeAddressDetector.nodeAddresses(
            network.families(), List.of(Objects.requireNonNullElse(address, network.address())));
    return new NetworkSpec(
        network.node(),
        addresses.getFirst(),
        IpAddresses.withPort(addresses.getFirst(), network.serverPort()),
        network.extraSans(),
        network.podCidr(),
        network.serviceCidr(),
        network.domain(),
        network.endpoint(),
        NetworkSpec.secondaryAddress(addresses));
  }

  /**
   * Returns the control planes that share their workers with this host. No worker knows an empty
   * host at a new address, so a restore can be rehearsed there.
   */
  private List<String> otherControlPlanes(ClusterBackup.Content content, ClusterSpec cluster)
      throws IOException {
    if (target.existing().isPresent()) {
      return OtherMembers.addresses(target.existing().get());
    }
    String own = cluster.network().address();
    List<String> addresses = new ArrayList<>();
    if (cluster.network().isHostNode() && own.equals(content.spec().network().address())) {
      read(content, "endpoints", "default").orElse(List.of()).stream()
          .filter(endpoints -> endpoints.stringOrEmpty("metadata", "name").equals("kubernetes"))
          .flatMap(endpoints -> endpoints.objects("subsets").stream())
          .flatMap(subset -> subset.objects("addresses").stream())
          .forEach(one -> addresses.add(one.stringOrEmpty("ip")));
      addresses.remove(own);
    }
    return addresses;
  }

  private Optional<List<JsonObject>> volumesIn(ClusterBackup.Content content) {
    return read(content, "persistentvolumes", "");
  }

  /** An unreadable object, or a key file that is not back yet, must not prevent the restore. */
  private Optional<List<JsonObject>> read(
      ClusterBackup.Content content, String resource, String namespace) {
    try {
      return Optional.of(RestoreTarget.read(content, resource, namespace));
    } catch (IOException unreadable) {
      command.warn("cannot list the backup's %s: %s".formatted(resource, ErrorText.of(unreadable)));
      return Optional.empty();
    }
  }

  private void requireSpace(ClusterBackup.Content content, ClusterSpec cluster) throws IOException {
    long needed = Files.size(content.store()) * cluster.members() + RESERVE_BYTES;
    long free = Files.getFileStore(layout.root()).getUsableSpace();
    if (free < needed) {
      throw new IOException(
          "the restored datastore needs %s in %s, which has %s free, so nothing was changed: free some space"
              .formatted(Units.formatSize(needed), layout.root(), Units.formatSize(free)));
    }
  }

  private DataLoss.LastBackup lastBackup() throws IOException {
    return switch (backup) {
      case BackupSource.Whole whole -> new DataLoss.LastBackup.Taken(BackupIds.time(whole.id()));
      case BackupSource.FromFile file ->
          new DataLoss.LastBackup.Taken(Files.getLastModifiedTime(file.file()).toInstant());
      case BackupSource.Datastore store ->
          new DataLoss.LastBackup.Absent("the datastore in " + store);
    };
  }

  /**
   * The spec's ID is the token from which etcd derives its cluster ID. With a new one, no member
   * from before the restore can exchange entries with the restored one.
   */
  private static ClusterSpec withNewClusterId(ClusterSpec spec) {
    return !spec.network().isHostNode()
        ? spec
        : new ClusterSpec(
            UUID.randomUUID().toString(),
            spec.machineId(),
            spec.dataDirectory(),
            spec.members(),
            spec.nodes(),
            spec.processes(),
            spec.kubeconfig(),
            spec.network(),
            spec.ingress(),
            spec.joined(),
            spec.proxyMode(),
            spec.outbound(),
            spec.arguments());
  }

  /** Builds the new datastore and keys in the work directory, while the old cluster still runs. */
  private ClusterDataDirLayout stage(ClusterBackup.Content content, ClusterSpec cluster)
      throws IOException {
    Path directory = Files.createDirectory(target.work().resolve("staged"));
    ClusterSpec staged = cluster.movedTo(cluster.machineId(), directory, cluster.network());
    String bump = "--bump-revision=" + revisionBump(content.store());
    ClusterBackup.unpack(
        content,
        staged,
        arguments ->
            command.restoreStore(Stream.concat(arguments.stream(), Stream.of(bump)).toList()));
    return staged.layout();
  }

  /**
   * Running workers relist only if the revision is above all that they have seen, also after an
   * earlier restore. So the new revision follows the clock, faster than a cluster can write.
   */
  private static long revisionBump(Path snapshot) throws IOException {
    try (FileChannel file = FileChannel.open(snapshot)) {
      long wanted = Instant.now().toEpochMilli() * REVISIONS_PER_MILLISECOND;
      return Math.max(MIN_REVISION_BUMP, wanted - new EtcdSnapshot(file, snapshot).revision());
    }
  }

  /** The host's own CAs and revocations are newer than the backup's, and its workers trust them. */
  private void install(ClusterDataDirLayout staged, ClusterSpec cluster) throws IOException {
    BackupSuspension.begin(new LocalHost(), layout, backup.id());
    if (ClusterIdentity.isIntact(layout)) {
      PrivateFiles.write(
          SecretEncryptionKeys.path(layout.pki()),
          PrivateFiles.read(SecretEncryptionKeys.path(staged.pki())));
      command.step("kept this host's CAs and certificates");
    } else {
      DirectoryTrees.delete(layout.pki());
      Files.move(staged.pki(), layout.pki());
      command.step("restored the CAs");
    }
    if (Files.exists(staged.userResolvConf()) && Files.notExists(layout.userResolvConf())) {
      Files.move(staged.userResolvConf(), layout.userResolvConf());
    }
    if (cluster.network().isHostNode()) {
      SavedApiServerAddresses.write(layout, List.of(cluster.network().server()));
    }
    ProgressMarker.JOIN.clear(layout);
    // After a rollback, the record names a format that the new datastore no longer has.
    ClusterUpSequence.lastRelease(layout).write(Release.current());
    Files.move(ReplacedState.datastore(staged), target.datastore());
    command.step("restored the datastore to " + layout.root());
  }

  /** Returns the nodes that did not respond. */
  private List<String> reconcile(
      ClusterSpec cluster, Optional<ReplacedState> replaced, HostData data)
      throws IOException, InterruptedException {
    try (ApiClient client = KubeconfigGenerator.connectAsAdmin(cluster)) {
      if (cluster.network().isHostNode()) {
        publishKeys(client);
      }
      ClusterApi api = new HttpClusterApi(client);
      List<String> nodes =
          api.list(ClusterApi.NODES).stream()
              .map(node -> node.stringOrEmpty("metadata", "name"))
              .toList();
      command.step("comparing the PVs with the volumes on the nodes");
      var reconciler = new VolumeReconciler(api, command, target::allReplacedVolumes);
      List<String> unseen = reconciler.reconcile(nodes, NODE_TIMEOUT);
      if (replaced.isPresent() && cluster.network().isHostNode()) {
        reconciler.adoptUnseen(
            target.replacedVolumes(replaced.get()),
            node -> unseen.contains(node) || !nodes.contains(node));
      }
      failures.addAll(reconciler.failures());
      data.movedVolumes().stream()
          .filter(volume -> !reconciler.hasSeen(volume.handle()))
          .forEach(volume ->
              failures.add(
                  "%s has moved since the backup, and no running node has it: restore its new node, or else the PVC"
                      .formatted(volume.claim())));
      return unseen;
    }
  }

  /** A control plane that rejoins may have later keys, which this datastore does not know. */
  private void publishKeys(ApiClient client) {
    try {
      var keys = new EncryptionKeySync(client, PkiDirectory.open(layout.pki()));
      keys.publish(keys.current());
    } catch (IOException | ApiException failed) {
      command.warn(
          "other control planes keep their own encryption keys when they rejoin: "
              + failed.getMessage());
    }
  }

  private void printSummary(
      ClusterSpec cluster, Optional<ReplacedState> replaced, List<String> unseen) {
    PrintWriter out = command.out();
    out.printf("The cluster is restored from backup %s.%n", backup.id());
    replaced
        .filter(state -> Files.exists(state.layout().store(ClusterNetworkDefaults.memberName(1))))
        .ifPresent(state ->
            out.printf(
                "To undo this, run '%s'.%n",
                cluster.slot().command("backup restore " + state.directory())
                    + HostClusters.LOCAL.dataDirFlag(cluster)));
    String source =
        backup instanceof BackupSource.Whole ? " %s --id %s".formatted(backup, backup.id()) : "";
    for (String node : cluster.network().isHostNode() ? unseen : List.<String>of()) {
      out.printf(
          "Node %s does not respond. On its host, or on a new one, run '%s backup restore%s --node"
              + " %1$s'.%n",
          node, ProgramName.NAME, source);
    }
  }
}
