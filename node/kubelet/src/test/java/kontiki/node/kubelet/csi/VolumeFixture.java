package kontiki.node.kubelet.csi;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.storage.CSIDriver;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import kontiki.node.cri.fake.FakeRuntime;
import kontiki.node.csi.pb.NodeServiceCapability.RPC.Type;
import kontiki.node.kubelet.KubeletUnderTest;
import kontiki.node.kubelet.mount.LinuxMounter;
import kontiki.node.kubelet.mount.NoOpMounts;
import kontiki.node.kubelet.pod.KubeletApiObjectCache;
import kontiki.node.kubelet.pod.PodCheckpointStore;
import kontiki.node.kubelet.runtime.DownwardApiResolver;
import kontiki.node.kubelet.runtime.PodPaths;
import kontiki.node.kubelet.settings.KubeletConfig;
import kontiki.node.kubelet.settings.KubeletSettings;
import kontiki.node.kubelet.volume.ImageVolumes;
import kontiki.node.kubelet.volume.NodeDiskDriver;
import kontiki.node.kubelet.volume.VolumeManager;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.memory.MemoryApi;

/**
 * A node's volume code without the rest of the kubelet, so that nothing happens in the background.
 * The clock runs so fast that waits time out at once and nothing stays cached. Uses real mounts.
 */
public final class VolumeFixture implements AutoCloseable {
  private final AtomicLong minutes = new AtomicLong();
  private final InstantSource clock = () -> Instant.ofEpochSecond(60 * minutes.incrementAndGet());
  private final ApiClient client =
      new ApiClient(new FakeTokenRequestApi(new MemoryApi(clock, new Random(1))));
  private final LinuxMounter mounts = new LinuxMounter();
  private final List<FakeCsiDriver> started = new ArrayList<>();
  private final Path directory;
  private final NodeDiskDriver disks;
  private final CsiManager drivers;
  private final VolumeManager volumes;

  public VolumeFixture(Path directory) throws IOException {
    assumeTrue("root".equals(System.getProperty("user.name")), "only root can mount");
    this.directory = directory;
    Node node = client.resource(Node.class).create(read("{'metadata':{'name':'n1'}}", Node.class));
    var objects =
        new KubeletApiObjectCache(
            client,
            Informer.of(client.resource(Service.class)),
            new PodCheckpointStore(directory.resolve("told"), new NoOpMounts()),
            clock);
    var config =
        new KubeletConfig(
            "n1",
            List.of("10.0.0.1"),
            directory,
            directory,
            0,
            List.of(),
            "cluster.local",
            "pause",
            "/",
            KubeletSettings.DEFAULT);
    disks = NodeDiskDriver.open(directory.resolve("disks"), mounts, _ -> Optional.empty());
    drivers =
        new CsiManager(
            config,
            new CsiManager.Dependencies(
                (_, _, _) -> {},
                (_, _, _, _) -> () -> {},
                client,
                objects,
                mounts,
                disks,
                () -> Optional.of(node),
                clock));
    PodPaths paths = new PodPaths(directory, directory);
    volumes =
        new VolumeManager(
            paths,
            objects,
            mounts,
            drivers.volumes(),
            new ImageVolumes(paths, mounts, new FakeRuntime(clock)));
  }

  /** Parses JSON written with single quotes, as in the other methods. */
  private static <T> T read(String json, Class<T> type) {
    return Json.read(json.replace('\'', '"').getBytes(StandardCharsets.UTF_8), type);
  }

  /** Returns the node's only driver once it is registered. Its CSIDriver has the given fields. */
  FakeCsiDriver driver(String name, String spec, Type... can) throws IOException {
    new StorageObjectFactory(client, name).createCsiDriver(false);
    client.resource(CSIDriver.class).mergePatch(name, Map.of("spec", read(spec, Map.class)));
    FakeCsiDriver driver = new FakeCsiDriver(name, directory, directory.resolve("driver"), can);
    started.add(driver);
    drivers.start();
    KubeletUnderTest.await(() -> "not registered", () -> driver.calls(name).contains("registered"));
    return driver;
  }

  /** Creates a bound PVC and PV, both with this name. The PV has the given fields. */
  public void createBoundClaim(String driver, String name, String spec) {
    new StorageObjectFactory(client, driver).createBoundClaim(name, "Filesystem");
    change(name, spec);
  }

  public void change(String volume, String spec) {
    client
        .resource(PersistentVolume.class)
        .mergePatch(volume, Map.of("spec", read(spec, Map.class)));
  }

  /** Creates a pod on this node. */
  public Pod pod(String name, String spec) {
    Pod pod =
        read(
            "{'metadata':{'namespace':'default','name':'%s'},'spec':%s}".formatted(name, spec),
            Pod.class);
    pod.getSpec().setNodeName("n1");
    return client.resource(Pod.class).inNamespace("default").create(pod);
  }

  public Pod pod(String name, String claim, String securityContext) {
    return pod(
        name,
        "{'securityContext':%s,'volumes':[{'name':'data','persistentVolumeClaim':{'claimName':'%s'}}]}"
            .formatted(securityContext, claim));
  }

  /** Returns the path of the pod's "data" volume, on a node with 64 MiB of allocatable memory. */
  public Path prepare(Pod pod) {
    return prepareAll(pod).hostPathsByName().get("data");
  }

  public VolumeManager.PreparedVolumes prepareAll(Pod pod) {
    var fields =
        new DownwardApiResolver(
            List.of(), List.of("10.0.0.1"), Map.of("memory", new Quantity("64Mi")));
    return volumes.prepare(pod, fields);
  }

  public void tearDown(Pod pod) throws IOException {
    volumes.remove(pod.getMetadata().getUid());
  }

  public Map<String, Object> stats(Pod pod) {
    return drivers.stats().of(pod).getFirst();
  }

  public NodeDiskDriver disks() {
    return disks;
  }

  public ApiClient client() {
    return client;
  }

  /** Returns the owner and mode, such as {@code 0:7 2770}, without following links. */
  public static String ownership(Path path) throws IOException {
    var all = Files.readAttributes(path, "unix:uid,gid,mode", LinkOption.NOFOLLOW_LINKS);
    return "%s:%s %o".formatted(all.get("uid"), all.get("gid"), (int) all.get("mode") & 07777);
  }

  @Override
  public void close() throws IOException {
    drivers.close();
    started.forEach(FakeCsiDriver::close);
    mounts.unmountBelow(directory);
  }
}
