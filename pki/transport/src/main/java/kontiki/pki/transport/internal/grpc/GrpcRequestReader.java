package kontiki.pki.transport.internal.grpc;

import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.GZIPInputStream;
import kontiki.pki.transport.GrpcCallAccount;
import org.jspecify.annotations.Nullable;

/**
 * Splits the body of a gRPC request into messages. The client may send more only after {@link
 * #next} has looked at the bytes, so flow control limits what a slow service leaves in memory.
 * Confined to the event loop.
 */
final class GrpcRequestReader<Q> {
  /** The compression flag and the length that precede a message. */
  static final int PREFIX_BYTES = 5;

  private static final int INFLATE_BYTES = 16 << 10;

  private final GrpcServerCall.Request request;
  private final MethodDescriptor<Q, ?> method;
  private final GrpcCallAccount account;
  private ByteBuf unread = Unpooled.EMPTY_BUFFER;

  /** How much of the next message has been counted, and returned to the flow-control window. */
  private int acceptedBytes;

  GrpcRequestReader(
      GrpcServerCall.Request request, MethodDescriptor<Q, ?> method, GrpcCallAccount account) {
    this.request = request;
    this.method = method;
    this.account = account;
  }

  /** Copies the data, because a slice would keep the connection's whole buffer in memory. */
  void add(ByteBuf data) {
    if (isEmpty() && data.isReadable()) {
      unread = request.connection().context().alloc().directBuffer(data.readableBytes());
    }
    if (data.isReadable()) {
      unread.discardSomeReadBytes().writeBytes(data, data.readerIndex(), data.readableBytes());
    }
  }

  boolean isEmpty() {
    return !unread.isReadable();
  }

  /**
   * Returns the next message, or null if some of it has not arrived.
   *
   * @throws StatusRuntimeException if it is malformed, too large, or refused by the account
   */
  @Nullable Q next() {
    if (unread.readableBytes() < PREFIX_BYTES) {
      return null;
    }
    int flag = unread.getUnsignedByte(unread.readerIndex());
    long length = unread.getUnsignedInt(unread.readerIndex() + 1);
    if (flag > (request.isGzip() ? 1 : 0)) {
      throw malformed("a message has an unexpected compression flag");
    }
    if (length > maxBytes()) {
      throw tooLarge("grpc: received message larger than max (%d vs. %d)", length);
    }
    int arrived = (int) Math.min(unread.readableBytes(), PREFIX_BYTES + length);
    int newBytes = arrived - acceptedBytes;
    account.addRequestBytes(newBytes);
    Q message = null;
    acceptedBytes = arrived;
    if (arrived == PREFIX_BYTES + length) {
      acceptedBytes = 0;
      ByteBuf bytes = unread.skipBytes(PREFIX_BYTES).readSlice((int) length);
      message = flag == 1 ? parseCompressed(bytes) : parse(bytes);
      account.requestRead();
      if (isEmpty()) {
        release();
      }
    }
    // This comes last, because it may write to the connection, and so close the call.
    request.connection().consume(request.stream(), newBytes);
    return message;
  }

  private Q parse(ByteBuf message) {
    account.addParsedRequest(message.nioBuffer());
    return method.parseRequest(new MessageStream(message));
  }

  private Q parseCompressed(ByteBuf compressed) {
    ByteBuf plain = request.connection().context().alloc().directBuffer();
    try (InputStream in = new GZIPInputStream(new ByteBufInputStream(compressed))) {
      for (int n; (n = plain.writeBytes(in, INFLATE_BYTES)) >= 0; ) {
        if (plain.readableBytes() > maxBytes()) {
          throw tooLarge(
              "grpc: received message after decompression larger than max (%d vs. %d)",
              plain.readableBytes());
        }
        account.addRequestBytes(n);
      }
      return parse(plain);
    } catch (IOException e) {
      throw malformed("cannot decompress a message: " + e.getMessage());
    } finally {
      plain.release();
    }
  }

  /** Drops what has not been read. */
  void release() {
    unread.release();
    unread = Unpooled.EMPTY_BUFFER;
  }

  private int maxBytes() {
    return request.connection().limits().grpcMessageBytes();
  }

  /** The text is that of gRPC for Go, which clients of etcd know. */
  private StatusRuntimeException tooLarge(String format, long bytes) {
    return Status.RESOURCE_EXHAUSTED
        .withDescription(format.formatted(bytes, maxBytes()))
        .asRuntimeException();
  }

  static StatusRuntimeException malformed(String reason) {
    return Status.INTERNAL.withDescription(reason).asRuntimeException();
  }

  /** Protobuf reads a stream of known length into one reused array. */
  private static final class MessageStream extends ByteBufInputStream implements KnownLength {
    MessageStream(ByteBuf message) {
      super(message);
    }
  }
}
