package kontiki.kvstore.cli;

import java.util.List;
import kontiki.kvstore.api.pb.MaintenanceGrpc;
import kontiki.kvstore.api.pb.MoveLeaderRequest;
import kontiki.kvstore.api.pb.StatusRequest;
import kontiki.kvstore.api.pb.StatusResponse;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "move-leader",
    description = {
      "Transfer leadership to another member.",
      "The current leader must be in --endpoints."
    },
    footerHeading = "%nExample:%n",
    footer = "  kontiki kv move-leader 8211f1d0f64f3269")
final class MoveLeaderCommand extends StoreCommand {
  @Parameters(
      arity = "0..*",
      paramLabel = "ID",
      description = "The ID of the new leader, in hexadecimal.")
  private List<String> arguments = List.of();

  @Override
  void ask() {
    require(arguments, 1, "move-leader command needs 1 argument");
    var printer = printer(Format.Answer.LINE);
    long target = MemberCommand.id(arguments.getFirst());
    var connection = options().connection();
    for (String endpoint : options().endpoints()) {
      try (var store = connection.to(List.of(endpoint)).open()) {
        StatusResponse status =
            store.call(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
        if (status.getLeader() == status.getHeader().getMemberId()) {
          var request = MoveLeaderRequest.newBuilder().setTargetID(target).build();
          printer.auth(
              store.call(MaintenanceGrpc.getMoveLeaderMethod(), request),
              "Leadership transferred from %x to %x".formatted(status.getLeader(), target));
          return;
        }
      }
    }
    throw KvFailure.badArguments(
        "no leader endpoint given at "
            + options().endpoints()
            + ": see 'endpoint status --cluster'");
  }
}
