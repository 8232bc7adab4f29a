package kontiki.kvstore.server.metrics;

import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import kontiki.base.metrics.Histogram;
import kontiki.base.metrics.MetricsWriter;
import kontiki.kvstore.api.pb.MaintenanceGrpc;
import org.jspecify.annotations.Nullable;

/**
 * Counts and times the gRPC requests of clients. Each method is exported with zero values before
 * its first call; otherwise a rate query would miss the first failure. Thread-safe.
 */
public final class GrpcServerMetrics {
  /** Clients choose the version string, so its length is limited. */
  private static final int MAX_VERSION_LENGTH = 16;

  private final LabeledCounter unaryRequests = new LabeledCounter();
  private final LabeledCounter streamRequests = new LabeledCounter();
  private final ConcurrentHashMap<String, GrpcMethodMetrics> meters = new ConcurrentHashMap<>();
  private final LongAdder receivedBytes = new LongAdder();
  private final LongAdder sentBytes = new LongAdder();
  private final Histogram defragmentation =
      Histogram.seconds(Histogram.exponentialBuckets(0.1, 13));
  private final Histogram snapshot = Histogram.seconds(Histogram.exponentialBuckets(0.01, 17));
  private final Histogram hash = Histogram.seconds(Histogram.exponentialBuckets(0.01, 15));
  private final Histogram hashRevision = Histogram.seconds(Histogram.exponentialBuckets(0.01, 15));

  /** etcd has separate histograms for some maintenance operations. Here they time the whole RPC. */
  private final Map<String, Histogram> operationDurations =
      Map.of(
          MaintenanceGrpc.getDefragmentMethod().getFullMethodName(), defragmentation,
          MaintenanceGrpc.getSnapshotMethod().getFullMethodName(), snapshot,
          MaintenanceGrpc.getHashMethod().getFullMethodName(), hash,
          MaintenanceGrpc.getHashKVMethod().getFullMethodName(), hashRevision);

  /** Starts exporting metrics for the methods of a service. */
  public void add(ServerServiceDefinition service) {
    for (ServerMethodDefinition<?, ?> method : service.getMethods()) {
      var _ = of(method.getMethodDescriptor());
    }
  }

  public GrpcMethodMetrics of(MethodDescriptor<?, ?> method) {
    String name = method.getFullMethodName();
    GrpcMethodMetrics meter = meters.get(name);
    return meter != null
        ? meter
        : meters.computeIfAbsent(
            name, _ -> new GrpcMethodMetrics(method, operationDurations.get(name)));
  }

  /** Counts a call by the API version that its client states, if any. */
  public void countRequest(boolean unary, @Nullable String apiVersion) {
    (unary ? unaryRequests : streamRequests)
        .increment(
            apiVersion == null || apiVersion.length() > MAX_VERSION_LENGTH
                ? LabeledCounter.UNKNOWN
                : apiVersion);
  }

  /** Records received message bytes, excluding transport overhead. */
  public void received(int bytes) {
    receivedBytes.add(bytes);
  }

  /** Records sent message bytes, excluding transport overhead. */
  public void sent(int bytes) {
    sentBytes.add(bytes);
  }

  void write(MetricsWriter out) {
    meters.values().forEach(meter -> meter.write(out));
    out.counter(
        "etcd_network_client_grpc_received_bytes_total",
        "Message bytes received from gRPC clients.",
        receivedBytes.sum());
    out.counter(
        "etcd_network_client_grpc_sent_bytes_total",
        "Message bytes sent to gRPC clients.",
        sentBytes.sum());
    MetricsWriter.Family requests =
        out.counter(
            "etcd_server_client_requests_total",
            "Number of requests, by the client's API version.");
    unaryRequests.write(requests, "client_api_version", "type", "unary");
    streamRequests.write(requests, "client_api_version", "type", "stream");
    maintenance(out);
  }

  private void maintenance(MetricsWriter out) {
    out.gauge(
        "etcd_disk_defrag_inflight",
        "Whether a defragmentation is in progress.",
        of(MaintenanceGrpc.getDefragmentMethod()).isInProgress() ? 1 : 0);
    out.histogram(
        "etcd_disk_backend_defrag_duration_seconds",
        "Duration of defragmentation.",
        defragmentation);
    out.histogram(
        "etcd_disk_backend_snapshot_duration_seconds", "Duration of sending a snapshot.", snapshot);
    out.histogram("etcd_mvcc_hash_duration_seconds", "Duration of hashing the whole store.", hash);
    out.histogram(
        "etcd_mvcc_hash_rev_duration_seconds",
        "Duration of hashing the key history.",
        hashRevision);
  }
}
