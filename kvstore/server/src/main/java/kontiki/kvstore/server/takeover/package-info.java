/**
 * Migrates the data directory of a stopped etcd member to this store. etcd's files are never
 * modified.
 */
@NullMarked
package kontiki.kvstore.server.takeover;

import org.jspecify.annotations.NullMarked;
