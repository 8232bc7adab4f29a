package kontiki.node.gateway.wire;

import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpStatusClass;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import kontiki.node.gateway.route.Access;
import kontiki.node.gateway.route.Backend;
import kontiki.node.gateway.route.Changes;
import kontiki.node.gateway.route.Changes.HeaderChange;
import kontiki.node.gateway.route.Decision;
import kontiki.node.gateway.route.Peer;
import kontiki.node.gateway.route.RequestHead;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs basic and then external authentication for one request. Any failure rejects the request.
 * Confined to the event loop of its client.
 */
final class Authenticator {
  private static final Logger LOG = LoggerFactory.getLogger(Authenticator.class);

  private final Front front;
  private final Plant plant;
  private final HttpRequest request;
  private final RequestHead view;
  private final Decision.Authenticate asked;
  private @Nullable AuthRequest pending;
  private boolean isCancelled;

  Authenticator(
      Front front,
      Plant plant,
      HttpRequest request,
      RequestHead view,
      Decision.Authenticate asked) {
    this.front = front;
    this.plant = plant;
    this.request = request;
    this.view = view;
    this.asked = asked;
  }

  void start() {
    Optional<Access.BasicAuth> basic = asked.access().basic();
    if (basic.isEmpty()) {
      askServer();
      return;
    }
    var unused =
        plant
            .passwords()
            .check(asked.namespace(), basic.get(), view.fields().apply("authorization").orElse(""))
            .whenCompleteAsync(
                (isRight, failure) -> {
                  if (failure != null) {
                    LOG.debug("cannot check a password namespace={}", asked.namespace(), failure);
                    refuse(503, "the password cannot be checked now", List.of());
                  } else if (isRight) {
                    askServer();
                  } else {
                    String challenge = "Basic realm=\"" + basic.get().realm() + "\"";
                    refuse(
                        401,
                        "authentication is required",
                        List.of(HeaderChange.set("www-authenticate", challenge)));
                  }
                },
                front.context().executor());
  }

  /** Cancels the authentication because the client has disconnected. */
  void cancel() {
    isCancelled = true;
    if (pending != null) {
      pending.cancel();
    }
  }

  private void finish(Decision decision) {
    // A closing connection delivers its buffered messages, so the body may already be discarded.
    if (!isCancelled && front.context().channel().isActive()) {
      front.apply(request, view, decision);
    }
  }

  private void refuse(int status, String reason, List<HeaderChange> headers) {
    finish(new Decision.Refuse(status, reason, asked.headers()).with(Changes.ofResponse(headers)));
  }

  private void fail(String cause) {
    LOG.info("external authentication failed namespace={} cause=\"{}\"", asked.namespace(), cause);
    refuse(500, "the authentication server failed", List.of());
  }

  private void askServer() {
    if (isCancelled || asked.access().external().isEmpty()) {
      finish(asked.next());
      return;
    }
    Access.ExternalAuth auth = asked.access().external().get();
    HttpRequest bare =
        Heads.withoutBody(
            request, HttpMethod.valueOf(auth.method()), auth.server().target().expand(view));
    switch (auth.server()) {
      case Access.Server.Fixed server ->
          send(
              auth,
              bare,
              server.backend(),
              new Changes(List.of(), List.of(), Optional.of(server.authority()), Optional.empty()));
      case Access.Server.SameHost server -> {
        RequestHead inner =
            RequestHead.of(view.secure(), auth.method(), view.host(), bare.uri(), view.fields())
                .from(new Peer(view.peer().address(), true, view.peer().port()));
        if (front.router().decide(inner, bare.uri(), plant.lot()) instanceof Decision.Forward to) {
          send(auth, bare, to.backend(), to.changes());
        } else {
          fail("auth-url does not lead to a route that has a backend and needs no authentication");
        }
      }
    }
  }

  private void send(Access.ExternalAuth auth, HttpRequest bare, Backend server, Changes changes) {
    if (server.endpoints().isEmpty()) {
      fail(server.lack());
      return;
    }
    HttpRequest head = Heads.forBackend(bare, front.client(), view.peer(), changes);
    Forwarding.countHop(request.headers(), head.headers());
    head.headers()
        .set("x-original-url", view.peer().scheme() + "://" + view.authority() + view.target())
        .set("x-original-method", view.method())
        .set("x-auth-request-redirect", auth.requestRedirect().expand(view));
    pending =
        new AuthRequest(
            plant.upstreams(front.context().channel().eventLoop()),
            server,
            head,
            response -> received(auth, response),
            this::fail);
    pending.start(front.context().executor(), plant.limits().answer());
  }

  private void received(Access.ExternalAuth auth, HttpResponse response) {
    HttpHeaders headers = response.headers();
    List<HeaderChange> toClient = new ArrayList<>(copies(headers, "set-cookie"));
    int status = response.status().code();
    if (response.status().codeClass() == HttpStatusClass.SUCCESS) {
      // A client must not supply these headers itself, even if the server sends none.
      Forwarding.removeInAnySpelling(
          request.headers(), auth.responseHeaders().stream().map(Forwarding::canonical).toList());
      List<HeaderChange> toBackend =
          auth.responseHeaders().stream().flatMap(name -> copies(headers, name).stream()).toList();
      finish(
          asked.next().with(new Changes(toBackend, toClient, Optional.empty(), Optional.empty())));
    } else if (status == 401 && auth.signIn().isPresent()) {
      finish(
          new Decision.Redirect(302, auth.signIn().get().expand(view), asked.headers())
              .with(Changes.ofResponse(toClient)));
    } else if (status == 401) {
      toClient.addAll(copies(headers, "www-authenticate"));
      refuse(status, "authentication is required", toClient);
    } else if (status == 403) {
      refuse(status, "access is denied", toClient);
    } else {
      fail("it responded with the status " + status);
    }
  }

  private static List<HeaderChange> copies(HttpHeaders headers, String name) {
    return headers.getAll(name).stream().map(value -> HeaderChange.add(name, value)).toList();
  }
}
