package kontiki.node.setup.maintenance.upgrade;

import io.fabric8.kubernetes.api.model.Node;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import kontiki.orchestrator.client.ApiClient;

/**
 * A host's response to an {@link UpgradeRequest}. It is an annotation of the host's Node, which no
 * other node can write, in the form {@code ID STATE MESSAGE}. Other releases read it too, so that
 * form must not change.
 */
record UpgradeReport(String requestId, State state, String message) {
  static final String ANNOTATION = "kontiki.io/upgrade";
  private static final int MAX_MESSAGE_CHARS = 2000;

  enum State {
    /** The host has accepted the request, and has not finished. */
    WORKING,
    /** The host has the release installed, and does not run it yet. */
    PENDING,
    /** The supervisor runs the release, but a component does not or is unhealthy. */
    UNFINISHED,
    /** The host runs the release, and all its components are healthy. */
    DONE,
    FAILED
  }

  /** A message may come from a compromised node, so it is limited to one short line. */
  UpgradeReport {
    message =
        message.substring(0, Math.min(message.length(), MAX_MESSAGE_CHARS)).replaceAll("\\R", " ");
  }

  /** Returns the node's report, if it responds to this request. */
  static Optional<UpgradeReport> of(Node node, UpgradeRequest request) {
    String[] fields =
        node.getMetadata().getAnnotations().getOrDefault(ANNOTATION, "").split(" ", 3);
    if (fields.length < 3 || !fields[0].equals(request.id())) {
      return Optional.empty();
    }
    return Arrays.stream(State.values())
        .filter(state -> state.name().equals(fields[1]))
        .findFirst()
        .map(state -> new UpgradeReport(fields[0], state, fields[2]));
  }

  void write(ApiClient api, String node) {
    Map<String, String> annotations = Map.of(ANNOTATION, requestId + " " + state + " " + message);
    api.resource(Node.class)
        .mergePatch(node, Map.of("metadata", Map.of("annotations", annotations)));
  }
}
