/**
 * The peer transport: Raft RPCs and other peer requests, sent as frames over mutual TLS with one
 * connection in each direction.
 */
@NullMarked
package kontiki.kvstore.server.peer;

import org.jspecify.annotations.NullMarked;
