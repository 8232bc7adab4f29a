package kontiki.node.kubelet.pod;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.ContainerStatusBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.PodStatusBuilder;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import kontiki.node.kubelet.KubeletUnderTest;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.ApiTransport;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.memory.MemoryApi;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests status writes. The message of each status selects the fault injected into its write. */
class PodStatusManagerTest {
  private final MemoryApi api = new MemoryApi(InstantSource.system(), new Random(1));
  private final Resource<Pod> pods = new ApiClient(api).resource(Pod.class).inNamespace("default");
  private final Semaphore arrived = new Semaphore(0);
  private final Semaphore released = new Semaphore(0);
  private final Queue<String> written = new ConcurrentLinkedQueue<>();
  private final PodStatusManager statuses =
      new PodStatusManager(new ApiClient(new FaultyTransport()), (_, _, _, _, _) -> {});

  private final class FaultyTransport implements ApiTransport {
    @Override
    public Answer send(ApiRequest request) throws IOException {
      String body =
          request.body() == null ? "" : new String(request.body(), StandardCharsets.UTF_8);
      if (body.contains("\"invalid\"")) {
        return new InvalidResponse(422, new ByteArrayInputStream(new byte[0]));
      }
      if (body.contains("\"held")) {
        arrived.release();
        released.acquireUninterruptibly();
        released.release();
      }
      Answer response = api.send(request);
      if (request.method().equals("PUT")
          && request.path().contains("/pods/a/")
          && response.status() == 200) {
        written.add(message("a"));
      }
      if (body.contains("response lost\"")) {
        throw new IOException("connection reset");
      }
      return response;
    }

    @Override
    public String server() {
      return "memory";
    }

    @Override
    public void close() {}
  }

  private record InvalidResponse(int status, InputStream body) implements ApiTransport.Answer {
    @Override
    public @Nullable String header(String name) {
      return null;
    }

    @Override
    public void close() {}
  }

  @AfterEach
  void close() {
    released.release();
    statuses.close();
  }

  @Test
  void newerStatusWaitsForPreviousWrite() {
    Pod pod = create("a");
    statuses.report(pod, status("held"));
    arrived.acquireUninterruptibly();
    statuses.report(pod, status("skipped"));
    statuses.report(pod, status("newest"));
    // Another pod's write is not blocked, and gives any second writer of the first pod time to run.
    reportAndSettle(create("b"), status("other"));
    assertThat(written).isEmpty();

    released.release();
    awaitSettled(pod);

    assertThat(written).containsExactly("held", "newest");
  }

  @Test
  void rewritesEarlierStatusAfterLostResponse() {
    Pod pod = create("a");
    reportAndSettle(pod, status("first"));
    statuses.report(pod, status("held, response lost"));
    arrived.acquireUninterruptibly();
    statuses.report(pod, status("first"));
    assertThat(statuses.settled(pod.getMetadata().getUid())).isFalse();

    released.release();
    awaitSettled(pod);

    assertThat(written).containsExactly("first", "held, response lost", "first");
  }

  @Test
  void notifiesOnceTheStatusIsStored() {
    Pod pod = create("a");
    String uid = pod.getMetadata().getUid();
    Semaphore notified = new Semaphore(0);
    statuses.report(pod, status("held"));
    arrived.acquireUninterruptibly();

    assertThat(statuses.settledOrNotify(uid, notified::release)).isFalse();
    assertThat(notified.availablePermits()).isZero();
    released.release();
    KubeletUnderTest.await(() -> "no notification", notified::tryAcquire);
    assertThat(statuses.settledOrNotify(uid, notified::release)).isTrue();
  }

  @Test
  void rejectedStatusDoesNotBlockDeletion() {
    Pod pod = create("a");
    reportAndSettle(pod, status("invalid"));

    statuses.finished(pod);

    KubeletUnderTest.await(() -> "the pod still exists", () -> pods.find("a").isEmpty());
  }

  @Test
  void rewritesReadinessChangedByAnotherWriter() {
    PodStatus ready =
        new PodStatusBuilder()
            .addNewCondition()
            .withType("Ready")
            .withStatus("True")
            .endCondition()
            .build();
    reportAndSettle(create("a"), ready);
    Object notReady = List.of(Map.of("type", "Ready", "status", "False"));
    pods.mergePatchStatus("a", Map.of("status", Map.of("conditions", notReady)));

    reportAndSettle(pods.get("a"), ready);

    assertThat(KubeletUnderTest.ready(pods.get("a"))).isTrue();
  }

  @Test
  void containerThatIsNotRestartedStaysTerminated() {
    Pod pod =
        pods.update(
            new PodBuilder(create("b"))
                .editSpec()
                .withRestartPolicy("OnFailure")
                .endSpec()
                .build());
    reportAndSettle(
        pod,
        new PodStatusBuilder()
            .withContainerStatuses(exited("done", 0), exited("failed", 1))
            .build());

    reportAndSettle(
        pod,
        new PodStatusBuilder().withContainerStatuses(waiting("done"), waiting("failed")).build());

    assertThat(pods.get("b").getStatus().getContainerStatuses())
        .containsExactly(exited("done", 0), waiting("failed"));
  }

  private static ContainerStatus exited(String name, int exitCode) {
    return new ContainerStatusBuilder()
        .withName(name)
        .withNewState()
        .withNewTerminated()
        .withExitCode(exitCode)
        .endTerminated()
        .endState()
        .build();
  }

  private static ContainerStatus waiting(String name) {
    return new ContainerStatusBuilder()
        .withName(name)
        .withNewState()
        .withNewWaiting()
        .withReason("ContainerCreating")
        .endWaiting()
        .endState()
        .build();
  }

  private Pod create(String name) {
    return pods.create(
        new PodBuilder()
            .withNewMetadata()
            .withName(name)
            .withNamespace("default")
            .endMetadata()
            .withNewSpec()
            .withNodeName("n1")
            .endSpec()
            .build());
  }

  private static PodStatus status(String message) {
    return new PodStatusBuilder().withMessage(message).build();
  }

  private String message(String name) {
    return String.valueOf(pods.get(name).getStatus().getMessage());
  }

  private void reportAndSettle(Pod pod, PodStatus status) {
    statuses.report(pod, status);
    awaitSettled(pod);
  }

  private void awaitSettled(Pod pod) {
    KubeletUnderTest.await(() -> "not settled", () -> statuses.settled(pod.getMetadata().getUid()));
  }
}
