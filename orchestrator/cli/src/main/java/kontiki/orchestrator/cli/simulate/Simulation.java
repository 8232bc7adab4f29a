package kontiki.orchestrator.cli.simulate;

import java.io.PrintWriter;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Locale;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.bench.Progress;
import kontiki.orchestrator.cli.bench.Usage;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import org.HdrHistogram.AtomicHistogram;

/**
 * Runs one simulation, from node registration to cleanup. Prints a line after each phase, and the
 * request latencies at the end.
 */
final class Simulation implements AutoCloseable {
  static final String NAMESPACE = "kontiki-simulation";

  private static final String NAMESPACES = "/api/v1/namespaces";
  private static final String PODS = NAMESPACES + "/" + NAMESPACE + "/pods";
  private static final String DEPLOYMENTS =
      "/apis/apps/v1/namespaces/" + NAMESPACE + "/deployments";
  private static final String MARKED = "?labelSelector=kontiki.simulated";
  private static final Duration TICK = Duration.ofMillis(100);

  /** A phase fails if it makes no progress for this long. */
  private static final Duration PATIENCE = Duration.ofSeconds(90);

  private final SimulationOptions options;
  private final ApiClient client;
  private final Calls calls;
  private final Progress progress;
  private final PrintWriter out;
  private final SimulatedNodes nodes;
  private final SimulatedPods pods;
  private final ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor();

  Simulation(SimulationOptions options, ApiClient client, Progress progress, PrintWriter out) {
    this.options = options;
    this.client = client;
    this.calls = new Calls(client);
    this.progress = progress;
    this.out = out;
    InstantSource clock = InstantSource.system();
    this.nodes = new SimulatedNodes(calls, clock, options.nodes, options.zones);
    this.pods = new SimulatedPods(client, calls, executor, clock);
  }

  void run() throws InterruptedException {
    clear("leftovers of an earlier simulation");
    var _ =
        calls.send(
            "create namespace",
            "POST",
            NAMESPACES,
            JsonObject.of(
                "kind",
                "Namespace",
                "apiVersion",
                "v1",
                "metadata",
                JsonObject.of("name", NAMESPACE)));
    try {
      registerNodes();
      Future<?> heart = begin(() -> nodes.beat(executor));
      Future<?> follower = begin(pods::follow);
      try {
        fill();
        if (options.lost > 0) {
          lose();
        }
        empty();
      } finally {
        heart.cancel(true);
        follower.cancel(true);
      }
    } finally {
      clear("the simulated nodes");
    }
    latencies();
  }

  private interface Task {
    void run() throws InterruptedException;
  }

  private Future<?> begin(Task task) {
    return executor.submit(() -> {
      task.run();
      return "";
    });
  }

  private void registerNodes() throws InterruptedException {
    AtomicInteger made = new AtomicInteger();
    long begun = System.nanoTime();
    Future<?> making =
        begin(() ->
            Calls.each(
                options.nodes,
                number -> {
                  nodes.register(number);
                  made.incrementAndGet();
                }));
    await("nodes", options.nodes, made::get, begun, making);
    tell(options.nodes + " nodes registered in " + options.zones + " zones", begun, options.nodes);
  }

  private void fill() throws InterruptedException {
    long begun = System.nanoTime();
    JsonObject template = options.kind.template();
    Future<?> making =
        begin(() -> {
          if (options.deployment) {
            makeDeployment(template);
          } else {
            Calls.each(options.pods, number -> makePod(template, number));
          }
        });
    await("pods scheduled", options.pods, pods::bound, begun, making);
    tell(options.pods + " pods scheduled", begun, options.pods);
    await("pods running", options.pods, pods::running, begun, making);
    tell(options.pods + " pods running", begun, options.pods);
  }

  private void makePod(JsonObject template, int number) {
    JsonObject pod = template.deepCopy();
    pod.put("kind", "Pod").put("apiVersion", "v1");
    pod.ensureObject("metadata").put("name", "pod-" + number);
    var _ = calls.send("create pod", "POST", PODS, pod);
  }

  private void makeDeployment(JsonObject template) {
    JsonObject labels = template.ensureObject("metadata").ensureObject("labels");
    JsonObject deployment =
        JsonObject.of(
            "kind",
            "Deployment",
            "apiVersion",
            "apps/v1",
            "metadata",
            JsonObject.of("name", "simulated"),
            "spec",
            JsonObject.of(
                "replicas",
                (long) options.pods,
                "selector",
                JsonObject.of("matchLabels", labels.deepCopy()),
                "template",
                template));
    var _ = calls.send("create deployment", "POST", DEPLOYMENTS, deployment);
  }

  private void lose() throws InterruptedException {
    int before = pods.ended();
    nodes.silence(options.lost);
    progress.begin(options.lost + " nodes are unreachable");
    long begun = System.nanoTime();
    while (seconds(begun) < options.silence && !progress.isInterrupted()) {
      Thread.sleep(TICK);
      progress.begin(
          String.format(
              Locale.ROOT,
              "%d nodes are unreachable: %,d pods evicted in %.0f s",
              options.lost,
              pods.ended() - before,
              seconds(begun)));
    }
    progress.begin("");
    say(
        String.format(
            Locale.ROOT,
            "%d nodes were unreachable for %d s: %,d pods evicted",
            options.lost,
            options.silence,
            pods.ended() - before));
  }

  private void empty() throws InterruptedException {
    long begun = System.nanoTime();
    int there = pods.present();
    Future<?> ending =
        begin(() -> {
          if (options.deployment) {
            JsonObject none = JsonObject.of("spec", JsonObject.of("replicas", 0L));
            var _ = calls.send("scale deployment", "PATCH", DEPLOYMENTS + "/simulated/scale", none);
          } else {
            String namespace = NAMESPACES + "/" + NAMESPACE;
            var _ = calls.send("delete namespace", "DELETE", namespace, new JsonObject());
          }
        });
    await("pods deleted", there, () -> there - pods.present(), begun, ending);
    tell(there + " pods deleted", begun, there);
  }

  /** Waits until a count reaches its target. Fails if the task fails or progress stalls. */
  private void await(String what, int wanted, IntSupplier count, long begun, Future<?> task)
      throws InterruptedException {
    int last = -1;
    long moved = System.nanoTime();
    progress.begin(what);
    for (int now = count.getAsInt(); now < wanted; now = count.getAsInt()) {
      if (progress.isInterrupted()) {
        throw new InterruptedException();
      }
      if (task.state() == Future.State.FAILED
          && task.exceptionNow() instanceof RuntimeException failure) {
        throw failure;
      }
      if (now != last) {
        last = now;
        moved = System.nanoTime();
      } else if (System.nanoTime() - moved > PATIENCE.toNanos()) {
        throw new IllegalStateException(
            String.format(
                Locale.ROOT,
                "%,d of %,d %s, and no progress for %d s: see the control plane logs",
                now,
                wanted,
                what,
                PATIENCE.toSeconds()));
      }
      progress.show(now, seconds(begun));
      Thread.sleep(TICK);
    }
  }

  /** Deletes the namespace and all simulated nodes, and waits until the namespace is gone. */
  private void clear(String what) throws InterruptedException {
    progress.begin("removing " + what);
    var _ = calls.attempt("remove", "DELETE", SimulatedNodes.NODES + MARKED, new JsonObject());
    var _ = calls.attempt("remove", "DELETE", SimulatedNodes.LEASES + MARKED, new JsonObject());
    if (isThere()) {
      var _ = calls.attempt("remove", "DELETE", PODS + "?gracePeriodSeconds=0", new JsonObject());
      var _ = calls.attempt("remove", "DELETE", NAMESPACES + "/" + NAMESPACE, new JsonObject());
    }
    while (isThere()) {
      Thread.sleep(TICK);
    }
  }

  private boolean isThere() {
    try {
      return client.get(NAMESPACES + "/" + NAMESPACE).length > 0;
    } catch (ApiException e) {
      if (e.isNotFound()) {
        return false;
      }
      throw e;
    }
  }

  private void tell(String what, long begun, int count) {
    progress.begin("");
    double seconds = seconds(begun);
    say(
        String.format(
            Locale.ROOT,
            "%-44s after %6.1f s, %,6.0f/s; server RSS %,.0f MB",
            what,
            seconds,
            count / seconds,
            usage().residentBytes() / 1e6));
  }

  private Usage usage() {
    try {
      return Usage.parse(client.get("/metrics"));
    } catch (ApiException e) {
      // The server may deny access to its metrics; continue without them.
      return Usage.parse(new byte[0]);
    }
  }

  private void say(String line) {
    out.println(line);
    out.flush();
  }

  private static double seconds(long since) {
    return (System.nanoTime() - since) / 1e9;
  }

  private void latencies() {
    progress.begin("");
    say("%n%-24s %9s %9s %9s %9s".formatted("latency in ms", "p50", "p99", "max", "calls"));
    for (var one : calls.latencies().entrySet()) {
      AtomicHistogram micros = one.getValue();
      say(
          String.format(
              Locale.ROOT,
              "%-24s %9.1f %9.1f %9.1f %,9d",
              one.getKey(),
              micros.getValueAtPercentile(50) / 1e3,
              micros.getValueAtPercentile(99) / 1e3,
              micros.getMaxValue() / 1e3,
              micros.getTotalCount()));
    }
    calls.failures().forEach((what, count) -> say("failed: " + what + " " + count));
  }

  @Override
  public void close() {
    executor.shutdownNow();
    client.close();
  }
}
