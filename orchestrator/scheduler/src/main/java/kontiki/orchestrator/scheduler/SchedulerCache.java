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
 * The nodes and the pods on them, kept up to date by the informers, plus pods that the scheduler
 * has placed but whose binding is not visible yet (assumed pods). Thread-safe. A snapshot costs
 * work only for the nodes that changed since the last one.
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

  /** Where a pod counts. */
  private record Place(String node, PodInfo pod) {}

  private final Map<String, Slot> slots = new LinkedHashMap<>();
  private final Map<String, Place> placed = new LinkedHashMap<>();
  private final Map<String, Map<String, PodInfo>> homeless = new LinkedHashMap<>();
  private final Set<String> assumed = new LinkedHashSet<>();
  private final Map<String, Snapshot.Promise> promises = new LinkedHashMap<>();

  // What the last snapshot showed, by the slots' indexes, and what has changed since.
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
   * A pod is bound to a node, as the API says: replaces an assumption.
   *
   * @return whether it asks for less than before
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

  /** The scheduler placed a pod: it counts on the node from now on. */
  synchronized void assume(PodInfo pod, String node) {
    assumed.add(pod.key());
    place(pod, node);
  }

  /** The binding failed: the pod no longer counts. Nothing where the API showed it bound. */
  synchronized void forget(PodInfo pod) {
    if (assumed.contains(pod.key())) {
      removePod(pod.key());
    }
  }

  /** Whether the pod was placed here and the API has not shown it bound yet. */
  synchronized boolean isAssumed(String key) {
    return assumed.contains(key);
  }

  synchronized boolean isPlaced(String key) {
    return placed.containsKey(key);
  }

  /** Others make room for a pod on a node, which nobody less important may take meanwhile. */
  synchronized void promise(PodInfo pod, String node) {
    promises.put(pod.key(), new Snapshot.Promise(pod, node));
  }

  /** Tells whether there was one. */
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

  /** Takes a pod off the node on which it counts, if it does. */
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

  /** The nodes at this moment, in the order of their appearance. */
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
