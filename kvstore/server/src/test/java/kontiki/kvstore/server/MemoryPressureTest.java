package kontiki.kvstore.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.UncheckedExecutionException;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.pb.KVGrpc;
import kontiki.kvstore.api.pb.RangeRequest;
import kontiki.kvstore.api.pb.RequestOp;
import kontiki.kvstore.api.pb.TxnRequest;
import kontiki.kvstore.api.pb.WatchCreateRequest;
import kontiki.kvstore.api.pb.WatchGrpc;
import kontiki.kvstore.api.pb.WatchRequest;
import kontiki.kvstore.api.pb.WatchResponse;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Sends generated requests of all sizes, by gRPC and as JSON, to a member with a heap of 64 MiB.
 * The member must stay up, and each response must be right, or a refusal that has changed nothing.
 * {@code -Dmemory.seconds=1800} runs it for longer.
 */
class MemoryPressureTest {
  private static final long SEED = Long.getLong("seed", 1);
  private static final Duration MIN_DURATION =
      Duration.ofSeconds(Long.getLong("memory.seconds", 0));
  private static final String TOO_MANY = EtcdError.REQUEST_TOO_MANY_REQUESTS.message();
  private static final int CLIENTS = 16;
  private static final int MIN_STEPS = 25;

  @TempDir Path directory;

  @Test
  @Timeout(value = 2, unit = TimeUnit.HOURS)
  void memberWithASmallHeapRespondsOrRefuses() throws Exception {
    System.out.println("seed " + SEED);
    URI gateway = URI.create("http://127.0.0.1:" + TestPortAllocator.take(1).getFirst());
    List<String> flags =
        List.of(
            "--max-txn-ops=5000",
            "--listen-client-http-urls=" + gateway,
            "--auto-compaction-retention=5s");
    Map<String, Integer> outcomes = new ConcurrentHashMap<>();
    try (ProcessCluster cluster = startMember(flags)) {
      try (KvClient grpc = cluster.client(List.of(1), Duration.ofMinutes(1));
          HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
          ExecutorService threads = Executors.newFixedThreadPool(CLIENTS)) {
        long deadline = System.nanoTime() + MIN_DURATION.toNanos();
        List<Callable<Integer>> clients = new ArrayList<>();
        for (int i = 0; i < CLIENTS; i++) {
          var client =
              new PressureClient(SEED * CLIENTS + i, grpc.channel(), http, gateway, outcomes);
          clients.add(() -> run(client, deadline));
        }
        List<Future<Integer>> results = threads.invokeAll(clients);
        System.out.println(new TreeMap<>(outcomes));
        assertThat(cluster.readLog(1)).doesNotContain("OutOf", " ERROR ");
        assertThat(cluster.isRunning(1)).isTrue();
        for (Future<Integer> steps : results) {
          assertThat(steps.get()).isGreaterThanOrEqualTo(MIN_STEPS);
        }
        // No call has kept its memory, so the largest requests fit again.
        new PressureClient(-1, grpc.channel(), http, gateway, outcomes).writeAndDelete(12);
      }
    }
    assertThat(outcomes).containsKeys("gRPC served", "JSON served", "gRPC refused", "JSON refused");
  }

  @Test
  void watchersAndLeasesAreLimitedAndReturnTheirMemory() throws Exception {
    try (ProcessCluster cluster = startMember(List.of());
        KvClient client = cluster.client(List.of(1), Duration.ofMinutes(1))) {
      var stream = WatchGrpc.newBlockingV2Stub(client.channel()).watch();
      var create = WatchCreateRequest.newBuilder().setKey(ByteString.copyFrom(new byte[500_000]));
      int watchers = 0;
      while (true) {
        assertThat(stream.write(WatchRequest.newBuilder().setCreateRequest(create).build()))
            .isTrue();
        WatchResponse response = stream.read();
        if (response.getCanceled() && create.getKey().size() == 1) {
          assertThat(response.getCancelReason()).isEqualTo(TOO_MANY);
          break;
        } else if (response.getCanceled()) {
          create.setKey(create.getKey().substring(0, create.getKey().size() / 2));
        }
        assertThat(++watchers).isLessThan(100);
      }
      // Less than one watcher's memory is left, which is about that of two leases.
      assertThatThrownBy(() -> IntStream.range(0, 4).forEach(_ -> client.leaseGrant(600, 0)))
          .hasMessageEndingWith(TOO_MANY);
      assertThat(client.put(create.getKey(), ByteString.copyFrom(new byte[1 << 20])).hasHeader())
          .isTrue();
      stream.cancel("the test has enough watchers", null);
      Awaitility.await()
          .atMost(TestCluster.TIMEOUT)
          .ignoreException(StatusRuntimeException.class)
          .until(() -> client.leaseGrant(600, 0).getID() != 0);
    }
  }

  /** Each request is small on the wire. Parsed, those that are sent together exceed the heap. */
  @ParameterizedTest
  @ValueSource(strings = {"operations", "operations as JSON", "unknown fields", "gzip"})
  void requestsThatGrowWhenTheyAreParsedAreRefused(String shape) throws Exception {
    URI gateway = URI.create("http://127.0.0.1:" + TestPortAllocator.take(1).getFirst());
    try (ProcessCluster cluster = startMember(List.of("--listen-client-http-urls=" + gateway));
        KvClient client = cluster.client(List.of(1), Duration.ofMinutes(1));
        HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      var kv = KVGrpc.newFutureStub(client.channel());
      TxnRequest txn = growingTxn(shape);
      List<Future<?>> calls = new ArrayList<>();
      for (int i = 0; i < (shape.equals("gzip") ? 300 : 4); i++) {
        calls.add(
            switch (shape) {
              case "operations as JSON" -> postEmptyOperations(http, gateway);
              case "gzip" -> kv.withCompression("gzip").txn(txn);
              default -> kv.txn(txn);
            });
      }

      List<String> outcomes = calls.stream().map(MemoryPressureTest::outcome).toList();

      assertThat(cluster.readLog(1)).doesNotContain("OutOf", " ERROR ");
      assertThat(outcomes).allMatch(text -> text.matches("served|.*(too many|too large).*"));
      assertThat(client.put(ByteString.copyFromUtf8("a"), ByteString.EMPTY).hasHeader()).isTrue();
    }
  }

  private static TxnRequest growingTxn(String shape) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    switch (shape) {
      case "gzip" ->
          txn.addSuccessBuilder()
              .getRequestPutBuilder()
              .setKey(ByteString.copyFromUtf8("a"))
              .setValue(ByteString.copyFrom(new byte[1 << 20]));
      case "unknown fields" -> {
        UnknownFieldSet.Builder fields = UnknownFieldSet.newBuilder();
        var one = UnknownFieldSet.Field.newBuilder().addVarint(1).build();
        IntStream.range(100, 260_000).forEach(number -> fields.addField(number, one));
        txn.setUnknownFields(fields.build());
      }
      default -> {
        var range = RequestOp.newBuilder().setRequestRange(RangeRequest.getDefaultInstance());
        txn.addAllSuccess(Collections.nCopies(480_000, range.build()));
      }
    }
    return txn.build();
  }

  private static Future<?> postEmptyOperations(HttpClient http, URI gateway) {
    String json = "{\"compare\": [" + "{},".repeat(600_000) + "{}]}";
    return http.sendAsync(
        HttpRequest.newBuilder(gateway.resolve("/v3/kv/txn"))
            .POST(HttpRequest.BodyPublishers.ofString(json))
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }

  private static String outcome(Future<?> call) {
    try {
      return Futures.getUnchecked(call) instanceof HttpResponse<?> response
          ? response.body().toString()
          : "served";
    } catch (UncheckedExecutionException failed) {
      return failed.getCause().toString();
    }
  }

  private ProcessCluster startMember(List<String> flags) throws IOException, InterruptedException {
    List<String> java = new ArrayList<>(MemberProcessImage.java());
    java.addAll(List.of("-Xmx64m", "-XX:+ExitOnOutOfMemoryError"));
    ProcessCluster cluster = new ProcessCluster(directory, directory, 1, _ -> java, flags);
    cluster.startAll();
    cluster.awaitServing();
    return cluster;
  }

  private static int run(PressureClient client, long deadlineNanos) throws Exception {
    int steps = 0;
    for (; steps < MIN_STEPS || System.nanoTime() - deadlineNanos < 0; steps++) {
      client.step();
    }
    return steps;
  }
}
