package kontiki.chaos.history;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;

/** The immutable events of a recorded run, in line order. */
public record RunHistory(List<HistoryEvent> events) {

  public RunHistory {
    events = List.copyOf(events);
  }

  /**
   * Returns the calls in invocation order.
   *
   * @throws IllegalArgumentException if a process returns without a pending call, or has two
   *     pending calls
   */
  public List<HistoryCall> calls() {
    var calls = new ArrayList<HistoryCall>();
    var open = new HashMap<Integer, HistoryCall>();
    for (int line = 0; line < events.size(); line++) {
      switch (events.get(line)) {
        case HistoryEvent.Invoked invoked -> {
          var call =
              new HistoryCall(
                  invoked.process(),
                  invoked.operation(),
                  line,
                  HistoryCall.NEVER,
                  new OperationOutcome.Unknown("no answer was recorded"));
          if (open.put(invoked.process(), call) != null) {
            throw malformed(line, "process " + invoked.process() + " already has an open call");
          }
        }
        case HistoryEvent.Returned returned -> {
          var call = open.remove(returned.process());
          if (call == null) {
            throw malformed(line, "process " + returned.process() + " has no open call");
          }
          calls.add(complete(call, line, returned.outcome()));
        }
        case HistoryEvent.Started _,
            HistoryEvent.Faulted _,
            HistoryEvent.WatchOpened _,
            HistoryEvent.WatchSaw _,
            HistoryEvent.WatchProgressed _,
            HistoryEvent.WatchClosed _,
            HistoryEvent.Logged _,
            HistoryEvent.LogEnded _,
            HistoryEvent.PodRan _ -> {}
      }
    }
    calls.addAll(open.values());
    calls.sort(Comparator.comparingLong(HistoryCall::invoked));
    return calls;
  }

  private static HistoryCall complete(HistoryCall call, int line, OperationOutcome outcome) {
    long returned = outcome instanceof OperationOutcome.Unknown ? HistoryCall.NEVER : line;
    return new HistoryCall(call.process(), call.operation(), call.invoked(), returned, outcome);
  }

  /** Returns the store's change log, as read at the end of the run. */
  public ChangeLog changeLog() {
    var changes = new ArrayList<Change>();
    long end = 0;
    for (var event : events) {
      if (event instanceof HistoryEvent.Logged logged) {
        changes.add(logged.change());
      } else if (event instanceof HistoryEvent.LogEnded ended) {
        end = ended.revision();
      }
    }
    return new ChangeLog(List.copyOf(changes), end);
  }

  /** The changes from revision 2 to {@code end}, which is 0 if the log was never fully read. */
  public record ChangeLog(List<Change> changes, long end) {

    public boolean isComplete() {
      return end > 0;
    }
  }

  private static IllegalArgumentException malformed(int line, String what) {
    return new IllegalArgumentException("history line " + (line + 1) + ": " + what);
  }
}
