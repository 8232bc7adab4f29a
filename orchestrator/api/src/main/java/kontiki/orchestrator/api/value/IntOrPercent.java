package kontiki.orchestrator.api.value;

import org.jspecify.annotations.Nullable;

/** Handles IntOrString values that are either an integer or a percentage such as {@code 25%}. */
public final class IntOrPercent {
  private IntOrPercent() {}

  /** Parses a percentage such as {@code 25%}. Returns null if the value is not a percentage. */
  public static @Nullable Integer percent(@Nullable Object value) {
    if (!(value instanceof String text) || !text.matches("[0-9]{1,9}%")) {
      return null;
    }
    return Integer.valueOf(text.substring(0, text.length() - 1));
  }

  /**
   * Returns the integer, or the percentage of the total rounded up or down. Throws
   * IllegalArgumentException if the value is neither.
   */
  public static int scaled(@Nullable Object value, int total, boolean up) {
    if (value instanceof Long number) {
      return Math.toIntExact(number);
    }
    if (!(value instanceof String text) || !text.matches("[0-9]+%")) {
      throw new IllegalArgumentException(
          "invalid value for IntOrString: invalid type: string is not a percentage");
    }
    // Exact for every result that fits in an int; the cast clamps larger ones.
    double share = Double.parseDouble(text.substring(0, text.length() - 1)) * total / 100;
    return (int) (up ? Math.ceil(share) : Math.floor(share));
  }
}
