package kontiki.orchestrator.apiserver.logs;

import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import kontiki.orchestrator.logs.LogItem;
import kontiki.orchestrator.logs.LogQuery;
import kontiki.orchestrator.logs.LogRecord;
import kontiki.orchestrator.logs.NodeLogRequest;

/**
 * One search: reads all nodes at once, merges their records and drops nodes that stall. A followed
 * search also connects to new nodes and reconnects to failed ones. Runs on the request's thread.
 */
final class LogSearch {
  private static final Duration TICK = Duration.ofMillis(250);
  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(5);
  private static final Duration AUTHORIZATION_INTERVAL = Duration.ofSeconds(30);

  /** How long a followed record waits for older ones from other nodes. */
  private static final Duration FOLLOW_DELAY = Duration.ofSeconds(2);

  /** The same for the records from before the search started, which nodes must scan for. */
  private static final Duration HISTORY_DELAY = Duration.ofSeconds(30);

  private static final Duration NOT_READY_TIMEOUT = Duration.ofSeconds(2);

  /**
   * What a search needs from the API server.
   *
   * @param nodes the current nodes' names, each with whether it is ready
   * @param stillAllowed whether the caller still has its rights
   */
  record Cluster(
      KubeletLogClient client,
      Supplier<Map<String, Boolean>> nodes,
      BooleanSupplier stillAllowed) {}

  /**
   * @param node how long a kubelet may send nothing
   * @param search the limit for a search that is not followed
   * @param reconnect the interval at which a followed search looks for nodes
   */
  record Timeouts(Duration node, Duration search, Duration reconnect) {
    static final Timeouts DEFAULT =
        new Timeouts(Duration.ofSeconds(15), Duration.ofMinutes(5), Duration.ofSeconds(5));
  }

  private final NodeLogRequest request;
  private final Cluster cluster;
  private final Timeouts timeouts;
  private final LogSearchOutput output;
  private final Instant start;
  private final long startNanos = System.nanoTime();

  /** Bounded by the streams' buffers. */
  private final BlockingQueue<NodeLogStream.Event> events = new LinkedBlockingQueue<>();

  private final LogMerger merger = new LogMerger();
  private final Map<String, NodeLogStream> streams = new HashMap<>();
  private final Map<String, Instant> resumeTimes = new HashMap<>();

  /** The nodes whose current outage has been reported. */
  private final Set<String> reported = new HashSet<>();

  private final Interval ticks = new Interval();
  private final Interval progress = new Interval();
  private final Interval reconnects = new Interval();
  private final Interval authorizations = new Interval();
  private boolean live;
  private boolean stopped;

  private static final class Interval {
    private long lastNanos = System.nanoTime();

    boolean hasPassed(Duration length) {
      boolean passed = System.nanoTime() - lastNanos >= length.toNanos();
      lastNanos = passed ? System.nanoTime() : lastNanos;
      return passed;
    }
  }

  LogSearch(
      NodeLogRequest request, Cluster cluster, Timeouts timeouts, OutputStream body, Instant now) {
    this.request = request;
    this.cluster = cluster;
    this.timeouts = timeouts;
    this.output = new LogSearchOutput(body, request.query().tailLines());
    this.start = now;
  }

  /** Runs until the search is complete or the client has disconnected. */
  void run(BooleanSupplier disconnected) throws IOException, InterruptedException {
    try {
      connect();
      while (!stopped && (request.query().follow() || !streams.isEmpty())) {
        if (disconnected.getAsBoolean()) {
          return;
        }
        receive();
        writeReadyRecords();
        if (ticks.hasPassed(TICK)) {
          tick();
        }
      }
      output.finishTail();
      output.write(new LogItem.End());
    } finally {
      streams.values().forEach(NodeLogStream::cancel);
    }
  }

  private void connect() {
    Map<String, Boolean> nodes = cluster.nodes().get();
    resumeTimes.keySet().retainAll(nodes.keySet());
    reported.retainAll(nodes.keySet());
    nodes.forEach((node, ready) -> {
      if (!streams.containsKey(node)) {
        Duration timeout = ready ? timeouts.node() : NOT_READY_TIMEOUT;
        NodeLogStream stream =
            new NodeLogStream(node, requestFor(node), cluster.client(), timeout, events::add);
        streams.put(node, stream);
        merger.addNode(node);
        stream.start();
      }
    });
  }

  /** A node continues where it stopped, and sends no tail once the tail has been written. */
  private NodeLogRequest requestFor(String node) {
    LogQuery query = request.query();
    Instant since = resumeTimes.getOrDefault(node, Instant.MIN);
    if (live && query.tailLines() >= 0) {
      since = resumeTimes.getOrDefault(node, start);
      query = query.with("tailLines", null);
    }
    if (since.isAfter(query.since())) {
      query = query.with("sinceTime", since.toString());
    }
    return new NodeLogRequest(request.user(), request.scope(), query);
  }

  private void receive() throws IOException, InterruptedException {
    NodeLogStream.Event first = events.poll(1, TimeUnit.MILLISECONDS);
    if (first == null) {
      output.flush();
      first = events.poll(TICK.toMillis(), TimeUnit.MILLISECONDS);
    }
    if (first != null) {
      List<NodeLogStream.Event> batch = new ArrayList<>(List.of(first));
      events.drainTo(batch);
      for (NodeLogStream.Event event : batch) {
        handle(event);
      }
    }
  }

  private void handle(NodeLogStream.Event event) throws IOException {
    String node = event.stream().node();
    switch (event.item()) {
      case LogRecord line -> merger.add(line, event::release, System.nanoTime());
      case LogItem.Progress(Instant time) -> {
        merger.advance(node, time);
        reported.remove(node);
        event.release();
      }
      case LogItem.Warning warning -> {
        boolean isOutage =
            warning.reason() == LogItem.Reason.NodeUnavailable
                || warning.reason() == LogItem.Reason.NodeUnsupported;
        if (!isOutage || reported.add(node)) {
          output.write(warning);
        }
        event.release();
      }
      case LogItem.End _ -> {
        streams.remove(node);
        Instant reached = merger.removeNode(node);
        // A time far in the future comes from a wrong clock, and may not even be a valid query.
        if (reached.isAfter(Instant.EPOCH) && reached.isBefore(now().plus(Duration.ofDays(1)))) {
          resumeTimes.put(node, reached.plusNanos(1));
        }
      }
    }
  }

  private void writeReadyRecords() throws IOException {
    boolean follow = request.query().follow();
    boolean historyComplete = !merger.position().isBefore(start);
    long overdueNanos = System.nanoTime() - FOLLOW_DELAY.toNanos();
    // Waiting with a full buffer would let one slow node limit the rate of all others.
    boolean full = live && streams.values().stream().anyMatch(NodeLogStream::isBufferFull);
    for (LogMerger.Pending ready :
        merger.takeReady(one -> live && (full || one.arrivedNanos() - overdueNanos < 0))) {
      if (follow && ready.line().time().isAfter(start)) {
        output.finishTail();
      }
      output.write(ready.line());
      ready.release().run();
    }
    if (follow && !live && (historyComplete || hasRunFor(HISTORY_DELAY))) {
      live = true;
      output.finishTail();
    }
  }

  private void tick() throws IOException {
    boolean follow = request.query().follow();
    // Near the time limit, nodes that only report progress stop holding back the others' records.
    boolean nearLimit = !follow && hasRunFor(timeouts.search().multipliedBy(4).dividedBy(5));
    for (NodeLogStream stream : streams.values()) {
      Duration idle = nearLimit ? stream.timeWithoutRecords() : stream.idleTime();
      if (idle.compareTo(timeouts.node()) > 0) {
        stream.cancel();
      }
    }
    if (!follow && hasRunFor(timeouts.search())) {
      stop(
          "the search reached its time limit of %d s: select fewer pods or a shorter period"
              .formatted(timeouts.search().toSeconds()));
    } else if (follow
        && authorizations.hasPassed(AUTHORIZATION_INTERVAL)
        && !cluster.stillAllowed().getAsBoolean()) {
      stop("the search was stopped because your permissions have changed");
    } else if (live && reconnects.hasPassed(timeouts.reconnect())) {
      connect();
    }
    if (progress.hasPassed(PROGRESS_INTERVAL)) {
      output.write(new LogItem.Progress(Instant.EPOCH));
    }
    output.flush();
  }

  private void stop(String message) throws IOException {
    stopped = true;
    output.write(new LogItem.Warning(LogItem.Reason.Truncated, "", message));
  }

  private boolean hasRunFor(Duration time) {
    return System.nanoTime() - startNanos >= time.toNanos();
  }

  private Instant now() {
    return start.plusNanos(System.nanoTime() - startNanos);
  }
}
