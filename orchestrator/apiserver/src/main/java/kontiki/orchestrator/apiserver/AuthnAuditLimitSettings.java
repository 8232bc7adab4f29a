package kontiki.orchestrator.apiserver;

import java.time.Duration;
import kontiki.orchestrator.apiserver.audit.AuditConfiguration;
import kontiki.orchestrator.apiserver.authentication.AuthenticationSettings;
import org.jspecify.annotations.Nullable;

/**
 * Authentication, request limit and audit settings.
 *
 * @param requestsInFlight the maximum number of concurrent requests across all priority levels
 * @param requestTimeout how long a client may take to send a request
 * @param audit null if auditing is disabled
 */
public record AuthnAuditLimitSettings(
    int requestsInFlight,
    Duration requestTimeout,
    AuthenticationSettings authentication,
    @Nullable AuditConfiguration audit) {

  public AuthnAuditLimitSettings {
    if (!requestTimeout.isPositive()) {
      throw new IllegalArgumentException("--request-timeout: must be greater than 0");
    }
  }
}
