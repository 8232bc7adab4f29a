package kontiki.orchestrator.apiserver.http;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Set;
import java.util.UUID;
import kontiki.base.tracing.Span;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.apiserver.audit.AuditContext;
import kontiki.orchestrator.apiserver.audit.Auditor;
import kontiki.orchestrator.apiserver.authentication.ApiUserInfo;
import kontiki.orchestrator.apiserver.authentication.Impersonator;
import kontiki.orchestrator.apiserver.authentication.RequestAuthenticator;
import kontiki.orchestrator.apiserver.authorization.AuthorizationAttributes;
import kontiki.orchestrator.apiserver.authorization.AuthorizationDecision;
import kontiki.orchestrator.apiserver.authorization.Authorizer;
import kontiki.orchestrator.apiserver.authorization.RequestSelectors;
import kontiki.orchestrator.apiserver.health.ExcludedLatency;
import kontiki.orchestrator.apiserver.http.FlowControlFilter.Reservation;
import kontiki.orchestrator.apiserver.http.RequestMetrics.InFlightRequest;
import kontiki.orchestrator.apiserver.limits.RequestMemoryBudget;
import kontiki.orchestrator.apiserver.limits.ResponseMemoryBudget;
import kontiki.orchestrator.apiserver.status.ApiErrors;
import kontiki.orchestrator.apiserver.status.StatusException;
import kontiki.orchestrator.apiserver.storage.CurrentRequestId;
import kontiki.orchestrator.apiserver.storage.ObjectTooLargeException;
import kontiki.orchestrator.apiserver.storage.StorageException;
import kontiki.orchestrator.apiserver.storage.UndecodableValueException;
import kontiki.orchestrator.apiserver.tracing.RequestTracer;
import kontiki.pki.transport.HttpExchange;
import kontiki.pki.transport.HttpHandler;
import kontiki.pki.transport.SlowReaderException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The handler chain that every request passes through, in this order: TLS identity, authentication,
 * audit, flow control, authorization, admission, registry. Runs on the request's virtual thread. An
 * error at any stage becomes a Status response.
 */
public final class HandlerChain implements HttpHandler {
  private static final Logger LOG = LoggerFactory.getLogger(HandlerChain.class);
  private static final Set<String> VERBS_WITH_SELECTORS =
      Set.of("list", "watch", "deletecollection");

  private final CacheSyncGate cacheSyncGate;
  private final RequestAuthenticator authentication;
  private final Auditor audit;
  private final @Nullable RequestTracer tracer;
  private final Impersonator impersonation;
  private final ApiServerAccessLog accessLog;
  private final FlowControlFilter flowControl;
  private final RequestMemoryBudget memory;
  private final ResponseMemoryBudget responseMemory;
  private final Authorizer authorizer;
  private final RequestDispatcher dispatcher;
  private final ResponseWriter responses;

  public HandlerChain(
      CacheSyncGate cacheSyncGate,
      RequestAuthenticator authentication,
      Auditor audit,
      @Nullable RequestTracer tracer,
      Authorizer authorizer,
      ApiServerAccessLog accessLog,
      FlowControlFilter flowControl,
      RequestMemoryBudget memory,
      ResponseMemoryBudget responseMemory,
      RequestDispatcher dispatcher,
      ResponseWriter responses) {
    this.cacheSyncGate = cacheSyncGate;
    this.authentication = authentication;
    this.audit = audit;
    this.tracer = tracer;
    this.impersonation = new Impersonator(authorizer);
    this.authorizer = authorizer;
    this.accessLog = accessLog;
    this.flowControl = flowControl;
    this.memory = memory;
    this.responseMemory = responseMemory;
    this.dispatcher = dispatcher;
    this.responses = responses;
  }

  @Override
  public void handle(HttpExchange exchange) throws Exception {
    String id = requestId(exchange);
    AuditContext trail = audit.newContext();
    try (RequestMemoryBudget.Reservation reservation = memory.open();
        ResponseMemoryBudget.Reservation response = responseMemory.open(exchange)) {
      ScopedValue.where(CurrentRequestId.REQUEST_ID, id)
          .where(AuditContext.CURRENT, trail)
          .where(ExcludedLatency.CURRENT, new ExcludedLatency())
          .where(RequestMemoryBudget.CURRENT, reservation)
          .where(ResponseMemoryBudget.CURRENT, response)
          .call(() -> serve(newRequest(exchange, id, trail, response)));
    }
  }

  private boolean serve(ApiRequest request) throws Exception {
    HttpExchange exchange = request.exchange();
    Span span = Span.NONE;
    try {
      RequestMemoryBudget.CURRENT.get().reserveHead(exchange.headBytes());
      // 1. TLS identity: the listener has verified the client's certificate chain. The later stages
      // need the caches, so after startup requests wait until those have synced.
      cacheSyncGate.await(request);
      // 2. Authentication: certificate, bearer token, or anonymous.
      request.setUser(authentication.authenticate(exchange, request.warnings()));
      span = tracer == null ? span : tracer.start(request);
      // 3. Audit: the policy decides what is recorded. An access log line is always written at the
      // end.
      AuthorizationAttributes originalAttributes = attributes(request);
      if (!request.auditTrail().begin(originalAttributes, () -> origin(request))) {
        throw ApiErrors.internal("the audit log cannot be written");
      }
      accessLog.received(request);
      // Impersonation: from here on the request may run as another user.
      impersonation
          .decide(originalAttributes, exchange.headers())
          .ifPresent(as -> impersonate(request, as));
      // 4. Priority and fairness: a flood is queued here, before it uses any resources.
      AuthorizationAttributes attributes = attributes(request);
      Reservation reservation = flowControl.acquire(request, attributes);
      try (reservation) {
        // 5. Authorization.
        if (!request.info().isAuthorizedPerNamespace()) {
          authorize(request, attributes);
        }
        if (request.info().isLongRunning()) {
          request.responseMemory().reserveStream(request.streamBytes());
          RequestMemoryBudget.CURRENT.get().releaseReceived();
        }
        // 6. and 7. Admission and registry: writes are admitted, validated and stored.
        InFlightRequest inFlight = accessLog.begin(request);
        try (inFlight) {
          dispatch(request, span);
        }
      }
    } catch (StatusException e) {
      reject(request, e);
    } catch (TreeSyntaxException e) {
      reject(request, ApiErrors.badRequest(String.valueOf(e.getMessage())));
    } catch (ObjectTooLargeException e) {
      reject(request, ApiErrors.tooLarge(String.valueOf(e.getMessage())));
    } catch (UndecodableValueException e) {
      reject(request, ApiErrors.internal(e.value().message()));
    } catch (StorageException e) {
      LOG.warn("storage error request={} error={}", request.id(), e.getMessage());
      reject(request, ApiErrors.unavailable(String.valueOf(e.getMessage())));
    } catch (SlowReaderException e) {
      LOG.info(
          "aborted response request={} user={} path={} reason={}",
          request.id(),
          request.user().name(),
          exchange.path(),
          e.getMessage());
    } catch (IOException | UncheckedIOException e) {
      LOG.debug("client disconnected request={} cause={}", request.id(), e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      reject(request, ApiErrors.unavailable("the API server is shutting down"));
    } catch (RuntimeException e) {
      request.auditTrail().recordPanic();
      if (exchange.responseBegun()) {
        // A partial response must not look complete: the listener logs the error and aborts it.
        throw e;
      }
      LOG.error("request failed request={} path={}", request.id(), exchange.path(), e);
      reject(request, ApiErrors.internal(e.toString()));
    } finally {
      accessLog.done(request, System.nanoTime() - exchange.arrivedNanos());
      request.auditTrail().complete(request.status());
      if (tracer != null) {
        tracer.finish(span, request.status());
      }
    }
    return true;
  }

  private void dispatch(ApiRequest request, Span span) throws Exception {
    if (tracer == null) {
      dispatcher.dispatch(request);
      return;
    }
    ScopedValue.where(Span.CURRENT, span)
        .call(() -> {
          dispatcher.dispatch(request);
          return true;
        });
  }

  /** Sends an error response and audits it, even if the request was never authenticated. */
  private void reject(ApiRequest request, StatusException failure) {
    AuditContext trail = request.auditTrail();
    if (!trail.isBegun()) {
      request.setUser(ApiUserInfo.unknown());
      var _ = trail.begin(attributes(request), () -> origin(request));
    }
    trail.recordFailure(failure);
    responses.sendError(request, failure);
  }

  private static void impersonate(ApiRequest request, Impersonator.Result impersonated) {
    request.auditTrail().recordImpersonation(impersonated.user());
    request.auditTrail().recordImpersonationConstraint(impersonated.constraint());
    request.setUser(impersonated.user());
  }

  private static AuditContext.RequestOrigin origin(ApiRequest request) {
    HttpExchange exchange = request.exchange();
    return new AuditContext.RequestOrigin(
        request.id(),
        exchange.rawPath() + (exchange.rawQuery().isEmpty() ? "" : "?" + exchange.rawQuery()),
        IpAddresses.text(exchange.remoteAddress().getAddress()),
        request.header("user-agent"));
  }

  private static ApiRequest newRequest(
      HttpExchange exchange,
      String id,
      AuditContext trail,
      ResponseMemoryBudget.Reservation memory) {
    QueryParameters query = QueryParameters.parse(exchange.rawQuery());
    RequestInfo info = RequestInfo.parse(exchange.method(), exchange.path(), query);
    return new ApiRequest(exchange, id, info, query, trail, memory);
  }

  private void authorize(ApiRequest request, AuthorizationAttributes attributes) {
    AuthorizationDecision decision = authorizer.decide(attributes);
    boolean allowed = decision instanceof AuthorizationDecision.Allow;
    request
        .auditTrail()
        .addAnnotation("authorization.k8s.io/decision", allowed ? "allow" : "forbid");
    request.auditTrail().addAnnotation("authorization.k8s.io/reason", decision.reason());
    if (allowed) {
      return;
    }
    String reason = decision.reason().isEmpty() ? "" : ": " + decision.reason();
    String message = attributes.forbiddenMessage() + reason;
    RequestInfo info = request.info();
    throw info.resourceRequest()
        ? ApiErrors.forbidden(info.group(), info.resource(), info.name(), message)
        : ApiErrors.forbiddenPath(message);
  }

  private static AuthorizationAttributes attributes(ApiRequest request) {
    RequestInfo info = request.info();
    return new AuthorizationAttributes(
        request.user(),
        info.verb(),
        info.resourceRequest(),
        info.group(),
        info.version(),
        info.resource(),
        info.subresource(),
        info.namespace(),
        info.name(),
        info.path(),
        VERBS_WITH_SELECTORS.contains(info.verb())
            ? RequestSelectors.parse(
                request.query().get("fieldSelector"), request.query().get("labelSelector"))
            : RequestSelectors.NONE);
  }

  /** Returns the client's request ID if it is safe to log, or else a generated one. */
  private static String requestId(HttpExchange exchange) {
    String given = exchange.header("audit-id").or(() -> exchange.header("x-request-id")).orElse("");
    return CurrentRequestId.isUsable(given) ? given : UUID.randomUUID().toString();
  }
}
