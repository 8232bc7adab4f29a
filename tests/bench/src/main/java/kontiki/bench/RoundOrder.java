package kontiki.bench;

import java.util.ArrayList;
import java.util.List;

/** Interleaves the rounds of the benchmark targets. */
public final class RoundOrder {
  private RoundOrder() {}

  /** Measures one round against the target with the given index. */
  public interface Round<R, E extends Exception> {
    R run(int target) throws E, InterruptedException;
  }

  /**
   * Runs the rounds in the order of {@link #of}, and returns the results of each target. Ctrl-C
   * discards the current round and skips the rest.
   *
   * @param targets the names of the targets, for the progress line
   */
  public static <R, E extends Exception> List<List<R>> run(
      String benchmark,
      List<String> targets,
      int rounds,
      ProgressReporter progress,
      Round<R, E> round)
      throws E, InterruptedException {
    List<List<R>> results = new ArrayList<>();
    targets.forEach(_ -> results.add(new ArrayList<>()));
    for (int target : of(rounds, targets.size())) {
      if (progress.isInterrupted()) {
        break;
      }
      List<R> completed = results.get(target);
      progress.begin(
          "%s %s, round %d of %d"
              .formatted(benchmark, targets.get(target), completed.size() + 1, rounds));
      R result = round.run(target);
      if (!progress.isInterrupted()) {
        completed.add(result);
      }
    }
    return results;
  }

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
