/** Matches changes to watchers and delivers them so that a slow client does not delay others. */
@NullMarked
package kontiki.kvstore.server.watch;

import org.jspecify.annotations.NullMarked;
