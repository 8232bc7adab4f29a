package kontiki.node.setup.cli.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import kontiki.base.cli.BackupRecord;
import kontiki.base.cli.DataLoss;
import kontiki.node.setup.bootstrap.start.StepPrinter;
import kontiki.node.setup.cli.HostCommand;
import kontiki.node.setup.maintenance.backup.BackupContext;
import kontiki.node.setup.maintenance.backup.BackupScope;
import kontiki.node.setup.maintenance.backup.restore.BackupSource;
import kontiki.node.setup.maintenance.backup.restore.ClaimRestorer;
import kontiki.node.setup.maintenance.backup.restore.NamespaceContent;
import kontiki.node.setup.maintenance.backup.restore.NamespaceRestorer;
import kontiki.node.setup.maintenance.backup.restore.VolumeOptions;
import kontiki.node.setup.maintenance.backup.restore.VolumeOptions.Choice;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.KubeconfigGenerator;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.objects.volume.NodeDisk;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** A picocli mixin with the flags of {@code backup restore} for a namespace or a PVC. */
final class NamespaceRestoreFlags {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec = CommandSpec.create();

  @Option(
      names = {"-n", "--namespace"},
      paramLabel = "NAME",
      description = "Restore only this namespace, into the running cluster.")
  private @Nullable String namespace;

  @Option(
      names = "--pvc",
      paramLabel = "NAME",
      description =
          "With --namespace: restore only this PVC. If it exists, its data is replaced, and its"
              + " pods are deleted. 'ctl undo pvc/NAME' brings the replaced data back.")
  private @Nullable String claim;

  @Option(
      names = "--kept-volumes",
      description =
          "With --namespace: use the newest data that nodes keep of deleted PVCs. This is the"
              + " default, unless --id is given or the right data is unclear.")
  private boolean keptVolumes;

  @Option(
      names = "--backup-volumes",
      description =
          "With --namespace: use the backup's data, even if nodes keep newer data of deleted PVCs.")
  private boolean backupVolumes;

  @Option(
      names = "--volume",
      paramLabel = "VOLUME",
      description =
          "With --namespace: give this volume of 'ctl claims --deleted' to its PVC. Repeatable.")
  private List<String> volumes = List.of();

  @Option(
      names = "--skip-space-check",
      description = "With --namespace: write volumes that seem not to fit, such as sparse files.")
  private boolean skipsSpaceCheck;

  @Option(
      names = "--as",
      paramLabel = "NAME",
      description = "With --namespace: the name of the new namespace, or PVC (default: the same).")
  private @Nullable String newName;

  @Option(
      names = "--to-node",
      paramLabel = "[OLD=]NEW",
      description = "With --namespace: the node for all volumes, or for those of OLD. Repeatable.")
  private List<String> newNodes = List.of();

  boolean isGiven() {
    return namespace != null;
  }

  BackupScope scope() {
    return new BackupScope(
        Objects.requireNonNullElse(namespace, ""), Objects.requireNonNullElse(claim, ""));
  }

  /** Throws a usage error if these flags are invalid, or contradict each other. */
  void check() {
    if (namespace == null && (newName != null || !newNodes.isEmpty())) {
      throw usageError("--as and --to-node need --namespace");
    }
    if (namespace == null && (claim != null || keptVolumes)) {
      throw usageError("--pvc and --kept-volumes need --namespace");
    }
    if (namespace == null && (backupVolumes || !volumes.isEmpty() || skipsSpaceCheck)) {
      throw usageError("--backup-volumes, --volume and --skip-space-check need --namespace");
    }
    if (keptVolumes && backupVolumes) {
      throw usageError("--kept-volumes and --backup-volumes contradict each other");
    }
    if ((keptVolumes || !volumes.isEmpty()) && newName != null) {
      throw usageError("--kept-volumes and --volume restore under the original name: omit --as");
    }
    if (!volumes.stream().allMatch(NodeDisk::isHandle)) {
      throw usageError("--volume takes a name from the column VOLUME of 'ctl claims --deleted'");
    }
    for (String name :
        Stream.of(namespace, claim == null ? newName : null).filter(Objects::nonNull).toList()) {
      if (!name.matches("[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?")) {
        throw usageError("'" + name + "' is not the name of a namespace");
      }
    }
    for (String name : Stream.of(claim, newName).filter(Objects::nonNull).toList()) {
      if (!name.matches("[a-z0-9]([-.a-z0-9]{0,251}[a-z0-9])?")) {
        throw usageError("'" + name + "' is not the name of a PVC");
      }
    }
    if (newNodes.stream().anyMatch(one -> !one.matches("([a-z0-9.-]+=)?[a-z0-9][a-z0-9.-]*"))) {
      throw usageError("--to-node takes a node's name, or OLD=NEW");
    }
    var _ = volumeOptions();
  }

  private VolumeOptions volumeOptions() {
    Map<String, String> nodes = new HashMap<>();
    for (String move : newNodes) {
      int equals = move.indexOf('=');
      String node = move.substring(equals + 1);
      String other = nodes.put(move.substring(0, Math.max(0, equals)), node);
      if (other != null && !other.equals(node)) {
        throw usageError(
            "--to-node names both %s and %s for the same volumes".formatted(other, node));
      }
    }
    Choice choice = isMatched("--id") ? Choice.UNDECIDED : Choice.NEWEST;
    if (keptVolumes || backupVolumes) {
      choice = keptVolumes ? Choice.KEPT : Choice.BACKUP;
    }
    return new VolumeOptions(nodes, choice, Set.copyOf(volumes), !skipsSpaceCheck);
  }

  /** Returns whether the user gave an option of the command that has this mixin. */
  private boolean isMatched(String option) {
    return spec.commandLine().getParseResult().hasMatchedOption(option);
  }

  private ParameterException usageError(String message) {
    return new ParameterException(spec.commandLine(), message);
  }

  /**
   * Restores the namespace or PVC into the running cluster.
   *
   * @param work an empty directory for temporary files
   */
  void restore(HostCommand command, ClusterSpec cluster, BackupSource backup, Path work)
      throws IOException {
    String name = Objects.requireNonNull(namespace);
    StepPrinter printer = new StepPrinter(command.out());
    try (ApiClient api = KubeconfigGenerator.connectAsAdmin(cluster)) {
      BackupContext context = BackupCommand.context(cluster, api, printer::step);
      NamespaceContent content =
          NamespaceContent.read(
              backup.extract(Files.createDirectory(work.resolve("cluster"))), name);
      if (claim != null) {
        restoreClaim(command, cluster, context, backup, content);
        return;
      }
      var request =
          new NamespaceRestorer.Request(
              name, Objects.requireNonNullElse(newName, name), volumeOptions());
      if (command.reportProblems(new NamespaceRestorer(context, backup, content, request).run())) {
        throw new IOException(
            "the rest is restored, and the pods of a missing volume wait for it: fix the causes,"
                + " and run this again");
      }
      command
          .out()
          .printf("Namespace %s is restored from backup %s.%n", request.target(), backup.id());
      if (request.isCopy()) {
        String start = cluster.slot().command("backup start " + request.target());
        command.out().printf("Its workloads are stopped. To start them: sudo %s%n", start);
      }
    }
  }

  private void restoreClaim(
      HostCommand command,
      ClusterSpec cluster,
      BackupContext context,
      BackupSource backup,
      NamespaceContent content)
      throws IOException {
    if (!(backup instanceof BackupSource.Whole whole)) {
      throw new IOException(backup + " has no volumes: name the destination of full backups");
    }
    String source = Objects.requireNonNull(claim);
    var request =
        new ClaimRestorer.Request(
            Objects.requireNonNull(namespace),
            source,
            Objects.requireNonNullElse(newName, source),
            volumeOptions());
    boolean yes = spec.commandLine().getParseResult().matchedOptionValue("--yes", false);
    ClaimRestorer.LossPrompt prompt =
        loss ->
            new DataLoss(
                    cluster.slot().description(),
                    List.of(loss),
                    BackupRecord.lastBackup(cluster.dataDirectory()))
                .confirm(yes, command.err());
    String origin =
        new ClaimRestorer(context, whole, request)
            .run(content, prompt)
            .map(copy -> "from backup " + copy.backup())
            .orElse(
                "with the data that its node has kept. For the backup's older data, run this again"
                    + " with --backup-volumes");
    command.out().printf("PVC %s/%s is restored %s.%n", namespace, request.target(), origin);
  }
}
