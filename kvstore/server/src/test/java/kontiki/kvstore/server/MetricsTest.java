package kontiki.kvstore.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.pb.Compare;
import kontiki.kvstore.api.pb.DeleteRangeRequest;
import kontiki.kvstore.api.pb.KVGrpc;
import kontiki.kvstore.api.pb.LeaseGrantRequest;
import kontiki.kvstore.api.pb.LeaseGrpc;
import kontiki.kvstore.api.pb.LeaseRevokeRequest;
import kontiki.kvstore.api.pb.PutRequest;
import kontiki.kvstore.api.pb.RangeRequest;
import kontiki.kvstore.api.pb.RequestOp;
import kontiki.kvstore.api.pb.TxnRequest;
import kontiki.pki.transport.HttpsClient;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the Prometheus metrics with those of Debian's etcd. */
@Tag("long")
class MetricsTest {
  /** Names or prefixes of etcd metrics that this store does not export, with the reason. */
  private static final Map<String, String> OMITTED =
      Map.ofEntries(
          Map.entry("go_", "the runtime is Java's: jvm_*"),
          Map.entry("etcd_server_go_version", "the same"),
          Map.entry("promhttp_", "of Go's library"),
          Map.entry("process_virtual_memory_max_bytes", "never limited"),
          Map.entry("etcd_grpc_proxy_", "there is no proxy"),
          Map.entry("etcd_debugging_store_", "of the store before version 3"),
          Map.entry("etcd_debugging_disk_backend_commit_", "steps of bbolt"),
          Map.entry("etcd_debugging_mvcc_index_compaction_", "there is no index in memory"),
          Map.entry("etcd_mvcc_db_open_read_transactions", "reads hold nothing up"),
          Map.entry("etcd_debugging_snap_save_marshalling_", "snapshots are not encoded"));

  /** Counters that must match on both servers after the same requests. */
  private static final List<String> COUNTED =
      List.of(
          "etcd_mvcc_put_total",
          "etcd_mvcc_delete_total",
          "etcd_mvcc_range_total",
          "etcd_mvcc_txn_total",
          "etcd_debugging_mvcc_keys_total",
          "etcd_debugging_mvcc_total_put_size_in_bytes",
          "etcd_debugging_lease_granted_total",
          "etcd_debugging_lease_revoked_total",
          "etcd_debugging_lease_ttl_total_sum",
          "grpc_server_msg_received_total{grpc_method=\"Txn\",grpc_service=\"etcdserverpb.KV\","
              + "grpc_type=\"unary\"}",
          "grpc_server_handled_total{grpc_code=\"OK\",grpc_method=\"Put\","
              + "grpc_service=\"etcdserverpb.KV\",grpc_type=\"unary\"}",
          "grpc_server_handled_total{grpc_code=\"InvalidArgument\",grpc_method=\"Put\","
              + "grpc_service=\"etcdserverpb.KV\",grpc_type=\"unary\"}",
          "etcd_network_client_grpc_received_bytes_total");

  @TempDir Path directory;

  @Test
  void namesTypesLabelsAndBucketsMatchEtcd() throws Exception {
    Assumptions.assumeTrue(RealEtcd.isInstalled(), "Debian's etcd is not installed");
    List<RealEtcd> etcd = RealEtcd.startTwo(directory);
    try (RealEtcd first = etcd.getFirst();
        RealEtcd second = etcd.getLast();
        TestCluster cluster = TestCluster.started(directory, 2);
        HttpsClient https = HttpsClient.create(cluster.clientIdentity())) {
      Page theirs = () -> plain(first.endpoint());
      Page ours = () -> secure(https, cluster.endpoint(1));
      // Exported only after the peer's first response.
      String trips = "etcd_network_peer_round_trip_time_seconds";
      awaitLabel(theirs, trips);
      awaitLabel(ours, trips);
      // Series with labels appear with the first request.
      KVGrpc.newBlockingStub(first.channel()).put(put("k"));
      try (KvClient client = cluster.client(1)) {
        client.put(put("k"));
      }
      second.kill();
      cluster.stop(2);
      awaitLabel(theirs, "etcd_network_peer_sent_failures_total");
      awaitLabel(theirs, "etcd_network_disconnected_peers_total");

      Map<String, ParsedMetrics.Family> have = ours.read().families();
      Map<String, String> different = new TreeMap<>();
      TreeSet<String> unused = new TreeSet<>(OMITTED.keySet());
      theirs
          .read()
          .families()
          .forEach((name, family) -> {
            String reason = reason(name);
            if (reason != null) {
              unused.remove(reason);
              assertThat(have).as("%s is unexpectedly present", name).doesNotContainKey(name);
            } else if (!family.equals(have.get(name))) {
              different.put(name, family + " but here " + have.get(name));
            }
          });
      assertThat(different).isEmpty();
      assertThat(unused).as("metrics that etcd does not export either").isEmpty();
    }
  }

  @Test
  void countersMatchEtcdForSameRequests() throws Exception {
    Assumptions.assumeTrue(RealEtcd.isInstalled(), "Debian's etcd is not installed");
    try (RealEtcd etcd = RealEtcd.start(directory);
        TestCluster cluster = TestCluster.started(directory, 1);
        KvClient client = cluster.client(1);
        HttpsClient https = HttpsClient.create(cluster.clientIdentity())) {
      assertThat(counted(client.channel(), () -> secure(https, cluster.endpoint(1))))
          .isEqualTo(counted(etcd.channel(), () -> plain(etcd.endpoint())));
    }
  }

  /**
   * Disk and storage engine metrics are measured, not estimated: every put is synced and written.
   */
  @Test
  void putUpdatesSyncAndWriteMetrics() throws Exception {
    try (TestCluster cluster = TestCluster.started(directory, 1);
        KvClient client = cluster.client(1);
        HttpsClient https = HttpsClient.create(cluster.clientIdentity())) {
      ParsedMetrics before = secure(https, cluster.endpoint(1));
      for (int i = 0; i < 10; i++) {
        var unused = KVGrpc.newBlockingStub(client.channel()).put(put("k"));
      }
      ParsedMetrics after = secure(https, cluster.endpoint(1));
      for (String disk :
          List.of(
              "etcd_disk_wal_fsync_duration_seconds",
              "etcd_disk_backend_commit_duration_seconds")) {
        assertThat(after.value(disk + "_count") - before.value(disk + "_count"))
            .isGreaterThanOrEqualTo(10);
        assertThat(after.value(disk + "_sum")).isGreaterThan(before.value(disk + "_sum"));
      }
      String log = "etcd_disk_wal_write_bytes_total";
      double written = after.value(log) - before.value(log);
      // Ten keys and values plus raft and log overhead.
      assertThat(written).isBetween(10 * 60.0, 10 * 300.0);
      assertThat(after.value("process_resident_memory_bytes")).isGreaterThan(1 << 20);
    }
  }

  @FunctionalInterface
  private interface Page {
    ParsedMetrics read() throws IOException, InterruptedException;
  }

  private static String reason(String name) {
    return OMITTED.keySet().stream()
        .filter(left -> left.endsWith("_") ? name.startsWith(left) : name.equals(left))
        .findFirst()
        .orElse(null);
  }

  private static void awaitLabel(Page page, String name) throws InterruptedException {
    TestCluster.await(
        name,
        () -> {
          try {
            ParsedMetrics.Family family = page.read().families().get(name);
            return family != null && !family.labels().isEmpty();
          } catch (IOException | InterruptedException e) {
            throw new AssertionError(e);
          }
        });
  }

  private static Map<String, Double> counted(Channel channel, Page page) throws Exception {
    ParsedMetrics before = page.read();
    requests(channel);
    ParsedMetrics after = page.read();
    Map<String, Double> counted = new TreeMap<>();
    for (String name : COUNTED) {
      counted.put(name, after.value(name) - before.value(name));
    }
    return counted;
  }

  private static void requests(Channel channel) {
    var kv = KVGrpc.newBlockingStub(channel);
    var leases = LeaseGrpc.newBlockingStub(channel);
    ByteString key = ByteString.copyFromUtf8("a");
    kv.put(put("a"));
    kv.put(put("b"));
    assertThat(Assertions.catchThrowable(() -> kv.put(put("")))).isNotNull();
    RangeRequest range = RangeRequest.newBuilder().setKey(key).build();
    kv.range(range);
    RequestOp write = RequestOp.newBuilder().setRequestPut(put("a")).build();
    RequestOp read = RequestOp.newBuilder().setRequestRange(range).build();
    Compare exists =
        Compare.newBuilder()
            .setKey(key)
            .setTarget(Compare.CompareTarget.VERSION)
            .setResult(Compare.CompareResult.GREATER)
            .build();
    kv.txn(TxnRequest.newBuilder().addCompare(exists).addSuccess(write).build());
    kv.txn(
        TxnRequest.newBuilder()
            .addCompare(exists)
            .addCompare(exists)
            .addSuccess(read)
            .addSuccess(write)
            .build());
    kv.txn(TxnRequest.newBuilder().addCompare(exists).addSuccess(read).build());
    kv.deleteRange(DeleteRangeRequest.newBuilder().setKey(key).build());
    // An ID that the server picks is random, and so is its length in the later requests.
    long lease = 7;
    leases.leaseGrant(LeaseGrantRequest.newBuilder().setID(lease).setTTL(60).build());
    kv.put(put("c").toBuilder().setLease(lease).build());
    leases.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build());
  }

  private static PutRequest put(String key) {
    return PutRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(key))
        .setValue(ByteString.copyFromUtf8("value"))
        .build();
  }

  private static ParsedMetrics plain(String endpoint) throws IOException, InterruptedException {
    try (HttpClient http = HttpClient.newHttpClient()) {
      return ParsedMetrics.parse(http.send(request(endpoint), BodyHandlers.ofString()).body());
    }
  }

  private static ParsedMetrics secure(HttpsClient https, URI endpoint)
      throws IOException, InterruptedException {
    return ParsedMetrics.parse(
        https.send(request(endpoint.toString()), BodyHandlers.ofString()).body());
  }

  private static HttpRequest request(String endpoint) {
    return HttpRequest.newBuilder(URI.create(endpoint + "/metrics")).build();
  }
}
