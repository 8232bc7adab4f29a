package kontiki.kvstore.cli.concurrency;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import kontiki.kvstore.api.pb.KVGrpc;
import kontiki.kvstore.api.pb.RangeRequest;
import kontiki.kvstore.api.pb.RangeResponse;
import kontiki.kvstore.cli.AbstractKvCommand;
import kontiki.kvstore.cli.CliInterruptSignal;
import kontiki.kvstore.cli.KvCommandException;
import kontiki.kvstore.cli.output.ResponsePrinter;
import kontiki.pki.ca.TerminalWriter;

/** Base class for {@code lock} and {@code elect}, which hold a key until a signal releases it. */
abstract class ConcurrencyCommand extends AbstractKvCommand {
  private static final long RETRY_MILLIS = 200;

  /** Runs the command. If it throws after a signal, this class prints the error. */
  abstract void acquireAndHold(Channel channel, CliInterruptSignal signal, ResponsePrinter printer)
      throws Exception;

  @Override
  public final void execute() throws Exception {
    var printer = printer();
    var connection = connection();
    var channel = connection.channel();
    try (var signal = CliInterruptSignal.install()) {
      try {
        acquireAndHold(connection.authenticate(channel), signal, printer);
        signal.setExitCode(0);
      } catch (RuntimeException e) {
        var failure =
            e instanceof StatusRuntimeException statusError
                ? KvCommandException.of(statusError)
                : e;
        if (failure instanceof picocli.CommandLine.IExitCodeGenerator exitCodeSource) {
          signal.setExitCode(exitCodeSource.getExitCode());
        }
        if (signal.hasArrived()) {
          System.err.println(TerminalWriter.escape("error: " + failure.getMessage()));
        }
        throw failure;
      } finally {
        out().flush();
        channel.shutdownNow();
      }
    }
  }

  final long timeoutSeconds() {
    return Math.max(1, connection().commandTimeout().toSeconds());
  }

  /** Prints the held key, or fails if the key no longer exists. */
  final void printHeldKey(
      Channel channel, ByteString key, String lostMessage, ResponsePrinter printer) {
    RangeResponse held =
        KVGrpc.newBlockingStub(channel)
            .withDeadlineAfter(timeoutSeconds(), TimeUnit.SECONDS)
            .range(RangeRequest.newBuilder().setKey(key).build());
    if (held.getKvsCount() == 0) {
      throw KvCommandException.failed(lostMessage);
    }
    printer.get(held);
    out().flush();
  }

  /** Waits for a call, retrying while the member is unavailable. A signal cancels the call. */
  static <T> T await(
      Supplier<ListenableFuture<T>> startCall, LeaseSession session, CliInterruptSignal signal)
      throws InterruptedException {
    while (true) {
      var call = startCall.get();
      var response = completable(call);
      try {
        var _ = CompletableFuture.anyOf(response, signal.arrived(), session.lost()).join();
      } catch (CompletionException e) {
        if (!(e.getCause() instanceof StatusRuntimeException statusError)) {
          throw e;
        }
        if (statusError.getStatus().getCode() != Status.Code.UNAVAILABLE) {
          throw statusError;
        }
        TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
        continue;
      }
      if (response.isDone() && !signal.hasArrived()) {
        return response.join();
      }
      call.cancel(true);
      throw KvCommandException.failed(signal.hasArrived() ? "context canceled" : "session expired");
    }
  }

  /** Blocks until a signal arrives. Throws if the lease expires first. */
  static void holdUntilSignal(LeaseSession session, CliInterruptSignal signal, String lostMessage) {
    var _ = CompletableFuture.anyOf(signal.arrived(), session.lost()).join();
    if (!signal.hasArrived()) {
      throw KvCommandException.failed(lostMessage);
    }
  }

  private static <T> CompletableFuture<T> completable(ListenableFuture<T> call) {
    CompletableFuture<T> future = new CompletableFuture<>();
    call.addListener(
        () -> {
          try {
            future.complete(Futures.getDone(call));
          } catch (ExecutionException e) {
            future.completeExceptionally(e.getCause() == null ? e : e.getCause());
          } catch (CancellationException e) {
            future.completeExceptionally(e);
          }
        },
        Runnable::run);
    return future;
  }
}
