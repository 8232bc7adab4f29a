package kontiki.bench.api;

import static kontiki.orchestrator.cli.client.ResourceDiscovery.NAMESPACES;
import static kontiki.orchestrator.cli.client.ResourceDiscovery.PODS;
import static kontiki.orchestrator.cli.client.ResourceDiscovery.SERVICE_ACCOUNTS;

import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import kontiki.base.time.Poller;
import kontiki.bench.ProgressReporter;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.ResourceHandler;
import org.HdrHistogram.AtomicHistogram;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * Runs pods on one node and measures their startup latency. Closing it deletes their temporary
 * namespace. Not thread-safe.
 */
final class PodDensityRun implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(5);
  private static final Duration TICK = Duration.ofMillis(50);
  private static final int DIGITS = 3;

  private static final String POD =
      """
      {"kind": "Pod", "apiVersion": "v1", "metadata": {"name": "%s"},
       "spec": {
         "nodeSelector": {"kubernetes.io/hostname": "%s"},
         "terminationGracePeriodSeconds": 1,
         "containers": [{"name": "main", "image": "%s", "imagePullPolicy": "IfNotPresent"}]}}
      """;

  private final ApiClient client;
  private final String node;
  private final String image;
  private final ProgressReporter progress;
  private final String namespace =
      "kontiki-bench-" + HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt());
  private final Map<String, Long> createdAtNanos = new ConcurrentHashMap<>();
  private final AtomicReference<@Nullable ApiException> createError = new AtomicReference<>();
  private final Histogram latencies = new AtomicHistogram(TIMEOUT.toNanos(), DIGITS);
  private final Informer<Pod> informer;

  /** Creates the namespace. The image should already be present on the node. */
  PodDensityRun(ApiClient client, String node, String image, ProgressReporter progress)
      throws InterruptedException {
    this.client = client;
    this.node = node;
    this.image = image;
    this.progress = progress;
    create(NAMESPACES, NAMESPACES.newObject(namespace));
    createServiceAccount();
    this.informer =
        Informer.of(client.resource(Pod.class).inNamespace(namespace))
            .handler(ResourceHandler.each(this::onPodEvent))
            .start();
    boolean _ = informer.awaitSync(TIMEOUT);
  }

  private void create(ResourceDiscovery.Resource resource, JsonObject object) {
    String path = resource.path(namespace);
    client.send(ApiRequest.of("POST", path, "application/json", Json.write(object)));
  }

  /** Creates the default ServiceAccount, unless the controller has already done so. */
  private void createServiceAccount() {
    try {
      create(SERVICE_ACCOUNTS, SERVICE_ACCOUNTS.newObject("default"));
    } catch (ApiException failure) {
      if (!failure.isAlreadyExists()) {
        throw failure;
      }
    }
  }

  private void onPodEvent(Pod pod) {
    if (pod.getStatus() != null
        && !pod.getStatus().getContainerStatuses().isEmpty()
        && pod.getStatus().getContainerStatuses().stream().allMatch(PodDensityRun::isRunning)) {
      Long since = createdAtNanos.remove(pod.getMetadata().getName());
      if (since != null) {
        latencies.recordValue(Math.min(System.nanoTime() - since, TIMEOUT.toNanos()));
      }
    }
  }

  private static boolean isRunning(ContainerStatus status) {
    return status.getState() != null && status.getState().getRunning() != null;
  }

  /** Creates pods at a fixed rate. Returns the latencies until all containers report running. */
  Histogram startPods(int pods, int rate) throws InterruptedException {
    progress.begin("starting pods");
    var poller = new Poller(TIMEOUT, TICK);
    long start = System.nanoTime();
    for (int i = 0; i < pods; i++) {
      String name = "pod-" + i;
      long due = start + TimeUnit.SECONDS.toNanos(i) / rate;
      TimeUnit.NANOSECONDS.sleep(Math.max(0, due - System.nanoTime()));
      Thread.ofVirtual().name(name).start(() -> createPod(name));
    }
    while (latencies.getTotalCount() < pods) {
      ApiException failure = createError.get();
      if (failure != null) {
        throw failure;
      }
      if (progress.isInterrupted()) {
        throw new InterruptedException();
      }
      progress.show(latencies.getTotalCount(), (System.nanoTime() - start) / 1e9);
      if (!poller.pause()) {
        throw new IllegalStateException(
            "%d of %d pods are not running on %s after %d s: check the node's capacity"
                .formatted(pods - latencies.getTotalCount(), pods, node, TIMEOUT.toSeconds()));
      }
    }
    return latencies;
  }

  private void createPod(String name) {
    createdAtNanos.put(name, System.nanoTime());
    try {
      create(PODS, Json.parseObject(POD.formatted(name, node, image)));
    } catch (ApiException failure) {
      createError.set(failure);
    }
  }

  /** Returns the cumulative resource usage of the node's kubelet. */
  ProcessUsage usage() {
    return ProcessUsage.parse(client.get("/api/v1/nodes/" + node + "/proxy/metrics"));
  }

  /** Waits while the pods are idle. */
  void idle(int seconds) throws InterruptedException {
    progress.begin("idling");
    if (new Poller(Duration.ofSeconds(seconds), TICK).await(progress::isInterrupted)) {
      throw new InterruptedException();
    }
  }

  /** Deletes the namespace and waits for the pods to be deleted. */
  @Override
  public void close() {
    String path = NAMESPACES.path("", namespace);
    client.send(ApiRequest.of("DELETE", path, "application/json", Json.write(new JsonObject())));
    try {
      new Poller(TIMEOUT, TICK).await(() -> informer.store().list().isEmpty());
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    } finally {
      informer.close();
    }
  }
}
