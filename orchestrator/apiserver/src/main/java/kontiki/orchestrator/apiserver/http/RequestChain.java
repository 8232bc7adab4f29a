package kontiki.orchestrator.apiserver.http;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.UUID;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.apiserver.audit.Audit;
import kontiki.orchestrator.apiserver.audit.AuditTrail;
import kontiki.orchestrator.apiserver.authentication.Authentication;
import kontiki.orchestrator.apiserver.authentication.Impersonation;
import kontiki.orchestrator.apiserver.authentication.User;
import kontiki.orchestrator.apiserver.authorization.Attributes;
import kontiki.orchestrator.apiserver.authorization.Authorizer;
import kontiki.orchestrator.apiserver.authorization.Decision;
import kontiki.orchestrator.apiserver.http.Entrance.Stay;
import kontiki.orchestrator.apiserver.http.RequestMetrics.Work;
import kontiki.orchestrator.apiserver.status.Failures;
import kontiki.orchestrator.apiserver.status.StatusException;
import kontiki.orchestrator.apiserver.storage.RequestScope;
import kontiki.orchestrator.apiserver.storage.StorageException;
import kontiki.pki.transport.HttpExchange;
import kontiki.pki.transport.HttpHandler;
import kontiki.pki.transport.SlowReaderException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The handler chain that every request passes through, in this order: TLS identity, authentication,
 * audit, flow control, authorization, admission, registry. Runs on the request's virtual thread. An
 * error at any stage becomes a Status response.
 */
public final class RequestChain implements HttpHandler {
  private static final Logger LOG = LoggerFactory.getLogger(RequestChain.class);

  private final Opening opening;
  private final Authentication authentication;
  private final Audit audit;
  private final Impersonation impersonation;
  private final AccessLog accessLog;
  private final Entrance entrance;
  private final Authorizer authorizer;
  private final Dispatcher dispatcher;
  private final Answers answers;

  public RequestChain(
      Opening opening,
      Authentication authentication,
      Audit audit,
      Authorizer authorizer,
      AccessLog accessLog,
      Entrance entrance,
      Dispatcher dispatcher,
      Answers answers) {
    this.opening = opening;
    this.authentication = authentication;
    this.audit = audit;
    this.impersonation = new Impersonation(authorizer);
    this.authorizer = authorizer;
    this.accessLog = accessLog;
    this.entrance = entrance;
    this.dispatcher = dispatcher;
    this.answers = answers;
  }

  @Override
  public void handle(HttpExchange exchange) throws Exception {
    String id = requestId(exchange);
    AuditTrail trail = audit.trail();
    ScopedValue.where(RequestScope.REQUEST_ID, id)
        .where(AuditTrail.CURRENT, trail)
        .call(() -> serve(begin(exchange, id, trail)));
  }

  private boolean serve(ApiRequest request) throws Exception {
    HttpExchange exchange = request.exchange();
    try {
      // 1. TLS identity: the listener has verified the client's certificate chain. The later stages
      // need the caches, so after startup requests wait until those have synced.
      opening.await(request.info().path());
      // 2. Authentication: certificate, bearer token, or anonymous.
      request.identify(authentication.authenticate(exchange));
      // 3. Audit: the policy decides what is recorded. An access log line is always written at the
      // end.
      Attributes sent = attributes(request);
      if (!request.trail().begin(sent, () -> origin(request))) {
        throw Failures.internal("the audit log cannot be written");
      }
      accessLog.received(request);
      // Impersonation: from here on the request may run as another user.
      impersonation.decide(sent, exchange.headers()).ifPresent(as -> impersonate(request, as));
      // 4. Priority and fairness: a flood is queued here, before it uses any resources.
      Attributes attributes = attributes(request);
      Stay stay = entrance.enter(request, attributes);
      try (stay) {
        // 5. Authorization.
        authorize(request, attributes);
        // 6. and 7. Admission and registry: writes are admitted, validated and stored.
        Work work = accessLog.begin(request);
        try (work) {
          dispatcher.dispatch(request);
        }
      }
    } catch (StatusException e) {
      refuse(request, e);
    } catch (TreeSyntaxException e) {
      refuse(request, Failures.badRequest(String.valueOf(e.getMessage())));
    } catch (StorageException e) {
      LOG.warn("storage error request={} error={}", request.id(), e.getMessage());
      refuse(request, Failures.unavailable(String.valueOf(e.getMessage())));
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
      refuse(request, Failures.unavailable("the API server is shutting down"));
    } catch (RuntimeException e) {
      request.trail().panicked();
      if (exchange.responseBegun()) {
        // A partial response must not look complete: the listener logs the error and aborts it.
        throw e;
      }
      LOG.error("request failed request={} path={}", request.id(), exchange.path(), e);
      refuse(request, Failures.internal(e.toString()));
    } finally {
      accessLog.done(request, System.nanoTime() - exchange.arrivedNanos());
      request.trail().complete(request.status());
    }
    return true;
  }

  /** Sends an error response and audits it, even if the request was never authenticated. */
  private void refuse(ApiRequest request, StatusException failure) {
    AuditTrail trail = request.trail();
    if (!trail.isBegun()) {
      request.identify(User.unknown());
      var unused = trail.begin(attributes(request), () -> origin(request));
    }
    trail.failed(failure);
    answers.error(request, failure);
  }

  private static void impersonate(ApiRequest request, Impersonation.Acting acting) {
    request.trail().impersonated(acting.user());
    request.trail().constrained(acting.constraint());
    request.identify(acting.user());
  }

  private static AuditTrail.Origin origin(ApiRequest request) {
    HttpExchange exchange = request.exchange();
    return new AuditTrail.Origin(
        request.id(),
        exchange.rawPath() + (exchange.rawQuery().isEmpty() ? "" : "?" + exchange.rawQuery()),
        IpAddresses.text(exchange.remoteAddress().getAddress()),
        request.header("user-agent"));
  }

  private static ApiRequest begin(HttpExchange exchange, String id, AuditTrail trail) {
    Query query = Query.parse(exchange.rawQuery());
    RequestInfo info = RequestInfo.parse(exchange.method(), exchange.path(), query);
    return new ApiRequest(exchange, id, info, query, trail);
  }

  private void authorize(ApiRequest request, Attributes attributes) {
    Decision decision = authorizer.decide(attributes);
    boolean allowed = decision instanceof Decision.Allow;
    request.trail().note("authorization.k8s.io/decision", allowed ? "allow" : "forbid");
    request.trail().note("authorization.k8s.io/reason", decision.reason());
    if (allowed) {
      return;
    }
    String reason = decision.reason().isEmpty() ? "" : ": " + decision.reason();
    String message = attributes.refusal() + reason;
    RequestInfo info = request.info();
    throw info.resourceRequest()
        ? Failures.forbidden(info.group(), info.resource(), info.name(), message)
        : Failures.forbiddenPath(message);
  }

  private static Attributes attributes(ApiRequest request) {
    RequestInfo info = request.info();
    return new Attributes(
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
        request.query().fields());
  }

  /** Returns the client's request ID if it is safe to log, or else a generated one. */
  private static String requestId(HttpExchange exchange) {
    String given = exchange.header("audit-id").or(() -> exchange.header("x-request-id")).orElse("");
    return RequestScope.isUsable(given) ? given : UUID.randomUUID().toString();
  }
}
