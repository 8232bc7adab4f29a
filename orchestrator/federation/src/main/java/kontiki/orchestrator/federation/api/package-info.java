/** The kinds, names and API access that the hub, the agent and the commands share. */
@NullMarked
package kontiki.orchestrator.federation.api;

import org.jspecify.annotations.NullMarked;
