package kontiki.node.gateway.objects;

import io.fabric8.kubernetes.api.model.networking.v1.Ingress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import kontiki.node.gateway.route.HostOwners;
import kontiki.node.gateway.route.Route;
import kontiki.orchestrator.client.Store;

/**
 * The routes and problems of all Ingresses. Each Ingress is translated independently: one that
 * fails is blocked, and the others are served.
 *
 * @param routes ordered by Ingress, oldest first
 * @param problems by {@code namespace/name}, for the Ingresses that have any
 */
public record IngressPlan(List<Route> routes, Map<String, List<Problem>> problems) {

  /** The objects that Ingresses refer to. */
  public record Context(
      IngressClasses classes, HostOwners owners, Backends backends, AuthSecrets secrets) {}

  /**
   * @param all the Ingresses of every class
   */
  public static IngressPlan of(Collection<Ingress> all, Context context) {
    Map<String, List<Problem>> problems = new LinkedHashMap<>();
    for (Ingress ingress : all) {
      context
          .classes
          .whyUnserved(ingress)
          .ifPresent(why ->
              problems.put(
                  Store.key(ingress), List.of(new Problem(Problem.Reason.CLASS_NOT_SERVED, why))));
    }
    Map<String, NamespaceState> namespaces = new HashMap<>();
    List<IngressTranslator> translators = new ArrayList<>();
    for (Ingress ingress : Ingresses.own(all, context.classes)) {
      NamespaceState namespace =
          namespaces.computeIfAbsent(
              ingress.getMetadata().getNamespace(),
              name -> new NamespaceState(name, context.secrets));
      translators.add(new IngressTranslator(ingress, namespace, context));
    }
    translators.forEach(IngressTranslator::readAnnotations);
    List<Route> routes = new ArrayList<>();
    Map<IngressTranslator.Slot, String> taken = new HashMap<>();
    for (IngressTranslator translator : translators) {
      routes.addAll(translator.routes(taken));
      List<Problem> found = translator.problems();
      if (!found.isEmpty()) {
        problems.put(translator.key(), found);
      }
    }
    return new IngressPlan(routes, problems);
  }
}
