/** The agent, which pulls Works from the hub and applies them to a member cluster. */
@NullMarked
package kontiki.orchestrator.federation.agent;

import org.jspecify.annotations.NullMarked;
