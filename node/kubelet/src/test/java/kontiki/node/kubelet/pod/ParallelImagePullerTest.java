package kontiki.node.kubelet.pod;

import static kontiki.node.kubelet.KubeletUnderTest.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import kontiki.node.cri.CriException;
import kontiki.node.cri.CriRuntime;
import kontiki.node.cri.fake.FakeRuntime;
import kontiki.node.cri.pb.AuthConfig;
import kontiki.node.cri.pb.ImageSpec;
import kontiki.node.kubelet.settings.KubeletSettings;
import kontiki.orchestrator.api.tree.JsonObject;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ParallelImagePullerTest {
  private static final InstantSource CLOCK = InstantSource.system();

  private final FakeRuntime runtime = new FakeRuntime(CLOCK);
  private final CountDownLatch registryResponds = new CountDownLatch(1);
  private final List<String> running = new CopyOnWriteArrayList<>();
  private final List<Thread> waiters = new CopyOnWriteArrayList<>();
  private ImagePullManager pulls = withSettings();

  private ImagePullManager withSettings(Object... fields) {
    return new ImagePullManager(
        withSlowRegistry(),
        (pod, container, kind, reason, message) -> {},
        (pod, image) -> {
          waiters.add(Thread.currentThread());
          return pod.getMetadata().getUid().equals("private")
              ? List.of(AuthConfig.newBuilder().setUsername("me").build())
              : List.of();
        },
        CLOCK,
        KubeletSettings.of(JsonObject.of(fields)).images().pulls(),
        ImagePullRecordsTest.unused());
  }

  private CriRuntime withSlowRegistry() {
    return (CriRuntime)
        Proxy.newProxyInstance(
            CriRuntime.class.getClassLoader(),
            new Class<?>[] {CriRuntime.class},
            (_, method, arguments) -> {
              if (!method.getName().equals("pullImage")) {
                return method.invoke(runtime, arguments);
              }
              String image = ((ImageSpec) arguments[0]).getImage();
              running.add(image);
              try {
                registryResponds.await();
                throw new CriException(CriException.Reason.FAILED, "manifest unknown");
              } finally {
                running.remove(image);
              }
            });
  }

  @AfterEach
  void finishPulls() {
    registryResponds.countDown();
  }

  private ImagePullManager.State ensure(String uid, String image) {
    return pulls.ensure(
        new PodBuilder()
            .withNewMetadata()
            .withUid(uid)
            .withNamespace(uid.equals("neighbor") ? "other" : "default")
            .endMetadata()
            .build(),
        new ContainerBuilder().withName("c").withImage(image).build(),
        0,
        () -> {});
  }

  /** Returns once the pod is waiting for its pull. */
  private void request(String uid, String image) {
    int before = waiters.size();
    assertThat(ensure(uid, image)).isInstanceOf(ImagePullManager.State.Pulling.class);
    await(
        () -> uid + " does not wait",
        () -> waiters.size() > before && waiters.getLast().getState() == Thread.State.WAITING);
  }

  private void awaitRunning(String... images) {
    await(running::toString, () -> running.stream().sorted().toList().equals(List.of(images)));
  }

  @Test
  void replicasShareOnePullUntilLastIsDeleted() throws InterruptedException {
    for (int i = 0; i < ImagePullManager.MAX_PARALLEL; i++) {
      request("replica" + i, i == 0 ? "large" : "docker.io/library/large:latest");
    }
    request("other", "small");
    awaitRunning("large", "small");
    for (int i = 0; i < ImagePullManager.MAX_PARALLEL - 1; i++) {
      pulls.forget("replica" + i);
      waiters.get(i).join();
    }
    pulls.forget("other");
    awaitRunning("large");
    pulls.forget("replica" + (ImagePullManager.MAX_PARALLEL - 1));
    awaitRunning();
  }

  @Test
  void podsWithDifferentCredentialsDoNotSharePull() {
    request("private", "app");
    request("public", "app");
    awaitRunning("app", "app");
  }

  @Test
  void imageChangeCancelsOldPull() {
    request("pod", "old");
    awaitRunning("old");
    request("pod", "new");
    awaitRunning("new");
  }

  @Test
  void allPodsOfFailedPullBackOffWithCause() throws InterruptedException {
    request("a", "app");
    request("b", "app");
    registryResponds.countDown();
    for (Thread waiter : waiters) {
      waiter.join();
    }
    for (String uid : List.of("a", "b")) {
      assertThat(ensure(uid, "app")).hasFieldOrPropertyWithValue("reason", "ErrImagePull");
      assertThat(ensure(uid, "app"))
          .hasFieldOrPropertyWithValue("reason", "ImagePullBackOff")
          .hasFieldOrPropertyWithValue(
              "message", "Back-off pulling image \"app\": ErrImagePull: manifest unknown");
    }
  }

  @Test
  void namespaceWithSlowPullsLeavesSlotsForOthers() {
    for (int i = 0; i < ImagePullManager.MAX_PARALLEL; i++) {
      request("slow" + i, "slow" + i);
    }
    awaitRunning("slow0", "slow1", "slow2", "slow3");
    request("queued", "queued");

    request("neighbor", "queued");

    awaitRunning("queued", "slow0", "slow1", "slow2", "slow3");
    pulls.forget("neighbor");
    awaitRunning("slow0", "slow1", "slow2", "slow3");
  }

  @Test
  void serializedPullWaitsForTheOtherOne() {
    pulls = withSettings("serializeImagePulls", true);
    request("a", "first");
    awaitRunning("first");
    request("neighbor", "second");
    assertThat(running).containsExactly("first");
    pulls.forget("a");
    awaitRunning("second");
  }

  @Test
  void namespaceGetsHalfOfMaxParallelPulls() {
    pulls = withSettings("maxParallelImagePulls", 10L);
    List.of("a", "b", "c", "d", "e").forEach(name -> request(name, name));
    awaitRunning("a", "b", "c", "d", "e");
    request("f", "f");
    request("neighbor", "g");
    awaitRunning("a", "b", "c", "d", "e", "g");
  }

  @Test
  void pullBeyondBurstWaitsForRateLimit() {
    pulls = withSettings("registryPullQPS", 2L, "registryBurst", 1L);
    long start = System.nanoTime();
    request("a", "a");
    request("b", "b");
    awaitRunning("a", "b");
    assertThat(Duration.ofNanos(System.nanoTime() - start))
        .isGreaterThanOrEqualTo(Duration.ofMillis(500));
  }
}
