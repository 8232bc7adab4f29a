package kontiki.orchestrator.scheduler;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodSchedulingGate;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.Stream;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.InformerSet;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.scheduler.model.NodeInfo;
import kontiki.orchestrator.scheduler.model.PodInfo;
import kontiki.orchestrator.scheduler.model.Snapshot;
import kontiki.orchestrator.scheduler.profile.Profile;
import kontiki.orchestrator.scheduler.profile.SchedulerFile;

/**
 * Tells why a pod is where it is, or waits: looks at the cluster as the scheduler does, and decides
 * again without doing anything.
 */
public final class Explainer {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private Explainer() {}

  /**
   * By the default weights and settings.
   *
   * @throws IOException when the cluster cannot be looked at in time
   */
  public static Explanation explain(ApiClient client, String namespace, String name)
      throws IOException, InterruptedException {
    return explain(client, namespace, name, SchedulerFile.none(Profile.DEFAULT_NAME));
  }

  /**
   * By the profile that the pod names.
   *
   * @throws IOException when the cluster cannot be looked at in time
   */
  public static Explanation explain(
      ApiClient client, String namespace, String name, SchedulerFile settings)
      throws IOException, InterruptedException {
    Pod pod = client.resource(Pod.class).inNamespace(namespace).get(name);
    InstantSource clock = InstantSource.system();
    try (InformerSet informers = new InformerSet(client, clock, new Random())) {
      ClusterView view = new ClusterView(informers, clock, settings);
      informers.start();
      if (!informers.awaitSync(PATIENCE)) {
        throw new IOException("the API server has not told everything yet: " + informers.waiting());
      }
      // As it was decided: without the pod itself.
      view.cache().removePod(Store.key(pod));
      return explain(pod, view.snapshot(), settings.profiles());
    }
  }

  static Explanation explain(Pod pod, Snapshot snapshot, List<Profile> profiles) {
    String scheduler = Scheduler.nameFor(pod);
    Optional<Profile> named =
        profiles.stream().filter(one -> one.name().equals(scheduler)).findFirst();
    String doubt =
        named.isPresent()
            ? ""
            : "; the rules of "
                + scheduler
                + " are not known here, so the default ones are shown: give its file with"
                + " --scheduler-config";
    // With the name that its binding gave it, every other node would refuse it for that alone.
    PodInfo info = PodInfo.of(new PodBuilder(pod).editSpec().withNodeName(null).endSpec().build());
    Placement placement = named.map(Placement::new).orElseGet(Placement::new);
    List<Explanation.Group> refusing = placement.refusals(info, snapshot);
    return new Explanation(
        info.key(),
        state(pod) + doubt,
        refusing,
        placement.places(info, snapshot),
        help(info, snapshot, refusing));
  }

  private static String state(Pod pod) {
    List<String> gates =
        pod.getSpec().getSchedulingGates().stream().map(PodSchedulingGate::getName).toList();
    if (Pods.isFinished(pod)) {
      return "has ended: " + Pods.phase(pod);
    }
    if (!Pods.nodeName(pod).isEmpty()) {
      return "is on " + Pods.nodeName(pod) + waiting(pod);
    }
    if (!gates.isEmpty()) {
      return "is held back by its scheduling gates " + gates + ": whoever set them removes them";
    }
    String scheduler = Scheduler.nameFor(pod);
    return Pods.condition(pod, "PodScheduled").isPresent()
        ? "waits for a node"
        : "was not looked at yet: its scheduler is " + scheduler;
  }

  /** The first container that does not run yet, and why; empty for none. */
  private static String waiting(Pod pod) {
    return Stream.ofNullable(pod.getStatus())
        .flatMap(status ->
            Stream.concat(
                status.getInitContainerStatuses().stream(), status.getContainerStatuses().stream()))
        .filter(one -> one.getState() != null && one.getState().getWaiting() != null)
        .map(one ->
            "; its container "
                + one.getName()
                + " waits: "
                + one.getState().getWaiting().getReason())
        .findFirst()
        .orElse("");
  }

  /** For each plug-in that refuses a node, what would change its mind. */
  private static List<String> help(
      PodInfo pod, Snapshot snapshot, List<Explanation.Group> refusing) {
    TreeSet<String> plugins = new TreeSet<>();
    refusing.forEach(group -> group.reasons().forEach(reason -> plugins.add(reason.plugin())));
    List<String> out = new ArrayList<>();
    for (String plugin : plugins) {
      out.add(plugin + ": " + help(plugin, pod, snapshot, refusing));
    }
    return out;
  }

  private static String help(
      String plugin, PodInfo pod, Snapshot snapshot, List<Explanation.Group> refusing) {
    return switch (plugin) {
      case "NodeResourcesFit" -> room(pod, snapshot, refusing);
      case "DynamicResources" ->
          "leave spec.resourceClaims out, and ask for the device under resources.limits where nodes"
              + " offer it";
      case "TaintToleration" ->
          "give the pod a toleration, or remove the taint: kubectl taint nodes NODE KEY-";
      case "NodeUnschedulable" -> "let the node take pods again: kubectl uncordon NODE";
      case "NodeAffinity" ->
          "label a node as the pod's nodeSelector and node affinity ask, or ask for less";
      case "NodePorts" -> "leave hostPort out and use a Service, or choose another port";
      case "NodeVolumeLimits" ->
          "add nodes: the storage driver gives no more volumes to this one (kubectl get csinode"
              + " -o yaml)";
      case "VolumeBinding" ->
          "look at the claims: kubectl describe pvc; a claim needs a volume of its class, size and"
              + " access mode that this node reaches, or a provisioner";
      case "VolumeRestrictions" ->
          "end the pod that has the claim, or make a claim that several may have: ReadWriteOnce";
      case "VolumeZone" -> "add nodes in the zone of the pod's volumes";
      case "PodTopologySpread" ->
          "allow a larger maxSkew, or add nodes where there are few such pods";
      case "InterPodAffinity" ->
          "look at the (anti-)affinity of this pod and of those on the nodes; prefer instead of"
              + " require";
      default -> "see its reasons";
    };
  }

  /** Figures for each thing that some node has too little of. */
  private static String room(PodInfo pod, Snapshot snapshot, List<Explanation.Group> refusing) {
    List<Explanation.Reason> reasons =
        refusing.stream().flatMap(group -> group.reasons().stream()).toList();
    List<String> resources = new ArrayList<>(List.of("cpu", "memory", "ephemeral-storage"));
    resources.addAll(new TreeSet<>(pod.requests().extended().keySet()));
    List<String> lacks = new ArrayList<>();
    for (String resource : resources) {
      if (reasons.contains(
          new Explanation.Reason("NodeResourcesFit", "Insufficient " + resource))) {
        lacks.add(lack(resource, pod, snapshot));
      }
    }
    List<Long> limits =
        snapshot.nodes().stream()
            .filter(node -> node.pods().size() >= node.maxPods())
            .map(NodeInfo::maxPods)
            .toList();
    String less = lacks.isEmpty() ? "" : "ask for less, ";
    if (!limits.isEmpty()) {
      lacks.add(
          "%d node(s) have as many pods as they take, up to %d"
              .formatted(limits.size(), Collections.max(limits)));
    }
    return String.join("; ", lacks) + ": " + less + "end other pods, or add a node";
  }

  private static String lack(String resource, PodInfo pod, Snapshot snapshot) {
    long free = 0;
    for (NodeInfo node : snapshot.nodes()) {
      free =
          Math.max(free, node.allocatable().amount(resource) - node.requested().amount(resource));
    }
    return "it asks for %s of %s, and no node has more free than %s"
        .formatted(
            amount(resource, pod.requests().amount(resource)), resource, amount(resource, free));
  }

  private static String amount(String resource, long amount) {
    if (resource.equals("cpu")) {
      return amount + "m";
    }
    // Devices have a domain; all else is bytes.
    return resource.contains("/") ? Long.toString(amount) : (amount >> 20) + " MiB";
  }
}
