package kontiki.node.kubelet.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.VolumeMountBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import kontiki.node.cri.pb.Device;
import kontiki.orchestrator.objects.ComposeMetadata;
import kontiki.orchestrator.objects.ContainerLimits;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ComposeContainerTest {
  private static final String UNLIMITED =
      "{'ulimits':{'memlock':{'soft':-1,'hard':-1},'nofile':{'soft':100,'hard':-1}}}";

  private final Path proc;
  private final List<String> warnings = new ArrayList<>();

  ComposeContainerTest(@TempDir Path proc) throws IOException {
    this.proc = proc;
    String row = "%-25s %-20s %-20s files";
    Files.createDirectories(proc.resolve("sys/fs"));
    Files.writeString(proc.resolve("sys/fs/nr_open"), "9000\n");
    Files.writeString(
        Files.createDirectory(proc.resolve("self")).resolve("limits"),
        Files.readString(Path.of("/proc/self/limits"))
            .replaceFirst("Max open files.*", row.formatted("Max open files", 10, 2000))
            .replaceFirst("Max locked memory.*", row.formatted("Max locked memory", 10, 4096)));
  }

  private static ComposeContainer container(String key, String value, String capability) {
    Container container =
        new ContainerBuilder()
            .withName("app")
            .withVolumeMounts(new VolumeMountBuilder().withName("t").withMountPath("/t").build())
            .withNewSecurityContext()
            .withNewCapabilities()
            .addToAdd(capability)
            .endCapabilities()
            .endSecurityContext()
            .build();
    Pod pod =
        new PodBuilder()
            .withNewMetadata()
            .addToAnnotations(key, value.replace('\'', '"'))
            .endMetadata()
            .withNewSpec()
            .withContainers(container)
            .withVolumes(
                new VolumeBuilder()
                    .withName("t")
                    .withNewEmptyDir()
                    .withMedium("Memory")
                    .endEmptyDir()
                    .build())
            .endSpec()
            .build();
    return new ComposeContainer(pod, container);
  }

  @Test
  void givesDevicesOnlyWithTheCapability() {
    String device = "/dev/a:/dev/b:r";
    assertThat(container(ComposeMetadata.DEVICES, device, "SYS_ADMIN").devices())
        .extracting(Device::getHostPath, Device::getContainerPath, Device::getPermissions)
        .containsExactly(tuple("/dev/a", "/dev/b", "r"));
    assertThatThrownBy(container(ComposeMetadata.DEVICES, device, "MKNOD")::devices)
        .hasMessageContaining("only if it adds the capability SYS_ADMIN");
  }

  @Test
  void mountsATmpfsOnlyInPlaceOfAVolume() throws IOException {
    assertThat(
            container(ComposeMetadata.TMPFS, "{'/t':['noexec']}", "CHOWN")
                .specChange(proc, warnings::add))
        .isPresent();
    for (String invalid : List.of("{'/proc':['noexec']}", "{'/t':['dev']}", "{'/t':['bind']}")) {
      assertThatThrownBy(() ->
              container(ComposeMetadata.TMPFS, invalid, "CHOWN").specChange(proc, warnings::add))
          .isInstanceOf(ContainerConfigException.class);
    }
  }

  private String apply(String limits, String capability, boolean nodeCanRaise, String spec)
      throws IOException {
    Files.writeString(
        proc.resolve("self/status"), "CapEff:\t" + (nodeCanRaise ? "1ffffffffff" : "1fffeffffff"));
    byte[] changed =
        container(ContainerLimits.ANNOTATION, limits, capability)
            .specChange(proc, warnings::add)
            .orElseThrow()
            .apply(spec.replace('\'', '"').getBytes(UTF_8));
    return new String(changed, UTF_8).replace("\"", "");
  }

  @ParameterizedTest
  @CsvSource({
    "CHOWN, true, 4096, 2000, 2",
    "SYS_RESOURCE, false, 4096, 2000, 2",
    "SYS_RESOURCE, true, 18446744073709551615, 9000, 1"
  })
  void raisesAHardLimitOnlyWithTheCapability(
      String capability, boolean nodeCanRaise, String memlock, String nofile, int lowered)
      throws IOException {
    assertThat(apply(UNLIMITED, capability, nodeCanRaise, "{}"))
        .contains(
            "{type:RLIMIT_MEMLOCK,soft:%1$s,hard:%1$s}".formatted(memlock),
            "{type:RLIMIT_NOFILE,soft:100,hard:" + nofile + "}");
    assertThat(warnings).hasSize(lowered);
  }

  @Test
  void staysWithinTheLimitsOfTheRuntime() throws IOException {
    String spec =
        """
        {'process':{'rlimits':[{'type':'RLIMIT_NOFILE','soft':5,'hard':500}]},
         'linux':{'resources':{'pids':{'limit':50}},'mask':18446744073709551615}}
        """;
    assertThat(
            apply("{'ulimits':{'nofile':{'soft':900,'hard':900}},'pids':60}", "CHOWN", true, spec))
        .contains(
            "[{type:RLIMIT_NOFILE,soft:500,hard:500}]", "limit:50", "mask:18446744073709551615");
  }

  @ParameterizedTest
  @CsvSource({"[]", "{", "{'ulimits':{'files':{}}}"})
  void refusesAnInvalidAnnotation(String limits) {
    assertThatThrownBy(() -> apply(limits, "CHOWN", true, "{}"))
        .isInstanceOf(ContainerConfigException.class);
  }
}
