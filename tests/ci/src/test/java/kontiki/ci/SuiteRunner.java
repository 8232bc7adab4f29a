package kontiki.ci;

import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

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

  private final Path root;
  private final PrintStream out;
  private final List<Result> results = new ArrayList<>();

  SuiteRunner(Path root, PrintStream out) {
    this.root = root;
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
    boolean ok =
        process
                .redirectOutput(Redirect.INHERIT)
                .redirectError(Redirect.INHERIT)
                .redirectInput(new File("/dev/null"))
                .start()
                .onExit()
                .join()
                .exitValue()
            == 0;
    Duration time = Duration.ofNanos(System.nanoTime() - startNanos);
    results.add(new Result(suite.name(), ok, Files.readAllLines(counts), time));
    Files.delete(counts);
    if (!ok) {
      out.printf("The suite %s failed. To repeat it: %s%n", suite.name(), command);
    }
    return ok;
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
