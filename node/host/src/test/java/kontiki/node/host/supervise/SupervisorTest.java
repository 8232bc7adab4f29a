package kontiki.node.host.supervise;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.cluster.Processes;
import kontiki.node.host.machine.ClusterProcesses;
import kontiki.node.host.machine.ProcessIdentity;
import kontiki.node.host.teardown.Patience;
import kontiki.pki.ca.PkiDirectory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the supervisor with small system processes. */
class SupervisorTest {

  @TempDir private Path folder;
  private ClusterSpec spec;
  private Thread supervisor;
  private Supervisor running;

  @BeforeEach
  void makeCluster() throws IOException {
    spec =
        new ClusterSpec(
            UUID.randomUUID().toString(), "m", folder, 1, 1, Processes.SHARED, Optional.empty());
    Files.createDirectories(spec.layout().run());
    spec.write(spec.layout().spec());
  }

  @AfterEach
  void end() throws InterruptedException {
    stopSupervisor();
    processes().forEach(ProcessIdentity::kill);
    await(() -> processes().isEmpty());
  }

  private void stopSupervisor() throws InterruptedException {
    if (supervisor != null) {
      supervisor.interrupt();
      supervisor.join();
    }
  }

  private List<ProcessIdentity> processes() {
    return new ClusterProcesses(spec.id()).all();
  }

  private ProcessSpec process(String name, String script) {
    return process(name, List.of(name), script);
  }

  private ProcessSpec process(String name, List<String> components, String script) {
    return new ProcessSpec(
        name,
        Optional.empty(),
        List.of("sh", "-c", script),
        Launcher.mark(spec, name),
        spec.layout().log(name),
        components.stream().map(one -> new Component(one, new Probe.Alive())).toList());
  }

  private void supervise(ProcessSpec... processes) {
    PkiDirectory pki = PkiDirectory.open(folder);
    supervise(new CertificateRenewal(spec.layout(), pki, InstantSource.system()), processes);
  }

  private void supervise(CertificateKeeper renewal, ProcessSpec... processes) {
    Supervisor one = new Supervisor(spec, List.of(processes), renewal, InstantSource.system());
    supervisor =
        Thread.ofPlatform()
            .start(() -> {
              try {
                one.run();
              } catch (InterruptedException | IOException ended) {
                Thread.currentThread().interrupt();
              }
            });
    running = one;
  }

  private ComponentReport report(String name) {
    try {
      return StateFile.read(spec.layout().state()).stream()
          .filter(one -> one.name().equals(name))
          .findFirst()
          .orElse(
              new ComponentReport(
                  name, name, Phase.WAITING, Optional.empty(), Instant.EPOCH, 0, "", ""));
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  private boolean runs(String name) {
    return report(name).phase() == Phase.RUNNING;
  }

  private static void await(BooleanSupplier condition) {
    assertThat(Patience.until(Duration.ofSeconds(20), condition)).isTrue();
  }

  @Test
  void settingsThatChangedWithoutASupervisorRestartOnlyTheirProcess() throws InterruptedException {
    ProcessSpec other = withSettings("scheduler", "same");
    supervise(withSettings("apiserver", "old"), other);
    await(() -> runs("apiserver") && runs("scheduler"));
    ProcessIdentity unchanged = report("scheduler").process().orElseThrow();
    stopSupervisor();

    ProcessSpec changed = withSettings("apiserver", "new");
    supervise(changed, other);
    await(() -> report("apiserver").process().filter(changed::isFollowedBy).isPresent());
    assertThat(unchanged.isAlive()).isTrue();
  }

  private ProcessSpec withSettings(String name, String settings) {
    ProcessSpec process = process(name, "exec sleep 1000");
    var _ = Launcher.withSettings(process.environment(), settings);
    return process;
  }

  @Test
  void aKilledComponentIsStartedAgain() {
    supervise(process("kn1/kubelet", "exec sleep 1000"));
    await(() -> runs("kn1/kubelet"));
    ProcessIdentity first = report("kn1/kubelet").process().orElseThrow();
    first.kill();
    await(() -> {
      ComponentReport now = report("kn1/kubelet");
      return now.phase() == Phase.RUNNING && now.restarts() == 1;
    });
    assertThat(report("kn1/kubelet").process()).get().isNotEqualTo(first);
    assertThat(first.isAlive()).isFalse();
  }

  /** Generating an RSA key can take a minute on an overloaded host. */
  @Test
  void aCertificateThatTakesLongHoldsNothingUp() throws InterruptedException {
    CountDownLatch begun = new CountDownLatch(1);
    CountDownLatch made = new CountDownLatch(1);
    supervise(
        new CertificateKeeper() {
          @Override
          public void tick(Instant now) {
            begun.countDown();
            try {
              made.await();
            } catch (InterruptedException interrupted) {
              Thread.currentThread().interrupt();
            }
          }

          @Override
          public void lookSoon() {}
        },
        process("x", "exec sleep 1000"));
    try {
      assertThat(begun.await(20, TimeUnit.SECONDS)).isTrue();
      await(() -> runs("x"));
      report("x").process().orElseThrow().kill();
      await(() -> runs("x") && report("x").restarts() == 1);
    } finally {
      made.countDown();
    }
  }

  @Test
  void componentsOutliveTheSupervisorAndTheNextOneAdoptsThem() throws InterruptedException {
    ProcessSpec plan = process("store-m1", "exec sleep 1000");
    supervise(plan);
    await(() -> runs("store-m1"));
    ProcessIdentity process = report("store-m1").process().orElseThrow();
    stopSupervisor();
    assertThat(process.isAlive()).isTrue();
    supervise(plan);
    await(() -> runs("store-m1"));
    assertThat(report("store-m1").process()).contains(process);
    assertThat(processes()).containsExactly(process);
    process.kill();
    await(() -> runs("store-m1") && !report("store-m1").process().equals(Optional.of(process)));
  }

  @Test
  void whatFailsIsReportedWithItsReasonAndItsLog() {
    supervise(
        process(
            "x", "echo 'error: no such thing'; echo 'Picked up OPTIONS: /ERROR/a.jar'; exit 3"));
    await(() -> report("x").restarts() >= 1);
    assertThat(report("x").problem()).isEqualTo("it exited with code 3 (error: no such thing)");
    assertThat(LogFile.lastError(spec.layout().log("x"))).contains("error: no such thing");
  }

  @Test
  void whatSharesAProcessBeginsAndEndsWithIt() {
    supervise(
        process("control-plane", List.of("apiserver", "scheduler"), "exec sleep 1000"),
        process("kn1/node", List.of("kn1/kubelet"), "exec sleep 1000"));
    await(() -> runs("apiserver") && runs("scheduler") && runs("kn1/kubelet"));
    ProcessIdentity both = report("apiserver").process().orElseThrow();
    assertThat(report("scheduler").process()).contains(both);
    assertThat(report("scheduler").processName()).isEqualTo("control-plane");
    both.kill();
    await(() -> runs("apiserver") && runs("scheduler") && report("scheduler").restarts() == 1);
    assertThat(report("scheduler").process()).isEqualTo(report("apiserver").process());
    assertThat(report("scheduler").lastEnd()).isEqualTo("killed by signal 9");
    assertThat(report("kn1/kubelet").restarts()).isZero();
  }

  /** This happens to the API server when its local etcd member becomes a voter. */
  @Test
  void aProcessGetsOtherFlagsAndNoOtherIsTouched() {
    ProcessSpec store = process("store-m1", "exec sleep 1000");
    supervise(store, process("apiserver", "exec sleep 1001"));
    await(() -> runs("apiserver") && runs("store-m1"));
    ProcessIdentity before = report("apiserver").process().orElseThrow();
    ProcessIdentity untouched = report("store-m1").process().orElseThrow();
    running.replan(List.of(store, process("apiserver", "exec sleep 1002")));
    await(() -> runs("apiserver") && report("apiserver").restarts() == 1);
    assertThat(report("apiserver").process()).get().isNotEqualTo(before);
    assertThat(report("apiserver").lastEnd()).isEqualTo("its settings have changed");
    assertThat(report("store-m1").process()).contains(untouched);
  }

  @Test
  void itEndsWhenTheClusterIsGone() throws IOException, InterruptedException {
    supervise(process("x", "exec sleep 1000"));
    await(() -> runs("x"));
    Files.delete(spec.layout().spec());
    assertThat(supervisor.join(Duration.ofSeconds(10))).isTrue();
  }
}
