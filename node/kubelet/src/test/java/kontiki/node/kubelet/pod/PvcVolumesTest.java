package kontiki.node.kubelet.pod;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeFluent;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Service;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.UnaryOperator;
import kontiki.node.cri.fake.FakeRuntime;
import kontiki.node.kubelet.csi.CsiManager;
import kontiki.node.kubelet.mount.NoOpMounts;
import kontiki.node.kubelet.mount.SymlinkMounts;
import kontiki.node.kubelet.runtime.DownwardApiResolver;
import kontiki.node.kubelet.runtime.PodPaths;
import kontiki.node.kubelet.settings.KubeletConfig;
import kontiki.node.kubelet.settings.KubeletSettings;
import kontiki.node.kubelet.volume.ImageVolumes;
import kontiki.node.kubelet.volume.NodeDiskDriver;
import kontiki.node.kubelet.volume.VolumeException;
import kontiki.node.kubelet.volume.VolumeManager;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.memory.MemoryApi;
import kontiki.orchestrator.client.memory.SteppingClock;
import kontiki.orchestrator.objects.volume.Claims;
import kontiki.orchestrator.objects.volume.NodeDisk;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how a pod's PVC is resolved to a path on the node. */
class PvcVolumesTest {
  private final SteppingClock clock = new SteppingClock();
  private final ApiClient client = new ApiClient(new MemoryApi(clock, new Random(1)));
  private final Resource<PersistentVolumeClaim> claims =
      client.resource(PersistentVolumeClaim.class).inNamespace("default");
  @TempDir private Path directory;
  private final SymlinkMounts mounts = new SymlinkMounts();
  private KubeletApiObjectCache objects;

  @BeforeEach
  void setUp() {
    objects =
        new KubeletApiObjectCache(
            client,
            Informer.of(client.resource(Service.class)),
            new PodCheckpointStore(directory.resolve("told"), new NoOpMounts()),
            clock);
    claims.create(
        new PersistentVolumeClaimBuilder()
            .withNewMetadata()
            .withName("data")
            .withNamespace("default")
            .endMetadata()
            .withNewSpec()
            .endSpec()
            .build());
  }

  private NodeDiskDriver disks() throws IOException {
    return NodeDiskDriver.open(directory.resolve("disks"), mounts, _ -> Optional.empty());
  }

  private Path volumePath() throws IOException {
    Pod pod =
        new PodBuilder()
            .withNewMetadata()
            .withName("db")
            .withNamespace("default")
            .withUid("u")
            .endMetadata()
            .withNewSpec()
            .addNewVolume()
            .withName("disk")
            .withNewPersistentVolumeClaim("data", false)
            .endVolume()
            .endSpec()
            .build();
    objects.invalidate("default");
    KubeletConfig config =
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
    try (CsiManager drivers =
        new CsiManager(
            config,
            new CsiManager.Dependencies(
                (_, _, _) -> {},
                (_, _, _, _) -> () -> {},
                client,
                objects,
                mounts,
                disks(),
                Optional::empty,
                clock))) {
      PodPaths paths = new PodPaths(directory, directory);
      VolumeManager volumes =
          new VolumeManager(
              paths,
              objects,
              mounts,
              drivers.volumes(),
              new ImageVolumes(paths, mounts, new FakeRuntime(clock)));
      return volumes
          .prepare(pod, new DownwardApiResolver(List.of(), List.of("10.0.0.1"), Map.of()))
          .hostPathsByName()
          .get("disk")
          .toRealPath();
    }
  }

  /** Creates a PV that is bound to the PVC, or to an earlier PVC with the same name. */
  private void bind(
      String uid,
      UnaryOperator<
              PersistentVolumeFluent<PersistentVolumeBuilder>.SpecNested<PersistentVolumeBuilder>>
          source) {
    var spec =
        new PersistentVolumeBuilder()
            .withNewMetadata()
            .withName("v")
            .endMetadata()
            .withNewSpec()
            .withNewClaimRef()
            .withNamespace("default")
            .withName("data")
            .withUid(uid)
            .endClaimRef();
    client.resource(PersistentVolume.class).create(source.apply(spec).endSpec().build());
    claims.mergePatch(
        "data",
        Map.of(
            "spec", Map.of("volumeName", "v"),
            "metadata", Map.of("annotations", Map.of(Claims.COMPLETED, "yes"))));
  }

  private String uid() {
    return claims.get("data").getMetadata().getUid();
  }

  @Test
  void podWaitsUntilPvcIsBound() throws IOException {
    assertThatThrownBy(this::volumePath)
        .isInstanceOf(VolumeException.class)
        .hasMessageContaining("persistentvolumeclaim \"data\" is not bound");
    Path disk = Files.createDirectory(directory.resolve("disk"));
    bind(uid(), spec -> spec.withNewLocal("", disk.toString()));
    assertThat(volumePath()).isEqualTo(disk);
  }

  @Test
  void createsAndDeletesNodeDiskVolume() throws IOException {
    String handle = "pvc-" + uid();
    bind(
        uid(),
        spec -> spec.withNewCsi().withDriver(NodeDisk.DRIVER).withVolumeHandle(handle).endCsi());
    Path place = volumePath();
    assertThat(place).isDirectory().hasFileName(handle);
    Files.writeString(place.resolve("file"), "kept");
    assertThat(volumePath().resolve("file")).as("the next pod sees the data").hasContent("kept");
    disks().delete(handle);
    disks().delete(handle);
    assertThat(directory.resolve("disks")).isEmptyDirectory();
    assertThatThrownBy(() -> disks().delete("../pods"))
        .hasMessageContaining("invalid volume handle");
    Files.createDirectories(directory.resolve("disks/.gone-pvc-1/half"));
    assertThat(disks()).isNotNull();
    assertThat(directory.resolve("disks"))
        .as("an interrupted deletion is completed")
        .isEmptyDirectory();
  }

  @Test
  void createsHostPathWhereAllowed() throws IOException {
    Path made = directory.resolve("made/here");
    bind(uid(), spec -> spec.withNewHostPath(made.toString(), "DirectoryOrCreate"));
    assertThat(volumePath()).isEqualTo(made).isDirectory();
  }

  @Test
  void ignoresPvBoundToEarlierPvc() {
    bind("another", spec -> spec.withNewHostPath("/", ""));
    assertThatThrownBy(this::volumePath).hasMessageContaining("is not bound");
  }

  @ParameterizedTest
  @CsvSource({
    "files.test, false, files.test:/export [nconnect=2]",
    "fd00::7, true, '[fd00::7]:/export [nconnect=2, ro]'",
  })
  void mountsNfsExportAsSpecifiedInPv(String server, boolean readOnly, String mounted)
      throws IOException {
    bind(
        uid(), spec -> spec.withMountOptions("nconnect=2").withNewNfs("/export", readOnly, server));
    assertThat(volumePath().resolve("mounted")).hasContent(mounted);
  }

  @Test
  void errorNamesUnsupportedVolume() {
    bind(uid(), spec -> spec.withNewGlusterfs().withEndpoints("e").withPath("p").endGlusterfs());
    assertThatThrownBy(this::volumePath)
        .hasMessageContaining("volume type \"glusterfs\" is not supported");
  }

  @Test
  void doesNotCreateMissingDisk() {
    bind(uid(), spec -> spec.withNewLocal("", directory.resolve("gone").toString()));
    assertThatThrownBy(this::volumePath).hasMessageContaining("does not exist on this node");
  }
}
