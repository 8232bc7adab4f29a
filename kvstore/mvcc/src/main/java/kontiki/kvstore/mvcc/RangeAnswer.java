package kontiki.kvstore.mvcc;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.io.OutputStream;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.pb.RangeRequest;
import kontiki.kvstore.api.pb.RangeRequest.SortOrder;
import kontiki.kvstore.api.pb.RangeRequest.SortTarget;
import kontiki.kvstore.api.pb.RangeResponse;
import kontiki.kvstore.api.pb.ResponseHeader;

/**
 * Streams a serialized RangeResponse for the latest versions of a range, in key order, without
 * buffering it. The size is measured first, and {@link #writeTo} then reads the same store view
 * again, one version at a time. The view stays open until this object is closed. Must be used by
 * one thread at a time.
 */
public final class RangeAnswer implements AutoCloseable {
  private static final int WRITE_BUFFER = 16 << 10;

  private final StoreView view;
  private final byte[] from;
  private final Cursor cursor;
  private long kvs;
  private long count;
  private long size;
  private byte[] version = new byte[2 << 10];
  private boolean taken;
  private boolean closed;

  private RangeAnswer(StoreView view, RangeRequest request, long maxBytes) {
    KeyRange range = new KeyRange(request.getKey(), request.getRangeEnd());
    this.view = view;
    this.from = range.key().toByteArray();
    this.cursor = view.engine().cursor(Table.LATEST, from, VersionIterator.upperBound(range, from));
    try {
      measure(request.getLimit() <= 0 ? Long.MAX_VALUE : request.getLimit(), maxBytes);
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  /**
   * Returns whether this class can serve the request: a multi-key range at the current revision,
   * with values, in key order and without filters.
   */
  public static boolean suits(StoreView view, RangeRequest request) {
    KeyRange range = new KeyRange(request.getKey(), request.getRangeEnd());
    long revision = request.getRevision();
    return !range.isSingle()
        && !range.isEmpty()
        && (revision <= 0 || revision == view.state().revision())
        && request.getSortTarget() == SortTarget.KEY
        && (request.getSortOrder() == SortOrder.NONE || request.getSortOrder() == SortOrder.ASCEND)
        && !request.getKeysOnly()
        && !request.getCountOnly()
        && !RangeExecutor.hasFilters(request);
  }

  /**
   * Measures the response and prepares to write it.
   *
   * @param view retained until the response is closed
   * @param maxBytes the maximum response size
   * @throws AnswerTooLargeException if the response would be larger
   */
  public static RangeAnswer of(StoreView view, RangeRequest request, long maxBytes) {
    if (!view.retain()) {
      throw new IllegalStateException("the store view is closed");
    }
    return new RangeAnswer(view, request, maxBytes);
  }

  private void measure(long limit, long maxBytes) {
    byte[] emptyBuffer = new byte[0];
    for (; cursor.valid(); cursor.next()) {
      if (count < limit) {
        int bytes = StoredVersion.keyValueBytes(cursor.value(emptyBuffer));
        size += CodedOutputStream.computeTagSize(RangeResponse.KVS_FIELD_NUMBER);
        size += CodedOutputStream.computeUInt32SizeNoTag(bytes) + bytes;
        if (size > maxBytes) {
          throw new AnswerTooLargeException(maxBytes);
        }
        kvs++;
      }
      count++;
    }
    size += CodedOutputStream.computeMessageSize(RangeResponse.HEADER_FIELD_NUMBER, header());
    if (more()) {
      size += CodedOutputStream.computeBoolSize(RangeResponse.MORE_FIELD_NUMBER, true);
    }
    if (count > 0) {
      size += CodedOutputStream.computeInt64Size(RangeResponse.COUNT_FIELD_NUMBER, count);
    }
  }

  private boolean more() {
    return count > kvs;
  }

  public ResponseHeader header() {
    return view.header();
  }

  /** Returns the number of bytes that {@link #writeTo} writes. */
  public int size() {
    return Math.toIntExact(size);
  }

  public void writeTo(OutputStream target) throws IOException {
    CodedOutputStream out = CodedOutputStream.newInstance(target, WRITE_BUFFER);
    out.writeMessage(RangeResponse.HEADER_FIELD_NUMBER, header());
    cursor.seek(from);
    for (long i = 0; i < kvs; i++, cursor.next()) {
      int length = cursor.value(version);
      if (length > version.length) {
        version = new byte[Math.max(length, 2 * version.length)];
        length = cursor.value(version);
      }
      int bytes = StoredVersion.keyValueBytes(length);
      out.writeTag(RangeResponse.KVS_FIELD_NUMBER, WireFormat.WIRETYPE_LENGTH_DELIMITED);
      out.writeUInt32NoTag(bytes);
      out.write(version, length - bytes, bytes);
    }
    if (more()) {
      out.writeBool(RangeResponse.MORE_FIELD_NUMBER, true);
    }
    if (count > 0) {
      out.writeInt64(RangeResponse.COUNT_FIELD_NUMBER, count);
    }
    out.flush();
    if (out.getTotalBytesWritten() != size) {
      throw new IllegalStateException(
          "a range response was measured as %d bytes, but %d were written"
              .formatted(size, out.getTotalBytesWritten()));
    }
  }

  /** Transfers ownership to the code that writes the response, which must then close it. */
  public RangeAnswer take() {
    taken = true;
    return this;
  }

  /** Closes the response if it was never taken for writing, as when the client has disconnected. */
  public void closeUnlessTaken() {
    if (!taken) {
      close();
    }
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      cursor.close();
      view.close();
    }
  }
}
