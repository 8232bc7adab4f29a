package kontiki.node.kubelet.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Taint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import kontiki.base.time.Poller;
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
  private final List<String> warnings = new ArrayList<>();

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

  private KubeletSettings read(String... arguments) throws IOException {
    KubeletConfigFlags flags = flags(arguments);
    return flags.read(flags.loadFiles(), warnings::add);
  }

  @Test
  void failSwapOnAndFailCgroupV1CheckTheHost() throws IOException {
    Path swaps = Files.createDirectory(directory.resolve("proc")).resolve("swaps");
    Files.writeString(swaps, "Filename Type Size Used Priority\n/swapfile file 1024 0 -2\n");
    KubeletConfigFlags flags = new KubeletConfigFlags(directory);
    JsonObject noSwap = JsonObject.of("failSwapOn", true);
    JsonObject noVersion1 = JsonObject.of("failCgroupV1", true);
    flags.read(new JsonObject(), warnings::add);
    assertThatThrownBy(() -> flags.read(noSwap, warnings::add))
        .hasMessageContaining("failSwapOn is true, and this host has swap");
    assertThatThrownBy(() -> flags.read(noVersion1, warnings::add))
        .hasMessageContaining("failCgroupV1 is true, and this host has cgroup v1");

    Files.writeString(swaps, "Filename Type Size Used Priority\n");
    Files.createFile(
        Files.createDirectories(directory.resolve("sys/fs/cgroup")).resolve("cgroup.controllers"));
    flags.read(noSwap, warnings::add);
    flags.read(noVersion1, warnings::add);
    assertThat(warnings).isEmpty();
  }

  @Test
  void dropInsOverrideFileAndFlagsOverrideBoth() throws IOException {
    String config = "--config=" + file;
    String additions = "--config-dir=" + directory;
    assertThat(read(config).pods().staticPods()).contains(Path.of("/one"));
    KubeletSettings both = read(config, additions);
    assertThat(both.pods().staticPods()).contains(Path.of("/three"));
    assertThat(both.resources().pressure().hardThreshold(EvictionSignal.MEMORY, 1L << 30))
        .isEqualTo(1L << 20);
    assertThat(both.resources().pressure().hardThreshold(EvictionSignal.PROCESSES, 100))
        .isEqualTo(5);
    assertThat(both.node().shutdown().groups().getFirst().gracePeriod())
        .isEqualTo(Duration.ofSeconds(30));
    KubeletSettings all =
        read(
            config,
            additions,
            "--pod-manifest-path=/four",
            "--eviction-hard=memory.available<5%",
            "--system-reserved=cpu=1,memory=1Gi");
    assertThat(all.pods().staticPods()).contains(Path.of("/four"));
    assertThat(all.resources().pressure().hardThreshold(EvictionSignal.MEMORY, 100)).isEqualTo(5);
    assertThat(all.resources().pressure().hardThreshold(EvictionSignal.PROCESSES, 100)).isZero();
    assertThat(all.resources().reserved().amounts().names()).containsExactly("cpu", "memory");
    assertThat(read().pods().staticPods()).isEqualTo(Optional.empty());
  }

  @Test
  void flagOverridesMatchingField() throws IOException {
    ConfigFields fields =
        read("--config=" + file, "--config-dir=" + directory, "--cluster-dns=1.1.1.1").fields();
    assertThat(fields.text("clusterDomain")).isEqualTo("one.local");
    assertThat(fields.texts("clusterDNS")).containsExactly("1.1.1.1");
    assertThat(fields.text("authentication.x509.clientCAFile")).isEqualTo("/ca.crt");
    assertThat(fields.text("port")).isEqualTo("10250");
    assertThat(warnings).singleElement().asString().startsWith("rotateCertificates has no effect");
  }

  private KubeletSettings readFile(String fields) throws IOException {
    Files.writeString(file, HEAD + fields);
    return read("--config=" + file);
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
        .isEqualTo(
            new PidLogImageLimits(
                -1, 10 << 20, 5, archive, 85, 80, Duration.ofMinutes(2), Duration.ZERO));
    Files.writeString(file, HEAD + "podPidsLimit: 7\nimageMinimumGCAge: 0s\n");
    assertThat(read("--config=" + file).limits())
        .isEqualTo(
            new PidLogImageLimits(
                7, 10 << 20, 5, archive, 85, 80, Duration.ofMinutes(2), Duration.ZERO));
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
                Duration.ofHours(1),
                Duration.ZERO));
  }

  @ParameterizedTest
  @CsvSource({
    "--max-pods=-1, maxPods: must be a number from 0",
    "--cgroup-driver=docker, must be cgroupfs or systemd",
    "'--enforce-node-allocatable=pods,none', must be [pods] or [none]",
    "--node-status-update-frequency=0s, must be longer than 0s",
    "--node-labels=node-role.kubernetes.io/worker=, may not give itself the label",
    "--node-labels=disk=a b, \"disk=a b\" is not valid",
    "--node-labels=disk, expected NAME=VALUE",
    "--register-with-taints=gpu, as in gpu:NoSchedule",
    "--register-with-taints=a b:NoExecute, is not valid",
    "--allowed-unsafe-sysctls=vm.swappiness, is not a namespaced sysctl",
    "--allowed-unsafe-sysctls=kernel.*, is not a namespaced sysctl",
    "--allowed-unsafe-sysctls=net.*.all, is not a namespaced sysctl",
    "--tls-min-version=1.3, is not VersionTLS12 or VersionTLS13",
    "--pod-max-pids=many, podPidsLimit: must be a number",
    "--container-log-max-size=10MB, containerLogMaxSize: must be a size",
    "--container-log-max-files=1, containerLogMaxFiles: must be a number from 2",
    "--image-gc-high-threshold=70, 80 must be less than imageGCHighThresholdPercent",
    "--minimum-image-ttl-duration=-1s, imageMinimumGCAge: \"-1s\" is not a valid duration"
  })
  void errorNamesInvalidLimit(String flag, String words) {
    assertThatThrownBy(() -> read(flag)).hasMessageContaining(words);
  }

  @Test
  void readsCgroupSettings() throws IOException {
    assertThat(read().cgroups())
        .isEqualTo(
            new CgroupSettings(CgroupSettings.Driver.CGROUPFS, false, true, true, false, 100_000));
    KubeletSettings settings =
        readFile(
            """
            cgroupDriver: systemd
            memorySwap: {swapBehavior: LimitedSwap}
            enforceNodeAllocatable: [none]
            cpuCFSQuota: false
            singleProcessOOMKill: true
            """);
    assertThat(settings.cgroups())
        .isEqualTo(
            new CgroupSettings(CgroupSettings.Driver.SYSTEMD, true, false, false, true, 100_000));
    assertThat(warnings).isEmpty();
    KubeletSettings overridden =
        read(
            "--config=" + file,
            "--cgroup-driver=cgroupfs",
            "--cpu-cfs-quota",
            "--enforce-node-allocatable=pods,kube-reserved");
    assertThat(overridden.cgroups())
        .isEqualTo(
            new CgroupSettings(CgroupSettings.Driver.CGROUPFS, true, true, true, true, 100_000));
    assertThat(warnings).singleElement().asString().contains("kube-reserved has no effect");
    assertThat(read("--cpu-cfs-quota=false").cgroups().cpuCfsQuota()).isFalse();
  }

  @Test
  void repeatedListFlagsAccumulate() throws IOException {
    RegistrationSettings registration =
        read(
                "--node-labels=disk=hdd,node.kubernetes.io/pool=",
                "--node-labels=disk=ssd",
                "--register-with-taints=gpu=a:NoSchedule,spot:NoExecute",
                "--register-with-taints=gpu=b:NoSchedule")
            .node()
            .registration();
    assertThat(registration.labels())
        .isEqualTo(Map.of("disk", "ssd", "node.kubernetes.io/pool", ""));
    assertThat(registration.taints())
        .containsExactly(
            new Taint("NoExecute", "spot", null, null), new Taint("NoSchedule", "gpu", null, "b"));
  }

  @Test
  void mergesDefaultEvictionThresholdsOnRequest() throws IOException {
    var pressure =
        readFile("evictionHard: {memory.available: 1Mi}\nmergeDefaultEvictionSettings: true\n")
            .resources()
            .pressure();
    assertThat(pressure.hardThreshold(EvictionSignal.MEMORY, 1L << 30)).isEqualTo(1L << 20);
    assertThat(pressure.hardThreshold(EvictionSignal.NODE_DISK, 100)).isEqualTo(10);
  }

  @Test
  void unsetAndMatchingValuesCauseNoWarning() throws IOException {
    KubeletSettings settings =
        readFile(
            """
            authentication: {anonymous: {enabled: false}, webhook: {cacheTTL: 2m0s, enabled: true}}
            containerRuntimeEndpoint: ""
            crashLoopBackOff: {}
            logging: {flushFrequency: 0, options: {json: {infoBufferSize: "0"}}}
            maxPods: 0
            memorySwap: {}
            nodeStatusUpdateFrequency: 0s
            syncFrequency: 0s
            """);
    assertThat(settings).isEqualTo(KubeletSettings.DEFAULT);
    assertThat(warnings).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          maxPods: many                    | maxPods: must be a number
          allowedUnsafeSysctls: [vm.*]     | allowedUnsafeSysctls: "vm.*" is not a namespaced
          kubeletCgroups: /kubelet         | kubeletCgroups has no effect
          featureGates: {NodeSwap: true}   | featureGates.NodeSwap has no effect
          staticPodURLHeader: {a: [token]} | staticPodURLHeader has no effect
          """)
  void fileThatEarlierReleasesIgnoredOnlyWarns(String fields, String warning) throws IOException {
    assertThat(readFile(fields)).isEqualTo(KubeletSettings.DEFAULT);
    assertThat(warnings).singleElement().asString().startsWith(warning).doesNotContain("token");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          seccompDefalt: true                 | seccompDefalt
          memorySwap: {behavior: NoSwap}      | memorySwap.behavior
          authentication: webhook             | authentication
          enableServer: false                 | enableServer
          address: 127.0.0.1                  | address
          featureGates: {NodeLogQuery: false} | featureGates.NodeLogQuery
          """)
  void possibleRestrictionIsErrorUnlessSkipped(String fields, String name) throws IOException {
    assertThatThrownBy(() -> readFile(fields)).hasMessageContaining("--skip-setting=" + name + " ");
    assertThatThrownBy(() -> read("--config=" + file, "--skip-setting=other"))
        .hasMessageContaining(name + " cannot be enforced");
    assertThat(read("--config=" + file, "--skip-setting=" + name))
        .isEqualTo(KubeletSettings.DEFAULT);
    assertThat(warnings).singleElement().asString().startsWith(name + " is not enforced");
  }

  @ParameterizedTest
  @CsvSource({"seccompDefault: always", "tlsMinVersion: TLS13", "registerWithTaints: [gpu]"})
  void invalidRestrictionIsError(String fields) {
    assertThatThrownBy(() -> readFile(fields))
        .hasMessageContaining("invalid kubelet configuration");
  }

  @Test
  void repeatedKeyDoesNotDropRestriction() {
    assertThatThrownBy(
            () -> readFile("authentication: {webhook: {enabled: false}}\nauthentication: {}\n"))
        .hasMessageContainingAll(file.toString(), "authentication");
  }

  @Test
  void encodingDoesNotMatterAndEmptyFileIsNamed() throws IOException {
    KubeletSettings clean = readFile("maxPods: 7\n");
    Files.writeString(file, ("\uFEFF---\n---\n" + HEAD + "maxPods: 7\n").replace("\n", "\r\n"));
    assertThat(read("--config=" + file)).isEqualTo(clean);
    Files.writeString(file, "# nothing yet\n");
    assertThatThrownBy(() -> read("--config=" + file)).hasMessageContaining(file + ": it is empty");
  }

  @Test
  void listsWhatHasNoEffectUntilItIsFixed() throws Exception {
    Path dropIns = Files.createDirectory(directory.resolve("drop-ins"));
    Path config = Files.writeString(dropIns.resolve("config.yaml"), HEAD);
    KubeletConfigFlags flags = flags("--config=" + config, "--config-dir=" + dropIns);
    Path dropIn = Files.writeString(dropIns.resolve("10.conf"), HEAD + "syncFrequency: 7s");
    Path misnamed = Files.writeString(dropIns.resolve("20.yaml"), HEAD);
    JsonObject files = flags.loadFiles();
    KubeletSettings current = flags.read(files);
    assertThat(flags.problems().toString())
        .contains("syncFrequency has no effect", "20.yaml is not read");
    Files.delete(misnamed);
    Duration timeout = Duration.ofSeconds(30);
    FutureTask<Void> waiting =
        new FutureTask<>(() -> {
          flags.awaitChange(files, current, _ -> {});
          return null;
        });
    Thread.ofVirtual().start(waiting);
    try {
      for (String invalid : List.of("seccompDefault: always", "maxPods: [")) {
        Files.writeString(dropIn, HEAD + invalid);
        assertThat(
                Poller.until(timeout, () -> flags.problems().toString().contains("is not applied")))
            .isTrue();
        Files.writeString(dropIn, HEAD);
        assertThat(Poller.until(timeout, () -> flags.problems().isEmpty())).isTrue();
      }
    } finally {
      waiting.cancel(true);
    }
  }

  @Test
  void waitsForSettingsThatTheHostAccepts() throws Exception {
    KubeletConfigFlags flags = flags("--config-dir=" + directory);
    JsonObject files = flags.loadFiles();
    KubeletSettings current = flags.read(files);
    BlockingQueue<Integer> checked = new LinkedBlockingQueue<>();
    KubeletConfigFlags.HostCheck host =
        settings -> {
          checked.add(settings.node().status().maxPods());
          if (settings.node().status().maxPods() != 2) {
            throw new IOException("rejected");
          }
        };
    FutureTask<Void> waiting =
        new FutureTask<>(() -> {
          flags.awaitChange(files, current, host);
          return null;
        });
    Thread.ofVirtual().start(waiting);
    try {
      for (int maxPods : List.of(1, 2)) {
        Path dropIn = directory.resolve("40-" + maxPods + ".conf");
        Files.move(
            Files.writeString(directory.resolve("new"), HEAD + "maxPods: " + maxPods), dropIn);
        assertThat(checked.take()).isEqualTo(maxPods);
      }
      waiting.get();
    } finally {
      waiting.cancel(true);
    }
  }
}
