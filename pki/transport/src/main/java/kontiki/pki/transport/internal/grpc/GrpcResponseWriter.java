package kontiki.pki.transport.internal.grpc;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.grpc.Metadata;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.concurrent.atomic.AtomicLong;
import kontiki.pki.transport.internal.http.Http2ServerConnection;
import org.jspecify.annotations.Nullable;

/**
 * Writes the response of a gRPC call. The service calls it from one thread at a time, and the
 * writes go through the connection's queue. Only {@link #flush} and {@link #writeTrailers} wake the
 * event loop, so that a unary response is sent at once.
 */
final class GrpcResponseWriter {
  /**
   * A large message is sent in parts of this size, each of which is freed when it has been sent.
   */
  private static final int MAX_BUFFER_BYTES = 1 << 20;

  /** Small messages are batched up to this size, which is one TLS record. */
  private static final int MAX_BATCH_BYTES = 16 << 10;

  private final Http2ServerConnection connection;
  private final Http2Stream stream;
  private final Runnable onReady;
  private final AtomicLong unsentBytes = new AtomicLong();
  private volatile int readyThresholdBytes = 32 << 10;

  /** The batch that the event loop has not taken yet, and that can still grow. */
  @GuardedBy("this")
  private @Nullable ByteBuf openBatch;

  // These are confined to the event loop.
  private boolean headersWritten;
  private boolean isEnded;

  /**
   * @param onReady called on the event loop when {@link #isReady} has become true again
   */
  GrpcResponseWriter(Http2ServerConnection connection, Http2Stream stream, Runnable onReady) {
    this.connection = connection;
    this.stream = stream;
    this.onReady = onReady;
  }

  boolean isReady() {
    return unsentBytes.get() < readyThresholdBytes;
  }

  void setReadyThreshold(int bytes) {
    readyThresholdBytes = bytes;
  }

  void writeHeaders(Metadata metadata) {
    Http2Headers headers = GrpcHeaders.response(metadata);
    connection
        .queue()
        .addLazily(() -> {
          if (!isEnded) {
            headersWritten = true;
            connection.writeHeaders(stream, headers);
          }
        });
  }

  /** With {@code mayBatch}, further small messages can share this one's buffer. */
  void writeMessage(InputStream message, boolean mayBatch) throws IOException {
    InputStream sized =
        message instanceof KnownLength ? message : new ByteArrayInputStream(message.readAllBytes());
    try (MessageOutput out = new MessageOutput(sized.available(), mayBatch)) {
      if (sized instanceof Drainable drainable) {
        drainable.drainTo(out);
      } else {
        sized.transferTo(out);
      }
      out.finish();
    }
  }

  void flush() {
    connection.queue().schedule();
  }

  void writeTrailers(Status status, Metadata metadata) {
    connection.queue().add(() -> end(status, metadata));
  }

  /** Returns whether the trailers or a reset have been written. Called on the event loop. */
  boolean isEnded() {
    return isEnded;
  }

  /**
   * Ends the response without waiting for a client that does not read. Called on the event loop.
   */
  void abort(Status status) {
    if (headersWritten && unsentBytes.get() > 0) {
      isEnded = true;
      connection.reset(stream, Http2Error.CANCEL);
    } else {
      end(status, new Metadata());
    }
  }

  private void end(Status status, Metadata metadata) {
    if (!isEnded) {
      isEnded = true;
      Http2Headers trailers = GrpcHeaders.trailers(status, metadata, headersWritten);
      connection.writeLastHeaders(stream, trailers);
    }
  }

  private synchronized void enqueue(ByteBuf data, boolean mayBatch) {
    int size = data.readableBytes();
    unsentBytes.addAndGet(size);
    ByteBuf batch = openBatch;
    if (batch != null && batch.maxWritableBytes() >= size) {
      batch.writeBytes(data);
      data.release();
    } else if (mayBatch && size <= MAX_BATCH_BYTES / 2) {
      ByteBuf started = allocate(Math.min(MAX_BATCH_BYTES, 8 * size), MAX_BATCH_BYTES);
      openBatch = started.writeBytes(data);
      data.release();
      connection.queue().addLazily(() -> send(closeBatch(started)));
    } else {
      openBatch = null;
      connection.queue().addLazily(() -> send(data));
    }
  }

  /** If a later batch is open, closing it too only means that it gets no more messages. */
  private synchronized ByteBuf closeBatch(ByteBuf batch) {
    openBatch = null;
    return batch;
  }

  private void send(ByteBuf data) {
    int size = data.readableBytes();
    if (isEnded) {
      data.release();
      return;
    }
    connection.writeData(
        stream,
        data,
        false,
        () -> {
          long left = unsentBytes.addAndGet(-size);
          if (left < readyThresholdBytes && left + size >= readyThresholdBytes) {
            onReady.run();
          }
        });
  }

  private ByteBuf allocate(int capacity, int maxCapacity) {
    return connection.context().alloc().directBuffer(capacity, maxCapacity);
  }

  /** Collects the prefix and the bytes of one message, and enqueues each buffer that is full. */
  private final class MessageOutput extends OutputStream {
    private final boolean mayBatch;
    private long unallocatedBytes;
    private @Nullable ByteBuf buffer;

    MessageOutput(int length, boolean mayBatch) {
      this.mayBatch = mayBatch;
      unallocatedBytes = (long) GrpcRequestReader.PREFIX_BYTES + length;
      writable().writeByte(0).writeInt(length);
    }

    @Override
    public void write(int b) {
      writable().writeByte(b);
    }

    @Override
    public void write(byte[] source, int offset, int length) {
      for (int done = 0; done < length; ) {
        ByteBuf target = writable();
        int part = Math.min(length - done, target.writableBytes());
        target.writeBytes(source, offset + done, part);
        done += part;
      }
    }

    private ByteBuf writable() {
      ByteBuf current = buffer;
      if (current != null && current.isWritable()) {
        return current;
      }
      if (unallocatedBytes == 0) {
        throw new IllegalStateException("the message is longer than its stated length");
      }
      if (current != null) {
        buffer = null;
        enqueue(current, false);
      }
      int capacity = (int) Math.min(unallocatedBytes, MAX_BUFFER_BYTES);
      unallocatedBytes -= capacity;
      current = allocate(capacity, capacity);
      buffer = current;
      return current;
    }

    void finish() {
      ByteBuf last = buffer;
      if (last == null || last.isWritable() || unallocatedBytes > 0) {
        throw new IllegalStateException("the message is shorter than its stated length");
      }
      buffer = null;
      enqueue(last, mayBatch);
    }

    /** Frees the buffer of a message that could not be finished. */
    @Override
    public void close() {
      if (buffer != null) {
        buffer.release();
        buffer = null;
      }
    }
  }
}
