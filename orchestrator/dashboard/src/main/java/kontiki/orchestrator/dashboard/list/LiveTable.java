package kontiki.orchestrator.dashboard.list;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import kontiki.base.time.Backoff;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import kontiki.orchestrator.cli.client.ResourceDiscovery.Resource;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.WatchEvent;
import kontiki.orchestrator.dashboard.cluster.ClusterAccess;
import kontiki.orchestrator.dashboard.server.Failure;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the rows of one server-side Table current, on a thread of its own. The rows stay while the
 * API server is unreachable, and are dropped when it refuses the list. Thread-safe.
 *
 * @param <T> what is kept of each row
 */
public final class LiveTable<T> {
  static final int MAX_ROWS = 150_000;
  private static final int FIRST_PAGE_SIZE = 200;
  private static final int PAGE_SIZE = 1_000;
  private static final Duration MIN_RETRY = Duration.ofMillis(250);
  private static final Duration MAX_RETRY = Duration.ofSeconds(5);

  /** How often a table is listed if it cannot be watched. */
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(10);

  /**
   * @param resource such as {@code deployments.apps}
   * @param labels a label selector
   */
  public record Key(String resource, String namespace, String labels) {}

  /** Chooses what is kept of the rows of a resource. */
  public interface Projection<T> {
    /** Returns whether a row needs its whole object, and not only the metadata. */
    boolean needsObjects(String resource);

    Function<JsonObject, T> forColumns(String resource, List<JsonObject> columns);
  }

  /** One version of a row. */
  public static final class Entry<T> {
    private final T value;
    private final long sequence;
    private volatile boolean current = true;

    private Entry(T value, long sequence) {
      this.value = value;
      this.sequence = sequence;
    }

    public T value() {
      return value;
    }

    /** Returns false once the row was changed or deleted. */
    boolean isCurrent() {
      return current;
    }
  }

  /**
   * @param added the entries that are newer than the requested sequence number, in no order
   * @param sequence grows with every change
   */
  public record Snapshot<T>(
      List<JsonObject> columns,
      List<Entry<T>> added,
      long sequence,
      int total,
      boolean loading,
      boolean truncated,
      @Nullable Instant disconnectedSince) {}

  private final ClusterAccess cluster;
  private final Key key;
  private final Projection<T> projection;
  private final Thread thread = Thread.ofVirtual().name("live-table").unstarted(this::run);
  private final Backoff backoff = new Backoff(MIN_RETRY, MAX_RETRY, new Random());
  private final CountDownLatch firstPage = new CountDownLatch(1);
  private final CountDownLatch firstList = new CountDownLatch(1);
  private volatile boolean closed;

  // Written only by the table's thread, which holds the monitor to do so.
  private final Map<String, Entry<T>> rows = new HashMap<>();
  private List<JsonObject> columns = List.of();
  private long sequence;
  private boolean complete;
  private boolean truncated;
  private @Nullable Instant disconnectedSince;
  private @Nullable ApiException failure;

  // Used only by the table's thread.
  private String resourceVersion = "";

  LiveTable(ClusterAccess cluster, Key key, Projection<T> projection) {
    this.cluster = cluster;
    this.key = key;
    this.projection = projection;
  }

  void start() {
    thread.start();
  }

  void close() {
    closed = true;
    thread.interrupt();
  }

  /** Waits until the first page, or the whole list, has arrived or failed. */
  public void await(boolean wholeList, Duration timeout) {
    try {
      var _ = (wholeList ? firstList : firstPage).await(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * @param after the sequence number of an earlier snapshot, or 0 for all rows
   * @throws ApiException if the list was refused, or the API server has never responded
   */
  public synchronized Snapshot<T> snapshot(long after) {
    if (failure != null) {
      throw failure;
    }
    List<Entry<T>> added =
        after == sequence
            ? List.of()
            : rows.values().stream().filter(row -> row.sequence > after).toList();
    return new Snapshot<>(
        columns, added, sequence, rows.size(), !complete, truncated, disconnectedSince);
  }

  private void run() {
    try {
      while (!closed) {
        Thread.sleep(listAndWatch());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns how long to wait before the next list. */
  private Duration listAndWatch() throws InterruptedException {
    try {
      Resource resource = cluster.resources().resource(key.resource());
      TableSource source =
          new TableSource(cluster.api(), resource, key, projection.needsObjects(key.resource()));
      list(source);
      return resource.verbs().contains("watch") ? watch(source) : POLL_INTERVAL;
    } catch (ApiException e) {
      if (!e.isGone()) {
        fail(e);
      }
    } catch (TreeSyntaxException e) {
      fail(
          new ApiException(0, ApiException.UNREACHABLE, "the API server's response is incomplete"));
    } catch (RuntimeException e) {
      if (!closed) {
        Failure bug = Failure.of(e);
        fail(new ApiException(500, bug.reason(), bug.message()));
      }
    }
    return backoff.next();
  }

  /** The first list appears page by page. A later one replaces the rows when it is complete. */
  private void list(TableSource source) {
    boolean progressive = rows.isEmpty();
    Map<String, T> listed = new HashMap<>();
    JsonObject page = source.page(FIRST_PAGE_SIZE, "");
    List<JsonObject> definitions = page.objects("columnDefinitions");
    Function<JsonObject, T> project = projection.forColumns(key.resource(), definitions);
    while (true) {
      page.objects("rows").forEach(row -> listed.put(id(row), project.apply(row)));
      String token = page.ensureObject("metadata").string("continue", "");
      boolean last = token.isEmpty() || listed.size() + (progressive ? rows.size() : 0) >= MAX_ROWS;
      if (progressive || last) {
        publish(definitions, listed, !progressive);
        listed.clear();
      }
      if (last) {
        resourceVersion = page.ensureObject("metadata").string("resourceVersion", "");
        finishList(!token.isEmpty());
        return;
      }
      firstPage.countDown();
      page = source.page(PAGE_SIZE, token);
    }
  }

  private synchronized void publish(
      List<JsonObject> definitions, Map<String, T> listed, boolean replace) {
    if (replace) {
      clear();
    }
    columns = definitions;
    complete = false;
    truncated = false;
    failure = null;
    disconnectedSince = null;
    listed.forEach(this::put);
  }

  private synchronized void finishList(boolean hasMore) {
    complete = true;
    truncated |= hasMore;
    firstPage.countDown();
    firstList.countDown();
  }

  private Duration watch(TableSource source) throws InterruptedException {
    Function<JsonObject, T> project = projection.forColumns(key.resource(), columns);
    try {
      while (!closed && source.watch(resourceVersion, event -> apply(event, project))) {
        backoff.reset();
        Thread.sleep(MIN_RETRY);
      }
      return backoff.next();
    } catch (ApiException e) {
      if (e.code() == 403 || e.code() == 405) {
        // The user may have only the verb list. Otherwise, the next list reports the refusal.
        return POLL_INTERVAL;
      }
      throw e;
    }
  }

  /** Returns false if the columns have changed, as they do with a CRD. */
  private boolean apply(WatchEvent<JsonObject> event, Function<JsonObject, T> project) {
    JsonObject table = event.object();
    if (event.type() != WatchEvent.Type.BOOKMARK) {
      List<JsonObject> definitions = table.objects("columnDefinitions");
      if (!definitions.isEmpty() && !definitions.equals(columns)) {
        return false;
      }
      for (JsonObject row : table.objects("rows")) {
        put(id(row), event.type() == WatchEvent.Type.DELETED ? null : project.apply(row));
      }
    }
    resourceVersion = table.ensureObject("metadata").string("resourceVersion", resourceVersion);
    return true;
  }

  /** A null value deletes the row. */
  private synchronized void put(String id, @Nullable T value) {
    Entry<T> old = rows.remove(id);
    if (old != null) {
      old.current = false;
    }
    sequence++;
    if (value != null && rows.size() < MAX_ROWS) {
      rows.put(id, new Entry<>(value, sequence));
    } else if (value != null) {
      truncated = true;
    }
  }

  private synchronized void clear() {
    rows.values().forEach(row -> row.current = false);
    rows.clear();
    sequence++;
  }

  private synchronized void fail(ApiException e) {
    if (!e.isRetriable() || failure != null || columns.isEmpty()) {
      clear();
      failure = e;
    } else if (disconnectedSince == null) {
      disconnectedSince = cluster.clock().instant();
    }
    firstPage.countDown();
    firstList.countDown();
  }

  private static String id(JsonObject row) {
    JsonObject metadata = row.ensureObject("object").ensureObject("metadata");
    return metadata.string("namespace", "") + "/" + metadata.string("name", "");
  }
}
