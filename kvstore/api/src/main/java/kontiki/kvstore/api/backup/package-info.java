/**
 * The backup file format: a snapshot plus every later change, which allows point-in-time recovery.
 * See docs/etcd/recovery.md for the directory layout.
 */
@NullMarked
package kontiki.kvstore.api.backup;

import org.jspecify.annotations.NullMarked;
