package kontiki.kvstore.server;

import java.time.Duration;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The scenario that can produce a stale read: the leader is partitioned, the others elect a new
 * leader and acknowledge a write, and a client reads from the old leader, which may not have
 * noticed yet.
 *
 * @param acknowledged the write that was acknowledged before the first read
 * @param answers the distinct values that the old leader returned
 */
record CutOffLeader(long acknowledged, SortedSet<Long> answers) {
  /** How long to read after the acknowledgement: until well after the old leader has noticed. */
  private static final Duration ASKED_FOR = Duration.ofSeconds(1);

  /** Returns the values that had been overwritten before they were read. */
  SortedSet<Long> stale() {
    return answers.headSet(acknowledged);
  }

  /**
   * Runs the scenario once and heals the partition.
   *
   * @param value written before the partition; the next value is written during it
   */
  static CutOffLeader play(Register register, Partition partition, long value)
      throws InterruptedException {
    String old = register.leader();
    register.writeNotAt("", value);
    // Ratis caches that this index was confirmed.
    TestCluster.await("the leader to answer", () -> answers(register, old, value));
    partition.cutOff(old);
    register.writeNotAt(old, value + 1);
    long begin = System.nanoTime();
    if (register.local(old) != value) {
      throw new AssertionError(old + " was not cut off: it has " + register.local(old));
    }
    SortedSet<Long> answers = new TreeSet<>();
    while (System.nanoTime() - begin < ASKED_FOR.toNanos()) {
      register.read(old).ifPresent(answers::add);
    }
    partition.heal();
    TestCluster.await("the old leader to catch up", () -> register.local(old) == value + 1);
    return new CutOffLeader(value + 1, answers);
  }

  private static boolean answers(Register register, String member, long value) {
    try {
      return register.read(member).equals(OptionalLong.of(value));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
