package kontiki.node.kubelet.logexport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static kontiki.node.kubelet.logs.NodeLogsFixture.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import kontiki.base.metrics.MetricsWriter;
import kontiki.node.kubelet.logexport.TestReceiver.ItemError;
import kontiki.node.kubelet.logs.NodeLogsFixture;
import kontiki.node.kubelet.logs.NodeLogsFixture.RunningContainer;
import kontiki.orchestrator.client.Events;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The export loop, between the real log store and a receiver on loopback. */
class ExportLoopTest {
  private final Path directory;
  private final NodeLogsFixture node;
  private final TestReceiver receiver = new TestReceiver();
  private final Map<String, String> secret = new HashMap<>(receiver.secret("opensearch"));
  private final List<String> events = new ArrayList<>();
  private final List<ExportLoop> loops = new ArrayList<>();
  private final ExportStatus status;

  ExportLoopTest(@TempDir Path directory) throws IOException {
    this.directory = directory;
    node = new NodeLogsFixture(directory, "containerLogMaxSize", "1Ki", "containerLogMaxFiles", 3);
    Events recorder =
        new Events() {
          @Override
          public void normal(HasMetadata object, String reason, String message) {
            events.add(reason);
          }

          @Override
          public void warning(HasMetadata object, String reason, String message) {
            events.add(reason + ": " + message);
          }
        };
    status = new ExportStatus(recorder, () -> Optional.of(new Node()), node.clock());
  }

  @AfterEach
  void close() {
    loops.forEach(ExportLoop::close);
    receiver.close();
  }

  /** Starts a loop without closing the previous one, as after a crash. */
  private void startLoop() throws IOException {
    LogExporter.Services services = new LogExporter.Services("local", (_, _) -> Optional.empty());
    loops.add(
        new ExportLoop(
            new LogExporter.Dependencies("n1", directory, node.store(), services, node.clock()),
            status));
    loops.getLast().configure(secret);
  }

  private void step() throws InterruptedException {
    node.clock().advance(loops.getLast().sync());
  }

  /** Runs for longer than any backoff. */
  private void run() throws InterruptedException {
    for (int i = 0; i < 70; i++) {
      step();
    }
  }

  private double metric(String name) {
    MetricsWriter page = new MetricsWriter();
    status.write(page);
    String prefix = "kontiki_log_export_" + name + " ";
    String line = page.text().lines().filter(l -> l.startsWith(prefix)).findFirst().orElseThrow();
    return Double.parseDouble(line.substring(prefix.length()));
  }

  private void append(RunningContainer container, String streamTagAndText) throws IOException {
    String line = node.clock().instant() + " " + streamTagAndText + "\n";
    node.append(container, line.getBytes(UTF_8));
  }

  private static String[] numbered(String prefix, int count) {
    return IntStream.range(0, count).mapToObj(i -> prefix + i).toArray(String[]::new);
  }

  @ParameterizedTest
  @CsvSource({"opensearch, 1", "opensearch, 2", "opensearch, 3", "otlp, 4"})
  void everyLineArrivesThroughRotationDeletionCrashesAndFaults(String protocol, long seed)
      throws Exception {
    Random random = new Random(seed);
    Random faults = new Random(-seed);
    List<Integer> statuses = List.of(401, 429, 503);
    receiver.beforeStoring =
        (request, exchange) ->
            faults.nextInt(8) == 0
                && TestReceiver.status(statuses.get(faults.nextInt(3))).respond(request, exchange);
    receiver.afterStoring =
        (request, exchange) ->
            faults.nextInt(6) == 0 && TestReceiver.status(504).respond(request, exchange);
    receiver.itemErrors = _ -> faults.nextInt(300) == 0 ? new ItemError(429, "busy") : null;
    secret.put("protocol", protocol);
    List<String> written = new ArrayList<>();
    RunningContainer container = node.start(pod("a", "p"), 0);
    startLoop();
    for (int i = 0; i < 50; i++) {
      append(container, "stderr P begin");
      written.addAll(List.of(numbered(i + "-", random.nextInt(30))));
      String step = i + "-";
      node.print(
          container, written.stream().filter(line -> line.startsWith(step)).toArray(String[]::new));
      if (random.nextBoolean()) {
        node.sync();
      }
      step();
      if (random.nextInt(6) == 0) {
        node.restart();
        startLoop();
      }
      append(container, "stderr F  end " + i);
      written.add("begin end " + i);
      if (random.nextInt(10) == 0) {
        node.deletePod(container);
        container = node.start(pod("n" + i % 2, "p" + i), 0);
      }
    }
    receiver.beforeStoring = TestReceiver.NO_FAULT;
    receiver.afterStoring = TestReceiver.NO_FAULT;
    receiver.itemErrors = _ -> null;
    run();

    List<String> received = receiver.messages;
    assertThat(protocol.equals("otlp") ? received.stream().distinct().toList() : received)
        .containsExactlyInAnyOrderElementsOf(written);
    assertThat(metric("failures_total{reason=\"unavailable\"}")).isPositive();
    assertThat(List.of(metric("dropped_files_total"), metric("failing"), metric("backlog_logs")))
        .containsOnly(0.0);
  }

  @Test
  void restartContinuesAtTheSavedPositionOrRepeatsIfTheFileIsDamaged() throws Exception {
    secret.put("protocol", "otlp");
    RunningContainer container = node.start(pod("a", "p"), 0);
    node.print(container, "one");
    startLoop();
    run();
    node.print(container, "two");
    startLoop();
    run();
    assertThat(receiver.messages).containsExactly("one", "two");
    Path file = directory.resolve("log-export-positions");
    long size = Files.size(container.file());
    assertThat(file).hasContent("kontiki-log-export 1\nuid-p/c/0 0 %d 0 %<d open".formatted(size));

    Files.writeString(file, "kontiki-log-export 1\nuid-p/c/0 0");
    startLoop();
    run();
    assertThat(receiver.messages).containsExactly("one", "two", "one", "two");
    assertThat(events).anyMatch(event -> event.contains("line 2 is malformed"));
  }

  @Test
  void positionOfAnEarlierLogWithTheSameIdSkipsNothing() throws Exception {
    Files.writeString(
        directory.resolve("log-export-positions"), "kontiki-log-export 1\nuid-p/c/0 7 9 7 9 open");
    node.print(node.start(pod("a", "p"), 0), "new");
    startLoop();
    run();
    assertThat(receiver.messages).containsExactly("new");
  }

  @Test
  void wrongCredentialsAndAnInvalidSecretPauseExportAndDropNothing() throws Exception {
    node.print(node.start(pod("a", "p"), 0), "kept");
    receiver.beforeStoring = TestReceiver.status(401);
    startLoop();
    run();
    assertThat(events).singleElement().asString().contains("check the credentials");
    assertThat(receiver.requests).hasSizeBetween(3, 10);
    assertThat(metric("backlog_seconds")).isEqualTo(70);

    receiver.beforeStoring = TestReceiver.NO_FAULT;
    loops.getLast().configure(Map.of());
    run();
    assertThat(events.getLast()).contains("kube-system/kontiki-log-export is invalid");
    assertThat(metric("failing")).isOne();

    loops.getLast().configure(secret);
    run();
    assertThat(receiver.messages).containsExactly("kept");
    assertThat(events.getLast()).isEqualTo("LogExportSending");
    assertThat(metric("sent_lines_total")).isOne();
  }

  @Test
  void retryAfterDelaysTheNextRequest() throws Exception {
    node.print(node.start(pod("a", "p"), 0), "x");
    receiver.beforeStoring = TestReceiver.status(429, "Retry-After", "100");
    startLoop();
    run();
    assertThat(receiver.requests).hasSize(1);
    run();
    assertThat(receiver.requests).hasSize(2);
  }

  @Test
  void floodInOneNamespaceDoesNotDelayAnother() throws Exception {
    for (int i = 0; i < 20; i++) {
      node.print(node.start(pod("flood", "f" + i), 0), numbered("x".repeat(4000), 60));
    }
    node.print(node.start(pod("quiet", "q"), 0), numbered("q".repeat(4000), 100));
    startLoop();
    step();
    assertThat(receiver.messages).filteredOn(line -> line.startsWith("q")).hasSize(100);
    assertThat(receiver.requests.getLast().body().length).isLessThan(LogCursors.BATCH_BYTES * 2);
    assertThat(receiver.messages.size()).isLessThan(1300);
    run();
    assertThat(receiver.messages.size()).isEqualTo(1300);
  }

  @Test
  void manyRejectedLinesOfOneContainerHarmNoOther() throws Exception {
    secret.put("protocol", "otlp");
    receiver.beforeStoring =
        (request, exchange) ->
            request.text().contains("too old")
                && TestReceiver.status(400).respond(request, exchange);
    node.print(node.start(pod("a", "old"), 0), numbered("too old", 500));
    node.print(node.start(pod("b", "new"), 0), numbered("new", 50));
    startLoop();
    run();
    assertThat(receiver.messages).containsExactly(numbered("new", 50));
    assertThat(metric("dropped_lines_total{reason=\"rejected\"}")).isEqualTo(500);
    assertThat(receiver.requests.size()).isLessThan(200);
  }

  @Test
  void closedIndexDelaysOnlyItsNamespace() throws Exception {
    secret.putAll(Map.of("index", "logs-{namespace}", "exclude-namespaces", "private"));
    receiver.itemErrors =
        line -> line.index().equals("logs-a") ? new ItemError(400, "index_closed_exception") : null;
    node.print(node.start(pod("a", "a"), 0), "delayed");
    node.print(node.start(pod("private", "p"), 0), "excluded");
    RunningContainer other = node.start(pod("b", "b"), 0);
    startLoop();
    step();
    node.print(other, "prompt");
    step();
    assertThat(receiver.messages).containsExactly("prompt");
    assertThat(metric("failing")).isOne();
    receiver.itemErrors = _ -> null;
    run();
    assertThat(receiver.messages).containsExactly("prompt", "delayed");
    assertThat(metric("failing")).isZero();
  }

  @Test
  void unfinishedLineIsSentWhenTheContainerExitsAndDefectsAreCounted() throws Exception {
    RunningContainer container = node.start(pod("a", "p"), 0);
    append(container, "stdout P last words");
    append(container, "not a CRI line");
    append(container, "stderr F " + "x".repeat(LogCursors.READ_BYTES));
    startLoop();
    run();
    assertThat(receiver.messages).hasSize(1);
    node.stop(container);
    node.sync();
    run();
    assertThat(receiver.messages).hasSize(2).last().isEqualTo("last words");
    assertThat(receiver.documents.getLast().source().at("/log/flags/0").asString())
        .isEqualTo("partial");
    assertThat(metric("dropped_lines_total{reason=\"malformed\"}")).isOne();
    assertThat(metric("truncated_lines_total")).isOne();
  }

  @Test
  void onlyFilesWithUnsentLinesCountAsDropped() throws Exception {
    RunningContainer sent = node.start(pod("a", "sent"), 0);
    RunningContainer silent = node.start(pod("a", "silent"), 0);
    node.print(sent, "sent");
    startLoop();
    run();
    node.deletePod(sent);
    node.deletePod(silent);
    run();
    assertThat(metric("dropped_files_total")).isZero();

    loops.getLast().configure(Map.of());
    RunningContainer deleted = node.start(pod("a", "deleted"), 0);
    RunningContainer running = node.start(pod("a", "running"), 0);
    node.print(deleted, "lost");
    node.deletePod(deleted);
    for (int file = 0; file < 3; file++) {
      node.print(running, numbered("file " + file + " line ", 40));
      node.sync();
    }
    step();
    node.clock().advance(Duration.ofDays(365));
    node.store().enforceBudget();
    loops.getLast().configure(secret);
    run();
    assertThat(receiver.messages).hasSize(1 + 2 * 40).doesNotContain("file 0 line 0");
    assertThat(metric("dropped_files_total")).isEqualTo(2);
    assertThat(events).anyMatch(event -> event.startsWith("LogExportDropped"));
  }
}
