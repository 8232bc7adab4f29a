/** What a member and the cluster commands share about the snapshots before an upgrade. */
@NullMarked
package kontiki.kvstore.api.upgrade;

import org.jspecify.annotations.NullMarked;
