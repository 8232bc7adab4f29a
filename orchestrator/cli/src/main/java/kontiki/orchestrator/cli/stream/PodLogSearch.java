package kontiki.orchestrator.cli.stream;

import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Timestamps;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.CtlFetchedObject;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.ApiTransport;
import kontiki.orchestrator.logs.LogOrigin;
import kontiki.orchestrator.logs.LogQuery;
import kontiki.orchestrator.logs.LogRecord;
import org.jspecify.annotations.Nullable;

/**
 * A search on the client, for clusters without log search: reads {@code pods/log} of the existing
 * pods, and filters and sorts the lines in bounded memory.
 */
public final class PodLogSearch {
  private static final long MAX_BUFFERED_BYTES = 64 << 20;

  private final CtlApiConnection session;
  private final LogQuery query;
  private final boolean previous;
  private final LogSink printer;

  private record Numbered(LogRecord line, long sequence) {}

  private final PriorityQueue<Numbered> newest =
      new PriorityQueue<>(
          Comparator.comparing((Numbered one) -> one.line().time())
              .thenComparingLong(Numbered::sequence));
  private long sequence;
  private long bufferedBytes;
  private boolean overflowed;

  /**
   * @param previous whether to read the previous instance of each container
   */
  public PodLogSearch(CtlApiConnection session, LogQuery query, boolean previous, LogSink printer) {
    this.session = session;
    this.query = query;
    this.previous = previous;
    this.printer = printer;
  }

  /**
   * Returns the selected containers that have a log.
   *
   * @param namespace empty for all namespaces
   * @param nodes empty for all nodes
   */
  public List<LogOrigin> containers(String namespace, List<String> nodes) {
    return pods(namespace).stream()
        .filter(this::isSelected)
        .flatMap(this::containersWithLog)
        .filter(origin -> query.selectsContainer(origin.container()))
        .filter(origin -> nodes.isEmpty() || nodes.contains(origin.node()))
        .toList();
  }

  /** Searches these containers. To follow them takes one request for each. */
  public void run(List<LogOrigin> origins) throws IOException, InterruptedException {
    Map<LogOrigin, Instant> reached = new HashMap<>();
    LogQuery history = query.with("follow", null);
    for (LogOrigin origin : origins) {
      read(
          origin,
          history,
          line -> {
            reached.put(origin, line.time());
            keep(line);
          });
    }
    printKept();
    if (query.follow()) {
      ConcurrentLogStreams.run(origins, origin -> follow(origin, reached.get(origin)));
    }
  }

  private List<CtlFetchedObject> pods(String namespace) {
    if (!query.pod().isEmpty() && !namespace.isEmpty()) {
      return List.of(new LogTarget(ResourceDiscovery.PODS, namespace, query.pod()).get(session));
    }
    List<String> selector = query.parameters().get("labelSelector");
    return CtlFetchedObject.list(
        session, ResourceDiscovery.PODS, namespace, selector == null ? null : selector.getFirst());
  }

  private boolean isSelected(CtlFetchedObject pod) {
    JsonObject controller =
        pod.object("metadata").objects("ownerReferences").stream()
            .filter(owner -> owner.bool("controller"))
            .findFirst()
            .orElseGet(JsonObject::new);
    return query.selectsPod(
        pod.name(),
        pod.object("metadata", "labels")::string,
        controller.string("kind", ""),
        controller.string("name", ""));
  }

  private Stream<LogOrigin> containersWithLog(CtlFetchedObject pod) {
    return Stream.of("initContainerStatuses", "containerStatuses", "ephemeralContainerStatuses")
        .flatMap(list -> pod.object("status").objects(list).stream())
        .filter(one ->
            (!previous && one.at("state", "waiting") == null)
                || one.at("lastState", "terminated") != null)
        .map(status ->
            new LogOrigin(
                pod.namespace(),
                "",
                pod.name(),
                pod.string("metadata", "uid"),
                status.string("name", ""),
                (int) status.integer("restartCount", 0),
                pod.string("spec", "nodeName")));
  }

  private void keep(LogRecord line) {
    newest.add(new Numbered(line, sequence++));
    bufferedBytes += line.heapBytes();
    boolean beyondTail = query.tailLines() >= 0 && newest.size() > query.tailLines();
    if (beyondTail) {
      bufferedBytes -= newest.remove().line().heapBytes();
    }
    while (bufferedBytes > MAX_BUFFERED_BYTES) {
      overflowed = true;
      bufferedBytes -= newest.remove().line().heapBytes();
    }
  }

  private void printKept() throws IOException {
    if (overflowed) {
      printer.warn(
          "only the last %d lines fit into memory: select fewer pods or a shorter period"
              .formatted(newest.size()));
    }
    while (!newest.isEmpty()) {
      printer.print(newest.remove().line());
    }
    printer.flush();
  }

  /** Continues after the last match, or from the start if there was none. */
  private void follow(LogOrigin origin, @Nullable Instant lastMatch) throws IOException {
    LogQuery rest = query.with("tailLines", null);
    if (lastMatch != null) {
      rest = rest.with("sinceTime", lastMatch.plusNanos(1).toString());
    }
    read(
        origin,
        rest,
        line -> {
          printer.print(line);
          printer.flush();
        });
  }

  /** A log that cannot be read fails alone. */
  private void read(LogOrigin origin, LogQuery part, PodLogReader.Receiver receiver)
      throws IOException {
    StringBuilder path =
        new StringBuilder(ResourceDiscovery.PODS.path(origin.namespace(), origin.pod()))
            .append("/log?timestamps=true&container=")
            .append(ApiRequest.escape(origin.container()))
            .append(previous ? "&previous=true" : "")
            .append(part.follow() ? "&follow=true" : "");
    if (part.since().isAfter(Instant.EPOCH)) {
      path.append("&sinceTime=").append(Timestamps.seconds(part.since()));
    }
    boolean keepsEveryLine =
        part.matcher().matchesEverything()
            && !part.joinStackTraces()
            && part.until().equals(Instant.MAX);
    if (part.tailLines() >= 0 && keepsEveryLine) {
      // At least one line, whose time is where following continues.
      path.append("&tailLines=").append(Math.max(1, part.tailLines()));
    }
    try (ApiTransport.Answer response = session.stream(path.toString(), "*/*");
        InputStream body = response.body()) {
      new PodLogReader(origin, part, receiver).read(body);
    } catch (ApiException | IOException failed) {
      printer.warn(
          "pod %s, container %s: %s"
              .formatted(origin.pod(), origin.container(), failed.getMessage()));
    }
  }
}
