package kontiki.orchestrator.apiserver.registry;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.cache.WatchCache;
import kontiki.orchestrator.apiserver.cache.WatchCacheUpdater;
import kontiki.orchestrator.apiserver.registry.ServiceAllocator.PortRange;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import kontiki.orchestrator.apiserver.storage.Storage;
import kontiki.orchestrator.apiserver.storage.UnreadableValue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Cluster IPs are allocated from every ready ServiceCIDR. */
class ServiceAllocatorTest {
  private static final WatchCache.Snapshot ONE_UNREADABLE =
      new WatchCache.Snapshot(
          List.of(),
          1,
          List.of(
              new UnreadableValue(
                  "/registry/core/services/n/bad", 1, UnreadableValue.Step.DECODING, "")));
  private static final String RANGES = "/registry/networking.k8s.io/servicecidrs/";
  private static final String ADDRESSES = "/registry/networking.k8s.io/ipaddresses/";
  private static final long TIMEOUT_MILLIS = 10_000;

  private final MemoryStorage storage = new MemoryStorage();
  private final Map<String, WatchCache> caches =
      Map.of(
          ServiceCidrSource.RESOURCE, new WatchCache(RANGES, _ -> Map.of()),
          ServiceCidrSource.ADDRESSES, new WatchCache(ADDRESSES, _ -> Map.of()));
  private final WatchCacheUpdater feed = new WatchCacheUpdater(storage, caches.values());
  private Instant now = Instant.parse("2030-01-01T00:00:00Z");
  private final ServiceAllocator allocator =
      new ServiceAllocator(
          storage,
          new ServiceCidrSource(
              ServiceCidr.parseAll("10.0.0.0/30"),
              name -> Objects.requireNonNull(caches.get(name))),
          new PortRange(30_000, 32_767),
          () -> now,
          new Random(1));

  @BeforeEach
  void start() {
    feed.start();
  }

  @AfterEach
  void close() {
    feed.close();
  }

  private void store(String key, String object) throws InterruptedException {
    byte[] bytes = StorageCodec.encode(Json.parseObject(object.replace('\'', '"')));
    Storage.Entry entry = storage.get(key).entry();
    if (entry == null) {
      storage.create(key, bytes, Storage.NO_TTL);
    } else {
      storage.replace(key, bytes, entry.revision(), Storage.NO_TTL);
    }
    catchUp();
  }

  private void catchUp() throws InterruptedException {
    assertThat(feed.await(storage.currentRevision(), TIMEOUT_MILLIS)).isTrue();
  }

  private void range(String name, String metadata, String cidr, String ready)
      throws InterruptedException {
    store(
        RANGES + name,
        "{'metadata':{'name':'%s'%s},'spec':{'cidrs':['%s']},'status':{'conditions':[{'type':'Ready','status':'%s'}]}}"
            .formatted(name, metadata, cidr, ready));
  }

  private static WatchCache.Snapshot readable(List<CachedObject> services) {
    return new WatchCache.Snapshot(services, 1, List.of());
  }

  @Test
  void additionalCidrProvidesMoreIps() throws InterruptedException {
    Set<String> taken = new TreeSet<>();
    for (int i = 0; i < 2; i++) {
      taken.add(String.valueOf(allocator.allocateNextAddress(IpFamily.IPV4, "n", "s", false)));
    }
    assertThat(taken).containsExactly("10.0.0.1", "10.0.0.2");
    assertThat(allocator.allocateNextAddress(IpFamily.IPV4, "n", "s", false)).isNull();
    range("more", "", "10.9.0.0/30", "False");
    assertThat(allocator.allocateNextAddress(IpFamily.IPV4, "n", "s", false)).isNull();
    assertThat(allocator.rangeError("10.9.0.1", false))
        .isEqualTo("the provided network does not match the current range");
    range("more", "", "10.9.0.0/30", "True");
    assertThat(allocator.rangeError("10.9.0.1", false)).isNull();
    assertThat(allocator.allocateNextAddress(IpFamily.IPV4, "n", "s", false)).startsWith("10.9.0.");
    range("more", ",'deletionTimestamp':'2030-01-01T00:00:00Z'", "10.9.0.0/30", "True");
    assertThat(allocator.allocateNextAddress(IpFamily.IPV4, "n", "s", false)).isNull();
  }

  @Test
  void defaultServiceCidrOverridesFlag() throws InterruptedException {
    range("kubernetes", "", "10.7.0.0/30", "True");
    assertThat(allocator.rangeError("10.0.0.1", true))
        .isEqualTo(
            "the provided IP (10.0.0.1) is not in the valid range. The range of valid IPs is"
                + " 10.7.0.0/30");
    assertThat(allocator.rangeError("10.7.0.1", false)).isNull();
    assertThat(allocator.rangeError("10.7.0.3", false)).isNotNull();
  }

  @Test
  void repairReconcilesIpsWithServices() throws InterruptedException {
    String foreign = "{'metadata':{'name':'10.0.0.2','creationTimestamp':'2029-01-01T00:00:00Z'}}";
    store(ADDRESSES + "10.0.0.2", foreign);
    assertThat(allocator.allocateAddress("10.0.0.1", "n", "gone")).isTrue();
    catchUp();
    JsonObject service =
        Json.parseObject(
            "{\"metadata\":{\"name\":\"s\",\"namespace\":\"n\"},"
                + "\"spec\":{\"clusterIPs\":[\"10.5.0.1\"]}}");
    String key = "/registry/core/services/n/s";
    CachedObject known =
        CachedObject.of(new Storage.Entry(key, StorageCodec.encode(service), 1), _ -> Map.of());
    allocator.repairAddresses(readable(List.of(known)));
    assertThat(storage.get(ADDRESSES + "10.0.0.1").entry())
        .as("its Service may still be created")
        .isNotNull();
    assertThat(storage.get(ADDRESSES + "10.5.0.1").entry()).isNotNull();
    now = now.plusSeconds(120);
    allocator.repairAddresses(ONE_UNREADABLE);
    assertThat(storage.get(ADDRESSES + "10.0.0.1").entry()).isNotNull();
    allocator.repairAddresses(readable(List.of(known)));
    assertThat(storage.get(ADDRESSES + "10.0.0.1").entry()).isNull();
    assertThat(storage.get(ADDRESSES + "10.0.0.2").entry())
        .as("not managed by this allocator")
        .isNotNull();
  }

  private static JsonObject loadBalancerWithoutAllocation() {
    return Json.parseObject(
        """
        {"metadata": {"name": "s", "namespace": "n"},
         "spec": {"type": "LoadBalancer", "allocateLoadBalancerNodePorts": false,
                  "ports": [{"port": 80, "nodePort": 30080}, {"port": 81}]}}
        """);
  }

  @Test
  void explicitNodePortIsReservedAndKeptWithoutAutomaticAllocation() {
    ServiceStrategy strategy = new ServiceStrategy(allocator);
    JsonObject service = loadBalancerWithoutAllocation();
    strategy.allocate(service, null, false);
    assertThat(allocator.allocatePort(30080, "TCP", "n", "other")).isFalse();

    JsonObject updated = service.deepCopy();
    strategy.prepareForUpdate(updated, service);
    assertThat(updated.ensureObject("spec").objects("ports"))
        .extracting(port -> port.integer("nodePort", 0))
        .containsExactly(30080L, 0L);

    updated.ensureObject("spec").objects("ports").getFirst().remove("nodePort");
    strategy.prepareForUpdate(updated, service);
    strategy.release(updated, service);
    assertThat(allocator.allocatePort(30080, "TCP", "n", "other")).isTrue();
  }

  @Test
  void unusedNodePortIsReleasedOnlyAfterGracePeriod() {
    byte[] service = StorageCodec.encode(loadBalancerWithoutAllocation());
    List<CachedObject> services =
        List.of(
            CachedObject.of(
                new Storage.Entry("/registry/core/services/n/s", service, 1), _ -> Map.of()));
    assertThat(allocator.allocatePort(30001, "TCP", "n", "pending")).isTrue();

    allocator.repair(readable(services));
    allocator.releaseLeakedPorts(readable(services));
    assertThat(allocator.allocatePort(30001, "TCP", "n", "other")).isFalse();

    now = now.plusSeconds(120);
    allocator.releaseLeakedPorts(ONE_UNREADABLE);
    assertThat(allocator.allocatePort(30001, "TCP", "n", "other")).isFalse();
    allocator.releaseLeakedPorts(readable(services));
    assertThat(allocator.allocatePort(30001, "TCP", "n", "other")).isTrue();
    assertThat(allocator.allocatePort(30080, "TCP", "n", "other")).isFalse();
  }

  @Test
  void ipAddressIsLabeledWithItsFamily() {
    assertThat(allocator.allocateAddress("fd00::1", "n", "s")).isTrue();
    Storage.Entry entry = Objects.requireNonNull(storage.get(ADDRESSES + "fd00::1").entry());

    assertThat(
            CachedObject.of(entry, _ -> Map.of())
                .labels()
                .string("ipaddress.kubernetes.io/ip-family"))
        .isEqualTo("IPv6");
  }
}
