package kontiki.node.setup.maintenance.backup.restore;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import kontiki.node.setup.bootstrap.controlplane.ControlPlaneCertBundle;
import kontiki.node.setup.bootstrap.start.StepPrinter;
import kontiki.node.setup.host.network.NodeAddressDetector;
import kontiki.node.setup.host.system.DirectoryTrees;
import kontiki.node.setup.host.system.ErrorText;
import kontiki.node.setup.host.system.Host;
import kontiki.node.setup.host.system.LocalHost;
import kontiki.node.setup.maintenance.backup.BackupSuspension;
import kontiki.node.setup.maintenance.backup.ClusterBackup;
import kontiki.node.setup.maintenance.backup.HostFiles;
import kontiki.node.setup.maintenance.backup.Manifest;
import kontiki.node.setup.maintenance.backup.VolumeRestorer;
import kontiki.node.setup.spec.CertificatePlanner;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.node.setup.spec.ClusterSlot;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.ComponentArguments;
import kontiki.node.setup.spec.KubeconfigGenerator;
import kontiki.node.setup.spec.LocalNode;
import kontiki.node.setup.spec.NetworkSpec;
import kontiki.node.setup.spec.ProgramName;
import kontiki.node.setup.supervisor.ClusterLocator;
import kontiki.node.setup.supervisor.JvmRole;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.pki.ca.PkiDirectory;
import org.jspecify.annotations.Nullable;

/**
 * Restores a control plane or a worker on an empty host. The spec is written last, so no component
 * starts before each volume is complete or has failed. Running it again resumes. Used once.
 */
public final class HostRestorer {
  private final Host host = new LocalHost();
  private final List<String> failures = new ArrayList<>();
  private final HostCommands command;
  private final StepPrinter printer;
  private final BackupSource backup;
  private final ClusterDataDirLayout layout;
  private final Path work;
  private final RestoreMarker marker;

  /**
   * The flags of {@code backup restore}.
   *
   * @param address this host's address; null for that in the backup, or a worker's default
   * @param server where a worker finds the API server; null for the address in the backup
   */
  public record Flags(
      @Nullable String name,
      @Nullable String address,
      @Nullable String server,
      boolean joins,
      boolean yes) {}

  /**
   * @param work an empty directory in the data directory
   */
  public HostRestorer(
      HostCommands command,
      StepPrinter printer,
      BackupSource backup,
      ClusterDataDirLayout layout,
      Path work) {
    this.command = command;
    this.printer = printer;
    this.backup = backup;
    this.layout = layout;
    this.work = work;
    this.marker = new RestoreMarker(layout);
  }

  public static IOException clusterExists(ClusterSpec cluster) {
    return new IOException(
        "there is a cluster in %s, so nothing was changed: %s"
            .formatted(cluster.dataDirectory(), cluster.teardownAdvice()));
  }

  /** Returns what could not be restored. The rest is running. */
  public List<String> failures() {
    return failures;
  }

  /** Restores the host that took the backup, and starts it. */
  public ClusterSpec restoreControlPlane(Flags flags) throws IOException, InterruptedException {
    ClusterBackup.Content content = extract();
    ClusterSpec cluster = relocate(content.spec(), flags);
    Optional<ClusterSpec> existing = ClusterSpec.read(layout.spec());
    if (existing.isPresent() && !existing.get().id().equals(cluster.id())) {
      throw clusterExists(existing.get());
    }
    boolean isUnpacked = existing.isPresent();
    command.check(cluster, isUnpacked);
    marker.begin(backup);
    if (!isUnpacked) {
      BackupSuspension.begin(host, layout, backup.id());
      DirectoryTrees.delete(layout.pki());
      DirectoryTrees.delete(layout.root().resolve("store"));
      ClusterBackup.unpack(content, cluster, command::restoreStore);
      printer.step("restored the datastore, CAs and settings to " + layout.root());
    }
    List<String> nodes = cluster.localNodes().stream().map(LocalNode::name).toList();
    Optional<HostFiles> files = restoreFiles(nodes);
    if (!isUnpacked) {
      cluster.write(layout.spec());
    }
    command.start(existing.orElse(cluster));
    loadImages(files);
    marker.finish();
    command.out().printf("The cluster is restored from backup %s.%n", backup.id());
    if (backup instanceof BackupSource.Whole whole) {
      whole.manifest().nodes().stream()
          .filter(node -> !nodes.contains(node))
          .forEach(node ->
              command
                  .out()
                  .printf(
                      "If node %1$s is lost too, run this command on its new host with '--id %2$s"
                          + " --node %1$s'.%n",
                      node, whole.id()));
    }
    return cluster;
  }

  /** Restores another node's files, and joins it to the running cluster. */
  public void restoreNode(String node, Flags flags) throws IOException {
    if (!(backup instanceof BackupSource.Whole whole) || !whole.manifest().nodes().contains(node)) {
      throw new IOException("backup " + backup.id() + " has nothing of a node named " + node);
    }
    ClusterBackup.Content content = extract();
    if (!content.spec().network().isHostNode()) {
      throw new IOException("all nodes of this backup are on one host: omit --node");
    }
    marker.begin(backup);
    Optional<HostFiles> files = restoreFiles(List.of(node));
    Optional<ClusterSpec> old =
        files.isEmpty() ? Optional.empty() : Optional.of(files.get().spec());
    boolean wasControlPlane = old.filter(ClusterSpec::hasControlPlane).isPresent();
    if (Files.notExists(layout.spec()) && (wasControlPlane || !flags.joins())) {
      command
          .out()
          .printf(
              "The files are restored. Now run '%s join%s --node-name %s', and then this command"
                  + " again.%n",
              ProgramName.NAME, wasControlPlane ? " --control-plane" : "", node);
      return;
    }
    List<String> join = new ArrayList<>(List.of("join", "--data-dir=" + layout.root()));
    if (ClusterSpec.read(layout.spec()).filter(ClusterLocator::hasJoined).isEmpty()) {
      join.addAll(joinArguments(content, flags));
      old.ifPresent(spec -> join.addAll(savedFlags(spec)));
    }
    join.add("--node-name=" + node);
    if (flags.address() != null) {
      join.add("--apiserver-advertise-address=" + flags.address());
    }
    if (flags.yes()) {
      join.add("--yes");
    }
    run(command.out(), join, "the volumes are restored, but the node has not joined");
    loadImages(files);
    marker.finish();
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

  private ClusterBackup.Content extract() throws IOException {
    ClusterBackup.Content content = backup.extract(Files.createDirectory(work.resolve("cluster")));
    printer.step(
        "verified the backup" + (backup instanceof BackupSource.Whole ? " " + backup.id() : ""));
    return content;
  }

  private Optional<HostFiles> restoreFiles(List<String> nodes) throws IOException {
    if (!(backup instanceof BackupSource.Whole whole) || nodes.isEmpty()) {
      return Optional.empty();
    }
    Manifest manifest = whole.manifest();
    manifest.failures().forEach(failure -> command.warn("the backup is incomplete: " + failure));
    manifest.omitted().forEach(omitted -> command.warn("the backup lacks " + omitted));
    Optional<HostFiles> files = Optional.empty();
    try {
      Path directory = work.resolve("host");
      if (whole.repository().extractHost(manifest, nodes.getFirst(), directory)) {
        files = Optional.of(new HostFiles(directory));
        files.get().restore(layout).forEach(kept -> command.warn(kept + " exists, and was kept"));
      }
    } catch (IOException failed) {
      failures.add("the host's settings and images are not restored: " + ErrorText.of(failed));
    }
    for (String node : nodes) {
      VolumeRestorer volumes = whole.repository().restorer(manifest, node, layout.volumes(node));
      failures.addAll(volumes.restoreAll(manifest, node, printer::step));
    }
    return files;
  }

  /** Creates a short-lived token, as an administrator with a certificate from the backup's CA. */
  private List<String> joinArguments(ClusterBackup.Content content, Flags flags)
      throws IOException {
    NetworkSpec old = content.spec().network();
    NetworkSpec network =
        new NetworkSpec(
            old.node(),
            old.address(),
            old.server(),
            old.extraSans(),
            old.podCidr(),
            old.serviceCidr(),
            old.domain(),
            Objects.requireNonNullElse(flags.server(), old.endpoint()),
            old.secondaryAddress());
    ClusterSpec staged = content.spec().movedTo("", work.resolve("admin"), network);
    ControlPlaneCertBundle.write(content.caFiles(), PkiDirectory.empty(staged.layout().pki()));
    PkiDirectory pki = CertificatePlanner.issue(staged, InstantSource.system());
    Path kubeconfig = staged.layout().adminKubeconfig();
    new KubeconfigGenerator(pki, network).admin().write(kubeconfig);
    StringWriter line = new StringWriter();
    run(
        new PrintWriter(line, true),
        List.of(
            "token", "create", "--ttl=30m", "--print-join-command", "--kubeconfig=" + kubeconfig),
        "cannot get a token from %s: restore the control plane first, or use --server or --no-join"
            .formatted(network.publicEndpoint()));
    return Arrays.stream(line.toString().strip().split("[\\s\\\\]+"))
        .dropWhile(word -> !word.equals("join"))
        .skip(1)
        .toList();
  }

  private void loadImages(Optional<HostFiles> files) throws IOException {
    Optional<Path> archive = files.flatMap(HostFiles::images);
    if (archive.isPresent()) {
      run(
          command.out(),
          List.of("image", "load", "--data-dir=" + layout.root(), archive.get().toString()),
          "the images are not loaded");
    }
  }

  private void run(PrintWriter out, List<String> arguments, String failure) throws IOException {
    if (command.run(out, arguments) != 0) {
      throw new IOException(failure + "; run this again to resume");
    }
  }

  /** Returns the restored cluster's spec for this host, which bootstraps a new etcd cluster. */
  private ClusterSpec relocate(ClusterSpec original, Flags flags) throws IOException {
    ClusterSlot slot = original.slot();
    if (!slot.name().equals(Objects.requireNonNullElse(flags.name(), ""))) {
      throw new IOException(
          "this is a backup of %s, which cannot be renamed: use '%s'"
              .formatted(slot.description(), slot.command("backup restore " + backup)));
    }
    NetworkSpec network = original.network();
    if (network.isHostNode()) {
      // The backup's secondary address may belong to another host, so it is detected again.
      List<String> addresses =
          NodeAddressDetector.nodeAddresses(
              network.families(),
              List.of(Objects.requireNonNullElse(flags.address(), network.address())));
      network =
          new NetworkSpec(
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
    return original.movedTo(ClusterSpec.localMachineId(), layout.root(), network);
  }
}
