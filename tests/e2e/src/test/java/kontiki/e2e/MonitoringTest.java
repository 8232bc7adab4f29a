package kontiki.e2e;

import static kontiki.e2e.fixture.LocalCommands.words;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.Documents;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.LocalCommands;
import kontiki.e2e.fixture.NamespaceHost;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.Result;
import kontiki.e2e.fixture.Testbed;
import kontiki.e2e.support.Prometheus;
import kontiki.e2e.support.Variables;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A real Prometheus scrapes a cluster, and faults raise alerts. The variable RULES may name rule
 * files of kubernetes-mixin, whose alerts are then checked too.
 */
@Tag("long")
class MonitoringTest {
  private static final String PASSPHRASE = "--passphrase-file=/var/lib/passphrase";
  private static final String TARGETS =
      """
      count(count by (job) (up{job=~"apiserver|etcd|kube-scheduler|kube-controller-manager|kube-state-metrics"})) == 5
      count(count by (instance) (up{job="kubelet"})) == 2
      count(count by (instance) (up{job="kube-proxy"})) == 2
      count(count by (instance) (up{job="kube-dns"})) == 2
      min(up) == 1
      """;

  /** The series that the standard rules join. */
  private static final String KEY_SERIES =
      """
      count(kube_node_info * on (node) kubelet_node_name) == 2
      kube_deployment_status_replicas_available{deployment="shop"} == 2
      kube_replicaset_owner{owner_name="shop"}
      count(container_memory_working_set_bytes{metrics_path="/metrics/cadvisor",container="shop"} \
      / on (namespace, pod, container) kube_pod_container_resource_limits{resource="memory"}) == 2
      apiserver_request_sli_duration_seconds_bucket{job="apiserver",le="1"}
      workqueue_adds_total{job="kube-controller-manager"} > 0
      scheduler_scheduling_attempt_duration_seconds_count{job="kube-scheduler"} > 0
      kubelet_pod_worker_duration_seconds_count{job="kubelet"} > 0
      kubeproxy_sync_proxy_rules_duration_seconds_count{job="kube-proxy"} > 0
      coredns_dns_requests_total{job="kube-dns"} > 0
      kubelet_volume_stats_inodes_used{persistentvolumeclaim="data-ledger-0"}
      count(etcd_server_has_leader == 1) == 3
      kontiki_datastore_alarm_active{job="etcd"} == 0
      kontiki_certificate_end_timestamp_seconds > time()
      """;

  /** Sends 20 writes that the webhook of objects.yaml makes fail. */
  private static final String FAILING_WRITES =
      """
      cd /var/lib/kontiki/pki/apiserver
      curl -sS -m30 --cacert ca.crt --cert admin.crt --key admin.key \\
        --json '{"metadata":{"generateName":"t"},"template":{"spec":{"containers":[{"name":"c","image":"i"}]}}}' \\
        'https://127.0.0.1:6443/api/v1/namespaces/faults/podtemplates?dryRun=All&fieldManager=m[1-20]'
      """;

  @RegisterExtension final Testbed testbed = new Testbed(NamespaceHost::new);

  private Host host;
  private String rules;
  private Prometheus prometheus;

  @BeforeEach
  void printTheRules() {
    host = testbed.addHost("alpha");
    rules = host.kontiki("monitoring rules").succeeds().stdout();
  }

  @Test
  void theAlertRulesPassTheirUnitTests() {
    host.write("/var/lib/kontiki-rules.yaml", rules);
    host.write("/var/lib/rules-test.yaml", Documents.resource("monitoring/rules-test.yaml"));
    host.run("promtool", "test", "rules", "/var/lib/rules-test.yaml").succeeds("SUCCESS");
  }

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void faultsRaiseAlerts() {
    List<String> mixinRules =
        Variables.words("RULES").stream()
            .map(file -> host.read(LocalCommands.ROOT.resolve(file).toString()))
            .toList();
    var cluster = new Cluster(host);
    cluster.up(host.launcher(), "--isolated", "--nodes=2", "--members=3");
    applyStage("healthy");
    cluster.awaitReadyPods(2, "app=shop");
    cluster.awaitReadyPods(1, "app=ledger");
    cluster.awaitReadyPods(2, "app=agent");
    cluster.kubectl("wait --for=condition=Complete --timeout=90s job/lookup").succeeds();
    prometheus = new Prometheus(host, LocalCommands.concat(mixinRules, rules));

    checkTargets();
    checkHealthyCluster();
    checkBackupAlerts();
    checkOtherAlerts();
    if (!mixinRules.isEmpty()) {
      checkMixinAlerts();
    }
    prometheus.assertSeries("sum(prometheus_rule_evaluation_failures_total) == 0");
    cluster.down();
  }

  private void applyStage(String stage) {
    String objects = LocalCommands.resource("monitoring/objects.yaml").toString();
    host.kubectl("apply -l stage=" + stage + " -f", objects).succeeds();
  }

  private void checkTargets() {
    testbed.step("all targets are up, pass promtool's checks, and have the usual series");
    Poll.within(
        120,
        () -> {
          TARGETS.lines().forEach(prometheus::assertSeries);
          int count = prometheus.targetUrls().size();
          prometheus.assertSeries("count(up{job!='prometheus'}) == " + count);
        });
    List<String> exceptions = Documents.resource("monitoring/lint-exceptions").lines().toList();
    for (String url : prometheus.targetUrls()) {
      Result lint =
          host.run(Host.DEFAULT_TIMEOUT, prometheus.scrape(url), words("promtool check metrics"));
      // promtool prints each finding as "NAME PROBLEM", and nothing else.
      assertThat((lint.stdout() + lint.stderr()).lines())
          .as("the findings in %s", url)
          .allMatch(finding -> exceptions.contains(finding.replaceFirst(" .*", "")));
    }
    Poll.within(30, () -> KEY_SERIES.lines().forEach(prometheus::assertSeries));
  }

  private void checkHealthyCluster() {
    testbed.step(
        "a PVC without a backup starts an alert until it is labeled, and nothing else does");
    String alert = "ALERTS{alertname='KontikiVolumeNotBackedUp'}";
    Poll.within(60, () -> prometheus.assertSeries(alert));
    host.kubectl("label pvc --all -A velero.io/exclude-from-backup=true").succeeds();
    Poll.within(120, () -> prometheus.assertNoSeries("last_over_time(" + alert + "[30s])"));
    // Until the first scrape of a target, its "down" alert is pending.
    Poll.within(120, () -> prometheus.assertSeries("min(count_over_time(up[1h])) >= 6"));
    prometheus.assertNoSeries("last_over_time(ALERTS[30s])");
    prometheus.assertNoSeries("min_over_time(up[30s]) == 0");
  }

  private void checkBackupAlerts() {
    testbed.step("a failed backup raises an alert until one succeeds");
    host.write("/var/lib/passphrase", "correct horse battery staple\n");
    host.kontiki("backup create /var/lib/missing/backup", PASSPHRASE).fails("does not exist");
    prometheus.awaitFiring("KontikiBackupFailed");
    host.kontiki("backup create /var/lib/backup", PASSPHRASE).succeeds();
    prometheus.awaitResolved(60, "KontikiBackup.*");
    prometheus.assertSeries(
        "kontiki_backup_last_success_timestamp_seconds >"
            + " kontiki_backup_last_failure_timestamp_seconds");

    testbed.step("so does a snapshot, while a file takes the place of the snapshots' directory");
    String directory = Host.DATA_DIR + "/backups/snapshots";
    host.shell("rm -rf %1$s; install -D /dev/null %1$s".formatted(directory)).succeeds();
    host.kontiki("backup create --snapshot").fails("snapshots");
    prometheus.awaitFiring("KontikiSnapshotFailed");
    host.run("rm", directory).succeeds();
    host.kontiki("backup create --snapshot").succeeds();
    prometheus.awaitResolved(60, "KontikiSnapshotFailed");

    testbed.step("the status that a failed check and a restore write raises alerts");
    String patch = "patch configmap -n kube-system kontiki-backups --patch";
    host.kubectl(patch, "data: {check-error: a pack is missing, suspended: '1234'}").succeeds();
    prometheus.awaitFiring("KontikiBackupDamaged");
    prometheus.awaitFiring("KontikiBackupSuspended");
    host.kubectl(patch, "data: {check-error: null, suspended: null}").succeeds();
    prometheus.awaitResolved(60, "KontikiBackup.*");

    testbed.step("a schedule sets the time at which a backup is overdue");
    host.run("mkdir", "/var/lib/backups").succeeds();
    host.kontiki("backup configure /var/lib/backups --schedule", "@every 6h", PASSPHRASE)
        .succeeds();
    Poll.within(
        60, () -> prometheus.assertSeries("kontiki_backup_overdue_at_timestamp_seconds > time()"));
  }

  private void checkOtherAlerts() {
    testbed.step("a certificate with 5 days left and invalid log export settings raise alerts");
    host.kontiki("pki renew store-client/kv --life 5d --dir", Host.DATA_DIR + "/pki").succeeds();
    host.kubectl(
            "create secret generic -n kube-system kontiki-log-export --from-literal=protocol=x")
        .succeeds();
    prometheus.awaitFiring(
        "KontikiCertificateExpiresSoon", "set='store-client'", "name='kv'", "severity='critical'");
    prometheus.awaitFiring("KontikiLogExportFailing", "instance='kn1'");

    // The unit tests of the rules would not notice the wrong name of a metric.
    assertThat(Pattern.compile("kontiki_[a-z_]+").matcher(rules).results().map(MatchResult::group))
        .isNotEmpty()
        .allSatisfy(name -> prometheus.assertSeries("last_over_time(" + name + "[1h])"));
  }

  private void checkMixinAlerts() {
    testbed.step("workloads with faults raise the alerts of kubernetes-mixin");
    applyStage("faults");
    prometheus.awaitFiring("KubePodCrashLooping", "pod='crashing'");
    prometheus.awaitFiring("KubePodNotReady", "pod='unready'");
    prometheus.awaitFiring("KubeJobFailed", "job_name='failing'");
    prometheus.awaitFiring("KubeQuotaFullyUsed", "resource='configmaps'");
    prometheus.awaitFiring("KubeDeploymentReplicasMismatch", "deployment='rejected'");
    prometheus.assertNoSeries("ALERTS{namespace='default'}");

    testbed.step("so does a failing webhook");
    String budgetBurn = "ALERTS{alertname='KubeAPIErrorBudgetBurn',severity='critical'";
    prometheus.assertNoSeries(budgetBurn + "}");
    applyStage("webhook");
    Poll.within(
        150,
        () -> {
          host.shell(FAILING_WRITES).succeeds("\"code\": ?500");
          prometheus.assertSeries(budgetBurn + ",alertstate='firing',long='1h'}");
        });

    testbed.step("so do killed kubelets, until the paused supervisor continues and restarts them");
    Map<String, String> pids = Cluster.componentPids(host);
    host.run("kill", "-STOP", pids.get("supervisor")).succeeds();
    host.run("kill", "-KILL", pids.get("kn1/kubelet"), pids.get("kn2/kubelet")).succeeds();
    prometheus.awaitFiring("KubeletDown");
    prometheus.awaitFiring("KubeNodeNotReady", "node='kn2'");
    host.run("kill", "-CONT", pids.get("supervisor")).succeeds();
    prometheus.awaitResolved(120, "KubeNodeNotReady|KubeletDown");
  }
}
