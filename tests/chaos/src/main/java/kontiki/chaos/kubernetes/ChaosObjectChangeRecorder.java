package kontiki.chaos.kubernetes;

import io.grpc.Status;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import kontiki.chaos.history.Change;
import kontiki.chaos.history.HistoryEvent;
import kontiki.chaos.history.HistoryFile;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.KvWatch;
import kontiki.kvstore.api.RetryPolicy;
import kontiki.kvstore.api.WatchListener;
import kontiki.kvstore.api.pb.Event;
import kontiki.kvstore.api.pb.WatchCreateRequest;
import kontiki.orchestrator.api.tree.Json;
import kontiki.pki.transport.GrpcChannels;
import kontiki.pki.transport.TlsIdentity;

/**
 * Records the changes to one namespace's objects directly from the datastore, bypassing the API
 * server, as the reference for what API clients observed. Changes are written to the history as
 * they arrive, because the API server compacts revisions older than a few minutes.
 */
final class ChaosObjectChangeRecorder implements WatchListener, AutoCloseable {
  private static final String REGISTRY = "/registry/";
  private static final Duration CALL_TIMEOUT = Duration.ofMinutes(1);
  private static final RetryPolicy RETRIES =
      new RetryPolicy(Integer.MAX_VALUE, Duration.ofMillis(50), Duration.ofSeconds(1));

  private final String namespace;
  private final HistoryFile history;
  private final KvClient client;
  private final KvWatch watch;
  private final Map<ChaosObjectKind, Long> lastRevisions = new EnumMap<>(ChaosObjectKind.class);
  private long reached;
  private String closeReason = "";

  /** Starts recording at the next revision, so the namespace must not exist yet. */
  ChaosObjectChangeRecorder(
      List<URI> members, TlsIdentity identity, String namespace, HistoryFile history) {
    this.namespace = namespace;
    this.history = history;
    this.client = new KvClient(GrpcChannels.open(members, identity), CALL_TIMEOUT, RETRIES);
    var range = KeyRange.prefix(REGISTRY);
    long now = client.range(KeyRange.single(REGISTRY)).getHeader().getRevision();
    this.watch =
        client.watch(
            WatchCreateRequest.newBuilder()
                .setKey(range.key())
                .setRangeEnd(range.end())
                .setStartRevision(now + 1)
                .build(),
            this);
  }

  @Override
  public void onEvents(List<Event> events, long revision) {
    for (var event : events) {
      record(event);
    }
    var newest = events.getLast().getKv().getModRevision();
    synchronized (this) {
      reached = newest;
      notifyAll();
    }
  }

  private void record(Event event) {
    var kv = event.getKv();
    var path = List.of(kv.getKey().toStringUtf8().split("/"));
    int name = path.size() - 1;
    if (name < 2 || !path.get(name - 1).equals(namespace)) {
      return;
    }
    String resource = path.get(name - 2);
    for (var kind : ChaosObjectKind.values()) {
      if (kind.resource().equals(resource)) {
        boolean put = event.getType() == Event.EventType.PUT;
        String value =
            put ? ChaosObjectKind.value(Json.parseObject(kv.getValue().toByteArray())) : "";
        var change =
            new Change(
                kv.getModRevision(),
                put ? Change.Kind.PUT : Change.Kind.DELETE,
                resource + "/" + path.get(name),
                value);
        history.append(new HistoryEvent.Logged(history.nanos(), change));
        synchronized (this) {
          lastRevisions.put(kind, change.revision());
        }
      }
    }
  }

  @Override
  public void onCompacted(long compactRevision) {
    onEnd(Status.OUT_OF_RANGE.withDescription("compacted at " + compactRevision));
  }

  @Override
  public synchronized void onEnd(Status reason) {
    closeReason = reason.getCode() + " " + reason.getDescription();
    notifyAll();
  }

  /** Returns the revision of the last change to any object of this kind, or 0 if there was none. */
  synchronized long lastRevision(ChaosObjectKind kind) {
    return lastRevisions.getOrDefault(kind, 0L);
  }

  /**
   * Waits until every change up to a revision is recorded.
   *
   * @throws IOException on timeout, or if the watch has closed
   */
  synchronized void awaitRevision(long revision, Duration timeout)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (reached < revision) {
      long left = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
      if (left <= 0 || !closeReason.isEmpty()) {
        throw new IOException(
            "the datastore's change log stopped at revision %d of %d %s"
                .formatted(reached, revision, closeReason));
      }
      wait(left);
    }
  }

  @Override
  public void close() {
    watch.close();
    client.close();
  }
}
