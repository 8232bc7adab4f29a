/** Linearizable reads with the Raft read index. */
@NullMarked
package kontiki.kvstore.server.raft.read;

import org.jspecify.annotations.NullMarked;
