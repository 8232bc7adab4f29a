package kontiki.orchestrator.apiserver.logs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import kontiki.orchestrator.apiserver.EtcdProcess;
import kontiki.orchestrator.logs.LogItem;
import kontiki.orchestrator.logs.LogItemReader;
import kontiki.orchestrator.logs.LogQuery;
import kontiki.orchestrator.logs.LogRecord;
import kontiki.orchestrator.logs.LogScope;
import kontiki.orchestrator.logs.NodeLogRequest;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.transport.HttpsClient;
import kontiki.pki.transport.ResponseBody;
import kontiki.pki.transport.TlsIdentity;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Merging, following and failing nodes, with real connections and short timeouts. */
class LogSearchTest {
  private static final Duration LONG = Duration.ofMinutes(1);
  private static final Duration SHORT = Duration.ofMillis(100);
  private static final Instant START = Instant.ofEpochSecond(100);

  @TempDir static Path directory;
  private static HttpsClient https;
  private static ScriptedKubelet a;
  private static ScriptedKubelet b;

  private final Map<String, Boolean> nodes = new ConcurrentHashMap<>(Map.of("a", true, "b", true));

  @BeforeAll
  static void start() throws IOException {
    PkiDirectory pki = EtcdProcess.createPki(directory);
    CertificateSet set = CertificateSet.API_SERVER_NODE;
    https =
        HttpsClient.createHttp1(
            TlsIdentity.load(
                pki.certificate(set, "kn1-client"),
                pki.key(set, "kn1-client"),
                pki.caCertificate(set)));
    a = new ScriptedKubelet(pki);
    b = new ScriptedKubelet(pki);
  }

  @AfterAll
  static void stop() {
    https.close();
    a.close();
    b.close();
  }

  private static LogRecord line(long second, String text) {
    return ScriptedKubelet.line(second, "shop", "uid", "web", text);
  }

  /** Describes the next item other than progress. */
  private static String describeNext(LogItemReader reader) throws IOException {
    return switch (reader.next()) {
      case LogRecord line -> line.origin().node() + ": " + line.message();
      case LogItem.Warning warning -> warning.node() + " " + warning.reason();
      case LogItem.Progress _ -> describeNext(reader);
      case LogItem.End _ -> "end";
    };
  }

  static List<String> describeAll(InputStream response) throws IOException {
    LogItemReader reader = new LogItemReader(response);
    List<String> items = new ArrayList<>();
    for (String item = describeNext(reader); !item.equals("end"); item = describeNext(reader)) {
      items.add(item);
    }
    return items;
  }

  private LogSearch create(LogQuery query, LogSearch.Timeouts timeouts, OutputStream body) {
    KubeletLogClient client =
        new KubeletLogClient(
            https,
            (node, path) ->
                URI.create("https://127.0.0.1:" + (node.equals("a") ? a : b).port() + path),
            "id");
    return new LogSearch(
        new NodeLogRequest("user", LogScope.ALL, query),
        new LogSearch.Cluster(client, () -> Map.copyOf(nodes), () -> true),
        timeouts,
        body,
        START);
  }

  private List<String> search(Duration nodeTimeout, Duration limit, String tail) throws Exception {
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    LogQuery query = LogQuery.parse(Map.of("tailLines", List.of(tail)));
    create(query, new LogSearch.Timeouts(nodeTimeout, limit, LONG), body).run(() -> false);
    return describeAll(new ByteArrayInputStream(body.toByteArray()));
  }

  @Test
  void mergesMoreThanItBuffers() throws Exception {
    Random random = new Random(1);
    List<LogItem> ofA = new ArrayList<>();
    List<LogItem> ofB = new ArrayList<>();
    List<String> expected = new ArrayList<>();
    for (int i = 0; i < 3000; i++) {
      boolean onA = i < 1000 || random.nextBoolean();
      String text = i + (i % 500 == 0 ? "x".repeat(100_000) : "");
      (onA ? ofA : ofB).add(line(i, text));
      expected.add((onA ? "a: " : "b: ") + text);
    }
    a.sends(ofA.toArray(LogItem[]::new));
    b.sends(ofB.toArray(LogItem[]::new));
    assertThat(search(LONG, LONG, "")).isEqualTo(expected);
  }

  @Test
  void reportsATailThatExceedsItsMemory() throws Exception {
    a.sends(
        IntStream.range(0, 40).mapToObj(i -> line(i, "x".repeat(250_000))).toArray(LogItem[]::new));
    b.sends();
    List<String> items = search(LONG, LONG, "40");
    assertThat(items.size()).isEqualTo(34);
    assertThat(items.getFirst()).isEqualTo(" Truncated");
  }

  @Test
  void namesNodesThatLackSearchOrFail() throws Exception {
    a.sends(line(1, "one"));
    b.handles(exchange -> exchange.respond(404, "404 page not found"));
    assertThat(search(LONG, LONG, "")).containsExactly("b NodeUnsupported", "a: one");
    b.handles(exchange -> exchange.respond(200, "not JSON\n"));
    assertThat(search(LONG, LONG, "")).containsExactly("b NodeUnavailable", "a: one");
    b.handles(exchange -> b.open(exchange, line(0, "zero")));
    assertThat(search(LONG, LONG, ""))
        .containsExactlyInAnyOrder("b: zero", "b NodeUnavailable", "a: one");
  }

  @Test
  void givesUpOnAStalledNodeAndAtTheTimeLimit() throws Exception {
    nodes.remove("a");
    b.handles(exchange -> {
      b.open(exchange);
      ScriptedKubelet.awaitDisconnect(exchange);
    });
    assertThat(search(SHORT, LONG, "")).containsExactly("b NodeUnavailable");
    assertThat(search(LONG, SHORT, "")).containsExactly(" Truncated");
  }

  @Test
  void followsNodesThatJoinFailAndReturn() throws Exception {
    nodes.remove("b");
    CountDownLatch fail = new CountDownLatch(1);
    CountDownLatch closed = new CountDownLatch(1);
    a.handles(exchange -> {
      a.open(exchange, line(1, "old"), line(2, "tail"), new LogItem.Progress(START));
      ScriptedKubelet.awaitDisconnect(exchange);
      closed.countDown();
    });
    b.handles(exchange -> {
      ResponseBody body = b.open(exchange, line(101, "joined"));
      if (fail.getCount() == 0) {
        ScriptedKubelet.write(body, line(102, "returned"));
        ScriptedKubelet.awaitDisconnect(exchange);
      }
      fail.await();
    });
    LogQuery query = LogQuery.parse(Map.of("follow", List.of("true"), "tailLines", List.of("1")));
    AtomicBoolean disconnected = new AtomicBoolean();
    Pipe pipe = Pipe.open();
    try (InputStream response = Channels.newInputStream(pipe.source());
        OutputStream body = Channels.newOutputStream(pipe.sink());
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Future<Boolean> running =
          threads.submit(() -> {
            create(query, new LogSearch.Timeouts(LONG, LONG, SHORT), body).run(disconnected::get);
            return true;
          });
      try {
        LogItemReader reader = new LogItemReader(response);
        assertThat(describeNext(reader)).isEqualTo("a: tail");
        nodes.put("b", true);
        // Node a never reaches the time of this line, so only the bounded delay lets it through.
        assertThat(describeNext(reader)).isEqualTo("b: joined");
        assertThat(b.requests.remove().query().since()).isEqualTo(START);
        fail.countDown();
        assertThat(describeNext(reader)).isEqualTo("b NodeUnavailable");
        assertThat(describeNext(reader)).isEqualTo("b: returned");
      } finally {
        disconnected.set(true);
      }
      running.get();
    }
    closed.await();
  }
}
