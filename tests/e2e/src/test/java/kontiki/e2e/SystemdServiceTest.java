package kontiki.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.LocalCommands;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.Result;
import kontiki.e2e.fixture.SystemdHost;
import kontiki.e2e.fixture.TestNamespace;
import kontiki.e2e.fixture.Testbed;
import kontiki.e2e.network.PodPair;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The Debian package runs as a systemd service, on a host with ufw and one with firewalld. */
@Tag("long")
class SystemdServiceTest {
  @RegisterExtension final Testbed testbed = new Testbed(SystemdHost::new);

  private SystemdHost alpha;
  private SystemdHost beta;
  private TestNamespace namespace;

  @Test
  @Timeout(value = 45, unit = TimeUnit.MINUTES)
  void podsSurviveRestartsOfTheServiceAndStopGracefullyWithIt() {
    alpha = (SystemdHost) testbed.addHost("alpha");
    beta = (SystemdHost) testbed.addHost("beta");
    startBehindFirewalls();
    restartComponents();
    stopService();
    reboot();

    testbed.step("a purge stops the cluster, and keeps its data");
    alpha.run("dpkg", "--purge", "kontiki").succeeds();
    assertThat(events(alpha)).endsWith("term end");
    alpha.run("pgrep", "-cx", "java").fails("^0$");
    alpha.run("test", "-s", Host.DATA_DIR + "/cluster.json").succeeds();
    alpha.run("iptables", "-S").lacks("KONTIKI");

    testbed.step("a worker starts without an API server, and a reset disables its service");
    beta.kontiki("down --keep-data").succeeds();
    beta.kontiki("up").succeeds("warning: no API server has responded");
    beta.kontiki("reset --yes").succeeds();
    beta.run("systemctl", "is-active", "kontiki").fails("^inactive");
    beta.run("systemctl", "is-enabled", "kontiki").fails("^disabled");
  }

  private void startBehindFirewalls() {
    testbed.step("init and join print the commands that open each firewall");
    alpha.installPackage();
    beta.installPackage();
    alpha.shell("systemctl disable --now firewalld; ufw --force enable").succeeds();
    Poll.within(60, () -> beta.run("firewall-cmd", "--state").succeeds());
    var cluster = new Cluster(alpha, beta);
    runAdvice(alpha, alpha.kontiki("init").succeeds("ufw allow 6443/tcp"));
    Result join = beta.kontiki("join " + cluster.workerJoinCommand().arguments());
    runAdvice(beta, join.succeeds("zone=trusted --add-source=10.244.0.0/16"));
    assertRunsInService(alpha);
    assertRunsInService(beta);

    testbed.step("pods reach Services, DNS and the API server through both firewalls");
    namespace = cluster.namespace("default");
    PodPair.start(namespace);
    List<String> pods = List.of("on-alpha", "on-beta");
    pods.forEach(pod -> namespace.kubectl("expose pod --port 8080", pod).succeeds());
    for (String client : pods) {
      for (String server : pods) {
        String url = "http://" + server + ".default.svc.cluster.local:8080/";
        Poll.within(60, () -> namespace.fetch(client, url).succeeds("hit " + server));
      }
      namespace.exec(client, "nc -w 3 kubernetes.default.svc.cluster.local 443").succeeds();
    }
    namespace.kubectl("delete pod on-alpha on-beta").succeeds();
    namespace.applyResource("systemd/recorders.yaml");
    namespace.awaitReadyPods(2, "app=recorder");
  }

  private void restartComponents() {
    testbed.step("systemctl restart restarts every component, and no container");
    String containers = containers();
    beta.kontiki("up --jvm-options node=-Xmx500m --jvm-options supervisor=-Xmx100m").succeeds();
    for (Host host : List.of(alpha, beta)) {
      Map<String, String> before = Cluster.componentPids(host);
      host.run("systemctl", "restart", "kontiki").succeeds();
      assertRunsInService(host);
      assertThat(Cluster.componentPids(host).values()).doesNotContainAnyElementsOf(before.values());
    }

    testbed.step("systemd restarts a killed supervisor, and nothing else");
    Map<String, String> others = Cluster.componentPids(beta);
    assertThat(others.remove("supervisor")).isNotNull();
    beta.shell("systemctl kill --kill-whom=main --signal=KILL kontiki").succeeds();
    Poll.within(60, () -> beta.run("systemctl", "show", "kontiki").succeeds("NRestarts=1"));
    Poll.within(60, () -> assertRunsInService(beta));
    assertThat(Cluster.componentPids(beta)).containsAllEntriesOf(others);
    assertThat(containers()).isEqualTo(containers);
  }

  private void stopService() {
    testbed.step("systemctl stop and down give the pod SIGTERM and its grace period");
    beta.run("systemctl", "stop", "kontiki").succeeds();
    assertThat(events(beta)).isEqualTo("start term end");
    beta.run("pgrep", "-cf", Host.DATA_DIR + "/nodes/beta/containerd").fails("^0$");
    beta.run("systemctl", "start", "kontiki").succeeds();
    Poll.within(60, () -> assertThat(events(beta)).isEqualTo("start term end start"));

    beta.kontiki("down --keep-data").succeeds();
    beta.run("systemctl", "is-active", "kontiki").fails("^inactive");
    beta.kontiki("up").succeeds();
    assertRunsInService(beta);
    Poll.within(60, () -> assertThat(events(beta)).endsWith("end start term end start"));
  }

  private void reboot() {
    testbed.step("a shutdown gives the pod SIGTERM and its grace period");
    alpha.shutDown();
    beta.shutDown();
    assertThat(events(beta)).isEqualTo("start term end start term end start term end");

    testbed.step("the worker waits five minutes for the API server, and no component restarts");
    beta.powerOn();
    String listProcesses = "pgrep -ax 'java|containerd' | grep -v 'Main up '";
    Poll.within(
        120, () -> beta.shell(listProcesses).succeeds("Xmx500m .*kubelet", "Xmx100m .*supervise"));
    String processes = beta.shell(listProcesses).output();
    await()
        .pollInterval(Duration.ofSeconds(5))
        .during(Duration.ofMinutes(5))
        .atMost(Duration.ofMinutes(6))
        .untilAsserted(() -> assertThat(beta.shell(listProcesses).output()).isEqualTo(processes));
    beta.run("systemctl", "is-active", "kontiki").succeeds();

    testbed.step("its pod then runs again, and the restart count continues");
    alpha.powerOn();
    String onBeta = "get pods --no-headers --field-selector spec.nodeName=beta";
    Poll.within(180, () -> namespace.kubectl(onBeta).succeeds("1/1 +Running +3 "));
    Poll.within(180, () -> assertThat(events(alpha)).isEqualTo("start term end start"));
  }

  private static void runAdvice(Host host, Result advice) {
    (advice.stdout() + advice.stderr())
        .lines()
        .filter(line -> line.matches(" {4}(ufw|firewall-cmd) .*"))
        .forEach(command -> host.shell(command).succeeds());
  }

  private static void assertRunsInService(Host host) {
    host.run("systemctl", "is-active", "kontiki").succeeds();
    for (String pid : Cluster.componentPids(host).values()) {
      assertThat(host.read("/proc/" + pid + "/cgroup")).contains("kontiki.service");
    }
  }

  /** Returns the PIDs, IDs and restart counts of the recorders' containers. */
  private String containers() {
    String status =
        "jsonpath={.items[*].status.containerStatuses[0]['containerID', 'restartCount']}";
    return String.join(
        " ",
        alpha.run("pgrep", "-x", "sleep").output(),
        beta.run("pgrep", "-x", "sleep").output(),
        Poll.value(60, () -> namespace.kubectl("get pods -o", status).succeeds("://").output()));
  }

  /** Returns what the recorder on this host has written. */
  private static String events(SystemdHost host) {
    return LocalCommands.run("xargs", "-a", host.localPath("/srv/record").toString()).output();
  }
}
