package kontiki.orchestrator.apiserver.limits;

import static kontiki.orchestrator.apiserver.limits.LimitedWritePath.ADMIN;
import static kontiki.orchestrator.apiserver.limits.LimitedWritePath.CONTROLLER;
import static kontiki.orchestrator.apiserver.limits.LimitedWritePath.TENANT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.limits.LimitedWritePath.Result;
import kontiki.orchestrator.apiserver.limits.NamespaceLimits.Capacity;
import kontiki.orchestrator.apiserver.registry.DeleteOptions;
import kontiki.orchestrator.apiserver.registry.ResourceCall;
import kontiki.orchestrator.apiserver.status.StatusException;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** Tests the limits on the memory of all objects together, and of the requests in flight. */
class MemoryBudgetTest {
  private static final int MIB = 1 << 20;
  private static final int LARGE_BYTES = 100_000;

  /** Objects get 8 MiB, requests 4 MiB, and large requests 3 MiB of that. */
  private static final MemoryBudget SMALL = new MemoryBudget(32 * MIB);

  private final MemoryStorage storage = new MemoryStorage();

  private LimitedWritePath start(MemoryBudget budget) {
    return new LimitedWritePath(
        storage, new Capacity(1 << 30, 1 << 30), budget, InstantSource.system());
  }

  private static Result put(LimitedWritePath server, String namespace, int bytes) {
    return server.put(
        server.call(ADMIN, "configmaps", namespace, "c"),
        JsonObject.of("data", JsonObject.of("v", "x".repeat(bytes))));
  }

  private static ResourceCall ofStatus(ResourceCall call) {
    return new ResourceCall(
        call.user(),
        call.resource(),
        call.type(),
        call.namespace(),
        call.name(),
        "status",
        call.options(),
        call.warnings());
  }

  @Test
  void concurrentWritesToManyNamespacesFillTheLimitButDoNotExceedIt() throws Exception {
    try (LimitedWritePath server = start(SMALL);
        ExecutorService threads = Executors.newFixedThreadPool(8)) {
      List<Callable<Integer>> writes =
          IntStream.range(0, 100)
              .<Callable<Integer>>mapToObj(i -> () -> put(server, "n" + i, LARGE_BYTES).code())
              .toList();

      assertThat(threads.invokeAll(writes)).extracting(Future::resultNow).containsOnly(200, 507);

      // A write that is in the cache may still count as pending, so a few more can fit now.
      IntStream.range(0, 10).forEach(i -> put(server, "later" + i, LARGE_BYTES));
      assertThat(server.heapBytes())
          .isBetween(SMALL.objectBytes() - 3 * LARGE_BYTES, SMALL.objectBytes());
    }
  }

  @Test
  void eventsOfManyNamespacesLeaveMemoryForOtherObjects() {
    try (LimitedWritePath server = start(SMALL)) {
      List<Result> results =
          IntStream.range(0, 200).mapToObj(i -> server.recordEvent("n" + i, "e")).toList();

      assertThat(results.getLast().message()).contains("no memory for more events");
      assertThat(put(server, "shop", 1_000_000).code()).isEqualTo(200);
    }
  }

  @Test
  void aServerThatStartsOverItsBudgetRefusesOnlyGrowth() {
    try (LimitedWritePath server = start(new MemoryBudget(1 << 30))) {
      IntStream.range(0, 60).forEach(i -> put(server, "n" + i, LARGE_BYTES));
      server.create(server.call(ADMIN, "nodes", "", "a"), new JsonObject());
      server.create(server.call(TENANT, "leases", "n0", "a"), new JsonObject());
    }
    try (LimitedWritePath server = start(SMALL)) {
      assertThat(put(server, "new", 1).message()).contains("they use 11 of 8 MB; delete objects");
      assertThat(put(server, "n0", LARGE_BYTES + 1).code()).isEqualTo(507);
      assertThat(server.create(server.call(ADMIN, "nodes", "", "b"), new JsonObject()).code())
          .isEqualTo(507);

      JsonObject holder = JsonObject.of("spec", JsonObject.of("holderIdentity", "me"));
      JsonObject ready = JsonObject.of("type", "Ready", "status", "True");
      JsonObject status = JsonObject.of("status", JsonObject.of("conditions", JsonArray.of(ready)));
      assertThat(
              List.of(
                  put(server, "n0", LARGE_BYTES / 2),
                  server.put(server.call(TENANT, "leases", "n0", "a"), holder.deepCopy()),
                  server.put(server.call(CONTROLLER, "leases", "kube-system", "a"), holder),
                  server.put(ofStatus(server.call(CONTROLLER, "nodes", "", "a")), status)))
          .extracting(Result::code)
          .containsOnly(200);

      for (int i = 0; i < 30; i++) {
        ResourceCall call = server.call(TENANT, "configmaps", "n" + i, "c");
        assertThat(server.delete(call, DeleteOptions.DEFAULT).code()).isEqualTo(200);
      }
      assertThat(put(server, "new", LARGE_BYTES).code()).isEqualTo(200);
    }
  }

  @Test
  void anObjectThatIsTooLargeForARequestCanBeDeleted() {
    try (LimitedWritePath server = start(SMALL)) {
      assertThat(put(server, "n", 1_000_000).code()).isEqualTo(200);

      ResourceCall call = server.call(TENANT, "configmaps", "n", "c");
      assertThat(server.delete(call, DeleteOptions.DEFAULT).code()).isEqualTo(200);
    }
  }

  @Test
  void largeRequestsLeaveMemoryForSmallOnes() {
    RequestMemoryBudget budget = new RequestMemoryBudget(SMALL);
    try (var first = budget.open();
        var second = budget.open()) {
      assertRefused(413, () -> first.reserveDecoded(MIB));
      first.reserveDecoded(MIB / 2);
      assertRefused(429, () -> second.reserveDecoded(MIB / 4));
      second.reserveDecoded(MIB / 8);
    }
    try (var later = budget.open()) {
      later.reserveDecoded(MIB / 2);
    }
  }

  @Test
  void slowSendersDoNotHoldTheMemoryForDecoding() {
    RequestMemoryBudget budget = new RequestMemoryBudget(SMALL);
    try (var slow = budget.open();
        var other = budget.open()) {
      slow.reserveReceived(3 * MIB);
      assertRefused(429, () -> other.reserveReceived(1));
      other.reserveDecoded(MIB / 2);
    }
  }

  private static void assertRefused(int code, ThrowingCallable reservation) {
    assertThatThrownBy(reservation)
        .isInstanceOfSatisfying(StatusException.class, e -> assertThat(e.code()).isEqualTo(code));
  }
}
