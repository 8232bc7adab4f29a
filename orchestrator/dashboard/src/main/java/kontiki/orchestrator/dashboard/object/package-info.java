/** The routes object, events, tree and why, which describe one object. */
@NullMarked
package kontiki.orchestrator.dashboard.object;

import org.jspecify.annotations.NullMarked;
