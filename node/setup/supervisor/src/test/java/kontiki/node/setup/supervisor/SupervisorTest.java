package kontiki.node.setup.supervisor;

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
import kontiki.base.time.Poller;
import kontiki.node.setup.host.processes.ClusterProcessFinder;
import kontiki.node.setup.host.processes.ProcessIdentity;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.ProcessMode;
import kontiki.pki.ca.PkiDirectory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the supervisor with small system processes. */
class SupervisorTest {

  @TempDir private Path directory;
  private ClusterSpec spec;
  private Thread supervisor;
  private Supervisor running;

  @BeforeEach
  void createCluster() throws IOException {
    spec =
        new ClusterSpec(
            UUID.randomUUID().toString(),
            "m",
            directory,
            1,
            1,
            ProcessMode.SHARED,
            Optional.empty());
    Files.createDirectories(spec.layout().run());
    spec.write(spec.layout().spec());
  }

  @AfterEach
  void tearDown() throws InterruptedException {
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
    return new ClusterProcessFinder(spec.id()).all();
  }

  private ProcessSpec process(String name, String script) {
    return process(name, List.of(name), script);
  }

  private ProcessSpec process(String name, List<String> components, String script) {
    return new ProcessSpec(
        name,
        Optional.empty(),
        List.of("sh", "-c", script),
        ComponentLauncher.identityVariables(spec, name),
        spec.layout().log(name),
        components.stream()
            .map(one -> new SupervisedComponent(one, new HealthProbe.ProcessAlive()))
            .toList());
  }

  private void supervise(ProcessSpec... processes) {
    PkiDirectory pki = PkiDirectory.open(directory);
    supervise(new LocalCertificateRenewer(spec.layout(), pki, InstantSource.system()), processes);
  }

  private void supervise(CertificateRenewer renewal, ProcessSpec... processes) {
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
      return SupervisorStateFile.read(spec.layout().state()).stream()
          .filter(one -> one.name().equals(name))
          .findFirst()
          .orElse(
              new ComponentReport(
                  name, name, ComponentPhase.WAITING, Optional.empty(), Instant.EPOCH, 0, "", ""));
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  private boolean runs(String name) {
    return report(name).phase() == ComponentPhase.RUNNING;
  }

  private static void await(BooleanSupplier condition) {
    assertThat(Poller.until(Duration.ofSeconds(20), condition::getAsBoolean)).isTrue();
  }

  @Test
  void settingsChangedWhileDownRestartOnlyAffectedProcess() throws InterruptedException {
    ProcessSpec other = withSettings("scheduler", "same");
    supervise(withSettings("apiserver", "old"), other);
    await(() -> runs("apiserver") && runs("scheduler"));
    ProcessIdentity unchanged = report("scheduler").process().orElseThrow();
    stopSupervisor();

    ProcessSpec changed = withSettings("apiserver", "new");
    supervise(changed, other);
    await(() -> report("apiserver").process().filter(changed::matchesSettingsOf).isPresent());
    assertThat(unchanged.isAlive()).isTrue();
  }

  private ProcessSpec withSettings(String name, String settings) {
    ProcessSpec process = process(name, "exec sleep 1000");
    var _ = ComponentLauncher.withSettingsHash(process.environment(), settings);
    return process;
  }

  @Test
  void restartsKilledComponent() {
    supervise(process("kn1/kubelet", "exec sleep 1000"));
    await(() -> runs("kn1/kubelet"));
    ProcessIdentity first = report("kn1/kubelet").process().orElseThrow();
    first.kill();
    await(() -> {
      ComponentReport now = report("kn1/kubelet");
      return now.phase() == ComponentPhase.RUNNING && now.restarts() == 1;
    });
    assertThat(report("kn1/kubelet").process()).get().isNotEqualTo(first);
    assertThat(first.isAlive()).isFalse();
  }

  /** Generating an RSA key can take a minute on an overloaded host. */
  @Test
  @Tag("long")
  void slowRenewalDoesNotBlockSupervision() throws InterruptedException {
    CountDownLatch begun = new CountDownLatch(1);
    CountDownLatch made = new CountDownLatch(1);
    supervise(
        new CertificateRenewer() {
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
          public void requestCheck() {}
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
  void newSupervisorAdoptsRunningComponents() throws InterruptedException {
    ProcessSpec plan = member();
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

  /** Creates a database if there is none, as a datastore member does. */
  private ProcessSpec member() {
    Path database = spec.layout().store("m1").resolve("member/db");
    return process(
        "store-m1", "mkdir -p %1$s; touch %1$s/CURRENT; exec sleep 1000".formatted(database));
  }

  @Test
  void aMemberWhoseDirectoryIsGoneStaysDownUntilItIsBack() throws IOException {
    Path store = spec.layout().store("m1");
    supervise(member());
    await(() -> runs("store-m1") && Files.exists(store.resolve("member/db/CURRENT")));
    Path moved = Files.move(store, directory.resolve("moved"));
    report("store-m1").process().orElseThrow().kill();

    await(() -> report("store-m1").problem().contains("would start empty"));
    assertThat(report("store-m1").problem()).contains(store.toString(), "backup restore");
    assertThat(store).doesNotExist();

    Files.move(moved, store);
    await(() -> runs("store-m1"));
  }

  @Test
  void reportsFailureWithReasonAndLog() {
    supervise(
        process(
            "x", "echo 'error: no such thing'; echo 'Picked up OPTIONS: /ERROR/a.jar'; exit 3"));
    await(() -> report("x").restarts() >= 1);
    assertThat(report("x").problem()).isEqualTo("it exited with code 3 (error: no such thing)");
    assertThat(ComponentLogFile.lastError(spec.layout().log("x"))).contains("error: no such thing");
  }

  @Test
  @Tag("long")
  void componentsOfOneProcessRestartTogether() {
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
    assertThat(report("scheduler").lastExitReason()).isEqualTo("killed by signal 9");
    assertThat(report("kn1/kubelet").restarts()).isZero();
  }

  /** This happens to the API server when its local etcd member becomes a voter. */
  @Test
  @Tag("long")
  void flagChangeRestartsOnlyThatProcess() {
    ProcessSpec store = process("store-m1", "exec sleep 1000");
    supervise(store, process("apiserver", "exec sleep 1001"));
    await(() -> runs("apiserver") && runs("store-m1"));
    ProcessIdentity before = report("apiserver").process().orElseThrow();
    ProcessIdentity untouched = report("store-m1").process().orElseThrow();
    running.updateProcesses(List.of(store, process("apiserver", "exec sleep 1002")));
    await(() -> runs("apiserver") && report("apiserver").restarts() == 1);
    assertThat(report("apiserver").process()).get().isNotEqualTo(before);
    assertThat(report("apiserver").lastExitReason()).isEqualTo("its settings have changed");
    assertThat(report("store-m1").process()).contains(untouched);
  }

  @Test
  void exitsWhenClusterIsDeleted() throws IOException, InterruptedException {
    supervise(process("x", "exec sleep 1000"));
    await(() -> runs("x"));
    Files.delete(spec.layout().spec());
    assertThat(supervisor.join(Duration.ofSeconds(10))).isTrue();
  }
}
