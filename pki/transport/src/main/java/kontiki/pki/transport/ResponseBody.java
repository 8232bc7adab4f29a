package kontiki.pki.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The response body as the handler writes it. Data is buffered until {@link #flush} or until {@link
 * #CHUNK} bytes have accumulated. Once about {@link #MAX_UNSENT} bytes are pending for a slow
 * reader, writes block until half of them are sent, so that the writer is not woken for every
 * chunk. Writes fail with an IOException after the peer disconnects, or {@link ResponseBufferLimit}
 * aborts the response.
 *
 * <p>Thread-safe; the bytes of one call are not interleaved with another thread's.
 */
public final class ResponseBody extends OutputStream {
  /** The number of bytes buffered before they are sent without a flush. */
  public static final int CHUNK = 64 * 1024;

  /** The maximum number of bytes pending for a slow reader. */
  public static final int MAX_UNSENT = 256 * 1024;

  /** The number of pending bytes that must be sent before a blocked writer resumes. */
  public static final int LEAST_READ = MAX_UNSENT / 2;

  /** The initial capacity of a chunk when no more data is known to follow. */
  private static final int MIN_CAPACITY = 256;

  /** What a queued chunk counts besides its capacity. It keeps the heap for tiny chunks small. */
  private static final int CHUNK_OVERHEAD_BYTES = 2 << 10;

  private final HttpServerExchangeTransport transport;
  private final ByteBufAllocator allocator;
  private final Duration writeTimeout;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition writable = lock.newCondition();
  private @Nullable ByteBuf buffered;
  private int firstCapacity = MIN_CAPACITY;
  private long unsent;
  private long unsentMemoryBytes;

  /** When the client last read, or data began to wait for it; 0 if none is waiting. */
  private volatile long waitingSinceNanos;

  private boolean full;
  private boolean ended;
  private @Nullable IOException failure;

  /**
   * @param writeTimeout how long the client may take to read {@link #LEAST_READ} bytes
   */
  ResponseBody(
      HttpServerExchangeTransport transport, ByteBufAllocator allocator, Duration writeTimeout) {
    this.transport = transport;
    this.allocator = allocator;
    this.writeTimeout = writeTimeout;
  }

  @Override
  public void write(int b) throws IOException {
    write(new byte[] {(byte) b}, 0, 1);
  }

  @Override
  public void write(byte[] source, int offset, int length) throws IOException {
    Objects.checkFromIndexSize(offset, length, source.length);
    lock.lock();
    try {
      append(source, offset, length, length);
    } finally {
      lock.unlock();
    }
  }

  /** Writes the pieces together, without interleaving another thread's writes. */
  public void writeAll(byte[]... pieces) throws IOException {
    long remaining = 0;
    for (byte[] piece : pieces) {
      remaining += piece.length;
    }
    lock.lock();
    try {
      for (byte[] piece : pieces) {
        append(piece, 0, piece.length, remaining);
        remaining -= piece.length;
      }
    } finally {
      lock.unlock();
    }
  }

  /** Requires the lock. {@code expected} counts the bytes known to follow, including these. */
  private void append(byte[] source, int offset, int length, long expected) throws IOException {
    int at = offset;
    int end = offset + length;
    while (at < end) {
      checkOpen();
      ByteBuf chunk = buffered;
      if (chunk == null) {
        awaitWritable();
        chunk = allocator.directBuffer(Math.clamp(expected, firstCapacity, CHUNK), CHUNK);
        buffered = chunk;
      }
      int count = Math.min(end - at, chunk.maxWritableBytes());
      chunk.writeBytes(source, at, count);
      at += count;
      if (chunk.maxWritableBytes() == 0) {
        // The body is long: allocate the next chunk at full size to avoid repeated copying.
        firstCapacity = CHUNK;
        sendBuffered(false);
      }
    }
  }

  /**
   * Sends bytes without copying them, so that one encoded event can go to many clients. The caller
   * must never modify the array. Buffered data is sent first.
   */
  public void writeShared(byte[] immutable) throws IOException {
    lock.lock();
    try {
      checkOpen();
      sendBuffered(false);
      if (immutable.length > 0) {
        awaitWritable();
        send(Unpooled.wrappedBuffer(immutable), false);
      }
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void flush() throws IOException {
    lock.lock();
    try {
      checkOpen();
      firstCapacity = MIN_CAPACITY;
      sendBuffered(false);
    } finally {
      lock.unlock();
    }
  }

  /** Completes the response. Idempotent. */
  @Override
  public void close() throws IOException {
    lock.lock();
    try {
      if (ended) {
        return;
      }
      if (failure != null) {
        releaseBuffer();
        return;
      }
      sendBuffered(true);
    } finally {
      lock.unlock();
    }
  }

  /** Records that the whole body was sent without this stream. */
  void markEnded() {
    lock.lock();
    try {
      ended = true;
      waitingSinceNanos = System.nanoTime();
    } finally {
      lock.unlock();
    }
  }

  Duration unreadFor() {
    long since = waitingSinceNanos;
    return since == 0 ? Duration.ZERO : Duration.ofNanos(System.nanoTime() - since);
  }

  /** Fails pending and later writes after the peer has disconnected. */
  void fail(IOException cause) {
    lock.lock();
    try {
      if (failure == null) {
        failure = cause;
      }
      releaseBuffer();
      writable.signalAll();
    } finally {
      lock.unlock();
    }
  }

  private void releaseBuffer() {
    if (buffered != null) {
      buffered.release();
      buffered = null;
    }
  }

  private void checkOpen() throws IOException {
    if (failure != null) {
      throw new IOException(failure.getMessage(), failure);
    }
    if (ended) {
      throw new IOException("the response is already complete");
    }
  }

  private void awaitWritable() throws IOException {
    full |= unsent >= MAX_UNSENT;
    long remaining = writeTimeout.toNanos();
    while (full && failure == null) {
      if (remaining <= 0) {
        SlowReaderException tooSlow =
            new SlowReaderException(
                "the client read fewer than %d bytes in %d s"
                    .formatted(LEAST_READ, writeTimeout.toSeconds()));
        fail(tooSlow);
        transport.abort();
        throw tooSlow;
      }
      try {
        remaining = writable.awaitNanos(remaining);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IOException("interrupted while waiting for a slow client", e);
      }
    }
    checkOpen();
  }

  private void sendBuffered(boolean end) {
    ByteBuf chunk = buffered;
    buffered = null;
    if (chunk != null) {
      send(chunk, end);
    } else if (end) {
      send(Unpooled.EMPTY_BUFFER, true);
    }
  }

  private void send(ByteBuf data, boolean end) {
    int size = data.readableBytes();
    int memoryBytes = data.capacity() + CHUNK_OVERHEAD_BYTES;
    if (unsent == 0) {
      waitingSinceNanos = System.nanoTime();
    }
    unsent += size;
    unsentMemoryBytes += memoryBytes;
    ended |= end;
    if (unsentMemoryBytes > ResponseBufferLimit.MAX_UNCOUNTED_BYTES) {
      ResponseBufferLimit.OF_PROCESS.grew(transport, unsentMemoryBytes);
    }
    transport.writeBody(data, end, () -> onSent(size, memoryBytes));
  }

  private void onSent(int size, int memoryBytes) {
    lock.lock();
    try {
      unsent -= size;
      waitingSinceNanos = unsent == 0 ? 0 : System.nanoTime();
      if (unsentMemoryBytes > ResponseBufferLimit.MAX_UNCOUNTED_BYTES) {
        ResponseBufferLimit.OF_PROCESS.shrank(transport, unsentMemoryBytes - memoryBytes);
      }
      unsentMemoryBytes -= memoryBytes;
      if (full && unsent <= MAX_UNSENT - LEAST_READ) {
        full = false;
        writable.signalAll();
      }
    } finally {
      lock.unlock();
    }
  }
}
