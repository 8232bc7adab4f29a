package kontiki.chaos.checker;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import kontiki.chaos.history.HistoryCall;

/**
 * The ordering constraints between transactions. A cycle means that no serial order exists. It is
 * named after the weakest set of dependencies that forms one (Adya's phenomena, with Elle's names).
 * Not thread-safe.
 */
final class TransactionDependencyGraph {
  /** Limits the attempts to find a shorter cycle once one of that kind has been found. */
  private static final int MAX_TRIES = 1_000;

  /**
   * Limits the attempts to find a first cycle with exactly one anti-dependency. Beyond it the cycle
   * is reported as G2, which covers one or more.
   */
  private static final int MAX_TRIES_SINGLE = 5_000;

  /** Why one transaction must precede another. */
  enum Reason {
    /** The second overwrote a write of the first. */
    WRITE_WRITE,
    /** The second read a write of the first. */
    WRITE_READ,
    /** The first did not see a write of the second (an anti-dependency). */
    READ_WRITE,
    /** The first returned before the second was invoked. */
    TIME
  }

  /** A dependency; {@code detail} names the key and the element involved. */
  record Edge(int from, int to, Reason reason, String detail) {}

  /** A cycle; each edge points to the next transaction, and the last one back to the first. */
  record Cycle(String name, List<Edge> edges) {}

  private final int transactions;
  private final List<List<Edge>> after = new ArrayList<>();

  /**
   * Creates the graph with its real-time edges. Each return is followed by a time node, and these
   * nodes form a chain, so a linear number of edges encodes the whole real-time order.
   */
  TransactionDependencyGraph(List<HistoryCall> calls) {
    this.transactions = calls.size();
    for (int i = 0; i < calls.size(); i++) {
      after.add(new ArrayList<>());
    }
    long[] returns =
        calls.stream()
            .mapToLong(HistoryCall::returned)
            .filter(at -> at != HistoryCall.NEVER)
            .sorted()
            .toArray();
    for (int timeNode = 0; timeNode < returns.length; timeNode++) {
      after.add(new ArrayList<>());
      if (timeNode > 0) {
        add(transactions + timeNode - 1, transactions + timeNode, Reason.TIME, "");
      }
    }
    for (int i = 0; i < calls.size(); i++) {
      var call = calls.get(i);
      if (call.returned() != HistoryCall.NEVER) {
        add(i, transactions + Arrays.binarySearch(returns, call.returned()), Reason.TIME, "");
      }
      int before = -Arrays.binarySearch(returns, call.invoked()) - 2;
      if (before >= 0) {
        add(transactions + before, i, Reason.TIME, "");
      }
    }
  }

  void add(int from, int to, Reason reason, String detail) {
    if (from != to) {
      after.get(from).add(new Edge(from, to, reason, detail));
    }
  }

  /** Returns a smallest cycle of the first anomaly kind found, or empty if an order exists. */
  Optional<Cycle> cycle() {
    for (boolean time : new boolean[] {false, true}) {
      var reasons = EnumSet.of(Reason.WRITE_WRITE);
      if (time) {
        reasons.add(Reason.TIME);
      }
      String suffix = time ? "-realtime" : "";
      var found = smallestCycle(reasons).map(edges -> new Cycle("G0" + suffix, edges));
      reasons.add(Reason.WRITE_READ);
      found = found.or(() -> smallestCycle(reasons).map(edges -> new Cycle("G1c" + suffix, edges)));
      found =
          found.or(() ->
              singleAntiDependencyCycle(reasons)
                  .map(edges -> new Cycle("G-single" + suffix, edges)));
      if (found.isEmpty()) {
        reasons.add(Reason.READ_WRITE);
        found = smallestCycle(reasons).map(edges -> new Cycle("G2" + suffix, edges));
      }
      if (found.isPresent()) {
        return found;
      }
    }
    return Optional.empty();
  }

  private Optional<List<Edge>> smallestCycle(Set<Reason> reasons) {
    var candidates = cycleCandidates(reasons);
    List<Edge> best = List.of();
    int tries = 0;
    for (int node = candidates.nextSetBit(0);
        node >= 0 && node < transactions && (best.isEmpty() || tries < MAX_TRIES);
        node = candidates.nextSetBit(node + 1)) {
      best = shorter(best, path(node, node, reasons, candidates));
      tries++;
    }
    return best.isEmpty() ? Optional.empty() : Optional.of(best);
  }

  /** Finds a cycle with exactly one anti-dependency edge. */
  private Optional<List<Edge>> singleAntiDependencyCycle(Set<Reason> others) {
    var all = EnumSet.copyOf(others);
    all.add(Reason.READ_WRITE);
    var candidates = cycleCandidates(all);
    List<Edge> best = List.of();
    int tries = 0;
    for (int node = candidates.nextSetBit(0); node >= 0; node = candidates.nextSetBit(node + 1)) {
      for (var edge : after.get(node)) {
        boolean isCandidate = edge.reason == Reason.READ_WRITE && candidates.get(edge.to);
        if (isCandidate && tries < (best.isEmpty() ? MAX_TRIES_SINGLE : MAX_TRIES)) {
          var back = path(edge.to, node, others, candidates);
          if (!back.isEmpty()) {
            back.addFirst(edge);
            best = shorter(best, back);
          }
          tries++;
        }
      }
    }
    return best.isEmpty() ? Optional.empty() : Optional.of(best);
  }

  private static List<Edge> shorter(List<Edge> best, List<Edge> path) {
    return path.isEmpty() || !best.isEmpty() && best.size() <= path.size() ? best : path;
  }

  /** Returns the nodes that both reach a cycle and are reachable from one, if there are any. */
  private BitSet cycleCandidates(Set<Reason> reasons) {
    var before = new ArrayList<List<Integer>>();
    after.forEach(_ -> before.add(new ArrayList<>()));
    var next = new ArrayList<List<Integer>>();
    for (var edges : after) {
      var targets = new ArrayList<Integer>();
      for (var edge : edges) {
        if (reasons.contains(edge.reason)) {
          targets.add(edge.to);
          before.get(edge.to).add(edge.from);
        }
      }
      next.add(targets);
    }
    var candidates = new BitSet();
    candidates.set(0, after.size());
    removeSources(candidates, before, next);
    removeSources(candidates, next, before);
    return candidates;
  }

  /** Repeatedly removes the nodes that have no remaining incoming edge. */
  private static void removeSources(
      BitSet candidates, List<List<Integer>> before, List<List<Integer>> next) {
    int[] inDegree = new int[before.size()];
    var free = new ArrayDeque<Integer>();
    for (int node = candidates.nextSetBit(0); node >= 0; node = candidates.nextSetBit(node + 1)) {
      inDegree[node] = (int) before.get(node).stream().filter(candidates::get).count();
      if (inDegree[node] == 0) {
        free.add(node);
      }
    }
    while (!free.isEmpty()) {
      int node = free.remove();
      candidates.clear(node);
      for (int target : next.get(node)) {
        if (candidates.get(target) && --inDegree[target] == 0) {
          free.add(target);
        }
      }
    }
  }

  /**
   * Returns the path with the fewest transactions, or an empty list. Time nodes have zero cost and
   * are omitted from the result.
   */
  private List<Edge> path(int from, int to, Set<Reason> reasons, BitSet candidates) {
    var reachedBy = new HashMap<Integer, Edge>();
    var open = new ArrayDeque<Edge>();
    expand(from, reasons, candidates, open);
    while (!open.isEmpty() && !reachedBy.containsKey(to)) {
      var edge = open.removeFirst();
      if (reachedBy.putIfAbsent(edge.to, edge) == null) {
        expand(edge.to, reasons, candidates, open);
      }
    }
    return reachedBy.containsKey(to) ? withoutTimeNodes(from, to, reachedBy) : List.of();
  }

  private void expand(int node, Set<Reason> reasons, BitSet candidates, ArrayDeque<Edge> open) {
    for (var edge : after.get(node)) {
      if (reasons.contains(edge.reason) && candidates.get(edge.to)) {
        if (node < transactions) {
          open.addLast(edge);
        } else {
          open.addFirst(edge);
        }
      }
    }
  }

  private List<Edge> withoutTimeNodes(int from, int to, HashMap<Integer, Edge> reachedBy) {
    var path = new ArrayList<Edge>();
    int target = to;
    int node = to;
    do {
      var edge = Objects.requireNonNull(reachedBy.get(node));
      if (edge.from < transactions) {
        path.add(new Edge(edge.from, target, edge.reason, edge.detail));
        target = edge.from;
      }
      node = edge.from;
    } while (node != from);
    Collections.reverse(path);
    return path;
  }
}
