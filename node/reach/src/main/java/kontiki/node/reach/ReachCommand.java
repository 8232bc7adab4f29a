package kontiki.node.reach;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import kontiki.node.proxy.reach.Trace;
import kontiki.orchestrator.cli.CtlConnectionOptions;
import kontiki.orchestrator.cli.reach.ConnectionChecker;
import kontiki.orchestrator.cli.reach.ConnectionReport;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.KubeConfig;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * {@code kontiki ctl reach}. It is kept apart from the other ctl commands because it needs the
 * proxy and the gateway.
 */
@Command(
    name = "reach",
    mixinStandardHelpOptions = true,
    description =
        "Explain why a client cannot reach a destination: follow the connection through DNS,"
            + " routes, Services, endpoints and NetworkPolicies, to the socket that listens. Sends"
            + " no packets.",
    footer = {
      "",
      "Exits with 3 if any connections are blocked, and with 4 if that is unknown.",
      "",
      "Examples:",
      "  kontiki ctl reach deployment/web db:5432 -n shop",
      "  kontiki ctl reach outside https://shop.example/cart",
      "  kontiki ctl reach 198.51.100.7 service/web -o json"
    })
public final class ReachCommand implements Callable<Integer> {
  private static final String ROW = "%-8s %-15s %s%n";

  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private CtlConnectionOptions cluster = new CtlConnectionOptions();

  @Option(
      names = {"-o", "--output"},
      paramLabel = "json",
      description = "Print JSON.")
  private @Nullable String output;

  @Option(
      names = "--protocol",
      paramLabel = "TCP|UDP|SCTP",
      description = "The protocol (default: TCP).")
  private String protocol = "TCP";

  @Parameters(
      index = "0",
      paramLabel = "FROM",
      description =
          "pod/NAME, a workload such as deployment/NAME, 'outside', or the IP address of a client"
              + " outside the cluster.")
  private String from = "";

  @Parameters(
      index = "1",
      paramLabel = "TO",
      description =
          "A URL, NAME[:PORT], IP:PORT, or [NAMESPACE/]TYPE/NAME[:PORT] for a Service, pod or"
              + " workload.")
  private String to = "";

  @Override
  public Integer call() throws IOException {
    if (output != null && !output.equals("json")) {
      throw new ParameterException(spec.commandLine(), "--output must be json: " + output);
    }
    ConnectionReport report = check(cluster.load());
    if (output == null) {
      print(report);
    } else {
      spec.commandLine().getOut().println(Json.text(report));
    }
    return switch (report.verdict()) {
      case REACHABLE -> 0;
      case PARTIAL, BLOCKED -> 3;
      case UNKNOWN -> 4;
    };
  }

  private ConnectionReport check(KubeConfig config) {
    try (ApiClient api = ApiClient.connect(config)) {
      boolean isKontiki =
          Json.tree(api.get("/version")).path("gitVersion").asString("").contains("kontiki");
      return new ClusterConnectionChecker()
          .check(
              api,
              isKontiki,
              new ConnectionChecker.Query(cluster.namespace(config), from, to, protocol));
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()));
    }
  }

  private void print(ConnectionReport report) {
    PrintWriter out = spec.commandLine().getOut();
    for (ConnectionReport.Step step : report.steps()) {
      out.printf(ROW, step.result(), step.name(), step.message());
      if (step.result() == ConnectionReport.Result.PARTIAL && !step.objects().isEmpty()) {
        out.printf(
            ROW,
            "",
            "",
            "Objects: "
                + Trace.join(
                    step.objects().stream()
                        .map(one -> one.kind().toLowerCase(Locale.ROOT) + "/" + one.name())));
      }
      Stream.ofNullable(step.fix())
          .flatMap(String::lines)
          .forEach(line -> out.printf(ROW, "", "", line));
    }
    out.println();
    out.println(report.summary());
  }
}
