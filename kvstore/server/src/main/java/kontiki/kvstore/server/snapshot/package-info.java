/** Saves and restores snapshots in etcd's file format. */
@NullMarked
package kontiki.kvstore.server.snapshot;

import org.jspecify.annotations.NullMarked;
