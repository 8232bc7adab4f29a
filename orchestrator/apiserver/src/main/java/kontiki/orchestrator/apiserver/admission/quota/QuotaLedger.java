package kontiki.orchestrator.apiserver.admission.quota;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.ReentrantLock;
import kontiki.orchestrator.apiserver.storage.Storage;
import kontiki.orchestrator.apiserver.storage.Storage.WriteResult;
import kontiki.orchestrator.apiserver.storage.StorageException;

/**
 * Charges writes to quotas with a compare-and-set on the stored quota. Writes that arrive while a
 * namespace is being charged are batched, so many creates cause few quota updates. Flow control
 * bounds the number of waiters. Thread-safe; does no I/O under the lock.
 */
final class QuotaLedger {
  /** A batch fails after this many conflicts with other API servers. */
  static final int ATTEMPTS = 32;

  private final Storage storage;
  private final ReentrantLock lock = new ReentrantLock();

  /** The waiters of each namespace in which a batch is running. */
  private final Map<String, Queue<Turn>> waiting = new HashMap<>();

  QuotaLedger(Storage storage) {
    this.storage = storage;
  }

  /**
   * A write that is waiting to be charged.
   *
   * @param decided completes with the denial message, an empty string if allowed, or {@link #LEAD}
   *     if this thread must run the next batch
   */
  private record Turn(QuotaCharge charge, CompletableFuture<String> decided) {
    static final String LEAD = "lead";
  }

  /**
   * Charges a write to the quotas that apply to it.
   *
   * @param quotas the cached quotas; the datastore is authoritative
   * @return the denial message, or an empty string if the write is allowed
   * @throws StorageException if the datastore is unavailable
   */
  String charge(String namespace, List<Quota> quotas, QuotaCharge charge) {
    Turn turn = new Turn(charge, new CompletableFuture<>());
    boolean waited = !enter(namespace, turn);
    if (waited) {
      String decided = await(turn);
      if (!decided.equals(Turn.LEAD)) {
        return decided;
      }
    }
    List<Turn> batch = take(namespace, turn);
    try {
      List<String> refusals =
          new Batch(batch.stream().map(Turn::charge).toList()).run(quotas, waited);
      for (int i = 1; i < batch.size(); i++) {
        batch.get(i).decided().complete(refusals.get(i));
      }
      return refusals.getFirst();
    } catch (RuntimeException e) {
      batch.forEach(each -> each.decided().completeExceptionally(e));
      throw e;
    } finally {
      leave(namespace);
    }
  }

  /** Returns true if no batch is running in the namespace. Otherwise queues the waiter. */
  private boolean enter(String namespace, Turn turn) {
    lock.lock();
    try {
      Queue<Turn> others = waiting.get(namespace);
      if (others == null) {
        waiting.put(namespace, new ArrayDeque<>());
        return true;
      }
      others.add(turn);
      return false;
    } finally {
      lock.unlock();
    }
  }

  private static String await(Turn turn) {
    try {
      return turn.decided().join();
    } catch (CompletionException e) {
      throw new StorageException("failed to update quota usage: " + e.getCause(), e);
    }
  }

  /** Removes and returns all waiters, with the leader first. */
  private List<Turn> take(String namespace, Turn leader) {
    lock.lock();
    try {
      Queue<Turn> others = waiting.getOrDefault(namespace, new ArrayDeque<>());
      List<Turn> batch = new ArrayList<>();
      batch.add(leader);
      others.stream().filter(each -> each != leader).forEach(batch::add);
      others.clear();
      return batch;
    } finally {
      lock.unlock();
    }
  }

  /** Makes the next waiter, if any, the leader. It stays queued until it takes its batch. */
  private void leave(String namespace) {
    Turn next;
    lock.lock();
    try {
      Queue<Turn> others = waiting.get(namespace);
      next = others == null ? null : others.peek();
      if (next == null) {
        waiting.remove(namespace);
      }
    } finally {
      lock.unlock();
    }
    if (next != null) {
      next.decided().complete(Turn.LEAD);
    }
  }

  /** Writes that are charged together. Used by one thread. */
  private final class Batch {
    private final List<QuotaCharge> charges;
    private final List<String> refusals = new ArrayList<>();

    Batch(List<QuotaCharge> charges) {
      this.charges = charges;
      charges.forEach(each -> refusals.add(""));
    }

    /**
     * Charges the batch.
     *
     * @param old whether the known quotas are certainly stale
     * @return the denial message for each charge, in order; empty if allowed
     */
    List<String> run(List<Quota> known, boolean old) {
      List<Quota> before = old ? reread(known) : known;
      boolean fresh = old;
      for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
        List<String> earlier = List.copyOf(refusals);
        List<Quota> after = decide(before);
        if (!fresh && !refusals.equals(earlier)) {
          // Deny only based on the stored quota, not on a cached copy.
          refusals.replaceAll(refusal -> "");
          before = reread(before);
          fresh = true;
          continue;
        }
        before = write(before, after);
        fresh = true;
        if (before.isEmpty()) {
          return refusals;
        }
      }
      throw new StorageException(
          "too many conflicts while updating the namespace's quotas; try again",
          new IllegalStateException());
    }

    /**
     * Returns the quotas with all allowed charges applied, and marks the other charges as denied.
     */
    private List<Quota> decide(List<Quota> before) {
      List<Quota> after = before;
      for (int i = 0; i < charges.size(); i++) {
        QuotaCharge charge = charges.get(i);
        if (!refusals.get(i).isEmpty()) {
          continue;
        }
        List<Quota> next = new ArrayList<>();
        for (Quota quota : after) {
          switch (quota.charge(charge)) {
            case Quota.Outcome.Fits fits -> next.add(fits.after());
            case Quota.Outcome.Refused refused -> {
              if (refusals.get(i).isEmpty()) {
                refusals.set(i, refused.message());
              }
            }
          }
        }
        if (refusals.get(i).isEmpty() && !charge.dryRun()) {
          after = next;
        }
      }
      return after;
    }

    private List<Quota> reread(List<Quota> quotas) {
      List<Quota> stored = new ArrayList<>();
      for (Quota quota : quotas) {
        Storage.Entry entry = storage.get(quota.key()).entry();
        if (entry != null) {
          stored.add(Quota.of(entry));
        }
      }
      return stored;
    }

    /** Writes the changed quotas and returns the current state of those that had a conflict. */
    private List<Quota> write(List<Quota> before, List<Quota> after) {
      List<Quota> lost = new ArrayList<>();
      for (int i = 0; i < after.size(); i++) {
        Quota quota = after.get(i);
        if (quota.used().equals(before.get(i).used())) {
          continue;
        }
        WriteResult result =
            storage.replace(quota.key(), quota.encode(), quota.revision(), Storage.FOREVER);
        if (result instanceof WriteResult.Conflict conflict && conflict.current() != null) {
          lost.add(Quota.of(conflict.current()));
        }
      }
      return lost;
    }
  }
}
