package kontiki.chaos.checker;

import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import kontiki.chaos.history.ClientOperation;
import kontiki.chaos.history.HistoryEvent;
import kontiki.chaos.history.KeyObservation;
import kontiki.chaos.history.OperationOutcome;
import kontiki.chaos.history.RunHistory;

/**
 * Generates small histories of a correct store whose responses are sometimes lost and, if {@code
 * corruptsResponses} is set, sometimes replaced with wrong ones.
 */
final class RandomRegisterHistory {

  private static final int PROCESSES = 4;

  private final RandomGenerator random;
  private final boolean corruptsResponses;
  private final List<HistoryEvent> events = new ArrayList<>();
  private final ClientOperation[] open = new ClientOperation[PROCESSES];
  private final OperationOutcome[] responses = new OperationOutcome[PROCESSES];
  private final int[] names = new int[PROCESSES];
  private int nextName;
  private int nextValue;
  private long revision = 1;
  private KeyObservation current = KeyObservation.ABSENT;

  private RandomRegisterHistory(RandomGenerator random, boolean corruptsResponses) {
    this.random = random;
    this.corruptsResponses = corruptsResponses;
  }

  static RunHistory of(RandomGenerator random, int calls, boolean corruptsResponses) {
    var history = new RandomRegisterHistory(random, corruptsResponses);
    int started = 0;
    while (started < calls) {
      int process = random.nextInt(PROCESSES);
      if (history.open[process] == null) {
        history.invoke(process);
        started++;
      } else if (history.responses[process] == null) {
        history.responses[process] = history.execute(history.open[process]);
      } else {
        history.respond(process);
      }
    }
    return new RunHistory(history.events);
  }

  private void invoke(int process) {
    names[process] = nextName++;
    open[process] = operation();
    events.add(new HistoryEvent.Invoked(0, names[process], open[process]));
  }

  private ClientOperation operation() {
    return switch (random.nextInt(5)) {
      case 0, 1 -> new ClientOperation.Get("k");
      case 2 -> new ClientOperation.Put("k", "v" + nextValue++);
      case 3 ->
          new ClientOperation.CompareAndSet(
              "k", "v" + random.nextInt(nextValue + 1), "v" + nextValue++);
      default ->
          random.nextInt(3) == 0 ? new ClientOperation.Delete("k") : new ClientOperation.Get("k");
    };
  }

  private OperationOutcome execute(ClientOperation operation) {
    return switch (operation) {
      case ClientOperation.Get _ -> new OperationOutcome.Read(revision, current);
      case ClientOperation.Put put -> write(put.value());
      case ClientOperation.CompareAndSet cas ->
          current instanceof KeyObservation.Present present
                  && present.value().equals(cas.expected())
              ? write(cas.value())
              : new OperationOutcome.Refused(revision, current);
      case ClientOperation.Delete _ -> {
        var previous = current;
        if (previous instanceof KeyObservation.Present) {
          revision++;
          current = KeyObservation.ABSENT;
        }
        yield new OperationOutcome.Deleted(revision, previous);
      }
      case ClientOperation.Transaction _, ClientOperation.Lock _, ClientOperation.Api _ ->
          throw new IllegalStateException("none was requested");
    };
  }

  private OperationOutcome write(String value) {
    current = new KeyObservation.Present(value, ++revision);
    return new OperationOutcome.Written(revision);
  }

  private void respond(int process) {
    var outcome =
        random.nextInt(5) == 0 ? new OperationOutcome.Unknown("lost") : responses[process];
    if (corruptsResponses && random.nextInt(3) == 0) {
      outcome = corrupt(outcome);
    }
    events.add(new HistoryEvent.Returned(0, names[process], outcome));
    open[process] = null;
    responses[process] = null;
  }

  private OperationOutcome corrupt(OperationOutcome truth) {
    long other = Math.max(1, revision - random.nextInt(3));
    return switch (truth) {
      case OperationOutcome.Read _ -> new OperationOutcome.Read(other, randomObservation());
      case OperationOutcome.Written _ -> new OperationOutcome.Written(other);
      case OperationOutcome.Refused _ -> new OperationOutcome.Refused(other, randomObservation());
      case OperationOutcome.Deleted _ -> new OperationOutcome.Deleted(other, randomObservation());
      case OperationOutcome.Unknown _ -> new OperationOutcome.Failed("refused, it said");
      case OperationOutcome.Failed failed -> failed;
      case OperationOutcome.Transacted transacted -> transacted;
      case OperationOutcome.Leased leased -> leased;
    };
  }

  private KeyObservation randomObservation() {
    return nextValue == 0 || random.nextInt(4) == 0
        ? KeyObservation.ABSENT
        : new KeyObservation.Present(
            "v" + random.nextInt(nextValue), 1 + random.nextLong(revision));
  }
}
