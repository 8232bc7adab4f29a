/**
 * The store's state machine: revisions, transactions, ranges, leases and compaction. It is
 * deterministic: time, IDs and lease expiry arrive in commands, so the same log produces the same
 * state on every member. All disk access goes through {@link kontiki.kvstore.mvcc.Engine}.
 */
@NullMarked
package kontiki.kvstore.mvcc;

import org.jspecify.annotations.NullMarked;
