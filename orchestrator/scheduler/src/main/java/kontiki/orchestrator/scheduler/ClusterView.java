package kontiki.orchestrator.scheduler;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.storage.CSIDriver;
import io.fabric8.kubernetes.api.model.storage.CSINode;
import io.fabric8.kubernetes.api.model.storage.CSIStorageCapacity;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.InformerSet;
import kontiki.orchestrator.client.LabelSelectors;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.scheduler.model.Budget;
import kontiki.orchestrator.scheduler.model.NodeInfo;
import kontiki.orchestrator.scheduler.model.PodInfo;
import kontiki.orchestrator.scheduler.model.Snapshot;
import kontiki.orchestrator.scheduler.plugin.ClusterChange;
import kontiki.orchestrator.scheduler.profile.Profile;
import kontiki.orchestrator.scheduler.profile.SchedulerFile;

/**
 * Feeds informer events into the scheduler cache and the scheduling queue, and requeues pending
 * pods when the cluster changes. Handlers run on informer threads.
 */
final class ClusterView {
  private final InformerSet informers;
  private final SchedulerCache cache = new SchedulerCache();
  private final SchedulingQueue queue;
  private final Set<String> schedulerNames;
  private final Store<Namespace> namespaces;
  private final Replicas replicas;
  private final Store<PodDisruptionBudget> budgets;
  private final Disks disks;
  private volatile Map<String, Map<String, String>> namespaceLabels = Map.of();

  ClusterView(InformerSet informers, InstantSource clock, SchedulerFile settings) {
    this.informers = informers;
    this.queue = new SchedulingQueue(clock, settings.firstBackoff(), settings.mostBackoff());
    this.schedulerNames =
        settings.profiles().stream().map(Profile::name).collect(Collectors.toUnmodifiableSet());
    Informer<Node> nodes = informers.add(Node.class);
    nodes.handler(new NodeHandler());
    Informer<Namespace> namespaceInformer = informers.add(Namespace.class);
    this.namespaces = namespaceInformer.store();
    namespaceInformer.handler(ResourceHandler.each(n -> refreshNamespaces()));
    this.replicas =
        new Replicas(
            informers.add(Service.class).store(),
            informers.add(ReplicaSet.class).store(),
            informers.add(StatefulSet.class).store());
    this.budgets = informers.add(PodDisruptionBudget.class).store();
    this.disks =
        new Disks(
            ofStorage(PersistentVolumeClaim.class),
            ofStorage(PersistentVolume.class),
            ofStorage(StorageClass.class),
            ofStorage(CSIDriver.class),
            ofStorage(CSINode.class),
            ofStorage(CSIStorageCapacity.class));
    informers.add(Pod.class).handler(new PodHandler());
  }

  private <T extends HasMetadata> Store<T> ofStorage(Class<T> kind) {
    Informer<T> informer = informers.add(kind);
    informer.handler(ResourceHandler.each(_ -> queue.changed(ClusterChange.STORAGE)));
    return informer.store();
  }

  InformerSet informers() {
    return informers;
  }

  SchedulerCache cache() {
    return cache;
  }

  SchedulingQueue queue() {
    return queue;
  }

  /** Removes an assumed pod that was not bound, and requeues the pods that may now fit. */
  void forget(PodInfo pod) {
    cache.forget(pod);
    queue.changed(ClusterChange.POD_GONE);
  }

  Snapshot snapshot() {
    return new Snapshot(
        cache.nodes(),
        namespaceLabels,
        replicas,
        budgets.list().stream().map(Budget::of).toList(),
        cache.promises(),
        disks);
  }

  private void refreshNamespaces() {
    Map<String, Map<String, String>> out = new LinkedHashMap<>();
    for (Namespace namespace : namespaces.list()) {
      out.put(namespace.getMetadata().getName(), LabelSelectors.labels(namespace));
    }
    namespaceLabels = Map.copyOf(out);
    queue.changed(ClusterChange.NAMESPACE);
  }

  private final class NodeHandler implements ResourceHandler<Node> {
    @Override
    public void added(Node node) {
      cache.putNode(node);
      queue.changed(new Hints.NodeChange(Set.of(ClusterChange.NODE_ADDED), null, empty(node)));
    }

    @Override
    public void updated(Node old, Node node) {
      cache.putNode(node);
      Set<ClusterChange> kinds = new TreeSet<>();
      if (!Objects.equals(LabelSelectors.labels(old), LabelSelectors.labels(node))) {
        kinds.add(ClusterChange.NODE_LABELS);
      }
      if (!Objects.equals(taints(old), taints(node))) {
        kinds.add(ClusterChange.NODE_TAINTS);
      }
      if (!Objects.equals(allocatable(old), allocatable(node))) {
        kinds.add(ClusterChange.NODE_RESOURCES);
      }
      if (!kinds.isEmpty()) {
        queue.changed(new Hints.NodeChange(kinds, empty(old), empty(node)));
      }
    }

    @Override
    public void deleted(Node node) {
      cache.removeNode(node.getMetadata().getName());
      queue.changed(ClusterChange.NODE_GONE);
    }

    private static NodeInfo empty(Node node) {
      return NodeInfo.of(node, List.of());
    }

    private Object taints(Node node) {
      return node.getSpec() == null
          ? ""
          : String.valueOf(node.getSpec().getTaints()) + node.getSpec().getUnschedulable();
    }

    private Object allocatable(Node node) {
      return node.getStatus() == null || node.getStatus().getAllocatable() == null
          ? Map.of()
          : node.getStatus().getAllocatable();
    }
  }

  private final class PodHandler implements ResourceHandler<Pod> {
    @Override
    public void added(Pod pod) {
      if (takesRoom(pod)) {
        cache.putPod(pod);
        queue.delete(Store.key(pod));
        queue.changed(ClusterChange.POD_PLACED);
      } else if (isMine(pod)) {
        // The previous scheduler instance may have nominated a node for the pod.
        String promised = promised(pod);
        if (!promised.isEmpty()) {
          cache.promise(PodInfo.of(pod), promised);
        }
        queue.put(pod, false);
      }
    }

    @Override
    public void updated(Pod old, Pod pod) {
      String key = Store.key(pod);
      if (takesRoom(pod)) {
        boolean shrunk = cache.putPod(pod);
        queue.delete(key);
        if (shrunk) {
          queue.changed(ClusterChange.POD_SHRUNK);
        }
        if (Pods.isTerminating(pod) && !Pods.isTerminating(old)) {
          queue.changed(ClusterChange.POD_ENDING);
        }
        if (!takesRoom(old) || !LabelSelectors.labels(old).equals(LabelSelectors.labels(pod))) {
          queue.changed(ClusterChange.POD_PLACED);
        }
      } else if (takesRoom(old)) {
        deleted(old);
      } else if (isMine(pod)) {
        queue.put(pod, !Objects.equals(old.getSpec(), pod.getSpec()) || relabelled(old, pod));
      } else {
        queue.delete(key);
        if (cache.breakPromise(key)) {
          queue.changed(ClusterChange.POD_GONE);
        }
      }
    }

    @Override
    public void deleted(Pod pod) {
      String key = Store.key(pod);
      queue.delete(key);
      boolean hadRoom = cache.breakPromise(key) || cache.isPlaced(key);
      cache.removePod(key);
      if (hadRoom || !Pods.nodeName(pod).isEmpty()) {
        queue.changed(ClusterChange.POD_GONE);
      }
    }

    private static String promised(Pod pod) {
      String node = pod.getStatus() == null ? null : pod.getStatus().getNominatedNodeName();
      return node == null ? "" : node;
    }

    private boolean relabelled(Pod old, Pod pod) {
      return !LabelSelectors.labels(old).equals(LabelSelectors.labels(pod));
    }

    private boolean takesRoom(Pod pod) {
      return !Pods.nodeName(pod).isEmpty() && !Pods.isFinished(pod);
    }

    /**
     * Returns whether the pod is pending, assigned to this scheduler, and has no scheduling gates.
     */
    private boolean isMine(Pod pod) {
      return Pods.nodeName(pod).isEmpty()
          && Pods.isActive(pod)
          && pod.getSpec().getSchedulingGates().isEmpty()
          && schedulerNames.contains(Scheduler.nameFor(pod));
    }
  }
}
