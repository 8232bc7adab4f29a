/** Deadlines, polling and backoff, which stay correct when the host's clock is set. */
@NullMarked
package kontiki.base.time;

import org.jspecify.annotations.NullMarked;
