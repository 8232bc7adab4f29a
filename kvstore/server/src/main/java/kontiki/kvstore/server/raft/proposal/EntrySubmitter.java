package kontiki.kvstore.server.raft.proposal;

import java.util.concurrent.CompletableFuture;
import kontiki.kvstore.server.raft.RaftStatus;

/** Submits the entries of a {@link Proposer} to the log. Thread-safe. */
public interface EntrySubmitter {
  RaftStatus role();

  /**
   * Submits an entry to the local or remote leader named by {@code role}, if it is still the leader
   * in that term. The future never completes exceptionally.
   */
  CompletableFuture<ProposalResult> submit(byte[] entry, RaftStatus role);
}
