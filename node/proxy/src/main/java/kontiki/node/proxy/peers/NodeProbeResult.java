package kontiki.node.proxy.peers;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.pki.transport.ReachabilityProbe.FailureReason;

/**
 * The result of probing another node.
 *
 * @param failure the kind of failure; empty if the node is reachable
 * @param detail the system's error message
 * @param roundTrip the round-trip time of the last successful probe; zero if there was none
 * @param since when this state began
 */
public record NodeProbeResult(
    ConnectivityProbeTarget peer,
    Optional<FailureReason> failure,
    String detail,
    Duration roundTrip,
    Instant since) {

  public boolean isReachable() {
    return failure.isEmpty();
  }

  /** Returns the JSON form that {@link #of} reads. */
  public JsonObject toJson() {
    JsonObject json =
        JsonObject.of(
            "node",
            peer.name(),
            "address",
            peer.address(),
            "reached",
            isReachable(),
            "since",
            since.toString(),
            "roundTripMicros",
            TimeUnit.NANOSECONDS.toMicros(roundTrip.toNanos()));
    failure.ifPresent(one -> json.put("obstacle", label(one)).put("detail", detail));
    return json;
  }

  /** Parses a node's probe results, or throws IllegalArgumentException if they are malformed. */
  public static List<NodeProbeResult> of(JsonObject report) {
    return report.objects("ways").stream().map(NodeProbeResult::fromJson).toList();
  }

  private static NodeProbeResult fromJson(JsonObject json) {
    return new NodeProbeResult(
        new ConnectivityProbeTarget(json.string("node", ""), json.string("address", "")),
        json.bool("reached") ? Optional.empty() : Optional.of(parseFailure(json)),
        json.string("detail", ""),
        Duration.of(json.integer("roundTripMicros", 0), ChronoUnit.MICROS),
        Instant.parse(json.string("since", "")));
  }

  /** Treats an unknown failure kind, which a newer release may report, as a broken connection. */
  private static FailureReason parseFailure(JsonObject json) {
    return Arrays.stream(FailureReason.values())
        .filter(one -> label(one).equals(json.string("obstacle")))
        .findFirst()
        .orElse(FailureReason.BROKEN);
  }

  /** Returns all results of one node, as served to clients with a node-to-node certificate. */
  static JsonObject toReport(String node, List<NodeProbeResult> results) {
    return JsonObject.of(
        "node",
        node,
        "ways",
        JsonArray.copyOf(results.stream().map(NodeProbeResult::toJson).toList()));
  }

  /** Returns the name used in JSON and metrics. */
  public static String label(FailureReason failure) {
    // Nodes of earlier releases and the metrics call a timeout "silent".
    return failure == FailureReason.TIMEOUT
        ? "silent"
        : failure.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
