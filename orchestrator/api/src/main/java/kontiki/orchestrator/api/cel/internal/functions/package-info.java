/** The standard CEL functions and Kubernetes' function libraries. Not public API. */
@NullMarked
package kontiki.orchestrator.api.cel.internal.functions;

import org.jspecify.annotations.NullMarked;
