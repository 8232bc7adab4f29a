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
import kontiki.orchestrator.apiserver.cache.StoreFeed;
import kontiki.orchestrator.apiserver.cache.WatchCache;
import kontiki.orchestrator.apiserver.registry.ServiceAllocations.PortRange;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import kontiki.orchestrator.apiserver.storage.Storage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Cluster IPs are allocated from every ready ServiceCIDR. */
class ServiceAllocationsTest {
  private static final String RANGES = "/registry/networking.k8s.io/servicecidrs/";
  private static final String ADDRESSES = "/registry/networking.k8s.io/ipaddresses/";
  private static final long PATIENCE_MILLIS = 10_000;

  private final MemoryStorage storage = new MemoryStorage();
  private final Map<String, WatchCache> caches =
      Map.of(
          ServiceRanges.RESOURCE, new WatchCache(RANGES, _ -> Map.of()),
          ServiceRanges.ADDRESSES, new WatchCache(ADDRESSES, _ -> Map.of()));
  private final StoreFeed feed = new StoreFeed(storage, caches.values());
  private Instant now = Instant.parse("2030-01-01T00:00:00Z");
  private final ServiceAllocations allocations =
      new ServiceAllocations(
          storage,
          new ServiceRanges(
              AddressRange.parseAll("10.0.0.0/30"),
              name -> Objects.requireNonNull(caches.get(name))),
          PortRange.DEFAULT,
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
    byte[] bytes = StoredForm.encode(Json.parseObject(object.replace('\'', '"')));
    Storage.Entry entry = storage.get(key).entry();
    if (entry == null) {
      storage.create(key, bytes, Storage.FOREVER);
    } else {
      storage.replace(key, bytes, entry.revision(), Storage.FOREVER);
    }
    catchUp();
  }

  private void catchUp() throws InterruptedException {
    assertThat(feed.await(storage.currentRevision(), PATIENCE_MILLIS)).isTrue();
  }

  private void range(String name, String metadata, String cidr, String ready)
      throws InterruptedException {
    store(
        RANGES + name,
        "{'metadata':{'name':'%s'%s},'spec':{'cidrs':['%s']},'status':{'conditions':[{'type':'Ready','status':'%s'}]}}"
            .formatted(name, metadata, cidr, ready));
  }

  @Test
  void aFurtherRangeHasMoreAddresses() throws InterruptedException {
    Set<String> taken = new TreeSet<>();
    for (int i = 0; i < 2; i++) {
      taken.add(String.valueOf(allocations.takeAnyAddress(IpFamily.IPV4, "n", "s", false)));
    }
    assertThat(taken).containsExactly("10.0.0.1", "10.0.0.2");
    assertThat(allocations.takeAnyAddress(IpFamily.IPV4, "n", "s", false)).isNull();
    range("more", "", "10.9.0.0/30", "False");
    assertThat(allocations.takeAnyAddress(IpFamily.IPV4, "n", "s", false)).isNull();
    assertThat(allocations.refusal("10.9.0.1", false))
        .isEqualTo("the provided network does not match the current range");
    range("more", "", "10.9.0.0/30", "True");
    assertThat(allocations.refusal("10.9.0.1", false)).isNull();
    assertThat(allocations.takeAnyAddress(IpFamily.IPV4, "n", "s", false)).startsWith("10.9.0.");
    range("more", ",'deletionTimestamp':'2030-01-01T00:00:00Z'", "10.9.0.0/30", "True");
    assertThat(allocations.takeAnyAddress(IpFamily.IPV4, "n", "s", false)).isNull();
  }

  @Test
  void theRangesOfTheDefaultObjectCountNotThoseOfTheFlag() throws InterruptedException {
    range("kubernetes", "", "10.7.0.0/30", "True");
    assertThat(allocations.refusal("10.0.0.1", true))
        .isEqualTo(
            "the provided IP (10.0.0.1) is not in the valid range. The range of valid IPs is"
                + " 10.7.0.0/30");
    assertThat(allocations.refusal("10.7.0.1", false)).isNull();
    assertThat(allocations.refusal("10.7.0.3", false)).isNotNull();
  }

  @Test
  void addressesAreMadeToFitTheServices() throws InterruptedException {
    String foreign = "{'metadata':{'name':'10.0.0.2','creationTimestamp':'2029-01-01T00:00:00Z'}}";
    store(ADDRESSES + "10.0.0.2", foreign);
    assertThat(allocations.takeAddress("10.0.0.1", "n", "gone")).isTrue();
    catchUp();
    JsonObject service =
        Json.parseObject(
            "{\"metadata\":{\"name\":\"s\",\"namespace\":\"n\"},"
                + "\"spec\":{\"clusterIPs\":[\"10.5.0.1\"]}}");
    String key = "/registry/core/services/n/s";
    CachedObject known =
        CachedObject.of(new Storage.Entry(key, StoredForm.encode(service), 1), _ -> Map.of());
    allocations.repairAddresses(List.of(known));
    assertThat(storage.get(ADDRESSES + "10.0.0.1").entry()).as("its service may come").isNotNull();
    assertThat(storage.get(ADDRESSES + "10.5.0.1").entry()).isNotNull();
    now = now.plusSeconds(120);
    allocations.repairAddresses(List.of(known));
    assertThat(storage.get(ADDRESSES + "10.0.0.1").entry()).isNull();
    assertThat(storage.get(ADDRESSES + "10.0.0.2").entry()).as("not ours").isNotNull();
  }
}
