package kontiki.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.LocalCommands;
import kontiki.e2e.fixture.NamespaceHost;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.Result;
import kontiki.e2e.fixture.TestNamespace;
import kontiki.e2e.fixture.Testbed;
import kontiki.e2e.outbound.DoctorChecks;
import kontiki.e2e.outbound.Mirror;
import kontiki.e2e.support.HostSettings;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * {@code up} gives pods outbound access on a host that is set up like a developer's laptop. The
 * only other host that it can reach has a registry mirror.
 */
@Tag("long")
class OutboundAccessTest {
  private static final String SETUP = LocalCommands.resource("outbound/laptop").toString();

  @RegisterExtension final Testbed testbed = new Testbed(NamespaceHost::new);

  private Host laptop;
  private Mirror mirror;
  private TestNamespace app;
  private TestNamespace clients;

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void podsReachOutAndNothingComesIn() throws IOException {
    laptop = testbed.addHost("laptop");
    mirror = new Mirror(testbed.addHost("mirror"));
    mirror.addApplicationImages();
    laptop.run(SETUP, "prepare", mirror.host().address()).succeeds();
    laptop.run(SETUP, "firewall").succeeds();
    var settings = HostSettings.of(laptop);
    var cluster = new Cluster(laptop);

    reportUnmanagedFirewall();
    cluster.up(laptop.launcher(), "--nodes=2", "--registry-mirror=" + Mirror.URL);
    app = cluster.namespace("app");
    clients = cluster.namespace("default");
    startApplication();
    reachMirrorFromPods();
    rejectInboundTraffic();
    forwardPortAndReloadFirewall();
    switchIsolation();
    runDoctor();

    testbed.step("down --keep-data restores every host setting");
    long pulls = mirror.manifestRequests("debian");
    laptop.kontiki("down --keep-data").succeeds();
    settings.awaitRestored();

    testbed.step("the README's quick start restarts the cluster, and pulls nginx from the mirror");
    long nginxPulls = mirror.manifestRequests("latest");
    List<String> quickStart = QuickStartTest.quickStartBlocks();
    runInCheckout(quickStart.getFirst()).succeeds("Welcome to nginx");
    assertThat(mirror.manifestRequests("latest")).isGreaterThan(nginxPulls);
    assertApplicationRestarted();
    assertThat(mirror.manifestRequests("debian")).isPositive().isEqualTo(pulls);

    runInCheckout(quickStart.getLast().strip() + " --yes").succeeds("The cluster is removed");
    settings.awaitRestored();
    laptop.run("ls", "-A", Host.DATA_DIR).lacks(".");
  }

  private void reportUnmanagedFirewall() {
    testbed.step("a firewall that Kontiki does not manage is reported, with commands that fix it");
    laptop
        .run(
            "nft",
            """
            add table inet own
            add chain inet own input { type filter hook input priority 10; policy drop; }
            add rule inet own input iifname { lo, eth0 } accept
            """)
        .succeeds();
    Result refused =
        laptop.kontiki("up --yes --nodes 2").fails("firewall blocks the nodes from the API server");
    (refused.stdout() + refused.stderr())
        .lines()
        .filter(line -> line.startsWith("    nft "))
        .forEach(command -> laptop.shell(command).succeeds());
    laptop
        .shell("nsenter --net=/run/netns/kn1 busybox nc -w 2 10.200.0.1 6443")
        .fails("Connection refused");
    laptop.run("nft", "delete table inet own").succeeds();
  }

  private void startApplication() {
    testbed.step("nginx, PostgreSQL and Redis are pulled through the mirror, and store data");
    laptop
        .kontiki("ctl apply -f", LocalCommands.resource("outbound/app.yaml").toString())
        .succeeds();
    List.of("statefulset/postgres", "statefulset/redis", "deployment/nginx")
        .forEach(app::awaitRollout);
    Poll.within(
        30, () -> postgres("create table notes as select 'in postgres' as note").succeeds());
    Poll.within(
        30, () -> app.exec("redis-0", "redis-cli -h redis set note", "in redis").succeeds("OK"));
    app.exec("deployment/nginx", "sh -c", "echo in nginx >/var/www/html/note").succeeds();
    awaitStoredData();
  }

  private void awaitStoredData() {
    Poll.within(90, () -> postgres("select note from notes").succeeds("^in postgres$"));
    Poll.within(
        60, () -> app.exec("redis-0", "redis-cli -h redis get note").succeeds("^in redis$"));
    Poll.within(60, () -> laptop.curl("http://10.200.0.12:30080/note").succeeds("^in nginx$"));
  }

  private void assertApplicationRestarted() {
    awaitStoredData();
    app.exec("postgres-0", "test -s /data/pre-stop").succeeds();
    String restarts = "jsonpath={.items[*].status.containerStatuses[0].restartCount}";
    Poll.within(30, () -> app.kubectl("get pods -o", restarts).succeeds("^1 1 1$"));
  }

  private Result postgres(String sql) {
    return app.exec(
        "postgres-0",
        "sh -c",
        "/usr/lib/postgresql/*/bin/psql -h postgres -U postgres -At -c \"$0\"",
        sql);
  }

  private void reachMirrorFromPods() {
    testbed.step("a pod reaches the mirror by name, with each DNS policy");
    clients.runPod("cluster-dns");
    clients.runPod("node-dns", "--overrides={\"spec\": {\"dnsPolicy\": \"Default\"}}");
    awaitMirrorReachable("cluster-dns");
    awaitMirrorReachable("node-dns");
  }

  private void awaitMirrorReachable(String pod) {
    Poll.within(40, () -> clients.fetch(pod, Mirror.URL + "/v2/_catalog").succeeds("nginx"));
  }

  private void rejectInboundTraffic() {
    testbed.step("another host reaches no node, pod, Service or other network through the laptop");
    Host other = mirror.host();
    String pod = clients.get(Pod.class, "node-dns").getStatus().getPodIP();
    laptop.run("iptables", "-P", "FORWARD", "ACCEPT").succeeds();
    other.run("ip", "route", "add", "10.0.0.0/8", "via", laptop.address()).succeeds();
    for (String target :
        List.of("10.200.0.11:30080", pod + ":8080", "10.96.0.1:443", "10.202.0.2:80")) {
      other
          .run("curl", "-sS", "-m", "1", "http://" + target)
          .fails("timed out|Timeout was reached");
    }
    other.run("ip", "route", "del", "10.0.0.0/8").succeeds();
    laptop.run("iptables", "-P", "FORWARD", "DROP").succeeds();
  }

  private void forwardPortAndReloadFirewall() {
    testbed.step("a port that the user forwards is reachable");
    laptop
        .run(
            "nft",
            "table ip published { chain pre { type nat hook prerouting priority -100; tcp dport"
                + " 8000 dnat to 10.200.0.11:30080; }; }")
        .succeeds();
    Poll.within(
        20,
        () ->
            mirror.host().curl("http://" + laptop.address() + ":8000/note").succeeds("^in nginx$"));

    testbed.step("outbound access survives a firewall reload");
    laptop.run("nft", "flush ruleset").succeeds();
    laptop.run(SETUP, "firewall").succeeds();
    awaitMirrorReachable("cluster-dns");
  }

  private void switchIsolation() {
    testbed.step("up --isolated cuts outbound access, and --isolated=false restores it");
    laptop.kontiki("up --isolated").succeeds("nodes are isolated");
    clients
        .fetch("cluster-dns", mirror.urlWithAddress() + "/v2/")
        .fails("exit code 143|wget: can't connect");
    laptop.run("sysctl", "-n", "net.ipv4.ip_forward").succeeds("^0$");
    laptop.kontiki("up").succeeds("nothing was changed");
    laptop.kontiki("up --isolated=false").succeeds("nodes have outbound access");
    awaitMirrorReachable("node-dns");
  }

  private void runDoctor() {
    var doctor = new DoctorChecks(laptop, mirror);
    testbed.step("doctor passes on a healthy cluster");
    doctor.assertHealthy();
    testbed.step("doctor reports six problems of the host");
    doctor.assertProblemsAreReported();
    testbed.step("doctor passes after the fixes");
    doctor.assertRecovery();
  }

  private Result runInCheckout(String commands) {
    return laptop.shell("sudo() { \"$@\"; }; cd '%s'\n%s".formatted(LocalCommands.ROOT, commands));
  }
}
