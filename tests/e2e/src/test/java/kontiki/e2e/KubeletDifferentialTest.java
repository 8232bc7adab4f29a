package kontiki.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import kontiki.e2e.fixture.GuestHost;
import kontiki.e2e.fixture.LocalCommands;
import kontiki.e2e.fixture.NamespaceHost;
import kontiki.e2e.fixture.Testbed;
import kontiki.e2e.kubelet.Difference;
import kontiki.e2e.kubelet.NodePair;
import kontiki.e2e.kubelet.Story;
import kontiki.e2e.kubelet.StoryRunner;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Runs the same generated pods on Kontiki's kubelet and on Kubernetes', and compares what they do.
 * docs/development/testing-e2e.md describes its variables.
 */
@Tag("long")
class KubeletDifferentialTest {
  private static final boolean GUEST = variable("GUEST", "0").equals("1");
  private static final int BATCH_SIZE = GUEST ? 20 : 50;
  private static final int REPLAYS = 2;
  private static final List<List<String>> CRASHES =
      List.of(List.of("kubelet"), List.of("containerd"), List.of());

  @RegisterExtension
  final Testbed testbed = new Testbed(GUEST ? GuestHost::new : NamespaceHost::new);

  /** The first story that shows a kind of difference. */
  private record Example(Story story, Difference difference, List<String> crashes) {}

  @Test
  @Timeout(value = 3, unit = TimeUnit.HOURS)
  void kontikisKubeletBehavesLikeKubernetes() throws IOException {
    List<Story> stories = stories();
    var runner = new StoryRunner(new NodePair(testbed));
    Map<String, Example> examples = new LinkedHashMap<>();
    Files.deleteIfExists(reportFile());
    int differing = 0;

    for (var group : playOnce(runner, stories).entrySet()) {
      Map<Story, List<Difference>> repeated = group.getValue();
      for (int round = 0; round < REPLAYS && !repeated.isEmpty(); round++) {
        testbed.step(
            "%d stories that differed play again, killing %s"
                .formatted(repeated.size(), group.getKey()));
        repeated = runner.unexplained(repeated, group.getKey(), BATCH_SIZE);
      }
      report("never on Kubernetes: ", repeated);
      differing += repeated.size();
      repeated.forEach((story, differences) ->
          differences.forEach(
              one -> examples.putIfAbsent(one.kind(), new Example(story, one, group.getKey()))));
    }

    testbed.step(
        "%d of %d stories did what Kubernetes never did, in %d ways"
            .formatted(differing, stories.size(), examples.size()));
    examples.values().stream()
        .limit(Integer.parseInt(variable("SHRINK", "0")))
        .forEach(one ->
            testbed.step(
                "%s%n  shows in: %s"
                    .formatted(
                        one.difference,
                        runner.shrink(one.story, one.difference.kind(), one.crashes))));
    assertThat(
            examples.values().stream()
                .limit(20)
                .map(one -> "%n%s%n    in: %s".formatted(one.difference, one.story)))
        .as("differences, as KONTIKI | KUBERNETES; %s has all", reportFile())
        .isEmpty();
    assertThat(runner.nodeDifferences()).isEmpty();
    runner.assertNoLeftovers();
  }

  /** Returns the differences, by the components that were killed during the stories. */
  private Map<List<String>, Map<Story, List<Difference>>> playOnce(
      StoryRunner runner, List<Story> stories) throws IOException {
    Map<List<String>, Map<Story, List<Difference>>> groups = new LinkedHashMap<>();
    for (int start = 0; start < stories.size(); start += BATCH_SIZE) {
      List<Story> batch = stories.subList(start, Math.min(stories.size(), start + BATCH_SIZE));
      List<String> crashes = CRASHES.get(start / BATCH_SIZE % CRASHES.size());
      Map<Story, List<Difference>> found = runner.play(batch, crashes);
      testbed.step(
          "stories %d to %d, killing %s: %d differ"
              .formatted(start + 1, start + batch.size(), crashes, found.size()));
      report("", found);
      groups.computeIfAbsent(crashes, _ -> new LinkedHashMap<>()).putAll(found);
    }
    groups.values().removeIf(Map::isEmpty);
    return groups;
  }

  private static void report(String prefix, Map<Story, List<Difference>> found) throws IOException {
    List<String> lines = new ArrayList<>();
    found.forEach((story, differences) -> {
      lines.add(prefix + "s" + story.number() + ": " + story);
      differences.forEach(one -> lines.add("  " + one));
    });
    Files.write(reportFile(), lines, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
  }

  private List<Story> stories() {
    String[] given = variable("STORY", "").split(";", -1);
    if (!given[0].isEmpty()) {
      return IntStream.range(0, given.length).mapToObj(i -> Story.parse(i, given[i])).toList();
    }
    long seed = Long.parseLong(variable("STORY_SEED", "1"));
    testbed.step("STORY_SEED=" + seed);
    Random random = new Random(seed);
    return IntStream.range(0, Integer.parseInt(variable("STORIES", "30")))
        .mapToObj(i -> Story.generate(i, random))
        .toList();
  }

  private static Path reportFile() throws IOException {
    return Files.createDirectories(LocalCommands.ROOT.resolve("target/e2e"))
        .resolve("kubelet-differences.txt");
  }

  private static String variable(String name, String defaultValue) {
    return System.getenv().getOrDefault(name, defaultValue);
  }
}
