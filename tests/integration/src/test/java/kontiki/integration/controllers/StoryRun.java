package kontiki.integration.controllers;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;

/** One play of a story on both sides. It ends early when their states differ after a step. */
final class StoryRun {
  /** A side that has changed in this many polls of one step is in an endless loop. */
  private static final int RESTLESS = 40;

  private static final String AT_REST = "state at rest";

  final Story story;
  final StoryClient ours;
  final StoryClient upstream;

  private final boolean isReplay;
  private final boolean isSlow;
  private final List<Map<String, String>> upstreamFacts = new ArrayList<>();
  private final List<Difference> differences = new ArrayList<>();
  private final Set<String> reportedEvents = new HashSet<>();
  private List<Object> lastSeen = List.of();
  private List<Difference> pending = List.of();
  private boolean hasDiverged;
  private int ourChanges;
  private int upstreamChanges;

  /**
   * @param isReplay whether to go on after a difference, since only the outcomes on Kubernetes
   *     count
   * @param isSlow whether the controllers get time to react to a step's first action alone
   */
  StoryRun(Story story, StoryClient ours, StoryClient upstream, boolean isReplay, boolean isSlow) {
    this.story = story;
    this.ours = ours;
    this.upstream = upstream;
    this.isReplay = isReplay;
    this.isSlow = isSlow;
  }

  void performFirstActions(int step) {
    List<String> actions = story.steps().get(step);
    for (StoryClient client : List.of(ours, upstream)) {
      client.startStep();
      client.perform(isSlow ? actions.stream().limit(1).toList() : actions);
    }
  }

  void performRemainingActions(int step) {
    if (isSlow) {
      List<String> actions = story.steps().get(step).stream().skip(1).toList();
      ours.perform(actions);
      upstream.perform(actions);
    }
  }

  boolean hasStep(int step) {
    return step < story.steps().size() && (isReplay || !hasDiverged);
  }

  /** Compares the sides, and returns whether either has changed since the last call. */
  boolean poll() {
    SortedMap<String, String> left = ours.facts();
    SortedMap<String, String> right = upstream.facts();
    List<String> throttled = new ArrayList<>(ours.observer.throttledEvents());
    throttled.addAll(upstream.observer.throttledEvents());
    List<Object> seen = List.of(left, right, throttled);
    if (seen.equals(lastSeen) || isRestless()) {
      return false;
    }
    ourChanges += lastSeen.isEmpty() || lastSeen.getFirst().equals(left) ? 0 : 1;
    upstreamChanges += lastSeen.isEmpty() || lastSeen.get(1).equals(right) ? 0 : 1;
    lastSeen = seen;
    SortedSet<String> keys = new TreeSet<>(left.keySet());
    keys.addAll(right.keySet());
    pending =
        keys.stream()
            .filter(key -> !Objects.equals(left.get(key), right.get(key)))
            .filter(key ->
                !reportedEvents.contains(key) && throttled.stream().noneMatch(key::startsWith))
            .map(key ->
                new Difference(
                    upstreamFacts.size(),
                    key,
                    left.getOrDefault(key, "-"),
                    right.getOrDefault(key, "-")))
            .filter(difference -> !difference.isAllowed())
            .toList();
    return true;
  }

  /** Returns whether one side may only be behind the other. Events can still arrive later. */
  boolean isWorthWaitingFor() {
    return !hasDiverged
        && !isRestless()
        && pending.stream().anyMatch(one -> one.isState() || one.key().startsWith("event "));
  }

  void finishStep() {

    int step = upstreamFacts.size();
    Map<String, String> facts = isReplay ? upstream.facts() : new HashMap<>();
    facts.put(AT_REST, "" + (upstreamChanges < RESTLESS / 2));
    upstreamFacts.add(facts);
    if (isRestless()) {
      var rest =
          new Difference(step, AT_REST, "" + (ourChanges < RESTLESS / 2), facts.get(AT_REST));
      if (!hasDiverged && !rest.ours().equals(rest.upstream())) {
        differences.add(rest);
      }
      hasDiverged = true;
    } else if (pending.stream().anyMatch(one -> one.endsStory(story))) {
      if (!hasDiverged) { // No listed difference excuses a rollout that wrongly looks finished.
        pending.stream()
            .filter(one -> one.key().startsWith("verdict Deployment/"))
            .forEach(differences::add);
      }
      hasDiverged = true;
    } else if (!hasDiverged) {
      differences.addAll(pending);
      hasDiverged = pending.stream().anyMatch(Difference::isState);
    }
    pending.stream()
        .map(Difference::key)
        .filter(key -> key.startsWith("event "))
        .forEach(reportedEvents::add);
    lastSeen = List.of();
    if (!isRestless()) {
      ourChanges = 0;
      upstreamChanges = 0;
    }
  }

  private boolean isRestless() {
    return Math.max(ourChanges, upstreamChanges) >= RESTLESS;
  }

  List<Difference> differences() {
    return differences;
  }

  /** Returns whether, in this replay, Kubernetes did what Kontiki did in another run. */
  boolean explains(Difference difference) {
    return upstreamFacts
        .get(difference.step())
        .getOrDefault(difference.key(), "-")
        .equals(difference.ours());
  }
}
