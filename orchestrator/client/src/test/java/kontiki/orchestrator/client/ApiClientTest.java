package kontiki.orchestrator.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodStatusBuilder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import kontiki.orchestrator.client.memory.MemoryApi;
import kontiki.orchestrator.client.memory.SteppingClock;
import org.junit.jupiter.api.Test;

/** Tests resource operations against the API contract. */
class ApiClientTest {
  private final SteppingClock clock = new SteppingClock();
  private final MemoryApi api = new MemoryApi(clock, new Random(3));
  private final ApiClient client = new ApiClient(api);
  private final Resource<Pod> pods = client.resource(Pod.class).inNamespace("ns");

  private static Pod pod(String name, String app) {
    return new PodBuilder()
        .withNewMetadata()
        .withName(name)
        .withNamespace("ns")
        .addToLabels("app", app)
        .endMetadata()
        .withNewSpec()
        .addNewContainer()
        .withName("c")
        .withImage("i")
        .endContainer()
        .endSpec()
        .build();
  }

  @Test
  void createsReadsAndRejectsStaleUpdate() {
    Pod made = pods.create(pod("a", "x"));
    assertThat(made.getMetadata().getUid()).isNotEmpty();
    Pod relabelled =
        new PodBuilder(made).editMetadata().addToLabels("b", "c").endMetadata().build();
    pods.update(relabelled);
    assertThatThrownBy(() -> pods.update(relabelled))
        .isInstanceOfSatisfying(ApiException.class, e -> assertThat(e.isConflict()).isTrue());
    assertThatThrownBy(() -> pods.create(pod("a", "x")))
        .isInstanceOfSatisfying(ApiException.class, e -> assertThat(e.isAlreadyExists()).isTrue());
    assertThat(pods.find("missing")).isEmpty();
  }

  @Test
  void discoveryOfAnUnknownGroupIsNotFound() {
    assertThatThrownBy(() -> client.get("/apis/example.com/v1"))
        .isInstanceOfSatisfying(ApiException.class, e -> assertThat(e.isNotFound()).isTrue());
  }

  @Test
  void listsWithPaginationAndSelector() {
    for (int i = 0; i < 7; i++) {
      pods.create(pod("p" + i, i % 2 == 0 ? "even" : "odd"));
    }
    ResourceList<Pod> first = pods.list(ListOptions.ALL.page(3, null));
    assertThat(first.items()).hasSize(3);
    assertThat(first.continueToken()).isNotNull();
    assertThat(pods.listAll(ListOptions.ALL).items()).hasSize(7);
    assertThat(pods.list(ListOptions.labels("app=odd")).items()).hasSize(3);
    assertThat(pods.list(ListOptions.labels("app in (odd,even),app!=odd")).items()).hasSize(4);
    assertThat(pods.list(ListOptions.fields("metadata.name=p3")).items()).hasSize(1);
  }

  @Test
  void updatesStatusAndSpecSeparately() {
    Pod made = pods.create(pod("a", "x"));
    Pod running =
        new PodBuilder(made)
            .withStatus(new PodStatusBuilder().withPhase("Running").build())
            .editMetadata()
            .addToLabels("sneaked", "in")
            .endMetadata()
            .build();
    Pod after = pods.updateStatus(running);
    assertThat(after.getStatus().getPhase()).isEqualTo("Running");
    assertThat(after.getMetadata().getLabels()).doesNotContainKey("sneaked");
    Pod patched = pods.mergePatchStatus("a", Map.of("status", Map.of("phase", "Failed")));
    assertThat(patched.getStatus().getPhase()).isEqualTo("Failed");
  }

  @Test
  void deleteHonorsUidPrecondition() {
    Pod made = pods.create(pod("a", "x"));
    assertThatThrownBy(() -> pods.delete("a", DeleteOptions.ofUid("another")))
        .isInstanceOfSatisfying(ApiException.class, e -> assertThat(e.isConflict()).isTrue());
    pods.delete("a", DeleteOptions.ofUid(made.getMetadata().getUid()));
    assertThat(pods.deleteIfPresent("a", DeleteOptions.DEFAULT)).isFalse();
  }

  @Test
  void preservesUnknownFields() {
    byte[] body =
        ("{\"kind\":\"Pod\",\"apiVersion\":\"v1\",\"metadata\":{\"name\":\"n\",\"namespace\":\"ns\"},"
             + "\"spec\":{\"containers\":[],\"inventedLater\":{\"deep\":[1,2]}}}")
            .getBytes(StandardCharsets.UTF_8);
    Pod read = Json.read(body, Pod.class);
    assertThat(new String(Json.write(new PodBuilder(read).build()), StandardCharsets.UTF_8))
        .contains("\"inventedLater\":{\"deep\":[1,2]}");
  }

  @Test
  void readsNullListAsEmpty() {
    byte[] body =
        "{\"metadata\":{\"finalizers\":null},\"spec\":{\"containers\":null}}"
            .getBytes(StandardCharsets.UTF_8);
    Pod read = Json.read(body, Pod.class);
    assertThat(read.getMetadata().getFinalizers()).isEmpty();
    assertThat(read.getSpec().getContainers()).isEmpty();
  }

  @Test
  void retriesReadsButNotWritesAfterBrokenConnection() {
    int[] calls = {0};
    pods.create(pod("a", "x"));
    api.faults((m, p) -> calls[0]++ == 0 ? MemoryApi.Fault.LOST_ANSWER : MemoryApi.Fault.NONE);
    assertThat(pods.get("a").getMetadata().getName()).isEqualTo("a");
    calls[0] = 0;
    assertThatThrownBy(() -> pods.create(pod("b", "x")))
        .isInstanceOfSatisfying(
            ApiException.class, e -> assertThat(e.reason()).isEqualTo(ApiException.UNREACHABLE));
    assertThat(calls[0]).isEqualTo(1);
  }

  @Test
  void doesNotRetryAfterTimeout() {
    AtomicInteger asked = new AtomicInteger();
    CountDownLatch never = new CountDownLatch(1);
    ApiTransport silent =
        new ApiTransport() {
          @Override
          public String server() {
            return "silent";
          }

          @Override
          public Answer send(ApiRequest request) throws IOException, InterruptedException {
            asked.incrementAndGet();
            if (never.await(request.timeout().toNanos(), TimeUnit.NANOSECONDS)) {
              return api.send(request);
            }
            throw new IOException("no response within " + request.timeout());
          }

          @Override
          public void close() {}
        };
    ApiRequest request = ApiRequest.get("/version").withTimeout(Duration.ofMillis(5));
    assertThatThrownBy(() -> new ApiClient(silent).send(request))
        .hasMessageContaining("no response");
    assertThat(asked).hasValue(1);
  }

  @Test
  void discoversServedResources() {
    List<Discovery.Served> all = Discovery.all(client);
    assertThat(all).extracting(s -> s.ref().qualifiedName()).contains("pods", "deployments.apps");
  }

  @Test
  void appliesClientSideRateLimit() {
    RateLimiter limiter = RateLimiter.of(10, 3, 5);
    long now = 1_000_000_000_000L;
    assertThat(limiter.reserve(now)).isZero();
    assertThat(limiter.reserve(now)).isZero();
    assertThat(limiter.reserve(now)).isZero();
    assertThat(limiter.reserve(now)).isEqualTo(TimeUnit.MILLISECONDS.toNanos(100));
    for (int i = 0; i < 4; i++) {
      limiter.reserve(now);
    }
    assertThatThrownBy(() -> limiter.reserve(now))
        .isInstanceOfSatisfying(ApiException.class, e -> assertThat(e.code()).isEqualTo(429));
    assertThat(limiter.reserve(now + TimeUnit.SECONDS.toNanos(10))).isZero();
  }
}
