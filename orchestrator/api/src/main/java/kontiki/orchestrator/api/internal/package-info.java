/** Code shared with the API server. Not public API. */
@NullMarked
package kontiki.orchestrator.api.internal;

import org.jspecify.annotations.NullMarked;
