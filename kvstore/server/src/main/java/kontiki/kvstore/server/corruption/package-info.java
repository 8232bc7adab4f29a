/** Detects data corruption by comparing checksums between members. */
@NullMarked
package kontiki.kvstore.server.corruption;

import org.jspecify.annotations.NullMarked;
