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
import kontiki.kvstore.server.ParityCluster;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the etcd compatibility checklist against this store and Debian's etcd, and compares the
 * responses.
 */
class ParityTest {
  private static final Path LIST = ParityChecklist.ROOT.resolve("docs/etcd-checklist.md");
  private static final Path PAGE = ParityChecklist.ROOT.resolve("docs/parity.md");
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
    ParityReport report = new ParityReport();
    try (ParityCluster.Pair pair = ParityCluster.Pair.start(directory.resolve("one"), 1)) {
      for (ParityCheck row : ParityChecklist.singleMemberRows()) {
        compare(row, pair, report);
        StoreReset.resetBoth(pair);
      }
    }
    try (ParityCluster.Pair pair = ParityCluster.Pair.start(directory.resolve("three"), 3)) {
      for (ParityCheck row : ClusterChecks.rows()) {
        compare(row, pair, report);
      }
    }
    System.out.println(report.markdown());
    assertThat(report.unexplained()).isEmpty();
    assertThat(report.stale()).as("explanations of what is no longer so").isEmpty();
    assertThat(report.uncoveredErrors())
        .as("errors that were not heard, and those with a reason for it")
        .isEqualTo(UncoveredErrors.REASONS.keySet());
    assertDocsUpToDate(report);
  }

  private static void assertDocsUpToDate(ParityReport report) throws IOException {
    String list = Files.readString(LIST);
    String begin = list.substring(0, list.indexOf(BEGIN) + BEGIN.length());
    String sums = SUMS.matcher(Files.readString(PAGE)).replaceFirst(report.totals());
    if (Boolean.getBoolean("golden.rewrite")) {
      Files.writeString(LIST, begin + report.markdown());
      Files.writeString(PAGE, sums);
    }
    assertThat(Files.readString(LIST)).isEqualTo(begin + report.markdown());
    assertThat(Files.readString(PAGE)).isEqualTo(sums).contains(report.totals());
  }

  @Test
  void everyRowIsUniqueAndItsTestsExist() throws Exception {
    List<ParityCheck> rows = new ArrayList<>(ParityChecklist.singleMemberRows());
    rows.addAll(ClusterChecks.rows());
    assertThat(rows.stream().map(ParityCheck::number).sorted())
        .containsExactlyElementsOf(
            IntStream.rangeClosed(1, ParityChecklist.LINES).boxed().toList());
    assertThat(ParityChecklist.missingTests(rows)).isEmpty();
  }

  static void compare(ParityCheck row, ParityCluster.Pair pair, ParityReport report) {
    ScriptSession theirs = new ScriptSession(pair.etcd());
    ScriptSession ours = new ScriptSession(pair.store());
    CompletableFuture<String> etcd = CompletableFuture.supplyAsync(() -> run(row, theirs), THREADS);
    List<String> failures = List.of(run(row, ours), etcd.join());
    report.add(row, theirs.exchanges(), ours.exchanges(), failures);
  }

  /** Runs a script. Returns why it failed, or an empty string if it completed. */
  private static String run(ParityCheck row, ScriptSession talk) {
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
