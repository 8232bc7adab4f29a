/** Cluster bootstrap and runtime membership changes. */
@NullMarked
package kontiki.kvstore.server.membership;

import org.jspecify.annotations.NullMarked;
