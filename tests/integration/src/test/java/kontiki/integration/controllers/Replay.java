package kontiki.integration.controllers;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;

/** A copy of a story on Kubernetes alone, which looks for the other outcomes of its races. */
final class Replay implements Play {
  /** When the controllers and the scheduler can react to the requests of a step. */
  enum Timing {
    AFTER_EACH_REQUEST,
    AFTER_SOME_REQUESTS,
    CONTROLLERS_LAST,
    SCHEDULER_LAST,
    UNCHANGED
  }

  /**
   * @param steps those in which the story differed. The others are played as at first.
   * @param number decides the timing, and which controllers are slow
   */
  record Copy(Story story, List<Integer> steps, int number) {
    Timing timing() {
      return Timing.values()[number % Timing.values().length];
    }

    boolean hasSlowControllers() {
      return number % 2 == 1;
    }

    @Override
    public String toString() {
      return timing() + (hasSlowControllers() ? " with slow controllers" : "");
    }
  }

  private static final Duration QUIET = Duration.ofMillis(500);
  private static final Duration MAX_REACTION = Duration.ofSeconds(3);

  /** The controllers of Kubernetes start one after the other. */
  private static final Duration CONTROLLER_START = Duration.ofSeconds(8);

  final Copy copy;

  private final StoryClient client;
  private final SplittableRandom random;
  private final List<Map<String, String>> factsByStep = new ArrayList<>();
  private final AtomicBoolean isRestarting = new AtomicBoolean();
  private final AtomicLong schedulerWrites = new AtomicLong();
  private Map<String, String> facts = Map.of();
  private int changes;
  private int changesAtRetry;

  Replay(Copy copy, StoryClient client) {
    this.copy = copy;
    this.client = client;
    random = new SplittableRandom(copy.number);
  }

  @Override
  public Story story() {
    return copy.story;
  }

  @Override
  public boolean hasStep(int step) {
    return step < copy.story.steps().size() && changes < RESTLESS;
  }

  Timing timing(int step) {
    return copy.steps.contains(step) ? copy.timing() : Timing.UNCHANGED;
  }

  void startStep(int step) {
    client.startStep();
    isRestarting.set(step == StoryGenerator.RESTART_STEP);
    boolean isDelayed = copy.steps.contains(step);
    if (copy.hasSlowControllers() && isDelayed != copy.steps.contains(step - 1)) {
      client.perform(
          List.of("patch Namespace/ {metadata: {labels: {delayed: '%s'}}}".formatted(isDelayed)),
          () -> {});
    }
  }

  /**
   * A third of the controllers write only after the others have reacted. The scheduler binds pods
   * concurrently, so the choice is made anew for each of its writes. Thread-safe.
   */
  void delayWrite(String user) {
    long write = user.equals("system:kube-scheduler") ? schedulerWrites.getAndIncrement() : 0;
    if (new SplittableRandom((write << 32) + user.hashCode() + copy.number).nextInt(3) == 0) {
      awaitReaction(isRestarting.getAndSet(false) ? CONTROLLER_START : QUIET.multipliedBy(3));
    }
  }

  void perform(int step) {
    Timing timing = timing(step);
    client.perform(
        copy.story.steps().get(step),
        () -> {
          if (timing == Timing.AFTER_EACH_REQUEST
              || (timing == Timing.AFTER_SOME_REQUESTS && random.nextInt(3) == 0)) {
            awaitReaction(QUIET);
          }
        });
    if (timing != Timing.UNCHANGED) {
      awaitReaction(QUIET);
    }
  }

  private void awaitReaction(Duration quiet) {
    long startNanos = System.nanoTime();
    Awaitility.await()
        .dontCatchUncaughtExceptions()
        .pollInSameThread()
        .pollDelay(quiet)
        .forever()
        .until(() ->
            client.observer.isQuietFor(quiet)
                || System.nanoTime() - startNanos > MAX_REACTION.toNanos());
  }

  @Override
  public boolean poll() {
    Map<String, String> before = facts;
    facts = client.facts();
    return !facts.equals(before) && ++changes < RESTLESS;
  }

  /** Otherwise a slow Kubernetes would explain what Kontiki has failed to do. */
  @Override
  public boolean isWorthWaitingFor() {
    return true;
  }

  @Override
  public void retry() {
    if (changes > changesAtRetry) {
      changesAtRetry = changes;
      client.retry();
    }
  }

  @Override
  public void finishStep() {
    factsByStep.add(new HashMap<>(facts));
    factsByStep.getLast().put(AT_REST, "" + (changes < RESTLESS / 2));
    if (changes < RESTLESS) {
      facts = Map.of();
      changes = 0;
      changesAtRetry = 0;
    }
  }

  /** Returns whether Kubernetes did here what Kontiki did in the first play. */
  boolean explains(Difference difference) {
    return difference.step() < factsByStep.size()
        && factsByStep
            .get(difference.step())
            .getOrDefault(difference.key(), "-")
            .equals(difference.ours());
  }
}
