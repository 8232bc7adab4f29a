package kontiki.node.setup.cli.migrate;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import kontiki.node.setup.bootstrap.start.StepPrinter;
import kontiki.node.setup.cli.HostCommand;
import kontiki.node.setup.cli.options.DataDirFlag;
import kontiki.node.setup.host.system.DirectoryTrees;
import kontiki.node.setup.maintenance.backup.ClusterBackup;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.NetworkSpec;
import kontiki.node.setup.spec.ProgramName;
import kontiki.pki.ca.PkiDirectory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code kontiki migrate}: creates a data directory from a kubeadm control plane. */
@Command(
    name = "migrate",
    mixinStandardHelpOptions = true,
    subcommands = MigrateNodeCommand.class,
    description = {
      "Take over a kubeadm cluster: copy its objects, CA, service account key and flags into a",
      "Kontiki control plane on this host. Kubelets and pods keep running, and etcd and kubeadm's",
      "files are only read. Run it as root on a control plane node."
    },
    footer = {
      "",
      "Examples:",
      "  sudo " + ProgramName.IN_HELP + " migrate --check     while the cluster is running",
      "  sudo " + ProgramName.IN_HELP + " migrate             after stopping all but etcd",
      "  sudo " + ProgramName.IN_HELP + " init                after stopping etcd too"
    })
public final class MigrateCommand extends HostCommand {
  private static final String DATABASE = "converted.db";

  @Option(
      names = "--check",
      description =
          "Change nothing. List what would move and what Kontiki lacks, and exit with code 1 if the"
              + " migration would fail.")
  private boolean check;

  @Mixin private MigrationFlags flags = new MigrationFlags();

  @Mixin private DataDirFlag dataDir = new DataDirFlag();

  @Override
  public Integer call() throws IOException, InterruptedException {
    KubeadmControlPlane source = KubeadmControlPlane.read(flags.kubernetesDirectory);
    ClusterConverter converter =
        new ClusterConverter(
            source,
            new KubeadmCredentials(source),
            flags,
            new StepPrinter(out()),
            new MigrationReport());
    if (check) {
      check(converter);
    } else {
      source.requireStopped();
      migrate(converter);
    }
    return 0;
  }

  private void check(ClusterConverter converter) throws IOException, InterruptedException {
    Path temporary = Files.createTempDirectory("kontiki-migrate");
    // Also delete these copies of the Secrets after Ctrl-C.
    Stream.of("", DATABASE, ClusterConverter.SNAPSHOT)
        .forEach(name -> temporary.resolve(name).toFile().deleteOnExit());
    try {
      var _ = convert(converter, temporary.resolve(DATABASE));
    } finally {
      DirectoryTrees.delete(temporary);
    }
    out()
        .println(
            converter.report().objectCount() + " objects can be migrated. Nothing was changed.");
  }

  private void migrate(ClusterConverter converter) throws IOException, InterruptedException {
    ClusterDataDirLayout layout = new ClusterDataDirLayout(dataDir.directory());
    try (StagingDirectory staging = new StagingDirectory(layout)) {
      Path database = staging.path().resolve(DATABASE);
      ClusterSpec cluster = convert(converter, database);
      converter.credentials().writeTo(PkiDirectory.empty(layout.pki()));
      ClusterBackup.restoreDatastore(database, cluster, this::restore);
      staging.commit(cluster);
    }
    converter
        .printer()
        .step("migrated " + converter.report().objectCount() + " objects to " + layout.root());
    String option =
        layout.root().equals(ClusterDataDirLayout.DEFAULT_ROOT)
            ? ""
            : " --data-dir " + layout.root();
    out()
        .println(
            "Now stop etcd on this host, and start the control plane with '"
                + ProgramName.NAME
                + " init"
                + option
                + "'.");
  }

  /** Prints the report, and throws if it has errors. */
  private ClusterSpec convert(ClusterConverter converter, Path database)
      throws IOException, InterruptedException {
    Optional<ClusterSpec> converted = converter.convert(database, dataDir.directory(), check);
    MigrationReport report = converter.report();
    report.printCounts(out());
    converted.ifPresent(this::printSettings);
    report.warnings().forEach(this::warn);
    reportProblems(report.errors());
    return converted.orElseThrow(() ->
        new IOException(
            "the cluster cannot be migrated until these errors are fixed; nothing was changed"));
  }

  private void printSettings(ClusterSpec cluster) {
    NetworkSpec network = cluster.network();
    out()
        .printf(
            "Node %s, API server %s, pods %s, Services %s, domain %s%n",
            network.node(),
            network.publicEndpoint(),
            network.podCidr(),
            network.serviceCidr(),
            network.domain());
    cluster
        .arguments()
        .byComponent()
        .forEach((component, arguments) -> {
          out().println("Flags for " + component + ":");
          arguments.forEach(flag -> out().println("  --" + flag));
        });
    out().println();
  }

  /** The restore raises the revision and marks it compacted, so that every client lists again. */
  private int restore(List<String> arguments) {
    Stream<String> command = Stream.of("kv", "snapshot", "restore", "--skip-hash-check");
    return runCommand(
        new PrintWriter(Writer.nullWriter()), Stream.concat(command, arguments.stream()).toList());
  }
}
