package kontiki.node.setup.maintenance.backup;

import io.fabric8.kubernetes.api.model.Secret;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import kontiki.base.time.Deadline;
import kontiki.node.cri.CriException;
import kontiki.node.setup.host.system.Command;
import kontiki.node.setup.host.system.ErrorText;
import kontiki.node.setup.host.system.Host;
import kontiki.node.setup.host.system.LocalHost;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.LocalNode;
import kontiki.node.setup.supervisor.HealthProbe.Outcome;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.ApiTransport;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.Json;
import kontiki.pki.ca.SecretCipher;
import org.jspecify.annotations.Nullable;

/**
 * Carries a task from a control plane to a node, and its progress and result back.
 *
 * <p>The task is in a Secret that the node may read, encrypted with a key for this task alone. A
 * request with that key makes the kubelet run {@code kontiki backup task}, and returns that
 * command's output. So reading Secrets reveals no task, and calling the kubelet forges none.
 * Stateless.
 */
public record NodeTaskChannel(ClusterSpec spec, ApiClient client) implements NodeChannel {
  private static final Duration HEARTBEAT = Duration.ofSeconds(5);
  private static final Duration SILENCE_TIMEOUT = Duration.ofMinutes(3);

  /** How long a node may take besides its namespaces' budgets, which bounds a faulty one. */
  private static final Duration EXTRA_TIME = Duration.ofHours(1);

  private static final int MAX_LINE_BYTES = 4 << 20;
  private static final String SECRET_PREFIX = "kontiki-backup-task-";
  private static final String RBAC = "rbac.authorization.k8s.io";

  /** One line of the output. A heartbeat has no fields. */
  record Message(
      @Nullable String progress, NodeTask.@Nullable Result result, @Nullable String error) {}

  private static String secretName(String node) {
    return SECRET_PREFIX + UUID.nameUUIDFromBytes(node.getBytes(StandardCharsets.UTF_8));
  }

  /** Deletes the tasks that a release before 2.0.0 left in clear when its backup was killed. */
  static void deleteClearTasks(ClusterApi api) {
    String clearStart =
        Base64.getEncoder().encodeToString("{\"destination\":".getBytes(StandardCharsets.US_ASCII));
    for (JsonObject task :
        api.list(
            SystemObjects.SECRETS,
            "",
            secret ->
                secret.stringOrEmpty("metadata", "name").startsWith(SECRET_PREFIX)
                    && secret.stringOrEmpty("data", SystemObjects.KEY).startsWith(clearStart))) {
      api.delete(
          SystemObjects.SECRETS + "/" + task.stringOrEmpty("metadata", "name"),
          task.stringOrEmpty("metadata", "uid"));
    }
  }

  private ClusterApi api() {
    return new HttpClusterApi(client);
  }

  @Override
  public List<String> localNodes() {
    return spec.localNodes().stream().map(LocalNode::name).toList();
  }

  @Override
  public Map<String, Outcome> runAll(Map<String, NodeTask> tasks, Consumer<String> progress) {
    Map<String, Future<Outcome>> started = new TreeMap<>();
    try (ExecutorService local = Executors.newSingleThreadExecutor();
        ExecutorService remote = Executors.newFixedThreadPool(PARALLEL_NODES)) {
      tasks.forEach((node, task) ->
          started.put(
              node,
              (localNodes().contains(node) ? local : remote)
                  .submit(() -> tryRun(node, task, progress))));
    }
    Map<String, Outcome> outcomes = new TreeMap<>();
    started.forEach((node, outcome) ->
        outcomes.put(
            node,
            outcome.state() == Future.State.SUCCESS
                ? outcome.resultNow()
                : new Failed(ErrorText.oneLine("" + outcome.exceptionNow()))));
    return outcomes;
  }

  @Override
  public NodeTask.Result run(String node, NodeTask task, Consumer<String> progress)
      throws IOException {
    if (localNodes().contains(node)) {
      return runHere(node, task, progress);
    }
    JsonObject object =
        api()
            .find(ClusterApi.NODES, node)
            .orElseThrow(() -> new IOException("the Node was deleted"));
    if (object.objectOrEmpty("status").objects("conditions").stream()
        .noneMatch(condition ->
            "Ready".equals(condition.string("type"))
                && !"Unknown".equals(condition.string("status")))) {
      throw new IOException("it is not running");
    }
    try {
      allowToRead(node, object.stringOrEmpty("metadata", "uid"));
      SecretCipher cipher = SecretCipher.random();
      SystemObjects.writeSecret(api(), secretName(node), task, cipher);
      try {
        return call(node, cipher, Deadline.after(timeLimit(task)), progress);
      } finally {
        client
            .resource(Secret.class)
            .inNamespace("kube-system")
            .deleteIfPresent(secretName(node), DeleteOptions.DEFAULT);
      }
    } catch (IllegalArgumentException malformed) {
      throw new IOException(malformed.getMessage(), malformed);
    }
  }

  private static Duration timeLimit(NodeTask task) {
    NodeTask.Save save = task.save();
    return save == null
        ? Command.NO_TIMEOUT
        : EXTRA_TIME.plusSeconds(
            save.limits().budgets().values().stream().mapToLong(NodeTask.Budget::seconds).sum());
  }

  private NodeTask.Result runHere(String node, NodeTask task, Consumer<String> progress)
      throws IOException {
    Host host = new LocalHost();
    ClusterDataDirLayout layout = spec.layout();
    Function<String, ContainerRuntime> runtimes = ContainerdRuntime.opener(host, layout);
    try (WorkDirectory work = WorkDirectory.lock(layout, NodeTaskRunner.LOCK);
        ContainerRuntime runtime = runtimes.apply(node)) {
      PodControl.recover(host, layout, runtimes, true)
          .forEach(error -> progress.accept("warning: " + error));
      return new NodeTaskRunner(
              new NodeContext(host, api(), runtime, layout, node, progress),
              (directory, withImages) -> HostFiles.stage(spec, directory, withImages))
          .run(task, work.path());
    }
  }

  private void allowToRead(String node, String uid) {
    String name = secretName(node);
    JsonObject rule =
        JsonObject.of("apiGroups", List.of(""), "resources", List.of("secrets"))
            .put("resourceNames", List.of(name))
            .put("verbs", List.of("list"));
    JsonObject user = JsonObject.of("kind", "User", "name", "system:node:" + node);
    JsonObject owner =
        JsonObject.of("apiVersion", "v1", "kind", "Node", "name", node).put("uid", uid);
    for (JsonObject object :
        List.of(
            SystemObjects.object(RBAC + "/v1", "Role", name).put("rules", List.of(rule)),
            SystemObjects.object(RBAC + "/v1", "RoleBinding", name)
                .put("roleRef", JsonObject.of("apiGroup", RBAC, "kind", "Role", "name", name))
                .put("subjects", List.of(user)))) {
      object.ensureObject("metadata").put("ownerReferences", List.of(owner));
      String plural = object.string("kind", "").toLowerCase(Locale.ROOT) + "s";
      api().apply("/apis/" + RBAC + "/v1/namespaces/kube-system/" + plural, object);
    }
  }

  private NodeTask.Result call(
      String node, SecretCipher cipher, Deadline deadline, Consumer<String> progress)
      throws IOException {
    byte[] key = cipher.key().getBytes(StandardCharsets.US_ASCII);
    ApiRequest request =
        ApiRequest.of("POST", "/api/v1/nodes/" + node + "/proxy/backup/task", "text/plain", key)
            .withTimeout(SILENCE_TIMEOUT);
    try (ApiTransport.Answer response = client.raw(request);
        var timer = new ScheduledThreadPoolExecutor(1, Thread.ofVirtual().factory())) {
      if (response.status() == 404) {
        throw new IOException("its kubelet cannot take backups: upgrade it to this release");
      }
      if (response.status() != 200) {
        throw ApiClient.exceptionFor(response.status(), response.body().readNBytes(1 << 16));
      }
      timer.setRemoveOnCancelPolicy(true);
      InputStream in = new BufferedInputStream(response.body());
      while (true) {
        deadline.check("its task");
        var timeout =
            timer.schedule(response::close, SILENCE_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        Message message;
        try {
          message = Json.read(readLine(in), Message.class);
        } finally {
          timeout.cancel(false);
        }
        if (message.error() != null) {
          throw new IOException(ErrorText.oneLine(message.error()));
        } else if (message.result() != null) {
          return message.result();
        } else if (message.progress() != null) {
          progress.accept(ErrorText.oneLine(message.progress()));
        }
      }
    }
  }

  private static byte[] readLine(InputStream in) throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0 || line.size() > MAX_LINE_BYTES) {
        throw new IOException("its task ended without a result: see its kubelet's log");
      }
      line.write(next);
    }
    return line.toByteArray();
  }

  /** Reads the line with the task's key, which the kubelet passes on from the request. */
  public static SecretCipher readKey(InputStream in) throws IOException {
    return new SecretCipher(new String(readLine(in), StandardCharsets.US_ASCII));
  }

  private NodeTask readTask(String node, SecretCipher cipher) throws IOException {
    byte[] json =
        api()
            .find(SystemObjects.SECRETS, secretName(node))
            .flatMap(secret -> SystemObjects.decrypt(secret, cipher))
            .orElseThrow(() -> new IOException("there is no task for this node and this request"));
    try {
      return Json.read(json, NodeTask.class);
    } catch (IllegalArgumentException invalid) {
      // The parser's message could quote a password.
      throw new IOException("it cannot read its task: upgrade it to the control plane's release");
    }
  }

  /** Runs the task that waits for this host's node, and writes its messages. */
  public void serve(SecretCipher cipher, PrintWriter out) {
    Consumer<Message> send = message -> out.println(Json.text(message));
    String node = spec.network().node();
    try (var timer = Executors.newSingleThreadScheduledExecutor(Thread.ofVirtual().factory())) {
      var _ =
          timer.scheduleAtFixedRate(
              () -> send.accept(new Message(null, null, null)),
              0,
              HEARTBEAT.toSeconds(),
              TimeUnit.SECONDS);
      NodeTask task = readTask(node, cipher);
      NodeTask.Result result =
          runHere(node, task, text -> send.accept(new Message(text, null, null)));
      send.accept(new Message(null, result, null));
    } catch (IOException | ApiException | CriException failed) {
      send.accept(new Message(null, null, String.valueOf(failed.getMessage())));
    }
  }
}
