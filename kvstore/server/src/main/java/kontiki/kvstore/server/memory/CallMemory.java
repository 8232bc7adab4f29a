package kontiki.kvstore.server.memory;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.Context;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.mvcc.AnswerTooLargeException;
import kontiki.kvstore.mvcc.RefusedException;

/**
 * What one call has charged to the {@link ClientMemory}, for its request and for its response. The
 * first bytes of each are free, because the limit on open calls bounds them. Small requests are
 * therefore served even when the budget is used up. Thread-safe.
 */
public final class CallMemory implements AutoCloseable {
  static final long FREE_BYTES = 4 << 10;

  private static final Context.Key<CallMemory> CURRENT = Context.key("memory");

  /** Thrown if a response needs more than is free now. Has no stack trace. */
  public static final class ShortageException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final long bytes;

    private ShortageException(long bytes) {
      super("no memory for a response", null, false, false);
      this.bytes = bytes;
    }

    /** Returns what to {@link #reserveResponse reserve} before the next attempt. */
    public long bytes() {
      return bytes;
    }
  }

  /** How the response reaches the client. */
  public enum Protocol {
    GRPC(1),
    /** The JSON gateway holds the encoded response and also the objects that it parses from it. */
    JSON(2);

    private final int copies;

    Protocol(int copies) {
      this.copies = copies;
    }
  }

  private final ClientMemory budget;
  private final Protocol protocol;

  @GuardedBy("this")
  private long requestBytes;

  @GuardedBy("this")
  private long responseCharge;

  @GuardedBy("this")
  private boolean closed;

  public CallMemory(ClientMemory budget, Protocol protocol) {
    this.budget = budget;
    this.protocol = protocol;
  }

  /** Returns the memory of the call that this thread serves. */
  public static CallMemory current() {
    return Objects.requireNonNull(CURRENT.get(), "the call has no memory budget");
  }

  /** Returns a context in which this is the {@link #current} memory. */
  public Context attachTo(Context context) {
    return context.withValue(CURRENT, this);
  }

  public Protocol protocol() {
    return protocol;
  }

  /** Returns the most that a response can reserve. */
  public long maxResponseBytes() {
    return budget.maxResponseBytes() / protocol.copies;
  }

  /**
   * Charges more bytes of the request, as they arrive.
   *
   * @throws RefusedException if they do not fit
   */
  public synchronized void addRequest(long bytes) {
    if (closed) {
      return;
    }
    long more = chargeFor(requestBytes + bytes) - chargeFor(requestBytes);
    if (more > 0 && !budget.tryCharge(more)) {
      throw new RefusedException(budget.refuse());
    }
    requestBytes += bytes;
  }

  /** Releases what was charged for the requests so far. */
  public void releaseRequest() {
    long charge;
    synchronized (this) {
      charge = chargeFor(requestBytes);
      requestBytes = 0;
    }
    budget.release(charge);
  }

  /**
   * Raises the charge for the response to this size, without waiting.
   *
   * @throws AnswerTooLargeException if no response may be this large
   * @throws ShortageException if other calls use the memory
   */
  public synchronized void requireResponse(long bytes) {
    if (bytes > maxResponseBytes()) {
      throw new AnswerTooLargeException(maxResponseBytes());
    }
    long more = chargeFor(bytes * protocol.copies) - responseCharge;
    if (more <= 0) {
      return;
    }
    if (closed || !budget.tryCharge(more)) {
      // The response may still be growing. Doubling keeps the number of attempts small.
      throw new ShortageException(Math.min(2 * bytes, maxResponseBytes()));
    }
    responseCharge += more;
  }

  /**
   * Replaces the charge for the response with this size, as soon as it fits. Completes with false
   * if that takes too long, or if the call ends first.
   */
  public CompletableFuture<Boolean> reserveResponse(long bytes) {
    shrinkResponse(0);
    long charge = chargeFor(Math.min(bytes, maxResponseBytes()) * protocol.copies);
    return budget.charge(charge).thenApply(isCharged -> isCharged && keep(charge));
  }

  private boolean keep(long charge) {
    synchronized (this) {
      if (!closed) {
        responseCharge += charge;
        return true;
      }
    }
    budget.release(charge);
    return false;
  }

  /** Lowers the charge for the response to this size, if it is higher. */
  public void shrinkResponse(long bytes) {
    long excess;
    synchronized (this) {
      excess = Math.max(0, responseCharge - chargeFor(bytes * protocol.copies));
      responseCharge -= excess;
    }
    budget.release(excess);
  }

  /** Returns the error for a call whose reservation has failed. */
  public EtcdError refuse() {
    return budget.refuse();
  }

  /** Releases everything. Call it when the response has been sent, or the client has gone. */
  @Override
  public void close() {
    synchronized (this) {
      closed = true;
    }
    releaseRequest();
    shrinkResponse(0);
  }

  private static long chargeFor(long bytes) {
    return Math.max(0, bytes - FREE_BYTES);
  }
}
