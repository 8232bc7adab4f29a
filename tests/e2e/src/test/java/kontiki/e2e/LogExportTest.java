package kontiki.e2e;

import static kontiki.e2e.fixture.SharedCluster.FIRST_NODE_IP;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.DetachedCommand;
import kontiki.e2e.fixture.Documents;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.LocalCommands;
import kontiki.e2e.fixture.NamespaceHost;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.Result;
import kontiki.e2e.fixture.Testbed;
import kontiki.e2e.support.Components;
import kontiki.e2e.support.OpenSearch;
import kontiki.e2e.support.Variables;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A real OpenSearch receives every line exactly once. A pod writes the numbers from 1 to LOG_LINES,
 * in five equal batches.
 */
@Tag("long")
class LogExportTest {
  private static final int BATCH = Variables.number("LOG_LINES", 50_000) / 5;
  private static final int LINES = 5 * BATCH;
  private static final String ENDPOINT = "http://opensearch.default.svc:9200";
  private static final String ROTATED = "-name 0.log -size -101k";
  private static final String BY_METADATA =
      """
      query:
        bool:
          filter:
          - term: {kubernetes.labels: app.kubernetes.io/name=numbers}
          - term: {kubernetes.pod.name: numbers}
          - term: {kubernetes.namespace: default}
          - term: {kubernetes.node.name: kn1}
      """;

  @RegisterExtension final Testbed testbed = new Testbed(NamespaceHost::new);

  private Host host;
  private Cluster cluster;
  private OpenSearch openSearch;

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void everyLineArrivesOnceThroughRotationKillsAndAnOutage() {
    host = testbed.addHost("alpha");
    cluster = new Cluster(host);
    cluster.up(
        host.launcher(),
        "--isolated",
        "--kubelet-arg=container-log-max-size=100Ki",
        "--kubelet-arg=container-log-max-files=100");
    cluster.apply(Documents.resource("log-export.yaml").replace("NODE_IP", FIRST_NODE_IP));
    openSearch = new OpenSearch(host, FIRST_NODE_IP);
    DetachedCommand receiver = openSearch.start();
    cluster.awaitReadyPods(1, "app=numbers");
    startExport();

    testbed.step("export continues after the kubelet is killed while it sends");
    var components = new Components(host);
    String kubelet = components.pid("kn1/kubelet");
    writeBatch(2);
    awaitIndexed(BATCH + 1);
    host.run("kill", "-KILL", kubelet).succeeds();
    components.awaitRestart("kn1/kubelet", kubelet);
    awaitIndexed(2 * BATCH);

    receiver.kill();
    writeDuringTheOutage();
    components.killAndAwaitRestart("kn1/kubelet");

    testbed.step("OpenSearch starts again, and export catches up and counts no drops");
    receiver = openSearch.start();
    awaitIndexed(LINES);
    String problems = "^kontiki_log_export_(.*_)?(dropped_|truncated_|backlog_|failing).* ";
    Poll.within(60, () -> kubeletMetrics().succeeds(problems).lacks(problems + "[1-9]"));

    testbed.step("each line is there once, with its metadata and a time in nanoseconds");
    assertThat(openSearch.messages().stream().mapToInt(Integer::parseInt).sorted().toArray())
        .isEqualTo(IntStream.rangeClosed(1, LINES).toArray());
    assertThat(openSearch.count(BY_METADATA)).isEqualTo(LINES);
    var mapping = openSearch.request("kontiki-logs-*/_mapping/field/@timestamp");
    assertThat(mapping.findValuesAsString("type")).containsOnly("date_nanos");
    receiver.kill();
    cluster.down();
  }

  private void startExport() {
    testbed.step("a mistake in the Secret is reported, and the corrected Secret takes effect");
    cluster
        .kubectl(
            "-n kube-system create secret generic kontiki-log-export",
            "--from-literal=protocol=opensaerch",
            "--from-literal=endpoint=" + ENDPOINT,
            "--from-literal=namespaces=default")
        .succeeds();
    awaitEvent("LogExportFailed", "is invalid: protocol must be");
    String patch = "stringData: {protocol: opensearch}";
    cluster.kubectl("-n kube-system patch secret kontiki-log-export -p", patch).succeeds();
    writeBatch(1);
    awaitIndexed(BATCH);
    awaitLogFile(ROTATED);
    awaitEvent("LogExportSending", "Sending logs to " + ENDPOINT);
  }

  private void writeDuringTheOutage() {
    testbed.step(
        "an outage is reported, the log is rotated and compressed, and the pod is deleted");
    Poll.within(60, () -> cluster.kubectl("exec numbers -- true").succeeds());
    writeBatch(3);
    Poll.within(60, () -> kubeletMetrics().succeeds("^kontiki_log_export_failing 1"));
    awaitEvent("LogExportFailed", "cannot reach");
    awaitLogFile(ROTATED);
    writeBatch(4);
    awaitLogFile(ROTATED);
    awaitLogFile("-name *.gz");
    writeBatch(5);
    cluster.kubectl("delete pod numbers --timeout=60s").succeeds();
  }

  private void writeBatch(int number) {
    String script = "seq %d %d >/proc/1/fd/1".formatted((number - 1) * BATCH + 1, number * BATCH);
    cluster.kubectl("exec numbers -- sh -c", script).succeeds();
  }

  private void awaitIndexed(int lines) {
    Poll.within(
        120 + LINES / 2000,
        () -> assertThat(openSearch.count("query: {match_all: {}}")).isGreaterThanOrEqualTo(lines));
  }

  private void awaitLogFile(String findTests) {
    String find =
        "find %s/nodes/kn1 -ignore_readdir_race -path */default_numbers_*/writer/* -type f %s"
            .formatted(Host.DATA_DIR, findTests);
    Poll.within(30, () -> host.run(LocalCommands.words(find)).succeeds("/writer/"));
  }

  private void awaitEvent(String reason, String pattern) {
    String events = "get events --field-selector involvedObject.kind=Node,reason=" + reason;
    Poll.within(30, () -> cluster.kubectl(events).succeeds(pattern));
  }

  private Result kubeletMetrics() {
    return cluster.kubectl("get --raw /api/v1/nodes/kn1/proxy/metrics");
  }
}
