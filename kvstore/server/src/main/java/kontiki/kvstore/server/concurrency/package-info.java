/** Server-side locks and elections (etcd's v3lock and v3election) for clients that lack them. */
@NullMarked
package kontiki.kvstore.server.concurrency;

import org.jspecify.annotations.NullMarked;
