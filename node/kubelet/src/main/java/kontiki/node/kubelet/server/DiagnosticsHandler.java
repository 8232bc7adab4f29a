package kontiki.node.kubelet.server;

import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import kontiki.base.zpages.ZPages;
import kontiki.node.cri.CriException;
import kontiki.node.cri.CriRuntime;
import kontiki.node.kubelet.plan.ContainerInstance;
import kontiki.node.kubelet.pod.PodWorkers;
import kontiki.node.kubelet.runtime.PodPaths;
import kontiki.node.kubelet.settings.KubeletConfig;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.Timestamps;
import kontiki.pki.transport.Headers;
import kontiki.pki.transport.HttpExchange;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Serves {@code /statusz}, {@code /flagz}, the node's logs and container checkpoints. Thread-safe.
 */
public final class DiagnosticsHandler {
  private static final int MAX_LOG_REQUESTS = 4;

  private final KubeletConfig config;
  private final PodWorkers pods;
  private final CriRuntime runtime;
  private final @Nullable CommandSpec command;
  private final InstantSource clock;
  private final Semaphore logRequests = new Semaphore(MAX_LOG_REQUESTS);

  public DiagnosticsHandler(
      KubeletConfig config,
      PodWorkers pods,
      CriRuntime runtime,
      @Nullable CommandSpec command,
      InstantSource clock) {
    this.config = config;
    this.pods = pods;
    this.runtime = runtime;
    this.command = command;
    this.clock = clock;
  }

  void page(HttpExchange exchange) {
    var page =
        new ZPages("kubelet", command, "/configz", "/healthz", "/metrics")
            .respond(exchange.path(), exchange.header("accept").orElse(""))
            .orElseThrow(() -> KubeletServer.notFound(exchange));
    exchange.respond(page.status(), Headers.of("content-type", page.contentType()), page.body());
  }

  void logs(HttpExchange exchange) throws IOException {
    if (!config.settings().server().systemLogs()) {
      throw new KubeletHttpException(405, "logs endpoint is disabled.");
    }
    if (!logRequests.tryAcquire()) {
      throw new KubeletHttpException(429, "too many requests for the node's logs: retry later");
    }
    try {
      new NodeLogReader(
              new PodPaths(config.rootDir(), config.logDir()).toNodePath(Path.of("/var/log")),
              type ->
                  exchange.stream(
                      200,
                      Headers.of("content-type", type).with("x-content-type-options", "nosniff")))
          .serve(
              exchange.path().substring("/logs".length()),
              exchange.query(),
              config.settings().server().systemLogQueries());
    } finally {
      logRequests.release();
    }
  }

  /** Handles {@code POST /checkpoint/NAMESPACE/POD/CONTAINER} (KEP-2008). */
  void checkpoint(HttpExchange exchange, String[] path) throws IOException {
    if (path.length != 4) {
      throw KubeletServer.notFound(exchange);
    }
    KubeletServer.requirePost(exchange);
    Pod pod =
        pods.find(path[1], path[2])
            .orElseThrow(() -> new KubeletHttpException(404, "pod does not exist"));
    ContainerInstance run = pods.runtimeState(pod.getMetadata().getUid()).newest(path[3]);
    if (run == null) {
      throw new KubeletHttpException(404, "container " + path[3] + " does not exist");
    }
    String timeout = exchange.query("timeout").orElse("0");
    if (!timeout.matches("\\d{1,9}")) {
      throw new KubeletHttpException(404, "cannot parse value of timeout parameter");
    }
    // An archive has the container's memory, with its secrets.
    Path directory =
        Files.setPosixFilePermissions(
            Files.createDirectories(config.rootDir().resolve("checkpoints")),
            PosixFilePermissions.fromString("rwx------"));
    String archive =
        directory
            .resolve(
                "checkpoint-%s_%s-%s-%s.tar"
                    .formatted(path[2], path[1], path[3], Timestamps.format(clock.instant())))
            .toString();
    try {
      runtime.checkpointContainer(run.id(), archive, Long.parseLong(timeout));
    } catch (CriException failure) {
      throw new KubeletHttpException(
          500,
          "checkpointing of %s/%s/%s failed (%s)"
              .formatted(path[1], path[2], path[3], failure.getMessage()));
    }
    KubeletServer.respondJson(exchange, Json.write(Map.of("items", List.of(archive))));
  }
}
