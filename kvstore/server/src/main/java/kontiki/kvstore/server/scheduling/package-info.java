/** The clock, timers and threads of the replication code. */
@NullMarked
package kontiki.kvstore.server.scheduling;

import org.jspecify.annotations.NullMarked;
