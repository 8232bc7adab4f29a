/** The metrics that all clients of the API server export. */
@NullMarked
package kontiki.orchestrator.client.internal.metrics;

import org.jspecify.annotations.NullMarked;
