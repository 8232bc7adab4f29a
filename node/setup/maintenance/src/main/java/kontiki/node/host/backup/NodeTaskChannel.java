package kontiki.node.host.backup;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Secret;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import kontiki.node.cri.CriException;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.ApiTransport;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.Json;
import org.jspecify.annotations.Nullable;

/**
 * Carries a task from a control plane to a node, and its progress and result back.
 *
 * <p>The task is in a Secret that only that node may read. A request to the kubelet, which has no
 * content, makes it run {@code kontiki backup task}, and returns that command's output. Stateless.
 */
public record NodeTaskChannel(ClusterSpec spec, ApiClient api) {
  private static final Duration HEARTBEAT = Duration.ofSeconds(5);
  private static final Duration SILENCE_TIMEOUT = Duration.ofMinutes(3);
  private static final int MAX_LINE_BYTES = 4 << 20;
  private static final String RBAC = "rbac.authorization.k8s.io";

  /** One line of the output. A heartbeat has no fields. */
  record Message(
      @Nullable String progress, NodeTask.@Nullable Result result, @Nullable String error) {}

  private static String secretName(String node) {
    return "kontiki-backup-task-" + UUID.nameUUIDFromBytes(node.getBytes(StandardCharsets.UTF_8));
  }

  boolean isLocal(String node) {
    return spec.localNodes().stream().anyMatch(local -> local.name().equals(node));
  }

  /** Runs a task on a node, or throws. A local node needs a platform thread. */
  public NodeTask.Result run(Node node, NodeTask task, Consumer<String> progress)
      throws IOException {
    String name = node.getMetadata().getName();
    if (isLocal(name)) {
      return NodeTaskRunner.run(spec, name, task, progress);
    }
    if (node.getStatus() == null
        || node.getStatus().getConditions().stream()
            .anyMatch(one -> one.getType().equals("Ready") && one.getStatus().equals("Unknown"))) {
      throw new IOException("it is not running");
    }
    try {
      allowToRead(node);
      SystemObjects.writeSecret(api, secretName(name), task);
      try {
        return call(name, progress);
      } finally {
        api.resource(Secret.class)
            .inNamespace("kube-system")
            .deleteIfPresent(secretName(name), DeleteOptions.DEFAULT);
      }
    } catch (ApiException | IllegalArgumentException failed) {
      throw new IOException(failed.getMessage(), failed);
    }
  }

  private void allowToRead(Node node) {
    String name = secretName(node.getMetadata().getName());
    JsonObject rule =
        JsonObject.of("apiGroups", List.of(""), "resources", List.of("secrets"))
            .put("resourceNames", List.of(name))
            .put("verbs", List.of("list"));
    JsonObject user =
        JsonObject.of("kind", "User", "name", "system:node:" + node.getMetadata().getName());
    JsonObject owner =
        JsonObject.of("apiVersion", "v1", "kind", "Node", "name", node.getMetadata().getName())
            .put("uid", node.getMetadata().getUid());
    for (JsonObject object :
        List.of(
            SystemObjects.object(RBAC + "/v1", "Role", name).put("rules", List.of(rule)),
            SystemObjects.object(RBAC + "/v1", "RoleBinding", name)
                .put("roleRef", JsonObject.of("apiGroup", RBAC, "kind", "Role", "name", name))
                .put("subjects", List.of(user)))) {
      object.ensureObject("metadata").put("ownerReferences", List.of(owner));
      String plural = object.string("kind", "").toLowerCase(Locale.ROOT) + "s";
      SystemObjects.apply(api, "/apis/" + RBAC + "/v1/namespaces/kube-system/" + plural, object);
    }
  }

  private NodeTask.Result call(String node, Consumer<String> progress) throws IOException {
    ApiRequest request =
        ApiRequest.of("POST", "/api/v1/nodes/" + node + "/proxy/backup", "text/plain", new byte[0])
            .withTimeout(SILENCE_TIMEOUT);
    try (ApiTransport.Answer response = api.raw(request);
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
        var timeout =
            timer.schedule(response::close, SILENCE_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        Message message;
        try {
          message = Json.read(readLine(in), Message.class);
        } finally {
          timeout.cancel(false);
        }
        if (message.error() != null) {
          throw new IOException(MonitoredProcess.oneLine(message.error()));
        } else if (message.result() != null) {
          return message.result();
        } else if (message.progress() != null) {
          progress.accept(MonitoredProcess.oneLine(message.progress()));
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

  /** Runs the task that waits for this host's node, and writes its messages. */
  public void serve(PrintWriter out) {
    Consumer<Message> send = message -> out.println(Json.text(message));
    String node = spec.network().node();
    try (var timer = Executors.newSingleThreadScheduledExecutor(Thread.ofVirtual().factory())) {
      var _ =
          timer.scheduleAtFixedRate(
              () -> send.accept(new Message(null, null, null)),
              0,
              HEARTBEAT.toSeconds(),
              TimeUnit.SECONDS);
      NodeTask task =
          SystemObjects.readSecret(api, secretName(node), NodeTask.class)
              .orElseThrow(() -> new IOException("there is no task for this node"));
      NodeTask.Result result =
          NodeTaskRunner.run(spec, node, task, text -> send.accept(new Message(text, null, null)));
      send.accept(new Message(null, result, null));
    } catch (IOException | ApiException | CriException failed) {
      send.accept(new Message(null, null, String.valueOf(failed.getMessage())));
    }
  }
}
