package kontiki.node.host.upgrade;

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
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.cluster.Processes;
import kontiki.node.host.cluster.Release;
import kontiki.node.host.machine.ClusterProcesses;
import kontiki.node.host.machine.ProcessIdentity;
import kontiki.node.host.supervise.CertificateRenewal;
import kontiki.node.host.supervise.Component;
import kontiki.node.host.supervise.Probe;
import kontiki.node.host.supervise.ProcessSpec;
import kontiki.node.host.supervise.Supervisor;
import kontiki.node.host.teardown.Patience;
import kontiki.pki.ca.PkiDirectory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests upgrades with small system processes under a supervisor. */
class UpgradeTest {
  private static final Duration SOON = Duration.ofSeconds(20);

  @TempDir private Path folder;
  private ClusterSpec spec;
  private Thread supervisor;
  private final List<String> told = new ArrayList<>();

  @BeforeEach
  void makeCluster() throws IOException {
    spec =
        new ClusterSpec(
            UUID.randomUUID().toString(), "m", folder, 0, 1, Processes.SHARED, Optional.empty());
    Files.createDirectories(spec.layout().run());
    spec.write(spec.layout().spec());
  }

  @AfterEach
  void end() throws InterruptedException {
    supervisor.interrupt();
    supervisor.join();
    all().forEach(ProcessIdentity::kill);
    assertThat(Patience.until(SOON, () -> all().isEmpty())).isTrue();
  }

  private List<ProcessIdentity> all() {
    return new ClusterProcesses(spec.id()).all();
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
        List.of(new Component(name, new Probe.Alive())));
  }

  private UpgradePlan supervised(ProcessSpec... processes) {
    List<ProcessSpec> planned = List.of(processes);
    InstantSource clock = InstantSource.system();
    CertificateRenewal renewal =
        new CertificateRenewal(spec.layout(), PkiDirectory.open(folder), clock);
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
            Patience.until(
                SOON, () -> UpgradePlan.of(spec, planned).parts().size() == planned.size()))
        .isTrue();
    return UpgradePlan.of(spec, planned);
  }

  private Upgrade upgrade() {
    return new Upgrade(spec, PkiDirectory.open(folder), told::add);
  }

  @Test
  void onlyWhatIsOfAnotherReleaseRestarts() throws Exception {
    ProcessSpec old = process("kn1/node", "0.0.1 (commit old)", "exec sleep 1000");
    ProcessSpec present = process("kn2/node", Release.own().toString(), "exec sleep 1000");
    UpgradePlan plan = supervised(old, present);
    assertThat(plan.due()).extracting(UpgradePlan.Part::name).containsExactly("kn1/node");
    upgrade().run(plan);
    assertThat(told).singleElement().asString().startsWith("kn1/node healthy with ");
    UpgradePlan after = UpgradePlan.of(spec, List.of(old, present));
    assertThat(after.parts().getFirst().process()).isNotEqualTo(plan.parts().getFirst().process());
    assertThat(after.parts().getLast()).isEqualTo(plan.parts().getLast());
  }

  @Test
  void whatDoesNotComeUpIsNamedWithItsLastWordsAndTheNextStep() {
    String once = "[ ! -e " + folder + "/ran ] || { echo 'error: no such flag'; exit 3; }; ";
    String script = once + "touch " + folder + "/ran; exec sleep 1000";
    ProcessSpec first = process("kn1/node", "old", script);
    ProcessSpec second = process("kn2/node", "old", "exec sleep 1000");
    UpgradePlan plan = supervised(first, second);
    assertThat(Patience.until(SOON, () -> Files.exists(folder.resolve("ran")))).isTrue();
    assertThatThrownBy(() -> upgrade().run(plan))
        .isInstanceOf(IOException.class)
        .hasMessageStartingWith("kn1/node did not become healthy with ")
        .hasMessageContaining("last error: error: no such flag")
        .hasMessageEndingWith("install the previous release and run it with that");
    assertThat(plan.parts().getLast().process().isAlive()).as("the next one runs on").isTrue();
  }

  @Test
  void aPhaseRestartsItsOwnPartsAlone() throws Exception {
    UpgradePlan plan =
        supervised(
            process("control-plane", "old", "exec sleep 1000"),
            process("kn1/node", "old", "exec sleep 1000"));
    assertThat(plan.limitedTo(true, false).due()).containsExactly(plan.parts().getFirst());
    upgrade().run(plan.limitedTo(false, true));
    assertThat(plan.parts())
        .extracting(part -> part.process().isAlive())
        .containsExactly(true, false);
  }
}
