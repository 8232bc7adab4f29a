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
import kontiki.orchestrator.scheduler.model.NodeInfo;
import kontiki.orchestrator.scheduler.model.PodInfo;
import kontiki.orchestrator.scheduler.model.Snapshot;

/**
 * Caches the nodes and their pods from the informers, plus assumed pods, whose binding has not been
 * observed yet. Thread-safe. A snapshot recomputes only the nodes that changed since the last one.
 */
final class SchedulerCache {
  private static final class Slot {
    private final Map<String, PodInfo> pods = new LinkedHashMap<>();
    private NodeInfo info;
    private int index;

    Slot(Node node) {
      this.info = NodeInfo.of(node, List.of());
    }
  }

  /** The node to which a pod is bound or assumed. */
  private record Place(String node, PodInfo pod) {}

  private final Map<String, Slot> slots = new LinkedHashMap<>();
  private final Map<String, Place> placed = new LinkedHashMap<>();
  private final Map<String, Map<String, PodInfo>> homeless = new LinkedHashMap<>();
  private final Set<String> assumed = new LinkedHashSet<>();
  private final Map<String, Snapshot.Promise> promises = new LinkedHashMap<>();

  // The nodes of the last snapshot, by entry index, and the changes since then.
  private final List<NodeInfo> infos = new ArrayList<>();
  private final Set<Slot> touched = new LinkedHashSet<>();
  private boolean otherNodes;
  private List<NodeInfo> snapshot = List.of();

  synchronized void putNode(Node node) {
    String name = node.getMetadata().getName();
    Slot slot = slots.get(name);
    if (slot == null) {
      slot = new Slot(node);
      slots.put(name, slot);
      Map<String, PodInfo> waiting = homeless.remove(name);
      if (waiting != null) {
        slot.pods.putAll(waiting);
      }
      otherNodes = true;
    } else {
      slot.info = NodeInfo.of(node, List.of());
    }
    touched.add(slot);
  }

  synchronized void removeNode(String name) {
    Slot slot = slots.remove(name);
    if (slot == null) {
      return;
    }
    if (!slot.pods.isEmpty()) {
      homeless.put(name, new LinkedHashMap<>(slot.pods));
    }
    touched.remove(slot);
    otherNodes = true;
  }

  /**
   * Adds or updates a bound pod, replacing the assumed pod if there is one.
   *
   * @return whether the pod's requests have decreased
   */
  synchronized boolean putPod(Pod pod) {
    PodInfo info = PodInfo.of(pod);
    Place before = placed.get(info.key());
    assumed.remove(info.key());
    place(info, Pods.nodeName(pod));
    return before != null && info.requests().lacksSomeOf(before.pod().requests());
  }

  synchronized void removePod(String key) {
    assumed.remove(key);
    take(key);
  }

  /** Counts the pod on the node before its binding is confirmed. */
  synchronized void assume(PodInfo pod, String node) {
    assumed.add(pod.key());
    place(pod, node);
  }

  /**
   * Removes an assumed pod after a failed binding. Does nothing if the pod was observed as bound.
   */
  synchronized void forget(PodInfo pod) {
    if (assumed.contains(pod.key())) {
      removePod(pod.key());
    }
  }

  /** Returns whether the pod is assumed and has not been observed as bound yet. */
  synchronized boolean isAssumed(String key) {
    return assumed.contains(key);
  }

  synchronized boolean isPlaced(String key) {
    return placed.containsKey(key);
  }

  /** Nominates a node for the pod, so that lower-priority pods cannot take the resources. */
  synchronized void promise(PodInfo pod, String node) {
    promises.put(pod.key(), new Snapshot.Promise(pod, node));
  }

  /** Returns whether the pod had a nomination. */
  synchronized boolean breakPromise(String key) {
    return promises.remove(key) != null;
  }

  synchronized List<Snapshot.Promise> promises() {
    return List.copyOf(promises.values());
  }

  private void place(PodInfo pod, String node) {
    String key = pod.key();
    promises.remove(key);
    take(key);
    placed.put(key, new Place(node, pod));
    Slot slot = slots.get(node);
    if (slot == null) {
      homeless.computeIfAbsent(node, name -> new LinkedHashMap<>()).put(key, pod);
    } else {
      slot.pods.put(key, pod);
      touched.add(slot);
    }
  }

  /** Removes a pod from its node, if it has one. */
  private void take(String key) {
    Place old = placed.remove(key);
    if (old == null) {
      return;
    }
    Slot slot = slots.get(old.node());
    if (slot != null) {
      slot.pods.remove(key);
      touched.add(slot);
      return;
    }
    Map<String, PodInfo> left = homeless.get(old.node());
    if (left != null) {
      left.remove(key);
      if (left.isEmpty()) {
        homeless.remove(old.node());
      }
    }
  }

  /** Returns the current nodes in the order in which they were added. */
  synchronized List<NodeInfo> nodes() {
    if (touched.isEmpty() && !otherNodes) {
      return snapshot;
    }
    for (Slot slot : touched) {
      slot.info = slot.info.with(slot.pods.values());
      if (!otherNodes) {
        infos.set(slot.index, slot.info);
      }
    }
    touched.clear();
    if (otherNodes) {
      infos.clear();
      for (Slot slot : slots.values()) {
        slot.index = infos.size();
        infos.add(slot.info);
      }
      otherNodes = false;
    }
    snapshot = List.copyOf(infos);
    return snapshot;
  }
}
