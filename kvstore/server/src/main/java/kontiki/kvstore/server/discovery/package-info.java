/** Finds the initial members of a cluster through DNS or a discovery service. */
@NullMarked
package kontiki.kvstore.server.discovery;

import org.jspecify.annotations.NullMarked;
