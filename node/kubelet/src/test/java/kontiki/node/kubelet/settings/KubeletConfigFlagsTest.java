package kontiki.node.kubelet.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import kontiki.node.kubelet.pressure.EvictionSignal;
import kontiki.orchestrator.api.tree.JsonObject;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class KubeletConfigFlagsTest {
  private static final String HEAD =
      "apiVersion: kubelet.config.k8s.io/v1beta1\nkind: KubeletConfiguration\n";

  @TempDir private Path directory;
  private Path file;

  @BeforeEach
  void write() throws IOException {
    file =
        Files.writeString(
            directory.resolve("config.yaml"),
            HEAD
                + "staticPodPath: /one\nshutdownGracePeriod: 30s\nclusterDomain: one.local\n"
                + "evictionHard: {memory.available: 1Mi}\n"
                + "authentication: {x509: {clientCAFile: /ca.crt}}\nrotateCertificates: true\n");
    Files.writeString(directory.resolve("20-b.conf"), HEAD + "staticPodPath: /three\n");
    Files.writeString(
        directory.resolve("10-a.conf"),
        HEAD + "staticPodPath: /two\nevictionHard: {pid.available: 5%}\nclusterDNS: [10.0.0.10]\n");
    Files.writeString(directory.resolve("30.yaml"), "not read");
  }

  private static KubeletConfigFlags flags(String... arguments) {
    KubeletConfigFlags flags = new KubeletConfigFlags();
    new CommandLine(CommandLine.Model.CommandSpec.create().addMixin("m", spec(flags)))
        .parseArgs(arguments);
    return flags;
  }

  private static CommandLine.Model.CommandSpec spec(KubeletConfigFlags flags) {
    return CommandLine.Model.CommandSpec.forAnnotatedObject(flags);
  }

  private static KubeletSettings read(String... arguments) throws IOException {
    KubeletConfigFlags flags = flags(arguments);
    return flags.read(flags.loadFiles());
  }

  @Test
  void dropInsOverrideFileAndFlagsOverrideBoth() throws IOException {
    String config = "--config=" + file;
    String additions = "--config-dir=" + directory;
    assertThat(read(config).staticPods()).contains(Path.of("/one"));
    KubeletSettings both = read(config, additions);
    assertThat(both.staticPods()).contains(Path.of("/three"));
    assertThat(both.pressure().hardThreshold(EvictionSignal.MEMORY, 1L << 30)).isEqualTo(1L << 20);
    assertThat(both.pressure().hardThreshold(EvictionSignal.PROCESSES, 100)).isEqualTo(5);
    assertThat(both.shutdown().groups().getFirst().gracePeriod()).isEqualTo(Duration.ofSeconds(30));
    KubeletSettings all =
        read(
            config,
            additions,
            "--pod-manifest-path=/four",
            "--eviction-hard=memory.available<5%",
            "--system-reserved=cpu=1,memory=1Gi");
    assertThat(all.staticPods()).contains(Path.of("/four"));
    assertThat(all.pressure().hardThreshold(EvictionSignal.MEMORY, 100)).isEqualTo(5);
    assertThat(all.pressure().hardThreshold(EvictionSignal.PROCESSES, 100)).isZero();
    assertThat(all.reserved().amounts().names()).containsExactly("cpu", "memory");
    assertThat(read().staticPods()).isEqualTo(Optional.empty());
  }

  @Test
  void flagOverridesMatchingField() throws IOException {
    JsonObject fields = flags("--config=" + file, "--config-dir=" + directory).loadFiles();
    KubeletSettingResolver choice = new KubeletSettingResolver("--cluster-dns"::equals, fields);
    assertThat(choice.text("--cluster-domain", "cluster.local", "clusterDomain"))
        .isEqualTo("one.local");
    assertThat(choice.texts("--cluster-dns", List.of("1.1.1.1"), "clusterDNS"))
        .containsExactly("1.1.1.1");
    assertThat(choice.text("--client-ca-file", "", "authentication", "x509", "clientCAFile"))
        .isEqualTo("/ca.crt");
    assertThat(choice.text("--port", "10250", "port")).isEqualTo("10250");
    assertThat(fields.keys())
        .as("the remaining fields")
        .containsExactlyInAnyOrder(
            "staticPodPath", "shutdownGracePeriod", "evictionHard", "rotateCertificates");
  }

  @Test
  void errorNamesInvalidSettingAndLocation() throws IOException {
    Files.writeString(file, "kind: KubeletConfiguration");
    assertThatThrownBy(() -> read("--config=" + file))
        .hasMessageContaining(file + ": must have apiVersion: kubelet.config.k8s.io/v1beta1");
    assertThatThrownBy(() -> read("--eviction-hard=memory.available"))
        .hasMessageContaining("--eviction-hard: expected NAME<VALUE");
    assertThatThrownBy(() -> read("--image-credential-provider-bin-dir=/bin"))
        .hasMessageContaining("must be set together");
  }

  @Test
  void readsLimitsFromDefaultsFieldsAndFlags() throws IOException {
    var archive = new LogArchiveSettings(1 << 30, Duration.ofDays(7));
    assertThat(read().limits())
        .isEqualTo(new PidLogImageLimits(-1, 10 << 20, 5, archive, 85, 80, Duration.ofMinutes(2)));
    Files.writeString(file, HEAD + "podPidsLimit: 7\nimageMinimumGCAge: 0s\n");
    assertThat(read("--config=" + file).limits())
        .isEqualTo(new PidLogImageLimits(7, 10 << 20, 5, archive, 85, 80, Duration.ofMinutes(2)));
    KubeletSettings output =
        read(
            "--pod-max-pids=9",
            "--container-log-max-size=1Ki",
            "--container-log-max-files=2",
            "--container-log-archive-max-size=0",
            "--container-log-archive-max-age=2h",
            "--image-gc-high-threshold=60",
            "--image-gc-low-threshold=40",
            "--minimum-image-ttl-duration=1h");
    assertThat(output.limits())
        .isEqualTo(
            new PidLogImageLimits(
                9,
                1024,
                2,
                new LogArchiveSettings(0, Duration.ofHours(2)),
                60,
                40,
                Duration.ofHours(1)));
  }

  @ParameterizedTest
  @CsvSource({
    "--pod-max-pids=many, podPidsLimit: must be a number",
    "--container-log-max-size=10MB, containerLogMaxSize: must be a size",
    "--container-log-max-files=1, containerLogMaxFiles: must be a number from 2",
    "--image-gc-high-threshold=70, 80 must be less than imageGCHighThresholdPercent",
    "--minimum-image-ttl-duration=-1s, imageMinimumGCAge: \"-1s\" is not a valid duration"
  })
  void errorNamesInvalidLimit(String flag, String words) {
    assertThatThrownBy(() -> read(flag)).hasMessageContaining(words);
  }
}
