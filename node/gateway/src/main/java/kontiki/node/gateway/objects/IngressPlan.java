package kontiki.node.gateway.objects;

import io.fabric8.kubernetes.api.model.networking.v1.Ingress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import kontiki.node.gateway.route.HostnameNamespaceOwners;
import kontiki.node.gateway.route.RouteAction;
import kontiki.node.gateway.route.RouteEntry;
import kontiki.node.gateway.route.RouteMatch.Ports;
import kontiki.node.gateway.route.RoutePolicy;
import kontiki.orchestrator.client.Store;

/**
 * The routes and problems of all Ingresses. Each Ingress is translated independently: one that
 * fails is blocked, and the others are served.
 *
 * @param routes ordered by Ingress, oldest first
 * @param problems by {@code namespace/name}, for the Ingresses that have any
 * @param related the problems of IngressClasses and of password Secrets
 */
public record IngressPlan(
    List<RouteEntry> routes,
    Map<String, List<IngressProblem>> problems,
    List<ObjectProblem> related) {
  private static final RouteAction OTHER_PORT =
      new RouteAction.Reject(404, "this path is not served on this port");

  /** The objects that Ingresses refer to. */
  public record Context(
      IngressClasses classes,
      HostnameNamespaceOwners owners,
      BackendResolver backends,
      AuthSecrets secrets) {}

  /** Takes the Ingresses of every class. */
  public static IngressPlan of(Collection<Ingress> all, Context context) {
    Map<String, List<IngressProblem>> problems = new LinkedHashMap<>();
    for (Ingress ingress : all) {
      context
          .classes
          .unservedReason(ingress)
          .ifPresent(reason ->
              problems.put(
                  Store.key(ingress),
                  List.of(new IngressProblem(IngressProblem.Reason.CLASS_NOT_SERVED, reason))));
    }
    Map<String, IngressNamespaceState> namespaces = new HashMap<>();
    IngressClusterState cluster = new IngressClusterState(context);
    List<IngressTranslator> translators = new ArrayList<>();
    for (Ingress ingress : IngressHostReader.served(all, context.classes)) {
      IngressNamespaceState namespace =
          namespaces.computeIfAbsent(
              ingress.getMetadata().getNamespace(),
              name -> new IngressNamespaceState(name, cluster));
      translators.add(new IngressTranslator(ingress, namespace));
    }
    translators.forEach(IngressTranslator::readRules);
    translators.forEach(IngressTranslator::readAnnotations);
    List<RouteEntry> routes = new ArrayList<>();
    translators.forEach(translator -> routes.addAll(translator.routes()));
    routes.replaceAll(cluster.blockedHosts::applyTo);
    routes.addAll(otherPortRoutes(routes));
    for (IngressTranslator translator : translators) {
      List<IngressProblem> found = translator.problems();
      if (!found.isEmpty()) {
        problems.put(translator.key(), found);
      }
    }
    List<ObjectProblem> related = context.classes.problems(context.backends);
    namespaces.values().forEach(state -> related.addAll(state.passwordFiles.problems()));
    return new IngressPlan(routes, problems, related);
  }

  /**
   * Returns routes that keep wider ones from serving a restricted path on the port where its own
   * route is not served. They must come after the routes of all Ingresses.
   */
  private static List<RouteEntry> otherPortRoutes(List<RouteEntry> routes) {
    return routes.stream()
        .filter(route -> route.condition().ports() != Ports.BOTH && route.isRestricted())
        .map(route ->
            new RouteEntry(
                route.origin(),
                route.namespace(),
                route.host(),
                route
                    .condition()
                    .withPorts(
                        route.condition().ports() == Ports.PLAIN ? Ports.SECURE : Ports.PLAIN),
                OTHER_PORT,
                RoutePolicy.NONE))
        .toList();
  }

  /** Returns the problems of these Ingresses, and the related ones. */
  public List<ObjectProblem> allProblems(Collection<Ingress> ingresses) {
    List<ObjectProblem> all = new ArrayList<>(related);
    for (Ingress ingress : ingresses) {
      problems
          .getOrDefault(Store.key(ingress), List.of())
          .forEach(problem -> all.add(new ObjectProblem(ingress, problem)));
    }
    return all;
  }
}
