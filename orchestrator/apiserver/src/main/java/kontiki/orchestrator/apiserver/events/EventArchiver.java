package kontiki.orchestrator.apiserver.events;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import kontiki.base.metrics.MetricsWriter;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.cache.WatchCache;
import kontiki.orchestrator.apiserver.cache.WatchCacheEvent;
import kontiki.orchestrator.apiserver.cache.WatchCacheUpdater;
import kontiki.orchestrator.apiserver.encryption.EncryptedStorage;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;
import kontiki.orchestrator.apiserver.status.ApiErrors;
import kontiki.orchestrator.logs.EventQuery;
import kontiki.orchestrator.logs.LogScope;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the watch cache of events and appends each version to the archive, on its own thread.
 * After a restart or a failure it appends the live events that are newer than the last line of
 * their namespace, so it neither repeats an event nor loses one that is still in the datastore. A
 * failure of the archive never affects other requests.
 */
public final class EventArchiver implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(EventArchiver.class);
  private static final Duration MAINTENANCE_INTERVAL = Duration.ofSeconds(30);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(30);

  private static final String ENCRYPTED =
      "events are not archived, because they are encrypted at rest and the archive is not";

  private final EventArchiveSettings settings;
  private final WatchCache events;
  private final WatchCache namespaces;
  private final WatchCacheUpdater feed;
  private final EncryptedStorage storage;
  private final InstantSource clock = InstantSource.system();
  private final Thread thread =
      Thread.ofPlatform().daemon().name("event-archiver").unstarted(this::run);
  private volatile @Nullable EventArchive archive;
  private volatile boolean closed;
  private final LongAdder dropped = new LongAdder();
  private final LongAdder errors = new LongAdder();

  public EventArchiver(
      EventArchiveSettings settings,
      ResourceRegistry registry,
      WatchCacheUpdater feed,
      EncryptedStorage storage) {
    this.settings = settings;
    this.events = registry.cache("events");
    this.namespaces = registry.cache("namespaces");
    this.feed = feed;
    this.storage = storage;
  }

  public void start() {
    thread.start();
  }

  /** Returns the response to a search, or throws a 503 error. */
  public byte[] search(LogScope scope, EventQuery query) {
    if (storage.encrypts(events.prefix())) {
      throw ApiErrors.unavailable(ENCRYPTED);
    }
    EventArchive current = archive;
    if (current == null) {
      throw ApiErrors.unavailable("the event archive is not open; see the API server's log");
    }
    return new EventArchiveSearch(query, settings.maxAge(), clock).run(current.files(scope));
  }

  public void writeMetrics(MetricsWriter out) {
    EventArchive current = archive;
    out.gauge(
        "kontiki_event_archive_size_bytes",
        "Disk space that archived events use.",
        current == null ? 0 : current.diskBytes());
    out.counter(
        "kontiki_event_archive_dropped_total",
        "Events that were too large to archive.",
        dropped.doubleValue());
    out.counter(
        "kontiki_event_archive_errors_total",
        "Failures to open or write the event archive.",
        errors.doubleValue());
  }

  private void run() {
    try {
      while (!closed) {
        try (EventArchive opened = EventArchive.open(settings)) {
          archive = opened;
          follow(opened);
        } catch (IOException | RuntimeException e) {
          // The files can still be searched, for example while the disk is full.
          if (!closed) {
            errors.increment();
            LOG.atWarn()
                .setCause(e instanceof IOException || e instanceof UncheckedIOException ? null : e)
                .log(
                    "cannot archive events, retrying directory={} cause={}",
                    settings.directory(),
                    e.toString());
            Thread.sleep(RETRY_DELAY);
          }
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void follow(EventArchive opened) throws IOException, InterruptedException {
    awaitCaches(0);
    if (storage.encrypts(events.prefix())) {
      LOG.warn(ENCRYPTED);
    }
    WatchCache.Cursor cursor = null;
    long nextMaintenance = System.nanoTime();
    while (!closed) {
      if (System.nanoTime() - nextMaintenance >= 0) {
        opened.maintain(clock.instant());
        nextMaintenance = System.nanoTime() + MAINTENANCE_INTERVAL.toNanos();
      }
      if (cursor == null) {
        cursor = events.cursorAfter(catchUp(opened));
      } else if (cursor.poll(TimeUnit.NANOSECONDS.toMillis(nextMaintenance - System.nanoTime()) + 1)
          instanceof WatchCache.PollResult.Changes batch) {
        for (WatchCacheEvent change : batch.changes()) {
          if (change.type() != WatchCacheEvent.Type.DELETED) {
            append(
                opened,
                namespaceAt(change.object().namespace(), change.revision()),
                change.object());
          }
        }
      } else {
        cursor = null;
      }
    }
  }

  /** Appends the live events that are missing, and returns the revision at which they were live. */
  private long catchUp(EventArchive opened) throws IOException, InterruptedException {
    WatchCache.Snapshot live = events.snapshot("");
    Map<String, List<CachedObject>> byNamespace =
        live.objects().stream()
            .sorted(Comparator.comparingLong(CachedObject::revision))
            .collect(Collectors.groupingBy(CachedObject::namespace));
    for (Map.Entry<String, List<CachedObject>> group : byNamespace.entrySet()) {
      EventArchive.Namespace namespace = namespaceAt(group.getKey(), live.revision());
      long archived = opened.lastRevision(namespace);
      for (CachedObject event : group.getValue()) {
        if (event.revision() > archived) {
          append(opened, namespace, event);
        }
      }
    }
    return live.revision();
  }

  private void append(EventArchive opened, EventArchive.Namespace namespace, CachedObject event)
      throws IOException {
    if (!storage.encrypts(event.key())
        && !opened.append(
            namespace, ArchivedEvent.of(clock.instant(), event.revision(), event.tree()))) {
      dropped.increment();
    }
  }

  /** The namespace may have been deleted and created again since the revision. */
  private EventArchive.Namespace namespaceAt(String name, long revision)
      throws InterruptedException {
    awaitCaches(revision);
    CachedObject cached = namespaces.getByName(name);
    if (cached != null && cached.revision() <= revision) {
      return new EventArchive.Namespace(name, uid(cached));
    }
    String key = namespaces.prefix() + name;
    return new EventArchive.Namespace(
        name,
        storage.list(key, "", 1, revision).entries().stream()
            .filter(entry -> entry.key().equals(key))
            .map(entry -> uid(CachedObject.of(entry, namespaces.index())))
            .findFirst()
            .orElse(""));
  }

  private static String uid(CachedObject object) {
    return object.tree().stringOrEmpty("metadata", "uid");
  }

  private void awaitCaches(long revision) throws InterruptedException {
    while (!feed.await(revision, RETRY_DELAY.toMillis())) {
      if (closed) {
        throw new InterruptedException();
      }
    }
  }

  /** Waits until the directory is released. */
  @Override
  public void close() {
    closed = true;
    thread.interrupt();
    try {
      var _ = thread.join(RETRY_DELAY);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
