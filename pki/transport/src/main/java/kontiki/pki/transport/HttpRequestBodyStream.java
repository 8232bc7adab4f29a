package kontiki.pki.transport;

import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The request body as the handler reads it. A read blocks until data arrives, the body ends (-1) or
 * the peer disconnects (IOException). The protocol's flow-control window bounds the unread data.
 *
 * <p>The event loop adds data; one other thread reads it.
 */
final class HttpRequestBodyStream extends InputStream {
  private final HttpServerExchangeTransport transport;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition arrived = lock.newCondition();
  private final Deque<ByteBuf> chunks = new ArrayDeque<>();
  private boolean ended;
  private boolean readStarted;
  private boolean discarding;
  private @Nullable Duration readTimeout;
  private long deadline;
  private @Nullable IOException failure;

  HttpRequestBodyStream(HttpServerExchangeTransport transport) {
    this.transport = transport;
  }

  /** Takes ownership of the buffer. */
  void offer(ByteBuf chunk) {
    int size = chunk.readableBytes();
    lock.lock();
    try {
      if (!discarding && failure == null && size > 0) {
        chunks.add(chunk);
        arrived.signalAll();
        return;
      }
    } finally {
      lock.unlock();
    }
    chunk.release();
    transport.consumeBody(size);
  }

  /** Sets one deadline for all further reads. */
  void setReadDeadline(Duration timeout) {
    lock.lock();
    try {
      readTimeout = timeout;
      deadline = System.nanoTime() + timeout.toNanos();
    } finally {
      lock.unlock();
    }
  }

  void end() {
    lock.lock();
    try {
      ended = true;
      arrived.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /** Fails pending and later reads after the peer has disconnected. */
  void fail(IOException cause) {
    lock.lock();
    try {
      if (failure == null && !ended) {
        failure = cause;
      }
      arrived.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /** Discards buffered and future data, and fails a pending read. */
  void discard() {
    int dropped = 0;
    lock.lock();
    try {
      discarding = true;
      for (ByteBuf chunk : chunks) {
        dropped += chunk.readableBytes();
        chunk.release();
      }
      chunks.clear();
      arrived.signalAll();
    } finally {
      lock.unlock();
    }
    if (dropped > 0) {
      transport.consumeBody(dropped);
    }
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    Objects.checkFromIndexSize(offset, length, target.length);
    if (length == 0) {
      return 0;
    }
    int count;
    lock.lock();
    try {
      await();
      if (failure != null) {
        throw new IOException(failure.getMessage(), failure);
      }
      ByteBuf chunk = chunks.peek();
      if (chunk == null) {
        return -1;
      }
      count = Math.min(length, chunk.readableBytes());
      chunk.readBytes(target, offset, count);
      if (!chunk.isReadable()) {
        chunks.remove().release();
      }
    } finally {
      lock.unlock();
    }
    transport.consumeBody(count);
    return count;
  }

  @Override
  public int available() {
    lock.lock();
    try {
      ByteBuf chunk = chunks.peek();
      return chunk == null ? 0 : chunk.readableBytes();
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void close() {
    discard();
  }

  private void awaitWithDeadline(Duration timeout, long remainingNanos)
      throws IOException, InterruptedException {
    if (remainingNanos <= 0) {
      throw new SlowSenderException(
          "the client did not send the request body within %d s".formatted(timeout.toSeconds()));
    }
    arrived.awaitNanos(remainingNanos);
  }

  private void await() throws IOException {
    while (chunks.isEmpty() && !ended && failure == null) {
      if (discarding) {
        throw new IOException("the request body is closed");
      }
      if (!readStarted) {
        readStarted = true;
        transport.requestBodyData();
      }
      try {
        if (readTimeout == null) {
          arrived.await();
        } else {
          awaitWithDeadline(readTimeout, deadline - System.nanoTime());
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IOException("interrupted while reading the request body", e);
      }
    }
  }
}
