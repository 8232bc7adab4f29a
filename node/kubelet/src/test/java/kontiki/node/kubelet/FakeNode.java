package kontiki.node.kubelet;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import kontiki.node.cri.UnixSockets;
import kontiki.node.cri.fake.FakeRuntime;
import kontiki.node.cri.pb.ContainerConfig;
import kontiki.node.deviceplugin.pb.podresources.PodResourcesListerGrpc;
import kontiki.node.kubelet.mount.LinuxMounter;
import kontiki.node.kubelet.runtime.CgroupManager;
import kontiki.node.kubelet.runtime.RuntimeStateReader;
import kontiki.node.kubelet.settings.KubeletSettings;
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

  /** Returns the configuration of each container that was created with this name. */
  public List<ContainerConfig> created(String name) {
    return calls.of("createContainer").stream()
        .map(arguments -> (ContainerConfig) arguments.get(1))
        .filter(config -> config.getMetadata().getName().equals(name))
        .toList();
  }

  /** Waits until this attempt of a container is running, and returns its ID. */
  public String running(String name, int attempt) {
    Supplier<Optional<String>> id =
        () ->
            runtime.listContainers(RuntimeStateReader.RUNNING_CONTAINERS).stream()
                .filter(one ->
                    one.getMetadata().getName().equals(name)
                        && one.getMetadata().getAttempt() == attempt)
                .map(one -> one.getId())
                .findFirst();
    KubeletUnderTest.await(
        () -> name + " has no running attempt " + attempt, () -> id.get().isPresent());
    return id.get().orElseThrow();
  }

  /** Sends a request to the PodResources API. */
  public <T> T podResources(
      Function<PodResourcesListerGrpc.PodResourcesListerBlockingStub, T> request) {
    try (UnixSockets sockets = new UnixSockets("pod-resources")) {
      ManagedChannel channel =
          sockets.channel(directory.resolve("kubelet/pod-resources/kubelet.sock"));
      try {
        return request.apply(PodResourcesListerGrpc.newBlockingStub(channel));
      } finally {
        channel.shutdownNow();
      }
    }
  }

  @Override
  public void close() throws IOException {
    kubelet.close();
    new LinuxMounter().unmountBelow(directory);
    new CgroupManager(Path.of("/sys/fs/cgroup")).remove(CGROUP);
  }
}
