package kontiki.orchestrator.scheduler.plugin;

import java.lang.ref.SoftReference;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import kontiki.orchestrator.scheduler.model.ClusterSnapshot;
import kontiki.orchestrator.scheduler.model.NodeInfo;
import kontiki.orchestrator.scheduler.model.NodeList;
import org.jspecify.annotations.Nullable;

/**
 * Caches sums or other results over all nodes and updates them incrementally. Replicas are
 * scheduled in sequence with the same key, and usually one node changes between them, so only
 * changed nodes are recounted. Not thread-safe; handles one scheduling attempt at a time.
 *
 * @param <Q> the key: all inputs of the sums apart from the nodes
 * @param <S> the mutable sums
 */
public final class NodeAggregateCache<Q, S> {
  private static final int MAX_ENTRIES = 16;

  /** Adds or subtracts one node's contribution. */
  interface Accumulator<S> {
    /**
     * @param sign 1 or -1
     */
    void add(S sums, NodeInfo node, int sign);
  }

  /** Updates the sums for a node that changed. */
  public interface Updater<S> {
    void replace(S sums, int index, NodeInfo before);
  }

  /** The last sums, with the nodes they were computed from, which may be garbage collected. */
  private record CachedSums<S>(S sums, SoftReference<NodeList> nodes) {}

  private final Map<Q, CachedSums<S>> entries =
      new LinkedHashMap<>(MAX_ENTRIES, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<Q, CachedSums<S>> eldest) {
          return size() > MAX_ENTRIES;
        }
      };

  void clear() {
    entries.clear();
  }

  /** Returns the sums over a snapshot's nodes, valid only for the current scheduling attempt. */
  S of(Q key, ClusterSnapshot snapshot, Supplier<S> empty, Accumulator<S> accumulator) {
    NodeList nodes = snapshot.nodes();
    return refresh(
        key,
        snapshot,
        () -> count(nodes, empty, accumulator),
        (sums, index, before) -> {
          accumulator.add(sums, before, -1);
          accumulator.add(sums, nodes.get(index), 1);
        });
  }

  /** Updates and returns the key's last value, or creates one if the number of nodes changed. */
  public S refresh(Q key, ClusterSnapshot snapshot, Supplier<S> create, Updater<S> updater) {
    if (snapshot.hypothetical()) {
      return create.get();
    }
    NodeList nodes = snapshot.nodes();
    // Remove the entry first, so that an exception cannot leave partly updated sums in the cache.
    CachedSums<S> last = entries.remove(key);
    NodeList before = last == null ? null : last.nodes().get();
    S sums;
    if (last == null || before == null || before.size() != nodes.size()) {
      sums = create.get();
    } else {
      sums = last.sums();
      nodes.forEachDifference(before, index -> updater.replace(sums, index, before.get(index)));
    }
    entries.put(key, new CachedSums<>(sums, new SoftReference<>(nodes)));
    return sums;
  }

  private static <S> S count(List<NodeInfo> nodes, Supplier<S> empty, Accumulator<S> accumulator) {
    S sums = empty.get();
    nodes.forEach(node -> accumulator.add(sums, node, 1));
    return sums;
  }

  /** A count for each topology domain, which is one value of a topology label, such as one zone. */
  static final class TopologyCounts {
    private final Map<String, Map<String, Long>> amounts = new LinkedHashMap<>();

    /** Adds to the node's domain, if the node has the label. Zero counts are not stored. */
    void add(String label, NodeInfo node, long amount) {
      String value = node.labels().get(label);
      if (value == null || amount == 0) {
        return;
      }
      Map<String, Long> values = amounts.computeIfAbsent(label, _ -> new LinkedHashMap<>());
      if (values.merge(value, amount, Long::sum) == 0) {
        values.remove(value);
      }
    }

    boolean isEmpty() {
      return amounts.values().stream().allMatch(Map::isEmpty);
    }

    /** Returns the counts by label value. */
    Map<String, Long> of(String label) {
      return amounts.getOrDefault(label, Map.of());
    }

    /** Returns the count of one domain. */
    long at(String label, @Nullable String value) {
      return value == null ? 0 : of(label).getOrDefault(value, 0L);
    }

    /** Returns the sum over all domains of the node. */
    long at(NodeInfo node) {
      long sum = 0;
      for (Map.Entry<String, Map<String, Long>> one : amounts.entrySet()) {
        sum += at(one.getKey(), node.labels().get(one.getKey()));
      }
      return sum;
    }

    /** Returns whether any domain of the node has a non-zero count. */
    boolean hasAnyFor(NodeInfo node) {
      for (String label : amounts.keySet()) {
        if (at(label, node.labels().get(label)) != 0) {
          return true;
        }
      }
      return false;
    }
  }
}
