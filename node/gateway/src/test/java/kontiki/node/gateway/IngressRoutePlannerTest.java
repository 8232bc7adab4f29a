package kontiki.node.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.api.model.networking.v1.Ingress;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Semaphore;
import kontiki.node.gateway.objects.AuthSecrets;
import kontiki.node.gateway.objects.IngressFixture;
import kontiki.node.gateway.objects.ObjectProblem;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.Events;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.client.memory.MemoryApi;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the events and the Secrets of Ingresses. */
@Timeout(30)
class IngressRoutePlannerTest implements Events {
  private final List<String> written = new ArrayList<>();
  private Instant now = Instant.parse("2026-01-01T00:00:00Z");

  @Override
  public void normal(HasMetadata about, String reason, String message) {
    throw new AssertionError("every event must be a warning");
  }

  @Override
  public void warning(HasMetadata about, String reason, String message) {
    written.add(Store.key(about));
  }

  @Test
  void deduplicatesAndRateLimitsEventsPerNamespace() {
    IngressFixture cluster = new IngressFixture();
    List<Ingress> all = new ArrayList<>();
    int limit = IngressEventReporter.MAX_PER_NAMESPACE_AND_SECOND;
    for (int i = 0; i <= limit; i++) {
      all.add(cluster.ingress("a/web" + i, "h" + i + "/*", "server-snippet=x"));
    }
    all.add(cluster.ingress("b/web", "b/*", "server-snippet=x"));
    List<ObjectProblem> problems = cluster.plan().allProblems(all);
    IngressEventReporter events = new IngressEventReporter(this, () -> now);
    now = now.plus(events.report(problems));
    assertThat(written).hasSize(limit + 1).contains("b/web");
    events.report(problems);
    assertThat(written).hasSize(limit + 2).doesNotHaveDuplicates();
    written.clear();
    now = now.plus(IngressEventReporter.REPEAT_INTERVAL);
    events.report(problems);
    assertThat(written).contains("b/web");
  }

  @Test
  void detectsDeletedSecret() throws InterruptedException {
    ApiClient api = new ApiClient(new MemoryApi(InstantSource.system(), new Random(1)));
    var secrets = api.resource(Secret.class).inNamespace("default");
    secrets.create(
        new SecretBuilder()
            .withNewMetadata()
            .withName("users")
            .withNamespace("default")
            .endMetadata()
            .build());
    Semaphore changes = new Semaphore(0);
    try (SecretWatcher watcher =
        new SecretWatcher(
            api,
            InstantSource.system(),
            informer -> informer.handler(ResourceHandler.each(_ -> changes.release())))) {
      watcher.get("default/users");
      changes.acquire();
      secrets.delete("users", DeleteOptions.DEFAULT);
      changes.acquire();
      assertThat(watcher.get("default/users"))
          .isEqualTo(new AuthSecrets.State.Loaded(Optional.empty()));
    }
  }
}
