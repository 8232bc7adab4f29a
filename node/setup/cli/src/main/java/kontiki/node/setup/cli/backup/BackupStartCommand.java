package kontiki.node.setup.cli.backup;

import java.io.IOException;
import java.util.List;
import kontiki.node.setup.bootstrap.start.StepPrinter;
import kontiki.node.setup.cli.HostCommand;
import kontiki.node.setup.cli.options.ClusterFlags;
import kontiki.node.setup.maintenance.backup.BackupContext;
import kontiki.node.setup.maintenance.backup.restore.CopyStarter;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.KubeconfigGenerator;
import kontiki.node.setup.spec.ProgramName;
import kontiki.orchestrator.api.value.Names;
import kontiki.orchestrator.client.ApiClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kontiki backup start}: starts the workloads of a namespace's copy. */
@Command(
    name = "start",
    description = {
      "Start the workloads of a copy that 'backup restore --namespace --as' has made.",
      "Its pods reach only each other and DNS. Whatever could affect the original is listed, and"
          + " held back until you allow it. Requires root, on a control plane."
    },
    footer = {
      "",
      "Examples:",
      "  sudo " + ProgramName.IN_HELP + " backup start shop-copy",
      "  sudo " + ProgramName.IN_HELP + " backup start shop-copy --allow services/web",
      "  sudo " + ProgramName.IN_HELP + " backup start shop-copy --allow network"
    })
final class BackupStartCommand extends HostCommand {
  @Parameters(paramLabel = "NAMESPACE", description = "The copy.")
  private String namespace = "";

  @Option(
      names = "--allow",
      paramLabel = "WHAT",
      description =
          "'network' lets the pods connect to what the original's can. RESOURCE or RESOURCE/NAME"
              + " adds objects that are held back. 'all' does both. Repeatable.")
  private List<String> permissions = List.of();

  @Mixin private ClusterFlags dataDir = new ClusterFlags();

  @Override
  public Integer call() throws IOException {
    if (!Names.dnsLabel(namespace).isEmpty()) {
      throw usageError("'" + namespace + "' is not the name of a namespace");
    }
    ClusterSpec cluster = dataDir.controlPlane();
    try (ApiClient api = KubeconfigGenerator.connectAsAdmin(cluster)) {
      BackupContext context = BackupCommand.context(cluster, api, new StepPrinter(out())::step);
      if (reportProblems(new CopyStarter(context, namespace).run(permissions))) {
        throw new IOException("the rest is started: fix the causes, and run this again");
      }
    }
    out().printf("The copy %s is started.%n", namespace);
    return 0;
  }
}
