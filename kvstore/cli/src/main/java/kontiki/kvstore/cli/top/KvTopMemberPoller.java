package kontiki.kvstore.cli.top;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import kontiki.kvstore.api.pb.ClusterGrpc;
import kontiki.kvstore.api.pb.MaintenanceGrpc;
import kontiki.kvstore.api.pb.MemberListRequest;
import kontiki.kvstore.api.pb.StatusRequest;
import kontiki.kvstore.cli.KvCommandException;
import kontiki.kvstore.cli.KvConnectionConfig;
import kontiki.pki.transport.GrpcChannels;
import kontiki.pki.transport.HttpsClient;
import kontiki.pki.transport.TlsIdentity;
import org.jspecify.annotations.Nullable;

/**
 * Polls one member and keeps its last two samples. Each poll runs on its own thread, one at a time,
 * so that an unresponsive member does not block the others. Not thread-safe.
 */
final class KvTopMemberPoller implements AutoCloseable {
  private final URI endpoint;
  private final KvConnectionConfig connection;
  private final ManagedChannel channel;
  private final HttpsClient https;
  private @Nullable Channel authenticatedChannel;
  private @Nullable CompletableFuture<KvTopMemberSample> pending;
  private @Nullable KvTopMemberSample previous;
  private @Nullable KvTopMemberSample last;
  private String error = "";

  KvTopMemberPoller(URI endpoint, KvConnectionConfig connection, TlsIdentity identity) {
    this.endpoint = endpoint;
    this.connection = connection;
    this.channel = GrpcChannels.open(List.of(endpoint), identity);
    this.https = HttpsClient.create(identity);
  }

  URI endpoint() {
    return endpoint;
  }

  /** Returns the latest sample, or null if there is none yet or the last poll failed. */
  @Nullable KvTopMemberSample last() {
    return error.isEmpty() ? last : null;
  }

  /** Returns the sample before the latest, or null if there is none. */
  @Nullable KvTopMemberSample previous() {
    return previous;
  }

  /** Returns the error of the last poll, or an empty string if it succeeded. */
  String error() {
    return error;
  }

  /** Starts a poll, unless one is still in flight. */
  void startPoll() {
    if (pending == null) {
      var future = new CompletableFuture<KvTopMemberSample>();
      pending = future;
      Thread.ofVirtual()
          .start(() -> {
            try {
              future.complete(sample());
            } catch (IOException | RuntimeException e) {
              // The auth token may have expired.
              authenticatedChannel = null;
              future.completeExceptionally(e);
            } catch (InterruptedException e) {
              Thread.currentThread().interrupt();
            }
          });
    }
  }

  /** Waits for the poll's result until {@code deadline}, a {@link System#nanoTime} value. */
  void awaitPoll(long deadline) throws InterruptedException {
    var future = pending;
    if (future == null) {
      return;
    }
    try {
      KvTopMemberSample sample =
          future.get(Math.max(0, deadline - System.nanoTime()), TimeUnit.NANOSECONDS);
      previous = last;
      last = sample;
      error = "";
    } catch (TimeoutException e) {
      error = "no response yet";
      return;
    } catch (ExecutionException e) {
      error = errorMessage(Objects.requireNonNullElse(e.getCause(), e));
    }
    pending = null;
  }

  private static String errorMessage(Throwable failure) {
    if (failure instanceof StatusRuntimeException statusError) {
      return KvCommandException.statusMessage(statusError.getStatus());
    }
    return failure.getMessage() == null ? failure.toString() : failure.getMessage();
  }

  private KvTopMemberSample sample() throws IOException, InterruptedException {
    if (authenticatedChannel == null) {
      authenticatedChannel = connection.authenticate(channel);
    }
    Duration timeout = connection.commandTimeout();
    var status =
        MaintenanceGrpc.newBlockingStub(authenticatedChannel)
            .withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS)
            .status(StatusRequest.getDefaultInstance());
    // A serializable read, so it also works without a quorum.
    var cluster =
        ClusterGrpc.newBlockingStub(authenticatedChannel)
            .withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS)
            .memberList(MemberListRequest.getDefaultInstance());
    var request = HttpRequest.newBuilder(endpoint.resolve("/metrics")).timeout(timeout).build();
    var page = https.send(request, HttpResponse.BodyHandlers.ofString());
    if (page.statusCode() != 200) {
      throw new IOException("/metrics returned status " + page.statusCode());
    }
    return new KvTopMemberSample(
        System.nanoTime(), status, cluster, KvTopMetrics.parse(page.body()));
  }

  @Override
  public void close() {
    channel.shutdownNow();
    https.close();
  }
}
