package kontiki.orchestrator.apiserver.limits;

import static kontiki.orchestrator.apiserver.limits.LimitedWritePath.ADMIN;
import static kontiki.orchestrator.apiserver.limits.LimitedWritePath.CONTROLLER;
import static kontiki.orchestrator.apiserver.limits.LimitedWritePath.TENANT;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.admission.AdmissionPlugin;
import kontiki.orchestrator.apiserver.admission.AdmissionRequest;
import kontiki.orchestrator.apiserver.authentication.ApiUserInfo;
import kontiki.orchestrator.apiserver.cache.ObjectSize;
import kontiki.orchestrator.apiserver.limits.LimitedWritePath.Result;
import kontiki.orchestrator.apiserver.limits.NamespaceAccount.Decision;
import kontiki.orchestrator.apiserver.limits.NamespaceLimits.Capacity;
import kontiki.orchestrator.apiserver.limits.NamespaceLimits.Mode;
import kontiki.orchestrator.apiserver.registry.DeleteOptions;
import kontiki.orchestrator.apiserver.registry.DeleteOptions.Propagation;
import kontiki.orchestrator.apiserver.registry.ResourceCall;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The namespace has 2 MiB of memory, and may write 8 KiB a second after a burst of 5 MiB. */
class NamespaceLimiterTest {
  private static final int MIB = 1 << 20;
  private static final Capacity CAPACITY = new Capacity(16 * MIB, 1 << 30);

  private final MemoryStorage storage = new MemoryStorage();
  private Instant now = Instant.parse("2030-01-01T00:00:00Z");
  private LimitedWritePath server = new LimitedWritePath(storage, CAPACITY, () -> now);

  @BeforeEach
  void createNamespaces() {
    server.setMode("kube-system", "enforce");
    server.setMode("shop", "");
  }

  @AfterEach
  void stop() {
    server.close();
    storage.close();
  }

  private ResourceCall call(ApiUserInfo user, String plural, String name) {
    return server.call(user, plural, "shop", name);
  }

  private static JsonObject text(int length, int version) {
    return JsonObject.of("data", JsonObject.of("a", "x".repeat(length) + (1_000_000 + version)));
  }

  private Result write(ApiUserInfo user, String name, int length, int version) {
    return server.put(call(user, "configmaps", name), text(length, version));
  }

  private Result renew(int version) {
    JsonObject spec = JsonObject.of("holderIdentity", "pod-" + version);
    return server.put(call(TENANT, "leases", "leader"), JsonObject.of("spec", spec));
  }

  private static Result firstRefusal(int attempts, IntFunction<Result> write) {
    return IntStream.range(0, attempts)
        .mapToObj(write)
        .filter(result -> result.code() != 200)
        .findFirst()
        .orElseThrow(() -> new AssertionError("all writes succeeded"));
  }

  private void createWithFinalizers(int length) {
    JsonObject metadata = JsonObject.of("finalizers", JsonArray.of("a.example/a", "a.example/b"));
    JsonObject object = text(length, 0).put("metadata", metadata);
    assertThat(server.create(call(TENANT, "configmaps", "held"), object).code()).isEqualTo(200);
  }

  private void assertThatItCanBeDeleted() {
    ResourceCall call = call(TENANT, "configmaps", "held");
    assertThat(server.delete(call, DeleteOptions.DEFAULT).code()).isEqualTo(200);
    for (List<String> left : List.of(List.of("a.example/b"), List.<String>of())) {
      Result result =
          server.update(
              call,
              old -> {
                old.ensureObject("metadata").put("finalizers", left);
                return old;
              });
      assertThat(result.code()).as(result.message()).isEqualTo(200);
    }
    assertThat(storage.get(call.key()).entry()).isNull();
  }

  @Test
  void aFullNamespaceCanStillShrinkDeleteAndElectALeader() {
    createWithFinalizers(1_000);
    renew(0);
    server.setMode("shop", "off");
    IntStream.range(0, 3).forEach(i -> write(TENANT, "c" + i, 800_000, 0));
    server.setMode("shop", "");

    assertThat(write(ADMIN, "more", 1, 0).message())
        .contains("default share of the control plane's memory", "of 2048Ki")
        .containsPattern("kontiki ctl create quota object-memory -n shop --hard=\\S+=4\\d{3}Ki");
    assertThat(write(TENANT, "c0", 799_999, 0).code()).isEqualTo(200);
    assertThat(renew(1_000).code()).isEqualTo(200);
    assertThatItCanBeDeleted();
    server.setQuota("shop", JsonObject.of("kontiki.io/object-memory", "4Pi"));
    assertThat(write(TENANT, "more", MIB / 2, 0).code()).isEqualTo(200);
  }

  @Test
  void eventsAndOtherObjectsDoNotUseUpEachOthersShare() {
    assertThat(firstRefusal(25, i -> server.recordEvent("shop", "e" + i)).message())
        .contains("the events of namespace shop would exceed 1024Ki");
    assertThat(write(TENANT, "a", 1_000_000, 0).code()).isEqualTo(200);
    assertThat(write(TENANT, "b", 1_000_000, 0).code()).isEqualTo(200);
    assertThat(write(TENANT, "c", 100_000, 0).code()).isEqualTo(403);

    server.delete(call(TENANT, "events", "e0"), DeleteOptions.DEFAULT);
    assertThat(server.recordEvent("shop", "last").code()).isEqualTo(200);
  }

  @Test
  void statusAndEndpointsGetAReserveOfHalfTheShare() {
    JsonObject spec = JsonObject.of("clusterIP", "None");
    server.create(call(TENANT, "services", "web"), JsonObject.of("spec", spec));
    firstRefusal(30, i -> write(TENANT, "c" + i, 100_000, 0));
    JsonObject large = JsonObject.of("annotations", JsonObject.of("a", "x".repeat(120_000)));
    assertThat(setStatus(120_000).code()).isEqualTo(200);

    Result refusal =
        firstRefusal(
            30,
            i ->
                server.create(
                    call(CONTROLLER, "endpoints", "e" + i),
                    JsonObject.of("metadata", large.deepCopy())));
    assertThat(refusal.code()).isEqualTo(403);
    assertThat(server.usage("shop").memoryBytes()).isBetween(3L * MIB - 130_000, 3L * MIB);
    assertThat(setStatus(250_000).code()).isEqualTo(403);
  }

  private Result setStatus(int length) {
    JsonObject metadata =
        JsonObject.of("name", "web", "annotations", JsonObject.of("a", "x".repeat(length)));
    ResourceCall call = call(CONTROLLER, "services", "web").ofSubresource("status");
    return server.put(call, JsonObject.of("metadata", metadata));
  }

  @Test
  void aSmallDatastoreLimitsTheJsonUnlessThereIsAQuota() {
    server.close();
    server = new LimitedWritePath(storage, new Capacity(1 << 30, 4 * MIB), () -> now);
    assertThat(firstRefusal(3, i -> write(TENANT, "c" + i, 400_000, 0)).message())
        .contains("default share of the datastore", "of 1024Ki");
    server.setQuota("shop", JsonObject.of("kontiki.io/object-memory", "2Mi"));
    assertThat(write(TENANT, "c2", 400_000, 0).code()).isEqualTo(200);
  }

  @Test
  void systemNamespacesHaveNoDefaults() {
    for (String namespace : List.of("kube-system", "kube-node-lease")) {
      for (int i = 0; i < 7; i++) {
        ResourceCall call = server.call(TENANT, "configmaps", namespace, "c" + i);
        assertThat(server.create(call, text(1_000_000, 0)).code()).isEqualTo(200);
      }
    }
  }

  @Test
  void writesInFlightCountAndFailedOnesDoNot() {
    List<Integer> codes = new ArrayList<>();
    AdmissionPlugin overtaking =
        new AdmissionPlugin() {
          @Override
          public void validate(AdmissionRequest request) {
            if (request.call().name().equals("slow")) {
              codes.add(write(TENANT, "second", 800_000, 0).code());
              codes.add(write(TENANT, "third", 800_000, 0).code());
              throw request.call().forbidden("denied");
            }
          }
        };
    server.close();
    server = new LimitedWritePath(storage, CAPACITY, () -> now, overtaking);
    write(TENANT, "slow", 800_000, 0);
    assertThat(codes).containsExactly(200, 403);
    for (int i = 0; i < 10; i++) {
      assertThat(server.create(call(TENANT, "configmaps", "second"), text(800_000, 0)).code())
          .isEqualTo(409);
    }
    assertThat(write(TENANT, "third", 800_000, 0).code()).isEqualTo(200);
  }

  @Test
  void aStoredWriteCountsUntilTheCachesHaveIt() {
    var account = new NamespaceAccount();
    NamespaceLimits limits = NamespaceLimits.of(Mode.ENFORCE, CAPACITY, List.of());
    var write = NamespaceWrite.of(call(ADMIN, "secrets", "a"), new byte[MIB + 1], null, false);
    Decision first = account.admit(write, limits, ObjectSize.NONE, 6, now);
    account.finish(write, first, 7);
    assertThat(account.admit(write, limits, ObjectSize.NONE, 6, now).isAllowed()).isFalse();
    assertThat(account.admit(write, limits, ObjectSize.NONE, 7, now).isAllowed()).isTrue();
  }

  @Test
  void churnIsThrottledButControllersLeasesAndCleanupGoOn() {
    createWithFinalizers(100_000);
    renew(0);
    Result refusal = firstRefusal(30, i -> write(TENANT, "churn", 200_000, i));
    assertThat(refusal.code()).isEqualTo(429);
    assertThat(refusal.message()).contains("8Ki per second", "kontiki.io/write-bytes-per-second");
    now = now.plusSeconds(refusal.retrySeconds() - 1);
    assertThat(write(TENANT, "churn", 200_000, 100).code()).isEqualTo(429);
    now = now.plusSeconds(1);
    assertThat(write(TENANT, "churn", 200_000, 100).code()).isEqualTo(200);

    assertThat(firstRefusal(50, i -> write(TENANT, "small", 1, i)).code()).isEqualTo(429);
    assertThat(write(CONTROLLER, "churn", 200_000, 101).code()).isEqualTo(200);
    assertThat(firstRefusal(10, i -> write(CONTROLLER, "churn", 200_000, i)).retrySeconds())
        .isZero();
    for (int i = 0; i < 50; i++) {
      assertThat(write(CONTROLLER, "small", 60_000, i).code()).isEqualTo(200);
      assertThat(write(ADMIN, "churn", 200_000, i).code()).isEqualTo(200);
    }
    assertThatItCanBeDeleted();
    assertThat(firstRefusal(10, i -> write(TENANT, "churn", 199_999 - i, 0)).code()).isEqualTo(429);
    for (int i = 0; i < 200; i++) {
      assertThat(renew(i).code()).isEqualTo(200);
    }
    assertThat(firstRefusal(200, this::renew).code()).isEqualTo(429);
    assertThat(server.delete(call(TENANT, "configmaps", "churn"), DeleteOptions.DEFAULT).code())
        .isEqualTo(200);

    JsonObject hard = JsonObject.of("kontiki.io/write-bytes-per-second", "1Mi");
    ResourceCall raise = call(ApiUserInfo.of("operator"), "resourcequotas", "writes");
    server.create(raise, JsonObject.of("spec", JsonObject.of("hard", hard)));
    assertThat(write(TENANT, "churn", 200_000, 0).code()).isEqualTo(200);
  }

  @Test
  void deleteRequestsCannotRewriteAnObjectWithoutLimit() {
    createWithFinalizers(500_000);
    ResourceCall call = call(TENANT, "configmaps", "held");
    Result refusal =
        firstRefusal(
            30,
            i -> {
              var policy = i % 2 == 0 ? Propagation.ORPHAN : Propagation.FOREGROUND;
              return server.delete(call, new DeleteOptions(null, null, null, policy, false, false));
            });
    assertThat(refusal.code()).isEqualTo(429);
  }
}
