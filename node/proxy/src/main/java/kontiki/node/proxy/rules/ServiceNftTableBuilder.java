package kontiki.node.proxy.rules;

import com.google.common.collect.ImmutableSortedMap;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import kontiki.node.proxy.rules.NftRuleSet.Chain;
import kontiki.node.proxy.rules.NftRuleSet.VerdictMap;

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
public final class ServiceNftTableBuilder {

  /** The nftables table reserved for Services. */
  public static final String TABLE = "kontiki-proxy";

  private final ServiceNftEntries entries;
  private final NftBaseRules baseRules;
  private final String family;
  private List<ServicePlan> plans = List.of();
  private final Map<String, Integer> hairpins = new HashMap<>();
  private final Map<String, Integer> picks = new HashMap<>();
  private SortedMap<String, VerdictMap> maps = new TreeMap<>();
  private SortedMap<String, Chain> chains = new TreeMap<>();
  private SortedMap<String, String> sets = new TreeMap<>();

  /** The changes of the current update, by map and key. An empty value removes the element. */
  private final Map<String, Map<String, Optional<String>>> edits = new HashMap<>();

  /** Whether two Services claim one address and port. Removing one must keep the other's entry. */
  private boolean hasConflict;

  public ServiceNftTableBuilder(ClusterCidrs cidrs) {
    this.entries = new ServiceNftEntries(cidrs);
    this.baseRules = new NftBaseRules(cidrs);
    this.family = cidrs.family().keyword();
    clear();
  }

  /** Builds the rules for these plans from scratch. */
  public static NftRuleSet of(Collection<ServicePlan> services, ClusterCidrs cidrs) {
    return new ServiceNftTableBuilder(cidrs).update(services);
  }

  /** Returns the rules for these plans, computed incrementally from the previous call. */
  public NftRuleSet update(Collection<ServicePlan> services) {
    boolean isRebuild = hasConflict || plans.isEmpty();
    if (isRebuild) {
      clear();
    }
    NftRuleSet next = applyDiff(services);
    if (hasConflict && !isRebuild) {
      clear();
      return applyDiff(services);
    }
    return next;
  }

  private NftRuleSet applyDiff(Collection<ServicePlan> services) {
    maps = new TreeMap<>(maps);
    chains = new TreeMap<>(chains);
    sets = new TreeMap<>(sets);
    edits.clear();
    List<ServicePlan> next = List.copyOf(services);
    ListDiffByReference<ServicePlan> difference = ListDiffByReference.between(plans, next);
    // If this update fails, the next one rebuilds from scratch.
    plans = List.of();
    Set<ServicePlan> removed = new HashSet<>(difference.removed());
    List<ServicePlan> added = new ArrayList<>();
    for (ServicePlan plan : difference.added()) {
      if (removed.isEmpty() || !removed.remove(plan)) {
        added.add(plan);
      }
    }
    removed.forEach(this::remove);
    // Sort, so that the same Service always wins a conflict.
    added.sort(Comparator.comparing(plan -> plan.service().id()));
    added.forEach(this::add);
    edits.forEach(this::applyEdits);
    edits.clear();
    plans = next;
    chains
        .keySet()
        .removeIf(name ->
            name.startsWith(NftBaseRules.DNAT_CHAIN_PREFIX) || name.startsWith(NftBaseRules.PICK));
    chains.putAll(baseRules.dispatch(maps.keySet(), picks.keySet()));
    return new NftRuleSet(family, TABLE, sets, maps, chains);
  }

  private void clear() {
    hasConflict = false;
    plans = List.of();
    hairpins.clear();
    picks.clear();
    maps = baseRules.maps();
    chains = baseRules.chains();
    sets = new TreeMap<>();
  }

  private void add(ServicePlan plan) {

    ServiceNftEntries.Entries generated = entries.of(plan);
    for (ServiceNftEntries.Element element : generated.elements()) {
      hasConflict |= put(element);
    }
    for (String hairpin : generated.hairpins()) {
      if (hairpins.merge(hairpin, 1, Integer::sum) == 1) {
        put(NftBaseRules.hairpin(hairpin));
      }
    }
    generated.picks().forEach(pick -> picks.merge(pick, 1, Integer::sum));
    chains.putAll(generated.chains());
    sets.putAll(generated.sets());
  }

  private void remove(ServicePlan plan) {

    ServiceNftEntries.Entries generated = entries.of(plan);
    generated.elements().forEach(this::delete);
    for (String hairpin : generated.hairpins()) {
      if (hairpins.merge(hairpin, -1, Integer::sum) == 0) {
        hairpins.remove(hairpin);
        delete(NftBaseRules.hairpin(hairpin));
      }
    }
    generated
        .picks()
        .forEach(pick -> picks.computeIfPresent(pick, (_, n) -> n == 1 ? null : n - 1));
    generated.chains().keySet().forEach(chains::remove);
    generated.sets().keySet().forEach(sets::remove);
  }

  /** Sets an element, and returns whether its key had a value. */
  private boolean put(ServiceNftEntries.Element element) {
    Optional<String> edited = editsOf(element).put(element.key(), Optional.of(element.value()));
    return edited == null
        ? elementsOf(element.map()).containsKey(element.key())
        : edited.isPresent();
  }

  private void delete(ServiceNftEntries.Element element) {
    editsOf(element).put(element.key(), Optional.empty());
  }

  private Map<String, Optional<String>> editsOf(ServiceNftEntries.Element element) {
    return edits.computeIfAbsent(element.map(), _ -> new HashMap<>());
  }

  private SortedMap<String, String> elementsOf(String map) {
    VerdictMap found = maps.get(map);
    return found == null ? ImmutableSortedMap.of() : found.elements();
  }

  /** Replaces a map that has changed. Its elements are kept in sorted arrays, to save memory. */
  private void applyEdits(String map, Map<String, Optional<String>> changes) {
    SortedMap<String, String> before = elementsOf(map);
    changes
        .entrySet()
        .removeIf(one -> one.getValue().equals(Optional.ofNullable(before.get(one.getKey()))));
    if (changes.isEmpty()) {
      return;
    }
    SortedMap<String, String> elements = new TreeMap<>(before);
    changes.forEach((key, value) -> elements.compute(key, (_, _) -> value.orElse(null)));
    if (elements.isEmpty() && !NftBaseRules.isStaticMap(map)) {
      maps.remove(map);
    } else {
      maps.put(
          map,
          new VerdictMap(baseRules.definition(map), ImmutableSortedMap.copyOfSorted(elements)));
    }
  }
}
