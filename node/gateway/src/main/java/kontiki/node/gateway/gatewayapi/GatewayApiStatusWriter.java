package kontiki.node.gateway.gatewayapi;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.GatewayStatus;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.HTTPRouteStatus;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.ListenerStatus;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.PolicyStatus;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.ResourceRef;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.client.WorkLoop;
import kontiki.orchestrator.client.WorkQueue;
import org.jspecify.annotations.Nullable;

/** Writes the statuses of Gateway API objects, retrying each independently. Thread-safe. */
public final class GatewayApiStatusWriter implements AutoCloseable {
  /** A status that was written, and the resulting resourceVersion. */
  private record WrittenStatus(Object status, String version) {}

  private final ApiClient api;
  private final WorkLoop<String> loop;
  private final Map<String, WrittenStatus> written = new ConcurrentHashMap<>();
  private volatile Map<String, TranslationResult.Status> desired = Map.of();

  public GatewayApiStatusWriter(ApiClient api, InstantSource clock) {
    this.api = api;
    this.loop = new WorkLoop<>("gateway-api-status", new WorkQueue<>(clock), this::write);
  }

  public void start() {
    loop.start(1);
  }

  /** Processes one due item, for use instead of {@link #start}. Returns false if none is due. */
  boolean step() throws InterruptedException {
    return loop.step();
  }

  public Optional<String> stuck() {
    return loop.stuck();
  }

  /** Queues these statuses for writing, replacing any that are still pending. */
  public void write(List<TranslationResult.Status> statuses) {
    Map<String, TranslationResult.Status> next = new LinkedHashMap<>();
    statuses.forEach(one -> next.put(one.object().getKind() + " " + Store.key(one.object()), one));
    Map<String, TranslationResult.Status> before = desired;
    desired = next;
    written.keySet().retainAll(next.keySet());
    next.forEach((key, status) -> {
      // A write that keeps failing for the same version waits for its backoff.
      TranslationResult.Status old = before.get(key);
      if (old == null
          || loop.queue().failures(key) == 0
          || !version(old.object()).equals(version(status.object()))) {
        loop.queue().add(key);
      }
    });
  }

  private @Nullable Duration write(String key) {
    TranslationResult.Status status = desired.get(key);
    // An older CRD drops fields, so the stored status may never equal the desired one.
    if (status == null
        || new WrittenStatus(status.desired(), version(status.object())).equals(written.get(key))) {
      return null;
    }
    HasMetadata object = status.object();
    // The resourceVersion prevents overwriting other controllers' entries with stale ones.
    Map<String, Object> patch =
        Map.of(
            "metadata",
            Map.of("resourceVersion", version(object)),
            "status",
            withEmptyLists(status.desired()));
    try {
      HasMetadata result =
          api.resource(ResourceRef.of(object.getClass()), object.getClass())
              .inNamespace(object.getMetadata().getNamespace())
              .mergePatchStatus(object.getMetadata().getName(), patch);
      written.put(key, new WrittenStatus(status.desired(), version(result)));
    } catch (ApiException e) {
      // An object that was deleted needs no status.
      if (!e.isNotFound()) {
        throw e;
      }
    }
    return null;
  }

  private static String version(HasMetadata object) {
    return Objects.requireNonNullElse(object.getMetadata().getResourceVersion(), "");
  }

  /** The model leaves empty lists out, but a merge patch needs them, and CRDs require some. */
  private static Map<String, Object> withEmptyLists(Object status) {
    Map<String, Object> tree = new HashMap<>(Json.map(status));
    if (status instanceof GatewayStatus gateway) {
      tree.put("addresses", gateway.getAddresses());
      tree.put(
          "listeners",
          gateway.getListeners().stream().map(GatewayApiStatusWriter::withEmptyLists).toList());
    } else if (status instanceof ListenerStatus listener) {
      tree.put("supportedKinds", listener.getSupportedKinds());
    } else if (status instanceof HTTPRouteStatus route) {
      tree.put("parents", route.getParents());
    } else if (status instanceof PolicyStatus policy) {
      tree.put("ancestors", policy.getAncestors());
    }
    return tree;
  }

  @Override
  public void close() {
    loop.close();
  }
}
