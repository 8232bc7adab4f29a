package kontiki.kvstore.cli.cluster;

import kontiki.base.cli.GroupCommand;
import kontiki.kvstore.api.pb.AlarmRequest;
import kontiki.kvstore.api.pb.MaintenanceGrpc;
import kontiki.kvstore.cli.AbstractKvCommand;
import picocli.CommandLine.Command;

@Command(
    name = "alarm",
    description = "List and disarm alarms, such as NOSPACE.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {AlarmCommand.ListAlarms.class, AlarmCommand.Disarm.class})
public final class AlarmCommand extends GroupCommand {

  private static void send(AbstractKvCommand command, AlarmRequest.AlarmAction action) {
    var request = AlarmRequest.newBuilder().setAction(action).build();
    command.printer().alarms(command.call(MaintenanceGrpc.getAlarmMethod(), request));
  }

  @Command(
      name = "list",
      description = "List all alarms.",
      footerHeading = "%nExample:%n",
      footer = "  kontiki kv alarm list")
  static final class ListAlarms extends AbstractKvCommand {
    @Override
    public void execute() {
      send(this, AlarmRequest.AlarmAction.GET);
    }
  }

  @Command(
      name = "disarm",
      description = "Disarm all alarms.",
      footerHeading = "%nExample:%n",
      footer = "  kontiki kv alarm disarm")
  static final class Disarm extends AbstractKvCommand {
    @Override
    public void execute() {
      send(this, AlarmRequest.AlarmAction.DEACTIVATE);
    }
  }
}
