package kontiki.node.host.command;

import java.io.Console;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import kontiki.base.cli.GroupCommand;
import kontiki.node.host.HostCommand;
import kontiki.node.host.Main;
import kontiki.node.host.backup.BackupResult;
import kontiki.node.host.backup.ClusterBackup;
import kontiki.node.host.bringup.HostLock;
import kontiki.node.host.bringup.StepPrinter;
import kontiki.node.host.cluster.ClusterDataDirLayout;
import kontiki.node.host.cluster.ClusterSlot;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.cluster.NetworkSpec;
import kontiki.node.host.cluster.ProgramName;
import kontiki.node.host.machine.DirectoryTrees;
import kontiki.node.host.machine.NodeAddressDetector;
import kontiki.node.host.machine.PreflightChecks;
import kontiki.node.host.supervise.ClusterLocator;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.pki.ca.TextFiles;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kontiki backup}: saves a whole cluster to one file and restores it. */
@Command(
    name = "backup",
    mixinStandardHelpOptions = true,
    description = {
      "Back up a cluster to one file, and restore it on an empty host. The backup contains the",
      "API objects, the CAs with their keys, and the cluster's settings."
    },
    subcommands = {BackupCommand.Create.class, BackupCommand.Restore.class},
    footer = {
      "",
      "Examples:",
      "  sudo " + ProgramName.IN_HELP + " backup create /backup/monday",
      "  sudo " + ProgramName.IN_HELP + " backup restore /backup/monday"
    })
public final class BackupCommand extends GroupCommand {
  private static final int MIN_PASSPHRASE_LENGTH = 8;

  /**
   * Prompts for the passphrase or reads the first line of a file, so that it never appears in the
   * process list.
   */
  private static char[] readPassphrase(@Nullable Path file, boolean isNew) throws IOException {
    if (file != null) {
      return validatePassphrase(TextFiles.readPassphrase(file), isNew);
    }
    Console console = System.console();
    if (console == null || !console.isTerminal()) {
      throw new IOException(
          "cannot prompt for the passphrase without a terminal: use --passphrase-file");
    }
    char[] typed = console.readPassword("Passphrase: ");
    if (isNew && !Arrays.equals(typed, console.readPassword("Confirm passphrase: "))) {
      throw new IOException("the passphrases do not match; nothing was written");
    }
    return validatePassphrase(typed == null ? "" : new String(typed), isNew);
  }

  private static char[] validatePassphrase(String phrase, boolean isNew) throws IOException {
    if (phrase.isEmpty() || (isNew && phrase.length() < MIN_PASSPHRASE_LENGTH)) {
      throw new IOException(
          "the passphrase is too short to protect the cluster's keys: use "
              + MIN_PASSPHRASE_LENGTH
              + " characters or more");
    }
    Optional<String> problem =
        isNew ? TextFiles.passphraseProblem(phrase.toCharArray()) : Optional.empty();
    if (problem.isPresent()) {
      throw new IOException(problem.get());
    }
    return phrase.toCharArray();
  }

  @Command(
      name = "create",
      mixinStandardHelpOptions = true,
      description = "Back up the cluster on this host while it is running. Requires root.",
      footer = {
        "",
        "Example:",
        "  sudo "
            + ProgramName.IN_HELP
            + " backup create /backup/monday --passphrase-file /root/backup.phrase"
      })
  static final class Create extends HostCommand {
    @Parameters(paramLabel = "FILE", description = "The backup file to create. It must not exist.")
    private Path file = Path.of("");

    @Option(
        names = "--passphrase-file",
        paramLabel = "FILE",
        description =
            "Read the passphrase from the first line of this file (default: prompt for it).")
    private @Nullable Path phrase;

    @Mixin private ClusterFlags dataDir = new ClusterFlags();

    @Override
    public Integer call() throws IOException, InterruptedException {
      ClusterSpec cluster = dataDir.controlPlane();
      BackupResult result = BackupResult.FAILURE;
      try {
        create(cluster);
        result = BackupResult.SUCCESS;
      } finally {
        record(cluster, result);
      }
      return 0;
    }

    /** A backup is valid without this, so an error is only a warning. */
    private void record(ClusterSpec cluster, BackupResult result) {
      try (ApiClient api =
          ApiClient.connect(KubeConfig.load(cluster.layout().adminKubeconfig()), "kontiki")) {
        result.record(api, Instant.now());
      } catch (IOException | ApiException | IllegalArgumentException e) {
        err()
            .println(
                "warning: the result is not recorded for the backup alerts: " + e.getMessage());
      }
    }

    private void create(ClusterSpec cluster) throws IOException, InterruptedException {
      Path target = file.toAbsolutePath().normalize();
      if (Files.exists(target)) {
        throw new IOException(target + " already exists: choose another name");
      }
      if (!Files.isDirectory(Objects.requireNonNullElse(target.getParent(), target))) {
        throw new IOException(
            "directory " + target.getParent() + " does not exist: create it first");
      }
      ClusterBackup.write(cluster, cluster.etcdEndpoints(), target, readPassphrase(phrase, true));
      PrintWriter out = out();
      out.println(
          "The cluster is saved in " + target + ". It cannot be restored without the passphrase.");
    }
  }

  @Command(
      name = "restore",
      mixinStandardHelpOptions = true,
      description = {
        "Restore a cluster from a backup and start it. This host must not have a cluster of the"
            + " same name.",
        "Existing nodes reconnect if the API server keeps its address. Requires root."
      },
      footer = {"", "Example:", "  sudo " + ProgramName.IN_HELP + " backup restore /backup/monday"})
  static final class Restore extends HostCommand {
    @Parameters(paramLabel = "FILE", description = "A file written by 'backup create'.")
    private Path file = Path.of("");

    @Option(
        names = "--passphrase-file",
        paramLabel = "FILE",
        description =
            "Read the passphrase from the first line of this file (default: prompt for it).")
    private @Nullable Path phrase;

    @Option(
        names = "--apiserver-advertise-address",
        paramLabel = "ADDRESS",
        description =
            "The address at which other nodes reach this host (default: the address in the"
                + " backup).")
    private @Nullable String address;

    @Option(
        names = "--data-dir",
        paramLabel = "DIR",
        description = "The data directory to restore into (default: /var/lib/kontiki).")
    private @Nullable Path dataDirectory;

    @Option(
        names = "--name",
        paramLabel = "NAME",
        converter = ClusterFlags.NameConverter.class,
        description = "The name of the cluster in the backup, if it has one.")
    private @Nullable String name;

    @Option(names = "--yes", description = "Install missing packages without asking.")
    private boolean yes;

    @Override
    public Integer call() throws IOException, InterruptedException {
      StepPrinter printer = new StepPrinter(out());
      ClusterStarter starter = new ClusterStarter(this, printer, yes);
      Path directory = ClusterLocator.dataDirectory(name, dataDirectory);
      if (reportProblems(PreflightChecks.basicProblems(directory))) {
        return Main.FAILED;
      }
      try (HostLock _ = HostLock.await(printer::step)) {
        Optional<ClusterSpec> existing = ClusterLocator.checkAndFind(name, directory);
        if (existing.isPresent()) {
          throw new IOException(
              "there is a cluster in %s, so nothing was changed: %s"
                  .formatted(directory, existing.get().teardownAdvice()));
        }
        Path pki = new ClusterDataDirLayout(directory).pki();
        if (Files.exists(pki)) {
          throw new IOException(
              pki + " already exists: move it away, because the backup has its own CAs");
        }
        return restore(directory, starter, printer);
      }
    }

    private int restore(Path directory, ClusterStarter starter, StepPrinter printer)
        throws IOException, InterruptedException {
      char[] passphrase = readPassphrase(phrase, false);
      Files.createDirectories(directory);
      Path stagingDirectory = Files.createTempDirectory(directory, "restore");
      ClusterDataDirLayout newLayout = new ClusterDataDirLayout(directory);
      boolean isComplete = false;
      try {
        ClusterBackup.Content content = ClusterBackup.read(file, passphrase, stagingDirectory);
        printer.step("verified the backup");
        ClusterSpec cluster = relocate(content.spec(), directory);
        if (reportProblems(
                cluster.network().isHostNode() ? cluster.network().problems() : List.of())
            || !starter.runPreflight(cluster, false)) {
          return Main.FAILED;
        }
        ClusterDataDirLayout layout = cluster.layout();
        ClusterBackup.unpack(content, cluster, this::restoreStore);
        DirectoryTrees.delete(stagingDirectory);
        cluster.write(layout.spec());
        isComplete = true;
        printer.step("restored the datastore, CAs and settings to " + directory);
        starter.run(cluster);
        return 0;
      } finally {
        if (!isComplete) {
          for (Path part :
              List.of(stagingDirectory, newLayout.pki(), newLayout.root().resolve("store"))) {
            DirectoryTrees.delete(part);
          }
          Files.deleteIfExists(newLayout.userResolvConf());
        }
      }
    }

    /** Returns the restored cluster's spec for this host, which bootstraps a new etcd cluster. */
    private ClusterSpec relocate(ClusterSpec original, Path directory) throws IOException {
      ClusterSlot slot = original.slot();
      if (!slot.name().equals(name == null ? "" : name)) {
        throw new IOException(
            "this is a backup of %s, which cannot be renamed: use '%s'"
                .formatted(slot.description(), slot.command("backup restore " + file)));
      }
      NetworkSpec network = original.network();
      if (network.isHostNode()) {
        // The backup's secondary address may belong to another host, so it is detected again.
        List<String> addresses =
            NodeAddressDetector.nodeAddresses(
                network.families(), List.of(address == null ? network.address() : address));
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
      return original.movedTo(ClusterSpec.localMachineId(), directory, network);
    }

    private int restoreStore(List<String> arguments) {
      List<String> commandLine = new ArrayList<>(List.of("kv", "snapshot", "restore"));
      commandLine.addAll(arguments);
      return Main.run(
          new PrintWriter(Writer.nullWriter()), err(), commandLine.toArray(String[]::new));
    }
  }
}
