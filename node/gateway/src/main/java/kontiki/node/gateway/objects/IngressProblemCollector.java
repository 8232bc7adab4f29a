package kontiki.node.gateway.objects;

import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import kontiki.node.gateway.objects.IngressProblem.Reason;

/** Collects the problems of one Ingress. */
final class IngressProblemCollector {
  /** The event limit per reason; the API server keeps only a few events for each object. */
  private static final int MAX_PER_REASON = 8;

  private final Map<Reason, Set<IngressProblem>> problems = new EnumMap<>(Reason.class);
  private boolean isBlocked;
  private boolean blocksHosts;

  void add(Reason reason, String message) {
    Set<IngressProblem> known = problems.computeIfAbsent(reason, absent -> new LinkedHashSet<>());
    if (known.size() < MAX_PER_REASON) {
      known.add(new IngressProblem(reason, message));
    }
  }

  /** Makes the routes of the Ingress reject every request. */
  void block(String cause) {
    isBlocked = true;
    add(Reason.BLOCKED, "All requests to this Ingress get 503: " + cause);
  }

  /** Makes the hosts of the Ingress reject every request, also those for other Ingresses. */
  void blockHosts(String cause) {
    isBlocked = true;
    blocksHosts = true;
    add(Reason.BLOCKED, "All requests to the hosts of this Ingress get 503: " + cause);
  }

  boolean blocksHosts() {
    return blocksHosts;
  }

  /** Blocks without an event, while a dependency is still loading. */
  void blockSilently() {
    isBlocked = true;
  }

  boolean isBlocked() {
    return isBlocked;
  }

  List<IngressProblem> list() {
    return problems.values().stream().flatMap(Set::stream).toList();
  }
}
