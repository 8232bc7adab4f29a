package kontiki.node.kubelet.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.Volume;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import kontiki.node.cri.pb.ContainerConfig;
import kontiki.node.cri.pb.Image;
import kontiki.node.cri.pb.Mount;
import kontiki.node.cri.pb.SecurityProfile;
import kontiki.node.kubelet.mount.NoOpMounts;
import kontiki.node.kubelet.pod.KubeletApiObjectCache;
import kontiki.node.kubelet.pod.PodCheckpointStore;
import kontiki.node.kubelet.volume.SubPathMounter;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.memory.MemoryApi;
import kontiki.orchestrator.client.memory.SteppingClock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ContainerConfigBuilderTest {
  @TempDir private Path directory;
  private final List<Volume> volumes = new ArrayList<>();
  private final MemoryApi api = new MemoryApi(new SteppingClock(), new Random(1));

  @Test
  void appliesRecursiveReadOnlyWhenRequested() {
    assertThat(of(mounting("Enabled"), true).getMounts(0).getRecursiveReadOnly()).isTrue();
    assertThat(of(mounting("IfPossible"), true).getMounts(0).getRecursiveReadOnly()).isTrue();
    assertThat(of(mounting("IfPossible"), false).getMounts(0).getRecursiveReadOnly()).isFalse();
    assertThat(of(mounting("Disabled"), true).getMounts(0).getRecursiveReadOnly()).isFalse();
    Container enabled = mounting("Enabled");
    assertThatThrownBy(() -> of(enabled, false))
        .isInstanceOf(ContainerConfigException.class)
        .hasMessageContaining("volume \"data\" requests a recursive read-only mount");
  }

  @Test
  void refusesBinaryVariableWithoutQuotingIt() {
    Container container =
        mounting("Disabled")
            .edit()
            .addNewEnv()
            .withName("KEY")
            .withValue("secret\0")
            .endEnv()
            .build();
    assertThatThrownBy(() -> of(container, false))
        .isInstanceOf(ContainerConfigException.class)
        .hasMessageContaining("KEY has a NUL byte")
        .hasMessageNotContaining("secret");
  }

  @Test
  void subPathErrorLacksTheExpandedVariable() {
    Container container =
        mounting("Disabled")
            .edit()
            .addNewEnv()
            .withName("V")
            .withValue("dir/a\nhunter22" + "x".repeat(300))
            .endEnv()
            .build();
    container.getVolumeMounts().getFirst().setSubPathExpr("$(V)");
    assertThatThrownBy(() -> of(container, false))
        .hasMessageContainingAll("subPath \"$(V)\"", "[redacted]: errno 36")
        .hasMessageNotContaining("hunter22");
  }

  @Test
  void passesProfilesAndLabelsToRuntime() {
    Container container = new ContainerBuilder().withName("c").withImage("i").build();
    assertThat(of(container, false).getLinux().getSecurityContext().hasApparmor())
        .as("the runtime's default profile")
        .isFalse();
    Container confined =
        new ContainerBuilder(container)
            .withNewSecurityContext()
            .withNewAppArmorProfile("strict-web", "Localhost")
            .withNewSeLinuxOptions("s0:c1,c2", null, null, null)
            .endSecurityContext()
            .build();
    var context = of(confined, false).getLinux().getSecurityContext();
    assertThat(context.getApparmor().getProfileType())
        .isEqualTo(SecurityProfile.ProfileType.Localhost);
    assertThat(context.getApparmor().getLocalhostRef()).isEqualTo("strict-web");
    assertThat(context.getSelinuxOptions().getLevel()).isEqualTo("s0:c1,c2");
  }

  private void hostFile(String path, String text) throws IOException {
    Files.createDirectories(directory.resolve(path).getParent());
    Files.writeString(directory.resolve(path), text);
  }

  /** Returns the relabel flags of the volume, /etc/hosts and the termination message file. */
  private List<Boolean> relabeled(String volume) {
    volumes.clear();
    volumes.add(json("{'name':'data'," + volume + "}", Volume.class));
    return of(mounting("Disabled"), false).getMountsList().stream()
        .map(Mount::getSelinuxRelabel)
        .toList();
  }

  private static <T> T json(String text, Class<T> type) {
    return Json.read(text.replace('\'', '"').getBytes(StandardCharsets.UTF_8), type);
  }

  @Test
  void relabelsPodVolumesWithSeLinux() throws IOException {
    assertThat(relabeled("'emptyDir':{}")).containsExactly(false, false, false);
    hostFile("sys/fs/selinux/enforce", "1");
    for (String kind : List.of("emptyDir", "secret", "configMap", "downwardAPI", "projected")) {
      assertThat(relabeled("'" + kind + "':{}")).as(kind).containsExactly(true, true, true);
    }
    for (String kind : List.of("hostPath", "nfs", "image")) {
      assertThat(relabeled("'" + kind + "':{}")).as(kind).containsExactly(false, true, true);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          local    | false | rw - ext4 /dev/a rw          | true
          local    | true  | rw - ext4 /dev/a rw,seclabel | false
          hostPath | false | rw - ext4 /dev/a rw,seclabel | false
          csi      | false | rw - ext4 /dev/a rw,seclabel | true
          csi      | false | ro - ext4 /dev/a rw,seclabel | false
          csi      | false | rw - nfs host:/a rw          | false
          """)
  void relabelsWritableLocalAndCsiVolumesWithSeLinux(
      String kind, boolean readOnly, String mount, boolean relabeled) throws IOException {
    hostFile("sys/fs/selinux/enforce", "1");
    hostFile("proc/self/mountinfo", "2 1 8:1 / " + directory.toRealPath() + " " + mount + "\n");
    ApiClient client = new ApiClient(api);
    client
        .resource(PersistentVolumeClaim.class)
        .inNamespace("default")
        .create(
            json(
                "{'metadata':{'name':'c','annotations':{'pv.kubernetes.io/bind-completed':'yes'}},'spec':{'volumeName':'v'},'status':{'phase':'Bound'}}",
                PersistentVolumeClaim.class));
    client
        .resource(PersistentVolume.class)
        .create(
            json(
                "{'metadata':{'name':'v'},'spec':{'%s':{},'claimRef':{'namespace':'default','name':'c'}}}"
                    .formatted(kind),
                PersistentVolume.class));
    assertThat(relabeled("'persistentVolumeClaim':{'claimName':'c','readOnly':" + readOnly + "}"))
        .startsWith(relabeled);
  }

  private ContainerConfig of(Container container, boolean recursiveReadOnly) {
    SteppingClock clock = new SteppingClock();
    ApiClient client = new ApiClient(api);
    Informer<Service> services = Informer.of(client.resource(Service.class));
    while (!services.hasSynced()) {
      assertThat(services.poll()).isTrue();
    }
    PodCheckpointStore reported =
        new PodCheckpointStore(directory.resolve("told"), new NoOpMounts());
    KubeletApiObjectCache objects = new KubeletApiObjectCache(client, services, reported, clock);
    PodPaths paths = new PodPaths(directory, directory.resolve("logs"));
    Pod pod =
        new PodBuilder()
            .withNewMetadata()
            .withName("p")
            .withNamespace("default")
            .withUid("u")
            .endMetadata()
            .withNewSpec()
            .addToContainers(container)
            .withVolumes(volumes)
            .endSpec()
            .build();
    return new ContainerConfigBuilder(
            paths,
            objects,
            new SubPathMounter(new NoOpMounts()),
            new ContainerConfigBuilder.NodeInfo(directory, 1L << 30, false),
            directory)
        .build(
            pod,
            container,
            new ContainerConfigBuilder.RunContext(
                new DownwardApiResolver(List.of("10.0.0.1"), List.of("10.0.0.2"), Map.of()),
                Map.of("data", directory),
                Image.newBuilder().setId("i").build(),
                0,
                null,
                () -> recursiveReadOnly),
            config -> config);
  }

  private static Container mounting(String recursiveReadOnly) {
    return new ContainerBuilder()
        .withName("c")
        .withImage("i")
        .addNewVolumeMount()
        .withName("data")
        .withMountPath("/data")
        .withReadOnly(true)
        .withRecursiveReadOnly(recursiveReadOnly)
        .endVolumeMount()
        .build();
  }
}
