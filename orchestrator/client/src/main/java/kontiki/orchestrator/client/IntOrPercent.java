package kontiki.orchestrator.client;

import io.fabric8.kubernetes.api.model.IntOrString;

/** Resolves values that are either an integer or a percentage, such as {@code 25%}. */
public final class IntOrPercent {
  private static final int HUNDRED_PERCENT = 100;

  private IntOrPercent() {}

  /**
   * Returns the absolute value, capped at the largest int, or 0 for a string that is not a
   * percentage.
   *
   * @param total the value that a percentage refers to
   * @param roundUp whether to round up instead of down
   */
  public static int of(IntOrString value, int total, boolean roundUp) {
    if (value.getIntVal() != null) {
      return value.getIntVal();
    }
    String text = value.getStrVal() == null ? "" : value.getStrVal();
    if (!text.matches("[0-9]+%")) {
      return 0;
    }
    // Exact for every result that fits in an int; the cast clamps larger ones.
    double count =
        Double.parseDouble(text.substring(0, text.length() - 1)) * total / HUNDRED_PERCENT;
    return (int) (roundUp ? Math.ceil(count) : Math.floor(count));
  }
}
