package kontiki.chaos.kubernetes.checker;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import kontiki.chaos.checker.Checker;
import kontiki.chaos.checker.Verdict;
import kontiki.chaos.history.ApiStep;
import kontiki.chaos.history.Call;
import kontiki.chaos.history.Change;
import kontiki.chaos.history.History;
import kontiki.chaos.history.Observation;
import kontiki.chaos.history.Operation;
import kontiki.chaos.history.Outcome;

/**
 * Checks API objects against the store's change log. Every acknowledged change must be in the log
 * at the acknowledged version, and must replace exactly the version that the client specified. The
 * log must contain no change that was rejected or never requested. Every get and list must return a
 * consistent snapshot that is no older than the request.
 */
public final class ApiObjects implements Checker {
  /** Appears in the keys of Events, which expire on their own. */
  private static final String EVENTS = "/events/";

  @Override
  public String name() {
    return "objects";
  }

  @Override
  public Verdict check(History history) {
    var log = history.log();
    if (!log.isComplete()) {
      return new Verdict.Undecided(name(), "the store's changes were never read to their end");
    }
    var calls = calls(history);
    var versions = new Versions(log.changes());
    var reached = new Reached(calls, versions);
    var problems = new ArrayList<String>();
    int changes = 0;
    int reads = 0;
    for (var each : calls) {
      if (each.call.outcome() instanceof Outcome.Acknowledged answer) {
        boolean isRead = answer instanceof Outcome.Read;
        changes += isRead ? 0 : 1;
        reads += isRead ? 1 : 0;
        problem(each.step, answer, versions, reached.before(each.call))
            .ifPresent(text -> problems.add("line " + (each.call.returned() + 1) + ": " + text));
      }
    }
    inventions(calls, log.changes(), versions, problems);
    if (!problems.isEmpty()) {
      return new Verdict.Invalid(name(), problems.size() + " differences", problems);
    }
    if (changes == 0) {
      return new Verdict.Undecided(name(), "no change of an object was acknowledged");
    }
    return new Verdict.Valid(name(), changes + " acknowledged changes, " + reads + " reads");
  }

  private record ApiCall(Call call, ApiStep step) {}

  private static List<ApiCall> calls(History history) {
    var calls = new ArrayList<ApiCall>();
    for (var call : history.calls()) {
      if (call.operation() instanceof Operation.Api api
          && !(api.step() instanceof ApiStep.Settle || api.step() instanceof ApiStep.Ask)) {
        calls.add(new ApiCall(call, api.step()));
      }
    }
    return calls;
  }

  /** The highest revision acknowledged to any client before a call was invoked. */
  private static final class Reached {
    private final TreeMap<Long, Long> byLine = new TreeMap<>();

    Reached(List<ApiCall> calls, Versions versions) {
      for (var each : calls) {
        if (each.call.outcome() instanceof Outcome.Acknowledged answer) {
          byLine.put(each.call.returned(), revision(each.step, answer, versions));
        }
      }
      long highest = 0;
      for (var entry : byLine.entrySet()) {
        highest = Math.max(highest, entry.getValue());
        entry.setValue(highest);
      }
    }

    /** A delete response has no revision, so it is taken from the change log. */
    private static long revision(ApiStep step, Outcome.Acknowledged answer, Versions versions) {
      return step instanceof ApiStep.Delete delete
          ? versions.after(delete.key(), delete.version()).map(Change::revision).orElse(0L)
          : answer.revision();
    }

    long before(Call call) {
      return Optional.ofNullable(byLine.lowerEntry(call.invoked()))
          .map(Map.Entry::getValue)
          .orElse(0L);
    }
  }

  private static Optional<String> problem(
      ApiStep step, Outcome.Acknowledged answer, Versions versions, long reached) {
    return switch (step) {
      case ApiStep.Create create -> written(create, create.value(), 0, answer, versions);
      case ApiStep.Update update ->
          written(update, update.value(), update.version(), answer, versions);
      case ApiStep.Delete delete ->
          versions
                  .after(delete.key(), delete.version())
                  .filter(next -> next.kind() == Change.Kind.DELETE)
                  .isPresent()
              ? Optional.empty()
              : Optional.of("acknowledged but lost: " + delete);
      case ApiStep.Get get -> read(get, (Outcome.Read) answer, versions, reached);
      case ApiStep.List list -> listed(list, (Outcome.Read) answer, versions, reached);
      case ApiStep.Settle _, ApiStep.Ask _ -> Optional.empty();
    };
  }

  private static Optional<String> written(
      ApiStep step, String value, long version, Outcome.Acknowledged answer, Versions versions) {
    long revision = answer.revision();
    var expected = new Change(revision, Change.Kind.PUT, step.key(), value);
    if (!versions.at(step.key(), revision).equals(Optional.of(expected))) {
      return Optional.of("acknowledged but lost: " + expected);
    }
    long replaced = versions.replacedBy(step.key(), revision);
    return replaced == version
        ? Optional.empty()
        : Optional.of(step + " was written over version " + replaced);
  }

  private static Optional<String> read(
      ApiStep.Get get, Outcome.Read answer, Versions versions, long reached) {
    return switch (answer.found()) {
      case Observation.Present found -> {
        long version = found.modRevision();
        var expected = new Change(version, Change.Kind.PUT, get.key(), found.value());
        if (!versions.at(get.key(), version).equals(Optional.of(expected))) {
          yield Optional.of("read what never was: " + expected);
        }
        yield versions
            .after(get.key(), version)
            .filter(next -> next.revision() <= reached)
            .map(next -> "read version " + version + ", but revision " + reached + " was answered");
      }
      case Observation.Absent _ -> {
        long version = versions.versionAt(get.key(), reached);
        boolean isDeletedLater =
            version == 0
                || versions.after(get.key(), version).stream()
                    .anyMatch(next -> goes(get.key(), next, versions));
        yield isDeletedLater
            ? Optional.empty()
            : Optional.of("found no " + get.key() + ", which has version " + version);
      }
    };
  }

  /** Returns whether the object is deleted by this change or a later one. */
  private static boolean goes(String key, Change from, Versions versions) {
    Optional<Change> change = Optional.of(from);
    while (change.isPresent() && change.get().kind() != Change.Kind.DELETE) {
      change = versions.after(key, change.get().revision());
    }
    return change.isPresent();
  }

  private static Optional<String> listed(
      ApiStep.List list, Outcome.Read answer, Versions versions, long reached) {
    String resource = list.key();
    String listed = answer.found() instanceof Observation.Present found ? found.value() : "";
    long revision = answer.revision();
    String expected = versions.list(resource, revision);
    if (!listed.equals(expected)) {
      return Optional.of("listed " + resource + " at " + revision + difference(expected, listed));
    }
    return revision >= reached || versions.list(resource, reached).equals(listed)
        ? Optional.empty()
        : Optional.of(
            "listed %s at %d, but revision %d was answered".formatted(resource, revision, reached));
  }

  private static String difference(String expected, String listed) {
    var missing = new HashSet<>(List.of(expected.split(" ")));
    var invented = new HashSet<>(List.of(listed.split(" ")));
    missing.removeAll(List.of(listed.split(" ")));
    invented.removeAll(List.of(expected.split(" ")));
    return ", without "
        + missing.stream().sorted().limit(5).toList()
        + ", with "
        + invented.stream().sorted().limit(5).toList();
  }

  private record Written(String key, String value) {}

  private record Deleted(String key, long version) {}

  /**
   * Values are unique within a run, so each may appear in the log once, and only if its write may
   * have succeeded. Objects that no client of the run created are ignored.
   */
  private static void inventions(
      List<ApiCall> calls, List<Change> changes, Versions versions, List<String> problems) {
    var possible = new HashSet<>();
    var ours = new HashSet<String>();
    for (var each : calls) {
      boolean isPossible = !(each.call.outcome() instanceof Outcome.Failed);
      Object change =
          switch (each.step) {
            case ApiStep.Create create -> new Written(create.key(), create.value());
            case ApiStep.Update update -> new Written(update.key(), update.value());
            case ApiStep.Delete delete -> new Deleted(delete.key(), delete.version());
            case ApiStep.Get _, ApiStep.List _, ApiStep.Settle _, ApiStep.Ask _ -> "";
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
      Object asked =
          switch (change.kind()) {
            case PUT -> new Written(change.key(), change.value());
            case DELETE -> new Deleted(change.key(), replaced);
          };
      if (ours.contains(change.key()) && !possible.remove(asked)) {
        problems.add("in the store, but refused, done twice or never asked for: " + change);
      }
    }
  }
}
