package kontiki.orchestrator.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.client.memory.MemoryApi;
import kontiki.orchestrator.objects.device.ResourceClaimWriter;
import kontiki.orchestrator.objects.device.ResourceClaims;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Kills the scheduler, and loses or delays its requests. No device is ever allocated twice, and
 * none is lost.
 */
class DeviceSimulationTest {
  private static final int PODS = 7;

  static LongStream seeds() {
    return LongStream.range(1, Boolean.getBoolean("tests.exhaustive") ? 300 : 20)
        .map(i -> i + Long.getLong("seed", 0));
  }

  @Test
  void allocatesEachDeviceOnceWithTheFirstSeed() throws InterruptedException {
    allocatesEachDeviceOnce(Long.getLong("seed", 0));
  }

  @Tag("long")
  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void allocatesEachDeviceOnce(long seed) throws InterruptedException {
    DeviceCluster cluster = new DeviceCluster(seed);
    cluster.devices("a", "", "");
    cluster.devices("b", "", "");
    IntStream.range(0, PODS).forEach(i -> create(cluster, "p" + i));
    cluster.restart();
    Random random = cluster.random;
    cluster.isDelayed =
        request ->
            request.method().equals("PATCH")
                && request.path().matches(".*/resourceclaims/.*/status")
                && random.nextInt(3) == 0;
    for (int step = 0; step < 1500; step++) {
      cluster.api.faults(
          (_, _) -> MemoryApi.Fault.values()[random.nextInt(3) == 0 ? random.nextInt(3) : 0]);
      cluster.act();
      cluster.api.faults(MemoryApi.Faults.NONE);
      switch (random.nextInt(200)) {
        case 0 -> cluster.restart();
        case 1 -> {
          cluster.api.breakWatches();
          cluster.api.compact();
        }
        case 2, 3 -> replace(cluster, "p" + random.nextInt(PODS));
        case 4 -> {
          cluster.delayed.forEach(request -> cluster.client.raw(request).close());
          cluster.delayed.clear();
        }
        default -> {}
      }
      assertThat(
              cluster.claims.listAll(ListOptions.ALL).items().stream()
                  .flatMap(claim -> ResourceClaims.devices(claim).stream())
                  .map(each -> each.getPool() + each.getDevice()))
          .doesNotHaveDuplicates();
    }
    cluster.isDelayed = _ -> false;
    for (int i = 0; i < 3; i++) {
      cluster.clock.advance(SchedulingQueue.MAX_UNSCHEDULABLE_TIME);
      freeClaims(cluster);
      cluster.settle();
    }
    assertThat(cluster.pods.listAll(ListOptions.ALL).items())
        .filteredOn(pod -> !Pods.nodeName(pod).isEmpty())
        .hasSize(4)
        .allSatisfy(pod -> {
          String claim = Store.nameOf(ResourceClaims.keysOf(pod).getFirst());
          assertThat(ResourceClaims.isReservedFor(cluster.claims.get(claim), pod)).isTrue();
          assertThat(cluster.devicesOf(claim))
              .singleElement()
              .asString()
              .startsWith(Pods.nodeName(pod));
        });
  }

  private static void create(DeviceCluster cluster, String name) {
    if (cluster.random.nextInt(3) == 0) {
      cluster.pods.create(
          SchedulerFixtures.pod(name, "'deviceclass.resource.kubernetes.io/gpu':'1'"));
    } else if (cluster.claims.find(name).isPresent()) {
      cluster.pod(name, name);
    } else {
      cluster.podWithClaim(name, DeviceCluster.request(""));
    }
  }

  private static void replace(DeviceCluster cluster, String name) {
    cluster.pods.delete(name, DeleteOptions.force(null));
    freeClaims(cluster);
    create(cluster, name);
  }

  /** Deallocates the claims of deleted pods, as the resource claim controller would. */
  private static void freeClaims(DeviceCluster cluster) {
    List<Pod> pods = cluster.pods.listAll(ListOptions.ALL).items();
    cluster.claims.listAll(ListOptions.ALL).items().stream()
        .filter(claim ->
            ResourceClaims.allocation(claim).isPresent()
                && pods.stream().noneMatch(pod -> ResourceClaims.isReservedFor(claim, pod)))
        .forEach(new ResourceClaimWriter(cluster.client)::deallocate);
  }

  @Test
  void cancelsTheDelayedWriteOfAKilledScheduler() throws InterruptedException {
    DeviceCluster cluster = new DeviceCluster(1);
    cluster.devices("a", "");
    cluster.podWithClaim("first", DeviceCluster.request(""));
    cluster.isDelayed =
        request ->
            !cluster.delayed.isEmpty() || request.path().endsWith("/resourceclaims/first/status");
    cluster.settle();
    cluster.isDelayed = _ -> false;
    cluster.pods.delete("first", DeleteOptions.DEFAULT);
    cluster.podWithClaim("second", DeviceCluster.request(""));
    cluster.restart();
    cluster.settle();
    cluster.client.raw(cluster.delayed.getFirst()).close();
    assertThat(cluster.devicesOf("second")).containsExactly("a/d0");
    assertThat(cluster.devicesOf("first")).isEmpty();
  }
}
