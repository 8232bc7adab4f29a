package kontiki.e2e.outbound;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.regex.Pattern;
import kontiki.e2e.fixture.DetachedCommand;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.Network;
import kontiki.e2e.fixture.Result;

/** Checks {@code kontiki doctor} on a host with two nodes, outbound access and a mirror. */
public record DoctorChecks(Host host, Mirror mirror) {
  private static final String KEY = Host.DATA_DIR + "/pki/apiserver/scheduler.key";
  private static final String ACTIVE_NAMESPACES =
      "get namespaces -l kontiki.io/doctor --field-selector status.phase=Active -o name";

  /** Asserts that doctor probes pods, DNS, outbound access and the mirror, and finds no problem. */
  public void assertHealthy() {
    host.kontiki("doctor")
        .succeeds(
            "^ok +pod-to-pod",
            "^ok +pod-across-nodes",
            "^ok +pod-to-service",
            "^ok +pod-to-api-server",
            "^ok +cluster-dns",
            "^ok +external-dns +registry.test",
            "^ok +pod-to-outside",
            "^ok +registry +" + Mirror.URL + "/v2/");
  }

  /** Causes six problems, asserts that doctor reports each with a fix, and removes them. */
  public void assertProblemsAreReported() {
    String resolver = host.read("/etc/resolv.conf");
    host.shell(
            "iptables -N DOCKER-USER; iptables -I FORWARD -j DOCKER-USER; iptables -A DOCKER-USER"
                + " -i khost0 -j DROP")
        .succeeds();
    host.run(
            "nft",
            "table inet office { chain out { type filter hook forward priority 10; ip saddr"
                + " 10.200.0.0/24 drop; }; }")
        .succeeds();
    host.run("ip", "route", "add", "10.244.200.0/24", "via", Network.GATEWAY).succeeds();
    host.shell("nsenter --net=/run/netns/kn2 sysctl -qw net.bridge.bridge-nf-call-iptables=0")
        .succeeds();
    host.write("/etc/resolv.conf", "nameserver 127.0.0.54\n");
    host.run("chmod", "644", KEY).succeeds();

    Result report = host.kontiki("doctor --url", mirror.urlWithAddress());
    assertThat(report.exitCode()).as("%s", report).isEqualTo(1);
    List.of(
            "^FAIL +pod-to-outside .*'-A DOCKER-USER -i khost0 -j DROP' dropped",
            "fix: iptables -D DOCKER-USER -i khost0 -j DROP$",
            "^FAIL +pod-to-outside .*table 'inet office'",
            "fix: nft delete rule inet office out handle \\d+$",
            "^FAIL +routes .*10.244.200.0/24 on eth0 overlaps the pod CIDR",
            "fix: ip route del 10.244.200.0/24 dev eth0$",
            "^FAIL +forwarding .*bridge-nf-call-iptables is 0 on node kn2",
            "fix: nsenter .*kn2 sysctl -w net.bridge.bridge-nf-call-iptables=1$",
            "^FAIL +name-servers .*127.0.0.54",
            "fix: start the name server",
            "^FAIL +registry .*the name does not resolve",
            "^FAIL +certificates .*" + KEY,
            "fix: correct these files")
        .forEach(report::fails);

    // The suggested commands fix the first four problems.
    Pattern.compile("fix: ((?:iptables|nft|ip|nsenter) .*)")
        .matcher(report.stdout())
        .results()
        .map(match -> match.group(1))
        .distinct()
        .forEach(command -> host.shell(command).succeeds());
    host.write("/etc/resolv.conf", resolver);
    host.run("chmod", "600", KEY).succeeds();
  }

  /** Asserts that doctor passes again, pulls an image, and cleans up after one that was killed. */
  public void assertRecovery() {
    var killed = new DetachedCommand(host, "doctor", List.of(host.launcher(), "doctor"));
    String watch = String.join(" ", host.adminKubectl(ACTIVE_NAMESPACES + " --watch"));
    // Polling could miss the namespace, so a watch triggers the kill.
    host.shell("read -r -t 120 _ < <(exec %s); kill -KILL %s $!".formatted(watch, killed.pid()))
        .succeeds();
    host.kubectl(ACTIVE_NAMESPACES).succeeds("kontiki-doctor-");

    host.kontiki("doctor --image nginx -o json")
        .succeeds("\"ok\": true", "\"message\": \"kn1 pulled nginx\"");
    host.kubectl(ACTIVE_NAMESPACES).lacks(".");
    host.shell(
            "iptables -D FORWARD -j DOCKER-USER; iptables -X DOCKER-USER; nft delete table inet"
                + " office")
        .succeeds();
  }
}
