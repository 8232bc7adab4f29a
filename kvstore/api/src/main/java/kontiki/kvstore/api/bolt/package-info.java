/** Reads and writes bbolt, the file format of etcd's database and snapshots. */
@NullMarked
package kontiki.kvstore.api.bolt;

import org.jspecify.annotations.NullMarked;
