/** Membership, endpoint, alarm, defragmentation and downgrade commands. */
@NullMarked
package kontiki.kvstore.cli.cluster;

import org.jspecify.annotations.NullMarked;
