package kontiki.ci;

import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Runs suites one after another, and keeps their results. Not thread-safe. */
final class SuiteRunner {
  private static final String ROW = "%-24s %-7s %7s %7s %8s %7s%n";

  private record Result(String name, boolean ok, List<String> counts, Duration time) {
    /** Sums a column of the lines "PASSED FAILED SKIPPED". */
    String count(int column) {
      int sum = counts.stream().mapToInt(line -> Integer.parseInt(line.split(" ")[column])).sum();
      return counts.isEmpty() ? "-" : Integer.toString(sum);
    }
  }

  /** What a suite may take beyond twice its stated time, for downloads and busy machines. */
  static final Duration GRACE = Duration.ofMinutes(10);

  private static final Duration CLEANUP_TIMEOUT = Duration.ofMinutes(1);

  private final Path root;
  private final Duration grace;
  private final PrintStream out;
  private final List<Result> results = new ArrayList<>();

  SuiteRunner(Path root, Duration grace, PrintStream out) {
    this.root = root;
    this.grace = grace;
    this.out = out;
  }

  /**
   * Runs a suite, and returns whether it passed. Its command may append the numbers of its tests to
   * the file in {@code COUNTS_FILE}.
   *
   * @param seed replaces the fixed seeds of randomized tests
   */
  boolean run(Suite suite, OptionalLong seed) throws IOException {
    String command = (seed.isPresent() ? "SEED=" + seed.getAsLong() + " " : "") + suite.command();
    out.printf("%n==== %s: %s%n", suite.name(), command);
    Path counts = Files.createTempFile("kontiki-counts", "");
    ProcessBuilder process = new ProcessBuilder("bash", "-c", command).directory(root.toFile());
    Map<String, String> environment = process.environment();
    environment.remove("SEED");
    environment.put("COUNTS_FILE", counts.toString());
    if (results.stream().anyMatch(result -> result.name().equals("junit") && result.ok())) {
      // Otherwise Maven compiles a module again just because the last run had other options.
      environment.merge(
          "MAVEN_OPTS", " -Dmaven.compiler.useIncrementalCompilation=false", String::concat);
    }
    long startNanos = System.nanoTime();
    process.redirectOutput(Redirect.INHERIT).redirectError(Redirect.INHERIT);
    Process started = process.redirectInput(new File("/dev/null")).start();
    boolean ok = succeeds(started, suite.time().multipliedBy(2).plus(grace));
    Duration time = Duration.ofNanos(System.nanoTime() - startNanos);
    results.add(new Result(suite.name(), ok, Files.readAllLines(counts), time));
    Files.delete(counts);
    if (!ok) {
      out.printf("The suite %s failed. To repeat it: %s%n", suite.name(), command);
    }
    return ok;
  }

  /** Waits for a suite's process. After the timeout, stops it and all processes that it started. */
  private boolean succeeds(Process process, Duration timeout) {
    if (exits(process.toHandle(), timeout)) {
      return process.onExit().join().exitValue() == 0;
    }
    List<ProcessHandle> processes =
        Stream.concat(Stream.of(process.toHandle()), process.descendants()).toList();
    out.printf("The suite timed out after %d minutes. Stopping:%n", timeout.toMinutes());
    processes.forEach(each -> out.printf("  %.150s%n", each.info().commandLine().orElse("?")));
    processes.forEach(ProcessHandle::destroy);
    Instant deadline = Instant.now().plus(CLEANUP_TIMEOUT);
    for (ProcessHandle each : processes) {
      if (!exits(each, Duration.between(Instant.now(), deadline))) {
        each.destroyForcibly();
      }
    }
    return false;
  }

  private static boolean exits(ProcessHandle process, Duration timeout) {
    return process
        .onExit()
        .thenApply(_ -> true)
        .completeOnTimeout(false, timeout.toMillis(), TimeUnit.MILLISECONDS)
        .join();
  }

  boolean allPassed() {
    return results.stream().allMatch(Result::ok);
  }

  void printResults(Duration elapsed) {
    out.printf("%n" + ROW, "SUITE", "RESULT", "PASSED", "FAILED", "SKIPPED", "TIME");
    results.forEach(this::print);
    List<String> counts = results.stream().flatMap(result -> result.counts().stream()).toList();
    print(new Result("total", allPassed(), counts, elapsed));
  }

  private void print(Result result) {
    out.printf(
        ROW,
        result.name(),
        result.ok() ? "ok" : "FAILED",
        result.count(0),
        result.count(1),
        result.count(2),
        "%d:%02d".formatted(result.time().toMinutes(), result.time().toSecondsPart()));
  }
}
