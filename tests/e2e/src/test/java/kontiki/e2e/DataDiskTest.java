package kontiki.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.NamespaceHost;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.TestNamespace;
import kontiki.e2e.fixture.Testbed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The volumes of an existing cluster go to a data disk, which one of them then fills. */
@Tag("long")
class DataDiskTest {
  private static final String DISK = "/var/lib/data-disk";

  @RegisterExtension final Testbed testbed = new Testbed(NamespaceHost::new);

  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void volumesMoveToTheDiskAndOneCannotFillItForTheOthers() {
    Host host = testbed.addHost("alpha");
    host.shell(
            "mkdir %1$s /var/lib/tiny; mount -t tmpfs -o size=200m disk %1$s; mount -t tmpfs -o size=1m tiny /var/lib/tiny"
                .formatted(DISK))
        .succeeds();
    Cluster cluster = new Cluster(host);
    cluster.up(host.launcher(), "--isolated");
    TestNamespace namespace = cluster.namespace("default");
    namespace.applyResource("storage/two-volumes.yaml");
    namespace.awaitReadyPods(1, "app=pair");
    namespace.exec("pair-0", "dd if=/dev/urandom of=/index/large bs=1M count=2").succeeds();
    String checksum = namespace.exec("pair-0", "md5sum /index/large").output();

    testbed.step("a running cluster and a disk that is too small are refused");
    host.kontiki("up --volume-dir " + DISK).fails("down --keep-data");
    host.kontiki("down --keep-data").succeeds();
    host.kontiki("up --volume-dir /var/lib/tiny").fails("stay where they are.*has room for");

    testbed.step("the volumes are copied, and a new node uses the disk too");
    host.kontiki("up --nodes 2 --volume-dir " + DISK)
        .succeeds("volumes of kn1 are in " + DISK, "volumes of kn2 are in " + DISK);
    Poll.within(
        120,
        () ->
            assertThat(namespace.exec("pair-0", "md5sum /index/large").output())
                .isEqualTo(checksum));
    host.run("find", Host.DATA_DIR + "/nodes/kn1", "-xdev", "-name", "large").lacks("large");
    namespace.ctl("disks kn1").succeeds("^kn1 +" + DISK + " +200");

    testbed.step("a volume that does not fit gets no node");
    namespace.kubectl("create namespace other").succeeds();
    TestNamespace other = cluster.namespace("other");
    other.apply(
        """
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata: {name: huge}
        spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
        ---
        apiVersion: v1
        kind: Pod
        metadata: {name: huge, labels: {app: huge}}
        spec:
          terminationGracePeriodSeconds: 1
          volumes: [{name: data, persistentVolumeClaim: {claimName: huge}}]
          containers: [{name: main, image: kontiki/kubia, volumeMounts: [{name: data, mountPath: /data}]}]
        """);
    Poll.within(
        60,
        () -> other.kubectl("get events").succeeds("2 node.s. did not have enough free storage"));
    other.kubectl("annotate pvc huge node-disk.kontiki.io/overcommit=true").succeeds();
    other.awaitReadyPods(1, "app=huge");

    testbed.step("a volume outgrows its request, and fills the disk");
    namespace.exec("pair-0", "dd if=/dev/zero of=/data/large bs=1M count=50").succeeds();
    Poll.within(
        90, () -> namespace.ctl("problems").fails("holds 50.0 MiB but requests only 1.0 MiB"));
    namespace.exec("pair-0", "dd if=/dev/zero of=/data/larger bs=1M count=143").succeeds();
    Poll.within(
        90,
        () ->
            namespace
                .kubectl("get events")
                .succeeds("Evicted .*nearly full", "FailedMount .*nearly full"));
    host.kontiki("ctl problems -A")
        .fails(
            "(?s)disk " + DISK + " of node kn1 .*users are PVC default/data-pair-0.*^2 problems");
    other.exec("huge", "true").succeeds();

    testbed.step("a larger request lets the pod run, and adds no space");
    namespace
        .kubectl("patch pvc data-pair-0 -p", "spec: {resources: {requests: {storage: 500Gi}}}")
        .succeeds();
    Poll.within(60, () -> namespace.kubectl("get events").succeeds("ExpansionAddsNoSpace"));
    Poll.within(180, () -> namespace.exec("pair-0", "rm /data/larger").succeeds());

    testbed.step("deleting the cluster empties the disk");
    cluster.down();
    assertThat(host.run("ls", "-A", DISK).output()).isEmpty();
  }
}
