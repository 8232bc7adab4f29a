package kontiki.kvstore.server.raft.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.zip.CRC32C;

/**
 * Records the highest committed index known to be on this member's disk. A log that ends before it
 * has lost entries, however intact it looks. The file is written a few times per second without a
 * sync, so the value may be too low but never too high. Not thread-safe.
 */
public final class LogWatermark implements AutoCloseable {
  /** No index has been recorded. */
  public static final long NONE = -1;

  private static final String FORMAT = "%020d %08x\n";
  private static final int NUMBER_CHARS = 20;

  private final FileChannel channel;
  private long recorded = NONE;

  private LogWatermark(FileChannel channel) {
    this.channel = channel;
  }

  public static LogWatermark open(Path file) throws IOException {
    return new LogWatermark(
        FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE));
  }

  /** Returns the last recorded index, or {@link #NONE} if the file is missing or invalid. */
  public static long read(Path file) throws IOException {
    if (!Files.exists(file)) {
      return NONE;
    }
    String text = new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1);
    // The leading zeros keep a damaged number from overflowing.
    if (!text.matches("00\\d{" + (NUMBER_CHARS - 2) + "} [0-9a-f]{8}\n")) {
      return NONE;
    }
    long index = Long.parseLong(text.substring(0, NUMBER_CHARS));
    return text.equals(line(index)) ? index : NONE;
  }

  public void advance(long index) throws IOException {
    if (index > recorded) {
      // Overwrites a single sector in place, so the write is atomic.
      ByteBuffer line = ByteBuffer.wrap(line(index).getBytes(StandardCharsets.US_ASCII));
      while (line.hasRemaining()) {
        var _ = channel.write(line, line.position());
      }
      recorded = index;
    }
  }

  private static String line(long index) {
    CRC32C checksum = new CRC32C();
    checksum.update(ByteBuffer.allocate(Long.BYTES).putLong(0, index));
    return FORMAT.formatted(index, checksum.getValue());
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
