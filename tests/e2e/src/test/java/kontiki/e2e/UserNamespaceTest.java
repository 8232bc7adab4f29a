package kontiki.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.GuestHost;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.LocalCommands;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.Result;
import kontiki.e2e.fixture.Testbed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs pods with {@code hostUsers: false} on a host with cgroup v2. */
@Tag("long")
class UserNamespaceTest {
  private static final String POD =
      """
      apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: %1$s}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 10Mi}}}
      ---
      apiVersion: v1
      kind: Pod
      metadata: {name: %1$s}
      spec:
        hostUsers: false
        terminationGracePeriodSeconds: 1
        volumes:
        - {name: data, persistentVolumeClaim: {claimName: %1$s}}
        - {name: secret, secret: {secretName: password, defaultMode: 256}}
        - {name: image, image: {reference: kontiki/kubia}}
        containers:
        - name: main
          image: kontiki/kubia
          command: [sh, -ec, 'umask 077; id -u >>/data/runs; echo %1$s >/private; cat /password; ls /image/bin/sh; exec sleep %2$d']
          volumeMounts:
          - {name: data, mountPath: /data}
          - {name: secret, mountPath: /password, subPath: password}
          - {name: image, mountPath: /image}
      """;

  @RegisterExtension final Testbed testbed = new Testbed(GuestHost::new);

  private Host host;
  private Cluster cluster;

  @Test
  @Timeout(value = 60, unit = TimeUnit.MINUTES) // it may have to build the guest's kernel
  void rootInAPodIsUnprivilegedOnTheHost() {
    host = testbed.addHost("laptop");
    String programs =
        LocalCommands.run(Host.DEFAULT_TIMEOUT, "", List.of(GuestHost.SCRIPT + "-containerd"))
            .output();
    cluster = new Cluster(host);
    cluster.up(host.launcher(), "--isolated");
    cluster.kubectl("create secret generic password --from-literal password=example").succeeds();

    testbed.step("containerd 1.7 cannot run the pod");
    host.write(
        Host.DATA_DIR + "/node-settings/kn1/kubelet.conf.d/logs.conf",
        "{apiVersion: kubelet.config.k8s.io/v1beta1, kind: KubeletConfiguration,"
            + " enableSystemLogQuery: true}");
    cluster.apply(POD.formatted("early", 9000));
    Poll.within(
        300,
        () ->
            cluster
                .kubectl("get pod early -o json")
                .succeeds("UserNamespacesNotSupported", "use containerd 2.0"));
    host.shell(
            "for file in %s/*; do install $file $(command -v ${file##*/} || echo /usr/bin); done"
                .formatted(host.share(Path.of(programs))))
        .succeeds();
    host.run("kill", Cluster.componentPids(host).get("kn1/containerd")).succeeds();
    Poll.within(
        300, () -> cluster.kubectl("get nodes -o json").succeeds("\"userNamespaces\": true"));

    testbed.step("with containerd 2, it is root inside and writes to its PVC");
    String first = start("first", 9001);
    cluster.kubectl("get pod first -o jsonpath={..user.linux.uid}").succeeds("^0$");
    String firstUser = user(first);
    assertThat(Long.parseLong(firstUser)).isGreaterThanOrEqualTo(65536);
    host.shell(
            "find %s -path '*/nodes/*/volumes/pvc-*' -not -path '*/pods/*' -name runs -printf '%%U\\n'"
                .formatted(Host.DATA_DIR))
        .succeeds("^0$");

    testbed.step("the pod keeps its IDs when the kubelet and its sandbox are killed");
    host.run("kill", "-9", Cluster.componentPids(host).get("kn1/kubelet")).succeeds();
    host.shell("kill -9 %1$s $(pgrep -P $(ps -o ppid= %1$s))".formatted(first)).succeeds();
    String second = start("second", 9002);
    Poll.within(
        300,
        () ->
            assertThat(cluster.kubectl("exec first -- cat /data/runs").output())
                .startsWith("0\n0"));
    Poll.within(60, () -> assertThat(user(pid(9001))).isEqualTo(firstUser));
    assertThat(Math.abs(Long.parseLong(user(second)) - Long.parseLong(firstUser)))
        .isGreaterThanOrEqualTo(65536);

    testbed.step("its user cannot read the other pod's files, even with a path to them");
    assertThat(readAs(user(second), second).stdout()).isEqualTo("second\n0\n");
    Result denied = readAs(firstUser, second);
    assertThat(denied.stdout()).isEmpty();
    assertThat(denied.stderr())
        .contains("private: Permission denied", "data/runs: Permission denied");
    // Nor can it read anything else of the node, except what is not secret.
    assertThat(
            host.shell(
                    "find %s/nodes -xdev -type f -print0 | { setpriv --reuid %s --regid %2$s --clear-groups find -files0-from - -readable 2>/dev/null || true; }"
                        .formatted(Host.DATA_DIR, firstUser))
                .output()
                .lines())
        .isNotEmpty()
        .allMatch(file ->
            file.matches(".*/(streams.crt|cni/.*|cni-bin/.*|io.containerd.runtime.v2.task/.*)"));

    testbed.step("the kubelet serves PSI and the journal, which only a guest has");
    String proxy = "get --raw /api/v1/nodes/kn1/proxy/";
    cluster
        .kubectl(proxy + "metrics/cadvisor")
        .succeeds("^container_pressure_cpu_waiting_seconds_total.container=\"main\"");
    cluster.kubectl(proxy + "stats/summary").succeeds("\"io\":.\"time\":[^,]*,\"psi\"");
    cluster
        .kubectl(
            proxy
                + "logs/?query=systemd-journald&pattern=started&tailLines=5&boot=0&sinceTime=2020-01-01T00:00:00Z")
        .succeeds("Journal started");
    cluster.down();
  }

  /** Starts a pod, and returns the host's PID of its process. */
  private String start(String name, int sleepSeconds) {
    cluster.apply(POD.formatted(name, sleepSeconds));
    Poll.within(300, () -> cluster.kubectl("logs " + name).succeeds("^example/image/bin/sh$"));
    return pid(sleepSeconds);
  }

  private String pid(int sleepSeconds) {
    return host.run("pgrep", "-xf", "sleep " + sleepSeconds).output();
  }

  private String user(String pid) {
    return host.run("stat", "-c", "%u", "/proc/" + pid).output();
  }

  private Result readAs(String user, String pid) {
    return host.shell(
        "cd /proc/%s/root; setpriv --reuid %s --regid %2$s --clear-groups cat private data/runs"
            .formatted(pid, user));
  }
}
