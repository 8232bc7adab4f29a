package kontiki.kvstore.cli.cluster;

import kontiki.base.cli.GroupCommand;
import kontiki.kvstore.api.pb.AlarmMember;
import kontiki.kvstore.api.pb.AlarmRequest;
import kontiki.kvstore.api.pb.AlarmResponse;
import kontiki.kvstore.api.pb.MaintenanceGrpc;
import kontiki.kvstore.cli.AbstractKvCommand;
import picocli.CommandLine.Command;

@Command(
    name = "alarm",
    description = "List and disarm alarms, such as NOSPACE.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {AlarmCommand.ListAlarms.class, AlarmCommand.Disarm.class})
public final class AlarmCommand extends GroupCommand {

  private static AlarmResponse list(AbstractKvCommand command) {
    var request = AlarmRequest.newBuilder().setAction(AlarmRequest.AlarmAction.GET).build();
    return command.call(MaintenanceGrpc.getAlarmMethod(), request);
  }

  @Command(
      name = "list",
      description = "List all alarms.",
      footerHeading = "%nExample:%n",
      footer = "  kontiki kv alarm list")
  static final class ListAlarms extends AbstractKvCommand {
    @Override
    public void execute() {
      printer().alarms(list(this));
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
      // A member ignores a request that does not name one alarm and its member.
      var disarmed = AlarmResponse.newBuilder();
      for (AlarmMember alarm : list(this).getAlarmsList()) {
        var request =
            AlarmRequest.newBuilder()
                .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
                .setMemberID(alarm.getMemberID())
                .setAlarm(alarm.getAlarm())
                .build();
        disarmed.addAllAlarms(call(MaintenanceGrpc.getAlarmMethod(), request).getAlarmsList());
      }
      printer().alarms(disarmed.build());
    }
  }
}
