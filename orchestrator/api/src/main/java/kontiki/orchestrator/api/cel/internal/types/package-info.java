/** Value types of Kubernetes' CEL functions. Not public API. */
@NullMarked
package kontiki.orchestrator.api.cel.internal.types;

import org.jspecify.annotations.NullMarked;
