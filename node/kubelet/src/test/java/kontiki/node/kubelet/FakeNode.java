package kontiki.node.kubelet;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import kontiki.node.cri.fake.FakeRuntime;
import kontiki.node.kubelet.runtime.CgroupManager;
import kontiki.node.kubelet.settings.KubeletSettings;
import kontiki.node.kubelet.volume.LinuxMounter;
import kontiki.orchestrator.api.tree.JsonObject;

/** A kubelet with an in-memory container runtime and an in-memory API server. */
public record FakeNode(
    Path directory, FakeRuntime runtime, RuntimeCallRecorder calls, KubeletUnderTest kubelet)
    implements AutoCloseable {
  /** The name of the preloaded image. */
  public static final String IMAGE = "docker.io/kontiki/kubia:latest";

  /** Unique to this process, because closing removes everything below it. */
  private static final String CGROUP = "/kontiki-test-" + ProcessHandle.current().pid();

  /** Starts a node with these KubeletConfiguration fields and without disk pressure thresholds. */
  public static FakeNode start(Path directory, Object... fields) throws IOException {
    return startWith(InstantSource.system(), directory, fields);
  }

  /** Starts a node that uses the given clock. */
  public static FakeNode startWith(InstantSource clock, Path directory, Object... fields)
      throws IOException {
    FakeRuntime runtime = new FakeRuntime(clock);
    runtime.addImage(IMAGE);
    JsonObject configuration = JsonObject.of(fields);
    if (!configuration.has("evictionHard")) {
      configuration.put("evictionHard", new JsonObject());
    }
    RuntimeCallRecorder calls = new RuntimeCallRecorder(runtime);
    return new FakeNode(
        directory,
        runtime,
        calls,
        new KubeletUnderTest(
            directory,
            KubeletUnderTest.certificates(directory.resolve("pki"), "127.0.0.1"),
            CGROUP,
            calls.runtime(),
            KubeletSettings.of(configuration),
            clock));
  }

  /** Returns a container that runs until it is stopped. */
  public static ContainerBuilder container() {
    return new ContainerBuilder().withName("c").withImage(IMAGE);
  }

  /** Returns the container with a mount, without which the kubelet does not set the volume up. */
  public static Container mounting(String volume, Container container) {
    return container
        .edit()
        .addNewVolumeMount()
        .withName(volume)
        .withMountPath("/" + volume)
        .endVolumeMount()
        .build();
  }

  /** Creates a single-container pod and waits until it is ready. */
  public Pod ready(String name, Container container) {
    kubelet.create(name, new PodSpecBuilder().addToContainers(container).build());
    return kubelet.await(name, "ready", KubeletUnderTest::ready);
  }

  @Override
  public void close() throws IOException {
    kubelet.close();
    new LinuxMounter().unmountBelow(directory);
    new CgroupManager(Path.of("/sys/fs/cgroup")).remove(CGROUP);
  }
}
