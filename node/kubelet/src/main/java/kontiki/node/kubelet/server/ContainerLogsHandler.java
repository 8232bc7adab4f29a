package kontiki.node.kubelet.server;

import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.ContainerStateWaiting;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import kontiki.node.cri.CriException;
import kontiki.node.kubelet.plan.ContainerInstance;
import kontiki.node.kubelet.plan.PodRuntimeState;
import kontiki.node.kubelet.pod.PodWorkers;
import kontiki.node.kubelet.runtime.PodPaths;
import kontiki.orchestrator.client.Timestamps;
import kontiki.pki.transport.Headers;
import kontiki.pki.transport.HttpExchange;
import kontiki.pki.transport.ResponseBody;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves container logs. Thread-safe; blocks while following a log. */
public final class ContainerLogsHandler {
  private static final Logger LOG = LoggerFactory.getLogger(ContainerLogsHandler.class);

  private final PodWorkers pods;
  private final PodPaths paths;
  private final InstantSource clock;

  public ContainerLogsHandler(PodWorkers pods, PodPaths paths, InstantSource clock) {
    this.pods = pods;
    this.paths = paths;
    this.clock = clock;
  }

  /** Handles {@code /containerLogs/NAMESPACE/POD/CONTAINER}. */
  void logs(HttpExchange exchange, String[] path) throws IOException {
    if (path.length != 4) {
      throw new KubeletHttpException(
          400, "the path must be /containerLogs/NAMESPACE/POD/CONTAINER");
    }
    Pod pod =
        pods.find(path[1], path[2])
            .orElseThrow(
                () -> new KubeletHttpException(404, "pod \"%s\" not found".formatted(path[2])));
    String container = path[3];
    String uid = pod.getMetadata().getUid();
    PodRuntimeState runs = pods.runtimeState(uid);
    Optional<ContainerStatus> status = pods.status(uid).flatMap(all -> statusOf(all, container));
    ContainerInstance run =
        flag(exchange, "previous")
            ? previousRun(pod, runs, container, status)
            : currentRun(pod, runs, container, status);
    ContainerLogStreamer.Options options = options(exchange);
    Path file = paths.logs(pod.getMetadata()).resolve(PodPaths.logFile(container, run.attempt()));
    if (Files.notExists(file) && PodPaths.rotatedLogs(file).isEmpty() && run.exited()) {
      throw new KubeletHttpException(
          404, "the log of container \"" + container + "\" no longer exists");
    }
    ResponseBody body =
        exchange.stream(200, Headers.of("content-type", "text/plain; charset=utf-8"));
    Thread reader = Thread.currentThread();
    if (options.follow()) {
      exchange.onClose(reader::interrupt);
    }
    try {
      ContainerLogStreamer.write(file, options, () -> mayStillWrite(uid, run), body);
    } catch (IOException disconnected) {
      LOG.debug(
          "container={} event=log-client-disconnected error={}",
          container,
          disconnected.toString());
    }
  }

  /** A container keeps running while the container runtime restarts. */
  private boolean mayStillWrite(String uid, ContainerInstance run) {
    try {
      return pods.runtimeState(uid).containers().stream()
          .anyMatch(now -> now.id().equals(run.id()) && !now.exited());
    } catch (CriException unavailable) {
      LOG.debug("container={} event=state-unknown error={}", run.name(), unavailable.getMessage());
      return true;
    }
  }

  /** Returns the run in {@code lastState}. During a restart backoff, that is the newest run. */
  private static ContainerInstance previousRun(
      Pod pod, PodRuntimeState runs, String container, Optional<ContainerStatus> status) {
    String id =
        status
            .map(ContainerStatus::getLastState)
            .map(ContainerState::getTerminated)
            .map(ContainerStateTerminated::getContainerID)
            .orElse("");
    return runs.instancesOf(container).stream()
        .filter(run -> id.endsWith("://" + run.id()))
        .findFirst()
        .orElseThrow(() ->
            new KubeletHttpException(
                400,
                "previous terminated container \"%s\" in pod \"%s\" not found"
                    .formatted(container, pod.getMetadata().getName())));
  }

  private static ContainerInstance currentRun(
      Pod pod, PodRuntimeState runs, String container, Optional<ContainerStatus> status) {
    ContainerInstance newest = runs.newest(container);
    if (newest == null) {
      boolean terminated =
          status.map(ContainerStatus::getState).map(ContainerState::getTerminated).isPresent();
      throw new KubeletHttpException(
          400,
          "container \"%s\" in pod \"%s\" is %s"
              .formatted(
                  container,
                  pod.getMetadata().getName(),
                  terminated ? "terminated" : "waiting to start: " + waitingReason(status)));
    }
    return newest;
  }

  private static Optional<ContainerStatus> statusOf(PodStatus status, String container) {
    return Stream.of(
            status.getInitContainerStatuses(),
            status.getContainerStatuses(),
            status.getEphemeralContainerStatuses())
        .flatMap(List::stream)
        .filter(one -> container.equals(one.getName()))
        .findFirst();
  }

  /** Returns the waiting reason, worded as in the upstream kubelet. */
  private static String waitingReason(Optional<ContainerStatus> status) {
    String reason =
        status
            .map(ContainerStatus::getState)
            .map(ContainerState::getWaiting)
            .map(ContainerStateWaiting::getReason)
            .orElse("ContainerCreating");
    return switch (reason) {
      case "ErrImagePull" -> "image can't be pulled";
      case "ImagePullBackOff" -> "trying and failing to pull image";
      default -> reason;
    };
  }

  private ContainerLogStreamer.Options options(HttpExchange exchange) {
    Instant since =
        exchange
            .query("sinceSeconds")
            .map(seconds ->
                clock
                    .instant()
                    .minusSeconds(Math.min(number("sinceSeconds", seconds), Integer.MAX_VALUE)))
            .or(() -> exchange.query("sinceTime").map(ContainerLogsHandler::time))
            .orElse(null);
    return new ContainerLogStreamer.Options(
        flag(exchange, "follow"),
        flag(exchange, "timestamps"),
        exchange
            .query("tailLines")
            .or(() -> exchange.query("tail"))
            .filter(text -> !text.equals("all"))
            .map(text -> number("tailLines", text))
            .orElse(-1L),
        exchange.query("limitBytes").map(text -> number("limitBytes", text)).orElse(-1L),
        since,
        stream(exchange));
  }

  private static String stream(HttpExchange exchange) {
    String stream = exchange.query("stream").orElse("All");
    if (!stream.matches("All|Stdout|Stderr")) {
      throw new KubeletHttpException(400, "stream must be All, Stdout or Stderr");
    }
    if (!stream.equals("All") && exchange.query("tailLines").isPresent()) {
      throw new KubeletHttpException(400, "tailLines cannot be combined with a single stream");
    }
    return stream;
  }

  private static boolean flag(HttpExchange exchange, String name) {
    Optional<String> value = exchange.query(name);
    return value.isPresent() && !value.get().equals("false") && !value.get().equals("0");
  }

  private static long number(String name, String text) {
    if (!text.matches("\\d{1,18}")) {
      throw new KubeletHttpException(400, name + " must be a non-negative integer: " + text);
    }
    return Long.parseLong(text);
  }

  private static Instant time(String text) {
    String error = "sinceTime must be an RFC 3339 timestamp: " + text;
    return Timestamps.parse(text).orElseThrow(() -> new KubeletHttpException(400, error));
  }
}
