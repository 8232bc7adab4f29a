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
 * One simulation from its first node to the last object that it deletes. Prints a line for each
 * part as it ends, and the latencies last.
 */
final class Simulation implements AutoCloseable {
  static final String NAMESPACE = "kontiki-simulation";

  private static final String NAMESPACES = "/api/v1/namespaces";
  private static final String PODS = NAMESPACES + "/" + NAMESPACE + "/pods";
  private static final String DEPLOYMENTS =
      "/apis/apps/v1/namespaces/" + NAMESPACE + "/deployments";
  private static final String MARKED = "?labelSelector=kontiki.simulated";
  private static final Duration TICK = Duration.ofMillis(100);

  /** A part of which nothing more happens for so long has failed. */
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
    clear("what an earlier simulation left");
    var _ =
        calls.send(
            "make the namespace",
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
      clear("the simulation's nodes");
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
    tell(
        options.nodes + " nodes in " + options.zones + " zones are registered",
        begun,
        options.nodes);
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
    await("pods are scheduled", options.pods, pods::bound, begun, making);
    tell(options.pods + " pods are scheduled", begun, options.pods);
    await("pods run", options.pods, pods::running, begun, making);
    tell(options.pods + " pods run", begun, options.pods);
  }

  private void makePod(JsonObject template, int number) {
    JsonObject pod = template.deepCopy();
    pod.put("kind", "Pod").put("apiVersion", "v1");
    pod.ensureObject("metadata").put("name", "pod-" + number);
    var _ = calls.send("make a pod", "POST", PODS, pod);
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
    var _ = calls.send("make a deployment", "POST", DEPLOYMENTS, deployment);
  }

  private void lose() throws InterruptedException {
    int before = pods.ended();
    nodes.silence(options.lost);
    progress.begin(options.lost + " nodes are silent");
    long begun = System.nanoTime();
    while (seconds(begun) < options.silence && !progress.isInterrupted()) {
      Thread.sleep(TICK);
      progress.begin(
          String.format(
              Locale.ROOT,
              "%d nodes are silent: %,d pods were taken from nodes in %.0f s",
              options.lost,
              pods.ended() - before,
              seconds(begun)));
    }
    progress.begin("");
    say(
        String.format(
            Locale.ROOT,
            "%d nodes were silent for %d s: %,d pods were taken from nodes",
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
            var _ =
                calls.send("scale a deployment", "PATCH", DEPLOYMENTS + "/simulated/scale", none);
          } else {
            String namespace = NAMESPACES + "/" + NAMESPACE;
            var _ = calls.send("delete the namespace", "DELETE", namespace, new JsonObject());
          }
        });
    await("pods are gone", there, () -> there - pods.present(), begun, ending);
    tell(there + " pods are gone", begun, there);
  }

  /** Waits until a count is reached; fails with the task, or where nothing moves for long. */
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
                "%,d of %,d %s, and no more since %d s: see the logs of the control plane",
                now,
                wanted,
                what,
                PATIENCE.toSeconds()));
      }
      progress.show(now, seconds(begun));
      Thread.sleep(TICK);
    }
  }

  /** Deletes the namespace and all marked nodes, and waits for the namespace to be gone. */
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
            "%-44s after %6.1f s, %,6.0f/s; the server has %,.0f MB",
            what,
            seconds,
            count / seconds,
            usage().residentBytes() / 1e6));
  }

  private Usage usage() {
    try {
      return Usage.parse(client.get("/metrics"));
    } catch (ApiException e) {
      // Servers may keep their metrics to themselves: the simulation goes without.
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
    say("%n%-24s %9s %9s %9s %9s".formatted("milliseconds to", "p50", "p99", "greatest", "calls"));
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
