package kontiki.node.proxy.rules;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import kontiki.node.proxy.rules.RuleSet.Chain;
import kontiki.node.proxy.rules.RuleSet.VerdictMap;

/**
 * Builds the nftables table for Service plans and updates it incrementally. Equal plans give an
 * equal table regardless of the order of updates, and an update costs only as much as it changes.
 * Not thread-safe; the returned rule sets never change.
 *
 * <p>Most Services are entries in a few maps. A random number selects a map, in which the kernel
 * looks up the endpoint by destination, protocol and port, as fast with ten thousand Services as
 * with one. Services with session affinity, a Local traffic policy or source ranges get their own
 * chains. A packet that still has a destination in the Service CIDR afterwards matches no Service,
 * and is rejected rather than forwarded.
 */
public final class ServiceRules {

  /** The nftables table reserved for Services. */
  public static final String TABLE = "kontiki-proxy";

  private final ServiceEntries entries;
  private final ServiceFrame frame;
  private final String family;
  private List<ServicePlan> plans = List.of();
  private final Map<String, Integer> hairpins = new HashMap<>();
  private final Map<String, Integer> picks = new HashMap<>();
  private SortedMap<String, VerdictMap> maps = new TreeMap<>();
  private SortedMap<String, Chain> chains = new TreeMap<>();
  private SortedMap<String, String> sets = new TreeMap<>();

  /** The maps created or copied in this update, which no caller has seen yet. */
  private final Set<String> fresh = new HashSet<>();

  /**
   * Whether two Services claim the same address and port. Removing one must not delete the other's
   * entry.
   */
  private boolean isDisputed;

  public ServiceRules(Ranges ranges) {
    this.entries = new ServiceEntries(ranges);
    this.frame = new ServiceFrame(ranges);
    this.family = ranges.family().word();
    clear();
  }

  /** Builds the rules for these plans from scratch. */
  public static RuleSet of(Collection<ServicePlan> services, Ranges ranges) {
    return new ServiceRules(ranges).update(services);
  }

  /** Returns the rules for these plans, computed incrementally from the previous call. */
  public RuleSet update(Collection<ServicePlan> services) {
    boolean isAnew = isDisputed || plans.isEmpty();
    if (isAnew) {
      clear();
    }
    RuleSet next = step(services);
    if (isDisputed && !isAnew) {
      clear();
      return step(services);
    }
    return next;
  }

  private RuleSet step(Collection<ServicePlan> services) {
    maps = new TreeMap<>(maps);
    chains = new TreeMap<>(chains);
    sets = new TreeMap<>(sets);
    fresh.clear();
    List<ServicePlan> next = List.copyOf(services);
    Difference<ServicePlan> difference = Difference.between(plans, next);
    // If this update fails, the next one rebuilds from scratch.
    plans = List.of();
    Set<ServicePlan> gone = new HashSet<>(difference.gone());
    List<ServicePlan> added = new ArrayList<>();
    for (ServicePlan plan : difference.come()) {
      if (gone.isEmpty() || !gone.remove(plan)) {
        added.add(plan);
      }
    }
    gone.forEach(this::remove);
    // Sort, so that the same Service always wins a conflict.
    added.sort(Comparator.comparing(plan -> plan.service().id()));
    added.forEach(this::add);
    plans = next;
    chains
        .keySet()
        .removeIf(name -> name.startsWith(ServiceFrame.LEAD) || name.startsWith(ServiceFrame.PICK));
    chains.putAll(frame.dispatch(maps.keySet(), picks.keySet()));
    return new RuleSet(family, TABLE, sets, maps, chains);
  }

  private void clear() {
    isDisputed = false;
    plans = List.of();
    hairpins.clear();
    picks.clear();
    maps = frame.maps();
    chains = frame.chains();
    sets = new TreeMap<>();
  }

  private void add(ServicePlan plan) {

    ServiceEntries.Entries made = entries.of(plan);
    for (ServiceEntries.Element element : made.elements()) {
      isDisputed |= elements(element).put(element.key(), element.value()) != null;
    }
    for (String hairpin : made.hairpins()) {
      int count = hairpins.getOrDefault(hairpin, 0) + 1;
      hairpins.put(hairpin, count);
      if (count == 1) {
        elements(ServiceFrame.hairpin(hairpin)).put(hairpin, ServiceFrame.HAIRPIN_VERDICT);
      }
    }
    made.picks().forEach(pick -> picks.merge(pick, 1, Integer::sum));
    chains.putAll(made.chains());
    sets.putAll(made.sets());
  }

  private void remove(ServicePlan plan) {

    ServiceEntries.Entries made = entries.of(plan);
    for (ServiceEntries.Element element : made.elements()) {
      SortedMap<String, String> elements = elements(element);
      elements.remove(element.key());
      if (elements.isEmpty() && !ServiceFrame.isAlwaysThere(element.map())) {
        maps.remove(element.map());
        fresh.remove(element.map());
      }
    }
    for (String hairpin : made.hairpins()) {
      int count = hairpins.getOrDefault(hairpin, 0) - 1;
      hairpins.put(hairpin, count);
      if (count == 0) {
        hairpins.remove(hairpin);
        elements(ServiceFrame.hairpin(hairpin)).remove(hairpin);
      }
    }
    made.picks().forEach(pick -> picks.computeIfPresent(pick, (_, n) -> n == 1 ? null : n - 1));
    made.chains().keySet().forEach(chains::remove);
    made.sets().keySet().forEach(sets::remove);
  }

  /**
   * Returns the elements of a map for modification, copying them first if a caller has seen them.
   */
  private SortedMap<String, String> elements(ServiceEntries.Element element) {
    VerdictMap there = maps.get(element.map());
    if (there == null || fresh.add(element.map())) {
      fresh.add(element.map());
      there =
          there == null
              ? new VerdictMap(frame.definition(element.map()), new TreeMap<>())
              : new VerdictMap(there.definition(), new TreeMap<>(there.elements()));
      maps.put(element.map(), there);
    }
    return there.elements();
  }
}
