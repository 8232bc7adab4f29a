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
  boolean isAllowed() {
    return (key.startsWith("verdict ") && ours.equals("-"))
        || LISTED.stream().anyMatch(pattern -> pattern.matcher(toString()).matches());
  }

  /** Returns whether it is a listed difference after which the sides go separate ways. */
  boolean endsStory(Story story) {
    String text = story.until(step).toString().replace("\n", " ") + " => step " + step + " " + this;
    return ENDING.stream().anyMatch(pattern -> pattern.matcher(text).matches());
  }

  boolean isState() {
    return key.startsWith("state ");
  }

  @Override
  public String toString() {
    return key + ": " + ours + " | " + upstream;
  }
}
