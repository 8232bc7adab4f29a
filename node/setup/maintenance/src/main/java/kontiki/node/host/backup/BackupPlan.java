package kontiki.node.host.backup;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import kontiki.base.text.GoDurationParser;
import kontiki.node.host.backup.NodeTask.Hook;
import kontiki.node.host.backup.NodeTask.PodHooks;
import kontiki.node.host.backup.NodeTask.Volume;
import kontiki.node.host.backup.NodeTask.VolumeGroup;
import kontiki.orchestrator.client.Indexes;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.LabelSelectors;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.client.volume.Claims;
import kontiki.orchestrator.client.volume.NodeDisk;
import kontiki.orchestrator.client.volume.VolumeMatch;
import org.jspecify.annotations.Nullable;

/**
 * Decides which volumes each node copies, and how. Pure. Hooks are declared with Velero's
 * annotations, and have its defaults.
 *
 * @param groups the volumes to copy, by node name
 * @param omitted what is left out, and why
 */
record BackupPlan(Map<String, List<VolumeGroup>> groups, List<String> omitted) {
  private static final String PAUSE = "backup.kontiki.io/max-pause";
  private static final String EXCLUDE = "velero.io/exclude-from-backup";
  private static final String HOOK = "hook.backup.velero.io/";
  private static final long DEFAULT_HOOK_SECONDS = 30;

  /** The limit of a hook's timeout, and of a pause. */
  static final long MAX_SECONDS = 600;

  static BackupPlan of(
      List<PersistentVolume> volumes,
      List<PersistentVolumeClaim> claims,
      List<Pod> pods,
      long defaultPauseSeconds) {
    Set<String> excluded =
        claims.stream()
            .filter(claim -> "true".equals(LabelSelectors.labels(claim).get(EXCLUDE)))
            .map(Store::key)
            .collect(Collectors.toSet());
    Map<String, Map<String, Volume>> byNode = new TreeMap<>();
    List<String> omitted = new ArrayList<>();
    for (PersistentVolume volume : volumes) {
      String claim = claimOf(volume);
      String node = Claims.annotation(volume.getMetadata(), Claims.SELECTED_NODE);
      Optional<String> handle = NodeDisk.handle(volume).filter(_ -> !node.isEmpty());
      if (handle.isEmpty()) {
        omitted.add("the data of " + claim + ", which is " + describe(volume));
      } else if (excluded.contains(claim)) {
        omitted.add("the data of " + claim + ", which has the label " + EXCLUDE);
      } else if (!volume.isMarkedForDeletion() || claim.contains("/")) {
        byNode
            .computeIfAbsent(node, _ -> new TreeMap<>())
            .put(claim, new Volume(handle.get(), claim, NodeDisk.hasData(volume)));
      }
    }
    Map<String, List<Pod>> podsByNode =
        pods.stream()
            .filter(pod -> pod.getSpec().getNodeName() != null && !Pods.isFinished(pod))
            .collect(Collectors.groupingBy(pod -> pod.getSpec().getNodeName()));
    Map<String, List<VolumeGroup>> groups = new TreeMap<>();
    byNode.forEach((node, byClaim) ->
        groups.put(
            node, group(byClaim, podsByNode.getOrDefault(node, List.of()), defaultPauseSeconds)));
    return new BackupPlan(groups, omitted);
  }

  Map<String, String> claimsByHandle(String node) {
    Map<String, String> claims = new HashMap<>();
    groups.getOrDefault(node, List.of()).stream()
        .flatMap(group -> group.volumes().stream())
        .forEach(volume -> claims.put(volume.handle(), volume.claim()));
    return claims;
  }

  /** The PVC of a released PV is gone, and another one may have its name. */
  private static String claimOf(PersistentVolume volume) {
    var claim = volume.getSpec().getClaimRef();
    return claim != null && VolumeMatch.phase(volume).equals("Bound")
        ? Store.key(claim.getNamespace(), claim.getName())
        : volume.getMetadata().getName();
  }

  private static String describe(PersistentVolume volume) {
    var csi = volume.getSpec().getCsi();
    return csi != null
        ? "a volume of the CSI driver " + csi.getDriver()
        : "a local, hostPath or network volume";
  }

  /** Joins the volumes that are connected through pods. */
  private static List<VolumeGroup> group(
      Map<String, Volume> byClaim, List<Pod> pods, long defaultPauseSeconds) {
    Map<String, List<Pod>> users = new HashMap<>();
    for (Pod pod : pods) {
      Indexes.claims(pod)
          .forEach(claim -> users.computeIfAbsent(claim, _ -> new ArrayList<>()).add(pod));
    }
    List<VolumeGroup> groups = new ArrayList<>();
    Set<String> seen = new HashSet<>();
    for (String first : byClaim.keySet()) {
      List<Volume> volumes = new ArrayList<>();
      Map<String, Pod> members = new TreeMap<>();
      for (var queue = new ArrayDeque<>(List.of(first)); !queue.isEmpty(); ) {
        Volume volume = byClaim.get(queue.remove());
        if (volume != null && seen.add(volume.claim())) {
          volumes.add(volume);
          users.getOrDefault(volume.claim(), List.of()).stream()
              .filter(pod -> members.put(Store.key(pod), pod) == null)
              .forEach(pod -> queue.addAll(Indexes.claims(pod)));
        }
      }
      if (!volumes.isEmpty()) {
        groups.add(
            new VolumeGroup(
                first.split("/", 2)[0],
                volumes,
                members.values().stream().map(BackupPlan::hooks).toList(),
                members.values().stream()
                    .mapToLong(pod -> pauseSeconds(pod, defaultPauseSeconds))
                    .min()
                    .orElse(defaultPauseSeconds)));
      }
    }
    return groups;
  }

  private static PodHooks hooks(Pod pod) {
    Hook pre = hook(pod, "pre." + HOOK);
    return new PodHooks(
        pod.getMetadata().getUid(),
        Store.key(pod),
        pre == null ? hook(pod, HOOK) : pre,
        hook(pod, "post." + HOOK));
  }

  /** A pod with a hook takes care of its own consistency. */
  private static long pauseSeconds(Pod pod, long defaultSeconds) {
    return seconds(
        Claims.annotation(pod.getMetadata(), PAUSE), hooks(pod).pre() == null ? defaultSeconds : 0);
  }

  private static @Nullable Hook hook(Pod pod, String prefix) {
    UnaryOperator<String> value = key -> Claims.annotation(pod.getMetadata(), prefix + key);
    if (value.apply("command").isEmpty()) {
      return null;
    }
    String container = value.apply("container");
    long timeout = seconds(value.apply("timeout"), 0);
    return new Hook(
        container.isEmpty() ? pod.getSpec().getContainers().getFirst().getName() : container,
        command(value.apply("command")),
        timeout == 0 ? DEFAULT_HOOK_SECONDS : timeout,
        !value.apply("on-error").equals("Continue"));
  }

  /** Anything but a JSON array of strings is the name of a program. */
  private static List<String> command(String text) {
    try {
      List<String> words =
          text.startsWith("[")
              ? Arrays.asList(Json.read(text.getBytes(StandardCharsets.UTF_8), String[].class))
              : List.of(text);
      return words.stream().map(word -> Objects.requireNonNullElse(word, "")).toList();
    } catch (IllegalArgumentException notJson) {
      return List.of(text);
    }
  }

  private static long seconds(String duration, long fallback) {
    Long nanos = GoDurationParser.parseNanos(duration);
    return nanos == null || nanos < 0
        ? fallback
        : Math.min(MAX_SECONDS, Math.ceilDiv(nanos, 1_000_000_000L));
  }
}
