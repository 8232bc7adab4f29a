package kontiki.chaos.workload;

import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Provides a few keys at a time and retires each after a fixed number of uses, which keeps the
 * history of each key fast to check. Thread-safe.
 */
final class ChaosWorkloadKeyPool {
  private final String prefix;
  private final int usesPerKey;
  private final int[] uses;
  private final int[] generation;

  ChaosWorkloadKeyPool(String prefix, int keysAtOnce, int usesPerKey) {
    this.prefix = prefix;
    this.usesPerKey = usesPerKey;
    this.uses = new int[keysAtOnce];
    this.generation = new int[keysAtOnce];
  }

  synchronized String next(RandomGenerator random) {
    int slot = random.nextInt(uses.length);
    if (++uses[slot] > usesPerKey) {
      uses[slot] = 1;
      generation[slot]++;
    }
    return name(slot);
  }

  private String name(int slot) {
    return prefix + slot + "-" + generation[slot];
  }

  /** Returns the keys currently in use. */
  synchronized List<String> current() {
    return IntStream.range(0, uses.length).mapToObj(this::name).toList();
  }
}
