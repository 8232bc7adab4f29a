package kontiki.kvstore.cli.top;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import kontiki.kvstore.api.pb.ClusterGrpc;
import kontiki.kvstore.api.pb.MaintenanceGrpc;
import kontiki.kvstore.api.pb.MemberListRequest;
import kontiki.kvstore.api.pb.StatusRequest;
import kontiki.kvstore.cli.ConnectedCommand;
import kontiki.kvstore.cli.Connection;
import kontiki.pki.transport.GrpcChannels;
import kontiki.pki.transport.HttpsClient;
import kontiki.pki.transport.TlsIdentity;
import org.jspecify.annotations.Nullable;

/**
 * Polls one member and keeps its last two samples. Each poll runs on its own thread, one at a time,
 * so that an unresponsive member does not block the others. Not thread-safe.
 */
final class Observed implements AutoCloseable {
  private final URI endpoint;
  private final Connection connection;
  private final ManagedChannel channel;
  private final HttpsClient https;
  private @Nullable Channel calls;
  private @Nullable CompletableFuture<Sample> asked;
  private @Nullable Sample before;
  private @Nullable Sample last;
  private String problem = "";

  Observed(URI endpoint, Connection connection, TlsIdentity identity) {
    this.endpoint = endpoint;
    this.connection = connection;
    this.channel = GrpcChannels.open(List.of(endpoint), identity);
    this.https = HttpsClient.create(identity);
  }

  URI endpoint() {
    return endpoint;
  }

  /** Returns the latest sample, or null if there is none yet or the last poll failed. */
  @Nullable Sample last() {
    return problem.isEmpty() ? last : null;
  }

  /** Returns the sample before the latest, or null if there is none. */
  @Nullable Sample before() {
    return before;
  }

  /** Returns the error of the last poll, or an empty string if it succeeded. */
  String problem() {
    return problem;
  }

  /** Starts a poll, unless one is still in flight. */
  void ask() {
    if (asked == null) {
      var answer = new CompletableFuture<Sample>();
      asked = answer;
      Thread.ofVirtual()
          .start(() -> {
            try {
              answer.complete(sample());
            } catch (IOException | RuntimeException e) {
              // The auth token may have expired.
              calls = null;
              answer.completeExceptionally(e);
            } catch (InterruptedException e) {
              Thread.currentThread().interrupt();
            }
          });
    }
  }

  /** Waits for the poll's result until {@code deadline}, a {@link System#nanoTime} value. */
  void take(long deadline) throws InterruptedException {
    var answer = asked;
    if (answer == null) {
      return;
    }
    try {
      Sample sample = answer.get(Math.max(0, deadline - System.nanoTime()), TimeUnit.NANOSECONDS);
      before = last;
      last = sample;
      problem = "";
    } catch (TimeoutException e) {
      problem = "no response yet";
      return;
    } catch (ExecutionException e) {
      problem = ConnectedCommand.reason(e);
    }
    asked = null;
  }

  private Sample sample() throws IOException, InterruptedException {
    if (calls == null) {
      calls = connection.calls(channel);
    }
    Duration time = connection.command();
    var status =
        MaintenanceGrpc.newBlockingStub(calls)
            .withDeadlineAfter(time.toNanos(), TimeUnit.NANOSECONDS)
            .status(StatusRequest.getDefaultInstance());
    // A serializable read, so it also works without a quorum.
    var cluster =
        ClusterGrpc.newBlockingStub(calls)
            .withDeadlineAfter(time.toNanos(), TimeUnit.NANOSECONDS)
            .memberList(MemberListRequest.getDefaultInstance());
    var request = HttpRequest.newBuilder(endpoint.resolve("/metrics")).timeout(time).build();
    var page = https.send(request, HttpResponse.BodyHandlers.ofString());
    if (page.statusCode() != 200) {
      throw new IOException("/metrics returned status " + page.statusCode());
    }
    return new Sample(System.nanoTime(), status, cluster, Scrape.parse(page.body()));
  }

  @Override
  public void close() {
    channel.shutdownNow();
    https.close();
  }
}
