package kontiki.orchestrator.api.cel;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import kontiki.orchestrator.api.value.RegularExpressions;

/**
 * A semantic version (https://semver.org). Build metadata is ignored for ordering.
 *
 * @param suffix the pre-release identifier, such as {@code alpha.1}, or empty for a release
 */
record Semver(long major, long minor, long patch, String suffix, String build)
    implements Comparable<Semver> {
  private static final Pattern FORM =
      RegularExpressions.compile(
          "(0|[1-9][0-9]{0,17})\\.(0|[1-9][0-9]{0,17})\\.(0|[1-9][0-9]{0,17})"
              + "(?:-((?:0|[1-9][0-9]*|[0-9]*[a-zA-Z-][0-9a-zA-Z-]*)"
              + "(?:\\.(?:0|[1-9][0-9]*|[0-9]*[a-zA-Z-][0-9a-zA-Z-]*))*))?"
              + "(?:\\+([0-9a-zA-Z-]+(?:\\.[0-9a-zA-Z-]+)*))?");

  /**
   * @param tolerant whether to accept a leading v, missing components and leading zeros
   */
  static Semver parse(String text, boolean tolerant) {
    Matcher parts = FORM.matcher(tolerant ? normalized(text) : text);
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
    String[] given = version.substring(0, end).split("\\.", -1);
    for (int i = 0; i < Math.max(3, given.length); i++) {
      String number = i < given.length ? given[i].replaceFirst("^0+(?=[0-9])", "") : "0";
      numbers.append(i == 0 ? "" : ".").append(number);
    }
    return numbers + version.substring(end);
  }

  @Override
  public int compareTo(Semver other) {
    int order = Long.compare(major, other.major);
    order = order != 0 ? order : Long.compare(minor, other.minor);
    order = order != 0 ? order : Long.compare(patch, other.patch);
    if (order != 0 || suffix.equals(other.suffix)) {
      return order;
    }
    if (suffix.isEmpty() || other.suffix.isEmpty()) {
      return suffix.isEmpty() ? 1 : -1;
    }
    return compareSuffixes(suffix.split("\\."), other.suffix.split("\\."));
  }

  private static int compareSuffixes(String[] ours, String[] theirs) {
    for (int i = 0; i < Math.min(ours.length, theirs.length); i++) {
      boolean number = ours[i].matches("[0-9]+");
      boolean another = theirs[i].matches("[0-9]+");
      int order;
      if (number != another) {
        order = number ? -1 : 1;
      } else if (number && ours[i].length() != theirs[i].length()) {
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
    return version + (suffix.isEmpty() ? "" : "-" + suffix) + (build.isEmpty() ? "" : "+" + build);
  }
}
