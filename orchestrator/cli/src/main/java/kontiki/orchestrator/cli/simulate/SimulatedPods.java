package kontiki.orchestrator.cli.simulate;

import java.time.Duration;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.Watch;
import kontiki.orchestrator.client.WatchEvent;
import org.jspecify.annotations.Nullable;

/**
 * Acts as the kubelet for pods on simulated nodes: reports a pod as running as soon as it is bound,
 * and removes it when it is terminating. A single watch runs on the thread that calls {@link
 * #runWatch}; any thread may read the counters.
 */
public final class SimulatedPods {
  private static final String PODS = "/api/v1/pods?labelSelector=";
  private static final String PAGE = "&limit=500";
  private static final String WATCH = "&watch=true&allowWatchBookmarks=true&resourceVersion=";

  private static final Duration REWATCH_DELAY = Duration.ofMillis(500);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(10);

  /** The lifecycle stage of a pod. */
  private enum Stage {
    WAITING,
    BOUND,
    RUNNING,
    TERMINATING
  }

  private final ApiClient client;
  private final SimulationApiClient api;
  private final Executor executor;
  private final InstantSource clock;
  private final String labelSelector;
  private final Map<String, Stage> stages = new ConcurrentHashMap<>();
  private final AtomicInteger bound = new AtomicInteger();
  private final AtomicInteger running = new AtomicInteger();
  private final AtomicInteger terminated = new AtomicInteger();
  private final AtomicInteger addresses = new AtomicInteger();
  private String version = "";
  private volatile @Nullable ApiException refusal;

  /**
   * @param labelSelector the pods to watch, URL-encoded; empty for all
   */
  public SimulatedPods(
      ApiClient client,
      SimulationApiClient api,
      Executor executor,
      InstantSource clock,
      String labelSelector) {
    this.labelSelector = labelSelector;
    this.client = client;
    this.api = api;
    this.executor = executor;
    this.clock = clock;
  }

  /** Returns the total number of pods that have been bound. */
  public int bound() {
    return bound.get();
  }

  /** Returns the total number of pods that have been reported as running. */
  public int running() {
    return running.get();
  }

  /** Returns the total number of pods whose deletion has started. */
  public int terminated() {
    return terminated.get();
  }

  /** Returns the number of pods that currently exist. */
  public int present() {
    return stages.size();
  }

  /** Throws if the server has refused to list or watch the pods, and would do so again. */
  public void checkWatch() {
    ApiException cause = refusal;
    if (cause != null) {
      throw new IllegalStateException("cannot watch the pods: " + cause.getMessage(), cause);
    }
  }

  /** Watches the pods until the thread is interrupted. */
  public void runWatch() throws InterruptedException {
    while (!Thread.interrupted()) {
      try {
        if (version.isEmpty()) {
          list();
        }
        watch();
      } catch (ApiException e) {
        refusal = e.isGone() || e.isRetriable() ? null : e;
        version = e.isGone() ? "" : version;
        Thread.sleep(REWATCH_DELAY);
      }
    }
    throw new InterruptedException();
  }

  /** Not every server can send the existing pods in a watch: that needs a recent etcd. */
  private void list() {
    Set<String> uids = new HashSet<>();
    version =
        client
            .unstructured()
            .readPages(
                ApiRequest.get(PODS + labelSelector + PAGE),
                "",
                page -> {
                  for (JsonObject pod : page.objects("items")) {
                    uids.add(pod.stringOrEmpty("metadata", "uid"));
                    onPodEvent(false, pod);
                  }
                  return true;
                });
    stages.keySet().retainAll(uids);
  }

  private void watch() {
    ApiRequest request = ApiRequest.get(PODS + labelSelector + WATCH + version);
    try (Watch<JsonObject> watch = client.unstructured().watch(request)) {
      watch.forEach(event -> {
        if (event.type() != WatchEvent.Type.BOOKMARK) {
          onPodEvent(event.type() == WatchEvent.Type.DELETED, event.object());
        }
        version = event.object().ensureObject("metadata").string("resourceVersion", version);
      });
    }
  }

  private void onPodEvent(boolean deleted, JsonObject pod) {
    JsonObject metadata = pod.ensureObject("metadata");
    String uid = metadata.string("uid", "");
    Stage before = stages.getOrDefault(uid, Stage.WAITING);
    boolean terminating = deleted || metadata.has("deletionTimestamp");
    if (terminating && before != Stage.TERMINATING) {
      terminated.incrementAndGet();
    }
    if (deleted) {
      stages.remove(uid);
      return;
    }
    boolean isBound = SimulatedNodes.isSimulated(pod.stringAt("spec", "nodeName"));
    if (isBound && before == Stage.WAITING) {
      bound.incrementAndGet();
    }
    String path =
        "/api/v1/namespaces/"
            + metadata.string("namespace", "")
            + "/pods/"
            + metadata.string("name", "");
    if (terminating && isBound && before != Stage.TERMINATING) {
      stages.put(uid, Stage.TERMINATING);
      executor.execute(() -> remove(uid, path));
    } else if (isBound && !terminating && before == Stage.WAITING) {
      stages.put(uid, Stage.BOUND);
      executor.execute(() -> reportRunning(uid, path, pod));
    } else {
      stages.putIfAbsent(uid, before);
    }
  }

  private void reportRunning(String uid, String path, JsonObject pod) {
    String now = clock.instant().truncatedTo(ChronoUnit.SECONDS).toString();
    int number = addresses.incrementAndGet();
    String address =
        "100." + (64 + (number >> 16 & 63)) + "." + (number >> 8 & 255) + "." + (number & 255);
    JsonObject status = SimulatedPodStatus.running(pod, now, address);
    boolean reported =
        retryWhileInStage(
            uid,
            Stage.BOUND,
            () -> api.trySend("update pod status", "PATCH", path + "/status", status));
    if (reported && stages.replace(uid, Stage.BOUND, Stage.RUNNING)) {
      running.incrementAndGet();
    }
  }

  private void remove(String uid, String path) {
    JsonObject options =
        JsonObject.of("gracePeriodSeconds", 0L, "preconditions", JsonObject.of("uid", uid));
    retryWhileInStage(
        uid, Stage.TERMINATING, () -> api.trySend("delete pod", "DELETE", path, options));
  }

  /** Retries while the pod stays in the stage, as a kubelet would. Returns true on success. */
  private boolean retryWhileInStage(
      String uid, Stage stage, Supplier<Optional<JsonObject>> request) {
    try {
      while (stages.get(uid) == stage) {
        if (request.get().isPresent()) {
          return true;
        }
        Thread.sleep(RETRY_DELAY);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return false;
  }
}
