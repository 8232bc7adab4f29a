package kontiki.orchestrator.apiserver.connect;

import java.util.Arrays;
import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.http.QueryParameters;
import kontiki.orchestrator.apiserver.status.ApiErrors;

/**
 * Converts the options of {@code exec}, {@code attach} and {@code portforward} from the client's
 * query to an object for admission, and from that to the kubelet's query.
 */
final class PodStreamOptionsConverter {
  private static final List<String> STREAMS = List.of("stdin", "stdout", "stderr", "tty");

  private PodStreamOptionsConverter() {}

  /**
   * @param kind PodExecOptions, PodAttachOptions or PodPortForwardOptions
   */
  static JsonObject fromQuery(String kind, QueryParameters query) {
    JsonObject options = JsonObject.of("kind", kind, "apiVersion", "v1");
    if (kind.equals("PodPortForwardOptions")) {
      List<Long> ports =
          query.all("ports").stream()
              .flatMap(list -> Arrays.stream(list.split(",")))
              .filter(port -> !port.isEmpty())
              .map(PodStreamOptionsConverter::port)
              .toList();
      return ports.isEmpty() ? options : options.put("ports", ports);
    }
    for (String stream : STREAMS) {
      if (query.isTrue(stream)) {
        options.put(stream, true);
      }
    }
    if (!query.get("container").isEmpty()) {
      options.put("container", query.get("container"));
    }
    if (kind.equals("PodExecOptions")) {
      options.put("command", query.all("command"));
    }
    return options;
  }

  private static long port(String text) {
    if (!text.matches("\\d{1,9}")) {
      throw ApiErrors.badRequest("ports: \"" + text + "\" is not a port");
    }
    return Long.parseLong(text);
  }

  static String toKubeletQuery(JsonObject options) {
    QueryStringBuilder query = new QueryStringBuilder();
    for (String stream : STREAMS) {
      if (options.bool(stream)) {
        query.add(kubeletParameter(stream), "1");
      }
    }
    options.strings("command").forEach(argument -> query.add("command", argument));
    if (options.get("ports") instanceof List<?> ports) {
      query.add("port", String.join(",", ports.stream().map(String::valueOf).toList()));
    }
    return query.toString();
  }

  /** Returns the kubelet's legacy parameter name for a stream. */
  private static String kubeletParameter(String stream) {
    return switch (stream) {
      case "stdin" -> "input";
      case "stdout" -> "output";
      case "stderr" -> "error";
      default -> stream;
    };
  }
}
