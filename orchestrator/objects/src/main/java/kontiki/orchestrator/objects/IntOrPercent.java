package kontiki.orchestrator.objects;

import io.fabric8.kubernetes.api.model.IntOrString;

/** Resolves values that are either an integer or a percentage, such as {@code 25%}. */
public final class IntOrPercent {

  private IntOrPercent() {}

  /**
   * Returns the absolute value, capped at the largest int.
   *
   * @param total the value that a percentage refers to
   * @param roundUp whether to round up instead of down
   * @throws IllegalArgumentException if the value is a string but not a percentage
   */
  public static int scaled(IntOrString value, int total, boolean roundUp) {
    return value.getIntVal() != null
        ? value.getIntVal()
        : kontiki.orchestrator.api.value.IntOrPercent.scaled(value.getStrVal(), total, roundUp);
  }
}
