package kontiki.orchestrator.compose.run;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import kontiki.base.time.Poller;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.stream.RemoteCommand;
import kontiki.orchestrator.cli.stream.RemoteProcess;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiTransport;
import kontiki.orchestrator.compose.load.ComposeException;
import kontiki.orchestrator.compose.translate.ObjectKind;
import kontiki.orchestrator.compose.translate.ObjectNames;
import kontiki.orchestrator.compose.translate.ProjectObject;
import kontiki.orchestrator.compose.translate.ServicePlan;

/**
 * The container of {@code run}, which is a Job. A client can attach only to a container that
 * already runs, so the output comes from the log, which has it from the first byte.
 */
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

  /**
   * Connects the standard streams until the container exits, and returns its exit code. For binary
   * output that is never 0, because the log has lost each CR before a LF.
   */
  public int attach(ServicePod pod, boolean stdin, boolean tty)
      throws IOException, InterruptedException {
    AtomicBoolean binary = new AtomicBoolean();
    if (tty && pod.isRunning()) {
      attachTerminal(pod);
    } else {
      printOutput(
          pod,
          stdin && pod.isRunning(),
          (content, isError) -> {
            RemoteCommand.printStandard(content, isError);
            if (!isError && IntStream.range(0, content.length).anyMatch(i -> content[i] == 0)) {
              binary.set(true);
            }
          });
    }
    JsonObject exit =
        await(STATUS_TIMEOUT, OneOffContainer::hasExited, "lost the connection")
            .state()
            .objectOrEmpty("terminated");
    if (exit.string("reason", "").equals("StartError")) {
      notices.accept("error: " + plan.name() + " cannot start: " + exit.string("message", ""));
      return 1;
    }
    if (binary.get()) {
      notices.accept(
          "error: the output is binary, which 'run' can damage; use 'exec', or write it to a"
              + " volume");
    }
    return (int) Math.max(exit.integer("exitCode", 1), binary.get() ? 1 : 0);
  }

  private void attachTerminal(ServicePod pod) throws IOException, InterruptedException {
    notices.accept("If you don't see a command prompt, try pressing enter.");
    boolean printedLog = false;
    // In this order no line is lost, but one that is written in between appears twice.
    try (RemoteProcess process =
        RemoteProcess.open(client.connection(), pod.path("attach"), true, true)) {
      client.connection().print(pod.path("log"));
      printedLog = true;
      new RemoteCommand(true, true, notices).run(process);
    } catch (IOException | ApiException e) {
      failUnlessExited(e);
      if (!printedLog) {
        client.connection().print(pod.path("log"));
      }
    }
  }

  /** Returns when the log has ended, or when any stream fails. */
  private void printOutput(ServicePod pod, boolean stdin, RemoteProcess.Output output)
      throws IOException, InterruptedException {
    var tasks = new ExecutorCompletionService<String>(Thread::startVirtualThread);
    Set<String> open =
        new HashSet<>(splitsStreams(pod) ? List.of("Stdout", "Stderr") : List.of("All"));
    for (String stream : open) {
      var _ =
          tasks.submit(() -> {
            printLog(pod, stream, output);
            return stream;
          });
    }
    if (stdin) {
      var _ =
          tasks.submit(() -> {
            sendInput(pod);
            return "Stdin";
          });
    }
    try {
      while (!open.isEmpty()) {
        open.remove(tasks.take().get());
      }
    } catch (ExecutionException e) {
      throw new IOException(Objects.requireNonNullElse(e.getCause(), e).getMessage(), e);
    }
  }

  /** A kubelet that knows the option refuses this combination. Others ignore the option. */
  private boolean splitsStreams(ServicePod pod) throws IOException {
    try (ApiTransport.Answer response =
        client.connection().open(pod.path("log") + "&stream=Stdout&tailLines=0", "*/*")) {
      if (response.status() < 300) {
        notices.accept("Warning: this node's kubelet merges standard error into standard output");
      }
      return response.status() >= 300;
    }
  }

  private void printLog(ServicePod pod, String stream, RemoteProcess.Output output)
      throws IOException {
    try (ApiTransport.Answer response =
            client.connection().stream(pod.path("log") + "&follow=true&stream=" + stream, "*/*");
        InputStream log = response.body()) {
      byte[] buffer = new byte[32 << 10];
      for (int length = log.read(buffer); length >= 0; length = log.read(buffer)) {
        output.write(Arrays.copyOf(buffer, length), stream.equals("Stderr"));
      }
    }
  }

  private void sendInput(ServicePod pod) throws IOException, InterruptedException {
    try {
      new RemoteCommand(System.in, (_, _) -> {}).run(client.connection(), pod.path("attach"));
    } catch (IOException | ApiException e) {
      failUnlessExited(e);
    }
  }

  /** Attaching fails if the container has just exited. */
  private void failUnlessExited(Exception failure) throws IOException, InterruptedException {
    boolean forbidden = failure instanceof ApiException refused && refused.isForbidden();
    if (forbidden
        || !new Poller(STATUS_TIMEOUT, POLL_INTERVAL)
            .await(() -> pods(status()).anyMatch(OneOffContainer::hasExited))) {
      throw new IOException(
          "cannot attach to " + plan.name() + ": " + failure.getMessage(), failure);
    }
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
