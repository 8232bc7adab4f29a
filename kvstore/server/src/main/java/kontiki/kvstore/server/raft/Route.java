package kontiki.kvstore.server.raft;

import java.util.concurrent.CompletableFuture;

/** Submits the entries of a {@link Proposer} to the log. Thread-safe. */
public interface Route {
  Role role();

  /**
   * Submits an entry to the local or remote leader named by {@code role}, if it is still the leader
   * in that term. The future never completes exceptionally.
   */
  CompletableFuture<Fate> submit(byte[] entry, Role role);
}
