/** The CEL interpreter: planning, values and cost tracking. Not public API. */
@NullMarked
package kontiki.orchestrator.api.cel.internal.runtime;

import org.jspecify.annotations.NullMarked;
