package kontiki.orchestrator.controllers;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.fabric8.kubernetes.api.model.apps.DaemonSetBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.InformerSet;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.WorkLoop;
import kontiki.orchestrator.client.memory.MemoryApi;
import kontiki.orchestrator.client.memory.SteppingClock;
import kontiki.orchestrator.controllers.daemonset.DaemonSetController;
import kontiki.orchestrator.controllers.statefulset.StatefulSetController;
import org.junit.jupiter.api.Test;

/** Tests controllers whose pod cache catches up in the middle of a reconciliation. */
class StaleCacheTest {
  private final SteppingClock clock = new SteppingClock();
  private final Random random = new Random(1);
  private final MemoryApi api = new MemoryApi(clock, random);
  private final ApiClient client = new ApiClient(api);
  private final ControllerSharedInformers cluster =
      new ControllerSharedInformers(new InformerSet(client, clock, random));
  private final ControllerContext context =
      new ControllerContext(
          client, cluster, _ -> new NoOpEvents(), clock, random, ControllerApiCallBatch.SEQUENTIAL);

  private static ObjectMeta metadata(String name) {
    return new ObjectMetaBuilder()
        .withName(name)
        .withNamespace("default")
        .addToLabels("app", "web")
        .build();
  }

  @Test
  void daemonSetCreatesPodOnce() throws InterruptedException {
    client
        .resource(Node.class)
        .create(new NodeBuilder().withNewMetadata().withName("n1").endMetadata().build());
    client
        .resource(DaemonSet.class)
        .create(
            new DaemonSetBuilder()
                .withMetadata(metadata("web"))
                .withNewSpec()
                .withNewSelector()
                .addToMatchLabels("app", "web")
                .endSelector()
                .withTemplate(WorkloadFixtures.template("web", "one"))
                .endSpec()
                .build());

    assertThat(podCreations(new DaemonSetController(context))).isEqualTo(1);
  }

  @Test
  void statefulSetCreatesPodOnce() throws InterruptedException {
    client
        .resource(StatefulSet.class)
        .create(
            new StatefulSetBuilder()
                .withMetadata(metadata("web"))
                .withNewSpec()
                .withReplicas(1)
                .withServiceName("peers")
                .withPodManagementPolicy("Parallel")
                .withNewSelector()
                .addToMatchLabels("app", "web")
                .endSelector()
                .withTemplate(WorkloadFixtures.template("web", "one"))
                .endSpec()
                .build());

    assertThat(podCreations(new StatefulSetController(context))).isEqualTo(1);
  }

  /**
   * Reconciles twice. Each time, the controller reads its pods and then tries to adopt a deleted
   * orphan. The pod cache catches up during the second attempt.
   */
  private int podCreations(Controller controller) throws InterruptedException {
    Resource<Pod> pods = client.resource(Pod.class).inNamespace("default");
    pods.create(new PodBuilder().withMetadata(metadata("web-5")).withNewSpec().endSpec().build());
    cluster.informers().all().forEach(StaleCacheTest::catchUp);
    pods.delete("web-5", DeleteOptions.DEFAULT);
    AtomicInteger creations = new AtomicInteger();
    AtomicBoolean second = new AtomicBoolean();
    api.faults((method, path) -> {
      if (method.equals("POST") && path.endsWith("/pods")) {
        creations.incrementAndGet();
      } else if (method.equals("PATCH") && path.endsWith("/web-5") && second.getAndSet(false)) {
        catchUp(cluster.pods);
      }
      return MemoryApi.Fault.NONE;
    });
    WorkLoop<?> loop = controller.loops().getFirst();
    assertThat(loop.step()).isTrue();
    cluster.informers().all().stream()
        .filter(informer -> !informer.equals(cluster.pods))
        .forEach(StaleCacheTest::catchUp);
    second.set(true);
    assertThat(loop.step()).isTrue();
    assertThat(second).isFalse();
    return creations.get();
  }

  private static void catchUp(Informer<?> informer) {
    for (int i = 0; i < 10; i++) {
      informer.poll();
    }
  }
}
