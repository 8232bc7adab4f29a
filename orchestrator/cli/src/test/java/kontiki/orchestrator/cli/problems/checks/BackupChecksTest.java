package kontiki.orchestrator.cli.problems.checks;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.objects.volume.NodeDisk;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackupChecksTest {
  private static final Set<String> ADMIN = Set.of(BackupChecks.STATUS_IS_READ, "StorageClass");
  private static final String SCHEDULED =
      "- {kind: ConfigMap, metadata: {namespace: kube-system, name: kontiki-backups}, data:"
          + " {next-run: '7'}}\n";
  private static final String EXCLUDED = "labels: {velero.io/exclude-from-backup: 'true'}";
  private static final String WORKLOAD =
      """
      - {kind: Deployment, metadata: {namespace: shop, name: db}, spec: {replicas: 0, template: {metadata: {}, spec: {
          hostPID: true, volumes: [{name: data, hostPath: {path: /srv/db}}],
          containers: [{name: db, volumeMounts: [{name: data, mountPath: /data}]}]}}}}
      """;

  private static String pvc(String namespace, String type, String metadata) {
    return """
    - {kind: PersistentVolumeClaim, metadata: {namespace: %s, name: data, %s},
       spec: {storageClassName: %s, accessModes: [ReadWriteOnce]}, status: {phase: Bound}}
    """
        .formatted(namespace, metadata, type);
  }

  /** Returns the severity, the number of problems and the summary of each root cause. */
  private static List<String> causes(Set<String> completeKinds, String yaml) {
    String classes =
        """
        - {kind: StorageClass, metadata: {name: standard}, provisioner: %s}
        - {kind: StorageClass, metadata: {name: nfs}, provisioner: nfs.csi.k8s.io}
        """
            .formatted(NodeDisk.DRIVER);
    List<JsonObject> objects =
        ProblemFinderTest.objects(classes + yaml).stream()
            .map(object -> ObjectTrimmer.trim(object.string("kind"), "", object))
            .toList();
    List<Problem> problems =
        new ProblemFinder(
                new ClusterSnapshot(ProblemFinderTest.NOW, objects, List.of(), completeKinds, ""))
            .find((object, reason) -> {
              throw new AssertionError(object + ": " + reason);
            });
    return RootCauseResolver.group(problems).stream()
        .filter(group -> group.getFirst().name().equals(BackupChecks.NAME))
        .map(group ->
            "%s %d %s"
                .formatted(group.getFirst().severity(), group.size(), group.getFirst().cause()))
        .toList();
  }

  @Test
  void aClusterWithoutBackupsHasOneCauseForAllItsVolumes() {
    assertThat(causes(ADMIN, pvc("shop", "standard", "") + pvc("blog", "standard", "")))
        .containsExactly("WARNING 2 the volume has no copy, because no full backups are scheduled");
  }

  @Test
  void aNewVolumeIsOnlyANoteIfABackupMayBeScheduled() {
    String fresh = pvc("shop", "standard", "creationTimestamp: @3600");
    String old = pvc("shop", "standard", "creationTimestamp: @200000");
    String cause = " 1 no backup has copied the volume yet";

    assertThat(causes(ADMIN, SCHEDULED + fresh)).containsExactly("INFO" + cause);
    assertThat(causes(ADMIN, SCHEDULED + old)).containsExactly("WARNING" + cause);
    assertThat(causes(Set.of(), fresh)).as("for a tenant").containsExactly("INFO" + cause);
    assertThat(causes(Set.of(), old)).as("for a tenant").containsExactly("WARNING" + cause);
  }

  @ParameterizedTest
  @CsvSource({"nfs", "manual", "\"\""})
  void aVolumeOfAnotherDriverIsReportedBeforeAnyBackupHasLeftItOut(String type) {
    assertThat(causes(ADMIN, SCHEDULED + pvc("shop", type, "")))
        .singleElement()
        .asString()
        .startsWith("WARNING")
        .contains("no CSI, NFS, local or hostPath volume");
  }

  @Test
  void aVolumeWithACopyOrWithoutNeedForOneIsNotReported() {
    String volumes =
        pvc("copied", "standard", "annotations: {backup.kontiki.io/last-good-copy: @60}")
            + pvc(
                "excluded", "nfs", EXCLUDED + ", annotations: {backup.kontiki.io/problem: failed}")
            + pvc("ephemeral", "standard", "ownerReferences: [{kind: Pod, name: p}]")
            + pvc("read-only", "nfs", "").replace("ReadWriteOnce", "ReadOnlyMany")
            + pvc("unused", "standard", "").replace("Bound", "Pending");

    assertThat(causes(ADMIN, volumes)).isEmpty();
  }

  @Test
  void nothingIsReportedInAnotherDistribution() {
    assertThat(causes(Set.of("ClusterRole"), pvc("shop", "nfs", "") + WORKLOAD)).isEmpty();
  }

  @Test
  void aWorkloadWithAVolumeOfItsOwnIsReportedEvenWhileItIsStopped() {
    assertThat(causes(ADMIN, WORKLOAD))
        .containsExactly(
            "WARNING 1 it writes to the hostPath volume /srv/db, which no backup copies");
    assertThat(causes(ADMIN, WORKLOAD.replace("hostPath: {", "nfs: {server: nas, ")))
        .containsExactly("WARNING 1 it writes to the nfs volume data, which no backup copies");
    assertThat(causes(ADMIN, WORKLOAD.replace("Deployment", "DaemonSet").replace("true", "false")))
        .hasSize(1);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          mountPath: /data | mountPath: /data, readOnly: true
          /srv/db          | /var/run/docker.sock
          /srv/db          | /var/lib/kubelet/plugins/disk
          /srv/db          | /etc/localtime
          /srv/db          | /srv/agent, type: Socket
          namespace: shop  | namespace: kube-system
          Deployment       | DaemonSet
          name: db}, spec  | name: db, labels: {velero.io/exclude-from-backup: "true"}}, spec
          metadata: {}     | metadata: {labels: {velero.io/exclude-from-backup: "true"}}
          name: db}, spec  | name: db, ownerReferences: [{kind: CronJob, name: c}]}, spec
          """)
  void aVolumeThatHoldsNoDataOrIsExcludedIsNotReported(String original, String replacement) {
    assertThat(causes(ADMIN, WORKLOAD.replace(original, replacement))).isEmpty();
  }
}
