package kontiki.kvstore.server;

import static kontiki.kvstore.server.FlagCluster.member;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Path;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.pb.AlarmRequest;
import kontiki.kvstore.api.pb.AlarmType;
import kontiki.kvstore.api.pb.DefragmentRequest;
import kontiki.kvstore.api.pb.MemberPromoteRequest;
import kontiki.kvstore.api.pb.PutRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests --cors, --host-whitelist, --enable-grpc-gateway, /debug/vars and the request metrics. */
class HttpEndpointsTest {
  private static final String MEMBER = member(1, "http://127.0.0.1:$2");
  private static final String PUT = "POST /v3/kv/put";
  private static final String BODY = "{\"key\":\"aw==\"}";

  @TempDir Path directory;
  private FlagCluster cluster;

  @BeforeEach
  void createCluster() throws IOException {
    cluster = new FlagCluster(directory);
  }

  @AfterEach
  void closeCluster() {
    cluster.close();
  }

  @Test
  void servesOnlyListedOriginsAndHosts() throws IOException, InterruptedException {
    cluster.startAll(MEMBER + "--cors https://app.test --host-whitelist db.test,::1");
    String host = "Host: db.test:2379";
    String allowed = "access-control-allow-origin: https://app.test";
    assertThat(cluster.http(1, "OPTIONS /v3/kv/put", "", host, "Origin: https://app.test"))
        .contains(
            " 200 ", allowed, "access-control-allow-headers: accept, content-type, authorization");
    assertThat(cluster.http(1, PUT, BODY, host, "Origin: https://other.test"))
        .contains(" 403 ")
        .doesNotContain("access-control-allow-origin");
    assertThat(cluster.http(1, PUT, BODY, "Host: other.test")).contains(" 421 ");
    assertThat(cluster.http(1, "GET /version", "")).contains(" 421 ");
    // Revision 2 shows that the rejected requests wrote nothing.
    assertThat(cluster.http(1, PUT, BODY, host, "Origin: https://app.test"))
        .contains(" 200 ", allowed, "\"revision\":\"2\"");
    assertThat(cluster.http(1, "POST /v3beta/kv/put", BODY, "Host: [::1]:2379")).contains(" 200 ");
    cluster.assertReplicates(1, 1);
  }

  @Test
  void gatewayCanBeDisabled() throws IOException, InterruptedException {
    cluster.startAll(MEMBER + "--enable-grpc-gateway=false --cors *");
    assertThat(cluster.http(1, PUT, BODY)).contains(" 404 ");
    assertThat(cluster.http(1, "GET /health", "", "Origin: https://app.test"))
        .contains(" 200 ")
        .doesNotContain("access-control-allow-origin");
  }

  @Test
  void debugVariablesShowRaftStatus() throws IOException, InterruptedException {
    cluster.startAll(MEMBER + "--listen-metrics-urls http://127.0.0.1:$3");
    JsonObject variables = JsonParser.parseString(cluster.get(1, "/debug/vars")).getAsJsonObject();
    JsonObject raft = variables.getAsJsonObject("raft.status");
    assertThat(raft.get("raftState").getAsString()).isEqualTo("StateLeader");
    assertThat(raft.get("lead")).isEqualTo(raft.get("id"));
    assertThat(raft.get("commit").getAsLong()).isPositive();
    assertThat(variables.get("file_descriptor_limit").getAsLong()).isPositive();
    assertThat(cluster.http(3, "GET /debug/vars", "")).contains(" 404 ");
  }

  @Test
  void metricsCountRequestsAndHealthChecks() throws IOException, InterruptedException {
    cluster.startAll(MEMBER);
    try (KvClient client = cluster.client(1)) {
      ByteString key = ByteString.copyFromUtf8("k");
      client.put(key, key);
      client.put(key, key);
      assertThatThrownBy(() -> client.put(PutRequest.newBuilder().setKey(key).setLease(7).build()))
          .hasMessageContaining("lease not found");
      client.range(KeyRange.single(key));
      assertThatThrownBy(() ->
              client.cluster().memberPromote(MemberPromoteRequest.newBuilder().setID(7).build()))
          .hasMessageContaining("member not found");
      cluster.get(1, "/health");
      cluster.get(1, "/readyz");
      client.maintenance().defragment(DefragmentRequest.getDefaultInstance());
      client
          .maintenance()
          .alarm(
              AlarmRequest.newBuilder()
                  .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                  .setAlarm(AlarmType.CORRUPT)
                  .setMemberID(7)
                  .build());
    }
    cluster.get(1, "/health");
    cluster.get(1, "/readyz/data_corruption");
    cluster.http(1, "POST /v3/maintenance/status", "{}", "Grpc-Metadata-Client-Api-Version: 3.7");
    ParsedMetrics metrics = ParsedMetrics.parse(cluster.get(1, "/metrics"));
    """
    etcd_server_apply_duration_seconds_count{op="Put",success="true",version="v3"} 2
    etcd_server_apply_duration_seconds_count{op="Put",success="false",version="v3"} 1
    etcd_server_request_duration_seconds_count{success="true",type="Put"} 2
    etcd_server_request_duration_seconds_count{success="false",type="Put"} 1
    etcd_server_range_duration_seconds_count{success="true"} 1
    etcd_server_client_requests_total{client_api_version="3.7",type="unary"} 1
    etcd_server_health_success 1
    etcd_server_health_failures 1
    etcd_server_healthcheck{name="data_corruption",type="readyz"} 0
    etcd_server_healthchecks_total{name="data_corruption",status="success",type="readyz"} 1
    etcd_server_healthchecks_total{name="data_corruption",status="error",type="readyz"} 1
    etcd_server_learner_promote_failures{Reason="etcdserver: member not found"} 1
    """
        .lines()
        .forEach(line -> {
          int space = line.lastIndexOf(' ');
          assertThat(metrics.value(line.substring(0, space)))
              .as(line)
              .isEqualTo(Double.parseDouble(line.substring(space + 1)));
        });
    assertThat(metrics.value("etcd_disk_wal_write_duration_seconds_count"))
        .isGreaterThanOrEqualTo(3);
    assertThat(metrics.value("etcd_snap_fsync_duration_seconds_sum")).isPositive();
    assertThat(metrics.values().keySet())
        .filteredOn(name -> name.startsWith("etcd_network_known_peers{"))
        .hasSize(1);
  }
}
