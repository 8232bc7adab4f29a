package kontiki.pki.ca;

import kontiki.pki.ca.internal.cli.KubeconfigOptions;
import kontiki.pki.ca.internal.cli.PkiExportCommand;
import kontiki.pki.ca.internal.cli.PkiImportCommand;
import kontiki.pki.ca.internal.cli.PkiInitCommand;
import kontiki.pki.ca.internal.cli.PkiInspectCommand;
import kontiki.pki.ca.internal.cli.PkiIssueCommand;
import kontiki.pki.ca.internal.cli.PkiRenewCommand;
import kontiki.pki.ca.internal.cli.PkiRevokeCommand;
import kontiki.pki.ca.internal.cli.PkiVerifyCommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code kontiki pki}: manages the certificates of a cluster. */
@Command(
    name = "pki",
    description = "Create and verify certificates.",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      PkiInitCommand.class,
      PkiListCommand.class,
      PkiVerifyCommand.class,
      PkiRenewCommand.class,
      PkiIssueCommand.class,
      PkiInspectCommand.class,
      PkiExportCommand.class,
      PkiImportCommand.class,
      PkiRevokeCommand.class,
      PkiRotateCommand.class
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  # create all certificates for three etcd members and one node in ./pki",
      "  kontiki pki init --dir pki --members m1=10.0.0.1,m2=10.0.0.2,m3=10.0.0.3 \\",
      "      --nodes n1=10.0.0.11 --api-server-san 10.0.0.1,api.example.com",
      "  # show expiry times",
      "  kontiki pki list --dir pki",
      "  # renew certificates that are past two thirds of their validity",
      "  kontiki pki renew --dir pki",
      "  # check all certificates and keys (exit code 1 on a problem)",
      "  kontiki pki verify --dir pki",
      "  # issue a user certificate, then revoke it",
      "  kontiki pki issue apiserver alice --group developers --life 30d --dir pki",
      "  kontiki pki revoke apiserver/alice --dir pki"
    })
public final class PkiCommand implements Runnable, KubeconfigOptions.Parent {
  private final CaConsumers consumers;
  private final ClusterAccess clusterAccess;

  @Spec private CommandSpec spec = CommandSpec.create();

  /** Creates the command for directories whose only users read the files directly. */
  public PkiCommand() {
    this(CaConsumers.FILE_READERS);
  }

  /**
   * Creates the command.
   *
   * @param consumers the users to wait for during a CA rotation
   */
  public PkiCommand(CaConsumers consumers) {
    this(consumers, ClusterAccess.NONE);
  }

  /** Creates the command for directories that may belong to a Kubernetes cluster. */
  public PkiCommand(CaConsumers consumers, ClusterAccess clusterAccess) {
    this.consumers = consumers;
    this.clusterAccess = clusterAccess;
  }

  @Override
  public ClusterAccess clusterAccess() {
    return clusterAccess;
  }

  CaConsumers consumers() {
    return consumers;
  }

  /** Prints the help when no subcommand is given. */
  @Override
  public void run() {
    spec.commandLine().usage(spec.commandLine().getOut());
  }
}
