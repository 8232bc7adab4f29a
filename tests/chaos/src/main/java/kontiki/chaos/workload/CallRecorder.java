package kontiki.chaos.workload;

import java.util.concurrent.atomic.LongAdder;
import kontiki.chaos.history.ClientOperation;
import kontiki.chaos.history.HistoryEvent;
import kontiki.chaos.history.HistoryFile;
import kontiki.chaos.history.OperationOutcome;

/** Writes calls to a history, and counts their outcomes. Thread-safe. */
public final class CallRecorder {
  private final LongAdder ok = new LongAdder();
  private final LongAdder failed = new LongAdder();
  private final LongAdder unknown = new LongAdder();

  /**
   * Records an invocation and returns its process number. Each call gets its own, because its
   * outcome may be unknown.
   */
  public int invoked(HistoryFile history, ClientOperation operation) {
    int process = history.newProcess();
    history.append(new HistoryEvent.Invoked(history.nanos(), process, operation));
    return process;
  }

  public void returned(HistoryFile history, int process, OperationOutcome outcome) {
    history.append(new HistoryEvent.Returned(history.nanos(), process, outcome));
    switch (outcome) {
      case OperationOutcome.Acknowledged _ -> ok.increment();
      case OperationOutcome.Failed _ -> failed.increment();
      case OperationOutcome.Unknown _ -> unknown.increment();
    }
  }

  public ChaosWorkload.Progress progress() {
    return new ChaosWorkload.Progress(ok.sum(), failed.sum(), unknown.sum());
  }
}
