/** The history of objects, the timeline of a namespace, and the actions that change objects. */
@NullMarked
package kontiki.orchestrator.dashboard.change;

import org.jspecify.annotations.NullMarked;
