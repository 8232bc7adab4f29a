package kontiki.orchestrator.objects;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import kontiki.base.Internal;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.objects.network.IpAddressParser;

/**
 * What a node has observed of a pod. docs/pod-facts.md describes the fields, any of which may be
 * missing. The pod chooses the addresses and names.
 */
@Internal
public record PodFacts(JsonObject json) {
  /** The address of a socket that accepts IPv4 and IPv6. */
  public static final String ANY_ADDRESS = "*";

  private static final int MAX_DESCRIBED = 5;

  /** Whether connections to a port of a pod are accepted. */
  public enum Listening {
    YES,
    /** A socket listens, but the application leaves its connections in the queue. */
    QUEUE_FULL,
    /** Sockets have the port, but not the address, as when they are bound to 127.0.0.1. */
    OTHER_ADDRESS,
    NO,
    UNKNOWN
  }

  /** The summary is a clause about "it", the pod. The fix may be empty. */
  public record PortState(Listening listening, String summary, String fix) {
    public boolean refuses() {
      return listening == Listening.NO || listening == Listening.OTHER_ADDRESS;
    }
  }

  /** Returns the path on the API server, which needs the right to read the pod's logs. */
  public static String path(String namespace, String pod) {
    return "/podfacts/v1/namespaces/" + namespace + "/pods/" + pod;
  }

  /** Returns the facts of a pod for which the request has failed. */
  public static PodFacts unavailable(ApiException failure) {
    String reason;
    if (isUnsupported(failure)) {
      reason = "only nodes of Kontiki 1.1 or later report it";
    } else if (failure.isForbidden()) {
      reason = "you may not read the pod's logs";
    } else {
      reason = String.valueOf(failure.getMessage());
    }
    return new PodFacts(JsonObject.of("socketsError", reason));
  }

  /** Returns whether the API server lacks the path. Errors about the pod name its resource. */
  public static boolean isUnsupported(ApiException failure) {
    var status = failure.status();
    return (failure.isNotFound() || failure.isForbidden())
        && (status == null
            || status.getDetails() == null
            || !"pods".equals(status.getDetails().getKind()));
  }

  /** Says what happens to a connection that arrives at an address of the pod. */
  public PortState port(String address, String protocol, int port) {
    if (!json.has("listeners") || protocol.equals("SCTP")) {
      return unknown(json.string("socketsError", "nodes report only TCP and UDP sockets"));
    }
    List<JsonObject> all =
        json.objects("listeners").stream()
            .filter(one -> protocol.equals(one.string("protocol")))
            .toList();
    List<JsonObject> onPort = all.stream().filter(one -> one.integer("port", 0) == port).toList();
    List<JsonObject> accepting = onPort.stream().filter(one -> accepts(one, address)).toList();
    if (!accepting.isEmpty()) {
      return accepting.stream().allMatch(PodFacts::isFull)
          ? new PortState(
              Listening.QUEUE_FULL,
              "it listens on port %d, but %d connections wait for the application to accept them"
                  .formatted(port, accepting.getFirst().integer("queued", 0)),
              "find out why the application is stuck or overloaded")
          : new PortState(Listening.YES, "it listens on " + describe(accepting), "");
    }
    if (json.has("inconclusive")) {
      return unknown("no socket has that address and port, but " + json.string("inconclusive"));
    }
    if (!onPort.isEmpty()) {
      return new PortState(
          Listening.OTHER_ADDRESS,
          "it listens only on %s, not on its own address %s".formatted(describe(onPort), address),
          "make the application listen on " + (address.contains(":") ? "::" : "0.0.0.0"));
    }
    List<JsonObject> others = all.isEmpty() ? json.objects("listeners") : all;
    return new PortState(
        Listening.NO,
        "nothing in it listens on %s port %d; it %s"
            .formatted(
                protocol,
                port,
                others.isEmpty() ? "has no listening socket" : "listens on " + describe(others)),
        others.isEmpty()
            ? "read the log to find out why the application has not started its server"
            : "use the port that the application listens on, or change the application's");
  }

  private static PortState unknown(String reason) {
    return new PortState(Listening.UNKNOWN, reason, "");
  }

  private static boolean accepts(JsonObject listener, String address) {
    Optional<String> canonical = IpAddressParser.parse(address);
    String wildcard = address.contains(":") ? "::" : "0.0.0.0";
    String bound = listener.string("address", "");
    return Set.of(ANY_ADDRESS, wildcard).contains(bound)
        || (canonical.isPresent() && IpAddressParser.parse(bound).equals(canonical));
  }

  /** Linux queues one connection more than the backlog, and then drops further attempts. */
  private static boolean isFull(JsonObject listener) {
    long backlog = listener.integer("backlog", 0);
    return backlog > 0 && listener.integer("queued", 0) > backlog;
  }

  /** Lists the first sockets, such as {@code 127.0.0.1:80, *:53/UDP}. */
  public static String describe(List<JsonObject> sockets) {
    List<String> texts =
        sockets.stream()
            .map(one ->
                IpAddresses.withPort(one.string("address", ""), one.integer("port", 0))
                    + ("UDP".equals(one.string("protocol")) ? "/UDP" : ""))
            .distinct()
            .toList();
    return String.join(", ", texts.subList(0, Math.min(texts.size(), MAX_DESCRIBED)))
        + (texts.size() > MAX_DESCRIBED ? " and " + (texts.size() - MAX_DESCRIBED) + " more" : "");
  }
}
