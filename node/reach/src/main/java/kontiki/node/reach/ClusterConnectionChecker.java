package kontiki.node.reach;

import java.util.Locale;
import kontiki.node.proxy.reach.ClusterReader;
import kontiki.node.proxy.reach.ConnectionTracer;
import kontiki.node.proxy.reach.Trace;
import kontiki.orchestrator.cli.reach.ConnectionChecker;
import kontiki.orchestrator.cli.reach.ConnectionReport;
import kontiki.orchestrator.cli.reach.ConnectionReport.Result;
import kontiki.orchestrator.cli.reach.ConnectionReport.Verdict;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.objects.network.Protocol;

/** Checks connections with the code of the proxy and the gateway. Stateless. */
public final class ClusterConnectionChecker implements ConnectionChecker {
  @Override
  public ConnectionReport check(ApiClient api, boolean isKontiki, Query query) {
    if (!query.protocol().matches("(?i)|TCP|UDP|SCTP")) {
      throw new IllegalArgumentException("the protocol must be TCP, UDP or SCTP");
    }
    ClusterReader reader = new ClusterReader(api);
    Trace trace =
        new ConnectionTracer(
                reader,
                query.namespace(),
                Protocol.of(query.protocol().toUpperCase(Locale.ROOT)),
                isKontiki,
                (tracer, client, url) ->
                    new GatewayCheck(
                            new ReadableRouteObjects(reader, query.namespace()),
                            tracer,
                            client,
                            url)
                        .follow())
            .trace(query.from(), query.to());
    String cause =
        trace.cause().map(step -> " (" + step.stage().title() + "): " + step.message()).orElse("");
    String summary =
        switch (trace.result()) {
          case PASSED ->
              "Reachable: nothing in the cluster stops the connection, and the pod listens.";
          case UNKNOWN -> "Unknown" + cause;
          case PARTIAL -> "Some connections are blocked" + cause;
          case BLOCKED -> "Blocked" + cause;
        };
    return new ConnectionReport(
        query.from(),
        query.to(),
        switch (trace.result()) {
          case PASSED -> Verdict.REACHABLE;
          case UNKNOWN -> Verdict.UNKNOWN;
          case PARTIAL -> Verdict.PARTIAL;
          case BLOCKED -> Verdict.BLOCKED;
        },
        summary,
        trace.steps().stream()
            .map(step ->
                new ConnectionReport.Step(
                    step.stage().title(),
                    result(step.result()),
                    step.message(),
                    step.fix().isEmpty() ? null : step.fix(),
                    step.objects().stream()
                        .map(one ->
                            new ConnectionReport.Subject(
                                one.apiVersion(), one.kind(), one.namespace(), one.name()))
                        .toList()))
            .toList());
  }

  private static Result result(Trace.Result result) {
    return switch (result) {
      case PASSED -> Result.PASSED;
      case UNKNOWN -> Result.UNKNOWN;
      case PARTIAL -> Result.PARTIAL;
      case BLOCKED -> Result.BLOCKED;
    };
  }
}
