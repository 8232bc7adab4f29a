package kontiki.orchestrator.controllers.autoscaling;

import io.fabric8.kubernetes.api.model.Quantity;
import java.math.BigDecimal;
import kontiki.orchestrator.api.value.Quantity.Format;

/** Converts between quantities and milli-units. */
final class MilliQuantities {
  private MilliQuantities() {}

  /** Returns the quantity in milli-units, rounded up. */
  static long milli(Quantity quantity) {
    return kontiki.orchestrator.api.value.Quantity.parse(quantity.toString()).milli();
  }

  static Quantity ofMilli(long milli) {
    return of(milli, Format.DECIMAL);
  }

  /** Returns a quantity in the resource's usual format: binary suffixes for memory. */
  static Quantity ofMilli(String resource, long milli) {
    return of(milli, resource.equals("memory") ? Format.BINARY : Format.DECIMAL);
  }

  private static Quantity of(long milli, Format format) {
    return Quantity.parse(
        kontiki.orchestrator.api.value.Quantity.of(BigDecimal.valueOf(milli, 3), format)
            .toString());
  }
}
