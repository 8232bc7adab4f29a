package kontiki.kvstore.cli.cluster;

import java.util.List;
import kontiki.base.cli.GroupCommand;
import kontiki.kvstore.api.pb.DowngradeRequest;
import kontiki.kvstore.api.pb.DowngradeRequest.DowngradeAction;
import kontiki.kvstore.api.pb.MaintenanceGrpc;
import kontiki.kvstore.cli.AbstractKvCommand;
import kontiki.kvstore.cli.KvCommandException;
import kontiki.kvstore.cli.output.EtcdctlOutputFormat;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "downgrade",
    description = "Prepare an etcd cluster for a downgrade to the previous minor version.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      DowngradeCommand.Validate.class,
      DowngradeCommand.Enable.class,
      DowngradeCommand.Cancel.class
    })
public final class DowngradeCommand extends GroupCommand {

  private static void send(
      AbstractKvCommand command, DowngradeAction action, String name, String version) {
    var printer = command.printer(EtcdctlOutputFormat.ResponseKind.LINE);
    var request = DowngradeRequest.newBuilder().setAction(action).setVersion(version).build();
    var response = command.call(MaintenanceGrpc.getDowngradeMethod(), request);
    printer.auth(
        response, "Downgrade " + name + " success, cluster version " + response.getVersion());
  }

  private static String version(List<String> arguments) {
    if (arguments.isEmpty()) {
      throw KvCommandException.badArguments("TARGET_VERSION not provided");
    }
    if (arguments.size() > 1) {
      throw KvCommandException.badArguments("too many arguments");
    }
    return arguments.getFirst();
  }

  @Command(
      name = "validate",
      description = "Check whether the cluster can be downgraded to a version.",
      footerHeading = "%nExample:%n",
      footer = "  kontiki kv downgrade validate 3.5")
  static final class Validate extends AbstractKvCommand {
    @Parameters(
        arity = "0..*",
        paramLabel = "VERSION",
        description = "The target version, such as 3.5.")
    private List<String> arguments = List.of();

    @Override
    public void execute() {
      send(this, DowngradeAction.VALIDATE, "validate", version(arguments));
    }
  }

  @Command(
      name = "enable",
      description = "Start the downgrade: members may then be restarted on the target version.",
      footerHeading = "%nExample:%n",
      footer = "  kontiki kv downgrade enable 3.5")
  static final class Enable extends AbstractKvCommand {
    @Parameters(
        arity = "0..*",
        paramLabel = "VERSION",
        description = "The target version, such as 3.5.")
    private List<String> arguments = List.of();

    @Override
    public void execute() {
      send(this, DowngradeAction.ENABLE, "enable", version(arguments));
    }
  }

  @Command(
      name = "cancel",
      description = "Cancel the downgrade and keep the current version.",
      footerHeading = "%nExample:%n",
      footer = "  kontiki kv downgrade cancel")
  static final class Cancel extends AbstractKvCommand {
    @Override
    public void execute() {
      send(this, DowngradeAction.CANCEL, "cancel", "");
    }
  }
}
