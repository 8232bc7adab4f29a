/** The WebSocket routes: container logs and terminals. */
@NullMarked
package kontiki.orchestrator.dashboard.stream;

import org.jspecify.annotations.NullMarked;
