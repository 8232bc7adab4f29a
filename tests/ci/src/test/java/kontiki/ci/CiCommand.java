package kontiki.ci;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Implements {@code .ci/run} and {@code .ci/full}. They start it from source before anything is
 * built, so this package's classes, apart from its tests, use only the JDK.
 */
final class CiCommand {
  private final Repository repository;
  private final SuiteTable table;
  private final Map<String, String> environment;
  private final PrintStream out;
  private final Instant started;

  CiCommand(Repository repository, Map<String, String> environment, PrintStream out) {
    this.repository = repository;
    this.table = new SuiteTable(repository);
    this.environment = environment;
    this.out = out;
    this.started = Instant.now().minusSeconds(number("ELAPSED_SECONDS").orElse(0));
  }

  public static void main(String[] arguments) throws IOException {
    try {
      CiCommand command = new CiCommand(new Repository(Path.of(".")), System.getenv(), System.out);
      System.exit(command.execute(List.of(arguments)) ? 0 : 1);
    } catch (IllegalArgumentException invalid) {
      System.err.println("error: " + invalid.getMessage());
      System.exit(2);
    }
  }

  /** Runs {@code run [--list [PATH...]]} or {@code full [--list] [SUITE...]}. */
  boolean execute(List<String> arguments) throws IOException {
    boolean list = arguments.indexOf("--list") == 1;
    List<String> names = arguments.subList(list ? 2 : 1, arguments.size());
    if (arguments.getFirst().equals("full")) {
      return full(
          names.isEmpty() ? table.suites() : names.stream().map(table::suite).toList(), list);
    }
    if (!list && !names.isEmpty()) {
      throw new IllegalArgumentException("usage: [BASE=COMMIT] .ci/run [--list [PATH...]]");
    }
    List<Suite> selected = table.select(changes(names));
    print(new Plan(table.suites(), selected, seed()));
    return list || run(new Plan(table.suites(), selected, seed()));
  }

  private Map<String, Integer> changes(List<String> paths) {
    Map<String, Integer> changes = new TreeMap<>();
    if (paths.isEmpty()) {
      String base = repository.base(environment);
      changes.putAll(repository.changesSince(base));
      // A deleted file may have taken its rule with it.
      changes.keySet().removeIf(path -> !repository.exists(path) && table.ruleFor(path).isEmpty());
      out.printf("Files changed since %.8s: %d%n", base, changes.size());
    }
    paths.forEach(path -> changes.put(Path.of(path).normalize().toString(), 0));
    return changes;
  }

  /** Prints what runs if each suite takes the time that the table states. */
  private void print(Plan plan) {
    Duration elapsed = Duration.ZERO;
    for (Optional<Plan.Step> step; (step = plan.next(elapsed)).isPresent(); ) {
      Suite suite = step.get().suite();
      String reason = step.get().reason().name().toLowerCase(Locale.ROOT);
      out.printf("  %-9s %-24s %2d min%n", reason, suite.name(), suite.time().toMinutes());
      elapsed = elapsed.plus(suite.time());
    }
    out.printf("About %d minutes. The rotation has SEED=%d.%n", elapsed.toMinutes(), seed());
    printLeftOut(plan);
  }

  private void printLeftOut(Plan plan) {
    if (!plan.leftOut().isEmpty()) {
      out.println(
          "These suites of the change do not fit. To run them: .ci/full "
              + plan.leftOut().stream().map(Suite::name).collect(Collectors.joining(" ")));
    }
  }

  private boolean run(Plan plan) throws IOException {
    SuiteRunner runner = new SuiteRunner(repository.root(), SuiteRunner.GRACE, out);
    for (Optional<Plan.Step> step;
        runner.allPassed() && (step = plan.next(elapsed())).isPresent(); ) {
      boolean rotation = step.get().reason() == Plan.Reason.ROTATION;
      runner.run(step.get().suite(), rotation ? OptionalLong.of(seed()) : OptionalLong.empty());
    }
    runner.printResults(elapsed());
    printLeftOut(plan);
    return runner.allPassed();
  }

  private boolean full(List<Suite> suites, boolean list) throws IOException {
    if (list) {
      suites.forEach(suite -> out.println(suite.name()));
      return true;
    }
    SuiteRunner runner = new SuiteRunner(repository.root(), SuiteRunner.GRACE, out);
    for (Suite suite : suites) {
      runner.run(suite, OptionalLong.of(seed()));
    }
    runner.printResults(elapsed());
    return runner.allPassed();
  }

  private Duration elapsed() {
    return Duration.between(started, Instant.now());
  }

  private long seed() {
    return number("SEED").orElseGet(repository::seed);
  }

  private OptionalLong number(String variable) {
    String text = environment.getOrDefault(variable, "");
    if (!text.matches("\\d{0,15}")) {
      throw new IllegalArgumentException(variable + " must be a number, not '" + text + "'");
    }
    return text.isEmpty() ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(text));
  }
}
