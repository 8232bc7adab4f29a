/** Transfers checkpoints to followers that have fallen behind the log. */
@NullMarked
package kontiki.kvstore.server.raft.checkpoint;

import org.jspecify.annotations.NullMarked;
