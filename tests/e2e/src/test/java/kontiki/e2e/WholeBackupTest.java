package kontiki.e2e;

import static kontiki.e2e.BackupBucket.ACCESS;
import static kontiki.e2e.BackupBucket.KEYS;
import static kontiki.e2e.BackupBucket.giveAccess;
import static kontiki.e2e.fixture.Poll.within;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.DetachedCommand;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.LocalCommands;
import kontiki.e2e.fixture.NamespaceHost;
import kontiki.e2e.fixture.Result;
import kontiki.e2e.fixture.Testbed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Two hosts run PostgreSQL under writes, and are backed up on a schedule to MinIO, where the worker
 * can only add. Both are destroyed, and restored with one command each.
 */
@Tag("long")
class WholeBackupTest {
  private static final List<String> PODS = List.of("db-0", "db-1");

  /** pgbench adds each amount to three tables and to its history, in one transaction. */
  static final String BALANCES_AGREE =
      """
      select count(distinct total) from (select sum(abalance) as total from pgbench_accounts
        union all select sum(tbalance) from pgbench_tellers
        union all select sum(bbalance) from pgbench_branches
        union all select sum(delta) from pgbench_history) as totals
      """;

  @RegisterExtension final Testbed testbed = new Testbed(NamespaceHost::new);

  private Cluster cluster;
  private String destination;
  private BackupBucket bucket;

  @Test
  @Timeout(value = 40, unit = TimeUnit.MINUTES)
  void bothHostsAreRestoredWithTheirDatabases() throws IOException {
    Host alpha = giveAccess(testbed.addHost("alpha"));
    Host beta = giveAccess(testbed.addHost("beta"));
    Host storage = testbed.addHost("storage");
    bucket = new BackupBucket(storage);
    destination = bucket.destination();
    startDatabases(alpha, beta);
    String id = backUpOnSchedule(alpha, beta);
    Map<String, String> committed = new HashMap<>();
    PODS.forEach(pod -> committed.put(pod, sql("shop", pod, rowsBefore(id))));
    assertThat(committed.values()).doesNotContain("0");

    recoverOverwrittenData(storage);

    testbed.step("both hosts are destroyed, and restored");
    alpha = giveAccess(testbed.replaceHost(alpha));
    beta = giveAccess(testbed.replaceHost(beta));
    cluster = new Cluster(alpha, beta);
    alpha
        .kontiki("backup restore --yes " + destination + ACCESS)
        .succeeds("restored shop/data-db-., consistent as after a crash", "--node beta");
    beta.kontiki("backup restore --yes --node beta " + destination + ACCESS)
        .succeeds("This host is node beta");
    assertRestored("shop", id, committed);
    assertThat(beta.read("/etc/extra.yaml")).contains("77");
    assertThat(beta.read(Host.DATA_DIR + "/cluster.json")).contains("-Xmx777m");
    within(60, () -> cluster.kubectl("get node beta -o yaml").succeeds("pods: \"77\""));
    beta.run("find", Host.DATA_DIR, "-name", "ca.key").succeeds("\\A\\z");

    testbed.step("the namespace is restored beside the original, with the nodes swapped");
    alpha.kontiki("backup restore -n shop").fails("the namespace shop exists");
    alpha.kontiki("backup restore -n shop --as copy --to-node gamma").fails("no node gamma");
    alpha
        .kontiki("backup restore -n shop --as copy --to-node alpha=beta --to-node beta=alpha")
        .succeeds("Namespace copy is restored");
    alpha.kontiki("backup start copy").succeeds();
    assertRestored("copy", id, committed);
    assertThat(nodeOf("copy", "db-0")).isNotEqualTo(nodeOf("shop", "db-0"));

    testbed.step("the control plane deletes the worker's expired data");
    alpha.kontiki("backup configure --images=false --resume --keep 1").succeeds();
    cluster.kubectl("delete namespace copy").succeeds();
    String before = bucket.mc("ls worker/backups/shop/nodes/beta/snapshots").output();
    alpha.kontiki("backup create").succeeds("deleted backup " + id);
    assertThat(bucket.mc("ls worker/backups/shop/nodes/beta/snapshots").output().lines())
        .isNotEmpty()
        .doesNotContainAnyElementsOf(before.lines().toList());

    testbed.step("a lost node and an unreachable destination are reported");
    beta.powerOff();
    Result incomplete = alpha.kontiki("backup create").fails("the volumes of node beta");
    assertThat(incomplete.stdout()).containsPattern("kept the copy of shop/data-db-. from backup ");
    storage.powerOff();
    alpha.kontiki("backup create").fails("opening s3:.* (timed out|failed)");
    alpha.kontiki("status").succeeds("Warning: the last backup failed .* opening s3:");
    alpha.run("grep", "-rc", "not-for-logs", Host.DATA_DIR + "/log").fails("supervisor.log:0");
    cluster.reset(alpha);
  }

  /** Follows the manual, with rclone and restic alone. */
  private void recoverOverwrittenData(Host storage) throws IOException {
    testbed.step("the worker overwrites its data, which is recovered without Kontiki");
    String before = Instant.now().toString();
    String config = "worker/backups/shop/nodes/beta/config";
    bucket.mc("cp " + config + " /var/lib/config").succeeds();
    bucket.mc("cp /var/lib/policy " + config).succeeds();
    String script =
        """
        cd /var/lib
        rclone() { %s --config= --s3-provider=Minio --s3-endpoint=%s --s3-access-key-id=backup \\
          --s3-secret-access-key=not-for-logs "$@"; }
        export RESTIC_PASSWORD_FILE=/var/lib/phrase
        %s%s
        cat restored/*/base/PG_VERSION
        """
            .formatted(
                LocalCommands.condaProgram("rclone", "rclone"),
                bucket.url(),
                BackupBucket.manualBlock("sh", 1)
                    .replace("2026-01-31T12:00:00Z", before)
                    .replace("REMOTE:BUCKET/PREFIX /mnt/", ":s3:backups/shop "),
                BackupBucket.manualBlock("sh", 2)
                    .replace("DESTINATION", "recovered")
                    .replace("NAMESPACE/PVC", "shop/data-" + podOn("beta")));
    giveAccess(storage).shell(script).succeeds("^15$");
    bucket.mc("cp /var/lib/config " + config).succeeds();
  }

  private String podOn(String node) {
    return PODS.stream().filter(pod -> nodeOf("shop", pod).equals(node)).findFirst().orElseThrow();
  }

  private void startDatabases(Host alpha, Host beta) {
    testbed.step("two hosts run PostgreSQL under writes");
    String image = testbed.directory().resolve("postgres.tar").toString();
    LocalCommands.run(
            LocalCommands.ROOT + "/tests/tools/installing/image",
            "docker.io/local/postgres:latest",
            image,
            "postgresql-15")
        .succeeds();
    cluster = new Cluster(alpha, beta);
    cluster.init();
    beta.write("/etc/extra.yaml", "nameserver 10.201.0.77\n");
    beta.kontiki(
            "join --yes --jvm-options node=-Xmx777m "
                + "--kubelet-arg max-pods=77 --kubelet-arg resolv-conf=/etc/extra.yaml "
                + cluster.workerJoinCommand().arguments())
        .succeeds();
    List.of(alpha, beta).forEach(host -> host.kontiki("image load", image).succeeds());
    cluster.kubectl("create namespace shop").succeeds();
    cluster
        .kubectl("-n shop apply -f", LocalCommands.resource("backup/postgres.yaml").toString())
        .succeeds();
    cluster.kubectl("-n shop rollout status --timeout=280s statefulset/db").succeeds();
    assertThat(nodeOf("shop", "db-0")).isNotEqualTo(nodeOf("shop", "db-1"));
    for (String pod : PODS) {
      cluster.kubectl("-n shop exec " + pod + " -- pgbench --initialize --quiet").succeeds();
      new DetachedCommand(
          alpha,
          pod,
          cluster.kubectlCommand("-n shop exec " + pod + " -- pgbench -n -c 2 -R 30 -T 1800"));
    }
  }

  /** Returns the ID of the backup. */
  private String backUpOnSchedule(Host alpha, Host beta) {
    testbed.step("a destination is added, and the schedule takes a backup");
    alpha.kontiki("backup create").fails("no destination");
    alpha.kontiki("backup configure --schedule off").succeeds();
    alpha.write("/var/lib/wrong.env", KEYS.replace("not-for-logs", "wrong"));
    alpha
        .kontiki("backup configure " + destination + ACCESS.replace("s3.env", "wrong.env"))
        .fails("signature");
    alpha
        .kontiki(
            "backup configure --images --worker-env-file /var/lib/worker.env "
                + destination
                + ACCESS)
        .succeeds("with loaded images");
    LocalTime soon = LocalTime.now(ZoneOffset.UTC).plusSeconds(90);
    alpha
        .kontiki("backup configure --schedule", soon.getMinute() + " " + soon.getHour() + " * * *")
        .succeeds("Full backups: .* \\(UTC\\)");
    within(
        600,
        () ->
            cluster
                .kubectl("-n kube-system get cm kontiki-backups -o yaml")
                .succeeds("last-(success|failure)"));
    String list = alpha.kontiki("backup ls").succeeds(" 2 +complete").output();

    testbed.step("the worker cannot read the settings, and the backup verifies");
    String asNode = "--kubeconfig " + Host.DATA_DIR + "/kubeconfig/beta-kubelet.kubeconfig";
    beta.kontiki("ctl " + asNode + " -n kube-system get secret kontiki-backup-settings")
        .fails("(?i)forbidden");
    for (String repository : List.of("cluster", "nodes/beta")) {
      bucket
          .mc("rm --recursive --force worker/backups/shop/" + repository + "/snapshots")
          .fails("(?i)denied|permission");
    }
    alpha.kontiki("backup verify").succeeds("is intact");
    return list.lines().toList().getLast().split(" ", 2)[0];
  }

  private static String rowsBefore(String id) {
    return "select count(*) from pgbench_history where mtime < to_timestamp('%s', 'YYYYMMDD-HH24MISS')"
        .formatted(id);
  }

  private void assertRestored(String namespace, String id, Map<String, String> committed) {
    for (String pod : PODS) {
      within(
          400, () -> assertThat(sql(namespace, pod, rowsBefore(id))).isEqualTo(committed.get(pod)));
      assertThat(sql(namespace, pod, BALANCES_AGREE)).isEqualTo("1");
      cluster
          .kubectl(
              "-n "
                  + namespace
                  + " exec "
                  + pod
                  + " -- pg_amcheck --install-missing --heapallindexed postgres")
          .succeeds();
    }
    cluster
        .kubectl(
            "-n " + namespace + " get secret password -o",
            "go-template={{.data.key | base64decode}}")
        .succeeds("^s3cret$");
  }

  private String sql(String namespace, String pod, String query) {
    return cluster.kubectl("-n " + namespace + " exec " + pod + " -- psql -Atc", query).output();
  }

  private String nodeOf(String namespace, String pod) {
    return cluster
        .kubectl("-n " + namespace + " get pod " + pod + " -o jsonpath={.spec.nodeName}")
        .output();
  }
}
