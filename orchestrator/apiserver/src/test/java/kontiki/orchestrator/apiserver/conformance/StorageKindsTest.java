package kontiki.orchestrator.apiserver.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The storage APIs. */
@ExtendWith(ApiServerExtension.class)
class StorageKindsTest {
  private static final String CONDITION = "{'type':'StatusUpdate','status':'True','reason':'E2E'}";

  private static final String VOLUME =
      "'spec':{'capacity':{'storage':'1Gi'},'accessModes':['ReadWriteOnce'],"
          + "'persistentVolumeReclaimPolicy':'Retain','storageClassName':'none',"
          + "'csi':{'driver':'e2e.example.com','volumeHandle':'e2e'}}";

  private static final String CLAIM =
      "'spec':{'accessModes':['ReadWriteOnce'],'storageClassName':'none',"
          + "'resources':{'requests':{'storage':'1Gi'}}}";

  private static final String ATTACHMENT =
      "'spec':{'attacher':'e2e.example.com','nodeName':'n1','source':{'persistentVolumeName':'pv'}}";

  @Test
  @DisplayName(
      "PersistentVolumes CSI Conformance should run through the lifecycle of a PV and a PVC")
  void pvsAndPvcs(ApiFixture api) throws Exception {
    ApiOperationsCheck.of("v1/persistentvolumes", VOLUME).check(api);
    ApiOperationsCheck.of("v1/persistentvolumeclaims", CLAIM).check(api);
  }

  @Test
  @DisplayName("PersistentVolumes CSI Conformance should apply changes to a pv/pvc status")
  void pvAndPvcStatus(ApiFixture api) throws Exception {
    ApiOperationsCheck.of("v1/persistentvolumes", VOLUME)
        .withStatus("'message':'StatusPatched','reason':'E2E'")
        .check(api);
    ApiOperationsCheck.of("v1/persistentvolumeclaims", CLAIM)
        .withStatus("'conditions':[" + CONDITION + "]")
        .check(api);
  }

  @Test
  void pvRecordsPhaseTransitionTime(ApiFixture api) throws Exception {
    String name = "timed-" + api.namespace();
    JsonObject volume =
        api.create(
            ApiFixture.clusterPath("v1/persistentvolumes"),
            "'metadata':{'name':'" + name + "'}," + VOLUME);
    assertThat(volume.stringAt("status", "lastPhaseTransitionTime"))
        .isEqualTo(volume.stringAt("metadata", "creationTimestamp"));
    String status = ApiFixture.clusterPath("v1/persistentvolumes") + "/" + name + "/status";
    String old = "2020-01-01T00:00:00Z";
    String given = "{'status':{'phase':'Available','lastPhaseTransitionTime':'" + old + "'}}";
    assertThat(since(api, status, given)).isEqualTo(old);
    assertThat(since(api, status, "{'status':{'message':'m'}}")).isEqualTo(old);
    assertThat(since(api, status, "{'status':{'phase':'Released'}}")).isGreaterThan(old);
  }

  private static String since(ApiFixture api, String path, String patch) throws Exception {
    return api.client()
        .patch(path, "merge-patch", patch)
        .ok()
        .stringAt("status", "lastPhaseTransitionTime");
  }

  @Test
  void addsProtectionFinalizers(ApiFixture api) throws Exception {
    assertThat(finalizers(api, "v1/persistentvolumeclaims", CLAIM))
        .containsExactly("kubernetes.io/pvc-protection");
    assertThat(finalizers(api, "v1/persistentvolumes", VOLUME))
        .containsExactly("kubernetes.io/pv-protection");
    assertThat(
            finalizers(
                api,
                "storage.k8s.io/v1/volumeattributesclasses",
                "'driverName':'e2e.example.com','parameters':{'iops':'1'}"))
        .containsExactly("kubernetes.io/vac-protection");
  }

  private static List<String> finalizers(ApiFixture api, String resource, String fields)
      throws Exception {
    boolean namespaced = resource.endsWith("claims");
    String path = namespaced ? api.namespacedPath(resource) : ApiFixture.clusterPath(resource);
    String metadata = "'metadata':{'name':'held-" + api.namespace() + "'},";
    return api.create(path, metadata + fields).ensureObject("metadata").strings("finalizers");
  }

  @Test
  @DisplayName("StorageClasses CSI Conformance should run through the lifecycle of a StorageClass")
  void storageClasses(ApiFixture api) throws Exception {
    ApiOperationsCheck.of("storage.k8s.io/v1/storageclasses", "'provisioner':'e2e.example.com'")
        .check(api);
  }

  @Test
  @DisplayName(
      "VolumeAttachment Conformance should run through the lifecycle of a VolumeAttachment")
  void volumeAttachments(ApiFixture api) throws Exception {
    ApiOperationsCheck.of("storage.k8s.io/v1/volumeattachments", ATTACHMENT).check(api);
  }

  @Test
  @DisplayName("VolumeAttachment Conformance should apply changes to a volumeattachment status")
  void volumeAttachmentStatus(ApiFixture api) throws Exception {
    ApiOperationsCheck.of("storage.k8s.io/v1/volumeattachments", ATTACHMENT)
        .withStatusOnly("'attached':true")
        .check(api);
  }

  @Test
  @DisplayName("VolumeAttributesClass should run through the lifecycle of a VolumeAttributesClass")
  void volumeAttributesClasses(ApiFixture api) throws Exception {
    ApiOperationsCheck.of(
            "storage.k8s.io/v1/volumeattributesclasses",
            "'driverName':'e2e.example.com','parameters':{'iops':'1'}")
        .check(api);
  }

  @Test
  @DisplayName("CSIInlineVolumes should run through the lifecycle of a CSIDriver")
  void csiDrivers(ApiFixture api) throws Exception {
    ApiOperationsCheck.of(
            "storage.k8s.io/v1/csidrivers", "'spec':{'volumeLifecycleModes':['Ephemeral']}")
        .check(api);
  }

  @Test
  @DisplayName("CSINodes CSI Conformance should run through the lifecycle of a csinode")
  void csiNodes(ApiFixture api) throws Exception {
    ApiOperationsCheck.of(
            "storage.k8s.io/v1/csinodes",
            "'spec':{'drivers':[{'name':'e2e.example.com','nodeID':'n1','topologyKeys':[]}]}")
        .check(api);
  }
}
