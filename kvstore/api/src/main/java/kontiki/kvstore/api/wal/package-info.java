/** Reads the WAL and snapshot files in the data directory of a stopped etcd member. */
@NullMarked
package kontiki.kvstore.api.wal;

import org.jspecify.annotations.NullMarked;
