package kontiki.chaos.kubernetes.checker;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.TreeMap;
import kontiki.chaos.checker.Checker;
import kontiki.chaos.checker.Verdict;
import kontiki.chaos.checker.WatchOrder;
import kontiki.chaos.history.Change;
import kontiki.chaos.history.Event;
import kontiki.chaos.history.History;

/**
 * Checks that every watch of a resource received exactly that resource's changes, as {@link
 * WatchOrder} does for the whole store. A watch that resumes from its last seen version counts as
 * the same watch; a relist starts a new one. The endpoint of a watch is its resource.
 */
public final class ApiWatches implements Checker {

  @Override
  public String name() {
    return "watches";
  }

  @Override
  public Verdict check(History history) {
    var byResource = new TreeMap<String, HashSet<Integer>>();
    for (var event : history.events()) {
      if (event instanceof Event.WatchOpened opened) {
        byResource.computeIfAbsent(opened.endpoint(), _ -> new HashSet<>()).add(opened.watch());
      }
    }
    var texts = new ArrayList<String>();
    var evidence = new ArrayList<String>();
    boolean isUndecided = byResource.isEmpty();
    for (var resource : byResource.entrySet()) {
      var verdict = new WatchOrder().check(only(history, resource.getKey(), resource.getValue()));
      texts.add(resource.getKey() + ": " + verdict.summary());
      if (verdict instanceof Verdict.Invalid invalid) {
        evidence.addAll(invalid.evidence());
      }
      isUndecided |= verdict instanceof Verdict.Undecided;
    }
    String summary = texts.isEmpty() ? "nobody watched" : String.join("; ", texts);
    if (!evidence.isEmpty()) {
      return new Verdict.Invalid(name(), summary, evidence);
    }
    return isUndecided
        ? new Verdict.Undecided(name(), summary)
        : new Verdict.Valid(name(), summary);
  }

  /** Replaces the events of other resources with placeholders, which preserves line numbers. */
  private static History only(History history, String resource, HashSet<Integer> watches) {
    return new History(
        history.events().stream()
            .map(event -> concerns(event, resource, watches) ? event : new Event.Faulted(0, ""))
            .toList());
  }

  private static boolean concerns(Event event, String resource, HashSet<Integer> watches) {
    return switch (event) {
      case Event.Logged logged -> isOf(logged.change(), resource);
      case Event.WatchOpened opened -> watches.contains(opened.watch());
      case Event.WatchSaw saw -> watches.contains(saw.watch());
      case Event.WatchProgressed progressed -> watches.contains(progressed.watch());
      case Event.WatchClosed closed -> watches.contains(closed.watch());
      case Event.LogEnded _ -> true;
      case Event.Started _, Event.Invoked _, Event.Returned _, Event.Faulted _, Event.PodRan _ ->
          false;
    };
  }

  private static boolean isOf(Change change, String resource) {
    return change.key().startsWith(resource + "/");
  }
}
