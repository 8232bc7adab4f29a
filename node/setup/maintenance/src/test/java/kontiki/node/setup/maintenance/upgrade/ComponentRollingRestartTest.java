package kontiki.node.setup.maintenance.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import kontiki.base.Release;
import kontiki.base.cli.Step;
import kontiki.base.time.Poller;
import kontiki.node.setup.host.processes.ClusterProcessFinder;
import kontiki.node.setup.host.processes.ProcessIdentity;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.ComponentArguments;
import kontiki.node.setup.spec.ProcessMode;
import kontiki.node.setup.supervisor.HealthProbe;
import kontiki.node.setup.supervisor.JvmRole;
import kontiki.node.setup.supervisor.LocalCertificateRenewer;
import kontiki.node.setup.supervisor.ProcessSpec;
import kontiki.node.setup.supervisor.SupervisedComponent;
import kontiki.node.setup.supervisor.Supervisor;
import kontiki.pki.ca.PkiDirectory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests upgrades with small system processes under a supervisor. */
class ComponentRollingRestartTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  @TempDir private Path directory;
  private ClusterSpec spec;
  private Thread supervisor;
  private final List<String> progress = new ArrayList<>();

  @BeforeEach
  void createCluster() throws IOException {
    spec =
        new ClusterSpec(
            UUID.randomUUID().toString(),
            "m",
            directory,
            0,
            1,
            ProcessMode.SHARED,
            Optional.empty());
    Files.createDirectories(spec.layout().run());
    spec.write(spec.layout().spec());
  }

  @AfterEach
  void tearDown() throws InterruptedException {
    supervisor.interrupt();
    supervisor.join();
    all().forEach(ProcessIdentity::kill);
    assertThat(Poller.until(TIMEOUT, () -> all().isEmpty())).isTrue();
  }

  private List<ProcessIdentity> all() {
    return new ClusterProcessFinder(spec.id()).all();
  }

  private ProcessSpec process(String name, String release, String script) {
    TreeMap<String, String> environment = new TreeMap<>();
    environment.put(ClusterSpec.CLUSTER_VARIABLE, spec.id());
    environment.put(ClusterSpec.COMPONENT_VARIABLE, name);
    environment.put(Release.VARIABLE, release);
    return new ProcessSpec(
        name,
        Optional.empty(),
        List.of("sh", "-c", script),
        environment,
        spec.layout().log(name),
        List.of(new SupervisedComponent(name, new HealthProbe.ProcessAlive())));
  }

  private UpgradePlan supervised(ProcessSpec... processes) {
    List<ProcessSpec> planned = List.of(processes);
    InstantSource clock = InstantSource.system();
    LocalCertificateRenewer renewal =
        new LocalCertificateRenewer(spec.layout(), PkiDirectory.open(directory), clock);
    Supervisor one = new Supervisor(spec, planned, renewal, clock);
    supervisor =
        Thread.ofPlatform()
            .start(() -> {
              try {
                one.run();
              } catch (InterruptedException | IOException ended) {
                Thread.currentThread().interrupt();
              }
            });
    assertThat(
            Poller.until(
                TIMEOUT,
                () -> UpgradePlan.of(spec, planned).runningProcesses().size() == planned.size()))
        .isTrue();
    return UpgradePlan.of(spec, planned);
  }

  private ComponentRollingRestart upgrade() {
    return new ComponentRollingRestart(spec, PkiDirectory.open(directory), progress::add);
  }

  @Test
  void restartsOnlyOutdatedProcesses() throws Exception {
    ProcessSpec old = process("kn1/node", "0.0.1 (commit old)", "exec sleep 1000");
    ProcessSpec present = process("kn2/node", Release.current().toString(), "exec sleep 1000");
    UpgradePlan plan = supervised(old, present);
    assertThat(plan.outdated())
        .extracting(UpgradePlan.RunningProcess::name)
        .containsExactly("kn1/node");
    Step.runAll(upgrade().steps(plan));
    assertThat(progress).singleElement().asString().startsWith("kn1/node healthy with ");
    UpgradePlan after = UpgradePlan.of(spec, List.of(old, present));
    assertThat(after.runningProcesses().getFirst().process())
        .isNotEqualTo(plan.runningProcesses().getFirst().process());
    assertThat(after.runningProcesses().getLast()).isEqualTo(plan.runningProcesses().getLast());
  }

  @Test
  void reportsFailedComponentWithLogLineAndHint() {
    String once = "[ ! -e " + directory + "/ran ] || { echo 'error: no such flag'; exit 3; }; ";
    String script = once + "touch " + directory + "/ran; exec sleep 1000";
    ProcessSpec first = process("kn1/node", "old", script);
    ProcessSpec second = process("kn2/node", "old", "exec sleep 1000");
    UpgradePlan plan = supervised(first, second);
    assertThat(Poller.until(TIMEOUT, () -> Files.exists(directory.resolve("ran")))).isTrue();
    assertThatThrownBy(() -> Step.runAll(upgrade().steps(plan)))
        .isInstanceOf(IOException.class)
        .hasMessageStartingWith("kn1/node did not become healthy with ")
        .hasMessageContaining("last error: error: no such flag")
        .hasMessageEndingWith("install the previous release and run it with that");
    assertThat(plan.runningProcesses().getLast().process().isAlive())
        .as("the next process keeps running")
        .isTrue();
  }

  @Test
  void givesANewSupervisorLongerThanTheStopTimeout() throws Exception {
    // This JVM never finishes starting. The test's own supervisor takes its place later.
    String pause =
        "supervisor=-XX:+UnlockDiagnosticVMOptions -XX:+PauseAtStartup -XX:PauseAtStartupFile="
            + directory.resolve("paused");
    spec = spec.withArguments(ComponentArguments.NONE.with(JvmRole.ARGUMENTS_KEY, List.of(pause)));
    Files.createDirectories(spec.layout().logs());
    ProcessIdentity old =
        ProcessIdentity.of(new ProcessBuilder("sleep", "1000").start().pid()).orElseThrow();
    var plan =
        new UpgradePlan(
            Release.current(),
            List.of(new UpgradePlan.RunningProcess("supervisor", List.of(), old, "old")));
    Duration stopTimeout = Duration.ofMillis(100);
    var restart =
        new ComponentRollingRestart(spec, PkiDirectory.open(directory), progress::add, stopTimeout);
    FutureTask<Boolean> upgrade =
        new FutureTask<>(() -> {
          Step.runAll(restart.steps(plan));
          return true;
        });
    Thread.ofPlatform().start(upgrade);
    assertThat(Poller.until(TIMEOUT, () -> !old.isAlive())).isTrue();

    boolean hasGivenUp = Poller.until(stopTimeout.multipliedBy(10), upgrade::isDone);
    var _ = supervised(process("kn1/node", "old", "exec sleep 1000"));

    assertThat(hasGivenUp).isFalse();
    assertThat(upgrade.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
    assertThat(progress).singleElement().asString().startsWith("the supervisor runs ");
  }

  @Test
  void phaseRestartsOnlyItsOwnProcesses() throws Exception {
    UpgradePlan plan =
        supervised(
            process("control-plane", "old", "exec sleep 1000"),
            process("kn1/node", "old", "exec sleep 1000"));
    assertThat(plan.limitedTo(true, false).outdated())
        .containsExactly(plan.runningProcesses().getFirst());
    Step.runAll(upgrade().steps(plan.limitedTo(false, true)));
    assertThat(plan.runningProcesses())
        .extracting(part -> part.process().isAlive())
        .containsExactly(true, false);
  }
}
