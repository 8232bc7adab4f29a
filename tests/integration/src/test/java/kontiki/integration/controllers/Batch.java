package kontiki.integration.controllers;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.assertj.core.api.ThrowingConsumer;
import org.awaitility.Awaitility;

/** Plays stories on two new control planes. All of them go through each step together. */
final class Batch {
  /** Longer than the delays with which controllers batch their work. */
  private static final Duration QUIET = Duration.ofSeconds(3);

  /** How long the control planes must be quiet before a difference counts. */
  private static final Duration PATIENCE = Duration.ofSeconds(9);

  private static final Duration TIMEOUT = Duration.ofMinutes(4);
  private static final int CLIENTS = 12;

  private final List<Side> sides;
  private final List<StoryRun> runs = new ArrayList<>();
  private long lastChangeNanos;
  private long lastRetryNanos;

  private Batch(Side ours, Side upstream) {
    sides = List.of(ours, upstream);
  }

  static List<StoryRun> play(Path directory, Path kubernetes, List<Story> stories, boolean isReplay)
      throws Exception {
    try (var ours = new Side(directory, Optional.empty());
        var upstream = new Side(directory, Optional.of(kubernetes))) {
      var batch = new Batch(ours, upstream);
      inParallel(batch.sides, Side::start);
      for (Story story : stories) {
        String namespace = "story" + batch.runs.size() + "x";
        batch.runs.add(
            new StoryRun(
                story,
                new StoryClient(ours, namespace),
                new StoryClient(upstream, namespace),
                isReplay,
                isReplay && batch.runs.size() % 2 == 1));
      }
      int step = 0;
      while (batch.play(step)) {
        step++;
      }
      return batch.runs;
    }
  }

  private boolean play(int step) throws Exception {
    List<StoryRun> live = runs.stream().filter(run -> run.hasStep(step)).toList();
    if (live.isEmpty()) {
      return false;
    }
    long startNanos = System.nanoTime();
    if (step == StoryGenerator.RESTART_STEP) {
      sides.forEach(Side::killControllers);
    }
    inParallel(live, run -> run.performFirstActions(step));
    inParallel(live, run -> run.performRemainingActions(step));
    if (step == StoryGenerator.RESTART_STEP) {
      inParallel(sides, Side::startControllers);
    }
    awaitRest(live, step);
    live.forEach(StoryRun::finishStep);
    System.out.printf(
        "step %d of %d stories took %d s%n", step, live.size(), since(startNanos).toSeconds());
    for (StoryRun run : live) {
      run.differences().stream()
          .filter(difference -> difference.step() == step)
          .limit(1)
          .forEach(first -> System.out.printf("  %s: %s%n", run.story.name(), first));
    }
    return true;
  }

  private void awaitRest(List<StoryRun> live, int step) {
    Duration wait =
        Duration.ofSeconds(
            live.stream()
                .flatMap(run -> run.story.steps().get(step).stream())
                .filter(action -> action.startsWith("wait "))
                .mapToLong(action -> Long.parseLong(action.replace("wait ", "")))
                .max()
                .orElse(0));
    long startNanos = System.nanoTime();
    lastChangeNanos = startNanos;
    lastRetryNanos = startNanos;
    List<String> changing = new ArrayList<>();
    Awaitility.await()
        .dontCatchUncaughtExceptions()
        .pollInSameThread()
        .pollInterval(Duration.ofSeconds(1))
        .forever()
        .until(() -> {
          changing.clear();
          live.stream().filter(StoryRun::poll).forEach(run -> changing.add(run.story.name()));
          assertThat(since(startNanos))
              .as("step %d, in which %s still change", step, changing)
              .isLessThan(TIMEOUT);
          return isAtRest(live, !changing.isEmpty(), startNanos)
              && since(startNanos).compareTo(wait) > 0;
        });
  }

  private boolean isAtRest(List<StoryRun> live, boolean hasChanged, long startNanos)
      throws Exception {
    for (Side side : sides) {
      side.check();
    }
    if (hasChanged) {
      lastChangeNanos = System.nanoTime();
    }
    List<StoryRun> differing = live.stream().filter(StoryRun::isWorthWaitingFor).toList();
    if (since(lastRetryNanos).compareTo(QUIET) > 0) {
      inParallel(
          lastRetryNanos == startNanos ? live : differing,
          run -> {
            run.ours.retry();
            run.upstream.retry();
          });
      lastRetryNanos = System.nanoTime();
      return false;
    }
    return lastRetryNanos != startNanos
        && since(lastChangeNanos).compareTo(differing.isEmpty() ? QUIET : PATIENCE) > 0;
  }

  private static Duration since(long nanos) {
    return Duration.ofNanos(System.nanoTime() - nanos);
  }

  private static <T> void inParallel(List<T> items, ThrowingConsumer<T> action)
      throws InterruptedException, ExecutionException {
    try (ExecutorService threads = Executors.newFixedThreadPool(CLIENTS)) {
      List<Callable<Object>> tasks =
          items.stream().map(item -> Executors.callable(() -> action.accept(item))).toList();
      for (Future<Object> result : threads.invokeAll(tasks)) {
        result.get();
      }
    }
  }
}
