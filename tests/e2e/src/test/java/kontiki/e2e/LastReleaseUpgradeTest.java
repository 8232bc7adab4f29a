package kontiki.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.JoinCommand;
import kontiki.e2e.fixture.NamespaceHost;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.Release;
import kontiki.e2e.fixture.RequestLoop;
import kontiki.e2e.fixture.Testbed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Upgrades clusters of the last release, while clients and pods use them. */
@Tag("cluster")
class LastReleaseUpgradeTest {
  static final String OBJECTS =
      """
      apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}
      ---
      apiVersion: v1
      kind: Pod
      metadata: {name: app, labels: {app: kept}}
      spec:
        terminationGracePeriodSeconds: 1
        volumes:
        - {name: data, persistentVolumeClaim: {claimName: data}}
        - {name: memory, emptyDir: {medium: Memory}}
        - {name: secret, secret: {secretName: password}}
        initContainers:
        - {name: init, image: kontiki/kubia, command: ['true']}
        - {name: sidecar, image: kontiki/kubia, command: [sleep, '9999'], restartPolicy: Always}
        containers:
        - name: main
          image: kontiki/kubia
          ports: [{containerPort: 8080, hostPort: 8080}]
          resources: {requests: {cpu: 10m}, limits: {cpu: 500m, memory: 64Mi}}
          livenessProbe: {httpGet: {port: 8080}, timeoutSeconds: 20}
          volumeMounts:
          - {name: data, mountPath: /data}
          - {name: memory, mountPath: /memory}
          - {name: secret, mountPath: /secret}
      """;

  private static final String NEWER_WORKER = "a worker must not be newer than a control plane";

  @RegisterExtension final Testbed testbed = new Testbed(NamespaceHost::new);

  private Cluster cluster;

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void oneHost() {
    String release = Release.launcher(testbed, Release.LAST);
    Host host = testbed.addHost("alpha");
    cluster = new Cluster(host);

    testbed.step("the last release runs a pod with volumes");
    host.run(release, "init", "--yes").succeeds();
    cluster.kubectl("create secret generic password --from-literal value=old").succeeds();
    cluster.apply(OBJECTS);
    cluster.awaitReadyPods(1, "app=kept");
    inApp("echo kept >/data/file; echo kept >/memory/file");
    List<String> containers = containers(cluster);

    testbed.step("an upgrade that cannot take a snapshot restarts nothing");
    Map<String, String> processes = Cluster.componentPids(host);
    String backups = Host.DATA_DIR + "/backups";
    host.shell("mkdir -p %1$s; mount -t tmpfs -o size=1m tmpfs %1$s".formatted(backups)).succeeds();
    host.kontiki("upgrade apply --yes").fails("nothing was restarted.*not enough disk space");
    host.run("umount", backups).succeeds();
    assertThat(Cluster.componentPids(host)).isEqualTo(processes);

    testbed.step("the upgrade restarts no container, and the new kubelet updates the volumes");
    List<RequestLoop> loops = startRequests(testbed, cluster, host);
    host.kontiki("upgrade apply --yes").succeeds("(?s)the snapshot is in .*This host runs");
    loops.forEach(RequestLoop::assertNoFailure);
    assertThat(processes.remove("alpha/containerd")).isNotNull();
    assertThat(Cluster.componentPids(host).values())
        .as("the PIDs after the upgrade of %s", processes)
        .doesNotContainAnyElementsOf(processes.values());
    String snapshot = onlySnapshot(host);
    cluster.kubectl("patch secret password -p", "stringData: {value: new}").succeeds();
    Poll.within(120, () -> assertThat(inApp("cat /secret/value")).isEqualTo("new"));
    cluster.awaitReadyPods(1, "app=kept");
    assertThat(containers(cluster)).isEqualTo(containers);
    assertThat(inApp("cat /data/file /memory/file")).isEqualTo("kept\nkept");
    host.curl("http://" + host.address() + ":8080").succeeds("You've hit");

    testbed.step("the host has the standard paths, and private logs");
    host.shell("cat " + Host.DATA_DIR + "/nodes/alpha/volumes/*/file").succeeds("^kept$");
    host.run("ls", "/etc/cni/net.d/11-kontiki.conflist", "/opt/cni/bin/bridge").succeeds();

    host.run("runuser", "-u", "nobody", "ls", Host.DATA_DIR + "/log").fails("Permission denied");

    testbed.step("a new pod gets the same volume");
    cluster.kubectl("delete pod app").succeeds();
    cluster.apply(OBJECTS);
    cluster.awaitReadyPods(1, "app=kept");
    assertThat(inApp("cat /data/file")).isEqualTo("kept");

    testbed.step("a rollback keeps all data and the built-in pod network");
    host.run(release, "upgrade", "apply", "--yes").succeeds("This host runs");
    cluster.awaitReadyPods(1, "app=kept");
    cluster.kubectl("patch secret password -p", "stringData: {value: newer}").succeeds();
    Poll.within(120, () -> assertThat(inApp("cat /secret/value")).isEqualTo("newer"));
    assertThat(inApp("cat /data/file")).isEqualTo("kept");
    assertThat(host.read(Host.DATA_DIR + "/log/alpha-node.log"))
        .doesNotContain("another CNI plugin");

    testbed.step("the last release restores the snapshot");
    restore(host, release, snapshot);
    cluster.kubectl("get secret password -o jsonpath={.data.value}").succeeds("^b2xk$");
    cluster.reset(host);
  }

  /** The packages are updated on both hosts, and the components restart without an upgrade. */
  @Test
  @Tag("long")
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void restartsAfterAPackageUpdate() {
    String release = Release.launcher(testbed, Release.LAST);
    Host alpha = testbed.addHost("alpha");
    Host beta = testbed.addHost("beta");
    cluster = new Cluster(alpha, beta);
    alpha.run(release, "init", "--yes", "--upload-certs").succeeds();
    cluster.kubectl("create secret generic password --from-literal value=old").succeeds();

    testbed.step("a host with this release cannot join");
    JoinCommand join = cluster.controlPlaneJoinCommand();
    beta.kontiki("join " + join.arguments()).fails("must run the cluster's release");
    beta.kontiki("join " + join.asWorker().arguments()).fails(NEWER_WORKER);
    assertThat(beta.exists(Host.DATA_DIR + "/cluster.json")).isFalse();

    testbed.step("a worker cannot be upgraded first");
    beta.shell(release + " join " + join.asWorker().arguments()).succeeds();
    Map<String, String> processes = Cluster.componentPids(beta);
    beta.kontiki("upgrade apply --yes").fails(NEWER_WORKER);
    assertThat(Cluster.componentPids(beta)).isEqualTo(processes);

    testbed.step("its old supervisor cannot start the new kubelet, and neither can a boot");
    Release.redirect(beta, release, beta.launcher());
    beta.run("kill", "-KILL", processes.get("beta/kubelet")).succeeds();
    Poll.within(60, () -> beta.kontiki("status").fails(NEWER_WORKER));
    beta.reboot();
    cluster.recordCleanState(beta);
    beta.kontiki("up --yes").fails(NEWER_WORKER);

    testbed.step("a member that the old supervisor restarts after a crash takes a snapshot");
    cluster.kubectl("create configmap last-write").succeeds();
    Release.redirect(alpha, release, alpha.launcher());
    alpha.run("kill", "-KILL", Cluster.componentPids(alpha).get("store-m1")).succeeds();
    Poll.within(120, () -> cluster.kubectl("delete configmap last-write").succeeds());
    String snapshot = onlySnapshot(alpha);

    testbed.step("the worker recovers by itself, and the upgrade takes no second snapshot");
    Poll.within(120, () -> beta.kontiki("status").succeeds());
    assertThat(alpha.kontiki("upgrade apply --yes").output()).doesNotContain("snapshot");
    assertThat(onlySnapshot(alpha)).isEqualTo(snapshot);
    cluster.reset(beta);

    testbed.step("the last release restores that snapshot, with the last write");
    alpha.run("umount", release).succeeds();
    restore(alpha, release, snapshot);
    cluster.kubectl("get configmap last-write").succeeds();
    cluster.kubectl("get secret password -o jsonpath={.data.value}").succeeds("^b2xk$");

    testbed.step("after that rollback, 'up' takes a snapshot again");
    alpha.run("rm", snapshot).succeeds();
    alpha.run(release, "down", "--keep-data").succeeds();
    alpha.kontiki("up --yes").succeeds();
    assertThat(onlySnapshot(alpha)).isNotEqualTo(snapshot);
    cluster.kubectl("delete node beta --ignore-not-found").succeeds();
    cluster.reset(alpha);
  }

  /** Returns the one snapshot from before an upgrade that {@code backup ls} must list. */
  private static String onlySnapshot(Host host) {
    List<String> files =
        host.kontiki("backup ls")
            .output()
            .lines()
            .map(line -> line.split(" ")[0])
            .filter(file -> file.contains("-before-"))
            .toList();
    assertThat(files).hasSize(1);
    return files.getFirst();
  }

  /** The steps of the manual for returning to the data from before an upgrade. */
  private static void restore(Host host, String release, String snapshot) {
    host.kontiki("down --keep-data").succeeds();
    host.run(release, "backup", "restore", snapshot).succeeds();
  }

  @Test
  @Tag("long")
  @Timeout(value = 35, unit = TimeUnit.MINUTES)
  void fourHosts() {
    String release = Release.launcher(testbed, Release.LAST);
    var hosts = new HighAvailabilityCluster(testbed);
    List<Host> all = List.of(hosts.alpha, hosts.beta, hosts.gamma, hosts.delta);
    all.forEach(host -> Release.redirect(host, host.launcher(), release));
    hosts.start();
    hosts.createService();
    hosts.createLedger(hosts.delta);
    hosts.cluster.kubectl("version").succeeds("^Server Version: v1.37");

    testbed.step("one command upgrades all hosts, and no request fails");
    for (Host host : all) {
      host.run("umount", host.launcher()).succeeds();
      Release.redirect(host, release, host.launcher());
    }
    RequestLoop api = hosts.startApiWrites();
    RequestLoop service = hosts.startServiceRequests();
    hosts
        .alpha
        .run(Duration.ofMinutes(25), "", List.of(hosts.alpha.launcher(), "upgrade", "cluster"))
        .succeeds("(?s)upgrading beta.*upgrading gamma.*upgrading delta.*All hosts run");
    api.assertNoFailure();
    service.assertNoFailure();
    hosts.awaitStarts("ledger-0", 1);
    hosts.cluster.awaitThreeMembers();
    List.of(hosts.alpha, hosts.beta, hosts.gamma).forEach(LastReleaseUpgradeTest::onlySnapshot);
    hosts.cluster.kubectl("get clustertrustbundles").succeeds("kontiki.io:workload:ca");
  }

  /** Starts to write to the API, and to send requests to a Service of the pod. */
  static List<RequestLoop> startRequests(Testbed testbed, Cluster cluster, Host host) {
    cluster.kubectl("expose pod app --port 80 --target-port 8080").succeeds();
    String url = cluster.serviceUrl("app");
    Poll.within(60, () -> host.curl(url).succeeds("You've hit"));
    String create = "create configmap --from-literal=a=b --request-timeout=60s load-";
    return List.of(
        testbed.closeAfterTest(
            new RequestLoop("API", number -> cluster.kubectl(create + number).succeeds())),
        testbed.closeAfterTest(
            new RequestLoop("Service", _ -> host.curl(url).succeeds("You've hit"))));
  }

  private String inApp(String script) {
    return cluster.kubectl("exec app -c main -- sh -c", script).output();
  }

  static List<String> containers(Cluster cluster) {
    var status = cluster.get(Pod.class, "app").getStatus();
    return List.of(status.getInitContainerStatuses(), status.getContainerStatuses()).stream()
        .flatMap(List::stream)
        .map(one -> one.getContainerID() + " restarts=" + one.getRestartCount())
        .sorted()
        .toList();
  }
}
