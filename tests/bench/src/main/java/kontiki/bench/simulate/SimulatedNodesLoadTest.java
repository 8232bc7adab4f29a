package kontiki.bench.simulate;

import static kontiki.orchestrator.cli.simulate.SimulationApiClient.CLEANUP;

import java.io.PrintWriter;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import kontiki.base.time.Poller;
import kontiki.bench.ProgressReporter;
import kontiki.bench.api.BenchNamespace;
import kontiki.bench.api.ProcessUsage;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import kontiki.orchestrator.cli.simulate.SimulatedNodes;
import kontiki.orchestrator.cli.simulate.SimulatedPods;
import kontiki.orchestrator.cli.simulate.SimulationApiClient;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import org.HdrHistogram.AtomicHistogram;

/**
 * Runs one simulation, from node registration to cleanup. Prints a line after each phase, and the
 * request latencies at the end.
 */
final class SimulatedNodesLoadTest implements AutoCloseable {
  static final String NAMESPACE = "kontiki-simulation";

  private static final String NAMESPACES = "/api/v1/namespaces";
  private static final String PODS = NAMESPACES + "/" + NAMESPACE + "/pods";
  private static final String DEPLOYMENTS =
      "/apis/apps/v1/namespaces/" + NAMESPACE + "/deployments";
  private static final String SIMULATED_SELECTOR = "?labelSelector=kontiki.simulated";
  private static final Duration TICK = Duration.ofMillis(100);

  /**
   * A phase fails if it makes no progress for this long. When deleting all pods times out, the
   * namespace controller of Kubernetes can take minutes to try again.
   */
  private static final Duration STALL_TIMEOUT = Duration.ofMinutes(5);

  /** The maximum time for the namespace controller to delete the pods and their events. */
  private static final Duration CLEANUP_TIMEOUT = Duration.ofHours(1);

  private final SimulateNodesOptions options;
  private final SimulationTarget cluster;
  private final ApiClient client;
  private final SimulationApiClient api;
  private final ProgressReporter progress;
  private final PrintWriter out;
  private final SimulatedNodes nodes;
  private final SimulatedPods pods;
  private final ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor();

  SimulatedNodesLoadTest(
      SimulateNodesOptions options,
      SimulationTarget cluster,
      ProgressReporter progress,
      PrintWriter out) {
    this.options = options;
    this.cluster = cluster;
    this.client = cluster.connect();
    this.api = new SimulationApiClient(client);
    this.progress = progress;
    this.out = out;
    InstantSource clock = InstantSource.system();
    this.nodes = new SimulatedNodes(api, clock, options.nodes, options.zones);
    this.pods = new SimulatedPods(client, api, executor, clock, "kontiki.simulated");
  }

  SimulationResult run() throws InterruptedException {
    cleanUp("leftovers of an earlier simulation");
    ProcessUsage before = cluster.usage(client);
    long start = System.nanoTime();
    simulate();
    double seconds = seconds(start);
    ProcessUsage after = cluster.usage(client);
    printLatencies();
    // The counter goes back if the API server restarted, or if another one sent the response.
    double cpuSeconds = after.since(before).cpuSeconds();
    return new SimulationResult(
        cpuSeconds < 0 ? Double.NaN : cpuSeconds,
        after.residentBytes(),
        seconds,
        api.singleObjectP99Millis(),
        api.singleObjectFailures());
  }

  private void simulate() throws InterruptedException {
    api.send("create namespace", "POST", NAMESPACES, BenchNamespace.named(NAMESPACE));
    // Closing waits for the last heartbeats, before their leases are deleted.
    try (ExecutorService background = Executors.newVirtualThreadPerTaskExecutor()) {
      Future<?> heartbeats = startTask(background, nodes::runHeartbeats);
      Future<?> podWatch = startTask(executor, pods::runWatch);
      try {
        registerNodes();
        createPods();
        if (options.lostNodes > 0) {
          simulateNodeLoss();
        }
        deletePods();
      } finally {
        heartbeats.cancel(true);
        podWatch.cancel(true);
      }
    } finally {
      cleanUp("the simulated nodes");
    }
  }

  private interface Task {
    void run() throws InterruptedException;
  }

  private static Future<?> startTask(ExecutorService executor, Task task) {
    return executor.submit(() -> {
      task.run();
      return "";
    });
  }

  private void registerNodes() throws InterruptedException {
    AtomicInteger registered = new AtomicInteger();
    long start = System.nanoTime();
    Future<?> creation =
        startTask(
            executor,
            () ->
                SimulationApiClient.forEachParallel(
                    options.nodes,
                    number -> {
                      nodes.register(number, true, options.nodeIps());
                      registered.incrementAndGet();
                    }));
    await("nodes", options.nodes, registered::get, start, creation);
    printPhase(
        options.nodes + " nodes registered in " + options.zones + " zones", start, options.nodes);
  }

  /** The API server rejects pods until a controller has created their service account. */
  private void awaitServiceAccount() throws InterruptedException {
    String path = NAMESPACES + "/" + NAMESPACE + "/serviceaccounts/default";
    IntSupplier count = () -> exists(path) ? 1 : 0;
    await("service accounts", 1, count, System.nanoTime(), CompletableFuture.completedFuture(""));
  }

  private void createPods() throws InterruptedException {
    awaitServiceAccount();
    long start = System.nanoTime();
    JsonObject template = options.kind.template();
    Future<?> creation =
        startTask(
            executor,
            () -> {
              if (options.deployment) {
                createDeployment(template);
              } else {
                SimulationApiClient.forEachParallel(
                    options.pods, number -> createPod(template, number));
              }
            });
    await("pods scheduled", options.pods, pods::bound, start, creation);
    printPhase(options.pods + " pods scheduled", start, options.pods);
    await("pods running", options.pods, pods::running, start, creation);
    printPhase(options.pods + " pods running", start, options.pods);
  }

  private void createPod(JsonObject template, int number) {
    JsonObject pod = template.deepCopy();
    pod.put("kind", "Pod").put("apiVersion", "v1");
    pod.ensureObject("metadata").put("name", "pod-" + number);
    api.send("create pod", "POST", PODS, pod);
  }

  private void createDeployment(JsonObject template) {
    JsonObject labels = template.ensureObject("metadata").ensureObject("labels");
    JsonObject deployment = ResourceDiscovery.DEPLOYMENTS.newObject("simulated");
    deployment
        .ensureObject("spec")
        .put("replicas", (long) options.pods)
        .put("selector", JsonObject.of("matchLabels", labels.deepCopy()))
        .put("template", template);
    api.send("create deployment", "POST", DEPLOYMENTS, deployment);
  }

  private void simulateNodeLoss() throws InterruptedException {
    int before = pods.terminated();
    nodes.stopHeartbeats(options.lostNodes);
    progress.begin(options.lostNodes + " nodes are unreachable");
    long start = System.nanoTime();
    while (seconds(start) < options.outageSeconds && !progress.isInterrupted()) {
      tick();
      progress.begin(
          String.format(
              Locale.ROOT,
              "%d nodes are unreachable: %,d pods evicted in %.0f s",
              options.lostNodes,
              pods.terminated() - before,
              seconds(start)));
    }
    progress.begin("");
    printLine(
        "%d nodes were unreachable for %d s: %,d pods evicted",
        options.lostNodes, options.outageSeconds, pods.terminated() - before);
  }

  private void deletePods() throws InterruptedException {
    long start = System.nanoTime();
    int existing = pods.present();
    Future<?> deletion =
        startTask(
            executor,
            () -> {
              if (options.deployment) {
                JsonObject none = JsonObject.of("spec", JsonObject.of("replicas", 0L));
                api.send("scale deployment", "PATCH", DEPLOYMENTS + "/simulated/scale", none);
              } else {
                String namespace = NAMESPACES + "/" + NAMESPACE;
                api.send("delete namespace", "DELETE", namespace, new JsonObject());
              }
            });
    await("pods deleted", existing, () -> existing - pods.present(), start, deletion);
    printPhase(existing + " pods deleted", start, existing);
  }

  /** Waits until a count reaches its target. Fails if the task fails or progress stalls. */
  private void await(String label, int target, IntSupplier count, long start, Future<?> task)
      throws InterruptedException {
    int last = -1;
    long lastProgress = System.nanoTime();
    progress.begin(label);
    for (int now = count.getAsInt(); now < target; now = count.getAsInt()) {
      if (progress.isInterrupted()) {
        throw new InterruptedException("interrupted");
      }
      if (task.state() == Future.State.FAILED
          && task.exceptionNow() instanceof RuntimeException failure) {
        throw failure;
      }
      pods.checkWatch();
      if (now != last) {
        last = now;
        lastProgress = System.nanoTime();
      } else if (System.nanoTime() - lastProgress > STALL_TIMEOUT.toNanos()) {
        throw new IllegalStateException(
            String.format(
                Locale.ROOT,
                "%,d of %,d %s, and no progress for %d s: see the control plane logs",
                now,
                target,
                label,
                STALL_TIMEOUT.toSeconds()));
      }
      progress.show(now, seconds(start));
      tick();
    }
  }

  /** Pauses between two polls. Fails if a control plane process has exited. */
  private void tick() throws InterruptedException {
    cluster.checkRunning();
    Thread.sleep(TICK);
  }

  /** Deletes the namespace and all simulated nodes, and waits until the namespace is gone. */
  private void cleanUp(String label) throws InterruptedException {
    progress.begin("removing " + label);
    api.trySend(CLEANUP, "DELETE", SimulatedNodes.NODES + SIMULATED_SELECTOR, new JsonObject());
    api.trySend(CLEANUP, "DELETE", SimulatedNodes.LEASES + SIMULATED_SELECTOR, new JsonObject());
    if (namespaceExists()) {
      api.trySend(CLEANUP, "DELETE", PODS + "?gracePeriodSeconds=0", new JsonObject());
      api.trySend(CLEANUP, "DELETE", NAMESPACES + "/" + NAMESPACE, new JsonObject());
    }
    var poller = new Poller(CLEANUP_TIMEOUT, TICK);
    while (namespaceExists()) {
      cluster.checkRunning();
      if (!poller.pause()) {
        throw new IllegalStateException(
            "namespace %s is still terminating after %s minutes: see the controller manager's log"
                .formatted(NAMESPACE, CLEANUP_TIMEOUT.toMinutes()));
      }
    }
  }

  private boolean namespaceExists() {
    return exists(NAMESPACES + "/" + NAMESPACE);
  }

  private boolean exists(String path) {
    try {
      return client.get(path).length > 0;
    } catch (ApiException e) {
      if (e.isNotFound()) {
        return false;
      }
      throw e;
    }
  }

  private void printPhase(String label, long start, int count) {
    progress.begin("");
    double seconds = seconds(start);
    printLine(
        "%-44s after %6.1f s, %,6.0f/s; server RSS %,.0f MB",
        label,
        seconds,
        count / seconds,
        SimulationTarget.apiServerUsage(client).residentBytes() / 1e6);
  }

  private void printLine(String format, Object... arguments) {
    out.println(String.format(Locale.ROOT, format, arguments));
    out.flush();
  }

  private static double seconds(long since) {
    return (System.nanoTime() - since) / 1e9;
  }

  private void printLatencies() {
    progress.begin("");
    printLine("%n%-24s %9s %9s %9s %9s", "latency in ms", "p50", "p99", "max", "calls");
    for (var one : api.latencies().entrySet()) {
      AtomicHistogram micros = one.getValue();
      printLine(
          "%-24s %9.1f %9.1f %9.1f %,9d",
          one.getKey(),
          micros.getValueAtPercentile(50) / 1e3,
          micros.getValueAtPercentile(99) / 1e3,
          micros.getMaxValue() / 1e3,
          micros.getTotalCount());
    }
    printLine(
        "longest time between two heartbeats of a node: %d s",
        nodes.longestHeartbeatInterval().toSeconds());
    api.failures().forEach((label, count) -> printLine("failed: %s %s", label, count));
  }

  @Override
  public void close() {
    executor.shutdownNow();
    client.close();
  }
}
