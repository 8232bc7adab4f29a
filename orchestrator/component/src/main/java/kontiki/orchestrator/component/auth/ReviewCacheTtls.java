package kontiki.orchestrator.component.auth;

import java.time.Duration;
import kontiki.base.Internal;

/**
 * How long the API server's decisions about a client are cached, and so how late a change takes
 * effect.
 */
@Internal
public record ReviewCacheTtls(Duration authenticated, Duration authorized, Duration unauthorized) {}
