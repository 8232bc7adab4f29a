package kontiki.pki.transport.internal.http;

import com.google.common.primitives.Bytes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.http2.Http2Headers;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpTimeoutException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import kontiki.pki.transport.Headers;
import org.jspecify.annotations.Nullable;

/**
 * The response to one request. The event loop adds data, one other thread reads it, and any thread
 * may close it. At most {@link #WINDOW_BYTES} are buffered, unless the response is unary.
 */
public final class Http2ClientStream extends InputStream {
  static final int WINDOW_BYTES = 1 << 20;

  /** A {@link System#nanoTime}. */
  final long deadline;

  private final Http2ClientConnection connection;
  private final boolean isUnary;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private final Deque<byte[]> chunks = new ArrayDeque<>(2);
  private int chunkOffset;
  private int unacknowledgedBytes;
  private @Nullable Head response;
  private int status;
  private @Nullable Http2Headers lastHeaders;
  private boolean ended;
  private @Nullable IOException failure;

  /** Confined to the event loop. Negative until the request is written. */
  int id = -1;

  /** Thrown if the server has not processed the request, so that it is safe to send it again. */
  public static final class RefusedException extends IOException {
    private static final long serialVersionUID = 1L;

    public RefusedException() {
      super("the server refused the request: it is overloaded or shutting down");
    }
  }

  /** The start of a response, whose body is this stream. */
  public record Head(int status, Headers headers) {}

  /** A complete response. The last headers are its trailers, if it has any. */
  public record WholeResponse(int status, Http2Headers lastHeaders, byte[] body) {}

  Http2ClientStream(Http2ClientConnection connection, long deadline, boolean isUnary) {
    this.connection = connection;
    this.deadline = deadline;
    this.isUnary = isUnary;
  }

  /** Ignores informational responses. */
  void onHeaders(Http2Headers head, boolean end) {
    lock.lock();
    try {
      if (lastHeaders == null) {
        status = Integer.parseInt(String.valueOf(head.status()));
        if (status < 200) {
          return;
        }
        response = isUnary ? null : new Head(status, fields(head));
      }
      lastHeaders = head;
      onFrame(end);
    } finally {
      lock.unlock();
    }
  }

  private static Headers fields(Http2Headers head) {
    Headers.Builder fields = Headers.builder();
    for (Map.Entry<CharSequence, CharSequence> field : head) {
      if (field.getKey().charAt(0) != ':') {
        fields.add(field.getKey().toString(), field.getValue().toString());
      }
    }
    return fields.build();
  }

  /** Returns the number of bytes that count as read already. */
  int onData(ByteBuf data, boolean end) {
    lock.lock();
    try {
      if (lastHeaders != null && failure == null) {
        if (data.isReadable()) {
          chunks.add(ByteBufUtil.getBytes(data));
        }
        onFrame(end);
      }
      return isUnary ? data.readableBytes() : 0;
    } finally {
      lock.unlock();
    }
  }

  private void onFrame(boolean end) {
    ended = end && failure == null;
    if (end || !isUnary) {
      changed.signal();
    }
  }

  /** Returns whether the response is complete or has failed. */
  boolean isDone() {
    lock.lock();
    try {
      return ended || failure != null;
    } finally {
      lock.unlock();
    }
  }

  /** Fails an incomplete response. The data that has arrived can still be read. */
  void fail(IOException cause) {
    lock.lock();
    try {
      if (!ended && failure == null) {
        failure = cause;
        changed.signal();
      }
    } finally {
      lock.unlock();
    }
  }

  /** Returns whether the deadline still applies. */
  boolean canTimeOut() {
    lock.lock();
    try {
      return !isDone() && (isUnary || response == null);
    } finally {
      lock.unlock();
    }
  }

  void timeOut() {
    fail(new HttpTimeoutException("request timed out"));
    connection.cancel(this);
  }

  /** Waits for the headers. An interrupt cancels the request. */
  public Head awaitHead() throws IOException, InterruptedException {
    lock.lock();
    try {
      while (response == null) {
        awaitChange();
      }
      return response;
    } finally {
      lock.unlock();
    }
  }

  /** Waits for the end of a unary response, of any size. An interrupt cancels the request. */
  public WholeResponse awaitEnd() throws IOException, InterruptedException {
    lock.lock();
    try {
      while (!ended) {
        awaitChange();
      }
      byte[] body =
          chunks.size() == 1 ? chunks.remove() : Bytes.concat(chunks.toArray(byte[][]::new));
      return new WholeResponse(status, Objects.requireNonNull(lastHeaders), body);
    } finally {
      lock.unlock();
    }
  }

  private void awaitChange() throws IOException, InterruptedException {
    if (failure != null) {
      throw failure;
    }
    try {
      changed.await();
    } catch (InterruptedException e) {
      close();
      throw e;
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
    lock.lock();
    try {
      byte[] chunk = awaitChunk();
      if (chunk == null) {
        return -1;
      }
      int count = Math.min(length, chunk.length - chunkOffset);
      System.arraycopy(chunk, chunkOffset, target, offset, count);
      chunkOffset += count;
      if (chunkOffset == chunk.length) {
        chunks.remove();
        chunkOffset = 0;
      }
      unacknowledgedBytes += count;
      if (unacknowledgedBytes >= WINDOW_BYTES / 4 && !ended) {
        connection.consume(this, unacknowledgedBytes);
        unacknowledgedBytes = 0;
      }
      return count;
    } finally {
      lock.unlock();
    }
  }

  /** Returns a body that came in one frame without copying it. */
  @Override
  public byte[] readNBytes(int limit) throws IOException {
    lock.lock();
    try {
      byte[] chunk = limit > 0 ? awaitChunk() : null;
      boolean isWhole = chunk != null && chunk.length <= limit && chunkOffset == 0;
      if (isWhole && ended && chunks.size() == 1) {
        return chunks.remove();
      }
    } finally {
      lock.unlock();
    }
    return super.readNBytes(limit);
  }

  private byte @Nullable [] awaitChunk() throws IOException {
    while (chunks.isEmpty() && !ended) {
      if (failure != null) {
        throw new IOException(failure.getMessage(), failure);
      }
      try {
        changed.await();
      } catch (InterruptedException e) {
        close();
        Thread.currentThread().interrupt();
        throw new IOException("interrupted while reading the response", e);
      }
    }
    return chunks.peek();
  }

  @Override
  public int available() {
    lock.lock();
    try {
      return chunks.isEmpty() ? 0 : chunks.element().length - chunkOffset;
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void close() {
    if (!isDone()) {
      fail(new IOException("the response is closed"));
      connection.cancel(this);
    }
  }
}
