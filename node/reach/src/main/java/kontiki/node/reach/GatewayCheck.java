package kontiki.node.reach;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Service;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import kontiki.node.gateway.RouteExplainer;
import kontiki.node.gateway.RouteExplainer.EntryPoint;
import kontiki.node.gateway.route.RouteBackend;
import kontiki.node.gateway.route.RoutingDecision;
import kontiki.node.gateway.route.RoutingRequestAttributes;
import kontiki.node.proxy.reach.Client;
import kontiki.node.proxy.reach.ConnectionTracer;
import kontiki.node.proxy.reach.Destination;
import kontiki.node.proxy.reach.Stage;
import kontiki.node.proxy.reach.Trace;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.client.Store;

/** Follows one request through the gateway to the pods of its backends. Not thread-safe. */
final class GatewayCheck {
  private final ConnectionTracer tracer;
  private final Client client;
  private final Destination.Host url;
  private final ReadableRouteObjects objects;
  private final RouteExplainer routes;

  GatewayCheck(
      ReadableRouteObjects objects, ConnectionTracer tracer, Client client, Destination.Host url) {
    this.objects = objects;
    this.tracer = tracer;
    this.client = client;
    this.url = url;
    this.routes =
        new RouteExplainer(
            objects,
            RoutingRequestAttributes.of(
                url.scheme().equals("https"),
                "GET",
                IpAddresses.inUrl(url.name()),
                url.path(),
                _ -> Optional.empty()),
            url.port(),
            tracer.clusterDomain());
  }

  /** Returns empty if nothing suggests that the host is served in this cluster. */
  Optional<Trace> follow() {
    Trace unread = objects.takeFailures();
    Optional<EntryPoint> entryPoint = routes.entryPoint();
    Optional<HasMetadata> match = entryPoint.flatMap(routes::match);
    if (IpAddresses.isAddress(url.name())) {
      if (entryPoint.filter(one -> one.addresses().contains(url.name())).isEmpty()) {
        return Optional.empty();
      }
    } else if (routes.objectsWithHost().isEmpty()) {
      // A rule for all hosts does not mean that a pod's request for any name goes to the gateway.
      if (client.pod().isPresent()) {
        return Optional.empty();
      } else if (match.isEmpty()
          && routes.foreignObjects().isEmpty()
          && routes.findings().isEmpty()) {
        return Optional.of(unread).filter(one -> !one.steps().isEmpty());
      }
    }
    Trace trace =
        Trace.attempt(Stage.ROUTE, () -> route(entryPoint, match, unread.steps().isEmpty()));
    return Optional.of(
        unread.steps().isEmpty() ? trace : unread.and(trace.atWorst(Trace.Result.UNKNOWN)));
  }

  private Trace route(
      Optional<EntryPoint> entryPoint, Optional<HasMetadata> match, boolean isComplete) {
    List<HasMetadata> foreign = routes.foreignObjects();
    if (!foreign.isEmpty() && match.filter(routes.objectsWithHost()::contains).isEmpty()) {
      return Trace.unknown(
              Stage.ROUTE,
              "Not checked: " + name(foreign.getFirst()) + " belongs to another controller.",
              "Check the connection from that controller's pod to the backend Service.")
          .about(foreign);
    }
    if (entryPoint.isEmpty()) {
      return Trace.unknown(
              Stage.ROUTE,
              "No Gateway serves %s on port %d.%s"
                  .formatted(url.scheme(), url.port(), findings(_ -> true)),
              "Use port 80 for http and 443 for https, also if the gateway was started with other"
                  + " ports.")
          .about(routes.objectsWithHost());
    }
    EntryPoint at = entryPoint.get();
    Optional<String> address =
        client.usable(at.addresses().stream().filter(IpAddresses::isAddress).toList()).stream()
            .findFirst();
    InetAddress source =
        InetAddress.ofLiteral(
            // Tenants may not read nodes, and their result is already unknown.
            address
                .filter(_ -> isComplete && !at.isDedicated())
                .map(one -> tracer.sourceAddress(client, one))
                .orElse(client.addresses().getFirst()));
    return arrive(at, address)
        .then(() ->
            (match.isPresent() ? tls(at) : Trace.EMPTY)
                .and(
                    Trace.ofAlternatives(
                        routes.outcomes(at, source).stream()
                            .map(outcome ->
                                match.isPresent()
                                    ? decision(match.get(), outcome.decision(), outcome.backend())
                                    : noRoute(at, outcome.decision()))
                            .toList())));
  }

  private Trace arrive(EntryPoint entryPoint, Optional<String> address) {
    if (entryPoint.addresses().isEmpty()) {
      return Trace.unknown(
          Stage.ROUTE,
          "The gateway has published no address for this host.",
          entryPoint.isDedicated()
              ? "See the events of the Gateway."
              : "Check that it runs, with: kontiki status\n"
                  + "The flag --gateway of up or init starts it.");
    }
    Trace dns =
        IpAddresses.isAddress(url.name())
            ? Trace.EMPTY
            : Trace.passed(
                Stage.DNS,
                "Your DNS must point %s to the gateway at %s. It is not queried."
                    .formatted(url.name(), Trace.join(entryPoint.addresses().stream())));
    return dns.and(
        address
            .map(one -> tracer.toGateway(client, one, url.port(), entryPoint.isDedicated()))
            .orElseGet(() ->
                Trace.unknown(
                    Stage.ROUTE,
                    "Not checked: the path to the gateway, which has published no IP address of the"
                        + " client's family.",
                    "")));
  }

  private Trace tls(EntryPoint entryPoint) {
    Trace certificate =
        routes
            .certificateProblem(entryPoint)
            .map(problem ->
                Trace.unknown(
                    Stage.ROUTE,
                    "The gateway has no certificate for %s: %s. A client that verifies certificates probably fails."
                        .formatted(url.name(), problem),
                    "Create a Secret with kontiki ctl create secret tls, and list it with the host"
                        + " under tls."))
            .orElse(Trace.EMPTY);
    return certificate
        .and(objects.takeFailures())
        .and(
            routes.handshake(entryPoint).clientCas().isEmpty()
                ? Trace.EMPTY
                : Trace.unknown(
                    Stage.ROUTE,
                    "Not checked: the client certificate that the listener requires.",
                    ""));
  }

  private Trace noRoute(EntryPoint entryPoint, RoutingDecision decision) {
    List<String> paths = routes.paths(entryPoint);
    String findings = findings(_ -> true);
    String response =
        !entryPoint.addresses().isEmpty() && decision instanceof RoutingDecision.Reject reject
            ? responds(reject)
            : "No rule serves this URL.";
    return Trace.blocked(
            Stage.ROUTE,
            response
                + (paths.isEmpty() ? "" : " The host's paths: " + Trace.join(paths.stream()) + ".")
                + findings,
            findings.isEmpty()
                ? "Correct the URL, or add a rule that matches its scheme, host and path. The check"
                    + " uses GET without headers."
                : "Fix that object, or add a rule for this URL.")
        .about(routes.objectsWithHost());
  }

  private Trace decision(
      HasMetadata route, RoutingDecision decision, Optional<RouteBackend> backend) {
    return switch (decision) {
      case RoutingDecision.Authenticate first ->
          Trace.unknown(
                  Stage.ROUTE,
                  "Not checked: the authentication that " + name(route) + " requires.",
                  "")
              .about(route)
              .and(decision(route, first.next(), backend));
      case RoutingDecision.Limit first -> decision(route, first.next(), backend);
      case RoutingDecision.Redirect redirect ->
          Trace.unknown(
                  Stage.ROUTE,
                  "%s redirects with %d to %s"
                      .formatted(name(route), redirect.status(), redirect.location()),
                  "Check that URL.")
              .about(route);
      case RoutingDecision.Forward forward -> toBackend(route, forward.backend());
      case RoutingDecision.Reject reject ->
          backend
              .filter(one ->
                  one.endpoints().isEmpty()
                      && one.unavailableStatus() == reject.status()
                      && isServicePort(one))
              .map(one -> toBackend(route, one))
              .orElseGet(() ->
                  Trace.blocked(
                          Stage.ROUTE,
                          responds(reject) + findings(route::equals),
                          reject.status() == 403
                              ? "Allow the client's CIDR in the source range annotations of "
                                  + name(route)
                                  + " or its class."
                              : reject.status() < 500
                                  ? "Correct the URL."
                                  : "Fix " + name(route) + ", or the object that it refers to.")
                      .about(route));
      case RoutingDecision.Preflight _ ->
          throw new IllegalStateException("a GET request is not a preflight request");
    };
  }

  /** Returns whether the cause of an unavailable backend is its Service, port or pods. */
  private boolean isServicePort(RouteBackend backend) {
    String[] parts = backend.name().split(":", 2);
    return backend.unavailableStatus() == 503
        && parts.length == 2
        && objects.get(Service.class, parts[0]).orElse(List.of()).stream()
            .noneMatch(service -> "ExternalName".equals(service.getSpec().getType()));
  }

  private Trace toBackend(HasMetadata route, RouteBackend backend) {
    Trace routed =
        Trace.passed(
                Stage.ROUTE, name(route) + " routes the request to Service " + backend.name() + ".")
            .about(route);
    if (backend.lookup().isPresent()) {
      return routed.and(
          Trace.unknown(
              Stage.SERVICE,
              "Not checked: the external name %s."
                  .formatted(backend.endpoints().getFirst().getHostString()),
              ""));
    }
    String[] parts = backend.name().split(":", 2);
    return routed.and(
        tracer.fromGateway(routes.sharedAddresses(), parts[0], parts[1], backend.endpoints()));
  }

  private String findings(Predicate<HasMetadata> about) {
    return routes.findings().stream()
        .filter(one -> about.test(one.object()))
        .map(one -> " " + name(one.object()) + ": " + one.message() + ".")
        .distinct()
        .limit(3)
        .collect(Collectors.joining());
  }

  private static String responds(RoutingDecision.Reject reject) {
    return "The gateway responds with " + reject.status() + ": " + reject.message() + ".";
  }

  private static String name(HasMetadata object) {
    return object.getKind() + " " + Store.key(object);
  }
}
