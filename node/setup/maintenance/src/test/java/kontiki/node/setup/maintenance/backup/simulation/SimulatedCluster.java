package kontiki.node.setup.maintenance.backup.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import kontiki.node.kubelet.volume.NodeDiskDriver;
import kontiki.node.setup.host.system.FileTrees;
import kontiki.node.setup.host.system.MemoryClock;
import kontiki.node.setup.host.system.MemoryFile;
import kontiki.node.setup.host.system.MemoryHost;
import kontiki.node.setup.maintenance.backup.BackupContext;
import kontiki.node.setup.maintenance.backup.BackupPlan;
import kontiki.node.setup.maintenance.backup.ClusterApi;
import kontiki.node.setup.maintenance.backup.FakeRestic;
import kontiki.node.setup.maintenance.backup.NodeChannel;
import kontiki.node.setup.maintenance.backup.NodeContext;
import kontiki.node.setup.maintenance.backup.NodeTask;
import kontiki.node.setup.maintenance.backup.NodeTaskRunner;
import kontiki.node.setup.maintenance.backup.PodControl;
import kontiki.node.setup.maintenance.backup.PodGroups;
import kontiki.node.setup.supervisor.HealthProbe.Outcome;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.objects.volume.Claims;
import kontiki.orchestrator.objects.volume.NodeDisk;
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.WorkloadCa;

/**
 * Two nodes with their controllers, around the real code for backups. The first node is on the
 * control plane's host. Controllers act, and containers write, between any two calls of that code.
 */
final class SimulatedCluster implements NodeChannel {
  static final List<String> NODES = List.of("n1", "n2");
  static final String PVCS = "persistentvolumeclaims";

  final MemoryClock clock = new MemoryClock();
  final FakeRestic restic = new FakeRestic();
  final Faults faults = new Faults();
  final SortedMap<String, SimulatedNode> nodes = new TreeMap<>();
  final MemoryApi api;

  /** The PVCs on which a pod has started with an empty directory. */
  final List<String> startedEmpty = new ArrayList<>();

  /** Runs before each call of a command, with the kind of the call. */
  Consumer<String> observer = _ -> {};

  private static final byte[] SERVICE_ACCOUNT_KEY =
      Pem.encode(WorkloadCa.generate(Instant.EPOCH).key()).getBytes(StandardCharsets.US_ASCII);

  /** The nodes that hold their lock for tasks. */
  private final Set<String> locked = new HashSet<>();

  private final RandomGenerator random;
  private long counter = 1000;
  private long reconciled = -1;

  SimulatedCluster(RandomGenerator random) {
    this.random = random;
    api = new MemoryApi(newHost("the API server"));
    api.add(ClusterApi.NAMESPACES, object("v1", "Namespace", "", "kube-system"));
    for (String node : NODES) {
      replaceHost(node);
      api.add(ClusterApi.NODES, object("v1", "Node", "", node));
    }
  }

  static JsonObject object(String apiVersion, String kind, String namespace, String name) {
    JsonObject metadata = JsonObject.of("name", name).putUnlessEmpty("namespace", namespace);
    return JsonObject.of("apiVersion", apiVersion, "kind", kind, "metadata", metadata);
  }

  static String path(String resource, JsonObject object) {
    return path(resource, BackupPlan.key(object));
  }

  /** Returns the path of NAMESPACE/NAME. */
  static String path(String resource, String key) {
    return ClusterApi.in(BackupPlan.namespaceOf(key), resource) + key.substring(key.indexOf('/'));
  }

  MemoryHost newHost(String name) {
    MemoryHost host = new MemoryHost(clock, call -> beforeCall(name, call));
    host.install("restic", restic);
    Path key = PkiDirectory.serviceAccountKey(SimulatedNode.LAYOUT.pki());
    host.overwrite(
        host.entry(host.directory(key.getParent()), key.getFileName().toString(), false),
        SERVICE_ACCOUNT_KEY);
    return host;
  }

  void replaceHost(String node) {
    MemoryHost host = newHost(node);
    long total = 1L << 40;
    host.trees()
        .setDisk(
            new FileTrees.Space(total, random.nextInt(3) == 0 ? 0 : total), random.nextBoolean());
    nodes.put(node, new SimulatedNode(node, host));
    reconciled = -1;
  }

  BackupContext context() {
    return new BackupContext(nodes.get("n1").host, api, this, SimulatedNode.LAYOUT, _ -> {});
  }

  private void beforeCall(String host, String call) throws IOException {
    faults.before(host, call);
    observer.accept(call);
    if (call.equals("request") && random.nextInt(3) == 0) {
      reconcile();
    }
    if (random.nextInt(3) == 0) {
      write("busy");
    }
  }

  /** Lets the containers with a trait make one transaction. */
  void write(String trait) {
    for (SimulatedNode node : nodes.values()) {
      for (SimulatedNode.Container container : node.containers.values()) {
        if (container.has(trait)) {
          node.transact(container, ++counter);
        }
      }
    }
  }

  void setUp(String node, boolean isUp) {
    nodes.get(node).isUp = isUp;
    nodes.get(node).containers.clear();
    reconciled = -1;
  }

  /** Returns the PV that is bound to a PVC, or null. */
  JsonObject pvOf(String claim) {
    JsonObject pvc = api.peek(path(PVCS, claim));
    JsonObject pv =
        pvc == null ? null : api.peek(ClusterApi.PVS + "/" + pvc.stringAt("spec", "volumeName"));
    return pv != null
            && pvc.stringAt("metadata", "uid").equals(pv.stringAt("spec", "claimRef", "uid"))
        ? pv
        : null;
  }

  static String nodeOf(JsonObject pv) {
    return pv.stringOrEmpty("metadata", "annotations", Claims.SELECTED_NODE);
  }

  /** Returns null if the PV has no directory. */
  MemoryFile directoryOf(JsonObject pv) {
    return pv == null ? null : nodes.get(nodeOf(pv)).volume(BackupPlan.handleOf(pv));
  }

  void reconcile() {
    while (reconciled != api.version()) {
      reconciled = api.version();
      List<JsonObject> pods = api.ofKind("Pod");
      for (SimulatedNode node : nodes.values()) {
        node.containers
            .keySet()
            .removeIf(uid -> pods.stream().noneMatch(pod -> uid.equals(pod.at("metadata", "uid"))));
      }
      api.ofKind("PersistentVolumeClaim").forEach(pvc -> syncClaim(pvc, pods));
      for (JsonObject quota : api.ofKind("ResourceQuota")) {
        if (!quota.has("status")) {
          api.patch(path("resourcequotas", quota), JsonObject.of("status", quota.get("spec")));
        }
      }
      api.ofKind("StatefulSet").forEach(this::syncApp);
      pods.forEach(this::startPod);
    }
  }

  private void syncClaim(JsonObject pvc, List<JsonObject> pods) {
    String claim = BackupPlan.key(pvc);
    String name = pvc.stringOrEmpty("spec", "volumeName");
    JsonObject pv = api.peek(ClusterApi.PVS + "/" + name);
    if (pvc.at("metadata", "deletionTimestamp") != null
        && pods.stream().noneMatch(pod -> PodGroups.claimsOf(pod).contains(claim))) {
      if (pvOf(claim) != null) {
        MemoryHost host = nodes.get(nodeOf(pv)).host;
        host.link(host.directory(SimulatedNode.LAYOUT.volumes(nodeOf(pv))), name, null);
        api.remove(ClusterApi.PVS + "/" + name);
      }
      api.remove(path(PVCS, pvc));
    } else if (pv != null && pv.at("spec", "claimRef", "uid") == null) {
      JsonObject owner = JsonObject.of("claimRef", JsonObject.of("uid", pvc.at("metadata", "uid")));
      api.patch(
          ClusterApi.PVS + "/" + name,
          JsonObject.of("spec", owner, "status", JsonObject.of("phase", "Bound")));
    }
  }

  /** An app is a StatefulSet with one pod, which has the app's annotations. */
  private void syncApp(JsonObject app) {
    String namespace = app.stringAt("metadata", "namespace");
    if (api.peek(path("pods", app)) != null || isAtQuota(namespace)) {
      return;
    }
    String node = app.stringAt("spec", "node");
    JsonArray volumes = new JsonArray();
    for (String name : app.object("spec").strings("claims")) {
      JsonObject pvc = api.peek(path(PVCS, namespace + "/" + name));
      if (pvc == null || pvc.at("spec", "volumeName") == null) {
        provision(pvc == null ? addClaim(namespace, name) : pvc, node);
      }
      JsonObject pv = pvOf(namespace + "/" + name);
      if (pv == null || (pvc != null && pvc.at("metadata", "deletionTimestamp") != null)) {
        return;
      }
      volumes.add(JsonObject.of("persistentVolumeClaim", JsonObject.of("claimName", name)));
    }
    JsonObject pod = object("v1", "Pod", namespace, app.stringAt("metadata", "name"));
    pod.object("metadata")
        .put("annotations", app.objectOrEmpty("metadata", "annotations"))
        .put("ownerReferences", JsonArray.of(JsonObject.of("controller", true)));
    JsonArray containers = JsonArray.of(JsonObject.of("name", "main"));
    pod.put("spec", JsonObject.of("nodeName", node, "volumes", volumes, "containers", containers));
    api.add(ClusterApi.in(namespace, "pods"), pod);
  }

  private boolean isAtQuota(String namespace) {
    JsonObject quota = api.peek(path("resourcequotas", namespace + "/pods"));
    return quota != null
        && quota.has("status")
        && !api.peekAll(ClusterApi.in(namespace, "pods")).isEmpty();
  }

  private JsonObject addClaim(String namespace, String name) {
    return api.add(
        ClusterApi.in(namespace, PVCS), object("v1", "PersistentVolumeClaim", namespace, name));
  }

  private void provision(JsonObject pvc, String node) {
    String handle = "pvc-" + pvc.stringAt("metadata", "uid");
    JsonObject pv = object("v1", "PersistentVolume", "", handle);
    pv.object("metadata").put("annotations", JsonObject.of(Claims.SELECTED_NODE, node));
    JsonObject claimRef =
        JsonObject.of(
            "namespace", pvc.at("metadata", "namespace"), "name", pvc.at("metadata", "name"));
    JsonObject csi = JsonObject.of("driver", NodeDisk.DRIVER, "volumeHandle", handle);
    api.add(ClusterApi.PVS, pv.put("spec", JsonObject.of("csi", csi, "claimRef", claimRef)));
    api.patch(path(PVCS, pvc), JsonObject.of("spec", JsonObject.of("volumeName", handle)));
  }

  private void startPod(JsonObject pod) {
    SimulatedNode node = nodes.get(pod.stringAt("spec", "nodeName"));
    if (!node.isUp || node.containers.containsKey(pod.stringAt("metadata", "uid"))) {
      return;
    }
    List<MemoryFile> volumes = new ArrayList<>();
    for (String claim : PodGroups.claimsOf(pod)) {
      JsonObject pv = pvOf(claim);
      if (pv == null
          || !nodeOf(pv).equals(node.name)
          || (directoryOf(pv) == null && !startEmpty(claim, pv, node))) {
        return;
      }
      assertThat(directoryOf(pv).names())
          .as("the files that %s starts with", claim)
          .contains("static", "a", "b");
      volumes.add(directoryOf(pv));
    }
    node.containers.put(pod.stringAt("metadata", "uid"), new SimulatedNode.Container(pod, volumes));
  }

  /** Does what the kubelet does, and what the provisioner does unless it is late. */
  private boolean startEmpty(String claim, JsonObject pv, SimulatedNode node) {
    String handle = BackupPlan.handleOf(pv);
    Path marker =
        NodeDiskDriver.missingMarker(SimulatedNode.LAYOUT.volumes(node.name).resolve(handle));
    if (BackupPlan.hasData(pv) || node.host.file(marker) != null) {
      return false;
    }
    node.createVolume(handle, ++counter);
    startedEmpty.add(claim);
    if (random.nextInt(10) > 0) {
      JsonObject annotations =
          JsonObject.of("annotations", JsonObject.of(NodeDisk.HAS_DATA, "true"));
      api.patch(ClusterApi.PVS + "/" + handle, JsonObject.of("metadata", annotations));
    }
    return true;
  }

  @Override
  public List<String> localNodes() {
    return List.of("n1");
  }

  @Override
  public NodeTask.Result run(String name, NodeTask task, Consumer<String> progress)
      throws IOException {
    SimulatedNode node = nodes.get(name);
    if (!node.isUp) {
      throw new IOException("it is not running");
    }
    if (!locked.add(name)) {
      throw new IOException("another process holds the lock for tasks");
    }
    try {
      PodControl.recover(node.host, SimulatedNode.LAYOUT, _ -> node, true).forEach(progress);
      var context = new NodeContext(node.host, api, node, SimulatedNode.LAYOUT, name, progress);
      return new NodeTaskRunner(
              context,
              (directory, _) -> node.write(node.host.directory(directory), "cluster.json", name))
          .run(task, Path.of("/task"));
    } finally {
      locked.remove(name);
    }
  }

  @Override
  public Map<String, Outcome> runAll(Map<String, NodeTask> tasks, Consumer<String> progress) {
    Map<String, Outcome> outcomes = new TreeMap<>();
    tasks.forEach((node, task) -> outcomes.put(node, tryRun(node, task, progress)));
    return outcomes;
  }
}
