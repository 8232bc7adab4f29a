package kontiki.node.gateway.objects;

import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import kontiki.node.gateway.objects.Problem.Reason;

/** Collects the problems of one Ingress. */
final class Problems {
  /** The event limit per reason; the API server keeps only a few events for each object. */
  private static final int MAX_PER_REASON = 8;

  private final Map<Reason, Set<Problem>> problems = new EnumMap<>(Reason.class);
  private boolean isBlocked;

  void add(Reason reason, String message) {
    Set<Problem> known = problems.computeIfAbsent(reason, absent -> new LinkedHashSet<>());
    if (known.size() < MAX_PER_REASON) {
      known.add(new Problem(reason, message));
    }
  }

  /** Makes the routes of the Ingress reject every request. */
  void block(String why) {
    isBlocked = true;
    add(Reason.BLOCKED, "All requests to this Ingress get 503: " + why);
  }

  /** Blocks without an event, while a dependency is still loading. */
  void blockSilently() {
    isBlocked = true;
  }

  boolean isBlocked() {
    return isBlocked;
  }

  List<Problem> list() {
    return problems.values().stream().flatMap(Set::stream).toList();
  }
}
