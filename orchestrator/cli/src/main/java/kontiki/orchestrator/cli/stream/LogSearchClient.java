package kontiki.orchestrator.cli.stream;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.StringJoiner;
import java.util.function.BiConsumer;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.ApiTransport;
import kontiki.orchestrator.logs.LogItem;
import kontiki.orchestrator.logs.LogItemReader;
import kontiki.orchestrator.logs.LogQuery;
import kontiki.orchestrator.logs.LogRecord;

/**
 * Calls the API server's log search.
 *
 * @param namespace empty for all namespaces
 * @param nodes empty for all nodes
 * @param since how far back to search by the server's clock, or zero
 */
public record LogSearchClient(
    CtlApiConnection session, String namespace, List<String> nodes, Duration since) {

  /**
   * Prints the result of a search.
   *
   * @param needsAllNodes whether a kubelet without log search makes the search unsupported
   * @return false if the cluster does not support it, in which case no line was printed
   */
  public boolean search(LogQuery query, LogSink printer, boolean needsAllNodes) throws IOException {
    try (ApiTransport.Answer response = session.stream(path(query), "*/*");
        InputStream body = response.body()) {
      LogItemReader reader = new LogItemReader(body);
      for (LogItem item = reader.next(); !(item instanceof LogItem.End); item = reader.next()) {
        if (item instanceof LogRecord line) {
          printer.print(line);
          if (printer.isSatisfied()) {
            break;
          }
        } else if (item instanceof LogItem.Warning warning) {
          boolean unsupported = warning.reason() == LogItem.Reason.NodeUnsupported;
          if (unsupported && needsAllNodes && !printer.hasPrinted()) {
            return false;
          }
          printer.warn(warning);
        }
        if (!reader.hasBufferedData()) {
          printer.flush();
        }
      }
      return true;
    } catch (ApiException rejected) {
      if (isUnknownPath(rejected)) {
        return false;
      }
      throw rejected;
    } finally {
      printer.flush();
    }
  }

  /**
   * Returns the bytes that a purge would delete. They are unknown if a node does not respond, if
   * the cluster runs an earlier release, or if the user may delete logs but not read them.
   */
  OptionalLong size(LogQuery query) {
    try {
      JsonObject result = session.get(path(query, "sizeOnly=true"));
      return result.objects("warnings").isEmpty()
          ? OptionalLong.of(result.integer("bytes", 0))
          : OptionalLong.empty();
    } catch (ApiException unavailable) {
      // The purge itself reports the errors that also apply to it.
      return OptionalLong.empty();
    }
  }

  /** Purges logs and returns a summary. */
  String purge(LogQuery query, LogPrinter printer) throws IOException {
    JsonObject result;
    try {
      result = session.send("DELETE", path(query), CtlApiConnection.JSON, new JsonObject());
    } catch (ApiException rejected) {
      if (isUnknownPath(rejected)) {
        throw new IOException("this cluster has no log search, so it cannot purge logs", rejected);
      }
      throw rejected;
    }
    for (JsonObject warning : result.objects("warnings")) {
      printer.warn(
          "node %s did not confirm the purge: %s"
              .formatted(warning.string("node"), warning.string("message")));
    }
    return "purged %d files (%d bytes)"
        .formatted(result.integer("files", 0), result.integer("bytes", 0));
  }

  /** To a server without the route, it is a non-resource URL, and errors name no resource. */
  private static boolean isUnknownPath(ApiException rejected) {
    var status = rejected.status();
    boolean namesResource =
        status != null && status.getDetails() != null && status.getDetails().getKind() != null;
    return (rejected.isNotFound() || rejected.isForbidden()) && !namesResource;
  }

  private String path(LogQuery query, String... otherParameters) {
    StringJoiner text = new StringJoiner("&");
    List.of(otherParameters).forEach(text::add);
    BiConsumer<String, List<String>> add =
        (name, values) -> values.forEach(one -> text.add(name + "=" + ApiRequest.escape(one)));
    query.parameters().forEach(add);
    add.accept("node", nodes);
    if (since.isPositive()) {
      text.add("sinceSeconds=" + Math.ceilDiv(since.toNanos(), 1_000_000_000));
    }
    String scope = namespace.isEmpty() ? "" : "/namespaces/" + ApiRequest.escape(namespace);
    return "/logsearch/v1" + scope + "/logs?" + text;
  }
}
