/**
 * Raft replication with Ratis: the node, its state machine, leader failover and non-Raft peer
 * requests.
 */
@NullMarked
package kontiki.kvstore.server.raft;

import org.jspecify.annotations.NullMarked;
