package kontiki.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.TimeUnit;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.NamespaceHost;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.Release;
import kontiki.e2e.fixture.Result;
import kontiki.e2e.fixture.Testbed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Deletes PVCs of the default StorageClass, and restores them as an editor of their namespace. */
@Tag("long")
class VolumeUndoTest {
  private static final String KUBELET = Host.DATA_DIR + "/nodes/alpha/kubelet";
  private static final String ADMIN = "--kubeconfig=" + Host.DATA_DIR + "/admin.kubeconfig";
  private static final String EDITOR = "--kubeconfig=/var/lib/editor.kubeconfig";
  private static final String PVC =
      """
      apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: %s, labels: {tier: db}, annotations: {%s}}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 100Mi}}, %s}
      """;
  private static final String POD =
      """
      apiVersion: v1
      kind: Pod
      metadata: {name: %1$s}
      spec:
        terminationGracePeriodSeconds: 1
        volumes: [{name: data, persistentVolumeClaim: {claimName: %1$s}}]
        containers: [{name: main, image: kontiki/kubia, volumeMounts: [{name: data, mountPath: /data}]}]
      """;
  private static final String ON_ALPHA = "volume.kubernetes.io/selected-node: alpha";

  @RegisterExtension final Testbed testbed = new Testbed(NamespaceHost::new);

  private Host host;
  private Cluster cluster;

  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void onlyItsNamespaceGetsTheDataBack() {
    host = testbed.addHost("alpha");
    cluster = new Cluster(host);
    cluster.init();
    createNamespace("shop");

    testbed.step("the PV is deleted, and the data is kept");
    String volume = createVolume("data", "echo invoices >/data/file");
    String revision = kubectl("get pvc data -o jsonpath={.metadata.resourceVersion}").output();
    delete("data", volume);
    ctl("claims --deleted").succeeds("^data +" + volume + " +100Mi +alpha");
    ctl("claims --deleted -A").fails("forbidden");
    ctl("claims --deleted -n default").fails("forbidden");
    cluster
        .kubectl("create rolebinding viewer --clusterrole=view --user=viewer -n shop")
        .succeeds();
    String path = "/deletedvolumes/v1/namespaces/shop";
    Poll.within(30, () -> cluster.kubectl("get --as=viewer --raw", path).succeeds(volume));
    cluster
        .kubectl("delete --as=viewer --raw", path + "?node=alpha&volume=" + volume)
        .fails("forbidden");

    testbed.step("an editor restores it, with and without a revision");
    ctl("undo pvc/data --to=" + revision).succeeds("recreated with the data of " + volume);
    assertThat(inNewPod("data", "cat /data/file")).isEqualTo("invoices");
    ctl("claims --deleted").succeeds("No deleted PVCs");
    ctl("undo pvc/data").fails("exists");
    delete("data", volumeOf("data"));
    ctl("undo pvc/data").succeeds();
    assertThat(inNewPod("data", "cat /data/file")).isEqualTo("invoices");
    kubectl("get pvc -l tier=db").succeeds("^data +Bound");

    testbed.step("two PVCs of one name, and a purge");
    String first = volumeOf("data");
    delete("data", first);
    String second = createVolume("data", "echo drafts >/data/file");
    revision = kubectl("get pvc data -o jsonpath={.metadata.resourceVersion}").output();
    delete("data", second);
    ctl("undo pvc/data").fails("choose one with --volume");
    ctl("claims --yes --purge " + second).succeeds("purged");
    Poll.within(30, () -> assertThat(filesOnDisk()).isEqualTo("invoices"));
    ctl("undo pvc/data --to=" + revision).fails("no data is kept");
    ctl("undo pvc/data --volume=" + first).succeeds();
    assertThat(inNewPod("data", "cat /data/file")).isEqualTo("invoices");

    testbed.step("another namespace cannot get a volume that is in use");
    String last = volumeOf("data");
    createNamespace("other");
    assertGetsNothing(last);
    cluster.kubectl("delete namespace shop other").succeeds();
    awaitPvDeleted(last);

    testbed.step("a recreated namespace cannot get the deleted volume");
    createNamespace("shop");
    assertGetsNothing(last);
    assertThat(filesOnDisk()).isEqualTo("invoices");
    String listed = "^shop \\(deleted\\) +data +" + last;
    host.kontiki("ctl claims --deleted -A", ADMIN).succeeds(listed);

    testbed.step("the data outlasts a power loss");
    host.powerOff();
    cluster.powerOn(host);
    Poll.within(120, () -> host.kontiki("ctl claims --deleted -A", ADMIN).succeeds(listed));
    cluster.reset(host);
  }

  @Test
  @Timeout(value = 15, unit = TimeUnit.MINUTES)
  void diskPressureFreesTheOldestVolumeAndEvictsNoPod() {
    host = testbed.addHost("alpha");
    cluster = new Cluster(host);
    host.shell("mkdir -p %1$s; mount -t tmpfs -o size=100m tmpfs %1$s".formatted(KUBELET))
        .succeeds();
    cluster.init();
    createNamespace("shop");
    for (String name : List.of("older", "newer")) {
      delete(name, createVolume(name, "head -c 30m /dev/zero >/data/file"));
    }

    testbed.step("a pod fills the disk");
    createVolume("live", "head -c 36m /dev/zero >/data/file");
    Poll.within(
        60,
        () ->
            assertThat(ctl("claims --deleted").output()).contains("newer").doesNotContain("older"));
    kubectl("get pod live").succeeds("1/1 +Running");
    assertThat(kubectl("get events").output()).doesNotContain("Evicted");
    ctl("undo pvc/older").fails("no data is kept");

    testbed.step("an administrator purges the other");
    String volume = ctl("claims --deleted").output().lines().toList().getLast().split(" +")[1];
    host.kontiki("ctl claims -A --yes --purge " + volume, ADMIN).succeeds("purged");
    Poll.within(
        30, () -> host.shell("find " + KUBELET + "/disks -name file | wc -l").succeeds("^1$"));
    cluster.reset(host);
  }

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void deletedVolumesOutlastAnUpgradeAndARollback() {
    String release = Release.launcher(testbed, Release.LAST);
    host = testbed.addHost("alpha");
    cluster = new Cluster(host);
    host.run(release, "init", "--yes").succeeds();
    createNamespace("shop");
    delete("data", createVolume("data", "echo invoices >/data/file"));

    testbed.step("this version restores what the last release kept");
    host.kontiki("upgrade apply --yes").succeeds();
    Poll.within(120, () -> ctl("claims --deleted").succeeds("^data "));
    ctl("undo pvc/data").succeeds();
    assertThat(inNewPod("data", "cat /data/file")).isEqualTo("invoices");

    testbed.step("the last release restores what this version kept");
    delete("data", volumeOf("data"));
    host.run(release, "upgrade", "apply", "--yes").succeeds();
    Poll.within(
        120, () -> host.run(release, "ctl", "claims", "--deleted", EDITOR).succeeds("^data "));
    host.run(release, "ctl", "undo", "pvc/data", EDITOR).succeeds();
    assertThat(inNewPod("data", "cat /data/file")).isEqualTo("invoices");
    cluster.reset(host);
  }

  /** Names the volume in every way that an editor can. */
  private void assertGetsNothing(String volume) {
    ctl("claims --deleted").succeeds("No deleted PVCs");
    ctl("undo pvc/data").fails("no data is kept");
    String namespace = kubectl("config view --minify -o jsonpath={..namespace}").output();
    kubectl(
            "delete --raw",
            "/deletedvolumes/v1/namespaces/%s?node=alpha&volume=%s".formatted(namespace, volume))
        .fails("not found");

    String source =
        "dataSourceRef: {apiGroup: node-disk.kontiki.io, kind: DeletedVolume, name: %s}";
    apply(PVC.formatted("by-source", ON_ALPHA, source.formatted(volume)));
    apply(PVC.formatted("by-name", ON_ALPHA, "volumeName: " + volume));
    String annotations =
        "%s, node-disk.kontiki.io/to-be-restored-from: %2$s,"
            + " node-disk.kontiki.io/to-be-copied-from: %2$s";
    apply(PVC.formatted("by-annotation", annotations.formatted(ON_ALPHA, volume), ""));
    assertThat(inNewPod("by-annotation", "ls -A /data")).isEmpty();
    Poll.within(60, () -> kubectl("describe pvc by-source").succeeds("no such deleted volume"));
    kubectl("get pvc").succeeds("^by-source +Pending", "^by-name +Pending");
  }

  /** Creates a namespace, and makes {@link #EDITOR} the kubeconfig of an editor in it. */
  private void createNamespace(String name) {
    cluster.kubectl("create namespace", name).succeeds();
    cluster.kubectl("create serviceaccount editor -n", name).succeeds();
    cluster
        .kubectl(
            "create rolebinding editor --clusterrole=edit --serviceaccount=%1$s:editor -n %1$s"
                .formatted(name))
        .succeeds();
    host.write(
        "/var/lib/editor.kubeconfig", cluster.kubectl("config view --raw --flatten").output());
    String token = cluster.kubectl("create token editor -n", name).output();
    kubectl("config set-credentials editor --token", token).succeeds();
    kubectl("config set-context --current --user=editor --namespace", name).succeeds();
    Poll.within(60, () -> kubectl("get serviceaccount default").succeeds());
  }

  private String createVolume(String name, String script) {
    apply(PVC.formatted(name, "", ""));
    inNewPod(name, script);
    return volumeOf(name);
  }

  private String volumeOf(String pvc) {
    return kubectl("get pvc -o jsonpath={.spec.volumeName}", pvc).output();
  }

  private String inNewPod(String pvc, String script) {
    apply(POD.formatted(pvc));
    kubectl("wait --for=condition=Ready --timeout=180s pod", pvc).succeeds();
    return kubectl("exec " + pvc + " -- sh -c", script).output();
  }

  private void delete(String pvc, String volume) {
    kubectl("delete pod,pvc", pvc).succeeds();
    awaitPvDeleted(volume);
  }

  private void awaitPvDeleted(String volume) {
    Poll.within(60, () -> cluster.kubectl("get pv", volume).fails("not found"));
  }

  private String filesOnDisk() {
    return host.shell("find " + Host.DATA_DIR + "/nodes/alpha/volumes -name file -exec cat {} +")
        .output();
  }

  private void apply(String yaml) {
    host.run(Host.DEFAULT_TIMEOUT, yaml, cluster.kubectlCommand("apply -f -", EDITOR)).succeeds();
  }

  /** The last {@code --kubeconfig} overrides the administrator's. */
  private Result kubectl(String line, String... more) {
    return cluster.kubectl(EDITOR + " " + line, more);
  }

  private Result ctl(String line) {
    return host.kontiki("ctl " + line, EDITOR);
  }
}
