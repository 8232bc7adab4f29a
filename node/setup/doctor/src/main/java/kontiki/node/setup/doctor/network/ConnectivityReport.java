package kontiki.node.setup.doctor.network;

import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import kontiki.node.proxy.peers.ConnectivityProbeTarget;
import kontiki.node.proxy.peers.NodeProbeResult;
import kontiki.node.setup.spec.ClusterNetworkDefaults;
import kontiki.node.setup.spec.ProgramName;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.pki.transport.ReachabilityProbe.FailureReason;

/**
 * Reports which nodes can reach each other and explains each failure. Does no I/O.
 *
 * @param nodes all known nodes
 * @param incompleteReason why the list of nodes may be incomplete; empty if it is complete
 */
public record ConnectivityReport(List<NodeConnectivity> nodes, String incompleteReason) {
  private static final String FORMAT = "%-16s %-16s %-6s %-8s %-11s %s";
  private static final String THIS_HOST = "this machine";

  /** Groups the failed connections that have the same target node and cause. */
  private record Failure(ConnectivityProbeTarget to, FailureReason reason) {}

  public ConnectivityReport {
    nodes = nodes.stream().sorted(Comparator.comparing(node -> node.peer().name())).toList();
  }

  /** Returns whether every node is Ready, responds, and reaches the peers that it probes. */
  public boolean isHealthy() {
    return incompleteReason.isEmpty() && problems().isEmpty();
  }

  /** Formats the report as a table followed by the problems. */
  public String text() {
    List<String> lines = new ArrayList<>();
    lines.add(FORMAT.formatted("NODE", "ADDRESS", "READY", "REACHES", "REACHED BY", "MAX LATENCY"));
    nodes.forEach(node -> lines.add(formatRow(node)));
    lines.add("");
    if (!incompleteReason.isEmpty()) {
      lines.add(incompleteReason);
    }
    List<String> problems = problems();
    lines.addAll(problems);
    if (isHealthy()) {
      lines.add(healthySummary());
    }
    return String.join(System.lineSeparator(), lines);
  }

  private String healthySummary() {
    if (nodes.size() == 1) {
      return "There is only one node, so there are no connections to check.";
    }
    return nodes.size() > ConnectivityProbeTarget.MAX_WATCHED + 1
        ? "Each node probes " + ConnectivityProbeTarget.MAX_WATCHED + " others, and reaches them."
        : "All nodes reach each other.";
  }

  private String formatRow(NodeConnectivity node) {
    List<NodeProbeResult> to =
        nodes.stream()
            .flatMap(item -> item.links().stream())
            .filter(link -> link.peer().name().equals(node.peer().name()))
            .toList();
    String slowest =
        node.links().stream()
            .filter(NodeProbeResult::isReachable)
            .max(Comparator.comparing(NodeProbeResult::roundTrip))
            .map(link -> millis(link) + " to " + link.peer().name())
            .orElse("-");
    return FORMAT.formatted(
        node.peer().name(),
        node.peer().address(),
        node.notReadyReason().isEmpty() ? "yes" : "no",
        node.queryFailure().isEmpty() ? reachedRatio(node.links()) : "?",
        reachedRatio(to),
        slowest);
  }

  private static String reachedRatio(List<NodeProbeResult> links) {
    return links.isEmpty()
        ? "-"
        : links.stream().filter(NodeProbeResult::isReachable).count() + " of " + links.size();
  }

  private static String millis(NodeProbeResult link) {
    double nanos = link.roundTrip().toNanos();
    return String.format(Locale.ROOT, "%.1f ms", nanos / TimeUnit.MILLISECONDS.toNanos(1));
  }

  /** Returns one sentence for each problem. */
  List<String> problems() {
    List<String> problems = new ArrayList<>();
    for (NodeConnectivity node : nodes) {
      node.notReadyReason()
          .ifPresent(reason -> problems.add(node.peer().name() + " is not Ready: " + reason));
    }
    if (nodes.size() > 1) {
      nodes.stream()
          .filter(node -> node.queryFailure().isEmpty() && node.links().isEmpty())
          .forEach(node ->
              problems.add(
                  node.peer().name()
                      + " has not reported its connectivity yet: it has just started"));
    }
    Map<Failure, Map<String, NodeProbeResult>> failures = new LinkedHashMap<>();
    for (NodeConnectivity node : nodes) {
      node.queryFailure().ifPresent(link -> addFailure(failures, THIS_HOST, link));
      node.links().forEach(link -> addFailure(failures, node.peer().name(), link));
    }
    failures.forEach((failure, from) -> problems.add(describeFailure(failure, from)));
    return problems;
  }

  private static void addFailure(
      Map<Failure, Map<String, NodeProbeResult>> failures, String from, NodeProbeResult link) {
    if (!link.isReachable()) {
      Failure failure = new Failure(link.peer(), link.failure().orElseThrow());
      failures.computeIfAbsent(failure, _ -> new LinkedHashMap<>()).put(from, link);
    }
  }

  private String describeFailure(Failure failure, Map<String, NodeProbeResult> from) {
    NodeProbeResult first =
        from.values().stream().min(Comparator.comparing(NodeProbeResult::since)).orElseThrow();
    return String.join(", ", from.keySet())
        + (from.size() == 1 ? " is unable to reach " : " are unable to reach ")
        + failure.to().name()
        + " at "
        + failure.to().address()
        + ":"
        + ClusterNetworkDefaults.PROXY_PORT
        + " since "
        + first.since().truncatedTo(ChronoUnit.SECONDS)
        + ": "
        + explain(failure, first.detail());
  }

  private String explain(Failure failure, String detail) {
    String node = failure.to().name();
    return switch (failure.reason()) {
      case REFUSED ->
          ("connection refused. The proxy on %s is not running (check '%s status' there), or"
                  + " a firewall rejects the port")
              .formatted(node, ProgramName.NAME);
      case TIMEOUT ->
          "no response. "
              + (isUnready(node)
                  ? "Its host is down or hung"
                  : "A firewall drops packets to the port")
              + ", or the network is partitioned";
      case NO_ROUTE -> "no route to this address (" + detail + "), or its host is down";
      case CERTIFICATE ->
          "a certificate was rejected (%s). Run '%s pki verify' for details"
              .formatted(detail, ProgramName.NAME);
      case BROKEN -> "the connection was closed before the response (" + detail + ")";
    };
  }

  private boolean isUnready(String name) {
    return nodes.stream()
        .filter(node -> node.peer().name().equals(name))
        .anyMatch(node -> node.notReadyReason().isPresent());
  }

  /** Returns the report as JSON, with every connection and the same problem messages. */
  public JsonObject toJson() {
    JsonArray list = new JsonArray();
    for (NodeConnectivity node : nodes) {
      JsonObject item =
          JsonObject.of(
              "name",
              node.peer().name(),
              "address",
              node.peer().address(),
              "ready",
              node.notReadyReason().isEmpty(),
              "answers",
              node.queryFailure().isEmpty(),
              "ways",
              node.links().stream().map(NodeProbeResult::toJson).toList());
      list.append(item);
    }
    List<String> problems =
        new ArrayList<>(incompleteReason.isEmpty() ? List.of() : List.of(incompleteReason));
    problems.addAll(problems());
    return JsonObject.of("nodes", list, "problems", problems);
  }
}
