package kontiki.kvstore.server.memory;

import java.util.List;
import kontiki.kvstore.mvcc.Applied;

/**
 * Charges the leases to the {@link ClientMemory}. Only the leader keeps their timers, but every
 * member must be able to become the leader. Confined to the apply thread.
 */
public final class LeaseMemory {
  /** An estimate of the heap for one lease's timer. */
  public static final long LEASE_BYTES = 200;

  private final ClientMemory budget;
  private long leases;

  public LeaseMemory(ClientMemory budget) {
    this.budget = budget;
  }

  /** Sets the number of leases after the store was opened or replaced. */
  public void reset(long count) {
    budget.addLasting((count - leases) * LEASE_BYTES);
    leases = count;
  }

  public void applied(List<Applied.LeaseChange> changes) {
    for (Applied.LeaseChange change : changes) {
      reset(leases + (change instanceof Applied.LeaseChange.Granted ? 1 : -1));
    }
  }
}
