package kontiki.chaos.history;

/**
 * One call by a client that writes a guarded key only while it holds a lock, following etcd's mutex
 * protocol. Each contender creates a key under the lock's name with its own lease, and the key with
 * the lowest create revision owns the lock. That revision is the fencing token for the owner's
 * writes.
 */
public sealed interface LockStep {

  String lock();

  /** Grants a lease. */
  record Grant(String lock, long ttlSeconds) implements LockStep {}

  record KeepAlive(String lock, long lease) implements LockStep {}

  /** Joins the lock's queue if needed, and reads the current owner's lease and fencing token. */
  record Ask(String lock, long lease) implements LockStep {}

  /**
   * Writes the guarded key and reads its previous value if the client's key still has the create
   * revision {@code fence}; otherwise the write is rejected.
   */
  record Write(String lock, long lease, long fence, String value) implements LockStep {}

  /** Revokes the lease, which releases the lock. */
  record Revoke(String lock, long lease) implements LockStep {}

  /** Reads the current owner after all clients have stopped. */
  record Look(String lock) implements LockStep {}
}
