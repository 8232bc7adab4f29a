package kontiki.node.kubelet.pod;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.Lifecycle;
import io.fabric8.kubernetes.api.model.LifecycleBuilder;
import io.fabric8.kubernetes.api.model.LifecycleHandler;
import io.fabric8.kubernetes.api.model.LifecycleHandlerBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.ProbeBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import kontiki.node.cri.pb.PodSandboxConfig;
import kontiki.node.kubelet.FakeNode;
import kontiki.node.kubelet.KubeletUnderTest;
import kontiki.node.kubelet.RuntimeCallRecorder;
import kontiki.node.kubelet.plan.StaticMirrorCriticalPods;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.ListOptions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Tests hooks, stops and deletions by blocking container runtime calls at chosen points. */
@EnabledIfSystemProperty(
    named = "user.name",
    matches = "root",
    disabledReason = "only root can create cgroups")
class PodLifecycleTest {
  private static final String STOP = "stopContainer";
  private static final String EXEC = "execSync";

  private static FakeNode node;
  private static KubeletUnderTest kubelet;
  private static RuntimeCallRecorder calls;

  @BeforeAll
  static void start(@TempDir Path directory) throws IOException {
    node = FakeNode.start(directory);
    kubelet = node.kubelet();
    calls = node.calls();
  }

  @AfterAll
  static void stop() throws IOException {
    node.close();
  }

  @AfterEach
  void letCommandsSucceed() {
    node.runtime().exitCodeOfCommands(0);
  }

  @Test
  void reportsReadinessWhileStoppingAfterLivenessFailure() {
    RuntimeCallRecorder.Hold readiness = calls.hold(EXEC, List.of("hung-ready"));
    Container hung =
        FakeNode.container()
            .withLivenessProbe(
                new ProbeBuilder(probe("hung-alive"))
                    .withTerminationGracePeriodSeconds(77L)
                    .build())
            .build();
    Container other =
        FakeNode.container().withName("other").withReadinessProbe(probe("hung-ready")).build();
    kubelet.create("hung", new PodSpecBuilder().addToContainers(hung, other).build());
    String id = id(kubelet.await("hung", "running", pod -> running(pod, "c")), "c");
    RuntimeCallRecorder.Hold stop = calls.hold(STOP, id);
    node.runtime().exitCodeOfCommands(1);
    assertThat(calls.await(STOP, id)).as("the probe's grace period").contains(77L);
    node.runtime().exitCodeOfCommands(0);

    readiness.release();
    kubelet.await("hung", "ready", pod -> status(pod, "other").getReady());
    node.runtime().exitCodeOfCommands(1);
    kubelet.await("hung", "not ready", pod -> !status(pod, "other").getReady());

    assertThat(calls.of(STOP, id)).hasSize(1);
    stop.release();
    kubelet.await("hung", "restarted", pod -> status(pod, "c").getRestartCount() > 0);
  }

  @Test
  void containerIsNotReadyWhileStoppingAfterStartupFailure() {
    RuntimeCallRecorder.Hold probe = calls.hold(EXEC, List.of("never-up"));
    kubelet.create(
        "never-up", spec(FakeNode.container().withStartupProbe(probe("never-up"))).build());
    String id = id(kubelet.await("never-up", "running", pod -> running(pod, "c")), "c");
    RuntimeCallRecorder.Hold stop = calls.hold(STOP, id);
    node.runtime().exitCodeOfCommands(1);
    probe.release();
    calls.await(STOP, id);

    kubelet.pods().mergePatch("never-up", Map.of("spec", Map.of("activeDeadlineSeconds", 9999)));
    Pod pod = kubelet.await("never-up", "reported again", PodLifecycleTest::observed);

    assertThat(status(pod, "c").getStarted()).isFalse();
    assertThat(status(pod, "c").getReady()).isFalse();
    stop.release();
  }

  @Test
  void postStartHookDelaysContainersButNotStatus() {
    RuntimeCallRecorder.Hold hook = calls.hold(EXEC, List.of("slow-hook"));
    kubelet.create(
        "hooked",
        new PodSpecBuilder()
            .addToContainers(
                FakeNode.container().withName("before").build(),
                FakeNode.container()
                    .withLifecycle(new LifecycleBuilder().withPostStart(hook("slow-hook")).build())
                    .withLivenessProbe(probe("after-hook"))
                    .build(),
                FakeNode.container().withName("after").build())
            .build());
    calls.await(EXEC, List.of("slow-hook"));

    Pod pod = kubelet.await("hooked", "the first is running", now -> running(now, "before"));

    assertThat(status(pod, "c").getState().getWaiting()).isNotNull();
    assertThat(status(pod, "after").getContainerID()).isNull();
    assertThat(calls.of(EXEC, List.of("after-hook"))).isEmpty();
    hook.release();
    kubelet.await("hooked", "ready", KubeletUnderTest::ready);
  }

  @Test
  void failedPostStartHookRunsPreStopAndStopsContainer() {
    node.runtime().exitCodeOfCommands(1);
    Lifecycle hooks =
        new LifecycleBuilder()
            .withPostStart(hook("secret-output"))
            .withPreStop(hook("undo"))
            .build();
    kubelet.create(
        "unhooked",
        spec(FakeNode.container().withLifecycle(hooks)).withRestartPolicy("Never").build());

    kubelet.await("unhooked", "failed", pod -> "Failed".equals(pod.getStatus().getPhase()));

    assertThat(calls.of(EXEC, List.of("undo"))).hasSize(1);
    assertThat(awaitEvent("unhooked", "FailedPostStartHook")).doesNotContain("secret-output");
  }

  @Test
  void sidecarsRunPreStopImmediatelyAndStopLastInReverseOrder() {
    kubelet.create(
        "ordered",
        spec(FakeNode.container())
            .addToInitContainers(sidecar("first"), sidecar("second"))
            .build());
    Pod pod = kubelet.await("ordered", "ready", KubeletUnderTest::ready);
    RuntimeCallRecorder.Hold main = calls.hold(STOP, id(pod, "c"));
    RuntimeCallRecorder.Hold second = calls.hold(STOP, id(pod, "second"));

    kubelet.pods().delete("ordered", DeleteOptions.DEFAULT);
    calls.await(EXEC, List.of("leave-first"));
    calls.await(EXEC, List.of("leave-second"));
    calls.await(STOP, id(pod, "c"));
    assertThat(calls.of(STOP, id(pod, "second"))).isEmpty();
    main.release();
    calls.await(STOP, id(pod, "second"));
    assertThat(calls.of(STOP, id(pod, "first"))).isEmpty();
    second.release();

    kubelet.awaitGone("ordered");
  }

  @Test
  void finishedPodSucceedsOnlyAfterSidecarStops() {
    kubelet.create(
        "job",
        spec(FakeNode.container())
            .addToInitContainers(sidecar("proxy"))
            .withRestartPolicy("Never")
            .build());
    Pod pod = kubelet.await("job", "ready", KubeletUnderTest::ready);
    RuntimeCallRecorder.Hold stop = calls.hold(STOP, id(pod, "proxy"));

    node.runtime().exit(id(pod, "c"), 0);

    Pod stopping = kubelet.await("job", "not ready", now -> !KubeletUnderTest.ready(now));
    assertThat(stopping.getStatus().getPhase()).isEqualTo("Running");
    stop.release();
    kubelet.await("job", "succeeded", now -> "Succeeded".equals(now.getStatus().getPhase()));
  }

  @Test
  void failedInitContainerAfterSidecarFailsThePod() {
    kubelet.create(
        "setup",
        spec(FakeNode.container())
            .addToInitContainers(sidecar("proxy"), FakeNode.container().withName("init").build())
            .withRestartPolicy("Never")
            .build());
    Pod pod =
        kubelet.await(
            "setup",
            "initializing",
            now ->
                now.getStatus().getInitContainerStatuses().stream()
                        .filter(one -> one.getState().getRunning() != null)
                        .count()
                    == 2);

    node.runtime().exit(id(pod, "init"), 3);

    kubelet.await("setup", "failed", now -> "Failed".equals(now.getStatus().getPhase()));
  }

  @Test
  void forceDeletionCleansUpRegardlessOfGracePeriod() {
    kubelet.create(
        "forced",
        spec(FakeNode.container()).withTerminationGracePeriodSeconds(Long.MAX_VALUE).build());
    Pod pod = kubelet.await("forced", "ready", KubeletUnderTest::ready);
    String uid = pod.getMetadata().getUid();
    Path directory = kubelet.config().rootDir().resolve("pods").resolve(uid);
    assertThat(directory).exists();

    kubelet.pods().delete("forced", DeleteOptions.force(uid));

    assertThat(calls.await(STOP, id(pod, "c"))).contains(2L);
    KubeletUnderTest.await(() -> "the directory still exists", () -> !directory.toFile().exists());
    assertThat(sandboxes()).doesNotContain("forced");
  }

  @Test
  void deletedPodThatNeverStartedBecomesFailed() {
    kubelet.create("unpulled", spec(FakeNode.container().withImage("absent:1")).build());
    kubelet
        .pods()
        .mergePatch(
            "unpulled", Map.of("metadata", Map.of("finalizers", List.of("example.com/job"))));
    awaitEvent("unpulled", "Failed");

    kubelet.delete("unpulled");

    kubelet.await("unpulled", "failed", pod -> "Failed".equals(pod.getStatus().getPhase()));
  }

  @Test
  void activeDeadlineTerminatesPodWithHungHook() {
    var _ = calls.hold(EXEC, List.of("endless"));
    Lifecycle hooks = new LifecycleBuilder().withPostStart(hook("endless")).build();
    kubelet.create(
        "late",
        spec(FakeNode.container().withLifecycle(hooks)).withActiveDeadlineSeconds(1L).build());

    Pod pod = kubelet.await("late", "failed", now -> "Failed".equals(now.getStatus().getPhase()));

    assertThat(pod.getStatus().getReason()).isEqualTo("DeadlineExceeded");
    assertThat(awaitEvent("late", "DeadlineExceeded"))
        .contains("longer than the specified deadline");
  }

  @Test
  void restartsAndPrunesContainerWhileAnotherCannotStart() {
    Container unpulled = FakeNode.container().withName("unpulled").withImage("absent:2").build();
    kubelet.create("mixed", spec(FakeNode.container()).addToContainers(unpulled).build());
    String first = id(kubelet.await("mixed", "running", pod -> running(pod, "c")), "c");

    for (String image : List.of("second:1", "third:1")) {
      node.runtime().addImage(image);
      Object containers = List.of(FakeNode.container().withImage(image).build(), unpulled);
      kubelet.pods().mergePatch("mixed", Map.of("spec", Map.of("containers", containers)));
      kubelet.await(
          "mixed", image, pod -> running(pod, "c") && status(pod, "c").getImage().endsWith(image));
    }

    calls.await("removeContainer", first);
  }

  @Test
  void statusNamesTheImageOfTheSpec() {
    node.runtime().addImage("team/app");
    kubelet.create("named", spec(FakeNode.container().withImage("team/app")).build());

    Pod running = kubelet.await("named", "running", pod -> running(pod, "c"));

    assertThat(status(running, "c").getImage()).isEqualTo("docker.io/team/app:latest");
  }

  @Test
  void annotationDoesNotMakePodStatic() {
    kubelet
        .pods()
        .create(
            new PodBuilder()
                .withNewMetadata()
                .withName("pretender")
                .withNamespace("default")
                .addToAnnotations("kubernetes.io/config.source", "file")
                .endMetadata()
                .withSpec(spec(FakeNode.container()).withNodeName(KubeletUnderTest.NODE).build())
                .build());

    Pod pod = kubelet.await("pretender", "ready", KubeletUnderTest::ready);

    assertThat(StaticMirrorCriticalPods.isCritical(pod)).isFalse();
  }

  @Test
  void podThatGainsMirrorAnnotationStopsOnDeletion() {
    Pod pod = node.ready("escaping", FakeNode.container().build());

    Object annotations = Map.of("kubernetes.io/config.mirror", "x");
    kubelet.pods().mergePatch("escaping", Map.of("metadata", Map.of("annotations", annotations)));

    calls.await(STOP, id(pod, "c"));
    KubeletUnderTest.await(
        () -> "the sandbox still exists", () -> !sandboxes().contains("escaping"));
  }

  private static List<String> sandboxes() {
    return node.runtime().sandboxConfigs().stream()
        .map(PodSandboxConfig::getMetadata)
        .map(one -> one.getName())
        .toList();
  }

  private static String awaitEvent(String pod, String reason) {
    KubeletUnderTest.await(() -> "no event " + reason, () -> !events(pod, reason).isEmpty());
    return events(pod, reason).getFirst();
  }

  private static List<String> events(String pod, String reason) {
    return kubelet.client().resource(Event.class).listAll(ListOptions.ALL).items().stream()
        .filter(
            one -> pod.equals(one.getInvolvedObject().getName()) && reason.equals(one.getReason()))
        .map(Event::getMessage)
        .toList();
  }

  private static PodSpecBuilder spec(ContainerBuilder container) {
    return new PodSpecBuilder()
        .addToContainers(container.build())
        .withTerminationGracePeriodSeconds(600L);
  }

  private static Container sidecar(String name) {
    return FakeNode.container()
        .withName(name)
        .withRestartPolicy("Always")
        .withLifecycle(new LifecycleBuilder().withPreStop(hook("leave-" + name)).build())
        .build();
  }

  private static Probe probe(String command) {
    return new ProbeBuilder()
        .withPeriodSeconds(1)
        .withFailureThreshold(1)
        .withNewExec()
        .withCommand(command)
        .endExec()
        .build();
  }

  private static LifecycleHandler hook(String command) {
    return new LifecycleHandlerBuilder().withNewExec().withCommand(command).endExec().build();
  }

  private static boolean observed(Pod pod) {
    return pod.getMetadata().getGeneration().equals(pod.getStatus().getObservedGeneration());
  }

  private static boolean running(Pod pod, String name) {
    return !pod.getStatus().getContainerStatuses().isEmpty()
        && status(pod, name).getState().getRunning() != null;
  }

  private static String id(Pod pod, String name) {
    return status(pod, name).getContainerID().replace("fake://", "");
  }

  private static ContainerStatus status(Pod pod, String name) {
    return Stream.concat(
            pod.getStatus().getInitContainerStatuses().stream(),
            pod.getStatus().getContainerStatuses().stream())
        .filter(one -> one.getName().equals(name))
        .findFirst()
        .orElseThrow();
  }
}
