package kontiki.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.NamespaceHost;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.Testbed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Uses a node's files as add-ons do, at the paths that they have under kubeadm. */
@Tag("long")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class NodePathsTest {
  private static final String LONGEST_NAME = "ip-10-0-1-23." + "x".repeat(33) + ".compute.internal";

  /** Installs the plugin "tuning" under another name, and appends it to the first configuration. */
  private static final String CHAINING_AGENT =
      """
      apiVersion: v1
      kind: Pod
      metadata: {name: agent}
      spec:
        restartPolicy: Never
        volumes:
        - {name: conf, hostPath: {path: /etc/cni/net.d, type: Directory}}
        - {name: bin, hostPath: {path: /opt/cni/bin, type: Directory}}
        - {name: source, hostPath: {path: /usr/lib/cni}}
        - {name: runtime, hostPath: {path: /var/run/containerd/containerd.sock, type: Socket}}
        containers:
        - name: main
          image: kontiki/kubia
          command:
          - sh
          - -ec
          - |
            cp /source/tuning /plugins/mesh
            sed -i 's/^  ]/, {"type": "mesh", "mtu": 1234}]/' "$(ls /conf/* | head -n 1)"
          volumeMounts:
          - {name: conf, mountPath: /conf}
          - {name: bin, mountPath: /plugins}
          - {name: source, mountPath: /source}
          - {name: runtime, mountPath: /runtime.sock}
      """;

  @RegisterExtension final Testbed testbed = new Testbed(NamespaceHost::new);

  private Host host;
  private Cluster cluster;

  @Test
  void hostsWithLongNamesHaveTheStandardPaths() {
    host = testbed.addHost("alpha");
    Host worker = testbed.addHost("beta");
    cluster = new Cluster(host, worker);
    String before = files();
    host.kontiki("init --yes --node-name", LONGEST_NAME + "x").fails("more than 63 characters");
    cluster.init("--node-name", LONGEST_NAME);
    chainPlugin(LONGEST_NAME);

    testbed.step("programs on the host find the node's files");
    host.shell("ls /var/lib/kubelet/pods/*/etc-hosts /var/log/pods/*agent*/main/0.log").succeeds();
    host.run("test", "-S", "/var/lib/kubelet/device-plugins/kubelet.sock").succeeds();
    host.run("/opt/cni/bin/bridge").succeeds();

    testbed.step("the chained plugin is still used after a reboot");
    host.powerOff();
    cluster.powerOn(host);
    assertThat(mtuOfNewPod("second")).isEqualTo("1234");

    testbed.step("another kubelet's directory is left alone");
    worker.shell("mkdir /var/lib/kubelet; echo theirs >/var/lib/kubelet/config.yaml").succeeds();
    worker
        .kontiki(
            "join " + cluster.workerJoinCommand().arguments(),
            "--node-name",
            LONGEST_NAME.replace("23", "24"))
        .succeeds("/var/lib/kubelet already exists");
    cluster.reset(worker);
    assertThat(worker.read("/var/lib/kubelet/config.yaml")).isEqualTo("theirs\n");

    testbed.step("reset removes only Kontiki's files");
    cluster.reset(host);
    host.run("rm", "/opt/cni/bin/mesh").succeeds();
    assertThat(files()).isEqualTo(before);
  }

  @Test
  void nodesOfUpHaveTheirOwnPaths() {
    host = testbed.addHost("laptop");
    cluster = new Cluster(host);
    String before = files();
    cluster.up(host.launcher(), "--isolated");

    chainPlugin("kn1");

    assertThat(files()).isEqualTo(before);
    cluster.down();
  }

  private String files() {
    String paths = "/var/lib/kubelet /etc/cni /opt/cni /run/containerd/containerd.sock";
    return host.shell(
            "for path in %s; do [ ! -e $path -a ! -L $path ] || find $path ! -type d; done | sort"
                .formatted(paths))
        .output();
  }

  private void chainPlugin(String node) {
    testbed.step("an agent adds a chained CNI plugin");
    Poll.within(60, () -> cluster.apply(CHAINING_AGENT));
    cluster
        .kubectl("wait pod/agent --timeout=120s --for jsonpath={.status.phase}=Succeeded")
        .succeeds();
    String runtimeFile = Host.DATA_DIR + "/nodes/" + node + "/cni/10-kontiki.conflist";
    Poll.within(15, () -> assertThat(host.read(runtimeFile)).contains("mesh"));
    assertThat(mtuOfNewPod("first")).isEqualTo("1234");
  }

  private String mtuOfNewPod(String name) {
    cluster.kubectl("run --image=kontiki/kubia " + name).succeeds();
    cluster.awaitReadyPods(1, "run=" + name);
    return cluster.kubectl("exec " + name + " -- cat /sys/class/net/eth0/mtu").output();
  }
}
