package kontiki.node.host.network;

import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import kontiki.node.host.cluster.Addresses;
import kontiki.node.host.cluster.Called;
import kontiki.node.proxy.peers.PeerNode;
import kontiki.node.proxy.peers.PeerReachability;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.pki.transport.Reach.Obstacle;

/**
 * Reports which nodes can reach each other and explains each failure. Does no I/O.
 *
 * @param nodes all known nodes
 * @param lack why the list of nodes may be incomplete; empty if it is complete
 */
public record NetworkOutlook(List<NodeView> nodes, String lack) {
  private static final String FORMAT = "%-16s %-16s %-6s %-8s %-11s %s";
  private static final String HERE = "this machine";

  /** Groups the failed connections that have the same target node and cause. */
  private record Trouble(PeerNode to, Obstacle obstacle) {}

  public NetworkOutlook {
    nodes = nodes.stream().sorted(Comparator.comparing(node -> node.peer().name())).toList();
  }

  /** Returns whether every node is Ready, responds, and reaches the peers that it probes. */
  public boolean isWell() {
    return lack.isEmpty() && problems().isEmpty();
  }

  /** Formats the report as a table followed by the problems. */
  public String text() {
    List<String> lines = new ArrayList<>();
    lines.add(FORMAT.formatted("NODE", "ADDRESS", "READY", "REACHES", "REACHED BY", "SLOWEST WAY"));
    nodes.forEach(node -> lines.add(line(node)));
    lines.add("");
    if (!lack.isEmpty()) {
      lines.add(lack);
    }
    List<String> problems = problems();
    lines.addAll(problems);
    if (problems.isEmpty()) {
      lines.add(praise());
    }
    return String.join(System.lineSeparator(), lines);
  }

  private String praise() {
    if (nodes.size() == 1) {
      return "There is only one node, so there are no connections to check.";
    }
    return nodes.size() > PeerNode.MAX_WATCHED + 1
        ? "Each node probes " + PeerNode.MAX_WATCHED + " others, and reaches them."
        : "All nodes reach each other.";
  }

  private String line(NodeView node) {
    List<PeerReachability> to =
        nodes.stream()
            .flatMap(one -> one.ways().stream())
            .filter(way -> way.peer().name().equals(node.peer().name()))
            .toList();
    String slowest =
        node.ways().stream()
            .filter(PeerReachability::isReachable)
            .max(Comparator.comparing(PeerReachability::roundTrip))
            .map(way -> millis(way) + " to " + way.peer().name())
            .orElse("-");
    return FORMAT.formatted(
        node.peer().name(),
        node.peer().address(),
        node.unready().isEmpty() ? "yes" : "no",
        node.unreached().isEmpty() ? share(node.ways()) : "?",
        share(to),
        slowest);
  }

  private static String share(List<PeerReachability> ways) {
    return ways.isEmpty()
        ? "-"
        : ways.stream().filter(PeerReachability::isReachable).count() + " of " + ways.size();
  }

  private static String millis(PeerReachability way) {
    double nanos = way.roundTrip().toNanos();
    return String.format(Locale.ROOT, "%.1f ms", nanos / TimeUnit.MILLISECONDS.toNanos(1));
  }

  /** Returns one sentence for each problem. */
  List<String> problems() {
    List<String> problems = new ArrayList<>();
    for (NodeView node : nodes) {
      node.unready()
          .ifPresent(reason -> problems.add(node.peer().name() + " is not Ready: " + reason));
    }
    if (nodes.size() > 1) {
      nodes.stream()
          .filter(node -> node.unreached().isEmpty() && node.ways().isEmpty())
          .forEach(node ->
              problems.add(
                  node.peer().name()
                      + " has not reported its connectivity yet: it has just started, or runs an"
                      + " older release"));
    }
    Map<Trouble, Map<String, PeerReachability>> troubles = new LinkedHashMap<>();
    nodes.forEach(node ->
        Stream.concat(
                node.unreached().stream().map(way -> Map.entry(HERE, way)),
                node.ways().stream().map(way -> Map.entry(node.peer().name(), way)))
            .filter(way -> !way.getValue().isReachable())
            .forEach(way -> {
              PeerReachability sight = way.getValue();
              Trouble trouble = new Trouble(sight.peer(), sight.parseFailure().orElseThrow());
              troubles
                  .computeIfAbsent(trouble, _ -> new LinkedHashMap<>())
                  .put(way.getKey(), sight);
            }));
    troubles.forEach((trouble, from) -> problems.add(sentence(trouble, from)));
    return problems;
  }

  private String sentence(Trouble trouble, Map<String, PeerReachability> from) {
    PeerReachability first =
        from.values().stream().min(Comparator.comparing(PeerReachability::since)).orElseThrow();
    return String.join(", ", from.keySet())
        + (from.size() == 1 ? " is unable to reach " : " are unable to reach ")
        + trouble.to().name()
        + " at "
        + trouble.to().address()
        + ":"
        + Addresses.PROXY_PORT
        + " since "
        + first.since().truncatedTo(ChronoUnit.SECONDS)
        + ": "
        + why(trouble, first.detail());
  }

  private String why(Trouble trouble, String detail) {
    String node = trouble.to().name();
    return switch (trouble.obstacle()) {
      case REFUSED ->
          "connection refused. The proxy on "
              + node
              + " is not running (check '"
              + Called.NAME
              + " status' there), or a firewall rejects the port";
      case SILENT ->
          "no response. "
              + (isUnready(node)
                  ? "Its host is down or hung"
                  : "A firewall drops packets to the port")
              + ", or the network is partitioned";
      case NO_ROUTE -> "no route to this address (" + detail + "), or its host is down";
      case CERTIFICATE ->
          "a certificate was rejected ("
              + detail
              + "). Run '"
              + Called.NAME
              + " pki verify' for details";
      case BROKEN -> "the connection was closed before the response (" + detail + ")";
    };
  }

  private boolean isUnready(String name) {
    return nodes.stream()
        .filter(node -> node.peer().name().equals(name))
        .anyMatch(node -> node.unready().isPresent());
  }

  /** Returns the report as JSON, with every connection and the same problem messages. */
  public JsonObject toJson() {
    JsonArray list = new JsonArray();
    for (NodeView node : nodes) {
      JsonObject one =
          JsonObject.of(
              "name",
              node.peer().name(),
              "address",
              node.peer().address(),
              "ready",
              node.unready().isEmpty(),
              "answers",
              node.unreached().isEmpty(),
              "ways",
              node.ways().stream().map(PeerReachability::toJson).toList());
      list.append(one);
    }
    List<String> problems = new ArrayList<>(lack.isEmpty() ? List.of() : List.of(lack));
    problems.addAll(problems());
    return JsonObject.of("nodes", list, "problems", problems);
  }
}
