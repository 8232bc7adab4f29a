/** Batches client requests into log entries and forwards them to the leader. */
@NullMarked
package kontiki.kvstore.server.raft.proposal;

import org.jspecify.annotations.NullMarked;
