package kontiki.kvstore.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.pb.KVGrpc;
import kontiki.kvstore.api.pb.RangeRequest;
import kontiki.pki.transport.HttpsClient;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the JSON gateway with Debian's etcd, and tests the monitoring endpoints. */
class GatewayTest {
  /** Fields that identify a server. */
  private static final Set<String> IDS = Set.of("cluster_id", "member_id", "raft_term");

  @TempDir Path directory;

  /** Sends a request and streams the response body. */
  private interface Sender {
    HttpResponse<InputStream> send(HttpRequest request) throws IOException, InterruptedException;
  }

  /**
   * One request. {@code lines} is the number of lines to read from an endless stream, or 0 for a
   * finite response.
   */
  private record Step(String path, String body, int lines) {}

  private static final List<Step> SCRIPT =
      List.of(
          step("kv/put", "{'key':'Zm9v','value':'YmFy'}"),
          step("kv/put", "{'key':'Zm9v','value':'Pj4/','prev_kv':true}"),
          step("kv/put", "{'key':'Zm9v','value':'YmFy','prevKv':true,'lease':'0'}"),
          step("kv/put", "{'key':'Zm9w','value':'YmFy','lease':'404'}"),
          step("kv/range", "{'key':'Zm9v'}"),
          step("kv/range", "{'key':'Zm9v','bogus':1}"),
          step("kv/range", "{'key':'Zm9v','sort_order':1}"),
          step("kv/range", "{'key':'AA==','range_end':'AA==','sort_order':'DESCEND','limit':2}"),
          step("kv/range", "{'key':'Zm9v','keys_only':true}"),
          step("kv/range", "{'key':'Zm9v','countOnly':true}"),
          step("kv/range", "{'key':'Zm9v','revision':'99'}"),
          step("kv/range", "{}"),
          step("kv/range", ""),
          step(
              "kv/txn",
              "{'compare':[{'result':'EQUAL','target':'VERSION','key':'Zm9v','version':'3'}],"
                  + "'success':[{'requestRange':{'key':'Zm9v'}},"
                  + "{'request_put':{'key':'Zg==','value':'YQ=='}}],"
                  + "'failure':[{'request_delete_range':{'key':'Zg=='}}]}"),
          step("kv/txn", "{'success':[{}]}"),
          step("kv/deleterange", "{'key':'Zg==','prev_kv':true}"),
          step("kv/compaction", "{'revision':'3'}"),
          step("kv/compaction", "{'revision':'3'}"),
          step("lease/grant", "{'TTL':'100','ID':7}"),
          step("lease/grant", "{'TTL':'100','ID':'7'}"),
          step("lease/keepalive", "{'ID':7}"),
          step("lease/keepalive", "{'ID':7}{'ID':8}"),
          step("lease/leases", "{}"),
          step("kv/lease/leases", "{}"),
          step("lease/timetolive", "{'ID':77}"),
          step("kv/lease/timetolive", "{'ID':77}"),
          step("lease/revoke", "{'ID':77}"),
          step("kv/lease/revoke", "{'ID':77}"),
          step("maintenance/defragment", "{}"),
          step("lock/lock", "{'name':'bXk=','lease':'7'}"),
          step("lock/lock", "{'name':'bXk=','lease':'78'}"),
          step("lock/unlock", "{'key':'bXkvNw=='}"),
          step("lock/unlock", "{}"),
          step("election/leader", "{'name':'bXo='}"),
          step("election/campaign", "{'name':'bXo=','value':'YQ==','lease':'7'}"),
          step("election/leader", "{'name':'bXo='}"),
          new Step("election/observe", "{'name':'bXo='}", 1),
          step("election/resign", "{}"),
          step("election/proclaim", "{'leader':{'name':'bXo=','key':'bXo=','rev':'3'}}"),
          new Step("watch", "{'create_request':{'key':'Zm9v','start_revision':'4'}}", 2),
          new Step("watch", "{'createRequest':{'key':'Zm9v','start_revision':'1'}}", 2),
          new Step("watch", "{'create_request':{'key':'Zm9v'}}{'progress_request':{}}", 1),
          step("nothing", "{}"));

  private static Step step(String path, String body) {
    return new Step(path, body, 0);
  }

  @Test
  void gatewayMatchesEtcd() throws Exception {
    Assumptions.assumeTrue(RealEtcd.isInstalled(), "etcd is not installed (etcd-server)");
    try (RealEtcd etcd = RealEtcd.start(directory);
        TestCluster cluster = TestCluster.started(directory, 1);
        HttpsClient secure = HttpsClient.createHttp1(cluster.clientIdentity())) {

      URI etcdUrl = URI.create("http://" + etcd.channel().authority());
      List<String> differences = new ArrayList<>();
      for (Step step : SCRIPT) {
        List<String> expected = responseOfEtcd(etcdUrl, step);
        List<String> ours = normalizedResponse(secure::send, cluster.endpoint(1), step);
        if (!ours.equals(expected)) {
          differences.add(step + ": etcd " + expected + ", ours " + ours);
        }
      }
      assertThat(differences).isEmpty();
    }
  }

  @Test
  void supportsNewerGatewayEndpoints() throws Exception {
    try (TestCluster cluster = TestCluster.started(directory, 1);
        HttpsClient client = HttpsClient.createHttp1(cluster.clientIdentity());
        KvClient grpc = cluster.client(1)) {
      URI url = cluster.endpoint(1);
      assertThat(normalizedResponse(client::send, url, step("kv/range", "{'key':")).getFirst())
          .isEqualTo("400");
      assertThat(normalizedResponse(client::send, url, step("kv/range", "{'key':'x!'}")).getFirst())
          .isEqualTo("400");
      String large = "{'key':'" + "A".repeat(4 << 20) + "'}";
      assertThat(normalizedResponse(client::send, url, step("kv/range", large)).toString())
          .contains("400", "larger than 3145728 bytes");
      assertThat(get(client, url.resolve("/v3/kv/range"))).isEqualTo("405 Method Not Allowed\n");
      assertThat(normalizedResponse(client::send, url, step("maintenance/status", "{}")).toString())
          .contains("\"version\":\"" + EtcdVersion.SERVER, "\"dbSizeInUse\":\"");
      snapshot(client, url);
      assertCanceledWaiterDeletesKey(client, url, grpc);
    }
  }

  private static void snapshot(HttpsClient client, URI url) throws Exception {
    long size = 0;
    for (String line :
        normalizedResponse(client::send, url, step("maintenance/snapshot", "{}")).stream()
            .skip(1)
            .toList()) {
      JsonObject result = JsonParser.parseString(line).getAsJsonObject().getAsJsonObject("result");
      size += Base64.getDecoder().decode(result.get("blob").getAsString()).length;
    }
    assertThat(size % 512).isEqualTo(32);
  }

  private static void assertCanceledWaiterDeletesKey(HttpsClient client, URI url, KvClient grpc)
      throws Exception {
    for (String lease : List.of("1", "2")) {
      var _ =
          normalizedResponse(
              client::send, url, step("lease/grant", "{'TTL':600,'ID':" + lease + "}"));
    }
    var held =
        normalizedResponse(client::send, url, step("lock/lock", "{'name':'bA==','lease':1}"));
    assertThat(held.getFirst()).isEqualTo("200");
    var waiting =
        client.sendAsync(
            request(url, step("lock/lock", "{'name':'bA==','lease':2}")), BodyHandlers.ofString());
    TestCluster.await("the waiter's key", () -> count(grpc) == 2);
    assertThat(waiting.cancel(true)).isTrue();
    TestCluster.await("the waiter's key to be deleted", () -> count(grpc) == 1);
  }

  private static long count(KvClient client) {
    return KVGrpc.newBlockingStub(client.channel())
        .range(
            RangeRequest.newBuilder()
                .setKey(KeyRange.prefix("l/").key())
                .setRangeEnd(KeyRange.prefix("l/").end())
                .build())
        .getCount();
  }

  @Test
  void servesMonitoringEndpoints() throws Exception {
    try (TestCluster cluster = TestCluster.started(directory, 1);
        HttpsClient client = HttpsClient.create(cluster.clientIdentity())) {
      URI url = cluster.endpoint(1);
      assertThat(get(client, url.resolve("/version")))
          .isEqualTo(
              "200 {\"etcdserver\":\"3.7.1\",\"etcdcluster\":\"3.7.0\",\"storage\":\"3.6.0\"}");
      for (String query : List.of("", "?serializable=true", "?exclude=NOSPACE")) {
        assertThat(get(client, url.resolve("/health" + query)))
            .isEqualTo("200 {\"health\":\"true\",\"reason\":\"\"}");
      }
      assertThat(get(client, url.resolve("/livez"))).isEqualTo("200 ok\n");
      assertThat(get(client, url.resolve("/readyz?verbose")))
          .isEqualTo(
              """
              200 [+]data_corruption ok
              [+]serializable_read ok
              [+]linearizable_read ok
              [+]non_learner ok
              ok
              """);
      assertThat(get(client, url.resolve("/readyz?verbose&exclude=non_learner")))
          .doesNotContain("non_learner");
      assertThat(get(client, url.resolve("/readyz/linearizable_read"))).isEqualTo("200 ok\n");
      assertThat(get(client, url.resolve("/readyz/other"))).startsWith("404");
      raiseCorruption(client, url);
      assertThat(get(client, url.resolve("/readyz")))
          .startsWith("503 [-]data_corruption failed: alarm activated: CORRUPT\n[+]serial");
      assertThat(get(client, url.resolve("/health")))
          .isEqualTo("503 {\"health\":\"false\",\"reason\":\"ALARM CORRUPT\"}");
      assertThat(get(client, url.resolve("/livez"))).isEqualTo("200 ok\n");
      assertThat(get(client, url.resolve("/metrics")))
          .contains("\netcd_server_has_leader 1\n", "etcd_server_version{server_version=\"3.7.1\"")
          .contains("etcd_cluster_version{cluster_version=\"3.7\"} 1")
          .contains(
              "grpc_server_handled_total{grpc_code=\"OK\",grpc_method=\"Alarm\","
                  + "grpc_service=\"etcdserverpb.Maintenance\",grpc_type=\"unary\"} 1\n");
    }
  }

  private static void raiseCorruption(HttpsClient client, URI url) throws Exception {
    var raised =
        normalizedResponse(
            client::send,
            url,
            step("maintenance/alarm", "{'action':'ACTIVATE','memberID':'5','alarm':'CORRUPT'}"));
    assertThat(raised.getFirst()).isEqualTo("200");
  }

  @Test
  void followerWarmsUpOnlyAfterMissingWrites(@TempDir Path root) throws Exception {
    try (TestCluster three = TestCluster.started(root, 3);
        HttpsClient client = HttpsClient.create(three.clientIdentity());
        KvClient writer = three.client(three.leader())) {
      int follower = three.leader() % 3 + 1;
      three.stop(follower);
      three.start(follower);
      three.awaitReady(follower);
      assertThat(get(client, three.endpoint(follower).resolve("/readyz"))).isEqualTo("200 ok\n");

      three.stop(follower);
      for (int i = 0; i < 100; i++) {
        writer.put(ByteString.copyFromUtf8("key"), ByteString.EMPTY);
      }
      three.start(follower);
      URI url = three.endpoint(follower);
      assertThat(get(client, url.resolve("/readyz")))
          .startsWith("503")
          .contains("[-]warm_up failed");
      assertThat(get(client, url.resolve("/readyz?exclude=warm_up"))).isEqualTo("200 ok\n");
      assertThat(get(client, url.resolve("/health"))).startsWith("200");
    }
  }

  private static String get(HttpsClient client, URI uri) throws Exception {
    HttpResponse<String> response =
        client.send(HttpRequest.newBuilder(uri).GET().build(), BodyHandlers.ofString());
    return response.statusCode() + " " + response.body();
  }

  private static HttpRequest request(URI server, Step step) {
    return HttpRequest.newBuilder(server.resolve("/v3/" + step.path))
        .POST(HttpRequest.BodyPublishers.ofString(step.body.replace('\'', '"')))
        .build();
  }

  /** Returns the status and the body lines, with fields sorted and server IDs removed. */
  private static List<String> normalizedResponse(Sender sender, URI server, Step step)
      throws IOException, InterruptedException {
    HttpResponse<InputStream> response = sender.send(request(server, step));
    return normalize(response.statusCode(), response.body(), step);
  }

  /** etcd ends its errors with an HTTP trailer, which the JDK's HttpClient cannot parse. */
  private static List<String> responseOfEtcd(URI server, Step step) throws IOException {
    var connection =
        (HttpURLConnection) request(server, step).uri().toURL().openConnection(Proxy.NO_PROXY);
    connection.setDoOutput(true);
    connection.setRequestProperty("Content-Type", "application/json");
    connection
        .getOutputStream()
        .write(step.body.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    int status = connection.getResponseCode();
    return normalize(
        status, status < 400 ? connection.getInputStream() : connection.getErrorStream(), step);
  }

  private static List<String> normalize(int status, InputStream body, Step step)
      throws IOException {
    List<String> result = new ArrayList<>();
    // For FailedPrecondition, etcd 3.4 returns 412 and later releases return 400.
    result.add(status == 412 ? "400" : Integer.toString(status));
    try (BufferedReader lines =
        new BufferedReader(new InputStreamReader(body, StandardCharsets.UTF_8))) {
      String line = lines.readLine();
      while (line != null) {
        result.add(line.startsWith("{") ? withoutIds(JsonParser.parseString(line)) : line);
        line = result.size() - 1 == step.lines ? null : lines.readLine();
      }
    }
    return result;
  }

  private static String withoutIds(JsonElement json) {
    return strip(json).toString();
  }

  private static JsonElement strip(JsonElement json) {
    if (json instanceof JsonArray array) {
      JsonArray stripped = new JsonArray();
      array.forEach(element -> stripped.add(strip(element)));
      return stripped;
    }
    if (!(json instanceof JsonObject object)) {
      return json;
    }
    JsonObject stripped = new JsonObject();
    object.keySet().stream()
        .sorted()
        .filter(name -> !IDS.contains(name))
        .forEach(name -> stripped.add(name, strip(object.get(name))));
    return stripped;
  }
}
