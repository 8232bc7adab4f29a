package kontiki.chaos.kubernetes.checker;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import kontiki.chaos.checker.CheckerVerdict;
import kontiki.chaos.checker.HistoryChecker;
import kontiki.chaos.history.ApiStep;
import kontiki.chaos.history.ClientOperation;
import kontiki.chaos.history.HistoryCall;
import kontiki.chaos.history.HistoryEvent;
import kontiki.chaos.history.OperationOutcome;
import kontiki.chaos.history.RunHistory;

/**
 * Checks that writes, scheduling and a rollout work within {@link #LIMIT} after each fault that
 * used up a resource, and before the next such fault.
 */
public final class RecoveryChecker implements HistoryChecker {
  public static final Duration LIMIT = Duration.ofMinutes(2);
  public static final String WRITES = "recovery/writes";
  public static final String SCHEDULING = "recovery/scheduling";
  public static final String ROLLOUT = "recovery/rollout";

  /** Precedes a fault's text in the event that says that its resources are back. */
  public static final String END_PREFIX = "end of ";

  private static final String FAULT_PREFIX = "exhaust-";

  /** Returns whether the history has a fault that used up a resource. */
  public static boolean appliesTo(RunHistory history) {
    return history.events().stream().anyMatch(event -> isFault(event, FAULT_PREFIX));
  }

  private static boolean isFault(HistoryEvent event, String prefix) {
    return event instanceof HistoryEvent.Faulted(_, String fault) && fault.startsWith(prefix);
  }

  @Override
  public String name() {
    return "recovery";
  }

  @Override
  public CheckerVerdict check(RunHistory history) {
    List<HistoryEvent> events = history.events();
    List<HistoryCall> probes =
        history.calls().stream()
            .filter(call -> call.operation() instanceof ClientOperation.Api(ApiStep.Recover _))
            .toList();
    var problems = new ArrayList<String>();
    int faults = 0;
    long slowestNanos = 0;
    for (int line = 0; line < events.size(); line++) {
      if (events.get(line) instanceof HistoryEvent.Faulted end
          && isFault(end, END_PREFIX + FAULT_PREFIX)) {
        faults++;
        for (String step : List.of(WRITES, SCHEDULING, ROLLOUT)) {
          Optional<HistoryCall> probe = firstProbe(events, probes, line, step);
          Optional<Long> nanos =
              probe
                  .filter(call -> call.outcome() instanceof OperationOutcome.Acknowledged)
                  .map(call -> events.get((int) call.returned()).nanos() - end.nanos());
          if (nanos.isEmpty() || nanos.get() > LIMIT.toNanos()) {
            String result =
                nanos
                    .map(late -> "took " + seconds(late))
                    .or(() -> probe.map(call -> "did not succeed: " + call.outcome()))
                    .orElse("was not tried");
            problems.add(
                "line %d: after the %s, %s %s".formatted(line + 1, end.fault(), step, result));
            break;
          }
          slowestNanos = Math.max(slowestNanos, nanos.get());
        }
      }
    }
    if (!problems.isEmpty()) {
      return new CheckerVerdict.Invalid(
          name(), problems.size() + " of " + faults + " faults", problems);
    }
    return faults == 0
        ? new CheckerVerdict.Undecided(name(), "no resource was given back")
        : new CheckerVerdict.Valid(
            name(), faults + " faults, the slowest recovery took " + seconds(slowestNanos));
  }

  /** Returns the first probe of the step between a line and the next fault that uses a resource. */
  private static Optional<HistoryCall> firstProbe(
      List<HistoryEvent> events, List<HistoryCall> probes, int line, String step) {
    var wanted = new ClientOperation.Api(new ApiStep.Recover(step));
    return probes.stream()
        .filter(call -> call.invoked() > line && call.operation().equals(wanted))
        .findFirst()
        .filter(call ->
            events.subList(line, (int) call.invoked()).stream()
                .noneMatch(event -> isFault(event, FAULT_PREFIX)));
  }

  private static String seconds(long nanos) {
    return String.format(Locale.ROOT, "%.1f s", nanos / 1e9);
  }
}
