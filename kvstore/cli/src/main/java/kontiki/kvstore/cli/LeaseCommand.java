package kontiki.kvstore.cli;

import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.BlockingClientCall;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import kontiki.base.cli.GroupCommand;
import kontiki.kvstore.api.pb.LeaseGrantRequest;
import kontiki.kvstore.api.pb.LeaseGrpc;
import kontiki.kvstore.api.pb.LeaseKeepAliveRequest;
import kontiki.kvstore.api.pb.LeaseKeepAliveResponse;
import kontiki.kvstore.api.pb.LeaseLeasesRequest;
import kontiki.kvstore.api.pb.LeaseRevokeRequest;
import kontiki.kvstore.api.pb.LeaseTimeToLiveRequest;
import kontiki.kvstore.cli.output.GoFormat;
import kontiki.kvstore.cli.output.ResponsePrinter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "lease",
    description = "Manage leases, which delete their keys when they expire.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      LeaseCommand.Grant.class,
      LeaseCommand.Revoke.class,
      LeaseCommand.TimeToLive.class,
      LeaseCommand.ListLeases.class,
      LeaseCommand.KeepAlive.class,
    })
final class LeaseCommand extends GroupCommand {

  /** Parses a hexadecimal lease ID. */
  static long parseId(String text, String errorPrefix) {
    try {
      return Long.parseLong(text, 16);
    } catch (NumberFormatException e) {
      throw KvCommandException.badArguments(
          errorPrefix + " (" + GoFormat.quote(text) + " is not a number), expecting ID in Hex");
    }
  }

  @Command(
      name = "grant",
      description = "Create a lease.",
      footerHeading = "%nExample:%n",
      footer = "  kontiki kv lease grant 60")
  static final class Grant extends AbstractKvCommand {
    @Parameters(
        paramLabel = "SECONDS",
        description = "The lease's TTL, after which it expires unless kept alive.")
    private long seconds;

    @Override
    public void execute() {
      var request = LeaseGrantRequest.newBuilder().setTTL(seconds).build();
      printer().grant(call(LeaseGrpc.getLeaseGrantMethod(), request));
    }
  }

  @Command(
      name = "revoke",
      description = "Revoke a lease and delete its keys.",
      footerHeading = "%nExample:%n",
      footer = "  kontiki kv lease revoke 32695410dcc0ca06")
  static final class Revoke extends AbstractKvCommand {
    @Parameters(paramLabel = "ID", description = "The lease ID, in hexadecimal.")
    private String lease = "";

    @Override
    public void execute() {
      var printer = printer();
      long id = parseId(lease, "bad lease ID arg");
      try (var store = connection().open()) {
        var request = LeaseRevokeRequest.newBuilder().setID(id).build();
        printer.revoke(id, store.call(LeaseGrpc.getLeaseRevokeMethod(), request));
      } catch (StatusRuntimeException e) {
        throw KvCommandException.failed(
            "failed to revoke lease (" + KvCommandException.statusMessage(e.getStatus()) + ")", e);
      }
    }
  }

  @Command(
      name = "timetolive",
      description = "Show the remaining TTL of a lease.",
      footerHeading = "%nExample:%n",
      footer = "  kontiki kv lease timetolive 32695410dcc0ca06 --keys")
  static final class TimeToLive extends AbstractKvCommand {
    @Parameters(paramLabel = "ID", description = "The lease ID, in hexadecimal.")
    private String lease = "";

    @Option(names = "--keys", description = "Also show the attached keys.")
    private boolean keys;

    @Override
    public void execute() {
      var printer = printer();
      long id = parseId(lease, "bad lease ID arg");
      var request = LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(keys).build();
      printer.timeToLive(call(LeaseGrpc.getLeaseTimeToLiveMethod(), request), keys);
    }
  }

  @Command(
      name = "list",
      description = "List all leases.",
      footerHeading = "%nExample:%n",
      footer = "  kontiki kv lease list")
  static final class ListLeases extends AbstractKvCommand {
    @Override
    public void execute() {
      var printer = printer();
      printer.leases(
          call(LeaseGrpc.getLeaseLeasesMethod(), LeaseLeasesRequest.getDefaultInstance()));
    }
  }

  @Command(
      name = "keep-alive",
      description = "Keep a lease alive until it expires or is revoked, or until Ctrl-C.",
      footerHeading = "%nExample:%n",
      footer = "  kontiki kv lease keep-alive 32695410dcc0ca06")
  static final class KeepAlive extends AbstractKvCommand {
    @Parameters(paramLabel = "ID", description = "The lease ID, in hexadecimal.")
    private String lease = "";

    @Option(names = "--once", description = "Renew the lease once and exit.")
    private boolean once;

    @Override
    public void execute() throws InterruptedException, StatusException {
      var printer = printer();
      long id = parseId(lease, "bad lease ID arg");
      var connection = connection();
      var channel = connection.channel();
      try {
        var stream = LeaseGrpc.newBlockingV2Stub(connection.authenticate(channel)).leaseKeepAlive();
        keepAlive(stream, id, printer, connection.commandTimeout().toNanos());
      } finally {
        channel.shutdownNow();
      }
    }

    private void keepAlive(
        BlockingClientCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> stream,
        long id,
        ResponsePrinter printer,
        long timeoutNanos)
        throws InterruptedException, StatusException {
      while (true) {
        stream.write(LeaseKeepAliveRequest.newBuilder().setID(id).build());
        var response = readResponse(stream, timeoutNanos);
        if (response.getTTL() <= 0) {
          reportExpired(id);
          return;
        }
        printer.keepAlive(response);
        out().flush();
        if (once) {
          return;
        }
        TimeUnit.MILLISECONDS.sleep(response.getTTL() * 1000 / 3);
      }
    }

    private static LeaseKeepAliveResponse readResponse(
        BlockingClientCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> stream, long timeoutNanos)
        throws InterruptedException, StatusException {
      try {
        var response = stream.read(timeoutNanos, TimeUnit.NANOSECONDS);
        if (response != null) {
          return response;
        }
      } catch (TimeoutException e) {
        throw new KvCommandException(
            KvCommandException.ExitCode.BAD_CONNECTION, "context deadline exceeded", e);
      }
      throw new KvCommandException(
          KvCommandException.ExitCode.BAD_CONNECTION, "the store closed the stream");
    }

    private void reportExpired(long id) {
      if (once) {
        throw new KvCommandException(
            KvCommandException.ExitCode.BAD_CONNECTION, "etcdserver: requested lease not found");
      }
      out().line("lease %016x expired or revoked.".formatted(id));
    }
  }
}
