/** Lease expiry tracking on the leader. */
@NullMarked
package kontiki.kvstore.server.lease;

import org.jspecify.annotations.NullMarked;
