package kontiki.pki.transport.internal.bench;

import java.util.ArrayList;
import java.util.List;

/** Determines the order in which the targets are measured. */
public final class RoundOrder {
  private RoundOrder() {}

  /**
   * Returns the target indexes in alternating order (A B B A A B). Each target runs first as often
   * as last, so drift such as heat or a growing store affects all targets equally.
   */
  public static List<Integer> of(int rounds, int targets) {
    var order = new ArrayList<Integer>();
    for (int round = 0; round < rounds; round++) {
      for (int i = 0; i < targets; i++) {
        order.add(round % 2 == 0 ? i : targets - 1 - i);
      }
    }
    return List.copyOf(order);
  }
}
