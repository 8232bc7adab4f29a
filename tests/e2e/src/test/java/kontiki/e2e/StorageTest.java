package kontiki.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.SharedCluster;
import kontiki.e2e.fixture.TestNamespace;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Pods use local and provisioned volumes. */
@Tag("cluster")
class StorageTest {
  @RegisterExtension static final SharedCluster CLUSTER = SharedCluster.perJvm();

  @Test
  void aPodIsScheduledToTheNodeOfItsLocalVolumeAndKeepsItsData(TestNamespace namespace) {
    namespace.host().run("mkdir", "-m", "0777", "/var/lib/local-disk").succeeds();
    namespace.applyResource("storage/local-volume.yaml");
    Pod pod = namespace.awaitReadyPods(1, "app=diary").getFirst();
    assertThat(pod.getSpec().getNodeName()).isEqualTo("kn2");
    namespace
        .kubectl("get pv")
        .succeeds("disk-1 .* Bound +" + namespace.name() + "/data-diary-0 +disks");

    Poll.within(20, () -> namespace.exec("diary-0", "grep -c started /data/diary").succeeds("^1$"));
    namespace.kubectl("delete pod diary-0").succeeds();
    namespace.awaitReadyPods(1, "app=diary");
    Poll.within(20, () -> namespace.exec("diary-0", "grep -c started /data/diary").succeeds("^2$"));

    namespace.kubectl("delete --timeout=60s statefulset/diary pvc/data-diary-0").succeeds();
    Poll.within(30, () -> namespace.kubectl("get pv disk-1").succeeds("Released"));
    namespace.kubectl("delete --timeout=60s pv/disk-1 storageclass/disks").succeeds();
  }

  @Test
  void aPvcOfTheDefaultClassIsProvisionedAndDeletedWithItsDirectory(TestNamespace namespace) {
    namespace.applyResource("storage/writer.yaml");
    String node = namespace.awaitReadyPods(1, "app=writer").getFirst().getSpec().getNodeName();
    Poll.within(20, () -> namespace.exec("writer", "grep -c kept /data/file").succeeds("^1$"));
    namespace.kubectl("get pvc").succeeds("scratch +Bound +pvc-.* +standard");
    String volume = namespace.get(PersistentVolumeClaim.class, "scratch").getSpec().getVolumeName();
    String directory = "%s/nodes/%s/volumes/%s".formatted(Host.DATA_DIR, node, volume);
    namespace.host().run("ls", directory).succeeds("^file$");

    namespace.kubectl("delete --timeout=60s pod/writer pvc/scratch").succeeds();
    Poll.within(60, () -> namespace.host().run("ls", directory).fails("No such file"));
    Poll.within(30, () -> namespace.kubectl("get pv", volume).fails("NotFound"));
  }

  @Test
  void theVolumesOfAPodMoveTogetherAndShowTheirUsage(TestNamespace namespace) {
    namespace.applyResource("storage/two-volumes.yaml");
    String from = namespace.awaitReadyPods(1, "app=pair").getFirst().getSpec().getNodeName();
    String to = from.equals("kn1") ? "kn2" : "kn1";
    namespace.exec("pair-0", "dd if=/dev/urandom of=/data/large bs=1M count=3").succeeds();
    String checksum = namespace.exec("pair-0", "md5sum /data/large").output();

    namespace
        .ctl("move pvc/data-pair-0")
        .succeeds("data-pair-0 and PVC .*index-pair-0 from node " + from, "moved to node " + to);

    assertThat(namespace.pods("app=pair").getFirst().getSpec().getNodeName()).isEqualTo(to);
    assertThat(namespace.exec("pair-0", "md5sum /data/large").output()).isEqualTo(checksum);
    Poll.within(20, () -> namespace.exec("pair-0", "grep -c . /index/starts").succeeds("^2$"));
    namespace.ctl("claims").succeeds("^data-pair-0 +Bound +1Mi +3.0Mi +0 +standard +" + to);
    namespace.ctl("disks " + to).succeeds("DATASTORE", "data-pair-0 +3.0 MiB +1.0 MiB +no");
    Poll.within(
        20,
        () ->
            namespace.ctl("claims --deleted").succeeds("^index-pair-0 .* " + from + " .* moved$"));
  }
}
