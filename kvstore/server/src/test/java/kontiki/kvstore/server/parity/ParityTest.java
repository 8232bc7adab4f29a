package kontiki.kvstore.server.parity;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import kontiki.kvstore.server.Side;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the etcd compatibility checklist against this store and Debian's etcd, and compares the
 * responses.
 */
class ParityTest {
  private static final Path LIST = Checklist.ROOT.resolve("docs/etcd-checklist.md");
  private static final Path PAGE = Checklist.ROOT.resolve("docs/parity.md");
  private static final Pattern SUMS =
      Pattern.compile("\\d+ questions, \\d+ answers\\sas etcd's, \\d+ otherwise for a reason");
  private static final String BEGIN = "<!-- made by ParityTest -->\n";

  private static final Executor THREADS = task -> Thread.ofVirtual().start(task);

  @TempDir Path directory;

  @BeforeAll
  static void installed() {
    Assumptions.assumeTrue(
        Files.isExecutable(Path.of("/usr/bin/etcd")), "etcd is not installed (etcd-server)");
    Assumptions.assumeTrue(
        Files.isExecutable(Path.of("/usr/bin/etcdctl")), "etcdctl is not installed (etcd-client)");
  }

  @Test
  void everyDifferenceIsExplained() throws Exception {
    Report report = new Report();
    try (Side.Pair pair = Side.Pair.start(directory.resolve("one"), 1)) {
      for (Row row : Checklist.alone()) {
        compare(row, pair, report);
        Clean.both(pair);
      }
    }
    try (Side.Pair pair = Side.Pair.start(directory.resolve("three"), 3)) {
      for (Row row : ClusterRows.rows()) {
        compare(row, pair, report);
      }
    }
    System.out.println(report.markdown());
    assertThat(report.unexplained()).isEmpty();
    assertThat(report.stale()).as("explanations of what is no longer so").isEmpty();
    assertThat(report.unheard())
        .as("errors that were not heard, and those with a reason for it")
        .isEqualTo(UnheardErrors.WHY.keySet());
    theDocumentsSaySo(report);
  }

  private static void theDocumentsSaySo(Report report) throws IOException {
    String list = Files.readString(LIST);
    String begin = list.substring(0, list.indexOf(BEGIN) + BEGIN.length());
    String sums = SUMS.matcher(Files.readString(PAGE)).replaceFirst(report.sums());
    if (Boolean.getBoolean("golden.rewrite")) {
      Files.writeString(LIST, begin + report.markdown());
      Files.writeString(PAGE, sums);
    }
    assertThat(Files.readString(LIST)).isEqualTo(begin + report.markdown());
    assertThat(Files.readString(PAGE)).isEqualTo(sums).contains(report.sums());
  }

  @Test
  void everyLineIsThereOnceAndItsTestsExist() throws Exception {
    List<Row> rows = new ArrayList<>(Checklist.alone());
    rows.addAll(ClusterRows.rows());
    assertThat(rows.stream().map(Row::number).sorted())
        .containsExactlyElementsOf(IntStream.rangeClosed(1, Checklist.LINES).boxed().toList());
    assertThat(Checklist.missingTests(rows)).isEmpty();
  }

  static void compare(Row row, Side.Pair pair, Report report) {
    Talk theirs = new Talk(pair.etcd());
    Talk ours = new Talk(pair.store());
    CompletableFuture<String> etcd = CompletableFuture.supplyAsync(() -> run(row, theirs), THREADS);
    List<String> failures = List.of(run(row, ours), etcd.join());
    report.add(row, theirs.lines(), ours.lines(), failures);
  }

  /** Runs a script. Returns why it failed, or an empty string if it completed. */
  private static String run(Row row, Talk talk) {
    try {
      row.script().run(talk);
      return "";
    } catch (Exception | AssertionError e) {
      StringWriter trace = new StringWriter();
      e.printStackTrace(new PrintWriter(trace));
      return talk.side() + ": " + trace;
    } finally {
      talk.close();
    }
  }
}
