package kontiki.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.LocalCommands;
import kontiki.e2e.fixture.NamespaceHost;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.Release;
import kontiki.e2e.fixture.Testbed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Moves the volumes of release 1.1.0 out of the kubelet's directory, on real clusters. */
@Tag("long")
class VolumeMoveTest {
  private static final String RELEASE = "1.1.0";
  private static final String NODE = Host.DATA_DIR + "/nodes/alpha";
  private static final String OBJECTS =
      """
      apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 100Mi}}}
      ---
      apiVersion: v1
      kind: Pod
      metadata: {name: db, labels: {app: db}}
      spec:
        terminationGracePeriodSeconds: 1
        volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]
        containers:
        - name: main
          image: kontiki/kubia
          command: [sh, -c, 'until [ -e /part/exit ]; do sleep 1; done; rm /part/exit']
          volumeMounts:
          - {name: data, mountPath: /data}
          - {name: data, mountPath: /part, subPath: part}
      """;

  @RegisterExtension final Testbed testbed = new Testbed(NamespaceHost::new);

  private Cluster cluster;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void podsKeepTheirData(boolean onOwnDisk) {
    String release = Release.launcher(testbed, RELEASE);
    Host host = testbed.addHost("alpha");
    cluster = new Cluster(host);
    if (onOwnDisk) {
      host.shell("mkdir -p %1$s; mount -t tmpfs disk %1$s".formatted(NODE + "/kubelet/disks"))
          .succeeds();
    }
    host.run(release, "init", "--yes").succeeds();
    cluster.apply(OBJECTS);
    cluster.awaitReadyPods(1, "app=db");
    inPod("echo old >/part/rows");

    testbed.step("the upgrade moves the volume of a running pod");
    host.kontiki("upgrade apply --yes").succeeds();
    Poll.within(60, () -> inPod("echo moved >>/part/rows"));
    assertRestarts(0);
    host.shell("cat " + NODE + "/volumes/pvc-*/part/rows").succeeds("^old$", "^moved$");

    testbed.step("a restarted container gets the same files");
    inPod("touch /part/exit");
    Poll.within(120, () -> assertRestarts(1));
    Poll.within(60, () -> inPod("echo restarted >>/part/rows"));
    assertHasRows();

    testbed.step("emptying the kubelet's directory loses nothing");
    host.kontiki("down --keep-data --grace-period 0").succeeds();
    host.shell("test -d /var/lib/kubelet/pods && rm -rf /var/lib/kubelet/*").succeeds();
    host.kontiki("up --yes").succeeds();
    assertHasRows();

    testbed.step("after a rollback, the pod gets its data or does not start");
    host.kontiki("down --keep-data --grace-period 0").succeeds();
    host.run(release, "up", "--yes").succeeds();
    if (onOwnDisk) {
      Poll.within(120, () -> cluster.kubectl("describe pod db").succeeds("is missing on node"));
      host.run("mount", "--bind", NODE + "/volumes", NODE + "/kubelet/disks").succeeds();
    }
    assertHasRows();
    cluster.reset(host);
  }

  @Test
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void podsOfTheSampleReadTheirFiles() {
    Host host = testbed.addHost("alpha");
    cluster = new Cluster(host);
    Path archive = LocalCommands.ROOT.resolve("tests/released/" + RELEASE + "/cluster.tar.gz");
    String unpack =
        """
        mkdir -p "$0"
        tar -xzpf "$1" -C "$0"
        sed -i "s|MACHINE-ID|$(cat /etc/machine-id)|; s|KUBECONFIG|$HOME/.kube/config|" "$0/cluster.json"
        """;
    host.run("bash", "-ec", unpack, Host.DATA_DIR, archive.toString()).succeeds();

    cluster.up(host.launcher(), "--isolated");

    Poll.within(
        180, () -> cluster.kubectl("exec -n keep db-0 -- cat /data/file").succeeds("^kept$"));
    Poll.within(
        120,
        () ->
            cluster.kubectl("exec -n stack deployment/app -- cat /files/file").succeeds("^kept$"));
    assertThat(host.shell("cat " + Host.DATA_DIR + "/nodes/kn1/volumes/*/file").output())
        .isEqualTo("kept\nkept");
    cluster.down();
  }

  private void assertHasRows() {
    Poll.within(
        180,
        () ->
            assertThat(inPod("cmp /part/rows /data/part/rows && cat /part/rows"))
                .isEqualTo("old\nmoved\nrestarted"));
  }

  private void assertRestarts(int count) {
    cluster
        .kubectl("get pod db -o jsonpath={.status.containerStatuses[0].restartCount}")
        .succeeds("^" + count + "$");
  }

  private String inPod(String script) {
    return cluster.kubectl("exec db -- sh -c", script).output();
  }
}
