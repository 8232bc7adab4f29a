package kontiki.node.gateway.wire;

import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpStatusClass;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import kontiki.node.gateway.route.HeaderTemplate;
import kontiki.node.gateway.route.HttpModifiers;
import kontiki.node.gateway.route.HttpModifiers.HeaderChange;
import kontiki.node.gateway.route.HttpModifiers.Operation;
import kontiki.node.gateway.route.HttpSyntax;
import kontiki.node.gateway.route.OriginalClient;
import kontiki.node.gateway.route.RouteAccessRestrictions;
import kontiki.node.gateway.route.RouteAccessRestrictions.ExternalAuth.Dialect;
import kontiki.node.gateway.route.RouteBackend;
import kontiki.node.gateway.route.RoutingDecision;
import kontiki.node.gateway.route.RoutingRequestAttributes;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs basic and then external authentication for one request. Any failure rejects the request.
 * Confined to the event loop of its client.
 */
final class IngressRequestAuthenticator {
  private static final Logger LOG = LoggerFactory.getLogger(IngressRequestAuthenticator.class);

  private final FrontendHandler frontend;
  private final GatewayContext gateway;
  private final HttpRequest request;
  private final RoutingRequestAttributes requestHead;
  private final RoutingDecision.Authenticate authDecision;
  private @Nullable IngressExternalAuthRequest pending;
  private boolean isCancelled;

  IngressRequestAuthenticator(
      FrontendHandler frontend,
      GatewayContext gateway,
      HttpRequest request,
      RoutingRequestAttributes requestHead,
      RoutingDecision.Authenticate authDecision) {
    this.frontend = frontend;
    this.gateway = gateway;
    this.request = request;
    this.requestHead = requestHead;
    this.authDecision = authDecision;
  }

  void start() {
    Optional<RouteAccessRestrictions.BasicAuth> basic = authDecision.access().basic();
    if (basic.isEmpty()) {
      authenticateExternally();
      return;
    }
    var _ =
        gateway
            .passwords()
            .check(
                authDecision.namespace(),
                basic.get(),
                requestHead.headers().apply("authorization").orElse(""))
            .whenCompleteAsync(
                (isValid, failure) -> {
                  if (failure != null) {
                    LOG.debug(
                        "cannot check a password namespace={}", authDecision.namespace(), failure);
                    reject(503, "the password cannot be checked now", List.of());
                  } else if (isValid) {
                    authenticateExternally();
                  } else {
                    String challenge = "Basic realm=\"" + basic.get().realm() + "\"";
                    reject(
                        401,
                        "authentication is required",
                        List.of(HeaderChange.set("www-authenticate", challenge)));
                  }
                },
                frontend.context().executor());
  }

  /** Cancels the authentication because the client has disconnected. */
  void cancel() {
    isCancelled = true;
    if (pending != null) {
      pending.cancel();
    }
  }

  private void finish(RoutingDecision decision) {
    // A closing connection delivers its buffered messages, so the body may already be discarded.
    if (!isCancelled && frontend.context().channel().isActive()) {
      frontend.apply(request, requestHead, decision);
    }
  }

  private void reject(int status, String reason, List<HeaderChange> headers) {
    finish(
        new RoutingDecision.Reject(status, reason, authDecision.headers())
            .with(HttpModifiers.ofResponse(headers)));
  }

  private void fail(String cause) {
    fail(cause, List.of());
  }

  private void fail(String cause, List<HeaderChange> headers) {
    LOG.info(
        "external authentication failed namespace={} cause=\"{}\"",
        authDecision.namespace(),
        cause);
    reject(500, "the authentication server failed", headers);
  }

  private void authenticateExternally() {
    if (isCancelled || authDecision.access().external().isEmpty()) {
      finish(authDecision.next());
      return;
    }
    RouteAccessRestrictions.ExternalAuth auth = authDecision.access().external().get();
    HttpRequest bodilessRequest =
        ProxyHeaders.withoutBody(
            request, HttpMethod.valueOf(auth.method()), auth.server().target().expand(requestHead));
    switch (auth.server()) {
      case RouteAccessRestrictions.Server.Fixed server ->
          send(
              auth,
              bodilessRequest,
              server.backend(),
              new HttpModifiers(
                  List.of(), List.of(), Optional.of(server.authority()), Optional.empty()));
      case RouteAccessRestrictions.Server.SameHost server -> {
        RoutingRequestAttributes inner =
            RoutingRequestAttributes.of(
                    requestHead.secure(),
                    auth.method(),
                    requestHead.host(),
                    bodilessRequest.uri(),
                    name ->
                        requestHead
                            .headers()
                            .apply(name)
                            .filter(_ -> !HttpSyntax.isFramingHeader(name)))
                .withPeer(
                    new OriginalClient(
                        requestHead.peer().address(), true, requestHead.peer().port()));
        if (frontend
                .router()
                .decide(inner, bodilessRequest.uri(), gateway.nextRandom())
                .withinLimit()
            instanceof RoutingDecision.Forward to) {
          send(auth, bodilessRequest, to.backend(), to.changes());
        } else {
          fail("auth-url does not lead to a route that has a backend and needs no authentication");
        }
      }
    }
  }

  private void send(
      RouteAccessRestrictions.ExternalAuth auth,
      HttpRequest bodilessRequest,
      RouteBackend server,
      HttpModifiers changes) {
    if (server.endpoints().isEmpty()) {
      fail(server.unavailableReason());
      return;
    }
    HttpRequest head =
        ProxyHeaders.forBackend(bodilessRequest, frontend.client(), requestHead.peer(), changes);
    ForwardedHeaders.countHop(request.headers(), head.headers());
    if (auth.dialect() != Dialect.DEFAULT
        && auth.server() instanceof RouteAccessRestrictions.Server.Fixed) {
      ForwardedHeaders.removeForAuthServer(request.headers(), head.headers(), frontend.client());
    }
    head.headers()
        .set(
            "x-original-url",
            requestHead.peer().scheme() + "://" + requestHead.authority() + requestHead.target())
        .set("x-original-method", requestHead.method());
    ProxyHeaders.applyChanges(
        head.headers(), HeaderTemplate.expand(auth.requestHeaders(), requestHead), false);
    pending =
        new IngressExternalAuthRequest(
            gateway.connectionPool(frontend.context().channel().eventLoop()),
            server,
            head,
            response -> onAuthResponse(auth, response),
            this::fail);
    pending.start(frontend.context().executor(), gateway.limits().responseTimeout());
  }

  private void onAuthResponse(RouteAccessRestrictions.ExternalAuth auth, HttpResponse response) {
    HttpHeaders headers = response.headers();
    Operation add = auth.dialect() == Dialect.NGINX ? Operation.ADD_ON_SUCCESS : Operation.ADD;
    List<HeaderChange> toClient = new ArrayList<>();
    headers
        .getAll("set-cookie")
        .forEach(one -> toClient.add(new HeaderChange(add, "set-cookie", one)));
    int status = response.status().code();
    if (status == 401) {
      toClient.addAll(copies(headers, "www-authenticate"));
    }
    if (response.status().codeClass() == HttpStatusClass.SUCCESS) {
      // A client must not supply these headers itself, even if the server sends none.
      ForwardedHeaders.removeAllSpellings(
          request.headers(),
          auth.responseHeaders().stream().map(ForwardedHeaders::canonical).toList());
      List<HeaderChange> toBackend =
          auth.responseHeaders().stream().flatMap(name -> copies(headers, name).stream()).toList();
      finish(
          authDecision
              .next()
              .with(new HttpModifiers(toBackend, toClient, Optional.empty(), Optional.empty())));
    } else if (status == 401 && auth.signIn().isPresent()) {
      // The redirect stands for the 401, so it gets none of a snippet's headers for a success.
      List<HeaderChange> own =
          authDecision.headers().stream()
              .filter(change -> change.operation() != Operation.ADD_ON_SUCCESS)
              .toList();
      finish(
          new RoutingDecision.Redirect(302, auth.signIn().get().expand(requestHead), own)
              .with(HttpModifiers.ofResponse(toClient)));
    } else if (status == 401) {
      reject(status, "authentication is required", toClient);
    } else if (status == 403) {
      reject(status, "access is denied", toClient);
    } else {
      fail("it responded with the status " + status, toClient);
    }
  }

  private static List<HeaderChange> copies(HttpHeaders headers, String name) {
    return headers.getAll(name).stream().map(value -> HeaderChange.add(name, value)).toList();
  }
}
