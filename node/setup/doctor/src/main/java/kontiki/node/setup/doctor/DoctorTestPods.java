package kontiki.node.setup.doctor;

import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import kontiki.base.process.CommandRunner;
import kontiki.base.time.Poller;
import kontiki.node.cri.CriClient;
import kontiki.node.cri.pb.ExecSyncResponse;
import kontiki.node.kubelet.image.ImageArchive;
import kontiki.node.setup.host.processes.ProcessIdentity;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.LocalNode;
import kontiki.node.setup.spec.ProgramName;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The probe pods and their Service, in a namespace that belongs to one run. There is a client pod
 * on each probed node, and a server pod, the Service's only endpoint, on the first one.
 * Thread-safe.
 */
final class DoctorTestPods {

  /** How long to wait for the pods to start. */
  static final Duration TIMEOUT = Duration.ofSeconds(30);

  static final String SERVER = "server";
  static final int PORT = 8080;

  private static final Logger LOG = LoggerFactory.getLogger(DoctorTestPods.class);
  private static final int MAX_NODES = 4;
  private static final int NOBODY_UID = 65_534;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(150);

  /** Longer than any run. After this the pods stop, and any host may delete the namespace. */
  private static final Duration MAX_AGE = Duration.ofMinutes(10);

  private static final String NAMESPACES = "/api/v1/namespaces";

  /** Marks the namespaces of all runs. As an annotation, it identifies the run's process. */
  private static final String OWNER = "kontiki.io/doctor";

  /** A running pod. */
  record Pod(String name, String node, List<String> addresses, String container) {}

  private final DoctorApiClient api;
  private final ClusterSpec spec;
  private final List<String> localNodes;
  private final String namespace =
      "kontiki-doctor-" + HexFormat.of().toHexDigits(new SecureRandom().nextInt());
  private final String path = NAMESPACES + "/" + namespace;

  /** Prevents the namespace from being created during or after {@link #delete}. */
  private final ReentrantLock lifecycle = new ReentrantLock();

  private boolean mayExist;
  private boolean isDeleted;
  private volatile List<Pod> pods = List.of();
  private volatile String serviceAddress = "";

  DoctorTestPods(DoctorApiClient api, ClusterSpec spec) {
    this.api = api;
    this.spec = spec;
    this.localNodes = spec.localNodes().stream().map(LocalNode::name).toList();
  }

  /** Creates the objects and waits until the pods run. */
  CheckResult start() throws InterruptedException {
    if (!api.isAdmin()) {
      return CheckResult.skipped(
          "a worker may not create pods; pass an administrator's --kubeconfig");
    }
    List<String> nodes = chooseNodes(api.list("/api/v1/nodes"), localNodes);
    if (nodes.isEmpty()) {
      return CheckResult.skipped("no node on this host is Ready");
    }
    deleteLeftovers(createNamespace());
    createService();
    createPod(SERVER, nodes.getFirst(), JsonObject.of());
    for (int i = 0; i < nodes.size(); i++) {
      createPod("client-" + i, nodes.get(i), JsonObject.of());
    }
    Poller poller = new Poller(TIMEOUT, POLL_INTERVAL);
    while (true) {
      List<JsonObject> all = api.list(path + "/pods");
      List<JsonObject> pending = all.stream().filter(pod -> !isRunning(pod)).toList();
      if (pending.isEmpty()) {
        pods = all.stream().map(DoctorTestPods::pod).toList();
        return CheckResult.ok("running on " + String.join(", ", nodes));
      }
      if (pending.stream().allMatch(DoctorTestPods::isRejected) || !poller.pause()) {
        return CheckResult.of(pending.stream().map(this::notRunning).toList(), "");
      }
    }
  }

  /** Returns Ready nodes, local ones first; none if no local node is Ready. */
  static List<String> chooseNodes(List<JsonObject> nodes, List<String> local) {
    List<String> ready =
        nodes.stream().filter(DoctorApiClient::isReady).map(DoctorApiClient::name).toList();
    List<String> first = local.stream().filter(ready::contains).toList();
    return first.isEmpty()
        ? List.of()
        : Stream.concat(first.stream(), ready.stream()).distinct().limit(MAX_NODES).toList();
  }

  /** Creates the namespace and returns the API server's current time. */
  private Instant createNamespace() throws InterruptedException {
    ProcessIdentity self = ProcessIdentity.current();
    JsonObject object = object("Namespace", namespace);
    object
        .ensureObject("metadata")
        .put(
            "labels",
            JsonObject.of(OWNER, "probe", "pod-security.kubernetes.io/enforce", "restricted"))
        .put(
            "annotations",
            JsonObject.of(OWNER, machine() + " " + self.pid() + " " + self.startTicks()));
    lifecycle.lock();
    try {
      if (isDeleted) {
        throw new InterruptedException("the run was cancelled");
      }
      mayExist = true;
      return created(api.create(NAMESPACES, object));
    } finally {
      lifecycle.unlock();
    }
  }

  private String machine() {
    return localNodes.getFirst();
  }

  private static Instant created(JsonObject object) {
    return Instant.parse(object.stringOrEmpty("metadata", "creationTimestamp"));
  }

  private void deleteLeftovers(Instant now) {
    for (JsonObject other : api.list(NAMESPACES + "?labelSelector=" + OWNER)) {
      if (isLeftover(other, machine(), now)) {
        api.delete(NAMESPACES + "/" + DoctorApiClient.name(other));
      }
    }
  }

  /** Returns whether the run that created a namespace has finished. Others may be in progress. */
  static boolean isLeftover(JsonObject namespace, String machine, Instant now) {
    Matcher owner =
        Pattern.compile("(\\S+) (\\d{1,18}) (\\d{1,18})")
            .matcher(namespace.stringOrEmpty("metadata", "annotations", OWNER));
    if (!DoctorApiClient.name(namespace).startsWith("kontiki-doctor-") || !owner.matches()) {
      return false;
    }
    ProcessIdentity process =
        new ProcessIdentity(Long.parseLong(owner.group(2)), Long.parseLong(owner.group(3)));
    return created(namespace).plus(MAX_AGE).isBefore(now)
        || (owner.group(1).equals(machine) && !process.isAlive());
  }

  /** Also creates a ServiceAccount, so the pods need not wait for the controller's default one. */
  private void createService() {
    api.create(path + "/serviceaccounts", object("ServiceAccount", "probe"));
    JsonObject service =
        JsonObject.of(
            "selector", JsonObject.of("app", SERVER),
            "ports", JsonArray.of(JsonObject.of("port", PORT)));
    JsonObject created =
        api.create(path + "/services", object("Service", SERVER).put("spec", service));
    serviceAddress = created.stringOrEmpty("spec", "clusterIP");
  }

  private void createPod(String name, String node, JsonObject overrides) {
    JsonObject container =
        Json.parseObject(
            """
            {"name": "probe", "imagePullPolicy": "Never",
             "securityContext": {"allowPrivilegeEscalation": false, "readOnlyRootFilesystem": true,
                                 "capabilities": {"drop": ["ALL"]}}}
            """);
    container.put("image", ImageArchive.KUBIA);
    overrides.forEach(container::put);
    JsonObject podSpec =
        Json.parseObject(
            """
            {"serviceAccountName": "probe", "automountServiceAccountToken": false,
             "restartPolicy": "Never", "terminationGracePeriodSeconds": 1,
             "tolerations": [{"operator": "Exists"}],
             "securityContext": {"runAsNonRoot": true, "seccompProfile": {"type": "RuntimeDefault"}}}
            """);
    podSpec.ensureObject("securityContext").put("runAsUser", NOBODY_UID);
    podSpec.put("nodeName", node).put("activeDeadlineSeconds", MAX_AGE.toSeconds());
    JsonObject pod =
        object("Pod", name).put("spec", podSpec.put("containers", JsonArray.of(container)));
    pod.ensureObject("metadata").put("labels", JsonObject.of("app", name));
    api.create(path + "/pods", pod);
  }

  private static JsonObject object(String kind, String name) {
    return JsonObject.of("apiVersion", "v1", "kind", kind, "metadata", JsonObject.of("name", name));
  }

  private static JsonObject container(JsonObject pod) {
    return pod.objectOrEmpty("status").objects("containerStatuses").stream()
        .findFirst()
        .orElse(JsonObject.of());
  }

  private static boolean isRunning(JsonObject pod) {
    return container(pod).at("state", "running") != null
        && !pod.objectOrEmpty("status").objects("podIPs").isEmpty();
  }

  private static boolean isRejected(JsonObject pod) {
    return pod.stringOrEmpty("status", "phase").equals("Failed")
        || container(pod).stringOrEmpty("state", "waiting", "reason").equals("ErrImageNeverPull");
  }

  private static Pod pod(JsonObject pod) {
    return new Pod(
        DoctorApiClient.name(pod),
        pod.stringOrEmpty("spec", "nodeName"),
        pod.objectOrEmpty("status").objects("podIPs").stream()
            .map(ip -> ip.string("ip", ""))
            .toList(),
        container(pod).string("containerID", "").replaceFirst(".*://", ""));
  }

  private CheckResult notRunning(JsonObject pod) {
    String node = pod.stringOrEmpty("spec", "nodeName");
    Stream<String> events =
        api.list(path + "/events").reversed().stream()
            .filter(event -> event.string("type", "").equals("Warning"))
            .filter(
                event -> DoctorApiClient.name(pod).equals(event.stringAt("involvedObject", "name")))
            .map(event -> event.string("message", ""));
    String reason =
        Stream.concat(
                Stream.of(
                    pod.stringOrEmpty("status", "message"),
                    container(pod).stringOrEmpty("state", "waiting", "message"),
                    container(pod).stringOrEmpty("state", "terminated", "message")),
                events)
            .filter(message -> !message.isEmpty())
            .findFirst()
            .orElse("its kubelet reports no reason");
    return CheckResult.fail(
        "a pod on " + node + " did not start: " + reason,
        "read the logs of the kubelet and containerd of %s; '%s status' there lists them"
            .formatted(node, ProgramName.NAME));
  }

  /** Has the kubelet pull an image. The pod's command does not exist, so the image never runs. */
  CheckResult pull(String image) throws InterruptedException {
    createPod(
        "pull",
        server().node(),
        JsonObject.of(
            "image", image, "imagePullPolicy", "Always", "command", JsonArray.of("/" + namespace)));
    while (true) {
      JsonObject pod = api.get(path + "/pods/pull");
      JsonObject container = container(pod);
      String waiting = container.stringOrEmpty("state", "waiting", "reason");
      if (waiting.contains("Image") || waiting.equals("RegistryUnavailable")) {
        return CheckResult.fail(
            "cannot pull " + image + ": " + container.stringOrEmpty("state", "waiting", "message"),
            "check the image name and the settings in '" + ProgramName.NAME + " registry show'");
      }
      if (container.at("state", "terminated") != null || waiting.endsWith("ContainerError")) {
        return CheckResult.ok(server().node() + " pulled " + image);
      }
      if (isRejected(pod)) {
        return notRunning(pod);
      }
      Thread.sleep(POLL_INTERVAL);
    }
  }

  Pod server() {
    return pods.stream().filter(pod -> pod.name().equals(SERVER)).findFirst().orElseThrow();
  }

  List<Pod> clients() {
    return pods.stream().filter(pod -> !pod.name().equals(SERVER)).toList();
  }

  /** Returns the client pods on this host, in which commands can run. */
  List<Pod> localClients() {
    return clients().stream().filter(pod -> localNodes.contains(pod.node())).toList();
  }

  String serviceAddress() {
    return serviceAddress;
  }

  /** Runs a command through the container runtime, which works even if the network is broken. */
  CommandRunner.Result exec(Pod pod, Duration timeout, List<String> command) {
    List<String> bounded = new ArrayList<>(List.of("timeout", Long.toString(timeout.toSeconds())));
    bounded.addAll(command);
    try (CriClient runtime = CriClient.open(spec.layout().runtimeSocket(pod.node()))) {
      ExecSyncResponse response =
          runtime.execSync(pod.container(), bounded, DoctorCheck.DEFAULT_TIMEOUT.toSeconds());
      return new CommandRunner.Result(
          response.getExitCode(),
          response.getStdout().toStringUtf8(),
          response.getStderr().toStringUtf8());
    }
  }

  /** Starts the deletion of the namespace, once. Also runs as a shutdown hook. */
  void delete() {
    lifecycle.lock();
    try {
      if (mayExist && !isDeleted) {
        api.delete(path);
      }
    } catch (ApiException failed) {
      LOG.warn(
          "cannot delete the namespace {}; the next run will: {}", namespace, failed.getMessage());
    } finally {
      isDeleted = true;
      lifecycle.unlock();
    }
  }
}
