package kontiki.integration.controlplane;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import kontiki.node.setup.host.system.LocalHost;
import kontiki.node.setup.maintenance.backup.BackupLease;
import kontiki.node.setup.maintenance.backup.BackupSettings;
import kontiki.node.setup.maintenance.backup.BackupSettingsSecret;
import kontiki.node.setup.maintenance.backup.BackupStatus;
import kontiki.node.setup.maintenance.backup.ClusterApi;
import kontiki.node.setup.maintenance.backup.Destination;
import kontiki.node.setup.maintenance.backup.DirectVolumes;
import kontiki.node.setup.maintenance.backup.HttpClusterApi;
import kontiki.node.setup.maintenance.backup.Manifest;
import kontiki.node.setup.maintenance.backup.NodeTask;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.problems.checks.BackupProblem;
import kontiki.orchestrator.client.ApiClient;
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.WorkloadCa;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Several control planes share one schedule. */
@ExtendWith(SharedControlPlaneExtension.class)
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class BackupScheduleTest {
  private static final Instant NOON = Instant.parse("2026-01-31T12:00:00Z");
  private static final BackupSettings NIGHTLY =
      new BackupSettings(
          new Destination("/mnt/backups", Map.of(), ""),
          "a passphrase",
          BackupSettings.DEFAULT.backups(),
          10,
          false,
          BackupSettings.DEFAULT.snapshots(),
          1,
          BackupSettings.DEFAULT.namespaceLimits());

  private static long claims(BackupStatus status, Instant now) throws Exception {
    Callable<Boolean> claim = () -> status.claimScheduledRun(NIGHTLY, now);
    long won = 0;
    try (ExecutorService controlPlanes = Executors.newVirtualThreadPerTaskExecutor()) {
      for (Future<Boolean> result : controlPlanes.invokeAll(Collections.nCopies(5, claim))) {
        won += result.get() ? 1 : 0;
      }
    }
    return won;
  }

  @Test
  void oneControlPlaneTakesEachBackupAlsoAfterADowntime(TestControlPlane cluster) throws Exception {
    try (ApiClient client = cluster.admin()) {
      ClusterApi api = new HttpClusterApi(client);
      BackupStatus status = new BackupStatus(api);
      status.schedule(NIGHTLY, NOON);

      assertThat(claims(status, NOON.plus(Duration.ofHours(14)))).isZero();
      for (int days : new int[] {1, 2, 3, 30}) {
        assertThat(claims(status, NOON.plus(Duration.ofDays(days)))).isEqualTo(1);
        assertThat(claims(status, NOON.plus(Duration.ofDays(days)))).isZero();
      }
      Instant justBeforeLastRun = NOON.plus(Duration.ofDays(30)).minus(Duration.ofMinutes(541));
      assertThat(claims(status, justBeforeLastRun)).as("a clock that is behind").isZero();
      assertThat(claims(status, NOON.plus(Duration.ofDays(30)))).isZero();

      assertThat(claims(status, NOON)).as("after the clock was set back").isZero();
      assertThat(claims(status, NOON.plus(Duration.ofDays(1)))).isEqualTo(1);
    }
  }

  @Test
  void settingsThatRelease110StoredInClearAreEncryptedAndKept(
      TestControlPlane cluster, @TempDir Path other) throws Exception {
    try (ApiClient client = cluster.admin()) {
      ClusterApi api = new HttpClusterApi(client);
      String secrets = ClusterApi.in("kube-system", "secrets");
      String name = "kontiki-backup-settings";
      String json =
          """
          {"destination":{"location":"/mnt/backups","environment":{},"caPem":"","workerEnvironment":{}},
           "passphrase":"a passphrase","backups":{"cron":"0 3 * * *","keep":7},"maxPauseSeconds":10,"images":false,
           "snapshots":{"cron":"@every 12h","keep":5},"snapshotBudgetBytes":1,"namespaceLimits":{"seconds":14400,"bytes":0}}
          """;
      String clear = Base64.getEncoder().encodeToString(json.getBytes(StandardCharsets.UTF_8));
      api.apply(
          secrets,
          JsonObject.of(
              "apiVersion",
              "v1",
              "kind",
              "Secret",
              "metadata",
              JsonObject.of("name", name),
              "data",
              JsonObject.of("value.json", clear)));
      var layout = new ClusterDataDirLayout(cluster.pki().root().getParent());
      var secret = new BackupSettingsSecret(new LocalHost(), layout, api);
      assertThat(secret.read()).isEqualTo(NIGHTLY);

      String task = "kontiki-backup-task-killed";
      byte[] taskJson =
          kontiki.orchestrator.client.Json.write(
              new NodeTask(NIGHTLY.requireDestination(), "beta", "password", null, null));
      api.create(
          secrets,
          JsonObject.of(
              "metadata",
              JsonObject.of("name", task),
              "data",
              JsonObject.of("value.json", Base64.getEncoder().encodeToString(taskJson))));

      secret.encryptIfClear();
      assertThat(api.find(secrets, task)).isEmpty();
      JsonObject encrypted = api.get(secrets + "/" + name);
      assertThat(encrypted.toString()).doesNotContain(clear);
      assertThat(secret.read()).isEqualTo(NIGHTLY);

      var otherLayout = new ClusterDataDirLayout(other);
      Files.writeString(
          PkiDirectory.empty(otherLayout.pki()).serviceAccountKey(),
          Pem.encode(WorkloadCa.generate(NOON).key()));
      assertThatThrownBy(
              new BackupSettingsSecret(new LocalHost(), otherLayout, api)::encryptIfClear)
          .hasMessageContaining("from another cluster");
      secret.encryptIfClear();
      assertThat(api.get(secrets + "/" + name)).isEqualTo(encrypted);

      secret.write(BackupSettings.DEFAULT);
      assertThat(secret.read()).isEqualTo(BackupSettings.DEFAULT);
    }
  }

  @Test
  void aRestoredClusterReportsTheResultOfItsBackup(TestControlPlane cluster) throws Exception {
    try (ApiClient client = cluster.admin()) {
      ClusterApi api = new HttpClusterApi(client);
      BackupStatus status = new BackupStatus(api);
      Instant yesterday = NOON.minus(Duration.ofDays(1));
      status.schedule(NIGHTLY, yesterday);
      status.recordResult(yesterday, Optional.of("the disk was full"));
      status.recordFileResult(NIGHTLY, NOON, Optional.empty());
      assertThat(problemsAtNoon(api)).hasSize(2);

      status.recordRestored(NIGHTLY, lastNightsBackup());
      assertThat(problemsAtNoon(api)).isEmpty();

      status.recordRestored(NIGHTLY, lastNightsBackup("a hook failed"));
      assertThat(problemsAtNoon(api))
          .containsExactly("the last backup failed 9h ago: a hook failed");
      status.recordResult(NOON, Optional.empty());
    }
  }

  private static Manifest lastNightsBackup(String... failures) {
    return new Manifest(
        1,
        "20260131-030000",
        Map.of(),
        List.of(),
        List.of(),
        List.of(),
        List.of(failures),
        List.of(),
        Map.of());
  }

  private static List<String> problemsAtNoon(ClusterApi api) {
    JsonObject status = new BackupStatus(api).data();
    return BackupProblem.of(status, NOON).stream().map(BackupProblem::cause).toList();
  }

  @Test
  void oneHostWritesAtATimeAndMayRepeatItsKilledBackup(TestControlPlane cluster) throws Exception {
    List<String> warnings = new CopyOnWriteArrayList<>();
    try (ApiClient client = cluster.admin()) {
      ClusterApi api = new HttpClusterApi(client);
      try (var _ = BackupLease.acquire(api, "alpha", warnings::add)) {
        assertThatThrownBy(() -> BackupLease.acquire(api, "beta", warnings::add))
            .hasMessageContaining("another backup is running on alpha");
        BackupLease.acquire(api, "alpha", warnings::add).close();
      }
      BackupLease.acquire(api, "beta", warnings::add).close();
    }
    assertThat(warnings).isEmpty();
  }

  @Test
  void aWorkloadWithABindMountIsNamedAsLeftOut(TestControlPlane cluster) throws Exception {
    String deployment =
        """
        {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "db"}, "spec": {
          "selector": {"matchLabels": {"app": "db"}},
          "template": {"metadata": {"labels": {"app": "db"}}, "spec": {
            "volumes": [{"name": "data", "hostPath": {"path": "/srv/db"}}],
            "containers": [{"name": "db", "image": "db", "volumeMounts": [{"name": "data", "mountPath": "/data"}]}]}}}}
        """;
    try (ApiClient client = cluster.admin()) {
      ClusterApi api = new HttpClusterApi(client);
      api.apply("/apis/apps/v1/namespaces/default/deployments", Json.parseObject(deployment));

      assertThat(DirectVolumes.find(api))
          .isEqualTo(Map.of("default/deployment/db", "writes to the hostPath volume /srv/db"));
    }
  }

  @Test
  void aLeaseFromBeforeTheClockWasSetBackBlocksNoBackup(TestControlPlane cluster) throws Exception {
    InstantSource tomorrow = InstantSource.offset(InstantSource.system(), Duration.ofDays(1));
    try (ApiClient client = cluster.admin()) {
      ClusterApi api = new HttpClusterApi(client);
      try (var crashed = BackupLease.acquireWithoutRenewals(api, "alpha", tomorrow, _ -> {})) {
        BackupLease.acquire(api, "beta", _ -> {}).close();

        assertThatThrownBy(crashed::confirm).hasMessageContaining("was lost");
      }
    }
  }

  @Test
  void aLostLeaseIsNotTakenAgainWhenItIsFree(TestControlPlane cluster) throws Exception {
    InstantSource anHourAgo = InstantSource.offset(InstantSource.system(), Duration.ofHours(-1));
    try (ApiClient client = cluster.admin()) {
      ClusterApi api = new HttpClusterApi(client);
      try (var expired = BackupLease.acquireWithoutRenewals(api, "alpha", anHourAgo, _ -> {})) {
        expired.confirm();
        BackupLease.acquire(api, "beta", _ -> {}).close();

        expired.renew();

        assertThatThrownBy(expired::confirm).hasMessageContaining("was lost");
      }
    }
  }
}
