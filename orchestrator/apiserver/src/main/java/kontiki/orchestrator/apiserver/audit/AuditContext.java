package kontiki.orchestrator.apiserver.audit;

import java.time.Instant;
import java.time.InstantSource;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Timestamps;
import kontiki.orchestrator.apiserver.audit.AuditPolicy.AuditSettings;
import kontiki.orchestrator.apiserver.audit.AuditPolicy.Level;
import kontiki.orchestrator.apiserver.audit.AuditPolicy.Stage;
import kontiki.orchestrator.apiserver.authentication.ApiUserInfo;
import kontiki.orchestrator.apiserver.authorization.AuthorizationAttributes;
import kontiki.orchestrator.apiserver.status.StatusException;
import org.jspecify.annotations.Nullable;

/**
 * Builds and writes the {@code audit.k8s.io/v1 Event} of one request at each stage. Belongs to the
 * request's thread. At level None, every method returns immediately.
 */
public final class AuditContext {
  /** The context used when the server has no audit policy. */
  public static final AuditContext NONE = new AuditContext();

  /** The context of the request that the current thread is serving. */
  public static final ScopedValue<AuditContext> CURRENT = ScopedValue.newInstance();

  private final @Nullable AuditPolicy policy;
  private final @Nullable AuditLog log;
  private final InstantSource clock;
  private final Instant received;
  // Concurrent, because a deletecollection request adds annotations from several threads.
  private final SortedMap<String, String> annotations = new ConcurrentSkipListMap<>();
  private AuditSettings settings = AuditSettings.NONE;
  private JsonObject event = new JsonObject();
  private AuditBody requestBody = AuditBody.NONE;
  private AuditBody responseBody = AuditBody.NONE;
  private @Nullable JsonObject failure;
  private boolean begun;
  private Stage finalStage = Stage.RESPONSE_COMPLETE;

  private AuditContext() {
    this.policy = null;
    this.log = null;
    this.clock = InstantSource.fixed(Instant.EPOCH);
    this.received = Instant.EPOCH;
  }

  AuditContext(AuditPolicy policy, AuditLog log, InstantSource clock) {
    this.policy = policy;
    this.log = log;
    this.clock = clock;
    this.received = clock.instant();
  }

  /**
   * Adds an annotation to the current thread's request, typically from an admission plugin. The
   * first value for a key wins.
   */
  public static void annotate(String key, String value) {
    if (CURRENT.isBound()) {
      CURRENT.get().addAnnotation(key, value);
    }
  }

  /** Adds an annotation. The first value for a key wins. */
  public void addAnnotation(String key, String value) {
    // Authenticators add annotations before the level is known.
    if (policy != null && !begun || isEnabled(Level.METADATA)) {
      annotations.putIfAbsent(key, value);
    }
  }

  private boolean isEnabled(Level level) {
    return settings.level().compareTo(level) >= 0;
  }

  /** The ID, URI (including the query) and client of a request. */
  public record RequestOrigin(String id, String uri, String address, String userAgent) {}

  /**
   * Starts auditing once the user is known.
   *
   * @return false if the event could not be written and the request must be rejected
   */
  public boolean begin(AuthorizationAttributes request, Supplier<RequestOrigin> originSupplier) {
    if (policy == null || log == null) {
      return true;
    }
    begun = true;
    settings = policy.settings(request);
    if (!isEnabled(Level.METADATA)) {
      return true;
    }
    log.requestStarted();
    RequestOrigin origin = originSupplier.get();
    event =
        JsonObject.of(
            "kind", "Event",
            "apiVersion", "audit.k8s.io/v1",
            "level", settings.level().text,
            "auditID", origin.id(),
            "stage", "",
            "requestURI", origin.uri(),
            "verb", request.verb(),
            "user", user(request.user()),
            "sourceIPs", JsonArray.of(origin.address()));
    event.putUnlessEmpty("userAgent", origin.userAgent());
    if (request.resourceRequest()) {
      event.put("objectRef", reference(request));
    }
    event.put("requestReceivedTimestamp", Timestamps.micros(received));
    return write(Stage.REQUEST_RECEIVED, 0) || !log.isStrict();
  }

  /** Returns whether auditing has started, which is not the case if authentication failed. */
  public boolean isBegun() {
    return begun || log == null;
  }

  private static JsonObject user(ApiUserInfo user) {
    JsonObject userInfo = new JsonObject();
    userInfo.putUnlessEmpty("username", user.name());
    return user.addDetailsTo(userInfo);
  }

  private static JsonObject reference(AuthorizationAttributes request) {
    JsonObject reference = JsonObject.of("resource", request.resource());
    reference.putUnlessEmpty("namespace", request.namespace());
    reference.putUnlessEmpty("name", request.name());
    reference.putUnlessEmpty("apiGroup", request.group());
    reference.put("apiVersion", request.version());
    reference.putUnlessEmpty("subresource", request.subresource());
    return reference;
  }

  /** Records the impersonated user. */
  public void recordImpersonation(ApiUserInfo user) {
    if (isEnabled(Level.METADATA)) {
      event.put("impersonatedUser", user(user));
    }
  }

  /** Records the constrained impersonation verb that allowed this request, unless it is empty. */
  public void recordImpersonationConstraint(String verb) {
    if (!verb.isEmpty() && isEnabled(Level.METADATA)) {
      event.put("authenticationMetadata", JsonObject.of("impersonationConstraint", verb));
    }
  }

  public void requestBody(String contentType, byte[] body) {
    if (isEnabled(Level.REQUEST)) {
      requestBody = new AuditBody(contentType, body);
    }
  }

  /** Returns whether the handler should supply the full response body. */
  public boolean wantsResponse() {
    return isEnabled(Level.REQUEST_RESPONSE);
  }

  public void responseBody(String contentType, byte[] body) {
    if (wantsResponse()) {
      responseBody = new AuditBody(contentType, body);
    }
  }

  /** Records the error that the request failed with. */
  public void recordFailure(StatusException error) {
    if (isEnabled(Level.METADATA)) {
      failure = error.toStatus();
    }
  }

  /** Logs the start of the response to a long-running request. */
  public void responseStarted(int code) {
    if (isEnabled(Level.METADATA)) {
      write(Stage.RESPONSE_STARTED, code);
    }
  }

  /** Records that the request failed with an unexpected exception. */
  public void recordPanic() {
    finalStage = Stage.PANIC;
  }

  /** Logs the final event of the request. */
  public void complete(int code) {
    if (log != null && isEnabled(Level.METADATA)) {
      try {
        write(finalStage, code);
      } finally {
        log.requestFinished();
      }
    }
  }

  private boolean write(Stage stage, int code) {
    if (log == null || settings.omitted().contains(stage)) {
      return true;
    }
    JsonObject line = event.deepCopy().put("stage", stage.text);
    Instant stageTime = received;
    if (stage != Stage.REQUEST_RECEIVED) {
      stageTime = clock.instant();
      line.put("responseStatus", status(code));
      boolean fields = settings.omitManagedFields();
      requestBody.addTo(line, "requestObject", fields);
      responseBody.addTo(line, "responseObject", fields);
    }
    line.put("stageTimestamp", Timestamps.micros(stageTime));
    if (!annotations.isEmpty()) {
      JsonObject json = new JsonObject();
      annotations.forEach(json::put);
      line.put("annotations", json);
    }
    return log.write(line);
  }

  /** Errors of parsers, patches and policies can quote a body that this level must not log. */
  private boolean mayQuoteSecret(int code) {
    return (code == 400 || code == 422 || code == 500)
        && !isEnabled(Level.REQUEST)
        && "secrets".equals(event.stringAt("objectRef", "resource"));
  }

  private JsonObject status(int code) {
    JsonObject status = failure == null ? new JsonObject() : failure.deepCopy();
    status.remove("kind");
    status.remove("apiVersion");
    if (mayQuoteSecret(code)) {
      status.remove("message");
      status.remove("details");
    }
    status.ensureObject("metadata");
    return status.put("code", (long) code);
  }
}
