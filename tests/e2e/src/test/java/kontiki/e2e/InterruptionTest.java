package kontiki.e2e;

import static kontiki.e2e.fixture.Poll.within;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.GuestHost;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.Interrupter;
import kontiki.e2e.fixture.Interrupter.Method;
import kontiki.e2e.fixture.LocalCommands;
import kontiki.e2e.fixture.NamespaceHost;
import kontiki.e2e.fixture.Packages;
import kontiki.e2e.fixture.Testbed;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Each command that changes the host runs undisturbed once. In later rounds it is interrupted at
 * random calls, and then run again or undone. The host must end up the same either way.
 */
@Tag("long")
@Timeout(value = 4, unit = TimeUnit.HOURS)
class InterruptionTest {
  private static final boolean IN_GUESTS = "1".equals(System.getenv("GUEST"));
  private static final int INTERRUPTIONS =
      Integer.parseInt(System.getenv().getOrDefault("INTERRUPTIONS", "8"));
  private static final long SEED =
      Long.parseLong(System.getenv().getOrDefault("SEED", "" + new Random().nextInt(1 << 30)));
  private static final String TOKEN = "abcdef.0123456789abcdef";
  private static final String DOWN = "down --yes --grace-period 0";
  private static final String RESET = "reset --yes";
  private static final String KUBECONFIG = " --kubeconfig " + Host.DATA_DIR + "/admin.kubeconfig";

  /** With this directory on its class path, a JVM takes itself for another release. */
  private static final String OTHER_RELEASE = "/var/lib/other-release";

  @RegisterExtension
  final Testbed testbed = new Testbed(IN_GUESTS ? GuestHost::new : NamespaceHost::new);

  /** What an undisturbed run did. */
  private record Reference(List<String> calls, List<String> contents) {}

  private final Random random = new Random(SEED);
  private final Map<String, Reference> references = new HashMap<>();
  private final Map<Host, List<String>> original = new HashMap<>();
  private final Map<Host, List<String>> programs = new HashMap<>();
  private Interrupter interrupter;
  private int interruptions;

  @BeforeEach
  void compile() {
    interrupter = new Interrupter(testbed);
    testbed.step("SEED=" + SEED);
  }

  @Test
  void oneHost() {
    Host host = addHost("alpha");
    String up =
        "KONTIKI_JVM_OPTIONS=%1$s up --yes --isolated --jvm-options=supervisor=%1$s"
            .formatted("-Xbootclasspath/a:" + OTHER_RELEASE);
    while (interruptions < INTERRUPTIONS) {
      host.shell(
              "mkdir -p %1$s; echo version=0.0.1 >%1$s/version.properties; sync"
                  .formatted(OTHER_RELEASE + "/kontiki/node/host"))
          .succeeds();
      setUp(host, "up", up, DOWN);
      host.kontiki("ctl create secret generic kept --from-literal=key=value").succeeds();
      host.shell("rm -r " + OTHER_RELEASE + "; sync").succeeds();
      change(host, "upgrade", "upgrade apply --yes");
      host.kontiki("upgrade plan").succeeds("All components on this host already run");
      change(host, "secrets", "secrets rotate");
      host.kontiki("secrets status")
          .succeeds("\\ANew secrets are encrypted with (\\w+).\n\\1: \\d+\\Z");
      change(host, "pki", "pki rotate store-client");
      host.kontiki("pki verify").succeeds();
      host.kontiki("ctl get secret kept -o jsonpath={.data.key}").succeeds("^dmFsdWU=$");
      startPod(host, "kn1");
      remove(host, "down", DOWN);
      within(30, () -> host.shell("! pgrep -f '[/]var/lib/kontiki'").succeeds());
    }
    assertUnchanged();
  }

  @Test
  void twoHosts() {
    Host alpha = addHost("alpha");
    Host beta = addHost("beta");
    var cluster = new Cluster(alpha, beta);
    while (interruptions < INTERRUPTIONS) {
      setUp(alpha, "init", "init --yes --token " + TOKEN, RESET);
      alpha.kontiki("token list").succeeds(TOKEN);

      setUp(beta, "join", "join --yes " + cluster.workerJoinCommand().arguments(), RESET);
      startPod(alpha, "beta");
      remove(beta, "reset of a worker", RESET);
      cluster.kubectl("delete node beta").succeeds();
      // Until the pod is garbage collected, it would run on the next node of this name.
      cluster.kubectl("delete pod web --force --ignore-not-found").succeeds();

      String join = "join --yes " + cluster.controlPlaneJoinCommand().arguments();
      setUp(beta, "join --control-plane", join, RESET);
      cluster.kubectl("get node beta").succeeds("Ready +control-plane");
      remove(beta, "reset of a second control plane", RESET);
      within(60, () -> alpha.kontiki("status").succeeds("Datastore: 1 member"));
      assertThat(cluster.kubectl("get nodes -o name").output()).isEqualTo("node/alpha");

      remove(alpha, "reset", RESET);
    }
    assertUnchanged();
  }

  @Test
  void migration() {
    Host host = addHost("alpha");
    writeKubeadmSnapshot(host);
    recordContents(host);
    String migrate = "migrate --snapshot /var/lib/snapshot.db";
    while (interruptions < INTERRUPTIONS) {
      // Most rounds end early, because starting the cluster takes far longer than migrating it.
      for (int round = 0; round < 3; round++) {
        host.kontiki(RESET).succeeds();
        interruptOrUndo(host, "migrate", migrate, RESET);
        // Only a complete migration leaves the spec without its temporary files.
        if (!host.exists(Host.DATA_DIR + "/cluster.json")
            || host.exists(Host.DATA_DIR + "/migration")) {
          finish(host, "migrate", migrate);
        }
        host.kontiki(migrate).fails("there is already a cluster");
      }
      var _ = interrupt(host, "init after migrate", "init --yes");
      finish(host, "init after migrate", "init --yes");
      var _ = interrupt(host, "migrate node", "migrate node --yes");
      finish(host, "migrate node", "migrate node --yes");
      within(120, () -> host.kontiki("status --nodes").succeeds());
      host.kontiki("ctl get secret kept -o jsonpath={.data.key}" + KUBECONFIG)
          .succeeds("^dmFsdWU=$");
      startPod(host, "alpha");
      remove(host, "reset", RESET);
    }
    assertUnchanged();
  }

  private static void writeKubeadmSnapshot(Host host) {
    Stream<String> programs =
        Stream.of(
            LocalCommands.condaProgram("kubernetes-server=1.34", "kubeadm"),
            LocalCommands.condaProgram("kubernetes-server=1.34", "kube-apiserver"),
            "/usr/bin/etcd",
            "/usr/bin/etcdctl");
    List<String> command = new ArrayList<>();
    command.add(LocalCommands.resource("kubeadm-snapshot").toString());
    command.add(host.address());
    programs.map(Path::of).map(host::share).forEach(command::add);
    command.addAll(host.kubectlCommand());
    host.run(Duration.ofMinutes(15), "", command).succeeds();
  }

  private Host addHost(String name) {
    Host host = testbed.addHost(name);
    if (host instanceof GuestHost guest) {
      guest.install(Packages.debian());
    }
    // Preflight checks load this module, which adds sysctls.
    host.shell("[ -e /proc/sys/net/bridge ] || modprobe br_netfilter; sync").succeeds();
    recordContents(host);
    return host;
  }

  private void recordContents(Host host) {
    original.put(host, contents(host));
    programs.put(host, contents(host, "/usr"));
  }

  private void assertUnchanged() {
    programs.forEach((host, before) -> assertSame(contents(host, "/usr"), before, "at the end"));
    testbed.step(interruptions + " interruptions, and the hosts are as they were");
  }

  /** Runs a command that creates a cluster or a node. */
  private void setUp(Host host, String name, String command, String undo) {
    interruptOrUndo(host, name, command, undo);
    finish(host, name, command);
    within(120, () -> host.kontiki("status --nodes").succeeds());
  }

  /** One in three interruptions is undone, and followed by another. */
  private void interruptOrUndo(Host host, String name, String command, String undo) {
    while (interrupt(host, name, command) && random.nextInt(3) == 0) {
      testbed.step("undo it");
      host.kontiki(undo).succeeds();
      within(20, () -> assertSame(contents(host), original.get(host), "after the undo"));
    }
  }

  /** Runs a command that needs a running cluster. */
  private void change(Host host, String name, String command) {
    var _ = interrupt(host, name, command);
    if (!host.exists("/run/kontiki/cluster.json")) {
      host.kontiki("up --yes").succeeds();
    }
    finish(host, name, command);
    within(120, () -> host.kontiki("status --nodes").succeeds());
  }

  private void remove(Host host, String name, String command) {
    var _ = interrupt(host, name, command);
    finish(host, name, command);
    within(20, () -> assertSame(contents(host), original.get(host), "after " + name));
  }

  /** Interrupts the command, and sometimes its next run too. Returns false in the first round. */
  private boolean interrupt(Host host, String name, String command) {
    Reference reference = references.get(name);
    if (reference == null) {
      List<String> before = contents(host);
      interrupter
          .run(host, command + " --dry-run", 0, Method.KILL)
          .result()
          .succeeds("^Nothing was changed.*\n  [a-z-]+  ");
      assertSame(contents(host), before, "after --dry-run");
      return false;
    }
    boolean hasLostPower;
    boolean wasInterrupted;
    do {
      int call = choose(reference.calls());
      hasLostPower = random.nextInt(8) == 0;
      Method method = hasLostPower ? Method.KILL : Method.values()[random.nextInt(3)];
      String interrupted = interrupter.run(host, command, call, method).interruptedCall();
      wasInterrupted = !interrupted.isEmpty();
      if (wasInterrupted) {
        interruptions++;
        testbed.step(
            "%s: %s at call %d of %d %s"
                .formatted(
                    name,
                    hasLostPower ? "power cut" : method,
                    call,
                    reference.calls().size(),
                    interrupted));
      }
      if (hasLostPower) {
        host.powerOff();
        host.powerOn();
        host.shell("[ -e /proc/sys/net/bridge ] || modprobe br_netfilter").succeeds();
      }
    } while (wasInterrupted && !hasLostPower && random.nextInt(2) == 0);
    return true;
  }

  /** Gives each kind of call in each directory the same chance, however often it is made. */
  private int choose(List<String> calls) {
    Map<String, List<Integer>> groups = new TreeMap<>();
    for (int i = 0; i < calls.size(); i++) {
      String call = calls.get(i);
      String group =
          call.contains("/") ? call.replaceFirst("(/pki/|/sys/|/[^/]*$).*", "") : call + i / 10;
      groups.computeIfAbsent(group, _ -> new ArrayList<>()).add(i + 1);
    }
    List<Integer> group = List.copyOf(groups.values()).get(random.nextInt(groups.size()));
    return group.get(random.nextInt(group.size()));
  }

  private void finish(Host host, String name, String command) {
    Interrupter.Run run = interrupter.run(host, command, 0, Method.KILL);
    run.result().succeeds();
    Reference reference = references.get(name);
    if (reference == null) {
      testbed.step("%s makes %d calls".formatted(name, run.calls().size()));
      references.put(name, new Reference(run.calls(), withoutPods(contents(host))));
    } else {
      within(30, () -> assertSame(withoutPods(contents(host)), reference.contents(), name));
    }
  }

  /** Leaves out what the components add, some time after the command or with the first pod. */
  private static List<String> withoutPods(List<String> contents) {
    return contents.stream()
        .filter(line -> !line.matches(".*(/var/log/|/var/lib/cni|/etc/cni| 10[.]244[.].*proto).*"))
        .filter(line -> !line.matches("\\S+ (table|address lo) .*|file /run/containerd .*"))
        .toList();
  }

  private static void startPod(Host controlPlane, String node) {
    String pod =
        """
        {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "web"},
         "spec": {"nodeName": "%s", "containers": [{"name": "web", "image": "kontiki/kubia"}]}}
        """;
    controlPlane.write("/var/lib/pod.json", pod.formatted(node));
    within(
        60, () -> controlPlane.kontiki("ctl apply -f /var/lib/pod.json" + KUBECONFIG).succeeds());
    controlPlane
        .kontiki("ctl wait --for=condition=Ready --timeout=240s pod/web" + KUBECONFIG)
        .succeeds();
  }

  private static List<String> contents(Host host, String... directories) {
    Path script = LocalCommands.resource("host-contents");
    return host.run(LocalCommands.concat(List.of(script.toString()), directories))
        .output()
        .lines()
        .toList();
  }

  private static void assertSame(List<String> actual, List<String> expected, String when) {
    List<String> differences = new ArrayList<>();
    Set<String> expectedLines = Set.copyOf(expected);
    Set<String> actualLines = Set.copyOf(actual);
    actual.stream()
        .filter(line -> !expectedLines.contains(line))
        .forEach(line -> differences.add("+ " + line));
    expected.stream()
        .filter(line -> !actualLines.contains(line))
        .forEach(line -> differences.add("- " + line));
    assertThat(differences).as("the host's differences: %s", when).isEmpty();
  }
}
