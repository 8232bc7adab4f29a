package kontiki.node.setup.cli.backup;

import java.io.IOException;
import java.util.List;
import kontiki.base.cli.DataLoss;
import kontiki.base.cli.YesFlag;
import kontiki.node.setup.bootstrap.start.StepPrinter;
import kontiki.node.setup.cli.HostCommand;
import kontiki.node.setup.cli.HostDataLoss;
import kontiki.node.setup.cli.options.ClusterFlags;
import kontiki.node.setup.maintenance.backup.BackupCleaner;
import kontiki.node.setup.maintenance.backup.BackupContext;
import kontiki.node.setup.maintenance.backup.BackupPlan;
import kontiki.node.setup.maintenance.backup.BackupRepository;
import kontiki.node.setup.maintenance.backup.BackupSettings;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.KubeconfigGenerator;
import kontiki.node.setup.spec.ProgramName;
import kontiki.orchestrator.client.ApiClient;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kontiki backup rm}: deletes backups, or lets the copies of deleted volumes expire. */
@Command(
    name = "rm",
    aliases = "delete",
    description =
        "Delete full backups from the cluster's destination, with the data that only they use."
            + " It lists what would be lost, and asks first. Requires root, on a control plane.",
    footer = {
      "",
      "Examples:",
      "  sudo " + ProgramName.IN_HELP + " backup rm 20260131-030000",
      "  sudo " + ProgramName.IN_HELP + " backup rm --deleted shop/data"
    })
final class BackupRemoveCommand extends HostCommand {
  @Parameters(paramLabel = "ID", description = "A backup, as 'backup ls' shows it.")
  private List<String> ids = List.of();

  @Option(names = "--force", description = "Also if it has the newest good copy of a volume.")
  private boolean force;

  @Option(
      names = "--deleted",
      arity = "0..1",
      fallbackValue = "",
      paramLabel = "NAMESPACE[/PVC]",
      description =
          "Instead, stop keeping the last copies of deleted and excluded volumes."
              + " They expire with the backups that have them now.")
  private @Nullable String deleted;

  @Option(names = "--all", description = "With --deleted and no name: those of all namespaces.")
  private boolean all;

  @Mixin private YesFlag yes = new YesFlag();
  @Mixin private ClusterFlags dataDir = new ClusterFlags();

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (ids.isEmpty() == (deleted == null)) {
      throw usageError("name the backups to delete, or give --deleted");
    }
    if (all != "".equals(deleted)) {
      throw usageError("--deleted needs either a namespace, NAMESPACE/PVC or --all");
    }
    ClusterSpec cluster = dataDir.controlPlane();
    try (ApiClient api = KubeconfigGenerator.connectAsAdmin(cluster)) {
      BackupContext context = BackupCommand.context(cluster, api, new StepPrinter(out())::step);
      BackupSettings settings = context.settings().read();
      List<String> errors =
          BackupCommand.runExclusively(
              context,
              cluster,
              (lease, _) -> remove(cluster, context, context.openForWriting(settings, lease)));
      return reportProblems(errors) ? FAILED : 0;
    }
  }

  private List<String> remove(
      ClusterSpec cluster, BackupContext context, BackupRepository repository) throws IOException {
    BackupCleaner cleaner = new BackupCleaner(repository, context.progress());
    BackupCleaner.Confirmation confirmation =
        (lost, remaining) ->
            new DataLoss(HostDataLoss.nameOf(cluster), lost, remaining).confirm(yes.isSet(), err());
    if (deleted == null) {
      return cleaner.remove(ids, context.status().state().discarded(), force, confirmation);
    }
    cleaner.discard(
        claim -> all || claim.equals(deleted) || BackupPlan.namespaceOf(claim).equals(deleted),
        context.status(),
        confirmation);
    return List.of();
  }
}
