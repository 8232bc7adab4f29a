package kontiki.orchestrator.cli.volume;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.TolerationBuilder;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.base.text.Units;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Owners;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.objects.volume.MovableVolumes;
import kontiki.orchestrator.objects.volume.NodeDisk;
import kontiki.orchestrator.objects.volume.VolumeMatch;
import kontiki.orchestrator.objects.volume.VolumeMove;
import kontiki.orchestrator.scheduler.MoveTargetFinder;

/** Decides which volumes move together, and to which node. It changes nothing. */
public record MovePlanner(CtlApiConnection session) {
  /**
   * A move that has not started.
   *
   * @param volumes the one that was asked for comes first
   * @param pods those that use the volumes
   */
  public record Plan(List<PersistentVolume> volumes, List<Pod> pods, String to) {
    String from() {
      return NodeDisk.node(volumes.getFirst());
    }

    /** Returns a sentence without a subject and a period. */
    public String describe() {
      return "%s from node %s to node %s"
          .formatted(
              volumes.stream().map(MovableVolumes::describe).collect(Collectors.joining(" and ")),
              from(),
              to);
    }
  }

  /** Returns the volumes that would be lost with a node, without those that belong to a pod. */
  public List<PersistentVolume> volumesOn(String node) {
    return allVolumes().stream()
        .filter(volume -> NodeDisk.handle(volume).isPresent() && !volume.isMarkedForDeletion())
        .filter(volume ->
            NodeDisk.node(volume).equals(node)
                || VolumeMove.unfinished(volume)
                    .filter(move -> move.from().equals(node))
                    .isPresent())
        .filter(volume ->
            !VolumeMatch.phase(volume).equals("Released")
                || !"Delete".equals(volume.getSpec().getPersistentVolumeReclaimPolicy()))
        .filter(volume ->
            MovableVolumes.claimKey(volume)
                .flatMap(this::claim)
                .flatMap(Owners::controllerOf)
                .filter(owner -> owner.getKind().equals("Pod"))
                .isEmpty())
        .toList();
  }

  /**
   * Plans the move of a volume and of those that share a pod with it.
   *
   * @param wanted the node, or empty for the one that the scheduler would choose
   * @throws IllegalStateException if the move is not possible; the message says why
   */
  public Plan plan(PersistentVolume volume, Optional<String> wanted)
      throws IOException, InterruptedException {
    List<PersistentVolume> all = allVolumes();
    List<Pod> neighbors = podsBeside(volume);
    List<PersistentVolume> group = MovableVolumes.withShared(List.of(volume), all, neighbors);
    List<Pod> pods = MovableVolumes.users(group, neighbors);
    Optional<String> obstacle =
        MovableVolumes.obstacle(group, all, pods, this::claim)
            .or(() -> group.stream().flatMap(each -> otherMove(each).stream()).findFirst())
            .or(() -> pods.stream().flatMap(pod -> fixedNode(pod).stream()).findFirst());
    if (obstacle.isPresent()) {
      throw cannotMove(volume, obstacle.get());
    }
    return new Plan(group, pods, target(group, pods, wanted));
  }

  /** Returns the pods of the namespace of a volume's PVC. */
  List<Pod> podsBeside(PersistentVolume volume) {
    return MovableVolumes.claimKey(volume)
        .map(key ->
            session
                .client()
                .resource(Pod.class)
                .inNamespace(Store.namespaceOf(key))
                .listAll(ListOptions.ALL)
                .items())
        .orElse(List.of());
  }

  private List<PersistentVolume> allVolumes() {
    return session.client().resource(PersistentVolume.class).listAll(ListOptions.ALL).items();
  }

  private Optional<PersistentVolumeClaim> claim(String key) {
    return session
        .client()
        .resource(PersistentVolumeClaim.class)
        .inNamespace(Store.namespaceOf(key))
        .find(key.substring(key.indexOf('/') + 1));
  }

  private static Optional<String> otherMove(PersistentVolume volume) {
    return VolumeMove.unfinished(volume)
        .map(move ->
            "the move of %s from node %s to node %s has not finished"
                .formatted(MovableVolumes.describe(volume), move.from(), move.to()));
  }

  /** A pod does not show whether the scheduler or its template has chosen its node. */
  private Optional<String> fixedNode(Pod pod) {
    return Owners.controllerOf(pod)
        .filter(owner -> Set.of("apps/v1", "batch/v1", "v1").contains(owner.getApiVersion()))
        .filter(owner ->
            session
                .find(
                    session
                        .discovery()
                        .kind(owner.getApiVersion(), owner.getKind())
                        .path(pod.getMetadata().getNamespace(), owner.getName()))
                .filter(
                    found -> !found.stringOrEmpty("spec", "template", "spec", "nodeName").isEmpty())
                .isPresent())
        .map(owner ->
            "%s %s sets the nodeName of its pods".formatted(owner.getKind(), owner.getName()));
  }

  private String target(List<PersistentVolume> group, List<Pod> pods, Optional<String> wanted)
      throws IOException, InterruptedException {
    long bytes = usedBytes(group);
    SortedMap<String, String> rejections = new TreeMap<>();
    Set<String> candidates = new TreeSet<>();
    String from = NodeDisk.node(group.getFirst());
    for (Node node : session.client().resource(Node.class).listAll(ListOptions.ALL).items()) {
      String name = node.getMetadata().getName();
      if (name.equals(from) && !isReady(node)) {
        throw cannotMove(
            group.getFirst(), "its node " + from + " is not ready: start it, or restore a backup");
      } else if (!name.equals(from) && wanted.orElse(name).equals(name)) {
        rejection(node, bytes)
            .ifPresentOrElse(reason -> rejections.put(name, reason), () -> candidates.add(name));
      }
    }
    Set<String> claims = new HashSet<>();
    group.stream()
        .flatMap(volume -> Stream.ofNullable(volume.getSpec().getClaimRef()))
        .forEach(claim -> claims.add(claim.getName()));
    List<Pod> active = pods.stream().filter(Pods::isActive).toList();
    MoveTargetFinder.Result result =
        MoveTargetFinder.find(
            session.client(),
            active.isEmpty() ? List.of(anyPod(wanted.isPresent())) : active,
            claims,
            candidates);
    rejections.putAll(result.rejections());
    return result.best().orElseThrow(() -> noTarget(group.getFirst(), wanted, rejections));
  }

  /** Stands for the unknown pods of an unused volume, which tolerate a node that the user chose. */
  private static Pod anyPod(boolean toleratesAll) {
    return new PodBuilder()
        .withNewMetadata()
        .withName("")
        .withNamespace("default")
        .withUid("")
        .endMetadata()
        .withNewSpec()
        .withTolerations(
            toleratesAll
                ? List.of(new TolerationBuilder().withOperator("Exists").build())
                : List.of())
        .endSpec()
        .build();
  }

  private long usedBytes(List<PersistentVolume> group) {
    Set<String> names =
        group.stream().map(volume -> volume.getMetadata().getName()).collect(Collectors.toSet());
    return MovableVolumes.claimKey(group.getFirst()).stream()
        .flatMap(key -> VolumeUsageList.read(session, Store.namespaceOf(key)).volumes().stream())
        .filter(volume -> names.contains(volume.handle()))
        .mapToLong(volume -> volume.usedBytes().orElse(0L))
        .sum();
  }

  private static Optional<String> rejection(Node node, long bytes) {
    if (!isReady(node)) {
      return Optional.of("it is not ready");
    } else if (node.getSpec() != null && Boolean.TRUE.equals(node.getSpec().getUnschedulable())) {
      return Optional.of("it is cordoned");
    }
    return NodeDisk.freeBytes(node)
        .filter(free -> free < bytes)
        .map(free ->
            "it has room for %s, but the data takes %s"
                .formatted(Units.formatSize(free), Units.formatSize(bytes)));
  }

  private static boolean isReady(Node node) {
    return node.getStatus() != null
        && node.getStatus().getConditions().stream()
            .anyMatch(each -> each.getType().equals("Ready") && each.getStatus().equals("True"));
  }

  private static IllegalStateException noTarget(
      PersistentVolume volume, Optional<String> wanted, SortedMap<String, String> rejections) {
    StringBuilder reason = new StringBuilder("no node suits it and its pods");
    rejections.forEach((node, why) -> reason.append("\n  ").append(node).append(": ").append(why));
    return cannotMove(
        volume,
        rejections.isEmpty()
            ? wanted.map(node -> "there is no node " + node).orElse("there is no other node")
            : reason.toString());
  }

  private static IllegalStateException cannotMove(PersistentVolume volume, String reason) {
    return new IllegalStateException(
        MovableVolumes.describe(volume) + " has not moved, because " + reason);
  }
}
