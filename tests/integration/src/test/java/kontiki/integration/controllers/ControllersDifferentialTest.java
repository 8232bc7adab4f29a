package kontiki.integration.controllers;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Gatherers;
import kontiki.integration.controlplane.LoopbackControlPlane;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Plays the same generated stories on the control planes of Kontiki and of Kubernetes, and compares
 * what a watching client sees. docs/development/testing-controllers.md describes its properties.
 */
@Tag("long")
class ControllersDifferentialTest {
  private static final int BATCH_SIZE = Integer.getInteger("batch", 170);
  private static final int COPIES = Replay.Timing.values().length;
  private static final Path REPORT = Path.of("target/controller-differences.txt");
  private static final Path WRITES = Path.of("target/controller-writes.txt");

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  private int nextCopy;

  @Test
  @Timeout(value = 3, unit = TimeUnit.HOURS)
  void kontikiDoesNothingThatKubernetesNeverDoes() throws Exception {
    Path kubernetes = LoopbackControlPlane.requireKubernetes().orElseThrow();
    String earlier = System.getProperty("report");
    Map<Story, List<Difference>> found =
        earlier == null ? compare(kubernetes) : Report.parse(Files.readString(Path.of(earlier)));
    found.replaceAll(
        (story, differences) -> new ArrayList<>(Difference.unlisted(story, differences)));
    report(found);

    for (int round = 0; round < Integer.getInteger("replays", 3) && !found.isEmpty(); round++) {
      removeRaces(kubernetes, found);
      report(found);
    }

    assertThat(
            found.entrySet().stream()
                .limit(20)
                .map(one -> one.getKey().name() + ": " + one.getValue().getFirst()))
        .as("differences, as KONTIKI | KUBERNETES; %s has all", REPORT.toAbsolutePath())
        .isEmpty();
  }

  private Map<Story, List<Difference>> compare(Path kubernetes) throws Exception {
    Map<Story, List<Difference>> found = new LinkedHashMap<>();
    Files.deleteIfExists(WRITES);
    for (List<Story> batch : batches(stories())) {
      for (StoryRun run : Batch.compare(directory, kubernetes, batch)) {
        found.put(run.story(), run.differences());
        Files.write(WRITES, run.writes(), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
      }
    }
    return found;
  }

  private void removeRaces(Path kubernetes, Map<Story, List<Difference>> found) throws Exception {
    List<Replay.Copy> copies = new ArrayList<>();
    int count = COPIES * Math.clamp(BATCH_SIZE / COPIES / found.size(), 1, 4);
    found.forEach((story, differences) -> {
      List<Integer> steps = differences.stream().map(Difference::step).distinct().toList();
      for (int i = 0; i < count; i++) {
        copies.add(new Replay.Copy(story.until(steps.getLast()), steps, nextCopy++));
      }
    });
    for (List<Replay.Copy> batch : batches(copies)) {
      for (Replay replay : Batch.replay(directory, kubernetes, batch)) {
        found.forEach((story, differences) -> {
          if (story.name().equals(replay.story().name())
              && differences.removeIf(replay::explains)
              && differences.isEmpty()) {
            System.out.printf("  %s is a race, with the timing %s%n", story.name(), replay.copy);
          }
        });
      }
    }
  }

  private static <T> List<List<T>> batches(List<T> stories) {
    return stories.stream().gather(Gatherers.windowFixed(BATCH_SIZE)).toList();
  }

  private static List<Story> stories() throws IOException {
    String file = System.getProperty("story");
    if (file != null) {
      return List.copyOf(Report.parse(Files.readString(Path.of(file))).keySet());
    }
    long seed = Long.getLong("stories.seed", 1);
    System.out.println("stories.seed=" + seed);
    int lastStep = Integer.getInteger("steps", StoryGenerator.STEPS) - 1;
    return new StoryGenerator(seed)
        .generate(Integer.getInteger("stories", 34), System.getProperty("subjects", ".*")).stream()
            .map(story -> story.until(lastStep))
            .toList();
  }

  /** Drops the stories without a difference, and writes the others to the report. */
  private static void report(Map<Story, List<Difference>> found) throws IOException {
    found.values().removeIf(List::isEmpty);
    System.out.printf("%d stories differ%n", found.size());
    Files.writeString(REPORT, Report.format(found));
  }
}
