package kontiki.chaos.checker;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import kontiki.chaos.history.Change;
import kontiki.chaos.history.ClientOperation;
import kontiki.chaos.history.HistoryCall;
import kontiki.chaos.history.KeyObservation;
import kontiki.chaos.history.OperationOutcome;
import kontiki.chaos.history.RunHistory;

/**
 * Checks the store's change log, read after the faults. It must contain every acknowledged write at
 * the acknowledged revision, contain no write that was never requested or definitely failed, and
 * have increasing revisions.
 */
public final class LostWriteChecker implements HistoryChecker {

  @Override
  public String name() {
    return "lost-writes";
  }

  @Override
  public CheckerVerdict check(RunHistory history) {
    var log = history.changeLog();
    if (!log.isComplete()) {
      return new CheckerVerdict.Undecided(name(), "the store's change log was not read completely");
    }
    var calls = history.calls();
    var problems = new ArrayList<String>();
    int acknowledged = checkAcknowledgedWrites(calls, log, problems);
    checkPhantomWrites(calls, log.changes(), problems);
    checkRevisionsIncrease(log, problems);
    if (!problems.isEmpty()) {
      return new CheckerVerdict.Invalid(name(), problems.size() + " differences", problems);
    }
    if (acknowledged == 0) {
      return new CheckerVerdict.Undecided(name(), "no write was acknowledged");
    }
    return new CheckerVerdict.Valid(
        name(), acknowledged + " acknowledged writes among " + log.changes().size() + " changes");
  }

  private static int checkAcknowledgedWrites(
      List<HistoryCall> calls, RunHistory.ChangeLog log, List<String> problems) {
    var recorded = new HashSet<>(log.changes());
    int acknowledged = 0;
    for (var call : calls) {
      var change = acknowledgedChange(call);
      if (change.isPresent()) {
        acknowledged++;
        if (!recorded.contains(change.get())) {
          problems.add(
              "line " + (call.returned() + 1) + ": acknowledged but lost: " + change.get());
        }
      }
    }
    return acknowledged;
  }

  private static Optional<Change> acknowledgedChange(HistoryCall call) {
    String key = call.operation().key();
    return switch (call.outcome()) {
      case OperationOutcome.Written written ->
          Optional.of(
              new Change(
                  written.revision(),
                  Change.Kind.PUT,
                  key,
                  call.operation().writtenValue().orElse("")));
      case OperationOutcome.Deleted deleted
          when deleted.previous() instanceof KeyObservation.Present ->
          Optional.of(new Change(deleted.revision(), Change.Kind.DELETE, key, ""));
      case OperationOutcome.Deleted _,
          OperationOutcome.Read _,
          OperationOutcome.Refused _,
          OperationOutcome.Transacted _,
          OperationOutcome.Leased _,
          OperationOutcome.Failed _,
          OperationOutcome.Unknown _ ->
          Optional.empty();
    };
  }

  private record Put(String key, String value) {}

  /**
   * Values are unique within a run, so each may appear once, and only if its write may have
   * succeeded.
   */
  private static void checkPhantomWrites(
      List<HistoryCall> calls, List<Change> changes, List<String> problems) {
    var possible = new HashSet<Put>();
    var deletedKeys = new HashSet<String>();
    for (var call : calls) {
      boolean impossible =
          call.outcome() instanceof OperationOutcome.Failed
              || call.outcome() instanceof OperationOutcome.Refused;
      if (!impossible) {
        call.operation()
            .writtenValue()
            .ifPresent(value -> possible.add(new Put(call.operation().key(), value)));
        if (call.operation() instanceof ClientOperation.Delete delete) {
          deletedKeys.add(delete.key());
        }
      }
    }
    for (var change : changes) {
      boolean requested =
          switch (change.kind()) {
            case PUT -> possible.remove(new Put(change.key(), change.value()));
            case DELETE -> deletedKeys.contains(change.key());
          };
      if (!requested) {
        problems.add("in the store, but rejected, written twice or never requested: " + change);
      }
    }
  }

  private static void checkRevisionsIncrease(RunHistory.ChangeLog log, List<String> problems) {
    long last = 0;
    for (var change : log.changes()) {
      if (change.revision() <= last) {
        problems.add("revision " + change.revision() + " follows revision " + last);
      }
      last = change.revision();
    }
    if (last > log.end()) {
      problems.add("revision " + last + " lies beyond the end " + log.end());
    }
  }
}
