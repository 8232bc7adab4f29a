package kontiki.orchestrator.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import kontiki.base.limits.NamespaceBudget.Limits;
import kontiki.orchestrator.client.memory.MemoryApi;
import kontiki.orchestrator.client.memory.SteppingClock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that large objects in one namespace cannot fill the heap of a process that watches them.
 */
class ObjectBudgetTest {
  private static final int LARGE = ObjectBudget.ORDINARY_BYTES + 100_000;

  private final SteppingClock clock = new SteppingClock();
  private final MemoryApi api = new MemoryApi(clock, new Random(1));
  private final Resource<ConfigMap> maps = new ApiClient(api).resource(ConfigMap.class);
  private final ObjectBudget budget = new ObjectBudget(300_000, new Limits(210_000, 350_000));
  private final Informer<ConfigMap> informer = informer();

  private Informer<ConfigMap> informer() {
    return new Informer<>(maps, ListOptions.ALL, clock, new Random(1)).within(budget);
  }

  private static ConfigMap map(String namespace, String name, int bytes) {
    return new ConfigMapBuilder()
        .withNewMetadata()
        .withNamespace(namespace)
        .withName(name)
        .endMetadata()
        .addToData("a", "x".repeat(bytes))
        .build();
  }

  private List<String> cached(Informer<ConfigMap> informer) {
    for (int i = 0; i < 20; i++) {
      informer.poll();
      clock.advance(Duration.ofSeconds(5));
    }
    return informer.store().list().stream().map(Store::key).sorted().toList();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void largeObjectsLeaveRoomForSmallOnes(boolean byWatch) {
    if (byWatch) {
      assertThat(cached(informer)).isEmpty();
    }
    for (String key : List.of("a/1", "a/2", "a/3", "b/1", "b/2")) {
      maps.create(map(key.substring(0, 1), key.substring(2), LARGE));
    }
    maps.create(map("a", "small", 50_000));

    assertThat(cached(informer)).containsExactly("a/1", "a/2", "a/small", "b/1");
    assertThat(informer.store().unreadable())
        .extracting(UnreadableObject::key)
        .containsExactly("a/3", "b/2");
  }

  @Test
  void manySmallObjectsDisplaceOnlyThoseOfTheirNamespace() {
    for (int i = 0; i < 10; i++) {
      maps.create(map("a", "" + i, 55_000));
    }
    maps.create(map("b", "0", 55_000));
    assertThat(cached(informer)).containsExactly("a/0", "a/1", "a/2", "a/3", "a/4", "b/0");
  }

  @Test
  void refusedObjectsAreNotCharged() {
    for (int i = 0; i < 10; i++) {
      maps.create(map("a", "" + i, 500_000));
    }
    maps.create(map("a", "small", 55_000));
    assertThat(cached(informer)).containsExactly("a/small");
  }

  @Test
  void cachedObjectMayGrowSlightlyAndDeletionFreesBudget() {
    maps.create(map("a", "1", LARGE));
    maps.create(map("a", "2", LARGE));
    cached(informer);
    maps.update(map("a", "1", LARGE + 20_000));
    cached(informer);
    assertThat(informer.store().unreadable()).isEmpty();

    maps.inNamespace("a").deleteIfPresent("1", DeleteOptions.ofUid(null));
    maps.create(map("a", "3", LARGE));
    assertThat(cached(informer)).containsExactly("a/2", "a/3");
  }

  @Test
  void informersShareBudgetUntilClosed() {
    maps.create(map("a", "1", LARGE + 50_000));
    assertThat(cached(informer)).containsExactly("a/1");
    assertThat(cached(informer())).isEmpty();
    informer.close();
    assertThat(cached(informer())).containsExactly("a/1");
  }
}
