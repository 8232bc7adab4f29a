package kontiki.e2e.support;

import static kontiki.e2e.fixture.LocalCommands.words;

import java.util.List;
import kontiki.e2e.fixture.DetachedCommand;
import kontiki.e2e.fixture.Documents;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.Result;

/**
 * A Prometheus on a test host, with the output of {@code kontiki monitoring config}. Its intervals
 * and the rules' "for" durations are shortened, and the expressions are unchanged.
 */
public final class Prometheus {
  private static final String URL = "http://127.0.0.1:9090";
  private static final String DIRECTORY = "/var/lib/prometheus";
  private static final String ADDED_CONFIGURATION =
      """
      - {job_name: prometheus, static_configs: [{targets: ['127.0.0.1:9090']}]}
      global: {evaluation_interval: 5s, scrape_interval: 10s}
      rule_files: [rules-*.yaml]
      """;

  private final Host host;

  /** Checks the configuration, and starts Prometheus with these contents of rule files. */
  public Prometheus(Host host, List<String> rules) {
    this.host = host;
    host.run("mkdir", DIRECTORY).succeeds();
    for (int i = 0; i < rules.size(); i++) {
      String shortened = rules.get(i).replaceAll("(?m)^( *\"?for\"?:) .*", "$1 10s");
      host.write(DIRECTORY + "/rules-" + i + ".yaml", shortened);
    }
    String file = DIRECTORY + "/prometheus.yml";
    Result printed = host.kontiki("monitoring config --credentials-dir", DIRECTORY).succeeds();
    String shortened = printed.stdout().replaceAll("scrape_interval: .*", "scrape_interval: 10s");
    host.write(file, shortened + ADDED_CONFIGURATION);
    host.run("promtool", "check", "config", "--lint=none", file).succeeds();
    String command =
        "prometheus --config.file=%s --storage.tsdb.path=%s/data".formatted(file, DIRECTORY);
    new DetachedCommand(host, "prometheus", words(command))
        .await(60, () -> host.curl(URL + "/-/ready").succeeds());
  }

  public void assertSeries(String query) {
    host.run("promtool", "query", "instant", URL, query).succeeds(" => ");
  }

  public void assertNoSeries(String query) {
    host.run("promtool", "query", "instant", URL, query).lacks(".");
  }

  /** Waits until the alert fires with labels that satisfy the matchers, such as {@code a='b'}. */
  public void awaitFiring(String alert, String... matchers) {
    String query =
        "ALERTS{alertname='%s',alertstate='firing',%s}"
            .formatted(alert, String.join(",", matchers));
    Poll.within(150, () -> assertSeries(query));
  }

  /** Waits until no alert whose name matches the pattern is pending or firing. */
  public void awaitResolved(int seconds, String alerts) {
    Poll.within(seconds, () -> assertNoSeries("ALERTS{alertname=~'" + alerts + "'}"));
  }

  /** Returns the URLs of the cluster's targets. */
  public List<String> targetUrls() {
    String targets = host.curl(URL + "/api/v1/targets?scrapePool=kontiki").output();
    return Documents.json(targets).at("/data/activeTargets").findValuesAsString("scrapeUrl");
  }

  /** Requests the metrics of a target with Prometheus' credentials. */
  public String scrape(String url) {
    String curl = "curl -sSf -m30 --compressed --cacert " + DIRECTORY + "/ca.crt --oauth2-bearer";
    return host.run(words(curl, host.read(DIRECTORY + "/token").strip(), url)).succeeds().stdout();
  }
}
