package kontiki.orchestrator.compose.run;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import kontiki.base.time.Poller;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.stream.ContainerStreams;
import kontiki.orchestrator.compose.load.ComposeException;
import kontiki.orchestrator.compose.translate.ObjectKind;
import kontiki.orchestrator.compose.translate.ObjectNames;
import kontiki.orchestrator.compose.translate.ProjectObject;
import kontiki.orchestrator.compose.translate.ServicePlan;

/** The container of {@code run}, which is a Job. */
public record OneOffContainer(ProjectClient client, ServicePlan plan, Consumer<String> notices) {
  /** How long the kubelet may take to report that a container has exited. */
  private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(60);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  /**
   * Lets the cluster delete all of its objects some time after it exits, even if the client is
   * gone.
   */
  public void deleteAfter(Duration delay) {
    ProjectObject job = status().workload();
    JsonObject owners =
        JsonObject.of(
            "ownerReferences",
            List.of(ProjectObject.ownerReference("batch/v1", "Job", job.json())));
    plan.supporting().stream()
        .filter(object -> object.kind() != ObjectKind.PVC)
        .forEach(object -> client.patchMetadata(object, owners));
    client.merge(
        job, JsonObject.of("spec", JsonObject.of("ttlSecondsAfterFinished", delay.toSeconds())));
  }

  /** Waits until the container runs or has exited. */
  public ServicePod awaitStart(Duration timeout) throws InterruptedException {
    return await(timeout, pod -> pod.isRunning() || hasExited(pod), "did not start");
  }

  /** Connects the standard streams until the container exits, and returns its exit code. */
  public int attach(ServicePod pod) throws IOException, InterruptedException {
    new ContainerStreams(client.connection(), pod.fetched(), this::awaitExit, notices)
        .connect(pod.isRunning());
    JsonObject exit =
        await(STATUS_TIMEOUT, OneOffContainer::hasExited, "lost the connection")
            .state()
            .objectOrEmpty("terminated");
    if (exit.string("reason", "").equals("StartError")) {
      notices.accept("error: " + plan.name() + " cannot start: " + exit.string("message", ""));
      return 1;
    }
    return (int) exit.integer("exitCode", 1);
  }

  private boolean awaitExit() throws InterruptedException {
    return new Poller(STATUS_TIMEOUT, POLL_INTERVAL)
        .await(() -> pods(status()).anyMatch(OneOffContainer::hasExited));
  }

  private ServicePod await(Duration timeout, Predicate<ServicePod> condition, String problem)
      throws InterruptedException {
    var poller = new Poller(timeout, POLL_INTERVAL);
    while (true) {
      ServiceStatus status = status();
      Optional<ServicePod> found = pods(status).filter(condition).findFirst();
      if (found.isPresent()) {
        return found.get();
      }
      if (status.hasFailed() || !poller.pause()) {
        throw new ComposeException(plan.name() + ": " + problem + ": " + status.describe());
      }
    }
  }

  private Stream<ServicePod> pods(ServiceStatus status) {
    return status.pods().stream().map(pod -> new ServicePod(client, pod));
  }

  private static boolean hasExited(ServicePod pod) {
    return pod.state().has("terminated");
  }

  private ServiceStatus status() {
    ProjectObject job =
        client
            .find(plan.workload())
            .orElseThrow(() -> new ComposeException(plan.name() + " has been deleted"));
    return new ServiceStatus(
        job,
        client
            .list(ObjectKind.POD, ObjectNames.selector(client.project(), List.of(plan.name())))
            .stream()
            .filter(pod -> ServiceStatus.isCurrent(pod, job))
            .toList());
  }
}
