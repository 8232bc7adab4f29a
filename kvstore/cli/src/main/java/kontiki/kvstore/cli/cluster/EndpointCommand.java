package kontiki.kvstore.cli.cluster;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import kontiki.base.cli.GroupCommand;
import kontiki.kvstore.api.pb.HashKVRequest;
import kontiki.kvstore.api.pb.KVGrpc;
import kontiki.kvstore.api.pb.MaintenanceGrpc;
import kontiki.kvstore.api.pb.RangeRequest;
import kontiki.kvstore.api.pb.StatusRequest;
import kontiki.kvstore.cli.KvCommandException;
import kontiki.kvstore.cli.direct.UnaryKvClient;
import kontiki.kvstore.cli.output.EtcdctlOutputFormat;
import kontiki.kvstore.cli.output.ResponsePrinter;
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
public final class EndpointCommand extends GroupCommand {

  @Option(
      names = "--cluster",
      scope = ScopeType.INHERIT,
      description = "Use all cluster members, not only --endpoints.")
  private boolean cluster;

  /** Base class that gives the subcommands access to {@code --cluster}. */
  abstract static class EndpointSubcommand extends PerEndpointCommand {
    @ParentCommand private EndpointCommand group = new EndpointCommand();

    @Override
    final boolean useAllMembers() {
      return group.cluster;
    }
  }

  @Command(
      name = "health",
      description = "Check that each member can serve a linearizable read.",
      footerHeading = "%nExample:%n",
      footer = "  kontiki kv endpoint health --cluster")
  static final class HealthCheck extends EndpointSubcommand {
    @Override
    public void execute() {
      var printer = printer(EtcdctlOutputFormat.ResponseKind.ROWS);
      var results = new ArrayList<ResponsePrinter.EndpointHealth>();
      forEachEndpoint((endpoint, store) -> results.add(health(endpoint, store)));
      printer.health(results);
      if (!results.stream().allMatch(ResponsePrinter.EndpointHealth::healthy)) {
        throw KvCommandException.failed("unhealthy cluster");
      }
    }

    private static ResponsePrinter.EndpointHealth health(String endpoint, UnaryKvClient store) {
      long start = System.nanoTime();
      String error = "";
      try {
        var request = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("health")).build();
        store.call(KVGrpc.getRangeMethod(), request);
      } catch (StatusRuntimeException e) {
        // A permission error still proves that the member reached a quorum.
        boolean reachedQuorum = e.getStatus().getCode() == Status.Code.PERMISSION_DENIED;
        error = reachedQuorum ? "" : KvCommandException.statusMessage(e.getStatus());
      }
      var took = Duration.ofNanos(System.nanoTime() - start);
      return new ResponsePrinter.EndpointHealth(endpoint, error.isEmpty(), took, error);
    }
  }

  @Command(
      name = "status",
      description = "Show each member's ID, version, size, leader, term and index.",
      footerHeading = "%nExample:%n",
      footer = "  kontiki kv endpoint status --cluster -w table")
  static final class ShowStatus extends EndpointSubcommand {
    @Override
    public void execute() {
      var printer = printer(EtcdctlOutputFormat.ResponseKind.ROWS);
      var results = new ArrayList<ResponsePrinter.EndpointStatus>();
      var failed =
          tryEachEndpoint((endpoint, store) -> {
            var status =
                store.call(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
            results.add(new ResponsePrinter.EndpointStatus(endpoint, status));
          });
      printer.status(results);
      if (!failed.isEmpty()) {
        throw KvCommandException.failed(
            "failed to get the status of endpoint " + String.join(", ", failed));
      }
    }
  }

  @Command(
      name = "hashkv",
      description = "Show the hash of each member's key-value history, for comparison.",
      footerHeading = "%nExample:%n",
      footer = "  kontiki kv endpoint hashkv --cluster")
  static final class ShowHash extends EndpointSubcommand {
    @Option(names = "--rev", paramLabel = "REVISION", description = "The highest revision to hash.")
    private long revision;

    @Override
    public void execute() {
      var printer = printer(EtcdctlOutputFormat.ResponseKind.ROWS);
      var results = new ArrayList<ResponsePrinter.EndpointHash>();
      var request = HashKVRequest.newBuilder().setRevision(revision).build();
      forEachEndpoint((endpoint, store) ->
          results.add(
              new ResponsePrinter.EndpointHash(
                  endpoint, store.call(MaintenanceGrpc.getHashKVMethod(), request))));
      printer.hash(results);
    }
  }
}
