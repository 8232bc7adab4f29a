package kontiki.integration.controllers;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** A fact on which the two sides disagree after a step. A missing value is "-". */
record Difference(int step, String key, String ours, String upstream) {
  private static final List<Pattern> LISTED = new ArrayList<>();
  private static final List<Pattern> ENDING = new ArrayList<>();

  static {
    try {
      for (String line :
          Files.readAllLines(StoryGenerator.RESOURCES.resolve("known-differences.txt"))) {
        if (!line.isBlank() && !line.startsWith("#")) {
          (line.startsWith("end ") ? ENDING : LISTED)
              .add(Pattern.compile(line.replaceFirst("^end ", "")));
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** A verdict that only Kubernetes allows is no difference: Kontiki may be more careful. */
  boolean isAllowed(Story story) {
    return (key.startsWith("verdict ") && ours.equals("-"))
        || LISTED.stream()
            .anyMatch(pattern ->
                pattern
                    .matcher(pattern.pattern().contains(" => ") ? after(story) : toString())
                    .matches());
  }

  /** Returns those of a story's differences, in the order of its steps, that are not listed. */
  static List<Difference> unlisted(Story story, List<Difference> all) {
    int end =
        all.stream()
            .filter(one -> !one.isAllowed(story) && one.endsStory(story))
            .mapToInt(Difference::step)
            .min()
            .orElse(Integer.MAX_VALUE);
    // No listed difference excuses a rollout that wrongly looks finished.
    return all.stream()
        .filter(one -> !one.isAllowed(story))
        .filter(
            one -> one.step < end || (one.step == end && one.key.startsWith("verdict Deployment/")))
        .toList();
  }

  /** Returns whether it is a listed difference after which the sides go separate ways. */
  boolean endsStory(Story story) {
    String text = after(story);
    return ENDING.stream().anyMatch(pattern -> pattern.matcher(text).matches());
  }

  private String after(Story story) {
    return story.until(step).toString().replace("\n", " ") + " => step " + step + " " + this;
  }

  boolean isState() {
    return key.startsWith("state ");
  }

  @Override
  public String toString() {
    return key + ": " + ours + " | " + upstream;
  }
}
