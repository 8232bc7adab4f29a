package kontiki.orchestrator.api.cel;

import java.util.List;

/**
 * Implements the short-circuiting, equality and membership operators. An error in one operand of a
 * logical operator is ignored if the other operand determines the result.
 */
final class Logic {
  private Logic() {}

  static boolean truth(Object value) {
    if (value instanceof Boolean truth) {
      return truth;
    }
    throw EvaluationException.noSuchOverload();
  }

  /**
   * Evaluates a logical AND or OR.
   *
   * @param settling the operand value that determines the result on its own: false for AND, true
   *     for OR
   */
  static boolean settle(Program first, Program second, Program.Frame frame, boolean settling) {
    EvaluationException failed = null;
    try {
      if (truth(first.run(frame)) == settling) {
        return settling;
      }
    } catch (EvaluationException e) {
      failed = e;
    }
    if (failed == null) {
      return truth(second.run(frame));
    }
    if (isSettled(second, frame, settling)) {
      return settling;
    }
    throw failed;
  }

  private static boolean isSettled(Program part, Program.Frame frame, boolean settling) {
    try {
      return truth(part.run(frame)) == settling;
    } catch (EvaluationException alsoFailed) {
      return false;
    }
  }

  static boolean mayBeTrue(Program part, Program.Frame frame) {
    try {
      frame.meter().charge(1);
      return !Boolean.FALSE.equals(part.run(frame));
    } catch (EvaluationException failed) {
      return true;
    }
  }

  static boolean equal(Program first, Program second, Program.Frame frame) {
    Object one = first.run(frame);
    Object other = second.run(frame);
    double size = Math.min(Values.size(one), Values.size(other));
    frame.meter().charge((long) Math.ceil(size * 0.1));
    return Values.equal(one, other, frame.meter());
  }

  static boolean contains(Program item, Program container, Program.Frame frame) {
    Object wanted = item.run(frame);
    Object place = container.run(frame);
    if (place instanceof List<?> items) {
      frame.meter().charge(items.size());
      for (Object each : items) {
        if (Values.equal(Values.of(each), wanted, frame.meter())) {
          return true;
        }
      }
      return false;
    }
    if (!Values.isMap(place)) {
      throw EvaluationException.noSuchOverload();
    }
    frame.meter().charge(1);
    return Values.find(place, wanted) != null;
  }
}
