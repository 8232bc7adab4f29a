package kontiki.orchestrator.apiserver.bootstrap;

import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import kontiki.base.time.MonotonicClock;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.api.value.Timestamps;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.registry.ObjectPruningAndDefaulting;
import kontiki.orchestrator.apiserver.registry.ResourceCall;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;
import kontiki.orchestrator.apiserver.registry.StoredResource;
import kontiki.orchestrator.apiserver.status.StatusException;
import kontiki.orchestrator.apiserver.storage.StorageException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the endpoints of the {@code kubernetes} service in sync with the live API servers. Each
 * server adds itself, renews a Lease, and removes servers whose Lease it has not seen renewed for
 * {@link #LEASE_DURATION}. No server adds another, so servers with different views do not undo each
 * other's writes. Clocks of different hosts are never compared.
 */
public final class ApiServerEndpointReconciler implements AutoCloseable {
  static final Duration RENEW_INTERVAL = Duration.ofSeconds(15);
  static final Duration LEASE_DURATION = Duration.ofSeconds(40);

  private static final Logger LOG = LoggerFactory.getLogger(ApiServerEndpointReconciler.class);
  private static final String LEASES = "leases.coordination.k8s.io";
  private static final String SLICES = "endpointslices.discovery.k8s.io";
  private static final String ADDRESSES = "addresses";

  /** Tracks when each server's Lease was last seen to change. Not thread-safe. */
  static final class LeaseTracker {
    private record Observation(long revision, Instant since) {}

    private final Map<String, Observation> last = new HashMap<>();

    /**
     * Records the state of a server's Lease.
     *
     * @param revision the Lease's revision; 0 if it does not exist
     * @return whether the server is presumed alive
     */
    boolean observe(String address, long revision, Instant now) {
      Observation seen = last.get(address);
      if (seen == null || seen.revision != revision) {
        last.put(address, new Observation(revision, now));
        return true;
      }
      return now.isBefore(seen.since.plus(LEASE_DURATION));
    }
  }

  private final ResourceRegistry registry;
  private final SystemObjectsInitializer.Endpoint self;
  private final InstantSource clock;
  private final boolean isLoopback;
  private final LeaseTracker leaseTracker = new LeaseTracker();
  private final Thread thread = Thread.ofVirtual().name("endpoints").unstarted(this::run);

  public ApiServerEndpointReconciler(
      ResourceRegistry registry, SystemObjectsInitializer.Endpoint self, InstantSource clock) {
    this.registry = registry;
    this.self = self;
    this.clock = clock;
    this.isLoopback = InetAddress.ofLiteral(self.address()).isLoopbackAddress();
  }

  /** Reconciles once, then continues in the background until closed. */
  public void start() {
    if (isLoopback) {
      // Pods cannot reach a loopback address, and endpoints may not contain one.
      LOG.info("service kubernetes has no endpoint: {} is a loopback address", self);
      return;
    }
    maintain();
    if (thread.getState() == Thread.State.NEW) {
      thread.start();
    }
  }

  private void run() {
    try {
      while (true) {
        Thread.sleep(RENEW_INTERVAL);
        try {
          maintain();
        } catch (StorageException | StatusException e) {
          LOG.warn("failed to reconcile the API server endpoints cause={}", e.getMessage());
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Reconciles once. Must not be called concurrently. */
  void maintain() {
    UnreadableObjects.skipIfNeededBy(this::renewLease);
    UnreadableObjects.skipIfNeededBy(() -> write("endpoints", this::subsets));
    UnreadableObjects.skipIfNeededBy(() -> write(SLICES, this::slice));
  }

  /** Returns the name of the Lease, in kube-system, of the API server with this address. */
  public static String leaseName(String address) {
    return "apiserver-" + address.replaceAll("[.:]+", "-");
  }

  private void renewLease() {
    StoredResource leases = registry.resource(LEASES);
    ResourceCall call = ResourceCall.internal(leases, "kube-system", leaseName(self.address()));
    JsonObject spec =
        new JsonObject()
            .put("holderIdentity", self.address())
            .put("leaseDurationSeconds", LEASE_DURATION.toSeconds())
            .put("renewTime", Timestamps.micros(clock.instant()));
    JsonObject labels = JsonObject.of("apiserver.kubernetes.io/identity", "kube-apiserver");
    if (registry.writer().guaranteedUpdate(call, old -> old.put("spec", spec.deepCopy())) == null) {
      registry.createIfAbsent(
          call,
          JsonObject.of(
              "metadata", JsonObject.of("name", call.name(), "labels", labels), "spec", spec));
    }
  }

  /** Writes the desired addresses into an Endpoints or EndpointSlice object. */
  private interface EndpointWriter {
    void fill(JsonObject object, List<String> addresses);
  }

  private void write(String groupResource, EndpointWriter writer) {
    StoredResource resource = registry.resource(groupResource);
    ResourceCall call = ResourceCall.internal(resource, "default", "kubernetes");
    CachedObject cached = resource.cache().get(call.key());
    if (cached == null) {
      boolean isSlice = groupResource.equals(SLICES);
      JsonObject labels =
          isSlice
              ? JsonObject.of("kubernetes.io/service-name", "kubernetes")
              : JsonObject.of("endpointslice.kubernetes.io/skip-mirror", "true");
      JsonObject created = JsonObject.of("metadata", JsonObject.of("name", "kubernetes"));
      created.ensureObject("metadata").put("labels", labels);
      if (isSlice) {
        created.put("addressType", IpFamily.of(self.address()).apiName());
      }
      writer.fill(created, List.of(self.address()));
      if (registry.createIfAbsent(call, created)) {
        return;
      }
    } else if (isUpToDate(cached.tree())) {
      return;
    }
    registry
        .writer()
        .guaranteedUpdate(
            call,
            old -> {
              writer.fill(old, liveAddresses(old));
              return ObjectPruningAndDefaulting.normalizeInput(call, old, List.of());
            });
  }

  private JsonObject port() {
    return JsonObject.of("name", "https", "port", (long) self.port(), "protocol", "TCP");
  }

  private void subsets(JsonObject endpoints, List<String> live) {
    JsonArray all = new JsonArray();
    live.forEach(entry -> all.append(JsonObject.of("ip", entry)));
    endpoints.put(
        "subsets", JsonArray.of(JsonObject.of(ADDRESSES, all, "ports", JsonArray.of(port()))));
  }

  private void slice(JsonObject slice, List<String> live) {
    JsonArray all = new JsonArray();
    live.forEach(entry ->
        all.append(
            JsonObject.of(
                ADDRESSES, JsonArray.of(entry), "conditions", JsonObject.of("ready", true))));
    slice.put("endpoints", all);
    slice.put("ports", JsonArray.of(port()));
  }

  private boolean isUpToDate(JsonObject object) {
    List<JsonObject> subsets = object.objects("subsets");
    JsonObject holder = subsets.isEmpty() ? object : subsets.getFirst();
    return addresses(object).equals(liveAddresses(object))
        && holder.objects("ports").stream()
            .allMatch(entry -> entry.integer("port", 0) == self.port());
  }

  /** Returns the addresses in an Endpoints or EndpointSlice object. */
  public static List<String> addresses(JsonObject object) {
    List<String> all = new ArrayList<>();
    for (JsonObject subset : object.objects("subsets")) {
      subset.objects(ADDRESSES).forEach(entry -> all.add(entry.string("ip", "")));
    }
    object.objects("endpoints").forEach(entry -> all.addAll(entry.strings(ADDRESSES)));
    return all;
  }

  /** Returns the listed addresses that are still alive, plus this server's. */
  private List<String> liveAddresses(JsonObject object) {
    TreeSet<String> live = new TreeSet<>(addresses(object));
    Instant now = MonotonicClock.of(clock).instant();
    live.removeIf(address -> !leaseTracker.observe(address, leaseRevision(address), now));
    live.add(self.address());
    return List.copyOf(live);
  }

  /** Returns 0 if the server has no Lease. */
  private long leaseRevision(String address) {
    CachedObject lease = registry.resource(LEASES).cached("kube-system", leaseName(address));
    return lease == null ? 0 : lease.revision();
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
