package kontiki.orchestrator.dashboard.reach;

import java.util.ArrayList;
import java.util.List;
import java.util.ServiceLoader;
import java.util.concurrent.Semaphore;
import kontiki.orchestrator.cli.reach.ConnectionChecker;
import kontiki.orchestrator.cli.reach.ConnectionReport;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.dashboard.change.EquivalentCommand;
import kontiki.orchestrator.dashboard.cluster.ClusterAccess;
import kontiki.orchestrator.dashboard.cluster.Ref;
import kontiki.orchestrator.dashboard.server.Parameters;
import org.jspecify.annotations.Nullable;

/** The route {@code reach}: the result of {@code ctl reach}. Thread-safe. */
public final class ReachRoute {
  /** A {@link ConnectionReport} with links, and the command that prints it. */
  public record Reach(
      String from,
      String to,
      String verdict,
      String summary,
      List<ReachStep> steps,
      String command) {}

  /** See {@link ConnectionReport.Step}. */
  public record ReachStep(
      String name, String result, String message, @Nullable String fix, List<Ref> objects) {}

  private final ClusterAccess cluster;

  /** A check may hold all nodes and Services in memory, so only one runs at a time. */
  private final Semaphore running = new Semaphore(1, true);

  public ReachRoute(ClusterAccess cluster) {
    this.cluster = cluster;
  }

  public Reach read(Parameters parameters) {
    ConnectionChecker.Query query =
        new ConnectionChecker.Query(
            text(parameters, "namespace", cluster.config().namespace()),
            text(parameters, "from", ConnectionChecker.OUTSIDE),
            text(parameters, "to", ""),
            text(parameters, "protocol", "TCP"));
    running.acquireUninterruptibly();
    try (ApiClient api = ApiClient.connect(cluster.config())) {
      ConnectionReport report = checker().check(api, cluster.isKontiki(), query);
      return new Reach(
          report.from(),
          report.to(),
          report.verdict().toString(),
          report.summary(),
          report.steps().stream().map(this::withLinks).toList(),
          command(query));
    } finally {
      running.release();
    }
  }

  private static ConnectionChecker checker() {
    return ServiceLoader.load(ConnectionChecker.class)
        .findFirst()
        .orElseThrow(
            () -> new IllegalStateException("this program does not include the connection check"));
  }

  private static String text(Parameters parameters, String name, String fallback) {
    return parameters.text(name).isBlank() ? fallback : parameters.text(name).strip();
  }

  private ReachStep withLinks(ConnectionReport.Step step) {
    return new ReachStep(
        step.name(),
        step.result().toString(),
        step.message(),
        step.fix(),
        step.objects().stream()
            .map(one ->
                cluster.resources().ref(one.apiVersion(), one.kind(), one.namespace(), one.name()))
            .toList());
  }

  private String command(ConnectionChecker.Query query) {
    List<String> words =
        new ArrayList<>(List.of("kontiki", "ctl", "reach", query.from(), query.to()));
    if (!query.protocol().equals("TCP")) {
      words.addAll(List.of("--protocol", query.protocol()));
    }
    return EquivalentCommand.of(words, query.namespace(), cluster.config().currentContext());
  }
}
