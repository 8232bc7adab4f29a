package kontiki.e2e.tenant;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.regex.Pattern;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.DetachedCommand;
import kontiki.e2e.fixture.Documents;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.Poll;

/** Another tenant and an administrator, whose work must go on. */
public final class Neighbor {
  private static final int SECONDS = 60;
  private static final String DASHBOARD = "http://127.0.0.1:8099";
  private static final String KUBECONFIG = "--kubeconfig=" + Host.DATA_DIR + "/admin.kubeconfig";

  private final Host host;
  private final Cluster cluster;
  private final String dashboardSecret;
  private int round;

  /** Starts a pod with a Service in the default namespace, and the dashboard. */
  public Neighbor(Host host, Cluster cluster) {
    this.host = host;
    this.cluster = cluster;
    Poll.within(
        SECONDS, () -> cluster.kubectl("run web --image=kontiki/kubia --port=8080").succeeds());
    cluster.awaitReadyPods(1, "run=web");
    new DetachedCommand(
            host,
            "dashboard",
            List.of(host.launcher(), "dashboard", KUBECONFIG, "--no-browser", "--port=8099"))
        .awaitOutput(SECONDS, "#code=");
    String code =
        Pattern.compile("#code=([\\w-]+)")
            .matcher(host.read("/var/lib/dashboard.out"))
            .results()
            .findFirst()
            .orElseThrow()
            .group(1);
    String session =
        host.run(
                "curl",
                "-fsS",
                "-H",
                "Origin: " + DASHBOARD,
                "--json",
                "{\"code\": \"" + code + "\"}",
                DASHBOARD + "/api/session")
            .output();
    dashboardSecret = Documents.json(session).path("secret").asString();
  }

  /**
   * Makes a change that the proxy and DNS must follow, and in turn uses one of the other features.
   */
  public void check() {
    String name = "new-" + round;
    cluster.kubectl("expose pod web --port=80 --target-port=8080 --name", name).succeeds();
    Poll.within(
        SECONDS,
        () ->
            cluster.kubectl("exec web -- timeout 3 wget -qO- http://" + name).succeeds("hit web"));
    cluster.kubectl("delete service", name).succeeds();
    switch (round++ % 4) {
      case 0 -> checkNewPod(name);
      case 1 -> checkMetrics();
      case 2 -> checkCommands();
      default -> checkDashboard();
    }
  }

  private void checkNewPod(String name) {
    cluster.kubectl("run --image=kontiki/kubia " + name).succeeds();
    cluster.awaitReadyPods(1, "run=" + name);
    Poll.within(SECONDS, () -> cluster.kubectl("logs", name).succeeds("Kubia server starting"));
    host.kontiki("ctl logs --grep starting", KUBECONFIG).succeeds("Kubia server starting");
    cluster.kubectl("delete pod --now --wait=false", name).succeeds();
  }

  private void checkMetrics() {
    cluster
        .kubectl("get --raw /api/v1/nodes/" + host.name() + "/proxy/stats/summary")
        .succeeds("\"web\"");
    Poll.within(SECONDS, () -> cluster.kubectl("top pod web").succeeds());
  }

  private void checkCommands() {
    // These exit with 1 if the hostile editor's objects have problems.
    for (String command : List.of("ctl problems -A", "ctl events -A")) {
      assertThat(host.kontiki(command, KUBECONFIG).stderr()).as(command).doesNotContain("rror");
    }
    host.kontiki("ctl get all -A", KUBECONFIG).succeeds("web");
  }

  private void checkDashboard() {
    for (String page : List.of("overview", "problems")) {
      host.run(
              "curl",
              "-sS",
              "--fail-with-body",
              "-m",
              "" + SECONDS,
              "-H",
              "Authorization: Bearer " + dashboardSecret,
              DASHBOARD + "/api/" + page)
          .succeeds();
    }
  }
}
