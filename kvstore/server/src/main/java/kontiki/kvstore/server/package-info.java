/** The store server: configuration, data directory, wiring and the {@code etcd} command. */
@NullMarked
package kontiki.kvstore.server;

import org.jspecify.annotations.NullMarked;
