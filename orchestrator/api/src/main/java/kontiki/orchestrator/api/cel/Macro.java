package kontiki.orchestrator.api.cel;

import java.util.Iterator;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates a comprehension, to which macros such as {@code all()} and {@code map()} expand. It
 * accumulates a value over the items of a list or the keys of a map.
 */
record Macro(Program range, Slots slots, Steps steps) implements Program {
  /**
   * The frame slots of the comprehension's variables.
   *
   * @param second the slot of the second iteration variable, or -1 if there is only one
   */
  record Slots(int first, int second, int result) {}

  record Steps(Program initial, Program condition, Program step, Program result) {}

  @Override
  public Object run(Frame frame) {
    Object items = range.run(frame);
    frame.bindResult(slots.result, steps.initial);
    boolean isMap = Values.isMap(items);
    long index = 0;
    for (Iterator<?> parts = Values.iterate(items); parts.hasNext(); ) {
      Object part = Values.of(parts.next());
      if (slots.second < 0) {
        frame.bind(slots.first, part);
      } else {
        frame.bind(slots.first, isMap ? part : (Object) index++);
        frame.bind(slots.second, second(items, part, isMap));
      }
      if (!Boolean.TRUE.equals(steps.condition.run(frame))) {
        break;
      }
      frame.bindResult(slots.result, steps.step);
    }
    return steps.result.run(frame);
  }

  private static Object second(Object items, @Nullable Object part, boolean isMap) {
    Object value = isMap ? Values.find(items, Objects.requireNonNull(part)) : part;
    return Objects.requireNonNull(value);
  }
}
