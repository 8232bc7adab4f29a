package kontiki.integration.controllers;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;

/** One play of a story on both sides. It ends early when their states differ after a step. */
final class StoryRun implements Play {
  private final Story story;
  private final StoryClient ours;
  private final StoryClient upstream;
  private final List<Difference> differences = new ArrayList<>();
  private final List<String> writes = new ArrayList<>();
  private final Set<String> reportedEvents = new HashSet<>();
  private List<Object> lastSeen = List.of();
  private List<Difference> pending = List.of();
  private boolean hasDiverged;
  private int ourChanges;
  private int upstreamChanges;
  private int step;

  StoryRun(Story story, StoryClient ours, StoryClient upstream) {
    this.story = story;
    this.ours = ours;
    this.upstream = upstream;
  }

  @Override
  public Story story() {
    return story;
  }

  void perform(int step) {
    this.step = step;
    for (StoryClient client : List.of(ours, upstream)) {
      client.startStep();
      client.perform(story.steps().get(step), () -> {});
    }
  }

  @Override
  public boolean hasStep(int step) {
    return step < story.steps().size() && !hasDiverged;
  }

  @Override
  public void retry() {
    ours.retry();
    upstream.retry();
  }

  @Override
  public boolean poll() {
    SortedMap<String, String> left = ours.facts();
    SortedMap<String, String> right = upstream.facts();
    List<String> throttled = new ArrayList<>(ours.observer.throttledEvents());
    throttled.addAll(upstream.observer.throttledEvents());
    List<Object> seen = List.of(left, right, throttled);
    if (seen.equals(lastSeen) || isRestless()) {
      return false;
    }
    int changesBefore = ourChanges + upstreamChanges;
    boolean isFirst = lastSeen.isEmpty();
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
                    step, key, left.getOrDefault(key, "-"), right.getOrDefault(key, "-")))
            .filter(difference -> !difference.isAllowed(story))
            .toList();
    // An event that repeats until it is throttled must not prolong the step.
    return isFirst || ourChanges + upstreamChanges > changesBefore;
  }

  @Override
  public boolean isWorthWaitingFor() {
    return !isRestless()
        && pending.stream().anyMatch(one -> one.isState() || one.key().startsWith("event "));
  }

  @Override
  public void finishStep() {
    if (isRestless()) {
      var rest =
          new Difference(
              step,
              AT_REST,
              "" + (ourChanges < RESTLESS / 2),
              "" + (upstreamChanges < RESTLESS / 2));
      if (!rest.ours().equals(rest.upstream())) {
        differences.add(rest);
      }
      hasDiverged = true;
    } else {
      differences.addAll(Difference.unlisted(story, pending));
      hasDiverged = pending.stream().anyMatch(one -> one.isState() || one.endsStory(story));
    }
    pending.stream()
        .map(Difference::key)
        .filter(key -> key.startsWith("event "))
        .forEach(reportedEvents::add);
    lastSeen = List.of();
    ourChanges = 0;
    upstreamChanges = 0;
    differences.stream()
        .filter(difference -> difference.step() == step)
        .limit(1)
        .forEach(first -> {
          System.out.printf("  %s: %s%n", story.name(), first);
          writes.add("== %s, step %d, Kontiki".formatted(story.name(), step));
          writes.addAll(ours.observer.writes());
          writes.add("== %s, step %d, Kubernetes".formatted(story.name(), step));
          writes.addAll(upstream.observer.writes());
        });
  }

  private boolean isRestless() {
    return Math.max(ourChanges, upstreamChanges) >= RESTLESS;
  }

  List<Difference> differences() {
    return differences;
  }

  /** Returns what both sides wrote in the steps that differed. */
  List<String> writes() {
    return writes;
  }
}
