package kontiki.kvstore.api.backup;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import kontiki.kvstore.api.pb.BackupHeader;
import kontiki.kvstore.api.pb.BackupRecord;
import org.jspecify.annotations.Nullable;

/** Reads a backup segment file, holding one record in memory at a time. Not thread-safe. */
public final class SegmentReader implements AutoCloseable {
  private final Path path;
  private final FileChannel file;
  private final long size;
  private final BackupHeader header;
  private long position;
  private int checksum;
  private boolean cutOff;

  private SegmentReader(Path path, FileChannel file) throws IOException {
    this.path = path;
    this.file = file;
    this.size = file.size();
    byte[] magic = new byte[(int) Math.min(size, BackupSegmentFormat.MAGIC.length)];
    read(ByteBuffer.wrap(magic));
    position = magic.length;
    byte[] first = Arrays.equals(magic, BackupSegmentFormat.MAGIC) ? content() : null;
    if (first == null) {
      throw new BackupException(path + " is damaged: its header is missing");
    }
    header = BackupHeader.parseFrom(first);
  }

  /**
   * Opens a segment file.
   *
   * @throws BackupException if it does not start with a valid header
   */
  public static SegmentReader open(Path path) throws IOException {
    FileChannel file = FileChannel.open(path, StandardOpenOption.READ);
    try {
      return new SegmentReader(path, file);
    } catch (IOException e) {
      file.close();
      throw e;
    }
  }

  public BackupHeader header() {
    return header;
  }

  /**
   * Returns the next record, or null at the end of the file.
   *
   * @throws BackupException if the file is corrupt at this position
   */
  public @Nullable BackupRecord next() throws IOException {
    byte[] content = content();
    return content == null ? null : BackupRecord.parseFrom(content);
  }

  /** Returns the file offset after the last record read. */
  public long position() {
    return position;
  }

  /** Returns the checksum of the last record read, which seeds that of the next. */
  int checksum() {
    return checksum;
  }

  /**
   * Returns whether the file ends in the middle of a record, as after a crash of the writer. Valid
   * once the end is reached.
   */
  public boolean isCutOff() {
    return cutOff;
  }

  private byte @Nullable [] content() throws IOException {
    long left = size - position;
    if (left < BackupSegmentFormat.PREFIX) {
      cutOff = left > 0;
      return null;
    }
    ByteBuffer prefix = ByteBuffer.allocate(BackupSegmentFormat.PREFIX);
    read(prefix);
    int length = prefix.getInt(0);
    if (length < 0
        || length > BackupSegmentFormat.MAX_RECORD_BYTES
        || prefix.getInt(4) != BackupSegmentFormat.lengthChecksum(length)) {
      throw damaged();
    }
    if (left < BackupSegmentFormat.PREFIX + length) {
      cutOff = true;
      return null;
    }
    ByteBuffer content = ByteBuffer.allocate(length);
    file.position(position + BackupSegmentFormat.PREFIX);
    read(content);
    int found = BackupSegmentFormat.checksum(checksum, content.array());
    if (found != prefix.getInt(8)) {
      throw damaged();
    }
    checksum = found;
    position += BackupSegmentFormat.PREFIX + length;
    file.position(position);
    return content.array();
  }

  private BackupException damaged() {
    return new BackupException(
        path + " is damaged at byte " + position + ": its checksum does not match");
  }

  private void read(ByteBuffer into) throws IOException {
    while (into.hasRemaining()) {
      if (file.read(into) < 0) {
        throw new EOFException(path + " was truncated while it was being read");
      }
    }
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
