package kontiki.orchestrator.apiserver.registry;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.UUID;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.orchestrator.api.apply.FieldManager;
import kontiki.orchestrator.api.schema.BuiltinSchemas;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.api.value.Timestamps;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.cache.WatchCache;
import kontiki.orchestrator.apiserver.cache.WatchCacheUpdater;
import kontiki.orchestrator.apiserver.storage.Storage;
import kontiki.orchestrator.apiserver.storage.Storage.WriteResult;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Allocates the cluster IPs and node ports of Services. Each allocation is a datastore key written
 * with create-if-absent, so several API servers can never allocate the same one. IPs are stored as
 * IPAddress objects, as in Kubernetes since 1.33. {@link #repair} fixes allocations left
 * inconsistent by a crash. Thread-safe.
 */
public final class ServiceAllocator {
  /** The number of random candidates tried before scanning the range from its start. */
  static final int RANDOM_ATTEMPTS = 64;

  static final String PORT_PREFIX = WatchCacheUpdater.ROOT + "ranges/servicenodeports/";

  /** The maximum time between allocating an IP or port and storing its Service. */
  private static final Duration LEAK_GRACE_PERIOD = Duration.ofMinutes(1);

  private static final String MANAGED_BY = "ipaddress.kubernetes.io/managed-by";
  private static final String MANAGER = "ipallocator.k8s.io";

  private static final Logger LOG = LoggerFactory.getLogger(ServiceAllocator.class);

  private final Storage storage;
  private final ServiceCidrSource ranges;
  private final PortRange ports;
  private final InstantSource clock;
  private final RandomGenerator random;

  /** When each port allocation was first seen without a Service, by its revision. */
  private volatile Map<Long, Instant> portsUnusedSince = Map.of();

  /** An inclusive range of node ports. */
  public record PortRange(int first, int last) {

    /**
     * @throws IllegalArgumentException if the text is not a valid port range
     */
    public static PortRange parse(String text) {
      try {
        int dash = text.indexOf('-');
        int first = Integer.parseInt(text.substring(0, Math.max(0, dash)));
        int last = Integer.parseInt(text.substring(dash + 1));
        if (first >= 1 && first <= last && last <= 65_535) {
          return new PortRange(first, last);
        }
      } catch (NumberFormatException e) {
        // Reported below, like an empty range.
      }
      throw new IllegalArgumentException(
          "\"" + text + "\" is not a range of ports such as 30000-32767");
    }

    @Override
    public String toString() {
      return first + "-" + last;
    }
  }

  public ServiceAllocator(
      Storage storage,
      ServiceCidrSource ranges,
      PortRange ports,
      InstantSource clock,
      RandomGenerator random) {
    this.storage = storage;
    this.ranges = ranges;
    this.ports = ports;
    this.clock = clock;
    this.random = random;
  }

  /** Returns the service CIDRs from the flags, at most one per IP family. */
  public List<ServiceCidr> configuredCidrs() {
    return ranges.configured();
  }

  /** Returns the cluster's service IP families, primary first. */
  List<IpFamily> families() {
    return ranges.configured().stream().map(ServiceCidr::family).toList();
  }

  public PortRange ports() {
    return ports;
  }

  /** Allocates an IP to a Service. Returns false if it is already allocated. */
  boolean allocateAddress(String address, String namespace, String service) {
    String key = addressKey(address);
    byte[] value = StorageCodec.encode(addressObject(address, namespace, service));
    return storage.create(key, value, Storage.NO_TTL) instanceof WriteResult.Written;
  }

  /** Returns the Kubernetes error message if an IP is outside the usable CIDRs, or else null. */
  @Nullable String rangeError(String address, boolean dryRun) {
    SequencedSet<ServiceCidr> usable = ranges.usableCidrs(IpFamily.of(address));
    if (usable.stream().anyMatch(range -> range.isAllocatable(address))) {
      return null;
    }
    return dryRun && !usable.isEmpty()
        ? "the provided IP (%s) is not in the valid range. The range of valid IPs is %s"
            .formatted(address, usable.getFirst())
        : "the provided network does not match the current range";
  }

  /** Allocates any free IP. Returns null if every CIDR of the family is full. */
  @Nullable String allocateNextAddress(
      IpFamily family, String namespace, String service, boolean dryRun) {
    for (ServiceCidr range : ranges.usableCidrs(family)) {
      String taken = allocateFrom(range, namespace, service, dryRun);
      if (taken != null) {
        return taken;
      }
    }
    return null;
  }

  private @Nullable String allocateFrom(
      ServiceCidr range, String namespace, String service, boolean dryRun) {
    long from = range.staticBandSize();
    long to = range.size() - 1;
    for (int i = 0; i < RANDOM_ATTEMPTS && from < to; i++) {
      String candidate = range.address(random.nextLong(from, to));
      if (dryRun || allocateIfFree(candidate, namespace, service)) {
        return candidate;
      }
    }
    for (long i = 1; i < range.size() - 1; i++) {
      String candidate = range.address(i);
      if (allocateIfFree(candidate, namespace, service)) {
        return candidate;
      }
    }
    return null;
  }

  /** Allocates an IP, skipping the datastore call if the cache shows it as allocated. */
  private boolean allocateIfFree(String address, String namespace, String service) {
    return !ranges.isAllocated(address) && allocateAddress(address, namespace, service);
  }

  void releaseAddress(String address) {
    remove(addressKey(address));
  }

  boolean allocatePort(int port, String protocol, String namespace, String service) {
    byte[] value = (namespace + "/" + service).getBytes(StandardCharsets.UTF_8);
    return storage.create(portKey(port, protocol), value, Storage.NO_TTL)
        instanceof WriteResult.Written;
  }

  /** Allocates any free port. Returns -1 if the range is full. */
  int allocateNextPort(String protocol, String namespace, String service, boolean dryRun) {
    for (int i = 0; i < RANDOM_ATTEMPTS; i++) {
      int candidate = random.nextInt(ports.first(), ports.last() + 1);
      if (dryRun || allocatePort(candidate, protocol, namespace, service)) {
        return candidate;
      }
    }
    for (int candidate = ports.first(); candidate <= ports.last(); candidate++) {
      if (allocatePort(candidate, protocol, namespace, service)) {
        return candidate;
      }
    }
    return -1;
  }

  void releasePort(int port, String protocol) {
    remove(portKey(port, protocol));
  }

  /** Repairs the IP allocations and restores missing port allocations, given all Services. */
  public void repair(WatchCache.Snapshot services) {
    repairAddresses(services);
    for (CachedObject each : services.objects()) {
      byte[] owner = (each.namespace() + "/" + each.name()).getBytes(StandardCharsets.UTF_8);
      portKeys(each).forEach(key -> storage.create(key, owner, Storage.NO_TTL));
    }
  }

  /**
   * Releases the ports that no Service has used for the grace period. A newer allocation may belong
   * to a Service that an API server is about to store.
   *
   * @param services all Services
   */
  public void releaseLeakedPorts(WatchCache.Snapshot services) {
    if (!services.unreadable().isEmpty()) {
      return; // An unreadable Service may use any port.
    }
    Set<String> used =
        services.objects().stream().flatMap(ServiceAllocator::portKeys).collect(Collectors.toSet());
    Instant now = clock.instant();
    Map<Long, Instant> unused = new HashMap<>();
    for (Storage.Entry entry : storage.list(PORT_PREFIX, "", 0, 0).entries()) {
      if (!used.contains(entry.key())) {
        Instant since = portsUnusedSince.getOrDefault(entry.revision(), now);
        unused.put(entry.revision(), since);
        if (since.plus(LEAK_GRACE_PERIOD).isBefore(now)) {
          releaseLeaked(entry.key(), entry.revision());
        }
      }
    }
    portsUnusedSince = unused;
  }

  /**
   * Repairs only the IP allocations, and is safe while Services are being created and deleted.
   * IPAddress objects not created by an API server are ignored.
   */
  public void repairAddresses(WatchCache.Snapshot services) {
    Set<String> used = new HashSet<>();
    for (CachedObject each : services.objects()) {
      for (String address : each.tree().ensureObject("spec").strings("clusterIPs")) {
        boolean missing = IpAddresses.isAddress(address) && !ranges.isAllocated(address);
        if (missing && allocateAddress(address, each.namespace(), each.name())) {
          LOG.info("restored missing cluster IP allocation address={}", address);
        }
        used.add(address);
      }
    }
    if (!services.unreadable().isEmpty()) {
      return; // An unreadable Service may use any address.
    }
    String cutoff = Timestamps.seconds(clock.instant().minus(LEAK_GRACE_PERIOD));
    for (CachedObject each : ranges.addresses()) {
      String createdAt = each.tree().stringAt("metadata", "creationTimestamp");
      if (!used.contains(each.name())
          && MANAGER.equals(each.labels().string(MANAGED_BY))
          && createdAt != null
          && createdAt.compareTo(cutoff) < 0) {
        releaseLeaked(each.key(), each.revision());
      }
    }
  }

  private static Stream<String> portKeys(CachedObject service) {
    return ServiceStrategy.portsOf(service.tree().ensureObject("spec")).stream()
        .map(PORT_PREFIX::concat);
  }

  private void releaseLeaked(String key, long revision) {
    LOG.info("released leaked allocation key={}", key);
    storage.delete(key, revision);
  }

  private void remove(String key) {
    Storage.Entry entry = storage.get(key).entry();
    if (entry != null) {
      storage.delete(key, entry.revision());
    }
  }

  private static String addressKey(String address) {
    return StoredResource.prefixOf("networking.k8s.io", "ipaddresses") + address;
  }

  private static String portKey(int port, String protocol) {
    return PORT_PREFIX + port + "-" + protocol;
  }

  private JsonObject addressObject(String address, String namespace, String service) {
    JsonObject labels =
        JsonObject.of(
            "ipaddress.kubernetes.io/ip-family",
            IpFamily.of(address).apiName(),
            MANAGED_BY,
            MANAGER);
    JsonObject metadata =
        new JsonObject()
            .put("name", address)
            .put("uid", UUID.randomUUID().toString())
            .put("creationTimestamp", Timestamps.seconds(clock.instant()))
            .put("labels", labels);
    JsonObject parent =
        JsonObject.of("resource", "services", "namespace", namespace, "name", service);
    JsonObject object =
        new JsonObject()
            .put("kind", "IPAddress")
            .put("apiVersion", "networking.k8s.io/v1")
            .put("metadata", metadata)
            .put("spec", JsonObject.of("parentRef", parent));
    ManagedFieldsTracker.recordCreation(
        BuiltinSchemas.struct("networking/v1", "IPAddress"),
        object,
        FieldManager.update(WriteOptions.INTERNAL.fieldManager(), "networking.k8s.io/v1", ""),
        clock.instant());
    return object;
  }
}
