package kontiki.kvstore.server.raft.storage;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;

/**
 * A read-only view of one segment file of the Ratis log. The file starts with {@code RaftLog1}.
 * Each record is a varint length, the entry, and the CRC32C of both. Zeros follow the last record.
 *
 * @param first the index of the first entry, from the file name
 * @param last the index of the last entry, from the file name, or {@link #OPEN}
 */
record RaftLogSegment(Path path, long first, long last) {
  static final long OPEN = -1;

  private static final Pattern NAME = Pattern.compile("log_(?:inprogress_(\\d+)|(\\d+)-(\\d+))");
  private static final byte[] HEADER = "RaftLog1".getBytes(StandardCharsets.US_ASCII);
  private static final int CHECKSUM_BYTES = 4;
  private static final int TERM_TAG = 1 << 3;
  private static final int INDEX_TAG = 2 << 3;

  private static final ByteBuffer ZEROS = ByteBuffer.allocate(1 << 12).asReadOnlyBuffer();

  /** The unit that a disk writes atomically. */
  private static final int SECTOR_BYTES = 512;

  /** How the readable part of a segment ends. */
  enum TailState {
    /** After a complete entry, followed by nothing or by zeros. */
    INTACT,
    /** In sectors that were never written, because power failed before the sync. */
    TORN,
    /** In corrupt bytes. */
    DAMAGED
  }

  /**
   * The result of scanning a segment.
   *
   * @param last the index of the last readable entry, or one less than the first index if there is
   *     none
   * @param bytes the offset of the end of that entry
   * @param reason what is wrong after that offset
   */
  record ScanResult(long last, long bytes, TailState end, String reason) {}

  /** Returns the segment at the path, or empty if the path is not a log segment. */
  static Optional<RaftLogSegment> of(Path path) {
    Matcher matcher = NAME.matcher(path.getFileName().toString());
    if (!matcher.matches()) {
      return Optional.empty();
    }
    return Optional.of(
        matcher.group(1) != null
            ? new RaftLogSegment(path, Long.parseLong(matcher.group(1)), OPEN)
            : new RaftLogSegment(
                path, Long.parseLong(matcher.group(2)), Long.parseLong(matcher.group(3))));
  }

  boolean isOpen() {
    return last == OPEN;
  }

  /** Scans the file up to the first incomplete or corrupt entry. */
  ScanResult read() throws IOException {
    return read(content());
  }

  /** Returns the entries up to the first incomplete or corrupt one. */
  List<LogEntryProto> entries() throws IOException {
    ByteBuffer file = content();
    long end = read(file).bytes();
    List<LogEntryProto> entries = new ArrayList<>();
    for (int position = HEADER.length; position < end; position += length(file, position)) {
      entries.add(
          LogEntryProto.parseDelimitedFrom(
              new ByteArrayInputStream(file.array(), position, length(file, position))));
    }
    return entries;
  }

  /**
   * Writes the entries after an index again, in place, and syncs them. A sync alone is not enough,
   * because Linux marks pages as clean when it has failed to write them.
   */
  void rewriteAfter(long index) throws IOException {
    ByteBuffer file = content();
    file.limit(Math.toIntExact(read(file).bytes()));
    for (long next = first;
        next <= index && file.limit() > Math.max(file.position(), HEADER.length);
        next++) {
      int start = Math.max(file.position(), HEADER.length);
      file.position(start + length(file, start));
    }
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.WRITE)) {
      while (file.hasRemaining()) {
        var _ = channel.write(file, file.position());
      }
      channel.force(false);
    }
  }

  private ByteBuffer content() throws IOException {
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
      ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(channel.size()));
      while (bytes.hasRemaining() && channel.read(bytes) >= 0) {
        continue;
      }
      return bytes.flip();
    }
  }

  private ScanResult read(ByteBuffer file) throws IOException {
    long index = first - 1;
    if (file.limit() < HEADER.length
        || !file.slice(0, HEADER.length).equals(ByteBuffer.wrap(HEADER))) {
      TailState end = tornHeader(file) ? TailState.TORN : TailState.DAMAGED;
      return new ScanResult(index, 0, end, "it does not start with a log header");
    }
    int position = HEADER.length;
    while (position < file.limit()) {
      boolean entry = file.get(position) != 0;
      if (!entry && isZero(file, position, file.limit())) {
        break;
      }
      int end = entry ? position + length(file, position) : position + 1;
      if (!entry || !checksumMatches(file, position, end)) {
        return new ScanResult(
            index,
            position,
            isTorn(file, position, end) ? TailState.TORN : TailState.DAMAGED,
            "entry " + (index + 1) + " at byte " + position + " does not match its checksum");
      }
      long found = index(file, position, end);
      if (found != index + 1) {
        return new ScanResult(
            index,
            position,
            TailState.DAMAGED,
            "found entry " + found + " where entry " + (index + 1) + " was expected");
      }
      index = found;
      position = end;
    }
    return new ScanResult(index, position, TailState.INTACT, "");
  }

  private static boolean tornHeader(ByteBuffer file) {
    int written = 0;
    while (written < Math.min(file.limit(), HEADER.length)
        && file.get(written) == HEADER[written]) {
      written++;
    }
    return isZero(file, written, file.limit());
  }

  /** Returns the size of the record at {@code position}, including its length and checksum. */
  private static int length(ByteBuffer file, int position) {
    long length = 0;
    for (int i = 0; i < 5 && position + i < file.limit(); i++) {
      byte next = file.get(position + i);
      length |= (long) (next & 0x7f) << (7 * i);
      if (next >= 0) {
        long total = i + 1 + length + CHECKSUM_BYTES;
        return (int) Math.min(total, Integer.MAX_VALUE - position);
      }
    }
    return Integer.MAX_VALUE - position;
  }

  private static boolean checksumMatches(ByteBuffer file, int position, int end) {
    if (end > file.limit()) {
      return false;
    }
    CRC32C checksum = new CRC32C();
    checksum.update(file.slice(position, end - CHECKSUM_BYTES - position));
    return (int) checksum.getValue() == file.getInt(end - CHECKSUM_BYTES);
  }

  /** An entry's term and index are its first fields, and are omitted if zero. */
  private static long index(ByteBuffer file, int position, int end) throws IOException {
    CodedInputStream in =
        CodedInputStream.newInstance(file.slice(position, end - CHECKSUM_BYTES - position));
    var _ = in.readRawVarint32();
    int tag = in.readTag();
    if (tag == TERM_TAG) {
      long _ = in.readUInt64();
      tag = in.readTag();
    }
    return tag == INDEX_TAG ? in.readUInt64() : 0;
  }

  /** Returns whether the file ends within this range, or a sector in it was never written. */
  private static boolean isTorn(ByteBuffer file, int from, int to) {
    if (to > file.limit()) {
      return true;
    }
    for (int sector = from; sector < to; ) {
      int next = Math.min(file.limit(), (sector / SECTOR_BYTES + 1) * SECTOR_BYTES);
      if (isZero(file, sector, next)) {
        return true;
      }
      sector = next;
    }
    return false;
  }

  private static boolean isZero(ByteBuffer file, int from, int to) {
    for (int at = from; at < to; ) {
      int length = Math.min(ZEROS.limit(), to - at);
      if (!file.slice(at, length).equals(ZEROS.slice(0, length))) {
        return false;
      }
      at += length;
    }
    return true;
  }
}
