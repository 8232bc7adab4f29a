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
 * Writes the plans for services as one nftables table, and keeps it while they change: equal for
 * equal plans, in whatever steps these came, but a step costs what it changes. For one thread; what
 * it hands out never changes.
 *
 * <p>Most services are entries of a few maps: a random number selects a map, in which the kernel
 * finds the endpoint by destination, protocol and port, as fast among ten thousand services as with
 * one. What needs more than that (affinity, traffic that stays on the node, source ranges) has
 * chains of its own. What still carries an address of the service range afterwards belongs to
 * nobody: it is rejected, never forwarded.
 */
public final class ServiceRules {

  /** The table's name; nobody else writes to it. */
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

  /** Maps that nobody else has seen yet. */
  private final Set<String> fresh = new HashSet<>();

  /** Two services want the same address and port: who goes may not take it from the other. */
  private boolean isDisputed;

  public ServiceRules(Ranges ranges) {
    this.entries = new ServiceEntries(ranges);
    this.frame = new ServiceFrame(ranges);
    this.family = ranges.family().word();
    clear();
  }

  /** The rules for these plans. */
  public static RuleSet of(Collection<ServicePlan> services, Ranges ranges) {
    return new ServiceRules(ranges).update(services);
  }

  /** The rules for these plans, which follow those of the last call. */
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
    // A step that fails is followed by one from the beginning.
    plans = List.of();
    Set<ServicePlan> gone = new HashSet<>(difference.gone());
    List<ServicePlan> added = new ArrayList<>();
    for (ServicePlan plan : difference.come()) {
      if (gone.isEmpty() || !gone.remove(plan)) {
        added.add(plan);
      }
    }
    gone.forEach(this::remove);
    // Of two that want the same, always the same one gets it.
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

  /** The elements of a map, to be changed: a copy of those that were handed out. */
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
