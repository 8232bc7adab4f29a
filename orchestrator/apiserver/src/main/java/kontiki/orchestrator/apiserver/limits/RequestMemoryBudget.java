package kontiki.orchestrator.apiserver.limits;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import kontiki.orchestrator.api.custom.DefinitionRules;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.cache.CompiledSize;
import kontiki.orchestrator.apiserver.cache.ObjectSize;
import kontiki.orchestrator.apiserver.registry.ResourceCall;
import kontiki.orchestrator.apiserver.status.ApiErrors;
import kontiki.orchestrator.apiserver.status.StatusException;
import org.jspecify.annotations.Nullable;

/**
 * Limits the memory of the writes in flight: their bodies, and the copies of objects that they work
 * on. A request reserves that memory before it allocates it. Large requests leave a part of the
 * budget to small ones, and a slow sender holds only the bytes that it has sent. Thread-safe.
 */
public final class RequestMemoryBudget {
  /** The reservation of the request that the current thread serves. */
  public static final ScopedValue<Reservation> CURRENT = ScopedValue.newInstance();

  /** A write decodes, defaults, converts, tracks the fields of and encodes its object. */
  private static final int COPIES = 6;

  /** Flow control limits the number of requests, which is enough for those as small as a Lease. */
  private static final long MAX_UNCOUNTED_BYTES = 64 << 10;

  private static final int MAX_UNCOUNTED_HEAD_BYTES = 16 << 10;

  /** More than the status of a Node or of a large pod needs. */
  private static final long MAX_SMALL_BYTES = 1 << 20;

  private static final long WAIT_MILLIS = 1_000;

  /** Deleting a collection starts many deletions at once, which must take turns. */
  private static final long DELETION_WAIT_MILLIS = 15_000;

  /** The semaphores count in this unit, so that any heap fits into an int. */
  private static final int KIB = 1 << 10;

  private final long maxRequestBytes;
  private final Semaphore receiving;
  private final Semaphore all;
  private final Semaphore large;

  public RequestMemoryBudget(MemoryBudget budget) {
    this.maxRequestBytes = budget.largeRequestBytes();
    this.receiving = new Semaphore(kib(budget.receivingBytes()));
    this.all = new Semaphore(kib(budget.requestBytes()));
    this.large = new Semaphore(kib(maxRequestBytes));
  }

  private static int kib(long bytes) {
    return Math.toIntExact(Math.ceilDiv(bytes, KIB));
  }

  /** Returns an empty reservation for a request. */
  public Reservation open() {
    return new Reservation();
  }

  /**
   * Parses a document whose decoded size its bytes do not show, and reserves the memory for its
   * copies in the current request. The parser must keep to the limits that it gets.
   */
  public static JsonObject parse(Function<JsonLimits, JsonObject> parser) {
    JsonLimits limits = JsonLimits.REQUEST;
    long maxKeys = CURRENT.isBound() ? CURRENT.get().maxValues() : limits.keys();
    return reserveTree(
        parser.apply(
            new JsonLimits(limits.depth(), limits.bytes(), Math.min(limits.keys(), maxKeys))));
  }

  /** Reserves the memory for the copies of a tree in the current request, and returns the tree. */
  public static JsonObject reserveTree(JsonObject tree) {
    if (CURRENT.isBound()) {
      long memoryBytes = ObjectSize.memoryOfTree(tree);
      // A large tree must not wait, because it exists already and nothing counts it yet.
      CURRENT.get().reserve(memoryBytes, COPIES * memoryBytes > MAX_SMALL_BYTES ? 0 : WAIT_MILLIS);
    }
    return tree;
  }

  /**
   * Reserves what it takes to validate the expressions of an object in the current request.
   *
   * @param old null for a create. An update that adds nothing is never too large.
   */
  public static void reserveCompiled(
      ResourceCall call, JsonObject object, @Nullable JsonObject old) {
    if (!CURRENT.isBound() || !CompiledSize.appliesTo(call.resource().prefix())) {
      return;
    }
    if (call.resource().type().kind().equals("CustomResourceDefinition")
        && DefinitionRules.exceedsPatternLimit(object)) {
      // No heap is large enough for this CRD, so validation must give the reason.
      return;
    }
    byte[] json = Json.write(object);
    long bytes = CompiledSize.toValidate(json);
    long memoryBytes = ObjectSize.memoryOf(json) + bytes / COPIES;
    if (old != null && bytes <= CompiledSize.toValidate(Json.write(old))) {
      CURRENT.get().reserveUpTo(memoryBytes);
    } else {
      CURRENT.get().reserveDecoded(memoryBytes);
    }
  }

  /** Returns a function that reserves the memory for all values that it has been given so far. */
  public static Consumer<@Nullable Object> copyReserver() {
    AtomicLong memoryBytes = new AtomicLong();
    return value -> {
      if (CURRENT.isBound()) {
        // The further copies of a write are reserved once its patch has succeeded.
        CURRENT
            .get()
            .reserveDecoded(memoryBytes.addAndGet(ObjectSize.memoryOfTree(value)) / COPIES);
      }
    };
  }

  /** Reserves what an update needs for the stored object, or throws StatusException (429). */
  public Reservation reserveUpdate(ResourceCall call) {
    return reserveStored(call, WAIT_MILLIS);
  }

  /** Reserves what a deletion needs for the stored object, or throws StatusException (429). */
  public Reservation reserveDeletion(ResourceCall call) {
    return reserveStored(call, DELETION_WAIT_MILLIS);
  }

  /**
   * An object that is too large for the budget is handled alone, because it must stay deletable.
   * What the request holds for its body counts too, so that no two requests wait for each other.
   */
  private Reservation reserveStored(ResourceCall call, long waitMillis) {
    CachedObject stored = call.resource().cache().get(call.key());
    long bytes = stored == null ? 0 : COPIES * stored.estimatedSize().memoryBytes();
    int heldKib = CURRENT.isBound() ? CURRENT.get().allKib : 0;
    Reservation reservation = new Reservation();
    reservation.growTo(Math.min(bytes, maxRequestBytes) - (long) heldKib * KIB, waitMillis);
    return reservation;
  }

  private static StatusException busy() {
    return ApiErrors.tooManyRequests(
        "the API server's memory for requests is in use by other writes, please try again later",
        1);
  }

  /** The memory of one request. Used by one thread, which must close it. */
  public final class Reservation implements AutoCloseable {
    private int receivingKib;
    private int allKib;
    private int largeKib;

    private Reservation() {}

    /** Reserves a buffer for a part of the body, or throws StatusException with the code 429. */
    public void reserveReceived(int bytes) {
      if (!receiving.tryAcquire(kib(bytes))) {
        throw busy();
      }
      receivingKib += kib(bytes);
    }

    /** Like {@link #reserveReceived}, for the target and headers, if they are unusually large. */
    public void reserveHead(int bytes) {
      if (bytes > MAX_UNCOUNTED_HEAD_BYTES) {
        reserveReceived(bytes);
      }
    }

    /** Releases the buffers of the body. */
    public void releaseReceived() {
      if (receivingKib > 0) {
        receiving.release(receivingKib);
        receivingKib = 0;
      }
    }

    /**
     * Makes the reservation large enough for a document of this {@link ObjectSize#memoryBytes}.
     * Throws StatusException: 413 if that can never fit, or 429 if it does not fit now.
     */
    public void reserveDecoded(long memoryBytes) {
      reserve(memoryBytes, WAIT_MILLIS);
    }

    private void reserve(long memoryBytes, long waitMillis) {
      if (COPIES * memoryBytes > maxRequestBytes) {
        throw ApiErrors.requestExceedsMemory(COPIES * memoryBytes, maxRequestBytes);
      }
      growTo(COPIES * memoryBytes, waitMillis);
    }

    /**
     * Like {@link #reserveDecoded} for a guess, which is no reason to refuse the request for good.
     */
    public void reserveUpTo(long memoryBytes) {
      growTo(Math.min(COPIES * memoryBytes, maxRequestBytes), WAIT_MILLIS);
    }

    /** Returns a number of values that no document within the budget exceeds. */
    private long maxValues() {
      return maxRequestBytes / COPIES / ObjectSize.VALUE_BYTES;
    }

    private void growTo(long bytes, long waitMillis) {
      if (bytes <= MAX_UNCOUNTED_BYTES || kib(bytes) <= allKib) {
        return;
      }
      int wantedAllKib = kib(bytes);
      int wantedLargeKib = bytes > MAX_SMALL_BYTES ? wantedAllKib : 0;
      // Large requests that waited while they hold a part could all wait for each other.
      long millis = largeKib > 0 ? 0 : waitMillis;
      acquire(large, wantedLargeKib - largeKib, millis);
      largeKib = wantedLargeKib;
      try {
        acquire(all, wantedAllKib - allKib, millis);
      } catch (StatusException e) {
        releaseCopies();
        throw e;
      }
      allKib = wantedAllKib;
    }

    private static void acquire(Semaphore semaphore, int kib, long waitMillis) {
      try {
        if (kib > 0 && !semaphore.tryAcquire(kib, waitMillis, TimeUnit.MILLISECONDS)) {
          throw busy();
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw ApiErrors.unavailable("the API server is shutting down");
      }
    }

    private void releaseCopies() {
      if (largeKib > 0) {
        large.release(largeKib);
      }
      if (allKib > 0) {
        all.release(allKib);
      }
      largeKib = 0;
      allKib = 0;
    }

    @Override
    public void close() {
      releaseReceived();
      releaseCopies();
    }
  }
}
