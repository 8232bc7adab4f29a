package kontiki.orchestrator.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import kontiki.pki.ca.CertificateExpiries;
import kontiki.pki.ca.PkiDirectory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the metrics that the alerts for backups and certificates read. */
class AlertMetricsTest {
  @TempDir private Path directory;

  @Test
  void exportsOnlyValidBackupTimesFromKubeSystem() throws Exception {
    try (TestApiServer server =
            TestApiServer.start(directory, EtcdProcess.createPki(directory), new MemoryStorage());
        TestClient admin = new TestClient(server)) {
      String results =
          "{'metadata':{'name':'kontiki-backups'},'data':{'last-success':'%s','last-failure':'%s',"
              + "'overdue-at':'20','snapshot-error.a':'full','check-error':'damaged'}}";
      String claim =
          "{'metadata':{'name':'%s','annotations':{'backup.kontiki.io/last-good-copy':'%s'}},"
              + "'spec':{'accessModes':['ReadWriteOnce'],'resources':{'requests':{'storage':'1'}}}}";
      String claims = "/api/v1/namespaces/default/persistentvolumeclaims";
      admin.post(claims, claim.formatted("a", "1970-01-01T00:01:00Z")).ok();
      admin.post(claims, claim.formatted("b", "soon")).ok();
      String copy =
          "kontiki_backup_volume_last_good_copy_timestamp_seconds{namespace=\"default\",persistentvolumeclaim=\"%s\"}"
              + " %d";
      admin.post("/api/v1/namespaces/default/configmaps", results.formatted("1", "2")).ok();
      admin.post("/api/v1/namespaces/kube-system/configmaps", results.formatted("17", "NaN")).ok();

      assertThat(admin.text("/metrics").lines())
          .filteredOn(line -> line.startsWith("kontiki_backup"))
          .containsExactlyInAnyOrder(
              copy.formatted("a", 60),
              copy.formatted("b", 0),
              "kontiki_backup_damaged 1",
              "kontiki_backup_last_success_timestamp_seconds 17",
              "kontiki_backup_overdue_at_timestamp_seconds 20",
              "kontiki_backup_snapshot_failing_hosts 1");
    }
  }

  @Test
  void exportsTheVolumesWithoutACopyInAClusterThatNeverHadABackup() throws Exception {
    try (TestApiServer server =
            TestApiServer.start(directory, EtcdProcess.createPki(directory), new MemoryStorage());
        TestClient admin = new TestClient(server)) {
      String claim =
          "{'metadata':{'name':'%s','labels':{'velero.io/exclude-from-backup':'%s'}},"
              + "'spec':{'accessModes':['ReadWriteOnce'],'resources':{'requests':{'storage':'1'}}},"
              + "'status':{'phase':'Bound'}}";
      String claims = "/api/v1/namespaces/default/persistentvolumeclaims";
      for (String name : List.of("data", "cache")) {
        String body = claim.formatted(name, name.equals("cache"));
        admin.post(claims, body).ok();
        admin.patch(claims + "/" + name + "/status", "merge-patch", body).ok();
      }
      admin.post(claims, claim.formatted("pending", false)).ok();

      assertThat(admin.text("/metrics").lines())
          .filteredOn(line -> line.startsWith("kontiki_backup"))
          .containsExactly(
              "kontiki_backup_volume_without_copy{namespace=\"default\",persistentvolumeclaim=\"data\"}"
                  + " 1");
    }
  }

  @Test
  void exportsLocalCertificatesAndSkipsAMissingDirectory() throws Exception {
    PkiDirectory pki = EtcdProcess.createPki(directory);
    try (TestApiServer server = TestApiServer.start(directory, pki, new MemoryStorage());
        TestClient admin = new TestClient(server)) {
      server.server().exportCertificates(directory.resolve("missing"));
      assertThat(admin.text("/metrics")).doesNotContain("kontiki_certificate");

      server.server().exportCertificates(pki.root());
      List<CertificateExpiries.Expiry> expected = CertificateExpiries.of(pki).all();
      assertThat(admin.text("/metrics").lines())
          .filteredOn(line -> line.contains("machine=\"localhost\""))
          .isNotEmpty()
          .hasSameSizeAs(expected);
      assertThat(admin.get("/control-plane/certificates").ok().objects("items"))
          .map(one -> one.string("set") + "/" + one.string("name") + " " + one.string("expires"))
          .containsExactlyInAnyOrderElementsOf(
              expected.stream().map(end -> end + " " + end.notAfter()).toList());
      admin.as("alice").get("/control-plane/certificates").rejected(403);
      admin.as("alice").get("/control-plane/members").rejected(403);
    }
  }
}
