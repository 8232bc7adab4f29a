package kontiki.e2e;

import static kontiki.e2e.fixture.Poll.within;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.NamespaceHost;
import kontiki.e2e.fixture.Testbed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The everyday restores and deletions, in a running cluster of {@code up}. */
@Tag("long")
class VolumeRestoreTest {
  private static final String APP =
      """
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: {name: %1$s, namespace: shop}
      spec:
        selector: {matchLabels: {app: %1$s}}
        template:
          metadata: {labels: {app: %1$s}}
          spec:
            terminationGracePeriodSeconds: 0
            containers: [{name: main, image: kontiki/kubia, volumeMounts: [{name: data, mountPath: /data}]}]
        volumeClaimTemplates:
        - metadata: {name: data}
          spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
      """;

  private static final String READER =
      """
      apiVersion: v1
      kind: Pod
      metadata: {name: reader, namespace: shop}
      spec:
        terminationGracePeriodSeconds: 0
        volumes: [{name: data, persistentVolumeClaim: {claimName: old}}]
        containers: [{name: main, image: kontiki/kubia, volumeMounts: [{name: data, mountPath: /data}]}]
      """;

  private static final String STATIC_VOLUME =
      """
      apiVersion: v1
      kind: PersistentVolume
      metadata: {name: files}
      spec: {accessModes: [ReadWriteOnce], capacity: {storage: 1Gi}, hostPath: {path: /srv/files}}
      ---
      apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: files, namespace: shop}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}, storageClassName: ""}
      """;

  @RegisterExtension final Testbed testbed = new Testbed(NamespaceHost::new);

  private Host host;
  private Cluster cluster;

  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void eachTakesOneCommand() {
    host = testbed.addHost("alpha");
    cluster = new Cluster(host);
    cluster.up(host.launcher(), "--isolated");
    host.shell("mkdir /var/lib/backups; echo a-passphrase >/var/lib/phrase").succeeds();
    host.kontiki(
            "backup configure /var/lib/backups --schedule off --passphrase-file /var/lib/phrase")
        .succeeds();
    cluster.kubectl("create namespace shop").succeeds();
    cluster.apply(APP.formatted("db"));
    cluster.apply(STATIC_VOLUME);
    write("db-0", "monday");
    String monday = backUp();
    write("db-0", "tuesday");
    host.kontiki("backup show").succeeds("shop +\\d+", "shop/data-db-0 +\\S+ ago");

    restoreClaims(monday);
    restoreDeletedNamespace(monday);
    deleteBackups(monday);
    testbed.step("a deleted PVC gets the data back that its node has kept");
    write("db-0", "thursday");
    cluster.kubectl("-n shop delete statefulset/db pvc/data-db-0").succeeds();
    host.kontiki("backup restore -n shop --pvc data-db-0 --kept-volumes").succeeds("took back");
    cluster.apply(APP.formatted("db"));
    assertHas("db-0", "thursday");
    cluster.down();
  }

  private void restoreClaims(String monday) {
    testbed.step("a PVC is restored under another name, and in place");
    String restore = "backup restore -n shop --pvc data-db-0 --id " + monday;
    host.kontiki(restore + " --as old").succeeds("PVC shop/old is restored");
    host.kontiki(restore + " --as old").fails("the PVC old exists");
    cluster.apply(READER);
    assertHas("reader", "monday");
    assertHas("db-0", "tuesday");
    host.kontiki(restore + " --to-node beta").fails("already has a volume on node");
    host.kontiki(restore).succeeds("deleted pod db-0", "ctl undo pvc/data-db-0 -n shop");
    assertHas("db-0", "monday");
    undoReplacement();
    backUp();
    host.kontiki("backup restore -n shop --pvc old").fails("delete them first: reader");

    cluster.kubectl("-n shop delete pod/reader pvc/old").succeeds();
    cluster.apply(
        """
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata: {name: old, namespace: shop}
        spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}, volumeName: pvc-0123456789}
        """);
    host.kontiki("backup restore -n shop --pvc old").fails("has no volume of its own");
  }

  private void undoReplacement() {
    testbed.step("the replaced data is listed, and comes back for its own namespace only");
    String first = replacedVolume();
    String node = cluster.kubectl("get nodes -o jsonpath={.items[0].metadata.name}").output();
    String request = "/deletedvolumes/v1/namespaces/%s?node=" + node + "&volume=" + first;
    cluster.kubectl("create -f /dev/null --raw", request.formatted("default")).fails("not found");
    cluster.kubectl("-n shop create rolebinding view --clusterrole=view --user=viewer").succeeds();
    cluster
        .kubectl("create --as=viewer -f /dev/null --raw", request.formatted("shop"))
        .fails("forbidden");
    host.kontiki("ctl undo pvc/data-db-0 -n shop --dry-run").succeeds("dry run");
    assertThat(replacedVolume()).isEqualTo(first);
    host.kontiki("ctl undo pvc/data-db-0 -n shop").succeeds("pod/db-0 deleted");
    assertHas("db-0", "tuesday");
    String second = replacedVolume();
    host.kontiki("ctl undo pvc/data-db-0 -n shop").fails("add --volume " + second);
    host.kontiki("ctl claims -n shop --purge data-db-0").fails("use --yes");
    host.kontiki("ctl claims -n shop --yes --purge", "").fails("needs the name");
    host.kontiki("ctl claims -n shop --yes --purge " + second).succeeds("purged");

    testbed.step("what release 1.1.0 has replaced belongs to the PVC, and does not expire");
    String volume =
        cluster.kubectl("-n shop get pvc data-db-0 -o jsonpath={.spec.volumeName}").output();
    host.shell(
            "cd %s/nodes/*/volumes; old=.replaced-%s-$(date +%%s)000; mkdir -m 777 $old; echo sunday >$old/file"
                .formatted(Host.DATA_DIR, volume))
        .succeeds();
    host.kontiki("ctl claims --deleted -n shop").succeeds("^data-db-0 .* purged +replaced$");
    host.kontiki("ctl claims --deleted -n default").succeeds("No deleted PVCs");
    host.kontiki("ctl undo pvc/data-db-0 -n shop").succeeds();
    assertHas("db-0", "sunday");

    testbed.step("data from before the PVC existed is listed only for administrators");
    host.shell("cd %s/nodes/*/volumes; mkdir .replaced-%s-1000".formatted(Host.DATA_DIR, volume))
        .succeeds();
    host.kontiki("ctl claims --deleted -A").succeeds("^<unknown> .* 1970-");
    assertThat(host.kontiki("ctl claims --deleted -n shop").output()).doesNotContain("1970-");
  }

  private String replacedVolume() {
    return host.kontiki("ctl claims --deleted -n shop")
        .succeeds("^data-db-0 +pvc-\\S+ +1Gi .* replaced$")
        .output()
        .replaceFirst("(?s).*data-db-0 +(\\S+).*", "$1");
  }

  private void restoreDeletedNamespace(String monday) {
    testbed.step("a deleted namespace gets the data back that its node has kept");
    cluster.apply(APP.formatted("new"));
    write("new-0", "not in any backup");
    write("db-0", "wednesday");
    cluster.kubectl("delete namespace shop").succeeds();
    host.kontiki("backup restore -n shop --id " + monday).fails("keep newer data");
    host.kontiki("backup restore -n shop")
        .succeeds("took back shop/data-new-0", "retained PV files");
    within(60, () -> cluster.kubectl("-n shop get pvc files").succeeds("Bound +files"));
    cluster.apply(APP.formatted("new"));
    assertHas("db-0", "wednesday");
    assertHas("new-0", "not in any backup");
  }

  private void deleteBackups(String monday) {
    testbed.step("the last copy of a deleted PVC outlasts its backups, until it is discarded");
    host.kontiki("backup rm --yes " + monday).succeeds("deleted backup " + monday);
    host.kontiki("backup configure --keep 1").succeeds();
    backUp();
    cluster.kubectl("-n shop delete statefulset/new pvc/data-new-0").succeeds();
    within(120, () -> assertThat(cluster.kubectl("get pv").output()).doesNotContain("data-new-0"));
    String last = backUp();
    host.kontiki("backup ls").succeeds("shop/data-new-0 .* this copy is kept");
    host.kontiki("backup rm " + last).fails("would lose the newest good copy");
    host.kontiki("backup restore -n shop --pvc data-new-0 --backup-volumes")
        .succeeds("from backup");
    cluster.apply(APP.formatted("new"));
    assertHas("new-0", "not in any backup");
    host.kontiki("backup rm --yes --deleted shop").succeeds("will not have shop/data-new-0");
    backUp();
    assertThat(host.kontiki("backup ls").output()).doesNotContain("this copy is kept");
  }

  private void write(String pod, String text) {
    within(
        120,
        () ->
            cluster
                .kubectl("-n shop exec " + pod + " -- sh -c", "echo " + text + " >/data/file")
                .succeeds());
  }

  private void assertHas(String pod, String text) {
    within(
        120,
        () ->
            cluster
                .kubectl("-n shop exec " + pod + " -- cat /data/file")
                .succeeds("^" + text + "$"));
  }

  /** Returns the backup's ID. */
  private String backUp() {
    return host.kontiki("backup create").output().replaceFirst("(?s).*Backup (\\S+) is in.*", "$1");
  }
}
