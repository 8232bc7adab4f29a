package kontiki.orchestrator.api.cel.internal.runtime;

import java.util.Iterator;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates a comprehension, to which macros such as {@code all()} and {@code map()} expand. It
 * accumulates a value over the items of a list or the keys of a map.
 */
record ComprehensionNode(CelEvalNode range, VariableSlots slots, Loop steps)
    implements CelEvalNode {
  /**
   * The frame slots of the comprehension's variables.
   *
   * @param second the slot of the second iteration variable, or -1 if there is only one
   */
  record VariableSlots(int first, int second, int result) {}

  record Loop(CelEvalNode initial, CelEvalNode condition, CelEvalNode step, CelEvalNode result) {}

  @Override
  public Object run(Frame frame) {
    Object items = range.run(frame);
    frame.bindResult(slots.result, steps.initial);
    boolean isMap = CelValues.isMap(items);
    long index = 0;
    for (Iterator<?> elements = CelValues.iterate(items); elements.hasNext(); ) {
      Object element = CelValues.of(elements.next());
      if (slots.second < 0) {
        frame.bind(slots.first, element);
      } else {
        frame.bind(slots.first, isMap ? element : (Object) index++);
        frame.bind(slots.second, second(items, element, isMap));
      }
      if (!Boolean.TRUE.equals(steps.condition.run(frame))) {
        break;
      }
      frame.bindResult(slots.result, steps.step);
    }
    return steps.result.run(frame);
  }

  private static Object second(Object items, @Nullable Object element, boolean isMap) {
    Object value = isMap ? CelValues.find(items, Objects.requireNonNull(element)) : element;
    return Objects.requireNonNull(value);
  }
}
