/** Migrates a stopped etcd member's data directory to this store without modifying its files. */
@NullMarked
package kontiki.kvstore.server.takeover;

import org.jspecify.annotations.NullMarked;
