/** Failure injection for tests; see {@link Failpoint}. */
@NullMarked
package kontiki.kvstore.server.failpoint;

import org.jspecify.annotations.NullMarked;
