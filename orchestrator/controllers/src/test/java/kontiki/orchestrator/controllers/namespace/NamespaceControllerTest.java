package kontiki.orchestrator.controllers.namespace;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import java.time.Duration;
import java.util.Random;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.InformerSet;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.WorkLoop;
import kontiki.orchestrator.client.memory.MemoryApi;
import kontiki.orchestrator.client.memory.SteppingClock;
import kontiki.orchestrator.controllers.ControllerApiCallBatch;
import kontiki.orchestrator.controllers.ControllerContext;
import kontiki.orchestrator.controllers.ControllerSharedInformers;
import kontiki.orchestrator.controllers.NoOpEvents;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class NamespaceControllerTest {
  private final SteppingClock clock = new SteppingClock();
  private final Random random = new Random(1);
  private final MemoryApi api = new MemoryApi(clock, random);
  private final ApiClient client = new ApiClient(api);
  private final Resource<Namespace> namespaces = client.resource(Namespace.class);
  private final Resource<ConfigMap> maps = client.resource(ConfigMap.class).inNamespace("team");

  private void createNamespaceWithContent() {
    namespaces.create(
        new NamespaceBuilder().withNewMetadata().withName("team").endMetadata().build());
    maps.create(new ConfigMapBuilder().withNewMetadata().withName("data").endMetadata().build());
  }

  /** Starts a controller whose cache keeps the current state. */
  private WorkLoop<?> start() {
    ControllerSharedInformers cluster =
        new ControllerSharedInformers(new InformerSet(client, clock, random));
    ControllerContext context =
        new ControllerContext(
            client,
            cluster,
            _ -> new NoOpEvents(),
            clock,
            random,
            ControllerApiCallBatch.SEQUENTIAL);
    WorkLoop<?> loop = new NamespaceController(context).loops().getFirst();
    while (!cluster.namespaces.hasSynced()) {
      cluster.namespaces.poll();
    }
    return loop;
  }

  @Test
  void keepsContentOfNamespaceRecreatedUnderSameName() throws InterruptedException {
    createNamespaceWithContent();
    namespaces.delete("team", DeleteOptions.DEFAULT);
    WorkLoop<?> stale = start();
    assertThat(start().step()).isTrue();
    createNamespaceWithContent();

    assertThat(stale.step()).isTrue();

    assertThat(maps.find("data")).isPresent();
  }

  @ParameterizedTest
  @ValueSource(ints = {404, 405})
  void deletesObjectsOneByOneIfCollectionCannotBeDeleted(int code) throws InterruptedException {
    createNamespaceWithContent();
    namespaces.delete("team", DeleteOptions.DEFAULT);
    api.faults((method, path) -> {
      if (method.equals("DELETE") && !path.contains("/configmaps/")) {
        throw new ApiException(code, "", "the collection cannot be deleted");
      }
      return MemoryApi.Fault.NONE;
    });

    assertThat(start().step()).isTrue();

    assertThat(maps.find("data")).isEmpty();
    assertThat(namespaces.find("team")).isEmpty();
  }

  /** The wait is negative if the API server's clock is ahead. */
  @ParameterizedTest
  @CsvSource({"-PT1H, 300", "PT0S, 300", "PT30S, 3000", "P400D, 10000"})
  void checksATerminatingNamespaceLessOftenOverTime(Duration waited, long millis) {
    assertThat(NamespaceController.recheckDelay(waited)).hasMillis(millis);
  }
}
