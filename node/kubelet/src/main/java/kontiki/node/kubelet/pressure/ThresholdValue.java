package kontiki.node.kubelet.pressure;

import java.math.BigDecimal;
import kontiki.orchestrator.api.value.Quantity;

/** An eviction threshold value: a fixed quantity plus a fraction (0 to 1) of the capacity. */
public record ThresholdValue(long fixed, double fraction) {
  public static final ThresholdValue NONE = new ThresholdValue(0, 0);

  /** Parses a quantity ({@code 100Mi}) or percentage, or throws IllegalArgumentException. */
  public static ThresholdValue parse(String text) {
    if (text.endsWith("%")) {
      BigDecimal percent;
      try {
        percent = new BigDecimal(text.substring(0, text.length() - 1));
      } catch (NumberFormatException invalid) {
        throw new IllegalArgumentException("\"" + text + "\" is not a valid percentage", invalid);
      }
      if (percent.signum() < 0 || percent.compareTo(BigDecimal.valueOf(100)) > 0) {
        throw new IllegalArgumentException("\"" + text + "\" is not between 0% and 100%");
      }
      return new ThresholdValue(0, percent.doubleValue() / 100);
    }
    Quantity quantity = Quantity.parse(text);
    if (quantity.signum() < 0) {
      throw new IllegalArgumentException("\"" + text + "\" must not be negative");
    }
    return new ThresholdValue(quantity.units(), 0);
  }

  /** Returns the absolute value for the given capacity. */
  public long resolve(long capacity) {
    return fixed + (long) (capacity * fraction);
  }
}
