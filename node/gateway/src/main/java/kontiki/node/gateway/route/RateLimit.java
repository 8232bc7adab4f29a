package kontiki.node.gateway.route;

import java.util.List;
import kontiki.orchestrator.api.value.Cidr;

/**
 * The limits for each client address of one Ingress. Zero means no limit.
 *
 * @param ingress {@code namespace/name}
 * @param burstFactor a client may get ahead of a rate by this many times its number
 * @param concurrent the requests that may be in progress
 */
public record RateLimit(
    String ingress,
    int perSecond,
    int perMinute,
    int burstFactor,
    int concurrent,
    List<Cidr> exempt) {}
