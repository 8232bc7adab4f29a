package kontiki.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.NamespaceHost;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.Result;
import kontiki.e2e.fixture.Testbed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The Compose keys that Kubernetes has no field for, and that Kontiki's nodes apply. */
@Tag("long")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class ComposeKeysTest {
  private static final String FILE =
      """
      name: keys_
      x-kubia: &kubia.v1 {image: kontiki/kubia, restart: always, stop_grace_period: 30s}
      services:
        web:
          <<: *kubia.v1
          ports: ["127.0.0.1:8082:8080", "127.0.0.1:6443:8081"]
          ulimits: {nofile: {soft: 123, hard: 456}, msgqueue: 819201}
          pids_limit: 77
          tmpfs: ["/scratch:mode=750,uid=5,size=1m"]
          devices: ["/dev/zero:/dev/mine"]
          sysctls: {net.ipv4.ip_forward: 1, net.ipv4.conf.all.src_valid_mark: 1}
          extra_hosts: ["host.docker.internal:host-gateway"]
        signalled:
          <<: *kubia.v1
          stop_signal: USR1
          volumes: ["/var/lib/signal:/shared"]
          entrypoint:
          - sh
          - -c
          - for s in USR1 TERM; do trap "sleep 1; echo $$s >>/shared/got; exit" $$s; done; sleep 9999 & wait
        retried:
          <<: *kubia.v1
          restart: on-failure
          deploy: {update_config: {order: start-first}}
          volumes: ["/var/lib/runs:/shared"]
          entrypoint: [sh, -c, 'echo run >>/shared/runs; [ $$(grep -c run /shared/runs) -gt 1 ]']
      """;

  @RegisterExtension final Testbed testbed = new Testbed(NamespaceHost::new);

  private Host host;

  private Result compose(String line, String... more) {
    return host.kontiki("compose -f /var/lib/compose.yaml " + line, more);
  }

  @Test
  void nodesApplyTheKeys() {
    host = testbed.addHost("alpha");
    Cluster cluster = new Cluster(host);
    cluster.up(host.launcher(), "--isolated");
    host.write("/var/lib/compose.yaml", FILE);
    // The API server has the second port.
    compose("up --wait-timeout 180")
        .succeeds(
            "web +1/1 +127.0.0.1:8082->8080/tcp",
            "Warning: web: cannot listen on 127.0.0.1:6443 of the host",
            "retried +0/1 .* exited with code 0");
    checkLoopbackPort(cluster);
    checkContainer();

    testbed.step("a service that has exited with 0 runs again only with the next up");
    assertThat(host.read("/var/lib/runs/runs")).hasLineCount(2);
    compose("up --wait-timeout 180").succeeds();
    assertThat(host.read("/var/lib/runs/runs")).hasLineCount(3);

    testbed.step("down sends the stop signal, and closes the port");
    compose("down").succeeds();
    assertThat(host.read("/var/lib/signal/got")).isEqualTo("USR1\n");
    Poll.within(20, () -> host.run("ss", "-Hltn", "sport", "8082").lacks("8082"));
    cluster.down();
  }

  private void checkLoopbackPort(Cluster cluster) {
    testbed.step("the port is open only on the host's loopback");
    host.curl("http://127.0.0.1:8082/").succeeds();
    String pod =
        cluster
            .kubectl("get pods -n keys--x -l compose.kontiki.io/service=web -o yaml")
            .extract("podIP: (.*)");
    for (String address :
        new String[] {host.address() + ":8082", "10.200.0.11:8082", pod + ":8080"}) {
      host.curl("http://" + address + "/").fails("Failed to connect|timed out");
    }
  }

  private void checkContainer() {
    testbed.step("the container has its limits, sysctls, mounts, devices and host names");
    compose(
            "exec -T web sh -c",
            """
            grep -h 'open files' /proc/1/limits /proc/self/limits
            grep CapBnd /proc/1/status
            echo pids $(cat /sys/fs/cgroup/pids.max /sys/fs/cgroup/pids/pids.max 2>/dev/null)
            echo sysctls $(cat /proc/sys/net/ipv4/ip_forward /proc/sys/net/ipv4/conf/all/src_valid_mark)
            grep /scratch /proc/mounts
            dd if=/dev/mine of=/dev/null count=1 2>&1
            cat /etc/hosts
            """)
        .succeeds(
            // runc 1.1 can raise the soft limit of open files for a command of exec.
            "files +123 +456 .*\\n.*files +\\d+ +456 ",
            "CapBnd:\\s+00000000a80425fb",
            "pids 77",
            "/scratch tmpfs .*noexec.*size=1024k,mode=750,uid=5",
            "1\\+0 records in",
            "sysctls 1 1",
            "10.200.0.1\\s+host.docker.internal");
  }
}
