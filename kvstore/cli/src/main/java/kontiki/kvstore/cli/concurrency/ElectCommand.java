package kontiki.kvstore.cli.concurrency;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import kontiki.kvstore.api.pb.CampaignRequest;
import kontiki.kvstore.api.pb.CampaignResponse;
import kontiki.kvstore.api.pb.ElectionGrpc;
import kontiki.kvstore.api.pb.LeaderRequest;
import kontiki.kvstore.api.pb.RangeResponse;
import kontiki.kvstore.api.pb.ResignRequest;
import kontiki.kvstore.cli.CliInterruptSignal;
import kontiki.kvstore.cli.KvCommandException;
import kontiki.kvstore.cli.output.ResponsePrinter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "elect",
    description = "Campaign in an election until Ctrl-C, or observe the leader.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  kontiki kv elect scheduler host-1",
      "  kontiki kv elect -l scheduler",
    })
public final class ElectCommand extends ConcurrencyCommand {
  /** The same TTL as etcdctl. */
  private static final long TTL_SECONDS = 60;

  private static final long RETRY_MILLIS = 200;

  @Parameters(
      arity = "0..*",
      paramLabel = "NAME [VALUE]",
      description = "The election name, and the value to propose.")
  private List<String> arguments = List.of();

  @Option(
      names = {"-l", "--listen"},
      description = "Observe the current and future leaders without campaigning.")
  private boolean listen;

  @Override
  void acquireAndHold(Channel channel, CliInterruptSignal signal, ResponsePrinter printer)
      throws Exception {
    if (arguments.isEmpty() || arguments.size() > 2) {
      throw KvCommandException.badArguments(
          "elect takes one election name argument and an optional proposal argument");
    }
    var name = ByteString.copyFromUtf8(arguments.getFirst());
    if (arguments.size() == 1) {
      if (!listen) {
        throw KvCommandException.badArguments("no proposal argument but -l not set");
      }
      observe(channel, name, signal, printer);
    } else if (listen) {
      throw KvCommandException.badArguments("proposal given but -l is set");
    } else {
      campaign(channel, name, signal, printer);
    }
  }

  private void campaign(
      Channel channel, ByteString name, CliInterruptSignal signal, ResponsePrinter printer)
      throws InterruptedException {
    try (var session = LeaseSession.open(channel, TTL_SECONDS, timeoutSeconds())) {
      var request =
          CampaignRequest.newBuilder()
              .setName(name)
              .setLease(session.lease())
              .setValue(ByteString.copyFromUtf8(arguments.getLast()))
              .build();
      CampaignResponse elected =
          await(() -> ElectionGrpc.newFutureStub(channel).campaign(request), session, signal);
      printHeldKey(channel, elected.getLeader().getKey(), "elect: session expired", printer);
      holdUntilSignal(session, signal, "elect: session expired");
      var _ =
          ElectionGrpc.newBlockingStub(channel)
              .withDeadlineAfter(timeoutSeconds(), TimeUnit.SECONDS)
              .resign(ResignRequest.newBuilder().setLeader(elected.getLeader()).build());
    }
  }

  /** Prints each leader. Fails over to another member if the current one becomes unavailable. */
  private void observe(
      Channel channel, ByteString name, CliInterruptSignal signal, ResponsePrinter printer)
      throws InterruptedException {
    var request = LeaderRequest.newBuilder().setName(name).build();
    while (!signal.hasArrived()) {
      var stream = ElectionGrpc.newBlockingV2Stub(channel).observe(request);
      var _ = signal.arrived().thenRun(() -> stream.cancel("signal", null));
      try {
        for (var leader = stream.read(); leader != null; leader = stream.read()) {
          printer.get(
              RangeResponse.newBuilder()
                  .setHeader(leader.getHeader())
                  .addKvs(leader.getKv())
                  .build());
          out().flush();
        }
      } catch (StatusException e) {
        if (!signal.hasArrived() && e.getStatus().getCode() != Status.Code.UNAVAILABLE) {
          throw KvCommandException.of(e);
        }
      } finally {
        stream.cancel("observation finished", null);
      }
      if (!signal.hasArrived()) {
        TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
      }
    }
  }
}
