package kontiki.orchestrator.federation.hub;

import java.time.Duration;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * A member as the hub sees it.
 *
 * @param reachable whether the hub saw a heartbeat within the member's lease duration
 * @param sinceHeartbeat the time since the last heartbeat, or since the hub started to monitor it
 */
record MemberCluster(String name, JsonObject labels, boolean reachable, Duration sinceHeartbeat) {}
