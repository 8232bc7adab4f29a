package kontiki.kvstore.server.metrics;

import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import kontiki.kvstore.api.pb.MaintenanceGrpc;
import kontiki.kvstore.server.telemetry.Histogram;
import kontiki.kvstore.server.telemetry.MetricsText;

/**
 * Counts and times the gRPC requests of clients. Each method is exported with zero values before
 * its first call; otherwise a rate query would miss the first failure. Thread-safe.
 */
public final class RpcMeters {
  private final ConcurrentHashMap<String, RpcMeter> meters = new ConcurrentHashMap<>();
  private final LongAdder receivedBytes = new LongAdder();
  private final LongAdder sentBytes = new LongAdder();
  private final Histogram defragmentation = Histogram.seconds(Histogram.doubling(0.1, 13));
  private final Histogram snapshot = Histogram.seconds(Histogram.doubling(0.01, 17));
  private final Histogram hash = Histogram.seconds(Histogram.doubling(0.01, 15));
  private final Histogram hashRevision = Histogram.seconds(Histogram.doubling(0.01, 15));

  /** etcd has separate histograms for some maintenance operations. Here they time the whole RPC. */
  private final Map<String, Histogram> works =
      Map.of(
          MaintenanceGrpc.getDefragmentMethod().getFullMethodName(), defragmentation,
          MaintenanceGrpc.getSnapshotMethod().getFullMethodName(), snapshot,
          MaintenanceGrpc.getHashMethod().getFullMethodName(), hash,
          MaintenanceGrpc.getHashKVMethod().getFullMethodName(), hashRevision);

  /** Starts exporting metrics for the methods of a service. */
  public void add(ServerServiceDefinition service) {
    for (ServerMethodDefinition<?, ?> method : service.getMethods()) {
      var unused = of(method.getMethodDescriptor());
    }
  }

  public RpcMeter of(MethodDescriptor<?, ?> method) {
    String name = method.getFullMethodName();
    RpcMeter meter = meters.get(name);
    return meter != null
        ? meter
        : meters.computeIfAbsent(name, _ -> new RpcMeter(method, works.get(name)));
  }

  /** Records received message bytes, excluding transport overhead. */
  public void received(int bytes) {
    receivedBytes.add(bytes);
  }

  /** Records sent message bytes, excluding transport overhead. */
  public void sent(int bytes) {
    sentBytes.add(bytes);
  }

  void write(MetricsText out) {
    Collection<RpcMeter> all = new TreeMap<>(meters).values();
    count(out, all, "grpc_server_started_total", "Number of RPCs started.", meter -> meter.started);
    count(
        out,
        all,
        "grpc_server_msg_received_total",
        "Number of gRPC messages received.",
        meter -> meter.received);
    count(
        out,
        all,
        "grpc_server_msg_sent_total",
        "Number of gRPC messages sent.",
        meter -> meter.sent);
    out.family("grpc_server_handled_total", "counter", "Number of RPCs completed, by status code.");
    for (RpcMeter meter : all) {
      for (int i = 0; i < meter.handled.length; i++) {
        out.sample("grpc_server_handled_total", meter.labels(i), meter.handled[i].sum());
      }
    }
    out.family(
        "grpc_server_handling_seconds",
        "histogram",
        "Time from the start of an RPC to its completion.");
    for (RpcMeter meter : all) {
      out.samples("grpc_server_handling_seconds", meter.labels, meter.handling);
    }
    out.counter(
        "etcd_network_client_grpc_received_bytes_total",
        "Message bytes received from gRPC clients.",
        receivedBytes.sum());
    out.counter(
        "etcd_network_client_grpc_sent_bytes_total",
        "Message bytes sent to gRPC clients.",
        sentBytes.sum());
    maintenance(out);
  }

  private void maintenance(MetricsText out) {
    RpcMeter defragment = of(MaintenanceGrpc.getDefragmentMethod());
    long ended = 0;
    for (LongAdder handled : defragment.handled) {
      ended += handled.sum();
    }
    out.gauge(
        "etcd_disk_defrag_inflight",
        "Whether a defragmentation is in progress.",
        defragment.started.sum() > ended ? 1 : 0);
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

  private static void count(
      MetricsText out,
      Collection<RpcMeter> meters,
      String name,
      String help,
      Function<RpcMeter, LongAdder> counter) {
    out.family(name, "counter", help);
    meters.forEach(meter -> out.sample(name, meter.labels, counter.apply(meter).sum()));
  }
}
