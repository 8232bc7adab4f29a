/** Sends requests to API servers, with failover and progress tracking. Not public API. */
@NullMarked
package kontiki.orchestrator.client.internal.transport;

import org.jspecify.annotations.NullMarked;
