package kontiki.node.kubelet.settings;

import kontiki.orchestrator.component.auth.ReviewCacheTtls;
import kontiki.pki.transport.KubernetesTlsFlags;
import kontiki.pki.transport.TlsParameters;

/**
 * The restrictions of the kubelet's API.
 *
 * @param acceptsTokens whether clients may authenticate with a bearer token
 * @param debuggingHandlers whether logs, exec, attach and port forwarding are served
 */
public record ServerSettings(
    TlsParameters tls,
    boolean acceptsTokens,
    ReviewCacheTtls reviewTtls,
    boolean debuggingHandlers,
    boolean systemLogs,
    boolean systemLogQueries) {
  static ServerSettings of(ConfigFields fields) {
    return new ServerSettings(
        KubernetesTlsFlags.parameters(
            fields.text("tlsMinVersion"), fields.texts("tlsCipherSuites")),
        fields.bool("authentication.webhook.enabled"),
        new ReviewCacheTtls(
            fields.duration("authentication.webhook.cacheTTL"),
            fields.duration("authorization.webhook.cacheAuthorizedTTL"),
            fields.duration("authorization.webhook.cacheUnauthorizedTTL")),
        fields.bool("enableDebuggingHandlers"),
        fields.bool("enableSystemLogHandler"),
        fields.bool("enableSystemLogQuery"));
  }
}
