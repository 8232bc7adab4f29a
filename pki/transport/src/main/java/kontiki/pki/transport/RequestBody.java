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
final class RequestBody extends InputStream {
  private final HttpWire wire;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition arrived = lock.newCondition();
  private final Deque<ByteBuf> pieces = new ArrayDeque<>();
  private boolean ended;
  private boolean wanted;
  private boolean discarding;
  private @Nullable Duration patience;
  private long deadline;
  private @Nullable IOException failure;

  RequestBody(HttpWire wire) {
    this.wire = wire;
  }

  /** Takes ownership of the buffer. */
  void offer(ByteBuf piece) {
    int size = piece.readableBytes();
    lock.lock();
    try {
      if (!discarding && failure == null && size > 0) {
        pieces.add(piece);
        arrived.signalAll();
        return;
      }
    } finally {
      lock.unlock();
    }
    piece.release();
    wire.bodyTaken(size);
  }

  /** Sets one deadline for all further reads. */
  void expectWithin(Duration most) {
    lock.lock();
    try {
      patience = most;
      deadline = System.nanoTime() + most.toNanos();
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
      for (ByteBuf piece : pieces) {
        dropped += piece.readableBytes();
        piece.release();
      }
      pieces.clear();
      arrived.signalAll();
    } finally {
      lock.unlock();
    }
    if (dropped > 0) {
      wire.bodyTaken(dropped);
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
      ByteBuf piece = pieces.peek();
      if (piece == null) {
        return -1;
      }
      count = Math.min(length, piece.readableBytes());
      piece.readBytes(target, offset, count);
      if (!piece.isReadable()) {
        pieces.remove().release();
      }
    } finally {
      lock.unlock();
    }
    wire.bodyTaken(count);
    return count;
  }

  @Override
  public int available() {
    lock.lock();
    try {
      ByteBuf piece = pieces.peek();
      return piece == null ? 0 : piece.readableBytes();
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void close() {
    discard();
  }

  private void arriveWithin(Duration most, long left) throws IOException, InterruptedException {
    if (left <= 0) {
      throw new SlowSenderException(
          "the client did not send the request body within %d s".formatted(most.toSeconds()));
    }
    var unused = arrived.awaitNanos(left);
  }

  private void await() throws IOException {
    while (pieces.isEmpty() && !ended && failure == null) {
      if (discarding) {
        throw new IOException("the request body is closed");
      }
      if (!wanted) {
        wanted = true;
        wire.bodyWanted();
      }
      try {
        if (patience == null) {
          arrived.await();
        } else {
          arriveWithin(patience, deadline - System.nanoTime());
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IOException("interrupted while reading the request body", e);
      }
    }
  }
}
