/** Raft replication with Ratis: the node, its state machine, failover and non-Raft requests. */
@NullMarked
package kontiki.kvstore.server.raft;

import org.jspecify.annotations.NullMarked;
