package kontiki.orchestrator.scheduler;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodSchedulingGate;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.InformerSet;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.objects.volume.Claims;
import kontiki.orchestrator.scheduler.dra.DeviceInformers;
import kontiki.orchestrator.scheduler.dra.PodClaims;
import kontiki.orchestrator.scheduler.model.ClusterSnapshot;
import kontiki.orchestrator.scheduler.model.NodeInfo;
import kontiki.orchestrator.scheduler.model.PodInfo;
import kontiki.orchestrator.scheduler.profile.SchedulerConfiguration;
import kontiki.orchestrator.scheduler.profile.SchedulerProfile;

/**
 * Explains why a pod is on its node or still pending, by repeating the scheduling decision against
 * the current cluster state without changing anything.
 */
public final class SchedulingExplainer {
  private static final Duration SYNC_TIMEOUT = Duration.ofSeconds(60);
  private static final Duration DEVICE_SEARCH_TIMEOUT = Duration.ofSeconds(10);

  private SchedulingExplainer() {}

  /**
   * Explains a pod using the profile that matches its schedulerName.
   *
   * @throws IOException if the informer caches do not sync in time
   */
  public static SchedulingExplanation explain(
      ApiClient client, String namespace, String name, SchedulerConfiguration settings)
      throws IOException, InterruptedException {
    Pod pod = client.resource(Pod.class).inNamespace(namespace).get(name);
    InstantSource clock = InstantSource.system();
    try (InformerSet informers = new InformerSet(client, clock, new Random())) {
      SchedulerInformers view = new SchedulerInformers(informers, clock, settings);
      informers.start();
      if (!informers.awaitSync(SYNC_TIMEOUT)) {
        throw new IOException("timed out waiting for caches to sync: " + informers.waiting());
      }
      // Exclude the pod itself, as in the original decision.
      view.cache().removePod(Store.key(pod));
      PodInfo info = unbound(pod);
      ClusterSnapshot snapshot = view.snapshot();
      if (info.mayNeedDevices()) {
        DeviceInformers devices = new DeviceInformers(informers, new DeviceInformers.Listener() {});
        devices.watchClaims();
        for (Informer<?> informer : informers.all()) {
          if (informer.listCounts().errors() == 0) {
            informer.awaitSync(SYNC_TIMEOUT);
          }
        }
        info = devices.resolveClasses(info);
        if (devices.hasSynced()) {
          Instant deadline = clock.instant().plus(DEVICE_SEARCH_TIMEOUT);
          snapshot =
              snapshot.withDevices(
                  new PodClaims(
                      info,
                      devices,
                      profileOf(pod, settings.profiles())
                          .map(SchedulerProfile::settings)
                          .orElse(SchedulerProfile.PluginArgs.DEFAULT)
                          .devices(),
                      clock,
                      () -> clock.instant().isAfter(deadline)));
        }
      }
      return explain(pod, info, snapshot, settings.profiles());
    }
  }

  static SchedulingExplanation explain(
      Pod pod, ClusterSnapshot snapshot, List<SchedulerProfile> profiles) {
    return explain(pod, unbound(pod), snapshot, profiles);
  }

  private static SchedulingExplanation explain(
      Pod pod, PodInfo info, ClusterSnapshot snapshot, List<SchedulerProfile> profiles) {
    String scheduler = Scheduler.schedulerNameOf(pod);
    Optional<SchedulerProfile> profile = profileOf(pod, profiles);
    String profileWarning =
        profile.isPresent()
            ? ""
            : "; the profile of "
                + scheduler
                + " is unknown, so the default profile is used: pass its configuration with"
                + " --scheduler-config";

    SchedulingAlgorithm placement =
        profile.map(SchedulingAlgorithm::new).orElseGet(SchedulingAlgorithm::new);
    List<SchedulingExplanation.RejectedNodes> rejected = placement.rejections(info, snapshot);
    return new SchedulingExplanation(
        info.key(),
        describeState(pod) + profileWarning,
        rejected,
        placement.scoreFeasibleNodes(info, snapshot),
        suggest(info, snapshot, rejected));
  }

  /**
   * Clears the nodeName set by the binding, or the NodeName plugin would reject all other nodes.
   */
  private static PodInfo unbound(Pod pod) {
    return PodInfo.of(new PodBuilder(pod).editSpec().withNodeName(null).endSpec().build());
  }

  private static Optional<SchedulerProfile> profileOf(Pod pod, List<SchedulerProfile> profiles) {
    return profiles.stream()
        .filter(one -> one.name().equals(Scheduler.schedulerNameOf(pod)))
        .findFirst();
  }

  private static String describeState(Pod pod) {
    List<String> gates =
        pod.getSpec().getSchedulingGates().stream().map(PodSchedulingGate::getName).toList();
    if (Pods.isFinished(pod)) {
      return "has finished: " + Pods.phase(pod);
    }
    if (!Pods.nodeName(pod).isEmpty()) {
      return "is on " + Pods.nodeName(pod) + describeWaitingContainer(pod);
    }
    if (!gates.isEmpty()) {
      return "is blocked by the scheduling gates "
          + gates
          + ": the client that added them must remove them";
    }
    if (!SchedulerInformers.nominatedNode(pod).isEmpty()) {
      return "is nominated to "
          + SchedulerInformers.nominatedNode(pod)
          + ", and waits for preemption, volumes or devices";
    }
    String scheduler = Scheduler.schedulerNameOf(pod);
    return Pods.condition(pod, "PodScheduled").isPresent()
        ? "is waiting for a node"
        : "has not been processed yet: its scheduler is " + scheduler;
  }

  /** Describes the first waiting container and its reason, or returns an empty string. */
  private static String describeWaitingContainer(Pod pod) {
    return Stream.ofNullable(pod.getStatus())
        .flatMap(status ->
            Stream.concat(
                status.getInitContainerStatuses().stream(), status.getContainerStatuses().stream()))
        .filter(one -> one.getState() != null && one.getState().getWaiting() != null)
        .map(one ->
            "; container "
                + one.getName()
                + " is waiting: "
                + one.getState().getWaiting().getReason())
        .findFirst()
        .orElse("");
  }

  /** Returns a suggested fix for each plugin that rejects a node. */
  private static List<String> suggest(
      PodInfo pod, ClusterSnapshot snapshot, List<SchedulingExplanation.RejectedNodes> rejected) {
    TreeSet<String> plugins = new TreeSet<>();
    rejected.forEach(group -> group.reasons().forEach(reason -> plugins.add(reason.plugin())));
    List<String> out = new ArrayList<>();
    for (String plugin : plugins) {
      out.add(plugin + ": " + suggest(plugin, pod, snapshot, rejected));
    }
    return out;
  }

  private static String suggest(
      String plugin,
      PodInfo pod,
      ClusterSnapshot snapshot,
      List<SchedulingExplanation.RejectedNodes> rejected) {
    return switch (plugin) {
      case "NodeResourcesFit" -> suggestForResources(pod, snapshot, rejected);
      case "DynamicResources" ->
          "compare the claims with the devices that drivers publish: kontiki ctl get"
              + " resourceclaims,resourceclaimtemplates,deviceclasses,resourceslices,devicetaintrules";
      case "TaintToleration" ->
          "add a toleration to the pod, or remove the taint: kontiki ctl taint nodes NODE KEY-";
      case "NodeUnschedulable" -> "make the node schedulable again: kontiki ctl uncordon NODE";
      case "NodeAffinity" ->
          "label a node to match the pod's nodeSelector"
              + describeSelector(pod.pod().getSpec().getNodeSelector())
              + " and node affinity, or relax them";
      case "NodeDeclaredFeatures" ->
          "upgrade a node's kubelet, or remove the pod's RestartAllContainers rules";
      case "NodePorts" -> "remove hostPort and use a Service, or choose another port";
      case "NodeVolumeLimits" ->
          "add nodes: the CSI driver is missing or at its volume limit (kontiki ctl get csinode -o"
              + " yaml)";
      case "VolumeBinding" ->
          describeMissingClasses(pod, snapshot.storage())
              + "check the PVCs: kontiki ctl describe pvc; each needs a provisioner, or a PV of its"
              + " class, size and access mode that this node can access. 'kontiki ctl disks' shows"
              + " the free space, and 'kontiki ctl move' moves a volume of the default class";
      case "VolumeRestrictions" ->
          "delete the pod that uses the PVC, or create a PVC that pods can share: ReadWriteOnce";
      case "VolumeZone" -> "add nodes in the zone of the pod's volumes";
      case "PodTopologySpread" ->
          "increase maxSkew, or add nodes in the topology domains with few matching pods";
      case "InterPodAffinity" ->
          "check the (anti-)affinity of this pod and of the pods on the nodes; use preferred"
              + " instead of required terms";
      default -> "see the reasons it reported";
    };
  }

  private static String describeSelector(Map<String, String> labels) {
    return labels.isEmpty()
        ? ""
        : new TreeMap<>(labels)
            .entrySet().stream().map(Object::toString).collect(Collectors.joining(",", " (", ")"));
  }

  /** Names each unbound PVC whose StorageClass does not exist. */
  private static String describeMissingClasses(PodInfo pod, ClusterSnapshot.StorageLister storage) {
    return Claims.of(pod.pod()).stream()
        .flatMap(name -> storage.claim(pod.namespace(), name).stream())
        .filter(claim -> !Claims.isBound(claim) && !Claims.storageClass(claim).isEmpty())
        .filter(claim -> storage.storageClass(Claims.storageClass(claim)).isEmpty())
        .map(claim ->
            "the PVC %s has the StorageClass %s, which does not exist; "
                .formatted(claim.getMetadata().getName(), Claims.storageClass(claim)))
        .collect(Collectors.joining());
  }

  /** Describes each insufficient resource, with the requested and the available amount. */
  private static String suggestForResources(
      PodInfo pod, ClusterSnapshot snapshot, List<SchedulingExplanation.RejectedNodes> rejected) {
    List<SchedulingExplanation.Reason> reasons =
        rejected.stream().flatMap(group -> group.reasons().stream()).toList();
    List<String> resources = new ArrayList<>(List.of("cpu", "memory", "ephemeral-storage"));
    resources.addAll(new TreeSet<>(pod.requests().extended().keySet()));
    List<String> shortages = new ArrayList<>();
    for (String resource : resources) {
      if (reasons.contains(
          new SchedulingExplanation.Reason("NodeResourcesFit", "Insufficient " + resource))) {
        shortages.add(describeShortage(resource, pod, snapshot));
      }
    }
    List<Long> limits =
        snapshot.nodes().stream()
            .filter(node -> node.pods().size() >= node.maxPods())
            .map(NodeInfo::maxPods)
            .toList();
    String reduceRequests = shortages.isEmpty() ? "" : "reduce the requests, ";
    if (!limits.isEmpty()) {
      shortages.add(
          "%d node(s) have reached their pod limit (at most %d)"
              .formatted(limits.size(), Collections.max(limits)));
    }
    return String.join("; ", shortages)
        + ": "
        + reduceRequests
        + "delete other pods, or add a node";
  }

  private static String describeShortage(String resource, PodInfo pod, ClusterSnapshot snapshot) {
    long free = 0;
    for (NodeInfo node : snapshot.nodes()) {
      free =
          Math.max(free, node.allocatable().amount(resource) - node.requested().amount(resource));
    }
    return "the pod requests %s of %s, but no node has more than %s free"
        .formatted(
            amount(resource, pod.requests().amount(resource)), resource, amount(resource, free));
  }

  private static String amount(String resource, long amount) {
    if (resource.equals("cpu")) {
      return amount % 1000 == 0 ? Long.toString(amount / 1000) : amount + "m";
    }
    // Device names have a domain prefix; all other resources are measured in bytes.
    return resource.contains("/") ? Long.toString(amount) : (amount >> 20) + " MiB";
  }
}
