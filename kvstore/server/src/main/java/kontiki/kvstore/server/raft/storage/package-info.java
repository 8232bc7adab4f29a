/** The data directory: state directories, log verification and durable file operations. */
@NullMarked
package kontiki.kvstore.server.raft.storage;

import org.jspecify.annotations.NullMarked;
