package kontiki.e2e;

import static kontiki.e2e.support.SampleServer.RESPONSE;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.LocalCommands;
import kontiki.e2e.fixture.NamespaceHost;
import kontiki.e2e.fixture.Network;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.Result;
import kontiki.e2e.fixture.TestNamespace;
import kontiki.e2e.fixture.Testbed;
import kontiki.e2e.support.HostSettings;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * The default cluster and a named one run side by side, on a host whose firewall drops forwarded
 * packets. Each has a pod with the name of its context.
 */
@Tag("long")
class NamedClustersTest {
  private static final String DEFAULT = "kontiki";
  private static final String EAST = "kontiki-east";
  private static final String EAST_DATA = "/var/lib/kontiki-clusters/east";
  private static final String BACKUP = "--passphrase-file /var/lib/passphrase /var/lib/east.backup";
  private static final String KUBECONFIG =
      "# mine\napiVersion: v1\nkind: Config\nclusters: []\nusers: []\ncontexts: []\n";

  @RegisterExtension final Testbed testbed = new Testbed(NamespaceHost::new);
  private Host host;

  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void twoClustersShareAHostWithoutAffectingEachOther() {
    host = testbed.addHost("laptop");
    String kubeconfig = host.shell("mkdir ~/.kube; echo ~/.kube/config").output();
    host.write(kubeconfig, KUBECONFIG);
    host.shell(
            """
            mount --make-rshared /
            rm -f /etc/resolv.conf
            echo 'nameserver 127.0.0.1' >/etc/resolv.conf
            ip route add 10.245.7.0/24 dev eth0
            sysctl -qw net.ipv4.ip_forward=0 net.ipv6.conf.all.forwarding=0
            iptables -P FORWARD DROP
            """)
        .succeeds();
    var settings = HostSettings.of(host);

    startClusters();
    selectEastByName();
    rejectWrongNames();
    viewBothClusters();
    allowOutboundAccess();
    stopEachCluster();
    restoreEast();

    testbed.step("the host is as before");
    settings.awaitRestored();
    assertThat(host.read(kubeconfig)).isEqualTo(KUBECONFIG);
    assertThat(List.of("/var/lib/kontiki-clusters", "/run/kontiki")).noneMatch(host::exists);
  }

  private void startClusters() {
    testbed.step("the named cluster skips the CIDR that a route uses");
    host.kontiki("up --isolated --name ../east").fails("lowercase letters");
    host.kontiki("up --yes --isolated").succeeds();
    host.kontiki("up --name east --isolated --nodes 2 --ip-family dual")
        .succeeds("pods 10.246.0.0/16,fd00:10:246::/56, services 10.98.0.0/16");
    host.kontiki("up --name east --ip-family dual").succeeds("nothing was changed");
    for (String context : List.of(DEFAULT, EAST)) {
      ctl(context, "run " + context + " --image " + TestNamespace.IMAGE).succeeds();
      ctl(context, "expose pod " + context + " --name web --port 80 --target-port 8080").succeeds();
      awaitOwnService(context);
    }
  }

  private void selectEastByName() {
    testbed.step("each command selects the named cluster");
    host.kontiki("status").succeeds("also on this host: east\\.");
    host.kontiki("status --name east").succeeds("east-kn2/kubelet +running");
    Poll.within(60, () -> host.kontiki("status --network --name east").succeeds());
    host.kontiki("doctor --name east").succeeds();
    host.kontiki("image ls --cluster east").succeeds("east-kn1");
    host.kontiki("kv endpoint health --cluster-name east").succeeds("127.0.0.1:2579 is healthy");
    host.kontiki("pki verify --cluster-name east").succeeds("kontiki-clusters/east/pki: all");
    host.kontiki("ctl get nodes --cluster-name east").succeeds("east-kn1");
    host.kontiki("registry set --name east --insecure-registry 10.200.2.1:5000").succeeds();
    host.kontiki("registry").succeeds("No registry settings");
    host.kontiki("secrets rotate --name east").succeeds();
    host.kontiki("upgrade plan --name east").succeeds("nothing was changed");
    host.kontiki("kv --data-dir " + EAST_DATA + " get --prefix --keys-only", "")
        .succeeds("pods.*" + EAST);
    host.write("/var/lib/passphrase", "a passphrase for this test\n");
    host.kontiki("backup create --name east " + BACKUP).succeeds();
  }

  private void rejectWrongNames() {
    host.kontiki("status --name west").fails("no cluster named west");
    host.kontiki("down --yes --name west").fails("no cluster named west");
    host.kontiki("down --yes --name", "").fails("lowercase letters|must not be empty");
    host.kontiki("down --yes --name west --data-dir", Host.DATA_DIR)
        .fails("belongs to the default cluster");
  }

  private void viewBothClusters() {
    testbed.step("--contexts shows both clusters, and names a frozen one");
    host.kontiki("ctl get pods -o wide --contexts *")
        .succeeds("^kontiki-east +kontiki-east +1/1 .* 10\\.246\\.");
    host.kontiki("ctl problems -n default --contexts *").succeeds("^kontiki-east: No problems");
    String pid = host.kontiki("status --name east").extract("^apiserver +running +(\\d+)");
    host.run("kill", "-STOP", pid).succeeds();
    Result view =
        host.shell(host.launcher() + " ctl get pods --contexts kontiki-east,kontiki 2>&1");
    host.run("kill", "-CONT", pid).succeeds();
    view.fails("(?s)kontiki +1/1 .*error: cluster kontiki-east");
  }

  private void allowOutboundAccess() {
    testbed.step("a cluster with outbound access does not reach an isolated one");
    host.kontiki("up --name east --isolated=false").succeeds();
    Poll.within(30, () -> ping(EAST, Network.CLIENT_ADDRESS).succeeds());
    String isolatedPod = ctl(DEFAULT, "get pod kontiki -o jsonpath={.status.podIP}").output();
    ping(EAST, isolatedPod).fails("100% packet loss");
    host.kontiki("up --isolated=false").succeeds();
  }

  private void stopEachCluster() {
    testbed.step("stopping the named cluster leaves the default one untouched");
    assertUntouchedBy("down --name east --keep-data --grace-period 0", DEFAULT, "status");
    host.run("sysctl", "net.ipv6.conf.all.forwarding").succeeds("= 0"); // only east needed it

    testbed.step("stopping the default cluster leaves the named one untouched");
    host.kontiki("up --name east").succeeds();
    awaitOwnService(EAST);
    assertUntouchedBy("down --keep-data --grace-period 0", EAST, "status --name east");
    host.kontiki("down --yes").succeeds();
    host.kontiki("down --yes").succeeds("also on this host: east");
    host.kontiki("init --yes").fails("cannot share its host");
    fetchOwnService(EAST);
  }

  private void restoreEast() {
    testbed.step("a backup keeps the name of its cluster");
    host.kontiki("down --yes --name east --grace-period 0").succeeds();
    host.kontiki("backup restore " + BACKUP).fails("backup restore .* --cluster-name east");
    host.kontiki("backup restore --name east " + BACKUP).succeeds();
    awaitOwnService(EAST);
    host.kontiki("down --yes --grace-period 0 --data-dir", EAST_DATA).succeeds();
  }

  private void assertUntouchedBy(String command, String context, String status) {
    List<String> before = processesAndContainer(context, status);
    host.kontiki(command).succeeds();
    assertThat(processesAndContainer(context, status)).isEqualTo(before);
    fetchOwnService(context);
    ping(context, Network.CLIENT_ADDRESS).succeeds();
    host.run("cat", Host.DATA_DIR + "/log/supervisor.log", EAST_DATA + "/log/supervisor.log")
        .lacks("restored NAT rules");
  }

  private List<String> processesAndContainer(String context, String status) {
    List<String> processes =
        Pattern.compile("\\S+ +running +\\d+")
            .matcher(host.kontiki(status).output())
            .results()
            .map(match -> match.group())
            .toList();
    assertThat(processes).isNotEmpty();
    String container =
        ctl(context, "get pods -o jsonpath={.items[0].status.containerStatuses[0].containerID}")
            .extract("(\\S+)");
    return LocalCommands.concat(processes, container);
  }

  private void awaitOwnService(String context) {
    Poll.within(120, () -> fetchOwnService(context));
  }

  private void fetchOwnService(String context) {
    ctl(context, "exec " + context + " -- timeout 5 wget -qO- http://web.default.svc.cluster.local")
        .succeeds(RESPONSE + context + "$");
  }

  private Result ping(String context, String address) {
    return ctl(context, "exec " + context + " -- ping -c 1 -W 2 " + address);
  }

  private Result ctl(String context, String line) {
    return host.kontiki("ctl --context " + context + " " + line);
  }
}
