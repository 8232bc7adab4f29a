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
import java.util.stream.Stream;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.InformerSet;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.objects.LabelSelectors;
import kontiki.orchestrator.objects.device.ResourceClaims;
import kontiki.orchestrator.objects.volume.NodeDisk;
import kontiki.orchestrator.objects.volume.VolumeMove;
import kontiki.orchestrator.scheduler.model.ClusterSnapshot;
import kontiki.orchestrator.scheduler.model.NodeInfo;
import kontiki.orchestrator.scheduler.model.PdbInfo;
import kontiki.orchestrator.scheduler.model.PodInfo;
import kontiki.orchestrator.scheduler.plugin.ClusterEvent;
import kontiki.orchestrator.scheduler.plugin.NodeDeclaredFeatures;
import kontiki.orchestrator.scheduler.profile.SchedulerConfiguration;
import kontiki.orchestrator.scheduler.profile.SchedulerProfile;

/**
 * Feeds informer events into the scheduler cache and the scheduling queue, and requeues pending
 * pods when the cluster changes. Handlers run on informer threads.
 */
final class SchedulerInformers {
  private final InformerSet informers;
  private final SchedulerCache cache = new SchedulerCache();
  private final SchedulingQueue queue;
  private final Set<String> schedulerNames;
  private final boolean hasExtenders;
  private final Store<Pod> pods;
  private final Store<Namespace> namespaces;
  private final DefaultSelectorResolver ownerSelectors;
  private final Store<PodDisruptionBudget> budgets;
  private final InformerStorageLister storage;
  private volatile Map<String, Map<String, String>> namespaceLabels = Map.of();

  SchedulerInformers(InformerSet informers, InstantSource clock, SchedulerConfiguration settings) {
    this.informers = informers;
    this.hasExtenders = !settings.extenders().isEmpty();
    this.queue = new SchedulingQueue(clock, settings.initialBackoff(), settings.maxBackoff());
    this.schedulerNames =
        settings.profiles().stream()
            .map(SchedulerProfile::name)
            .collect(Collectors.toUnmodifiableSet());
    Informer<Node> nodes = informers.add(Node.class);
    nodes.handler(new NodeHandler());
    Informer<Namespace> namespaceInformer = informers.add(Namespace.class);
    this.namespaces = namespaceInformer.store();
    namespaceInformer.handler(ResourceHandler.each(n -> refreshNamespaces()));
    this.ownerSelectors =
        new DefaultSelectorResolver(
            informers.add(Service.class).store(),
            informers.add(ReplicaSet.class).store(),
            informers.add(StatefulSet.class).store());
    this.budgets = informers.add(PodDisruptionBudget.class).store();
    this.storage =
        new InformerStorageLister(
            watchStorage(PersistentVolumeClaim.class),
            watchStorage(PersistentVolume.class),
            watchStorage(StorageClass.class),
            watchStorage(CSIDriver.class),
            watchStorage(CSINode.class),
            watchStorage(CSIStorageCapacity.class));
    Informer<Pod> podInformer =
        hasExtenders ? informers.addUntrimmed(Pod.class) : informers.add(Pod.class);
    this.pods = podInformer.store();
    podInformer.handler(new PodHandler());
  }

  private <T extends HasMetadata> Store<T> watchStorage(Class<T> kind) {
    Informer<T> informer = informers.add(kind);
    informer.handler(
        new ResourceHandler<T>() {
          @Override
          public void added(T object) {
            queue.onClusterEvent(ClusterEvent.STORAGE);
          }

          @Override
          public void updated(T old, T object) {
            if (!isProgressOfMove(old, object)) {
              queue.onClusterEvent(ClusterEvent.STORAGE);
            }
          }

          @Override
          public void deleted(T object) {
            queue.onClusterEvent(ClusterEvent.STORAGE);
          }
        });
    return informer.store();
  }

  /** Each attempt that fails lengthens the backoff of the pod that waits for the move to end. */
  private static boolean isProgressOfMove(HasMetadata old, HasMetadata object) {
    return old instanceof PersistentVolume before
        && object instanceof PersistentVolume after
        && VolumeMove.of(before).isPresent()
        && (VolumeMove.holdsPods(after) || !VolumeMove.holdsPods(before))
        && Objects.equals(before.getStatus(), after.getStatus());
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
    queue.onClusterEvent(ClusterEvent.POD_DELETED);
  }

  ClusterSnapshot snapshot() {
    return new ClusterSnapshot(
        cache.nodes(),
        namespaceLabels,
        ownerSelectors,
        budgets.list().stream().map(PdbInfo::of).toList(),
        cache.nominations(),
        storage);
  }

  private void refreshNamespaces() {
    Map<String, Map<String, String>> out = new LinkedHashMap<>();
    for (Namespace namespace : namespaces.list()) {
      out.put(namespace.getMetadata().getName(), LabelSelectors.labels(namespace));
    }
    namespaceLabels = Map.copyOf(out);
    queue.onClusterEvent(ClusterEvent.NAMESPACE);
  }

  private final class NodeHandler implements ResourceHandler<Node> {
    @Override
    public void added(Node node) {
      cache.putNode(node);
      queue.onClusterEvent(
          new QueueingHints.NodeChange(Set.of(ClusterEvent.NODE_ADDED), null, withoutPods(node)));
    }

    @Override
    public void updated(Node old, Node node) {
      cache.putNode(node);
      Set<ClusterEvent> kinds = new TreeSet<>();
      if (!Objects.equals(LabelSelectors.labels(old), LabelSelectors.labels(node))) {
        kinds.add(ClusterEvent.NODE_LABELS);
      }
      if (!Objects.equals(taints(old), taints(node))) {
        kinds.add(ClusterEvent.NODE_TAINTS);
      }
      if (!Objects.equals(allocatable(old), allocatable(node))) {
        kinds.add(ClusterEvent.NODE_RESOURCES);
      }
      if (!NodeDeclaredFeatures.declaredBy(old).equals(NodeDeclaredFeatures.declaredBy(node))) {
        kinds.add(ClusterEvent.NODE_FEATURES);
      }
      if (hasExtenders && !details(old).equals(details(node))) {
        kinds.add(ClusterEvent.NODE_DETAILS);
      }
      if (NodeDisk.freeBytes(node).orElse(0L) > NodeDisk.freeBytes(old).orElse(Long.MAX_VALUE)) {
        kinds.add(ClusterEvent.STORAGE);
      }
      if (!kinds.isEmpty()) {
        queue.onClusterEvent(
            new QueueingHints.NodeChange(kinds, withoutPods(old), withoutPods(node)));
      }
    }

    @Override
    public void deleted(Node node) {
      cache.removeNode(node.getMetadata().getName());
      queue.onClusterEvent(ClusterEvent.NODE_DELETED);
    }

    private static NodeInfo withoutPods(Node node) {
      return NodeInfo.of(node, List.of());
    }

    private static Object details(Node node) {
      return List.of(
          node.getMetadata().getAnnotations(),
          Stream.ofNullable(node.getStatus())
              .flatMap(status -> status.getConditions().stream())
              .map(each -> each.getType() + each.getStatus())
              .toList());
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

  /** Returns the number of this scheduler's pods that scheduling gates keep out of the queue. */
  long gatedPods() {
    return pods.list().stream()
        .filter(pod -> isPending(pod) && !pod.getSpec().getSchedulingGates().isEmpty())
        .count();
  }

  private boolean isPending(Pod pod) {
    return Pods.nodeName(pod).isEmpty()
        && Pods.isActive(pod)
        && schedulerNames.contains(Scheduler.schedulerNameOf(pod));
  }

  private final class PodHandler implements ResourceHandler<Pod> {
    @Override
    public void added(Pod pod) {
      if (occupiesNode(pod)) {
        cache.putPod(pod);
        queue.delete(Store.key(pod));
        queue.onClusterEvent(ClusterEvent.POD_ASSIGNED);
      } else if (isResponsibleFor(pod)) {
        // The previous scheduler instance may have nominated a node for the pod.
        String nominatedNode = nominatedNode(pod);
        if (!nominatedNode.isEmpty()) {
          cache.nominate(PodInfo.of(pod), nominatedNode);
        }
        queue.put(pod, false);
      }
    }

    @Override
    public void updated(Pod old, Pod pod) {
      String key = Store.key(pod);
      if (occupiesNode(pod)) {
        boolean shrunk = cache.putPod(pod);
        queue.delete(key);
        if (shrunk) {
          queue.onClusterEvent(ClusterEvent.POD_SCALED_DOWN);
        }
        if (Pods.isTerminating(pod) && !Pods.isTerminating(old)) {
          queue.onClusterEvent(ClusterEvent.POD_TERMINATING);
        }
        if (!occupiesNode(old) || labelsChanged(old, pod)) {
          queue.onClusterEvent(ClusterEvent.POD_ASSIGNED);
        }
      } else if (occupiesNode(old)) {
        deleted(old);
      } else if (isResponsibleFor(pod)) {
        queue.put(
            pod,
            !Objects.equals(old.getSpec(), pod.getSpec())
                || labelsChanged(old, pod)
                || !ResourceClaims.keysOf(old).equals(ResourceClaims.keysOf(pod)));
      } else {
        queue.delete(key);
        if (cache.clearNomination(key)) {
          queue.onClusterEvent(ClusterEvent.POD_DELETED);
        }
      }
    }

    @Override
    public void deleted(Pod pod) {
      String key = Store.key(pod);
      queue.delete(key);
      boolean heldResources = cache.clearNomination(key) || cache.isAssigned(key);
      cache.removePod(key);
      if (heldResources || !Pods.nodeName(pod).isEmpty()) {
        queue.onClusterEvent(ClusterEvent.POD_DELETED);
      }
    }

    private boolean labelsChanged(Pod old, Pod pod) {
      return !LabelSelectors.labels(old).equals(LabelSelectors.labels(pod));
    }

    private boolean occupiesNode(Pod pod) {
      return !Pods.nodeName(pod).isEmpty() && !Pods.isFinished(pod);
    }

    /** Returns whether the pod is pending, uses this scheduler and has no scheduling gates. */
    private boolean isResponsibleFor(Pod pod) {
      return isPending(pod) && pod.getSpec().getSchedulingGates().isEmpty();
    }
  }

  static String nominatedNode(Pod pod) {
    String node = pod.getStatus() == null ? null : pod.getStatus().getNominatedNodeName();
    return node == null ? "" : node;
  }
}
