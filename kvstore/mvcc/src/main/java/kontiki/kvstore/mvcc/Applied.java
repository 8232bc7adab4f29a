package kontiki.kvstore.mvcc;

import java.util.List;

/**
 * The result of applying one entry.
 *
 * @param state the state after the entry
 * @param outcomes one per command, in order
 * @param changes the key changes in revision order; they may span several revisions. Empty if they
 *     would need too much memory.
 * @param complete whether all changes are listed, with their previous values; if not, watchers must
 *     read what is missing from the history
 * @param leases the lease grants and revocations, in order
 * @param tokens the auth tokens issued and revoked, in order
 * @param operations the operation counts
 */
public record Applied(
    StoreState state,
    List<Outcome> outcomes,
    List<Change> changes,
    boolean complete,
    List<LeaseChange> leases,
    List<TokenChange> tokens,
    Operations operations) {

  /** A lease grant or revocation, from which the leader maintains its expiry timers. */
  public sealed interface LeaseChange {
    record Granted(long id, long ttlSeconds) implements LeaseChange {}

    record Revoked(long id) implements LeaseChange {}
  }

  /** An update to a member's auth tokens. Tokens are not part of the replicated state. */
  public sealed interface TokenChange {
    record Given(String user, String token) implements TokenChange {}

    record Taken(String user) implements TokenChange {}

    record AllTaken() implements TokenChange {}
  }
}
