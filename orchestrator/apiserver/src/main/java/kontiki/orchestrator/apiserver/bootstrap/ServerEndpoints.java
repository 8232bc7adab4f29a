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
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.api.value.Timestamps;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.registry.Call;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;
import kontiki.orchestrator.apiserver.registry.StoredResource;
import kontiki.orchestrator.apiserver.status.StatusException;
import kontiki.orchestrator.apiserver.storage.StorageException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the endpoints of the {@code kubernetes} service in sync with the live API servers. Each
 * server adds itself, renews a Lease, and removes servers whose Lease it has not seen renewed for
 * {@link #SILENCE}. No server adds another, so servers with different views do not undo each
 * other's writes. Clocks of different hosts are never compared.
 */
public final class ServerEndpoints implements AutoCloseable {
  static final Duration RENEWAL = Duration.ofSeconds(15);
  static final Duration SILENCE = Duration.ofSeconds(40);

  private static final Logger LOG = LoggerFactory.getLogger(ServerEndpoints.class);
  private static final String LEASES = "leases.coordination.k8s.io";
  private static final String SLICES = "endpointslices.discovery.k8s.io";
  private static final String ADDRESSES = "addresses";

  /** Tracks when each server's Lease was last seen to change. Not thread-safe. */
  static final class Signs {
    private record Sign(long revision, Instant since) {}

    private final Map<String, Sign> last = new HashMap<>();

    /**
     * Records the state of a server's Lease.
     *
     * @param revision the Lease's revision; 0 if it does not exist
     * @return whether the server is presumed alive
     */
    boolean lives(String address, long revision, Instant now) {
      Sign seen = last.get(address);
      if (seen == null || seen.revision != revision) {
        last.put(address, new Sign(revision, now));
        return true;
      }
      return now.isBefore(seen.since.plus(SILENCE));
    }
  }

  private final ResourceRegistry registry;
  private final Bootstrap.Endpoint own;
  private final InstantSource clock;
  private final boolean isLocal;
  private final Signs signs = new Signs();
  private final Thread thread = Thread.ofVirtual().name("endpoints").unstarted(this::run);

  public ServerEndpoints(ResourceRegistry registry, Bootstrap.Endpoint own, InstantSource clock) {
    this.registry = registry;
    this.own = own;
    this.clock = clock;
    this.isLocal = InetAddress.ofLiteral(own.address()).isLoopbackAddress();
  }

  /** Reconciles once, then continues in the background until closed. */
  public void start() {
    if (isLocal) {
      // Pods cannot reach a loopback address, and endpoints may not contain one.
      LOG.info("service kubernetes has no endpoint: {} is a loopback address", own);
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
        Thread.sleep(RENEWAL);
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
    renew();
    write("endpoints", this::subsets);
    write(SLICES, this::slice);
  }

  private static String leaseName(String address) {
    return "apiserver-" + address.replaceAll("[.:]+", "-");
  }

  private void renew() {
    StoredResource leases = registry.resource(LEASES);
    Call call = Call.internal(leases, "kube-system", leaseName(own.address()));
    JsonObject spec =
        JsonObject.of(
            "holderIdentity",
            own.address(),
            "leaseDurationSeconds",
            SILENCE.toSeconds(),
            "renewTime",
            Timestamps.micros(clock.instant()));
    JsonObject labels = JsonObject.of("apiserver.kubernetes.io/identity", "kube-apiserver");
    if (registry.writer().change(call, null, old -> old.put("spec", spec.deepCopy())) == null) {
      create(
          call,
          JsonObject.of(
              "metadata", JsonObject.of("name", call.name(), "labels", labels), "spec", spec));
    }
  }

  /** Writes the desired addresses into an Endpoints or EndpointSlice object. */
  private interface Form {
    void fill(JsonObject object, List<String> addresses);
  }

  private void write(String groupResource, Form form) {
    StoredResource resource = registry.resource(groupResource);
    Call call = Call.internal(resource, "default", "kubernetes");
    CachedObject known = resource.cache().get(call.key());
    if (known == null) {
      boolean isSlice = groupResource.equals(SLICES);
      JsonObject labels =
          isSlice
              ? JsonObject.of("kubernetes.io/service-name", "kubernetes")
              : JsonObject.of("endpointslice.kubernetes.io/skip-mirror", "true");
      JsonObject made = JsonObject.of("metadata", JsonObject.of("name", "kubernetes"));
      made.ensureObject("metadata").put("labels", labels);
      if (isSlice) {
        made.put("addressType", IpFamily.of(own.address()).word());
      }
      form.fill(made, List.of(own.address()));
      if (create(call, made)) {
        return;
      }
    } else if (isRight(known.tree())) {
      return;
    }
    registry
        .writer()
        .change(
            call,
            null,
            old -> {
              form.fill(old, living(old));
              return registry.forms().accept(call, old, List.of());
            });
  }

  private boolean create(Call call, JsonObject object) {
    try {
      registry.writer().create(call, registry.forms().accept(call, object, List.of()));
      return true;
    } catch (StatusException e) {
      if (e.code() == 409) {
        // Another API server created it first.
        return false;
      }
      throw e;
    }
  }

  private JsonObject port() {
    return JsonObject.of("name", "https", "port", (long) own.port(), "protocol", "TCP");
  }

  private void subsets(JsonObject endpoints, List<String> living) {
    JsonArray all = new JsonArray();
    living.forEach(one -> all.append(JsonObject.of("ip", one)));
    endpoints.put(
        "subsets", JsonArray.of(JsonObject.of(ADDRESSES, all, "ports", JsonArray.of(port()))));
  }

  private void slice(JsonObject slice, List<String> living) {
    JsonArray all = new JsonArray();
    living.forEach(one ->
        all.append(
            JsonObject.of(
                ADDRESSES, JsonArray.of(one), "conditions", JsonObject.of("ready", true))));
    slice.put("endpoints", all);
    slice.put("ports", JsonArray.of(port()));
  }

  private boolean isRight(JsonObject object) {
    List<JsonObject> subsets = object.objects("subsets");
    JsonObject holder = subsets.isEmpty() ? object : subsets.getFirst();
    return addresses(object).equals(living(object))
        && holder.objects("ports").stream().allMatch(one -> one.integer("port", 0) == own.port());
  }

  /** Returns the addresses in an Endpoints or EndpointSlice object. */
  private static List<String> addresses(JsonObject object) {
    List<String> all = new ArrayList<>();
    for (JsonObject subset : object.objects("subsets")) {
      subset.objects(ADDRESSES).forEach(one -> all.add(one.string("ip", "")));
    }
    object.objects("endpoints").forEach(one -> all.addAll(one.strings(ADDRESSES)));
    return all;
  }

  /** Returns the listed addresses that are still alive, plus this server's. */
  private List<String> living(JsonObject object) {
    TreeSet<String> living = new TreeSet<>(addresses(object));
    Instant now = clock.instant();
    living.removeIf(address -> !signs.lives(address, leaseRevision(address), now));
    living.add(own.address());
    return List.copyOf(living);
  }

  /** Returns 0 if the server has no Lease. */
  private long leaseRevision(String address) {
    StoredResource leases = registry.resource(LEASES);
    CachedObject lease =
        leases.cache().get(Call.internal(leases, "kube-system", leaseName(address)).key());
    return lease == null ? 0 : lease.revision();
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
