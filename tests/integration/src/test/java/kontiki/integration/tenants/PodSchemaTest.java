package kontiki.integration.tenants;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** No field of a Pod's spec is silently ignored. */
class PodSchemaTest {
  private static final String API = "orchestrator/api/src/main/java/kontiki/orchestrator/api/";
  private static final String ADMISSION =
      "orchestrator/apiserver/src/main/java/kontiki/orchestrator/apiserver/admission/";
  private static final List<String> VOLUME_TYPES =
      List.of(
          "awsElasticBlockStore",
          "azureDisk",
          "azureFile",
          "cephfs",
          "cinder",
          "fc",
          "flexVolume",
          "flocker",
          "gcePersistentDisk",
          "gitRepo",
          "glusterfs",
          "iscsi",
          "photonPersistentDisk",
          "portworxVolume",
          "quobyte",
          "rbd",
          "scaleIO",
          "vsphereVolume");

  private final SchemaCoverage coverage = new SchemaCoverage("v1", "Pod");

  @Test
  void everyFieldIsImplementedOrReported() throws IOException {
    coverage.readBy(
        "node/kubelet",
        "orchestrator/scheduler",
        "orchestrator/client",
        "orchestrator/objects",
        "orchestrator/controllers");
    handledByTheApiServer();
    warnedOf();
    warnedOfAlphaFields();

    // As in Kubernetes, the limit is only copied into the PVC, for its provisioner.
    assertThat(coverage.ignoredFields()).containsExactly("VolumeResourceRequirements.limits");
  }

  private void handledByTheApiServer() throws IOException {
    coverage
        .implementedIn(
            ADMISSION + "ServiceAccountAdmission.java", "PodSpec.automountServiceAccountToken")
        .implementedIn(API + "defaults/PodDefaults.java", "PodSpec.serviceAccount")
        // Validation rejects these.
        .implementedIn(
            API + "validation/ContainerValidation.java",
            "EphemeralContainer.lifecycle",
            "EphemeralContainer.livenessProbe",
            "EphemeralContainer.ports",
            "EphemeralContainer.readinessProbe",
            "EphemeralContainer.resizePolicy",
            "EphemeralContainer.resources",
            "EphemeralContainer.restartPolicy",
            "EphemeralContainer.restartPolicyRules",
            "EphemeralContainer.startupProbe")
        .implementedIn(API + "validation/EnvVarValidation.java", "ObjectFieldSelector.apiVersion")
        .implementedIn(
            API + "validation/VolumeValidation.java", "PersistentVolumeClaimTemplate.metadata")
        // Its warning spells it storageOS, as Kubernetes does.
        .implementedIn(API + "validation/PodWarnings.java", "Volume.storageos");
  }

  private void warnedOfAlphaFields() {
    String volume = "{'volumes':[{%s}]}";
    String source = volume.formatted("'projected':{'sources':[{'%s':{'user':0}}]}");
    String container = "{'containers':[{%s}]}";
    Map.of(
            "ConfigMapVolumeSource", "configMap",
            "DownwardAPIVolumeSource", "downwardAPI",
            "ProjectedVolumeSource", "projected",
            "SecretVolumeSource", "secret")
        .forEach((type, key) ->
            coverage.warnedOf(
                type + ".defaultUser", volume.formatted("'" + key + "':{'defaultUser':1}")));
    coverage
        .warnedOf("KeyToPath.user", volume.formatted("'secret':{'items':[{'user':1}]}"))
        .warnedOf(
            "DownwardAPIVolumeFile.user",
            volume.formatted("'projected':{'sources':[{'downwardAPI':{'items':[{'user':1}]}}]}"))
        .warnedOf("ServiceAccountTokenProjection.user", source.formatted("serviceAccountToken"))
        .warnedOf("ClusterTrustBundleProjection.user", source.formatted("clusterTrustBundle"))
        .warnedOf("PodCertificateProjection.user", source.formatted("podCertificate"))
        .warnedOf("EmptyDirVolumeSource.mode", volume.formatted("'emptyDir':{'mode':0}"))
        .warnedOf(
            "VolumeMount.bindMountOptions",
            container.formatted("'volumeMounts':[{'bindMountOptions':['noexec']}]"))
        .warnedOf("GRPCAction.mode", container.formatted("'startupProbe':{'grpc':{'mode':'TLS'}}"))
        .warnedOf(
            "HTTPGetAction.protocol",
            container.formatted("'livenessProbe':{'httpGet':{'protocol':'HTTP2'}}"))
        .warnedOf("PodSpec.evictionResponders", "{'evictionResponders':[{'name':'a.io/b'}]}");
  }

  private void warnedOf() {
    VOLUME_TYPES.forEach(
        type -> coverage.warnedOf("Volume." + type, "{'volumes':[{'" + type + "':{}}]}"));
    String windows = "'securityContext':{'windowsOptions':{'runAsUserName':'a'}}";

    coverage
        .warnedOf(
            "LifecycleHandler.tcpSocket",
            "{'containers':[{'lifecycle':{'preStop':{'tcpSocket':{'port':1}}}}]}")
        .warnedOf(
            "PodSecurityContext.seLinuxChangePolicy",
            "{'securityContext':{'seLinuxChangePolicy':'MountOption'}}")
        .warnedOf("PodSecurityContext.windowsOptions", "{" + windows + "}")
        .warnedOf("SecurityContext.windowsOptions", "{'containers':[{" + windows + "}]}")
        .warnedOf("PodSpec.schedulingGroup", "{'schedulingGroup':{'podGroupName':'a'}}");
  }
}
