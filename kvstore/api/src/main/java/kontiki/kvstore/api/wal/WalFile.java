package kontiki.kvstore.api.wal;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Reads one WAL file: framed records, followed by zeros up to the size that etcd preallocates. A
 * frame starts with 8 little-endian bytes: the lower 56 bits hold the record length, and the top
 * byte holds 0x80 plus the number of padding bytes after the record. Not thread-safe.
 */
final class WalFile implements AutoCloseable {
  static final int FRAME = Long.BYTES;

  /** A write cut short by a power failure or a killed process stops at a sector boundary. */
  private static final int SECTOR = 512;

  private static final int WINDOW = 1 << 16;
  private static final int LENGTH_BITS = 56;
  private static final int MAX_PADDING = 7;

  private final Path path;
  private final FileChannel channel;
  private final long size;
  private ByteBuffer window = ByteBuffer.allocate(0);
  private long windowAt;

  WalFile(Path path) throws IOException {
    this.path = path;
    this.channel = FileChannel.open(path, StandardOpenOption.READ);
    this.size = channel.size();
  }

  /** A record and the offset of the next one. */
  record FramedRecord(WalRecord record, long end) {}

  /**
   * Returns the record at {@code at}, or null at the end of the records.
   *
   * @throws DamagedLogException if the bytes there are not a record
   */
  @Nullable FramedRecord read(long at) throws IOException {
    long frame = size - at < FRAME ? 0 : bytes(at, FRAME).getLong();
    if (frame == 0) {
      return null;
    }
    long length = length(frame);
    long end = at + FRAME + length;
    if (length > Integer.MAX_VALUE - FRAME || end > size) {
      throw damaged(at, "a record of " + length + " bytes extends past the end of the file");
    }
    ByteString bytes = UnsafeByteOperations.unsafeWrap(bytes(at + FRAME, (int) length));
    try {
      long padding = frame < 0 ? frame >>> LENGTH_BITS & MAX_PADDING : 0;
      return new FramedRecord(WalRecord.parse(bytes), Math.min(size, end + padding));
    } catch (IOException e) {
      throw damaged(at, "the data is not a valid record");
    }
  }

  private static long length(long frame) {
    return frame & (1L << LENGTH_BITS) - 1;
  }

  /**
   * Returns whether the invalid record at {@code at} belongs to a last write that was never synced.
   * May read the rest of the file.
   *
   * @param lastIndex the highest Raft index that the valid records cover
   */
  boolean isTorn(long at, long lastIndex) throws IOException {
    return isCutShort(at) || (hasUnwrittenSector(at) && !wasSynced(at, lastIndex));
  }

  /**
   * Returns whether the record stops at a sector boundary or the end of the file, and no data
   * follows.
   */
  private boolean isCutShort(long at) throws IOException {
    long length = length(bytes(at, FRAME).getLong());
    long reached = Math.min(size, (endOfData(at) + SECTOR - 1) / SECTOR * SECTOR);
    long present = reached - at - FRAME;
    if (present >= length) {
      return false;
    }
    // If the length field is corrupt, the data after it must not be discarded.
    return present < WalRecord.MAX_HEADER || startsRecord(at);
  }

  /** A disk may write the sectors of one write in any order, and those it missed are still zero. */
  private boolean hasUnwrittenSector(long at) throws IOException {
    // The length can be trusted only if the record's header confirms it.
    long length = startsRecord(at) ? length(bytes(at, FRAME).getLong()) : WalRecord.MAX_HEADER;
    long end = Math.min(size, at + FRAME + length);
    for (long from = at; from < end; from = nextSector(from)) {
      byte[] part = bytes(from, (int) (Math.min(size, nextSector(from)) - from)).array();
      if (Arrays.equals(part, new byte[part.length])) {
        return true;
      }
    }
    return false;
  }

  private static long nextSector(long at) {
    return (at / SECTOR + 1) * SECTOR;
  }

  /**
   * Returns whether later records prove that the one at {@code damaged} had been synced, so that
   * the disk lost it afterwards. etcd writes entries, then at most one hard state, and then syncs.
   * So no record can follow that hard state in an unsynced write.
   *
   * <p>If an entry's header is lost, a hard state that commits the entry shows that it existed. A
   * single member commits in a later write only what it has synced, so that commit is proof if
   * another hard state precedes it. By itself it is not: etcd 3.4 writes an entry and its commit at
   * once.
   */
  private boolean wasSynced(long damaged, long lastIndex) throws IOException {
    long end = endOfData(damaged);
    boolean sawEntry = false;
    boolean sawState = false;
    boolean endedWrite = false;
    long at = damaged;
    while (at < end) {
      if (startsRecord(at)) {
        if (endedWrite) {
          return true;
        }
        // The type is the byte after the first tag.
        int type = bytes(at + FRAME + 1, 1).get();
        boolean commitsLostEntry = type == WalRecord.STATE && commitsAfter(at, lastIndex);
        if (commitsLostEntry && sawState) {
          return true;
        }
        endedWrite = commitsLostEntry || (sawEntry && type == WalRecord.STATE);
        sawState |= type == WalRecord.STATE;
        sawEntry |= type == WalRecord.ENTRY;
        at += Math.ceilDiv(length(bytes(at, FRAME).getLong()), FRAME) * FRAME;
      }
      // Frames are aligned, so this also finds the next record after one whose frame was lost.
      at += FRAME;
    }
    return false;
  }

  /** Returns whether the hard state at {@code at} has a commit index above {@code index}. */
  private boolean commitsAfter(long at, long index) throws IOException {
    try {
      FramedRecord state = read(at);
      return state != null && VarintFields.parse(state.record().data()).third() > index;
    } catch (DamagedLogException | InvalidProtocolBufferException _) {
      // The hard state is incomplete too, so it proves nothing.
      return false;
    }
  }

  /** Returns whether a frame and a record header that agree on the length start at {@code at}. */
  private boolean startsRecord(long at) throws IOException {
    return size - at >= FRAME + WalRecord.MAX_HEADER
        && WalRecord.isValidPrefix(
            UnsafeByteOperations.unsafeWrap(bytes(at + FRAME, WalRecord.MAX_HEADER)),
            length(bytes(at, FRAME).getLong()));
  }

  /**
   * Checks that only zeros follow the last record.
   *
   * @throws DamagedLogException if other data follows
   */
  void requireEnd(long at) throws IOException {
    if (size - at >= FRAME && endOfData(at) > at) {
      throw damaged(at, "unexpected data follows the last record");
    }
  }

  /** Returns the offset after the last non-zero byte, or {@code from} if only zeros follow it. */
  private long endOfData(long from) throws IOException {
    long last = from;
    for (long at = from; at < size; at += WINDOW) {
      ByteBuffer chunk = bytes(at, (int) Math.min(WINDOW, size - at));
      for (int i = chunk.limit() - 1; i >= 0; i--) {
        if (chunk.get(i) != 0) {
          last = at + i + 1;
          break;
        }
      }
    }
    return last;
  }

  /** Returns a copy of the bytes as a little-endian buffer. */
  ByteBuffer bytes(long at, int length) throws IOException {
    byte[] bytes = new byte[length];
    if (length > WINDOW) {
      read(ByteBuffer.wrap(bytes), at);
    } else {
      if (at < windowAt || at + length > windowAt + window.limit()) {
        window = ByteBuffer.allocate((int) Math.min(WINDOW, size - at));
        windowAt = at;
        read(window, at);
        window.flip();
      }
      window.get((int) (at - windowAt), bytes);
    }
    return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  private void read(ByteBuffer buffer, long position) throws IOException {
    long at = position;
    while (buffer.hasRemaining()) {
      int read = channel.read(buffer, at);
      if (read < 0) {
        throw damaged(position, "the file was truncated while it was being read");
      }
      at += read;
    }
  }

  DamagedLogException damaged(long at, String reason) {
    return new DamagedLogException(path + " is damaged at byte " + at + ": " + reason);
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
