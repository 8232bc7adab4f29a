package kontiki.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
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

/** Tests the cgroups of pods and components on a host with cgroup v2, systemd and swap. */
@Tag("long")
class CgroupV2Test {
  private static final String RESERVED = "--kubelet-arg=system-reserved=memory=2200Mi";

  /** dd holds its buffer while it waits for the pipe. */
  private static final String POD =
      """
      apiVersion: v1
      kind: Pod
      metadata: {name: %s}
      spec:
        terminationGracePeriodSeconds: 1
        volumes: [{name: secret, secret: {secretName: password}}]
        containers:
        - name: main
          image: kontiki/kubia
          command: [sh, -c, 'dd if=/dev/zero bs=%dM count=1 | { head -c 1 >/dev/null; echo full; sleep 9999; }']
          volumeMounts: [{name: secret, mountPath: /secret}]
          resources: %s
      """;

  private static final String SLOW_TO_STOP =
      """
      apiVersion: v1
      kind: Pod
      metadata: {name: slow, labels: {app: slow}}
      spec:
        terminationGracePeriodSeconds: 60
        volumes: [{name: hook, hostPath: {path: /var/lib/hook, type: DirectoryOrCreate}}]
        containers:
        - name: main
          image: kontiki/kubia
          command: [sh, -c, 'trap exit TERM; sleep 9999 & wait']
          volumeMounts: [{name: hook, mountPath: /hook}]
          lifecycle:
            preStop:
              exec:
                command: [sh, -c, 'echo started >>/hook/steps; sleep 20; echo finished >>/hook/steps']
      """;

  @RegisterExtension final Testbed testbed = new Testbed(GuestHost::new);

  private Host host;
  private Cluster cluster;

  @Test
  @Timeout(value = 60, unit = TimeUnit.MINUTES) // it may have to build the guest's kernel
  void podsStayWithinTheirMemory() {
    host = testbed.addHost("laptop");
    host.shell("fallocate -l 256M /swap; chmod 600 /swap; mkswap /swap; swapon /swap").succeeds();
    cluster = new Cluster(host);
    cluster.up(host.launcher(), "--isolated", RESERVED);
    cluster.kubectl("create secret generic password --from-literal password=example").succeeds();

    testbed.step("neither containers nor Secrets can swap");
    cluster.apply(
        POD.formatted("app", 100, "{requests: {memory: 128Mi}, limits: {memory: 200Mi}}"));
    Poll.within(300, () -> cluster.kubectl("logs app").succeeds("^full$"));
    inApp("cat /sys/fs/cgroup/memory.swap.max /proc/mounts")
        .succeeds("^0$", " /secret tmpfs .*noswap");

    testbed.step("a memory limit is not lowered below the usage");
    resize("{requests: {memory: 50Mi}, limits: {memory: 50Mi}}");
    Poll.within(120, () -> cluster.kubectl("get pod app -o json").succeeds("below current usage"));
    resize("{requests: {memory: 128Mi}, limits: {memory: 150Mi}}");
    Poll.within(
        120, () -> inApp("cat /sys/fs/cgroup/memory.max").succeeds("^" + (150 << 20) + "$"));
    assertThat(restarts()).isZero();

    testbed.step("a pod is evicted when all pods together exceed allocatable");
    long allocatable =
        cluster
            .get(Node.class, "kn1")
            .getStatus()
            .getAllocatable()
            .get("memory")
            .getNumericalAmount()
            .longValue();
    cluster.apply(POD.formatted("large", (allocatable >> 20) - 100 + 30, "{}"));
    Poll.within(
        300,
        () ->
            assertThat(cluster.get(Pod.class, "large").getStatus().getReason())
                .isEqualTo("Evicted"));
    assertThat(restarts()).isZero();

    testbed.step("the processes move from their own scope to the service");
    assertThat(cgroupsOfProcesses())
        .allMatch(one -> one.matches("0::/system.slice/run-.*\\.scope"));
    host.shell(
            "ln -s %s /usr/bin/kontiki; cp %s/node/distribution/packaging/kontiki.service /etc/systemd/system"
                .formatted(host.launcher(), LocalCommands.ROOT))
        .succeeds();
    host.run("systemctl", "start", "kontiki").succeeds();
    Poll.within(
        120,
        () -> assertThat(cgroupsOfProcesses()).containsOnly("0::/system.slice/kontiki.service"));
    assertThat(restarts()).isZero();

    testbed.step("the kubelet follows containerd to the systemd driver, and LimitedSwap applies");
    host.write(
        Host.DATA_DIR + "/node-settings/kn1/kubelet.conf.d/swap.conf",
        "{apiVersion: kubelet.config.k8s.io/v1beta1, kind: KubeletConfiguration, memorySwap:"
            + " {swapBehavior: LimitedSwap}}");
    host.write(
        Host.DATA_DIR + "/node-settings/containerd.conf.d/systemd.toml",
        "[plugins.\"io.containerd.grpc.v1.cri\".containerd.runtimes.runc.options]\n"
            + "SystemdCgroup = true\n");
    Poll.within(300, () -> podSlice("memory.max").succeeds("^" + (150 << 20) + "$"));
    Poll.within(300, () -> inApp("cat /sys/fs/cgroup/memory.swap.max").succeeds("^[1-9]\\d+$"));
    host.run("systemctl", "daemon-reload").succeeds();
    podSlice("memory.max").succeeds("^" + (150 << 20) + "$");

    testbed.step("a restart of the kubelet does not reload systemd");
    long reloads = systemdReloads();
    assertThat(reloads).isPositive();
    host.run("kill", "-KILL", Cluster.componentPids(host).get("kn1/kubelet")).succeeds();
    cluster.apply(SLOW_TO_STOP);
    cluster.awaitReadyPods(1, "app=slow");
    assertThat(systemdReloads()).isEqualTo(reloads);

    testbed.step("a reboot lets a preStop hook of 20 seconds finish");
    host.run("systemctl", "enable", "kontiki").succeeds();
    host.reboot();
    assertThat(host.read("/var/lib/hook/steps")).isEqualTo("started\nfinished\n");
    Poll.within(600, () -> host.run("systemctl", "is-active", "kontiki").succeeds());
    host.kontiki("status --nodes").succeeds("^Nodes: Ready.$");
    Poll.within(300, () -> inApp("true").succeeds());

    testbed.step("down removes the slices");
    cluster.kubectl("delete pod slow --now").succeeds();
    host.run("systemctl", "stop", "kontiki").succeeds();
    cluster.down();
    assertThat(
            host.shell(
                    "systemctl list-units --state=active --type=slice; find /run/systemd -name"
                        + " '*.slice.d'")
                .output())
        .doesNotContain("kontiki");
  }

  private List<String> cgroupsOfProcesses() {
    String script = "for pid in $(pgrep 'java|containerd'); do cat /proc/$pid/cgroup; done";
    List<String> cgroups = host.shell(script).output().lines().toList();
    assertThat(cgroups)
        .as("the supervisor, two components, containerd and a shim")
        .hasSizeGreaterThan(4);
    return cgroups;
  }

  private long systemdReloads() {
    return host.shell("journalctl --sync && journalctl --output=cat _PID=1")
        .output()
        .lines()
        .filter(line -> line.startsWith("Reloading finished"))
        .count();
  }

  private Result inApp(String command) {
    return cluster.kubectl("exec app -- " + command);
  }

  private Result podSlice(String file) {
    return host.shell("cat /sys/fs/cgroup/kontiki.slice/*/*/*burstable.slice/*pod*.slice/" + file);
  }

  private void resize(String resources) {
    cluster
        .kubectl(
            "patch pod app --subresource resize -p",
            "spec: {containers: [{name: main, resources: %s}]}".formatted(resources))
        .succeeds();
  }

  private int restarts() {
    return cluster
        .get(Pod.class, "app")
        .getStatus()
        .getContainerStatuses()
        .getFirst()
        .getRestartCount();
  }
}
