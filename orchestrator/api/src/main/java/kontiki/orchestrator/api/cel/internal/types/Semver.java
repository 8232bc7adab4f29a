package kontiki.orchestrator.api.cel.internal.types;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import kontiki.orchestrator.api.cel.EvaluationException;
import kontiki.orchestrator.api.value.RegularExpressions;

/**
 * A semantic version (https://semver.org). Build metadata is ignored for ordering.
 *
 * @param preRelease the pre-release identifier, such as {@code alpha.1}, or empty for a release
 */
public record Semver(long major, long minor, long patch, String preRelease, String build)
    implements Comparable<Semver> {
  private static final Pattern PATTERN =
      RegularExpressions.compile(
          "(0|[1-9][0-9]{0,17})\\.(0|[1-9][0-9]{0,17})\\.(0|[1-9][0-9]{0,17})"
              + "(?:-((?:0|[1-9][0-9]*|[0-9]*[a-zA-Z-][0-9a-zA-Z-]*)"
              + "(?:\\.(?:0|[1-9][0-9]*|[0-9]*[a-zA-Z-][0-9a-zA-Z-]*))*))?"
              + "(?:\\+([0-9a-zA-Z-]+(?:\\.[0-9a-zA-Z-]+)*))?");

  /**
   * @param normalize whether to accept a leading v, missing components and leading zeros
   */
  public static Semver parse(String text, boolean normalize) {
    Matcher parts = PATTERN.matcher(normalize ? normalized(text) : text);
    if (!parts.matches()) {
      throw new EvaluationException("invalid semantic version: " + text);
    }
    return new Semver(
        Long.parseLong(parts.group(1)),
        Long.parseLong(parts.group(2)),
        Long.parseLong(parts.group(3)),
        parts.group(4) == null ? "" : parts.group(4),
        parts.group(5) == null ? "" : parts.group(5));
  }

  private static String normalized(String text) {
    String version = text.startsWith("v") ? text.substring(1) : text;
    int end = 0;
    while (end < version.length() && "0123456789.".indexOf(version.charAt(end)) >= 0) {
      end++;
    }
    StringBuilder numbers = new StringBuilder();
    String[] components = version.substring(0, end).split("\\.", -1);
    for (int i = 0; i < Math.max(3, components.length); i++) {
      String numeric = i < components.length ? components[i].replaceFirst("^0+(?=[0-9])", "") : "0";
      numbers.append(i == 0 ? "" : ".").append(numeric);
    }
    return numbers + version.substring(end);
  }

  @Override
  public int compareTo(Semver other) {
    int order = Long.compare(major, other.major);
    order = order != 0 ? order : Long.compare(minor, other.minor);
    order = order != 0 ? order : Long.compare(patch, other.patch);
    if (order != 0 || preRelease.equals(other.preRelease)) {
      return order;
    }
    if (preRelease.isEmpty() || other.preRelease.isEmpty()) {
      return preRelease.isEmpty() ? 1 : -1;
    }
    return comparePreReleases(preRelease.split("\\."), other.preRelease.split("\\."));
  }

  private static int comparePreReleases(String[] ours, String[] theirs) {
    for (int i = 0; i < Math.min(ours.length, theirs.length); i++) {
      boolean numeric = ours[i].matches("[0-9]+");
      boolean otherNumeric = theirs[i].matches("[0-9]+");
      int order;
      if (numeric != otherNumeric) {
        order = numeric ? -1 : 1;
      } else if (numeric && ours[i].length() != theirs[i].length()) {
        order = Integer.compare(ours[i].length(), theirs[i].length());
      } else {
        order = ours[i].compareTo(theirs[i]);
      }
      if (order != 0) {
        return order;
      }
    }
    return Integer.compare(ours.length, theirs.length);
  }

  @Override
  public String toString() {
    String version = major + "." + minor + "." + patch;
    return version
        + (preRelease.isEmpty() ? "" : "-" + preRelease)
        + (build.isEmpty() ? "" : "+" + build);
  }
}
