package kontiki.chaos.cluster;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import kontiki.base.time.Poller;
import kontiki.kvstore.api.pb.KVGrpc;
import kontiki.kvstore.api.pb.MaintenanceGrpc;
import kontiki.kvstore.api.pb.RangeRequest;
import kontiki.kvstore.api.pb.StatusRequest;

/** Queries members for leadership and readiness. Thread-safe. */
record ChaosMemberStatusClient(List<String> members, Function<String, ManagedChannel> channel) {
  private static final int STATUS_MILLIS = 500;
  private static final int READ_MILLIS = 2_000;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  /** Returns the member that reports itself as leader, or empty if none does. */
  Optional<String> leader() {
    return members.stream().filter(this::isLeader).findFirst();
  }

  private boolean isLeader(String member) {
    try {
      var status =
          MaintenanceGrpc.newBlockingStub(channel.apply(member))
              .withDeadlineAfter(STATUS_MILLIS, TimeUnit.MILLISECONDS)
              .status(StatusRequest.getDefaultInstance());
      return status.getLeader() == status.getHeader().getMemberId();
    } catch (StatusRuntimeException unreachable) {
      return false;
    }
  }

  /**
   * Waits until every member serves a linearizable read.
   *
   * @param hint what to check after a timeout
   * @throws IOException on timeout, naming the members that are not ready
   */
  void awaitReads(Duration timeout, String hint) throws IOException, InterruptedException {
    var poller = new Poller(timeout, POLL_INTERVAL);
    List<String> waiting = new ArrayList<>(members);
    do {
      waiting.removeIf(this::servesReads);
    } while (!waiting.isEmpty() && poller.pause());
    if (!waiting.isEmpty()) {
      throw new IOException(
          "not ready after " + timeout.toSeconds() + " s: " + waiting + "; see " + hint);
    }
  }

  private boolean servesReads(String member) {
    try {
      var request = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("ready")).build();
      var response =
          KVGrpc.newBlockingStub(channel.apply(member))
              .withDeadlineAfter(READ_MILLIS, TimeUnit.MILLISECONDS)
              .range(request);
      return response.hasHeader();
    } catch (StatusRuntimeException notYet) {
      return false;
    }
  }
}
