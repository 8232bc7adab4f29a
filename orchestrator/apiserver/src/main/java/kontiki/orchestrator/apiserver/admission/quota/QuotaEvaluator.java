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
final class QuotaEvaluator {
  /** A batch fails after this many conflicts with other API servers. */
  static final int MAX_ATTEMPTS = 32;

  private final Storage storage;
  private final ReentrantLock lock = new ReentrantLock();

  /** The waiters of each namespace in which a batch is running. */
  private final Map<String, Queue<Waiter>> waiting = new HashMap<>();

  QuotaEvaluator(Storage storage) {
    this.storage = storage;
  }

  /**
   * A write that is waiting to be charged.
   *
   * @param result completes with the denial message, an empty string if allowed, or {@link #LEAD}
   *     if this thread must run the next batch
   */
  private record Waiter(QuotaCharge charge, CompletableFuture<String> result) {
    static final String LEAD = "lead";
  }

  /**
   * Charges a write to the quotas that apply to it.
   *
   * @param quotas the cached quotas; the datastore is authoritative
   * @return the denial message, or an empty string if the write is allowed
   * @throws StorageException if the datastore is unavailable
   */
  String charge(String namespace, List<ResourceQuotaSnapshot> quotas, QuotaCharge charge) {
    Waiter waiter = new Waiter(charge, new CompletableFuture<>());
    boolean waited = !tryLead(namespace, waiter);
    if (waited) {
      String result = await(waiter);
      if (!result.equals(Waiter.LEAD)) {
        return result;
      }
    }
    List<Waiter> batch = takeBatch(namespace, waiter);
    try {
      List<String> denials =
          new Batch(batch.stream().map(Waiter::charge).toList()).run(quotas, waited);
      for (int i = 1; i < batch.size(); i++) {
        batch.get(i).result().complete(denials.get(i));
      }
      return denials.getFirst();
    } catch (RuntimeException e) {
      batch.forEach(each -> each.result().completeExceptionally(e));
      throw e;
    } finally {
      handOff(namespace);
    }
  }

  /** Returns true if no batch is running in the namespace. Otherwise queues the waiter. */
  private boolean tryLead(String namespace, Waiter waiter) {
    lock.lock();
    try {
      Queue<Waiter> others = waiting.get(namespace);
      if (others == null) {
        waiting.put(namespace, new ArrayDeque<>());
        return true;
      }
      others.add(waiter);
      return false;
    } finally {
      lock.unlock();
    }
  }

  private static String await(Waiter waiter) {
    try {
      return waiter.result().join();
    } catch (CompletionException e) {
      throw new StorageException("failed to update quota usage: " + e.getCause(), e);
    }
  }

  /** Removes and returns all waiters, with the leader first. */
  private List<Waiter> takeBatch(String namespace, Waiter leader) {
    lock.lock();
    try {
      Queue<Waiter> others = waiting.getOrDefault(namespace, new ArrayDeque<>());
      List<Waiter> batch = new ArrayList<>();
      batch.add(leader);
      others.stream().filter(each -> each != leader).forEach(batch::add);
      others.clear();
      return batch;
    } finally {
      lock.unlock();
    }
  }

  /** Makes the next waiter, if any, the leader. It stays queued until it takes its batch. */
  private void handOff(String namespace) {
    Waiter next;
    lock.lock();
    try {
      Queue<Waiter> others = waiting.get(namespace);
      next = others == null ? null : others.peek();
      if (next == null) {
        waiting.remove(namespace);
      }
    } finally {
      lock.unlock();
    }
    if (next != null) {
      next.result().complete(Waiter.LEAD);
    }
  }

  /** Writes that are charged together. Used by one thread. */
  private final class Batch {
    private final List<QuotaCharge> charges;
    private final List<String> denials = new ArrayList<>();

    Batch(List<QuotaCharge> charges) {
      this.charges = charges;
      charges.forEach(each -> denials.add(""));
    }

    /**
     * Charges the batch.
     *
     * @param stale whether the known quotas are certainly stale
     * @return the denial message for each charge, in order; empty if allowed
     */
    List<String> run(List<ResourceQuotaSnapshot> known, boolean stale) {
      List<ResourceQuotaSnapshot> before = stale ? reread(known) : known;
      boolean fresh = stale;
      for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
        List<String> earlier = List.copyOf(denials);
        List<ResourceQuotaSnapshot> after = evaluate(before);
        if (!fresh && !denials.equals(earlier)) {
          // Deny only based on the stored quota, not on a cached copy.
          denials.replaceAll(denial -> "");
          before = reread(before);
          fresh = true;
          continue;
        }
        before = write(before, after);
        fresh = true;
        if (before.isEmpty()) {
          return denials;
        }
      }
      throw new StorageException(
          "too many conflicts while updating the namespace's quotas; try again",
          new IllegalStateException());
    }

    /** Returns the quotas with the allowed charges applied, and marks the others as denied. */
    private List<ResourceQuotaSnapshot> evaluate(List<ResourceQuotaSnapshot> before) {
      List<ResourceQuotaSnapshot> after = before;
      for (int i = 0; i < charges.size(); i++) {
        QuotaCharge charge = charges.get(i);
        if (!denials.get(i).isEmpty()) {
          continue;
        }
        List<ResourceQuotaSnapshot> next = new ArrayList<>();
        for (ResourceQuotaSnapshot quota : after) {
          switch (quota.charge(charge)) {
            case ResourceQuotaSnapshot.Outcome.Allowed allowed -> next.add(allowed.after());
            case ResourceQuotaSnapshot.Outcome.Denied denied -> {
              if (denials.get(i).isEmpty()) {
                denials.set(i, denied.message());
              }
            }
          }
        }
        if (denials.get(i).isEmpty() && !charge.dryRun()) {
          after = next;
        }
      }
      return after;
    }

    private List<ResourceQuotaSnapshot> reread(List<ResourceQuotaSnapshot> quotas) {
      List<ResourceQuotaSnapshot> stored = new ArrayList<>();
      for (ResourceQuotaSnapshot quota : quotas) {
        Storage.Entry entry = storage.get(quota.key()).entry();
        if (entry != null) {
          stored.add(ResourceQuotaSnapshot.of(entry));
        }
      }
      return stored;
    }

    /** Writes the changed quotas and returns the current state of those that had a conflict. */
    private List<ResourceQuotaSnapshot> write(
        List<ResourceQuotaSnapshot> before, List<ResourceQuotaSnapshot> after) {
      List<ResourceQuotaSnapshot> conflicted = new ArrayList<>();
      for (int i = 0; i < after.size(); i++) {
        ResourceQuotaSnapshot quota = after.get(i);
        if (quota.used().equals(before.get(i).used())) {
          continue;
        }
        WriteResult result =
            storage.replace(quota.key(), quota.encode(), quota.revision(), Storage.NO_TTL);
        if (result instanceof WriteResult.Conflict conflict && conflict.current() != null) {
          conflicted.add(ResourceQuotaSnapshot.of(conflict.current()));
        }
      }
      return conflicted;
    }
  }
}
