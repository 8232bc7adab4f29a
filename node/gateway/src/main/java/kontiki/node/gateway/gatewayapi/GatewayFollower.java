package kontiki.node.gateway.gatewayapi;

import io.fabric8.kubernetes.api.model.ConfigMap;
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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.ResourceRef;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.client.WorkLoop;
import kontiki.orchestrator.client.WorkQueue;
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.PkiException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/**
 * Follows the objects of the Gateway API from when its definitions are installed, which may be
 * never, and writes their statuses. Thread-safe.
 */
public final class GatewayFollower implements AutoCloseable {
  /** So often it is looked whether the definitions are there. */
  private static final Duration LOOK_AGAIN = Duration.ofSeconds(10);

  /** So often the authorities of pods are read again. */
  private static final Duration READ_AGAIN = Duration.ofMinutes(1);

  private static final Duration SYNC = Duration.ofMillis(50);
  private static final String DEFINITIONS = "definitions";
  private static final String POLICIES = "policies";
  private static final Logger LOG = LoggerFactory.getLogger(GatewayFollower.class);

  private final ApiClient api;
  private final Runnable changed;
  private final List<Informer<?>> informers = new CopyOnWriteArrayList<>();
  private final WorkLoop<String> loop;
  private Map<String, Object> written = Map.of();
  private volatile @Nullable Stores stores;
  private volatile @Nullable Informer<BackendTLSPolicy> policies;
  private volatile TlsPolicies tlsPolicies = TlsPolicies.NONE;
  private volatile boolean hasPolicies;
  private volatile List<Translation.Status> statuses = List.of();

  private record Stores(
      Store<GatewayClass> classes,
      Store<Gateway> gateways,
      Store<HTTPRoute> httpRoutes,
      Store<GRPCRoute> grpcRoutes,
      Store<ReferenceGrant> grants,
      Store<Namespace> namespaces) {}

  /**
   * Looks for the definitions after {@link #start}.
   *
   * @param changed is called at each change of an object
   */
  public GatewayFollower(ApiClient api, InstantSource clock, Runnable changed) {
    this.api = api;
    this.changed = changed;
    this.loop = new WorkLoop<>("gateway-api", new WorkQueue<>(clock), this::work);
  }

  public void start() {
    loop.queue().add(DEFINITIONS);
    loop.start(1);
  }

  public Optional<String> stuck() {
    return loop.stuck();
  }

  /** All objects at this moment; none until every kind was read. */
  public GatewayObjects objects() {
    Stores known = stores;
    return known == null || !hasPolicies || !informers.stream().allMatch(Informer::hasSynced)
        ? GatewayObjects.NONE
        : new GatewayObjects(
            known.classes.list(),
            known.gateways.list(),
            known.httpRoutes.list(),
            known.grpcRoutes.list(),
            known.grants.list(),
            known.namespaces.list(),
            tlsPolicies);
  }

  /** How pods are spoken to under TLS, with the authorities that were read for it. */
  public TlsPolicies tlsPolicies() {
    return tlsPolicies;
  }

  /** Writes these statuses soon, if they are still wanted then. */
  public void write(List<Translation.Status> wanted) {
    statuses = wanted;
    if (!wanted.isEmpty()) {
      loop.queue().add("statuses");
    }
  }

  private @Nullable Duration work(String key) {
    if (key.equals(DEFINITIONS)) {
      return stores != null || follow() ? null : LOOK_AGAIN;
    }
    if (key.equals(POLICIES)) {
      return readPolicies();
    }
    Map<String, Object> round = new HashMap<>();
    for (Translation.Status status : statuses) {
      write(status);
      round.put(status.object().getMetadata().getUid(), status.wanted());
    }
    written = round;
    return null;
  }

  /** Policies count together with the authorities that they name, never without. */
  private @Nullable Duration readPolicies() {
    Informer<BackendTLSPolicy> known = policies;
    // A kind without objects tells nobody when it has been read: the first change is told here.
    if (!informers.stream().allMatch(Informer::hasSynced)) {
      return SYNC;
    }
    List<BackendTLSPolicy> all = known == null ? List.of() : known.store().list();
    Map<String, String> authorities = new HashMap<>();
    all.stream()
        .flatMap(TlsPolicies::named)
        .distinct()
        .forEach(name -> authority(name).ifPresent(pem -> authorities.put(name, pem)));
    TlsPolicies read = new TlsPolicies(all, authorities);
    if (!hasPolicies || !read.equals(tlsPolicies)) {
      tlsPolicies = read;
      hasPolicies = true;
      changed.run();
    }
    return all.isEmpty() ? null : READ_AGAIN;
  }

  private Optional<String> authority(String name) {
    String[] parts = name.split("/", 2);
    return api.resource(ConfigMap.class)
        .inNamespace(parts[0])
        .find(parts[1])
        .flatMap(map -> Optional.ofNullable(map.getData()))
        .flatMap(data -> Optional.ofNullable(data.get(TlsPolicies.KEY)))
        .filter(pem -> isUsable(name, pem));
  }

  private static boolean isUsable(String name, String pem) {
    try {
      return !Pem.certificates(pem, name).isEmpty();
    } catch (PkiException unreadable) {
      LOG.warn("no use as authorities configMap={} reason=\"{}\"", name, unreadable.getMessage());
      return false;
    }
  }

  /** Not twice in a row: a server that keeps it otherwise is not asked again and again. */
  private void write(Translation.Status status) {
    HasMetadata object = status.object();
    if (!status.wanted().equals(written.get(object.getMetadata().getUid()))) {
      api.resource(ref(object), object.getClass())
          .inNamespace(object.getMetadata().getNamespace())
          .mergePatchStatus(object.getMetadata().getName(), Map.of("status", status.wanted()));
    }
  }

  /** By its kind: a GRPCRoute is read as an HTTPRoute. */
  private static ResourceRef ref(HasMetadata object) {
    return switch (object.getKind()) {
      case "GatewayClass" -> ResourceRef.of(GatewayClass.class);
      case "Gateway" -> ResourceRef.of(Gateway.class);
      case "GRPCRoute" -> ResourceRef.of(GRPCRoute.class);
      case "BackendTLSPolicy" -> ResourceRef.of(BackendTLSPolicy.class);
      default -> ResourceRef.of(HTTPRoute.class);
    };
  }

  private boolean follow() {
    List<String> served = served("v1");
    boolean hasGrants = served.contains("referencegrants");
    if (!served.containsAll(List.of("gatewayclasses", "gateways", "httproutes", "grpcroutes"))
        || !hasGrants && !served("v1beta1").contains("referencegrants")) {
      return false;
    }
    ResourceRef grants = ResourceRef.of(ReferenceGrant.class);
    stores =
        new Stores(
            follow(ResourceRef.of(GatewayClass.class), GatewayClass.class),
            follow(ResourceRef.of(Gateway.class), Gateway.class),
            follow(ResourceRef.of(HTTPRoute.class), HTTPRoute.class),
            follow(ResourceRef.of(GRPCRoute.class), GRPCRoute.class),
            follow(
                new ResourceRef(
                    grants.group(),
                    hasGrants ? "v1" : "v1beta1",
                    grants.plural(),
                    grants.kind(),
                    true),
                ReferenceGrant.class),
            follow(ResourceRef.of(Namespace.class), Namespace.class));
    if (served.contains("backendtlspolicies")) {
      Informer<BackendTLSPolicy> informer =
          Informer.of(api.resource(BackendTLSPolicy.class))
              .handler(ResourceHandler.each(object -> loop.queue().add(POLICIES)));
      policies = informer;
      informers.add(informer);
    }
    informers.forEach(Informer::start);
    loop.queue().add(POLICIES);
    LOG.info("the Gateway API is served");
    return true;
  }

  private List<String> served(String version) {
    try {
      JsonNode list = Json.tree(api.get("/apis/" + References.GROUP + "/" + version));
      return list.path("resources").valueStream().map(one -> one.path("name").asString()).toList();
    } catch (ApiException e) {
      if (e.isNotFound()) {
        return List.of();
      }
      throw e;
    }
  }

  private <T extends HasMetadata> Store<T> follow(ResourceRef ref, Class<T> type) {
    Informer<T> informer =
        Informer.of(api.resource(ref, type)).handler(ResourceHandler.each(object -> changed.run()));
    informers.add(informer);
    return informer.store();
  }

  @Override
  public void close() {
    loop.close();
    informers.forEach(Informer::close);
  }
}
