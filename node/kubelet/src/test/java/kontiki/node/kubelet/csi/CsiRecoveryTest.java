package kontiki.node.kubelet.csi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.storage.CSIDriver;
import io.fabric8.kubernetes.api.model.storage.CSINode;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachment;
import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import kontiki.node.csi.pb.NodeServiceCapability.RPC.Type;
import kontiki.node.kubelet.FakeNode;
import kontiki.node.kubelet.KubeletUnderTest;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.objects.volume.VolumeAttachments;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CsiRecoveryTest {
  private static final String DRIVER = "disks.test";

  @TempDir private Path directory;

  @Test
  void infeasibleExpansionIsReportedAndNotRetried() throws IOException {
    try (VolumeFixture node = new VolumeFixture(directory)) {
      FakeCsiDriver driver = node.driver(DRIVER, "{}", Type.EXPAND_VOLUME);
      node.createBoundClaim(DRIVER, "data", "{}");
      var claims = node.client().resource(PersistentVolumeClaim.class).inNamespace("default");
      claims.mergePatchStatus(
          "data",
          Map.of(
              "status",
              Map.of("allocatedResourceStatuses", Map.of("storage", "NodeResizePending"))));
      Pod pod = node.pod("a", "data", "{}");
      driver.fail("expand");
      assertThatThrownBy(() -> node.prepare(pod)).hasMessageContaining("INTERNAL");
      assertThat(claims.get("data").getStatus().toString()).contains("NodeResizeInProgress");

      // The volume is mounted by now, so another failure does not affect the pod.
      driver.failure = Status.OUT_OF_RANGE;
      driver.fail("expand");
      node.prepare(pod);
      assertThat(claims.get("data").getStatus().toString())
          .containsOnlyOnce("NodeResizeError")
          .contains("NodeResizeInfeasible");
      node.prepare(pod);
      assertThat(driver.calls("data")).filteredOn("expand"::equals).hasSize(2);
    }
  }

  @Test
  @Tag("long")
  void podFailsAndLimitFallsWhenNoMoreVolumesCanBeAttached() throws IOException {
    try (FakeNode node = FakeNode.start(directory);
        FakeCsiDriver driver =
            new FakeCsiDriver(DRIVER, directory.resolve("kubelet"), directory.resolve("driver"))) {
      ApiClient client = node.kubelet().client();
      StorageObjectFactory objects = new StorageObjectFactory(client, DRIVER);
      objects.createCsiDriver(true);
      objects.createBoundClaim("data", "Filesystem");
      KubeletUnderTest.await(
          () -> "not registered", () -> driver.calls(DRIVER).contains("registered"));
      client
          .resource(CSIDriver.class)
          .mergePatch(DRIVER, Map.of("spec", Map.of("nodeAllocatableUpdatePeriodSeconds", 3600)));
      client
          .resource(VolumeAttachment.class)
          .create(
              KubeletUnderTest.yaml(
                  VolumeAttachment.class,
                  "{metadata: {name: %s}, status: {attachError: {errorCode: 8}}}"
                      .formatted(VolumeAttachments.name(DRIVER, "data", KubeletUnderTest.NODE))));
      driver.maxVolumes = 3;
      node.kubelet()
          .create(
              "a",
              StorageObjectFactory.pod(
                  FakeNode.container().build(), StorageObjectFactory.volume("data")));

      assertThat(node.kubelet().await("a", "failed", Pods::isFinished).getStatus().getReason())
          .isEqualTo("VolumeAttachmentLimitExceeded");
      assertThat(
              client
                  .resource(CSINode.class)
                  .get(KubeletUnderTest.NODE)
                  .getSpec()
                  .getDrivers()
                  .getFirst()
                  .getAllocatable()
                  .getCount())
          .isEqualTo(3);
    }
  }
}
