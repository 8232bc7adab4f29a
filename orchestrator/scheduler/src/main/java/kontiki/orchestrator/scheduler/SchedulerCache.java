package kontiki.orchestrator.scheduler;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.scheduler.model.ClusterSnapshot;
import kontiki.orchestrator.scheduler.model.NodeInfo;
import kontiki.orchestrator.scheduler.model.NodeList;
import kontiki.orchestrator.scheduler.model.PodInfo;

/**
 * Caches the nodes and their pods from the informers, plus assumed pods, whose binding has not been
 * observed yet. Thread-safe. A snapshot recomputes only the nodes that changed since the last one.
 */
final class SchedulerCache {
  private static final class NodeEntry {
    private final Map<String, PodInfo> pods = new LinkedHashMap<>();
    private NodeInfo info;
    private int index;

    NodeEntry(Node node) {
      this.info = NodeInfo.of(node, List.of());
    }
  }

  /** The node to which a pod is bound or assumed. */
  private record Assignment(String node, PodInfo pod) {}

  private final Map<String, NodeEntry> nodeEntries = new LinkedHashMap<>();
  private final Map<String, Assignment> assignments = new LinkedHashMap<>();
  private final Map<String, Map<String, PodInfo>> podsOnUnknownNodes = new LinkedHashMap<>();
  private final Set<String> assumed = new LinkedHashSet<>();
  private final Map<String, ClusterSnapshot.Nomination> nominations = new LinkedHashMap<>();

  // The nodes of the last snapshot, by entry index, and the changes since then.
  private NodeList snapshot = NodeList.copyOf(List.of());
  private final Set<NodeEntry> dirty = new LinkedHashSet<>();
  private boolean nodeSetChanged;

  synchronized void putNode(Node node) {
    String name = node.getMetadata().getName();
    NodeEntry entry = nodeEntries.get(name);
    if (entry == null) {
      entry = new NodeEntry(node);
      nodeEntries.put(name, entry);
      Map<String, PodInfo> waiting = podsOnUnknownNodes.remove(name);
      if (waiting != null) {
        entry.pods.putAll(waiting);
      }
      nodeSetChanged = true;
    } else {
      entry.info = NodeInfo.of(node, List.of());
    }
    dirty.add(entry);
  }

  synchronized void removeNode(String name) {
    NodeEntry entry = nodeEntries.remove(name);
    if (entry == null) {
      return;
    }
    if (!entry.pods.isEmpty()) {
      podsOnUnknownNodes.put(name, new LinkedHashMap<>(entry.pods));
    }
    dirty.remove(entry);
    nodeSetChanged = true;
  }

  /** Adds or updates a bound pod, replacing any assumed one. Returns true if its requests fell. */
  synchronized boolean putPod(Pod pod) {
    PodInfo info = PodInfo.of(pod);
    Assignment before = assignments.get(info.key());
    assumed.remove(info.key());
    assign(info, Pods.nodeName(pod));
    return before != null && info.requests().hasLessOfAny(before.pod().requests());
  }

  synchronized void removePod(String key) {
    assumed.remove(key);
    unassign(key);
  }

  /** Counts the pod on the node before its binding is confirmed. */
  synchronized void assume(PodInfo pod, String node) {
    assumed.add(pod.key());
    assign(pod, node);
  }

  /** Removes an assumed pod after a failed binding, unless it was observed as bound. */
  synchronized void forget(PodInfo pod) {
    if (assumed.contains(pod.key())) {
      removePod(pod.key());
    }
  }

  /** Returns whether the pod is assumed and has not been observed as bound yet. */
  synchronized boolean isAssumed(String key) {
    return assumed.contains(key);
  }

  synchronized boolean isAssigned(String key) {
    return assignments.containsKey(key);
  }

  /** Nominates a node for the pod, so that lower-priority pods cannot take the resources. */
  synchronized void nominate(PodInfo pod, String node) {
    nominations.put(pod.key(), new ClusterSnapshot.Nomination(pod, node));
  }

  /** Nominates a node on which the pod fits, while its volumes or devices are prepared. */
  synchronized void reserve(PodInfo pod, String node) {
    nominations.put(pod.key(), new ClusterSnapshot.Nomination(pod, node, true));
  }

  /** Returns whether the pod had a nomination. */
  synchronized boolean clearNomination(String key) {
    return nominations.remove(key) != null;
  }

  synchronized List<ClusterSnapshot.Nomination> nominations() {
    return List.copyOf(nominations.values());
  }

  private void assign(PodInfo pod, String node) {
    String key = pod.key();
    nominations.remove(key);
    unassign(key);
    assignments.put(key, new Assignment(node, pod));
    NodeEntry entry = nodeEntries.get(node);
    if (entry == null) {
      podsOnUnknownNodes.computeIfAbsent(node, name -> new LinkedHashMap<>()).put(key, pod);
    } else {
      entry.pods.put(key, pod);
      dirty.add(entry);
    }
  }

  /** Removes a pod from its node, if it has one. */
  private void unassign(String key) {
    Assignment old = assignments.remove(key);
    if (old == null) {
      return;
    }
    NodeEntry entry = nodeEntries.get(old.node());
    if (entry != null) {
      entry.pods.remove(key);
      dirty.add(entry);
      return;
    }
    Map<String, PodInfo> remaining = podsOnUnknownNodes.get(old.node());
    if (remaining != null) {
      remaining.remove(key);
      if (remaining.isEmpty()) {
        podsOnUnknownNodes.remove(old.node());
      }
    }
  }

  /** Returns the current nodes in the order in which they were added. */
  synchronized NodeList nodes() {
    for (NodeEntry entry : dirty) {
      entry.info = entry.info.with(entry.pods.values());
      if (!nodeSetChanged) {
        snapshot = snapshot.with(entry.index, entry.info);
      }
    }
    dirty.clear();
    if (nodeSetChanged) {
      List<NodeInfo> infos = new ArrayList<>();
      for (NodeEntry entry : nodeEntries.values()) {
        entry.index = infos.size();
        infos.add(entry.info);
      }
      snapshot = NodeList.copyOf(infos);
      nodeSetChanged = false;
    }
    return snapshot;
  }
}
