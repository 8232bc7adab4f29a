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
 * @param responses the distinct values that the old leader returned
 */
record PartitionedLeaderScenario(long acknowledged, SortedSet<Long> responses) {
  /** How long to read after the acknowledgement: until well after the old leader has noticed. */
  private static final Duration READ_DURATION = Duration.ofSeconds(1);

  /** Returns the values that had been overwritten before they were read. */
  SortedSet<Long> stale() {
    return responses.headSet(acknowledged);
  }

  /**
   * Runs the scenario once and heals the partition.
   *
   * @param value written before the partition; the next value is written during it
   */
  static PartitionedLeaderScenario run(
      ReplicatedRegister register, NetworkPartition partition, long value)
      throws InterruptedException {
    String old = register.leader();
    register.writeAvoiding("", value);
    // Ratis caches that this index was confirmed.
    TestCluster.await("the leader to respond", () -> responses(register, old, value));
    partition.isolate(old);
    register.writeAvoiding(old, value + 1);
    long begin = System.nanoTime();
    if (register.readLocal(old) != value) {
      throw new AssertionError(old + " was not partitioned: it has " + register.readLocal(old));
    }
    SortedSet<Long> responses = new TreeSet<>();
    while (System.nanoTime() - begin < READ_DURATION.toNanos()) {
      register.read(old).ifPresent(responses::add);
    }
    partition.heal();
    TestCluster.await("the old leader to catch up", () -> register.readLocal(old) == value + 1);
    return new PartitionedLeaderScenario(value + 1, responses);
  }

  private static boolean responses(ReplicatedRegister register, String member, long value) {
    try {
      return register.read(member).equals(OptionalLong.of(value));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
