package kontiki.chaos;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import kontiki.chaos.cluster.ChaosEtcdCluster;
import kontiki.kvstore.api.pb.KVGrpc;
import kontiki.kvstore.api.pb.PutRequest;
import kontiki.kvstore.api.pb.PutResponse;

/**
 * Writes through every member at a fixed rate until it is closed. Unlike a workload's client, it
 * does not wait for responses, so a request that hangs does not make a pause look longer.
 */
final class WriteProbe implements AutoCloseable {
  private static final int INTERVAL_MILLIS = 100;
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);
  private static final PutRequest REQUEST =
      PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("write-probe")).build();

  private final List<ManagedChannel> channels;
  private final WritePauses pauses;
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

  WriteProbe(ChaosEtcdCluster cluster, WritePauses pauses) {
    this.channels = cluster.members().stream().map(cluster::connect).toList();
    this.pauses = pauses;
    var _ = timer.scheduleWithFixedDelay(this::send, 0, INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void send() {
    for (ManagedChannel channel : channels) {
      KVGrpc.newStub(channel).withDeadlineAfter(CALL_TIMEOUT).put(REQUEST, new Observer());
    }
  }

  private final class Observer implements StreamObserver<PutResponse> {
    @Override
    public void onNext(PutResponse response) {
      pauses.onWrite();
    }

    @Override
    public void onError(Throwable failure) {
      // The pause continues.
    }

    @Override
    public void onCompleted() {}
  }

  @Override
  public void close() {
    timer.close();
    channels.forEach(ManagedChannel::shutdownNow);
    pauses.endPause();
  }
}
