package kontiki.bench.cost;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import kontiki.kvstore.api.pb.Event;
import kontiki.kvstore.api.pb.WatchGrpc;
import kontiki.kvstore.api.pb.WatchRequest;
import kontiki.kvstore.api.pb.WatchResponse;

/** The watch streams of one case on one server. Used by one thread at a time. */
final class WatchStreams {
  private final Supplier<Channel> channel;
  private final List<ClientCall<WatchRequest, WatchResponse>> streams = new ArrayList<>();

  /** Responses and final statuses. Their number is bounded by the watchers and writes of a case. */
  private BlockingQueue<Object> received = new LinkedBlockingQueue<>();

  WatchStreams(Supplier<Channel> channel) {
    this.channel = channel;
  }

  /** Sends a request on the stream with that index, which is opened on first use. */
  void send(int stream, WatchRequest.Builder request) {
    while (streams.size() <= stream) {
      var call = channel.get().newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
      var queue = received;
      call.start(
          new ClientCall.Listener<>() {
            @Override
            public void onMessage(WatchResponse response) {
              queue.add(response);
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
              queue.add(status);
            }
          },
          new Metadata());
      call.request(Integer.MAX_VALUE);
      streams.add(call);
    }
    streams.get(stream).sendMessage(request.build());
  }

  WatchResponse next() throws InterruptedException {
    return switch (received.poll(CostClient.TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
      case null -> throw new IllegalStateException("timed out waiting for a watch response");
      case WatchResponse response
          when response.getCancelReason().isEmpty() && response.getCompactRevision() == 0 ->
          response;
      case Object other -> throw new IllegalStateException("a watch failed: " + other);
    };
  }

  /**
   * Waits for {@code count} events at or after the revision, and returns the size of all events.
   */
  long awaitEvents(long count, long revision) throws InterruptedException {
    long size = 0;
    for (long seen = 0; seen < count; ) {
      for (Event event : next().getEventsList()) {
        seen += event.getKv().getModRevision() >= revision ? 1 : 0;
        size += KvCases.size(List.of(event.getKv(), event.getPrevKv()));
      }
    }
    return size;
  }

  void closeAll() {
    streams.forEach(stream -> stream.cancel("the case is finished", null));
    streams.clear();
    received = new LinkedBlockingQueue<>();
  }
}
