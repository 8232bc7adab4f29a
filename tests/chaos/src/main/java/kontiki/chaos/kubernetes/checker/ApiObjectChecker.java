package kontiki.chaos.kubernetes.checker;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import kontiki.chaos.checker.CheckerVerdict;
import kontiki.chaos.checker.HistoryChecker;
import kontiki.chaos.history.ApiStep;
import kontiki.chaos.history.Change;
import kontiki.chaos.history.ClientOperation;
import kontiki.chaos.history.HistoryCall;
import kontiki.chaos.history.KeyObservation;
import kontiki.chaos.history.OperationOutcome;
import kontiki.chaos.history.RunHistory;

/**
 * Checks API objects against the store's change log. Every acknowledged change must be in the log
 * at the acknowledged version, and must replace exactly the version that the client specified. The
 * log must contain no change that was rejected or never requested. Every get and list must return a
 * consistent snapshot that is no older than the request.
 */
public final class ApiObjectChecker implements HistoryChecker {
  /** Appears in the keys of Events, which expire on their own. */
  private static final String EVENTS = "/events/";

  @Override
  public String name() {
    return "objects";
  }

  @Override
  public CheckerVerdict check(RunHistory history) {
    var log = history.changeLog();
    if (!log.isComplete()) {
      return new CheckerVerdict.Undecided(name(), "the store's change log was not read completely");
    }
    var calls = calls(history);
    var versions = new ChaosObjectHistoryIndex(log.changes());
    var reached = new AcknowledgedRevisions(calls, versions);
    var problems = new ArrayList<String>();
    int changes = 0;
    int reads = 0;
    for (var each : calls) {
      if (each.call.outcome() instanceof OperationOutcome.Acknowledged response) {
        boolean isRead = response instanceof OperationOutcome.Read;
        changes += isRead ? 0 : 1;
        reads += isRead ? 1 : 0;
        problem(each.step, response, versions, reached.before(each.call))
            .ifPresent(text -> problems.add("line " + (each.call.returned() + 1) + ": " + text));
      }
    }
    checkPhantomWrites(calls, log.changes(), versions, problems);
    if (!problems.isEmpty()) {
      return new CheckerVerdict.Invalid(name(), problems.size() + " differences", problems);
    }
    if (changes == 0) {
      return new CheckerVerdict.Undecided(name(), "no change of an object was acknowledged");
    }
    return new CheckerVerdict.Valid(name(), changes + " acknowledged changes, " + reads + " reads");
  }

  private record ApiCall(HistoryCall call, ApiStep step) {}

  private static List<ApiCall> calls(RunHistory history) {
    var calls = new ArrayList<ApiCall>();
    for (var call : history.calls()) {
      if (call.operation() instanceof ClientOperation.Api api
          && !(api.step() instanceof ApiStep.Settle
              || api.step() instanceof ApiStep.Ask
              || api.step() instanceof ApiStep.Recover)) {
        calls.add(new ApiCall(call, api.step()));
      }
    }
    return calls;
  }

  /** The highest revision acknowledged to any client before a call was invoked. */
  private static final class AcknowledgedRevisions {
    private final TreeMap<Long, Long> byLine = new TreeMap<>();

    AcknowledgedRevisions(List<ApiCall> calls, ChaosObjectHistoryIndex versions) {
      for (var each : calls) {
        if (each.call.outcome() instanceof OperationOutcome.Acknowledged response) {
          byLine.put(each.call.returned(), revision(each.step, response, versions));
        }
      }
      long highest = 0;
      for (var entry : byLine.entrySet()) {
        highest = Math.max(highest, entry.getValue());
        entry.setValue(highest);
      }
    }

    /** A delete response has no revision, so it is taken from the change log. */
    private static long revision(
        ApiStep step, OperationOutcome.Acknowledged response, ChaosObjectHistoryIndex versions) {
      return step instanceof ApiStep.Delete delete
          ? versions.after(delete.key(), delete.version()).map(Change::revision).orElse(0L)
          : response.revision();
    }

    long before(HistoryCall call) {
      return Optional.ofNullable(byLine.lowerEntry(call.invoked()))
          .map(Map.Entry::getValue)
          .orElse(0L);
    }
  }

  private static Optional<String> problem(
      ApiStep step,
      OperationOutcome.Acknowledged response,
      ChaosObjectHistoryIndex versions,
      long reached) {
    return switch (step) {
      case ApiStep.Create create -> checkWrite(create, create.value(), 0, response, versions);
      case ApiStep.Update update ->
          checkWrite(update, update.value(), update.version(), response, versions);
      case ApiStep.Delete delete ->
          versions
                  .after(delete.key(), delete.version())
                  .filter(next -> next.kind() == Change.Kind.DELETE)
                  .isPresent()
              ? Optional.empty()
              : Optional.of("acknowledged but lost: " + delete);
      case ApiStep.Get get -> checkRead(get, (OperationOutcome.Read) response, versions, reached);
      case ApiStep.List list ->
          checkList(list, (OperationOutcome.Read) response, versions, reached);
      case ApiStep.Settle _, ApiStep.Ask _, ApiStep.Recover _ -> Optional.empty();
    };
  }

  private static Optional<String> checkWrite(
      ApiStep step,
      String value,
      long version,
      OperationOutcome.Acknowledged response,
      ChaosObjectHistoryIndex versions) {
    long revision = response.revision();
    var expected = new Change(revision, Change.Kind.PUT, step.key(), value);
    if (!versions.at(step.key(), revision).equals(Optional.of(expected))) {
      return Optional.of("acknowledged but lost: " + expected);
    }
    long replaced = versions.replacedBy(step.key(), revision);
    return replaced == version
        ? Optional.empty()
        : Optional.of(step + " was written over version " + replaced);
  }

  private static Optional<String> checkRead(
      ApiStep.Get get,
      OperationOutcome.Read response,
      ChaosObjectHistoryIndex versions,
      long reached) {
    return switch (response.found()) {
      case KeyObservation.Present found -> {
        long version = found.modRevision();
        var expected = new Change(version, Change.Kind.PUT, get.key(), found.value());
        if (!versions.at(get.key(), version).equals(Optional.of(expected))) {
          yield Optional.of("read a version that was never written: " + expected);
        }
        yield versions
            .after(get.key(), version)
            .filter(next -> next.revision() <= reached)
            .map(next -> "read version " + version + ", but revision " + reached + " was returned");
      }
      case KeyObservation.Absent _ -> {
        long version = versions.versionAt(get.key(), reached);
        boolean isDeletedLater =
            version == 0
                || versions.after(get.key(), version).stream()
                    .anyMatch(next -> isEventuallyDeleted(get.key(), next, versions));
        yield isDeletedLater
            ? Optional.empty()
            : Optional.of("found no " + get.key() + ", which has version " + version);
      }
    };
  }

  /** Returns whether the object is deleted by this change or a later one. */
  private static boolean isEventuallyDeleted(
      String key, Change from, ChaosObjectHistoryIndex versions) {
    Optional<Change> change = Optional.of(from);
    while (change.isPresent() && change.get().kind() != Change.Kind.DELETE) {
      change = versions.after(key, change.get().revision());
    }
    return change.isPresent();
  }

  private static Optional<String> checkList(
      ApiStep.List list,
      OperationOutcome.Read response,
      ChaosObjectHistoryIndex versions,
      long reached) {
    String resource = list.key();
    String listed = response.found() instanceof KeyObservation.Present found ? found.value() : "";
    long revision = response.revision();
    String expected = versions.list(resource, revision);
    if (!listed.equals(expected)) {
      return Optional.of("listed " + resource + " at " + revision + difference(expected, listed));
    }
    return revision >= reached || versions.list(resource, reached).equals(listed)
        ? Optional.empty()
        : Optional.of(
            "listed %s at %d, but revision %d was returned".formatted(resource, revision, reached));
  }

  private static String difference(String expected, String listed) {
    var missing = new HashSet<>(List.of(expected.split(" ")));
    var unexpected = new HashSet<>(List.of(listed.split(" ")));
    missing.removeAll(List.of(listed.split(" ")));
    unexpected.removeAll(List.of(expected.split(" ")));
    return ", without "
        + missing.stream().sorted().limit(5).toList()
        + ", with "
        + unexpected.stream().sorted().limit(5).toList();
  }

  private record Written(String key, String value) {}

  private record Deleted(String key, long version) {}

  /**
   * Values are unique within a run, so each may appear in the log once, and only if its write may
   * have succeeded. Objects that no client of the run created are ignored.
   */
  private static void checkPhantomWrites(
      List<ApiCall> calls,
      List<Change> changes,
      ChaosObjectHistoryIndex versions,
      List<String> problems) {
    var possible = new HashSet<>();
    var ours = new HashSet<String>();
    for (var each : calls) {
      boolean isPossible = !(each.call.outcome() instanceof OperationOutcome.Failed);
      Object change =
          switch (each.step) {
            case ApiStep.Create create -> new Written(create.key(), create.value());
            case ApiStep.Update update -> new Written(update.key(), update.value());
            case ApiStep.Delete delete -> new Deleted(delete.key(), delete.version());
            case ApiStep.Get _,
                ApiStep.List _,
                ApiStep.Settle _,
                ApiStep.Ask _,
                ApiStep.Recover _ ->
                "";
          };
      if (each.step instanceof ApiStep.Create create && !create.key().contains(EVENTS)) {
        ours.add(create.key());
      }
      if (isPossible) {
        possible.add(change);
      }
    }
    for (var change : changes) {
      long replaced = versions.replacedBy(change.key(), change.revision());
      Object requested =
          switch (change.kind()) {
            case PUT -> new Written(change.key(), change.value());
            case DELETE -> new Deleted(change.key(), replaced);
          };
      if (ours.contains(change.key()) && !possible.remove(requested)) {
        problems.add("in the store, but rejected, applied twice or never requested: " + change);
      }
    }
  }
}
