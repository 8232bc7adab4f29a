package kontiki.e2e.kubelet;

import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import kontiki.e2e.fixture.Documents;

/** A fact on which the two kubelets disagree. */
public record Difference(String key, String ours, String upstream) {
  private static final int PRINTED_CHARS = 240;

  private static final List<Pattern> KNOWN =
      Documents.resource("kubelet/known-differences")
          .lines()
          .filter(line -> !line.isBlank() && !line.startsWith("#"))
          .map(Pattern::compile)
          .toList();

  /** The context is the step and the pod's state. */
  boolean isKnown(String context) {
    String text = context + " " + key + ": " + ours + " | " + upstream;
    return KNOWN.stream().anyMatch(pattern -> pattern.matcher(text).matches());
  }

  /** Returns the key without the name of its container. */
  public String kind() {
    return key.replaceFirst("\\.(main|second|init|sidecar)\\b", ".*").replaceFirst("^\\w+ ", "");
  }

  @Override
  public String toString() {
    int start =
        Math.max(
            0, Arrays.mismatch(ours.toCharArray(), upstream.toCharArray()) - PRINTED_CHARS / 2);
    return key + ": " + excerpt(ours, start) + " | " + excerpt(upstream, start);
  }

  private static String excerpt(String text, int start) {
    return (start > 0 ? "..." : "")
        + text.substring(start, Math.min(text.length(), start + PRINTED_CHARS));
  }

  Difference after(String step) {
    return new Difference(step + " " + key, ours, upstream);
  }
}
