package kontiki.node.setup.maintenance.backup.simulation;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import kontiki.node.setup.host.system.MemoryFile;
import kontiki.node.setup.maintenance.backup.BackupPlan;
import kontiki.node.setup.maintenance.backup.ClusterApi;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;

/** What the users of a simulated cluster do, well and badly. */
record Tenants(SimulatedCluster cluster, RandomGenerator random) {
  private static final List<String> NAMESPACES = List.of("blog", "shop", "wiki");
  private static final String PAUSE = "backup.kontiki.io/max-pause";

  /** These traits of a pod, and these files of a volume, may make their namespace's copies fail. */
  private static final List<String> BAD_TRAITS = List.of("failing", "slow", "sparse");

  <T> T pick(List<T> choices) {
    return choices.isEmpty() ? null : choices.get(random.nextInt(choices.size()));
  }

  private boolean oneIn(int count) {
    return random.nextInt(count) == 0;
  }

  String createApp() {
    MemoryApi api = cluster.api;
    String namespace = pick(NAMESPACES);
    String name = pick(List.of("db", "web"));
    String apps = "/apis/apps/v1/namespaces/" + namespace + "/statefulsets";
    if (api.peek(ClusterApi.NAMESPACES + "/" + namespace) == null) {
      api.add(ClusterApi.NAMESPACES, SimulatedCluster.object("v1", "Namespace", "", namespace));
      if (oneIn(3)) {
        JsonObject quota = SimulatedCluster.object("v1", "ResourceQuota", namespace, "pods");
        quota.put("spec", JsonObject.of("hard", JsonObject.of("pods", "1")));
        api.add(ClusterApi.in(namespace, "resourcequotas"), quota);
      }
    }
    JsonObject old = api.peek(apps + "/" + name);
    JsonArray claims = oneIn(4) ? JsonArray.of(name, name + "-log") : JsonArray.of(name);
    JsonObject app = SimulatedCluster.object("apps/v1", "StatefulSet", namespace, name);
    app.put(
        "spec",
        old != null
            ? old.get("spec")
            : JsonObject.of("node", pick(SimulatedCluster.NODES), "claims", claims));
    app.object("metadata").put("annotations", traits());
    api.remove(apps + "/" + name);
    api.remove(SimulatedCluster.path("pods", app));
    api.add(apps, app);
    return "deploy "
        + BackupPlan.key(app)
        + " "
        + app.at("metadata", "annotations")
        + app.get("spec");
  }

  private JsonObject traits() {
    JsonObject traits = JsonObject.of("running", "");
    List.of("busy", "mapped", "noisy", "sidecar").stream()
        .filter(_ -> oneIn(2))
        .forEach(trait -> traits.put(trait, ""));
    if (oneIn(3)) {
      traits
          .put("pre.hook.backup.velero.io/command", "lock")
          .put("post.hook.backup.velero.io/command", "unlock");
      traits
          .put("pre.hook.backup.velero.io/timeout", "10m")
          .put("post.hook.backup.velero.io/timeout", "10m");
      traits.putUnlessNull("pre.hook.backup.velero.io/on-error", oneIn(4) ? "Continue" : null);
      BAD_TRAITS.stream().filter(_ -> oneIn(6)).forEach(trait -> traits.put(trait, ""));
    }
    return traits.putUnlessNull(PAUSE, oneIn(6) ? pick(List.of("0s", "1s", "5m")) : null);
  }

  String replacePod() {
    JsonObject pod = pick(cluster.api.ofKind("Pod"));
    if (pod != null) {
      cluster.api.remove(SimulatedCluster.path("pods", pod));
    }
    return "replace pod " + (pod == null ? "" : BackupPlan.key(pod));
  }

  /** Until its pod is replaced, or the operator has repaired it, a container cannot be resumed. */
  String breakContainer() {
    SimulatedNode node = cluster.nodes.get(pick(SimulatedCluster.NODES));
    String pod = pick(List.copyOf(node.containers.keySet()));
    if (pod == null || node.containers.get(pod).stuck != null) {
      return "break no container";
    }
    SimulatedNode.Container container = node.containers.get(pod);
    container.stuck = pick(node.containers(pod).values().stream().sorted().toList());
    return "container %s of %s gets stuck"
        .formatted(container.stuck, BackupPlan.key(container.pod));
  }

  /** It stays Terminating until its pod is replaced. */
  String deleteClaim() {
    return patchClaim("delete", JsonObject.of("deletionTimestamp", "now"));
  }

  String labelClaim() {
    return patchClaim(
        "label", JsonObject.of("labels", JsonObject.of(BackupPlan.EXCLUDE, "" + oneIn(2))));
  }

  String labelAllClaims(boolean isExcluded) {
    JsonObject metadata =
        JsonObject.of("labels", JsonObject.of(BackupPlan.EXCLUDE, "" + isExcluded));
    for (JsonObject pvc : cluster.api.ofKind("PersistentVolumeClaim")) {
      cluster.api.patch(
          SimulatedCluster.path(SimulatedCluster.PVCS, pvc), JsonObject.of("metadata", metadata));
    }
    return "label all PVCs " + metadata;
  }

  private String patchClaim(String verb, JsonObject metadata) {
    JsonObject pvc = pick(cluster.api.ofKind("PersistentVolumeClaim"));
    if (pvc != null) {
      cluster.api.patch(
          SimulatedCluster.path(SimulatedCluster.PVCS, pvc), JsonObject.of("metadata", metadata));
    }
    return verb + " PVC " + (pvc == null ? "" : BackupPlan.key(pvc)) + " " + metadata;
  }

  String changeFiles() {
    JsonObject pv = pick(cluster.api.ofKind("PersistentVolume"));
    MemoryFile volume = cluster.directoryOf(pv);
    if (volume == null) {
      return "change no files";
    }
    SimulatedNode node = cluster.nodes.get(SimulatedCluster.nodeOf(pv));
    String change =
        pick(List.of("large", "large", "hot", "unreadable", "long path", "tidy", "tidy"));
    switch (change) {
      case "large" ->
          node.write(volume, "static", volume.child("static").text()).setSize(20L << 30);
      case "hot" -> node.write(volume, "a", volume.child("a").text()).setSize(100L << 30);
      case "unreadable" ->
          node.write(volume, "static", volume.child("static").text()).setReadable(false);
      case "long path" -> node.write(volume, "x".repeat(4090), "");
      default -> {
        List.of("dump", "x".repeat(4090)).forEach(name -> node.host.link(volume, name, null));
        node.write(volume, "a", volume.child("a").text()).setSize(8);
        volume.child("static").setReadable(true);
      }
    }
    return "files of " + BackupPlan.handleOf(pv) + ": " + change;
  }

  /** Returns the namespaces whose own pods or files could make a copy fail. */
  Set<String> troubledNamespaces() {
    Set<String> troubled = new HashSet<>();
    for (JsonObject pod : cluster.api.ofKind("Pod")) {
      if (BAD_TRAITS.stream().anyMatch(pod.objectOrEmpty("metadata", "annotations")::has)) {
        troubled.add(pod.stringAt("metadata", "namespace"));
      }
    }
    for (SimulatedNode node : cluster.nodes.values()) {
      // A stuck container keeps the other pods of its node from being paused.
      if (node.containers.values().stream().anyMatch(container -> container.stuck != null)) {
        node.containers.values().stream()
            .filter(container -> container.has("busy") || container.stuck != null)
            .forEach(container -> troubled.add(container.pod.stringAt("metadata", "namespace")));
      }
    }
    for (JsonObject pv : cluster.api.ofKind("PersistentVolume")) {
      MemoryFile volume = cluster.directoryOf(pv);
      if (volume != null
          && volume.names().stream()
              .anyMatch(name -> name.length() > 100 || isBad(volume.child(name)))) {
        troubled.add(pv.stringAt("spec", "claimRef", "namespace"));
      }
    }
    return troubled;
  }

  /** After the clock was set back, a large file can seem to change during its copy. */
  private boolean isBad(MemoryFile file) {
    Duration age = Duration.between(file.changed(), cluster.clock.now());
    return !file.isReadable()
        || file.size() > 50L << 30
        || (file.size() > 1L << 30 && !age.isPositive() && age.toDays() == 0);
  }

  /** Returns the state of each volume that a backup must have, by handle. */
  Map<String, BackupModel.VolumeState> volumes(long defaultPauseSeconds) {
    Map<String, BackupModel.VolumeState> states = new TreeMap<>();
    List<JsonObject> apps = cluster.api.ofKind("StatefulSet");
    for (JsonObject pvc : cluster.api.ofKind("PersistentVolumeClaim")) {
      String claim = BackupPlan.key(pvc);
      MemoryFile volume = cluster.directoryOf(cluster.pvOf(claim));
      if (volume != null && !BackupPlan.isExcluded(pvc)) {
        boolean mayBeTorn =
            defaultPauseSeconds == 0
                || apps.stream()
                    .anyMatch(app ->
                        claim.startsWith(BackupPlan.key(app))
                            && "0s".equals(app.at("metadata", "annotations", PAUSE)));
        long a = Long.parseLong(volume.child("a").text());
        long b = Long.parseLong(volume.child("b").text());
        states.put(
            pvc.stringAt("spec", "volumeName"),
            new BackupModel.VolumeState(claim, volume.child("static").text(), a, b, mayBeTorn));
      }
    }
    return states;
  }
}
