package kontiki.kvstore.cli;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import kontiki.kvstore.api.pb.HashKVRequest;
import kontiki.kvstore.api.pb.KVGrpc;
import kontiki.kvstore.api.pb.MaintenanceGrpc;
import kontiki.kvstore.api.pb.RangeRequest;
import kontiki.kvstore.api.pb.StatusRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.ScopeType;

@Command(
    name = "endpoint",
    description = "Show the health, status or hash of each endpoint.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      EndpointCommand.HealthCheck.class,
      EndpointCommand.ShowStatus.class,
      EndpointCommand.ShowHash.class,
    })
final class EndpointCommand extends GroupCommand {

  @Option(
      names = "--cluster",
      scope = ScopeType.INHERIT,
      description = "Use all cluster members, not only --endpoints.")
  private boolean cluster;

  /** Base class that gives the subcommands access to {@code --cluster}. */
  abstract static class OfGroup extends EachEndpoint {
    @ParentCommand private EndpointCommand group = new EndpointCommand();

    @Override
    final boolean cluster() {
      return group.cluster;
    }
  }

  @Command(
      name = "health",
      description = "Check that each member can serve a linearizable read.",
      footerHeading = "%nExample:%n",
      footer = "  kontiki kv endpoint health --cluster")
  static final class HealthCheck extends OfGroup {
    @Override
    void ask() {
      var printer = printer(Format.Answer.ROWS);
      var all = new ArrayList<Printer.Health>();
      each((endpoint, store) -> all.add(health(endpoint, store)));
      printer.health(all);
      if (!all.stream().allMatch(Printer.Health::healthy)) {
        throw new KvFailure(KvFailure.Exit.ERROR, "unhealthy cluster");
      }
    }

    private static Printer.Health health(String endpoint, Store store) {
      long start = System.nanoTime();
      String error = "";
      try {
        var request = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("health")).build();
        store.call(KVGrpc.getRangeMethod(), request);
      } catch (StatusRuntimeException e) {
        // A permission error still proves that the member reached a quorum.
        boolean answered = e.getStatus().getCode() == Status.Code.PERMISSION_DENIED;
        error = answered ? "" : KvFailure.text(e.getStatus());
      }
      var took = Duration.ofNanos(System.nanoTime() - start);
      return new Printer.Health(endpoint, error.isEmpty(), took, error);
    }
  }

  @Command(
      name = "status",
      description = "Show each member's ID, version, size, leader, term and index.",
      footerHeading = "%nExample:%n",
      footer = "  kontiki kv endpoint status --cluster -w table")
  static final class ShowStatus extends OfGroup {
    @Override
    void ask() {
      var printer = printer(Format.Answer.ROWS);
      var all = new ArrayList<Printer.EndpointStatus>();
      var failed = new ArrayList<String>();
      each((endpoint, store) -> {
        try {
          var status =
              store.call(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
          all.add(new Printer.EndpointStatus(endpoint, status));
        } catch (StatusRuntimeException e) {
          failed.add(endpoint + " (" + KvFailure.text(e.getStatus()) + ")");
        }
      });
      printer.status(all);
      if (!failed.isEmpty()) {
        throw new KvFailure(
            KvFailure.Exit.ERROR,
            "failed to get the status of endpoint " + String.join(", ", failed));
      }
    }
  }

  @Command(
      name = "hashkv",
      description = "Show the hash of each member's key-value history, for comparison.",
      footerHeading = "%nExample:%n",
      footer = "  kontiki kv endpoint hashkv --cluster")
  static final class ShowHash extends OfGroup {
    @Option(names = "--rev", paramLabel = "REVISION", description = "The highest revision to hash.")
    private long revision;

    @Override
    void ask() {
      var printer = printer(Format.Answer.ROWS);
      var all = new ArrayList<Printer.EndpointHash>();
      var request = HashKVRequest.newBuilder().setRevision(revision).build();
      each((endpoint, store) ->
          all.add(
              new Printer.EndpointHash(
                  endpoint, store.call(MaintenanceGrpc.getHashKVMethod(), request))));
      printer.hash(all);
    }
  }
}
