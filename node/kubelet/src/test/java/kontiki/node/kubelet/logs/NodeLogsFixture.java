package kontiki.node.kubelet.logs;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import kontiki.node.cri.fake.FakeRuntime;
import kontiki.node.cri.pb.ContainerConfig;
import kontiki.node.cri.pb.ContainerMetadata;
import kontiki.node.cri.pb.ImageSpec;
import kontiki.node.cri.pb.PodSandboxConfig;
import kontiki.node.cri.pb.PodSandboxMetadata;
import kontiki.node.kubelet.runtime.CriLabels;
import kontiki.node.kubelet.runtime.PodPaths;
import kontiki.node.kubelet.settings.KubeletSettings;
import kontiki.node.kubelet.settings.PidLogImageLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.memory.SteppingClock;

/** A node's log store and manager, with containers whose output the test writes. */
public final class NodeLogsFixture {
  private final SteppingClock clock = new SteppingClock();
  private final FakeRuntime runtime = new FakeRuntime(clock);
  private final List<RunningContainer> running = new ArrayList<>();
  private final PodPaths paths;
  private final PidLogImageLimits limits;
  private ContainerLogManager manager;

  /** A container named {@code c}, whose runtime appends to the file. */
  public record RunningContainer(Pod pod, int restartCount, String id, Path file) {}

  /** Opens the logs below the directory, with these KubeletConfiguration fields. */
  public NodeLogsFixture(Path directory, Object... fields) throws IOException {
    this(new PodPaths(directory, directory.resolve("log/pods")), fields);
  }

  public NodeLogsFixture(PodPaths paths, Object... fields) throws IOException {
    this.paths = paths;
    limits = KubeletSettings.of(JsonObject.of(fields)).limits();
    runtime.addImage("i");
    manager = open();
  }

  private ContainerLogManager open() throws IOException {
    ContainerLogStore store = ContainerLogStore.open(paths, limits.logArchive(), clock);
    return new ContainerLogManager(store, runtime, limits);
  }

  /** Returns a pod with the UID {@code uid-NAME} and the label {@code app=NAME}. */
  public static Pod pod(String namespace, String name) {
    return new PodBuilder()
        .withNewMetadata()
        .withNamespace(namespace)
        .withName(name)
        .withUid("uid-" + name)
        .withLabels(Map.of("app", name))
        .endMetadata()
        .build();
  }

  public FakeRuntime runtime() {
    return runtime;
  }

  public SteppingClock clock() {
    return clock;
  }

  public ContainerLogStore store() {
    return manager.store();
  }

  public ContainerLogManager manager() {
    return manager;
  }

  /** Discards what is in memory, as a restart of the kubelet does. Call {@link #store} again. */
  public void restart() throws IOException {
    manager = open();
  }

  /** Starts a container, and records {@code uid-NAMESPACE} as the UID of its namespace. */
  public RunningContainer start(Pod pod, int restartCount) throws IOException {
    String uid = pod.getMetadata().getUid();
    Path file = store().prepare(pod.getMetadata(), "c", restartCount);
    store().setNamespaceUid(uid, "uid-" + pod.getMetadata().getNamespace());
    PodSandboxConfig sandbox =
        PodSandboxConfig.newBuilder()
            .setMetadata(PodSandboxMetadata.newBuilder().setUid(uid).setAttempt(restartCount))
            .build();
    ContainerConfig config =
        ContainerConfig.newBuilder()
            .setMetadata(ContainerMetadata.newBuilder().setName("c").setAttempt(restartCount))
            .putLabels(CriLabels.POD_UID, uid)
            .setImage(ImageSpec.newBuilder().setImage("i"))
            .build();
    String id = runtime.createContainer(runtime.runPodSandbox(sandbox, ""), config, sandbox);
    runtime.startContainer(id);
    RunningContainer container = new RunningContainer(pod, restartCount, id, file);
    running.add(container);
    append(container, new byte[0]);
    manager.containerStarted(pod, "c", restartCount, id);
    return container;
  }

  /** Writes a full line to stdout for each message, a millisecond apart. */
  public void print(RunningContainer container, String... messages) throws IOException {
    StringBuilder lines = new StringBuilder();
    for (String message : messages) {
      clock.advance(Duration.ofMillis(1));
      lines.append(clock.instant()).append(" stdout F ").append(message).append('\n');
    }
    append(container, lines.toString().getBytes(StandardCharsets.UTF_8));
  }

  public void append(RunningContainer container, byte[] bytes) throws IOException {
    Files.write(container.file(), bytes, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
  }

  /** Rotates, archives and evicts once, and advances the clock to the next run. */
  public void sync() throws IOException {
    clock.advance(manager.sync(running.stream().map(RunningContainer::pod).toList()));
    for (RunningContainer container : running) {
      append(container, new byte[0]);
    }
  }

  public void stop(RunningContainer container) {
    runtime.stopContainer(container.id(), 0);
    running.remove(container);
  }

  public void remove(RunningContainer container) {
    stop(container);
    runtime.removeContainer(container.id());
  }

  /** Removes the container and archives the logs of its pod. */
  public void deletePod(RunningContainer container) {
    remove(container);
    manager.podRemoved(container.pod().getMetadata().getUid());
  }
}
