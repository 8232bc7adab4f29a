package kontiki.orchestrator.apiserver.limits;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import kontiki.orchestrator.apiserver.authentication.ApiUserInfo;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.cache.WatchCacheEvent;
import kontiki.orchestrator.apiserver.limits.SharedMemory.Share;
import kontiki.orchestrator.apiserver.status.ApiErrors;
import kontiki.pki.transport.HttpExchange;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the memory of reads, of open watches, and of responses that their clients have not read. A
 * read reserves its memory first, and waits for it or is refused. What cannot be refused, such as
 * the response to a write, displaces the responses that have been waiting longest. Thread-safe.
 */
public final class ResponseMemoryBudget {
  /** The reservation of the request that the current thread serves. */
  public static final ScopedValue<Reservation> CURRENT = ScopedValue.newInstance();

  private static final Logger LOG = LoggerFactory.getLogger(ResponseMemoryBudget.class);

  /** Flow control limits the number of requests, which is enough for reads as small as this. */
  private static final long MAX_UNCOUNTED_BYTES = 64 << 10;

  /** The thread, stream and buffers of a watch. */
  private static final long STREAM_BYTES = 16 << 10;

  /** The request and stream that a finished response keeps until it has been read. */
  private static final long EXCHANGE_BYTES = 3 << 10;

  /** While a read waits for memory, responses that were not read for this long are aborted. */
  private static final Duration STALLED = Duration.ofSeconds(5);

  private static final Duration LIST_WAIT = Duration.ofSeconds(1);

  /** Longer than {@link #STALLED}, so that clients that do not read cannot make it fail. */
  private static final Duration OBJECT_WAIT = Duration.ofSeconds(15);

  private static final Duration CHECK_INTERVAL = Duration.ofMillis(200);

  private final SharedMemory streams;
  private final SharedMemory lists;
  private final SharedMemory objects;
  private final SharedMemory unread;
  private final LongSupplier obsoleteBytes;
  private final long recountBytes;
  private final AtomicLong obsoleteBytesAtCount = new AtomicLong();

  /** The reservations that hold memory or objects, oldest first. */
  @GuardedBy("this")
  private final Set<Reservation> holders = new LinkedHashSet<>();

  @GuardedBy("this")
  private long checkedNanos = System.nanoTime();

  /**
   * @param obsoleteBytes returns the size of all versions of objects that were replaced or deleted
   */
  public ResponseMemoryBudget(MemoryBudget budget, LongSupplier obsoleteBytes) {
    this.streams = new SharedMemory(budget.watchBytes());
    this.lists = new SharedMemory(budget.readBytes());
    this.objects = new SharedMemory(budget.readBytes());
    this.unread = new SharedMemory(budget.unreadBytes());
    this.obsoleteBytes = obsoleteBytes;
    this.recountBytes = budget.unreadBytes() / 4;
  }

  /** Returns an empty reservation for a request. */
  public Reservation open(HttpExchange exchange) {
    return new Reservation(exchange);
  }

  /** Calls {@link Reservation#reserveList} if the current thread serves a request. */
  public static void reserveList(long bytes) throws InterruptedException {
    if (CURRENT.isBound()) {
      CURRENT.get().reserveList(bytes);
    }
  }

  /** Charges each object that has left the cache to the oldest response that still needs it. */
  private void countOutdatedObjects() {
    long counted = obsoleteBytesAtCount.get();
    long now = obsoleteBytes.getAsLong();
    if (now - counted < recountBytes || !obsoleteBytesAtCount.compareAndSet(counted, now)) {
      return;
    }
    Set<CachedObject> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    for (Reservation holder : holders()) {
      Pending pending = holder.pending;
      long bytes =
          pending
              .all()
              .filter(object -> !object.isCached() && seen.add(object))
              .mapToLong(CachedObject::size)
              .sum();
      holder.chargeOutdated(pending, bytes);
    }
  }

  private synchronized List<Reservation> holders() {
    return List.copyOf(holders);
  }

  @GuardedBy("this")
  private void abortExcess() {
    while (unread.isExceeded()) {
      holders.stream()
          .filter(holder -> holder.unreadBytes() > 0)
          .max(Comparator.comparing(holder -> holder.exchange.unreadFor()))
          .orElseThrow()
          .abort();
    }
  }

  @GuardedBy("this")
  private void abortStalled() {
    if (System.nanoTime() - checkedNanos >= CHECK_INTERVAL.toNanos()) {
      checkedNanos = System.nanoTime();
      holders.stream().filter(Reservation::isStalled).toList().forEach(Reservation::abort);
    }
  }

  /** The objects that a list or watch is about to send. Compared by identity. */
  private static final class Pending {
    static final Pending NONE = new Pending(List.of(), List.of());

    private final List<CachedObject> objects;
    private final List<WatchCacheEvent> changes;

    Pending(List<CachedObject> objects, List<WatchCacheEvent> changes) {
      this.objects = objects;
      this.changes = changes;
    }

    Stream<CachedObject> all() {
      return Stream.concat(
          objects.stream(),
          changes.stream()
              .flatMap(change ->
                  Stream.concat(Stream.of(change.object()), Stream.ofNullable(change.previous()))));
    }
  }

  /** The memory of one request's response. Used by the request's thread, which must close it. */
  public final class Reservation implements AutoCloseable {
    private final HttpExchange exchange;
    private final Share stream = streams.newShare();
    private final Share list = lists.newShare();
    private final Share event = lists.newShare();
    private final Share object = objects.newShare();
    private final Share content = unread.newShare();
    private final Share outdated = unread.newShare();
    private volatile Pending pending = Pending.NONE;
    private String user = "";
    private boolean isController;
    private boolean isAborted;
    private long contentBytes;

    private Reservation(HttpExchange exchange) {
      this.exchange = exchange;
    }

    /** Sets the user whose shares apply. Call it before anything is reserved. */
    public void setUser(ApiUserInfo authenticated) {
      user = authenticated.name();
      isController = NamespaceWrite.isController(authenticated);
    }

    /**
     * Reserves what a watch or another long-running request needs until it ends, or throws
     * StatusException with the code 429. Those of nodes and the control plane are not counted.
     *
     * @param requestBytes the memory of its headers and selectors
     */
    public void reserveStream(long requestBytes) {
      synchronized (ResponseMemoryBudget.this) {
        if (!isController) {
          if (!stream.canGrow(user, true)) {
            throw ApiErrors.tooManyWatches();
          }
          stream.set(user, STREAM_BYTES + requestBytes);
        }
        holders.add(this);
      }
    }

    /** Sets what a list needs now, or throws StatusException with the code 429. */
    public void reserveList(long bytes) throws InterruptedException {
      resize(list, bytes, LIST_WAIT);
    }

    /** Like {@link #reserveList}, for one event of a watch. */
    public void reserveEvent(long bytes) throws InterruptedException {
      resize(event, bytes, OBJECT_WAIT);
    }

    /**
     * Like {@link #reserveList}, for one object or a deletion. No list or watch can take this
     * memory.
     */
    public void reserveObject(long bytes) throws InterruptedException {
      resize(object, bytes, OBJECT_WAIT);
    }

    private void resize(Share share, long wantedBytes, Duration maxWait)
        throws InterruptedException {
      long bytes = wantedBytes <= MAX_UNCOUNTED_BYTES ? 0 : wantedBytes;
      if (bytes == share.bytes()) {
        return;
      }
      long endNanos = System.nanoTime() + maxWait.toNanos();
      synchronized (ResponseMemoryBudget.this) {
        while (bytes > share.bytes()
            && !(share.canGrow(user, !isController) && outdated.canGrow(user, !isController))) {
          if (System.nanoTime() - endNanos >= 0 || exchange.isClosed()) {
            throw ApiErrors.tooManyReads();
          }
          abortStalled();
          ResponseMemoryBudget.this.wait(CHECK_INTERVAL.toMillis());
        }
        set(share, bytes);
        holders.add(this);
      }
    }

    /** Requires the budget's lock. */
    private void set(Share share, long bytes) {
      if (share.bytes() - bytes > MAX_UNCOUNTED_BYTES) {
        ResponseMemoryBudget.this.notifyAll();
      }
      share.set(user, bytes);
    }

    /** Names the objects that the response is about to send. They count if they leave the cache. */
    public void keepObjects(List<CachedObject> items) {
      keep(new Pending(items, List.of()));
      if (!items.isEmpty()) {
        synchronized (ResponseMemoryBudget.this) {
          holders.add(this);
        }
      }
    }

    /** Like {@link #keepObjects}, for a watch after {@link #reserveStream}. */
    public void keepChanges(List<WatchCacheEvent> changes) {
      keep(changes.isEmpty() ? Pending.NONE : new Pending(List.of(), changes));
    }

    private void keep(Pending next) {
      pending = next;
      if (outdated.bytes() > 0) {
        chargeOutdated(next, 0);
      }
    }

    private void chargeOutdated(Pending counted, long bytes) {
      synchronized (ResponseMemoryBudget.this) {
        if (pending == counted && !isAborted) {
          set(outdated, bytes);
          abortExcess();
        }
      }
    }

    /** Notes the size of a complete response, which counts until its client has read it. */
    public void setContentBytes(long bytes) {
      contentBytes = bytes;
    }

    private long unreadBytes() {
      return content.bytes() + outdated.bytes();
    }

    private boolean isStalled() {
      return !isAborted
          && list.bytes() + event.bytes() + object.bytes() + unreadBytes() > 0
          && exchange.unreadFor().compareTo(STALLED) >= 0;
    }

    /** Requires the budget's lock. The request's thread releases the rest when its write fails. */
    private void abort() {
      LOG.debug("aborted an unread response to free memory user={} path={}", user, exchange.path());
      isAborted = true;
      set(content, 0);
      set(outdated, 0);
      exchange.abort();
    }

    /** Releases everything but a response that has not been read yet. */
    @Override
    public void close() {
      pending = Pending.NONE;
      synchronized (ResponseMemoryBudget.this) {
        set(stream, 0);
        set(list, 0);
        set(event, 0);
        set(object, 0);
        set(outdated, 0);
        if (!isAborted && !exchange.isClosed()) {
          set(content, EXCHANGE_BYTES + exchange.headBytes() + contentBytes);
          holders.add(this);
          abortExcess();
        }
      }
      exchange.onClose(this::releaseContent);
      countOutdatedObjects();
    }

    private void releaseContent() {
      synchronized (ResponseMemoryBudget.this) {
        set(content, 0);
        holders.remove(this);
      }
    }
  }
}
