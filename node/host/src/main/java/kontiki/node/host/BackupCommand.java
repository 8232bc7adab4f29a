package kontiki.node.host;

import java.io.Console;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import kontiki.node.host.backup.ClusterBackup;
import kontiki.node.host.bringup.Clusters;
import kontiki.node.host.bringup.MachineLock;
import kontiki.node.host.bringup.Timeline;
import kontiki.node.host.cluster.Called;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.cluster.Layout;
import kontiki.node.host.cluster.Site;
import kontiki.node.host.machine.MachineAddress;
import kontiki.node.host.machine.Preflight;
import kontiki.node.host.plane.StoreMembers;
import kontiki.node.host.teardown.Trees;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.pki.ca.TextFiles;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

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
      "  sudo " + Called.IN_HELP + " backup create /backup/monday",
      "  sudo " + Called.IN_HELP + " backup restore /backup/monday"
    })
public final class BackupCommand implements Callable<Integer> {
  private static final int SHORTEST = 8;

  @Spec private CommandSpec spec = CommandSpec.create();

  public BackupCommand() {}

  @Override
  public Integer call() {
    spec.commandLine().usage(spec.commandLine().getOut());
    return 0;
  }

  /**
   * Prompts for the passphrase or reads the first line of a file, so that it never appears in the
   * process list.
   */
  private static char[] passphrase(@Nullable Path file, boolean isNew) throws IOException {
    if (file != null) {
      return checked(TextFiles.readPassphrase(file), isNew);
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
    return checked(typed == null ? "" : new String(typed), isNew);
  }

  private static char[] checked(String phrase, boolean isNew) throws IOException {
    if (phrase.isEmpty() || (isNew && phrase.length() < SHORTEST)) {
      throw new IOException(
          "the passphrase is too short to protect the cluster's keys: use "
              + SHORTEST
              + " characters or more");
    }
    Optional<String> problem =
        isNew ? TextFiles.passphraseProblem(phrase.toCharArray()) : Optional.empty();
    if (problem.isPresent()) {
      throw new IOException(problem.get());
    }
    return phrase.toCharArray();
  }

  /** {@code kontiki backup create}. */
  @Command(
      name = "create",
      mixinStandardHelpOptions = true,
      description = "Back up the cluster on this host while it is running. Requires root.",
      footer = {
        "",
        "Example:",
        "  sudo "
            + Called.IN_HELP
            + " backup create /backup/monday --passphrase-file /root/backup.phrase"
      })
  static final class Create implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();

    @Parameters(paramLabel = "FILE", description = "The backup file to create. It must not exist.")
    private Path file = Path.of("");

    @Option(
        names = "--passphrase-file",
        paramLabel = "FILE",
        description =
            "Read the passphrase from the first line of this file (default: prompt for it).")
    private @Nullable Path phrase;

    @Option(
        names = "--data-dir",
        paramLabel = "DIR",
        description = "The data directory (default: the running cluster's, or /var/lib/kontiki).")
    private @Nullable Path dataDirectory;

    @Override
    public Integer call() throws IOException, InterruptedException {
      Path folder = Clusters.folder(dataDirectory);
      ClusterSpec cluster =
          Clusters.in(folder)
              .filter(ClusterSpec::hasControlPlane)
              .orElseThrow(() -> new IOException("there is no control plane in " + folder));
      Path target = file.toAbsolutePath().normalize();
      if (Files.exists(target)) {
        throw new IOException(target + " already exists: choose another name");
      }
      if (!Files.isDirectory(Objects.requireNonNullElse(target.getParent(), target))) {
        throw new IOException(
            "directory " + target.getParent() + " does not exist: create it first");
      }
      ClusterBackup.write(cluster, StoreMembers.serving(cluster), target, passphrase(phrase, true));
      PrintWriter out = spec.commandLine().getOut();
      out.println(
          "The cluster is saved in " + target + ". It cannot be restored without the passphrase.");
      out.flush();
      return 0;
    }
  }

  /** {@code kontiki backup restore}. */
  @Command(
      name = "restore",
      mixinStandardHelpOptions = true,
      description = {
        "Restore a cluster from a backup and start it. This host must not have a cluster.",
        "Existing nodes reconnect if the API server keeps its address. Requires root."
      },
      footer = {"", "Example:", "  sudo " + Called.IN_HELP + " backup restore /backup/monday"})
  static final class Restore implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();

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

    @Option(names = "--yes", description = "Install missing packages without asking.")
    private boolean yes;

    @Override
    public Integer call() throws IOException, InterruptedException {
      Timeline timeline = new Timeline(spec.commandLine().getOut());
      Start start = new Start(spec, timeline, yes);
      Path folder = Clusters.folder(dataDirectory);
      if (start.report(Preflight.basics(folder))) {
        return Main.FAILED;
      }
      try (MachineLock lock = MachineLock.take()) {
        assert lock != null;
        Clusters.checkFolder(folder);
        Clusters.checkOnlyHere(folder);
        Optional<ClusterSpec> known = Clusters.in(folder);
        if (known.isPresent()) {
          throw new IOException(
              "there is a cluster in "
                  + folder
                  + ": '"
                  + Called.NAME
                  + " "
                  + known.get().ending()
                  + "' stops it and deletes its data; nothing was changed");
        }
        return restore(folder, start, timeline);
      }
    }

    private int restore(Path folder, Start start, Timeline timeline)
        throws IOException, InterruptedException {
      char[] opening = passphrase(phrase, false);
      Files.createDirectories(folder);
      Path parts = Files.createTempDirectory(folder, "restore");
      Layout made = new Layout(folder);
      boolean isWhole = false;
      try {
        ClusterBackup.Content content = ClusterBackup.read(file, opening, parts);
        timeline.step("verified the backup");
        ClusterSpec cluster = here(content.spec(), folder);
        if (start.report(cluster.site().isMachine() ? cluster.site().problems() : List.of())
            || !start.isPossible(cluster, false)) {
          return Main.FAILED;
        }
        Layout layout = cluster.layout();
        ClusterBackup.unpack(content, cluster, this::restoreStore);
        Trees.delete(parts);
        cluster.write(layout.spec());
        isWhole = true;
        timeline.step("restored the datastore, CAs and settings to " + folder);
        start.run(cluster);
        return 0;
      } finally {
        if (!isWhole) {
          for (Path part : List.of(parts, made.pki(), made.root().resolve("store"))) {
            Trees.delete(part);
          }
          Files.deleteIfExists(made.resolver());
        }
      }
    }

    /**
     * Returns the spec for the restored cluster on this host, which bootstraps a new etcd cluster.
     */
    private ClusterSpec here(ClusterSpec before, Path folder) throws IOException {
      Site site = before.site();
      if (site.isMachine()) {
        // The backup's secondary address may belong to another host, so it is detected again.
        List<String> own =
            MachineAddress.ofFamilies(
                site.families(), List.of(address == null ? site.address() : address));
        site =
            new Site(
                site.node(),
                own.getFirst(),
                IpAddresses.withPort(own.getFirst(), site.serverPort()),
                site.names(),
                site.podRange(),
                site.serviceRange(),
                site.domain(),
                site.endpoint(),
                Site.second(own));
      }
      return before.movedTo(ClusterSpec.thisMachine(), folder, site);
    }

    private int restoreStore(List<String> arguments) {
      List<String> words = new ArrayList<>(List.of("kv", "snapshot", "restore"));
      words.addAll(arguments);
      return Main.run(
          new PrintWriter(Writer.nullWriter()),
          spec.commandLine().getErr(),
          words.toArray(String[]::new));
    }
  }
}
