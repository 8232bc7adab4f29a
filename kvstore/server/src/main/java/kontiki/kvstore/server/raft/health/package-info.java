/** Finds out whether this member is unfit to lead, and if so hands the leadership over. */
@NullMarked
package kontiki.kvstore.server.raft.health;

import org.jspecify.annotations.NullMarked;
