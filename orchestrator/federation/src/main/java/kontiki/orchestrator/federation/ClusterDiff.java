package kontiki.orchestrator.federation;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.SecretOutputRedactor;
import kontiki.orchestrator.cli.history.ObjectDiff;
import kontiki.orchestrator.federation.api.ApiKind;
import kontiki.orchestrator.federation.api.ManifestId;
import kontiki.orchestrator.federation.api.ManifestSet;
import kontiki.orchestrator.federation.api.Work;
import kontiki.orchestrator.federation.api.WorkHealth;
import org.jspecify.annotations.Nullable;

/**
 * The changes that a ManifestSet would make to each cluster's Work, without Secret values. Pure.
 */
final class ClusterDiff {
  private final List<String> lines = new ArrayList<>();
  private boolean deletes;

  /** Both maps have cluster names as keys. */
  ClusterDiff(ManifestSet set, Map<String, JsonObject> clusterLabels, Map<String, Work> works) {
    if (!set.isEmpty() && clusterLabels.values().stream().noneMatch(set::selects)) {
      throw new IllegalArgumentException(
          "no cluster matches spec.clusterSelector; see 'kontiki federation clusters'");
    }
    clusterLabels.entrySet().stream()
        .sorted(Comparator.comparingInt(entry -> set.wave(entry.getValue()).index()))
        .forEach(
            entry -> addCluster(set, entry.getKey(), entry.getValue(), works.get(entry.getKey())));
  }

  boolean deletes() {
    return deletes;
  }

  void print(PrintWriter out) {
    lines.forEach(out::println);
  }

  private void addCluster(ManifestSet set, String cluster, JsonObject labels, @Nullable Work work) {
    Map<ManifestId, JsonObject> before = new LinkedHashMap<>();
    if (work != null) {
      work.manifests().forEach(manifest -> before.put(ManifestId.of(manifest), manifest));
    }
    if (!set.selects(labels) && before.isEmpty()) {
      return;
    }
    lines.add("Cluster " + cluster + ":");
    if (work != null && work.health().state() == WorkHealth.State.AHEAD_OF_HUB) {
      lines.add("  Warning: this cluster is ahead of the hub, so the diff may be incomplete.");
    }
    int start = lines.size();
    if (set.mayUse(labels)) {
      set.render(labels)
          .forEach(manifest -> addObject(before.remove(ManifestId.of(manifest)), manifest));
    }
    before.forEach((id, manifest) -> {
      boolean retained = ManifestId.isRetained(manifest);
      lines.add(retained ? "  keep " + id + " (no longer managed)" : "  delete " + id);
      deletes |= !retained;
      if (!retained && deletesPvcs(manifest, "whenDeleted")) {
        lines.add("    Warning: this deletes its PVCs, and can delete their data.");
      }
    });
    if (lines.size() == start) {
      lines.add("  no changes");
    }
  }

  private void addObject(@Nullable JsonObject before, JsonObject after) {
    ManifestId id = ManifestId.of(after);
    if (before == null) {
      lines.add("  create " + id);
      return;
    }
    List<ObjectDiff.Change> changes = ObjectDiff.unredacted(before, after);
    if (!changes.isEmpty()) {
      lines.add("  update " + id);
    }
    if (id.is(ApiKind.JOB)
        && !Json.equal(before.at("spec", "template"), after.at("spec", "template"))) {
      lines.add("    The Job is replaced, so it runs again.");
    }
    if (deletesPvcs(after, "whenScaled")
        && (replicas(after) < replicas(before)
            || !Json.equal(before.at("spec", "ordinals"), after.at("spec", "ordinals")))) {
      lines.add(
          "    Warning: this deletes the PVCs of the removed replicas, and can delete their data.");
    }
    for (ObjectDiff.Change change : changes) {
      boolean hidden = id.is(ApiKind.SECRET) && ObjectDiff.isSensitive(change.path());
      lines.add(
          "    " + (hidden ? "  " + change.path() + ": " + SecretOutputRedactor.REDACTED : change));
    }
  }

  private static boolean deletesPvcs(JsonObject manifest, String when) {
    return "Delete".equals(manifest.at("spec", "persistentVolumeClaimRetentionPolicy", when));
  }

  private static long replicas(JsonObject manifest) {
    return manifest.objectOrEmpty("spec").integer("replicas", 1);
  }
}
