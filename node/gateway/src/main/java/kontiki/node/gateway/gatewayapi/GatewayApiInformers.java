package kontiki.node.gateway.gatewayapi;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.BackendTLSPolicy;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.GRPCRoute;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.Gateway;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.GatewayClass;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.HTTPRoute;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.ReferenceGrant;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Events;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.ResourceRef;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.client.WorkLoop;
import kontiki.orchestrator.client.WorkQueue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/** Watches the Gateway API objects if and when their CRDs are installed. Thread-safe. */
public final class GatewayApiInformers implements AutoCloseable {
  private static final Duration DISCOVERY_INTERVAL = Duration.ofSeconds(10);
  private static final Duration SYNC_INTERVAL = Duration.ofMillis(50);
  private static final Logger LOG = LoggerFactory.getLogger(GatewayApiInformers.class);

  private final ApiClient api;
  private final Events events;
  private final Runnable onChange;
  private final List<Informer<?>> informers = new CopyOnWriteArrayList<>();
  private final WorkLoop<String> loop;
  private final CountDownLatch firstSync = new CountDownLatch(1);
  private volatile @Nullable Stores stores;
  private volatile @Nullable Store<BackendTLSPolicy> policies;
  private volatile boolean isSynced;

  private record Stores(
      Store<GatewayClass> classes,
      Store<Gateway> gateways,
      Store<HTTPRoute> httpRoutes,
      Store<GRPCRoute> grpcRoutes,
      Store<ReferenceGrant> grants,
      Store<Namespace> namespaces) {}

  /** Calls {@code onChange} when an object changes. CRD discovery begins with {@link #start}. */
  public GatewayApiInformers(ApiClient api, InstantSource clock, Events events, Runnable onChange) {
    this.events = events;
    this.api = api;
    this.onChange = onChange;
    this.loop = new WorkLoop<>("gateway-api", new WorkQueue<>(clock), key -> discover());
  }

  public void start() {
    loop.queue().add("crds");
    loop.start(1);
  }

  /** Waits until all informers sync or the CRDs are found missing. Returns false on timeout. */
  public boolean awaitSync(Duration timeout) throws InterruptedException {
    return firstSync.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** Returns whether {@link #awaitSync} would return immediately. */
  public boolean hasSynced() {
    return firstSync.getCount() == 0;
  }

  public Optional<String> stuck() {
    return loop.stuck();
  }

  /** Returns a snapshot of all objects; empty until every informer has synced. */
  public Optional<GatewayApiSnapshot> objects() {
    boolean isComplete = isSynced;
    Stores known = stores;
    Store<BackendTLSPolicy> tls = policies;
    return !isComplete || known == null
        ? Optional.empty()
        : Optional.of(
            new GatewayApiSnapshot(
                known.classes.list(),
                known.gateways.list(),
                known.httpRoutes.list(),
                known.grpcRoutes.list(),
                known.grants.list(),
                known.namespaces.list(),
                tls == null ? List.of() : tls.list()));
  }

  /** BackendTLSPolicy is newer than the other kinds, and may be installed later. */
  private @Nullable Duration discover() {
    if (stores == null && !startWatching()) {
      if (!hasSynced()) {
        firstSync.countDown();
        onChange.run();
      }
      return DISCOVERY_INTERVAL;
    }
    // An informer without objects calls no handler when it syncs, so poll.
    if (!informers.stream().allMatch(Informer::hasSynced)) {
      return SYNC_INTERVAL;
    }
    if (policies == null && servedResources("v1").contains("backendtlspolicies")) {
      policies = startWatching(ResourceRef.of(BackendTLSPolicy.class), BackendTLSPolicy.class);
      return SYNC_INTERVAL;
    }
    if (!isSynced) {
      isSynced = true;
      firstSync.countDown();
      onChange.run();
    }
    return policies == null ? DISCOVERY_INTERVAL : null;
  }

  private boolean startWatching() {
    List<String> served = servedResources("v1");
    boolean hasGrants = served.contains("referencegrants");
    if (!served.containsAll(List.of("gatewayclasses", "gateways", "httproutes", "grpcroutes"))
        || !hasGrants && !servedResources("v1beta1").contains("referencegrants")) {
      return false;
    }
    ResourceRef grants = ResourceRef.of(ReferenceGrant.class);
    stores =
        new Stores(
            startWatching(ResourceRef.of(GatewayClass.class), GatewayClass.class),
            startWatching(ResourceRef.of(Gateway.class), Gateway.class),
            startWatching(ResourceRef.of(HTTPRoute.class), HTTPRoute.class),
            startWatching(ResourceRef.of(GRPCRoute.class), GRPCRoute.class),
            startWatching(
                new ResourceRef(
                    grants.group(),
                    hasGrants ? "v1" : "v1beta1",
                    grants.plural(),
                    grants.kind(),
                    true),
                ReferenceGrant.class),
            startWatching(ResourceRef.of(Namespace.class), Namespace.class));
    LOG.info("found the Gateway API CRDs");
    return true;
  }

  private List<String> servedResources(String version) {
    try {
      JsonNode list = Json.tree(api.get("/apis/" + ReferenceGrantChecker.GROUP + "/" + version));
      return list.path("resources").valueStream().map(one -> one.path("name").asString()).toList();
    } catch (ApiException e) {
      if (e.isNotFound()) {
        return List.of();
      }
      throw e;
    }
  }

  private <T extends HasMetadata> Store<T> startWatching(ResourceRef ref, Class<T> type) {
    Informer<T> informer =
        Informer.of(api.resource(ref, type))
            .withinProcessBudget(events)
            .handler(ResourceHandler.each(object -> onChange.run()));
    informers.add(informer.start());
    return informer.store();
  }

  @Override
  public void close() {
    loop.close();
    informers.forEach(Informer::close);
  }
}
