/**
 * What the process of a component needs besides its own work: health checks, metrics, the flags for
 * serving and leader election, and the authentication of its clients.
 */
@NullMarked
package kontiki.orchestrator.component;

import org.jspecify.annotations.NullMarked;
