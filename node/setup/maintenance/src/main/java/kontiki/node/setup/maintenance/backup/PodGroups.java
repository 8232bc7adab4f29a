package kontiki.node.setup.maintenance.backup;

import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import kontiki.base.text.GoDurationParser;
import kontiki.node.setup.maintenance.backup.NodeTask.Hook;
import kontiki.node.setup.maintenance.backup.NodeTask.PodHooks;
import kontiki.node.setup.maintenance.backup.NodeTask.Volume;
import kontiki.node.setup.maintenance.backup.NodeTask.VolumeGroup;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.Json;
import org.jspecify.annotations.Nullable;

/**
 * Decides which volumes are copied together, and reads what their pods ask for. Hooks are declared
 * with Velero's annotations, and have its defaults. Pure.
 */
public final class PodGroups {
  private static final String PAUSE = "backup.kontiki.io/max-pause";
  private static final String HOOK = "hook.backup.velero.io/";
  private static final long DEFAULT_HOOK_SECONDS = 30;

  /** The limit of a hook's timeout, and of a pause. */
  private static final long MAX_SECONDS = 600;

  private PodGroups() {}

  /** Returns the PVCs that a pod uses or waits for, as NAMESPACE/NAME. */
  public static List<String> claimsOf(JsonObject pod) {
    String phase = pod.stringOrEmpty("status", "phase");
    if (phase.equals("Succeeded") || phase.equals("Failed")) {
      return List.of();
    }
    List<String> claims = new ArrayList<>();
    String namespace = pod.stringOrEmpty("metadata", "namespace");
    for (JsonObject volume : pod.objectOrEmpty("spec").objects("volumes")) {
      if (volume.has("persistentVolumeClaim")) {
        claims.add(namespace + "/" + volume.stringOrEmpty("persistentVolumeClaim", "claimName"));
      } else if (volume.has("ephemeral")) {
        claims.add(BackupPlan.key(pod) + "-" + volume.stringOrEmpty("name"));
      }
    }
    return claims;
  }

  static PodHooks read(JsonObject pod) {
    Hook pre = hook(pod, "pre." + HOOK);
    return new PodHooks(
        pod.stringOrEmpty("metadata", "uid"),
        BackupPlan.key(pod),
        pre == null ? hook(pod, HOOK) : pre,
        hook(pod, "post." + HOOK),
        claimsOf(pod),
        seconds(pod.stringOrEmpty("metadata", "annotations", PAUSE)));
  }

  /** Joins the volumes that are connected through pods, and keeps their order. */
  static List<VolumeGroup> of(List<Volume> volumes, List<PodHooks> pods) {
    Map<String, List<PodHooks>> users = new HashMap<>();
    pods.forEach(pod ->
        pod.claims()
            .forEach(claim -> users.computeIfAbsent(claim, _ -> new ArrayList<>()).add(pod)));
    // Two volumes have one PVC if it was recreated while the volumes were listed.
    Map<String, List<Volume>> ungrouped =
        volumes.stream()
            .collect(Collectors.groupingBy(Volume::claim, HashMap::new, Collectors.toList()));
    List<VolumeGroup> groups = new ArrayList<>();
    for (Volume first : volumes) {
      List<Volume> joined = new ArrayList<>();
      Map<String, PodHooks> members = new TreeMap<>();
      for (var queue = new ArrayDeque<>(List.of(first.claim())); !queue.isEmpty(); ) {
        String claim = queue.remove();
        List<Volume> found = ungrouped.remove(claim);
        if (found != null) {
          joined.addAll(found);
          for (PodHooks pod : users.getOrDefault(claim, List.of())) {
            if (members.put(pod.uid(), pod) == null) {
              queue.addAll(pod.claims());
            }
          }
        }
      }
      if (!joined.isEmpty()) {
        groups.add(
            new VolumeGroup(
                BackupPlan.namespaceOf(first.claim()), joined, List.copyOf(members.values())));
      }
    }
    return groups;
  }

  /**
   * Returns how long some pods may be paused together.
   *
   * @param isHooked whether a pod's hook takes care of its consistency
   */
  static long pauseSeconds(List<PodHooks> pods, Predicate<PodHooks> isHooked, long defaultSeconds) {
    return pods.stream()
        .mapToLong(pod ->
            Objects.requireNonNullElse(pod.pauseSeconds(), isHooked.test(pod) ? 0 : defaultSeconds))
        .min()
        .orElse(defaultSeconds);
  }

  private static @Nullable Hook hook(JsonObject pod, String prefix) {
    UnaryOperator<String> value = key -> pod.stringOrEmpty("metadata", "annotations", prefix + key);
    if (value.apply("command").isEmpty()) {
      return null;
    }
    String container = value.apply("container");
    Long timeout = seconds(value.apply("timeout"));
    return new Hook(
        container.isEmpty()
            ? pod.objectOrEmpty("spec").objects("containers").getFirst().stringOrEmpty("name")
            : container,
        command(value.apply("command")),
        timeout == null || timeout == 0 ? DEFAULT_HOOK_SECONDS : timeout,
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

  private static @Nullable Long seconds(String duration) {
    Long nanos = duration.isEmpty() ? null : GoDurationParser.parseNanos(duration);
    return nanos == null || nanos < 0
        ? null
        : Long.valueOf(Math.min(MAX_SECONDS, Math.ceilDiv(nanos, 1_000_000_000L)));
  }
}
