package kontiki.chaos.cluster;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.random.RandomGenerator;
import java.util.zip.CRC32C;

/**
 * Appends a torn entry to a log, as a power failure during a write would: some sectors are present,
 * and the others are zero or past the end of the file. Supports the log formats of Ratis and etcd.
 */
enum TornEntryWriter {
  /** A file header, then each entry as varint length, data and checksum, then zeros. */
  RATIS("RaftLog1".length()) {
    @Override
    int next(ByteBuffer log, int position) {
      int length = 0;
      int at = position;
      byte next = -1;
      for (int shift = 0; next < 0 && at < log.limit(); shift += 7) {
        next = log.get(at++);
        length |= (next & 0x7f) << shift;
      }
      if (length <= 0 || length > log.limit() - at - Integer.BYTES) {
        return position;
      }
      CRC32C checksum = new CRC32C();
      checksum.update(log.slice(position, at + length - position));
      boolean isValid = (int) checksum.getValue() == log.getInt(at + length);
      return isValid ? at + length + Integer.BYTES : position;
    }

    @Override
    void putLength(ByteBuffer entry, int length) {
      entry.put((byte) (length & 0x7f | 0x80)).put((byte) (length >> 7));
    }
  },

  /** A record is an eight-byte length, whose top byte encodes the padding, then padded data. */
  ETCD(0) {
    @Override
    int next(ByteBuffer log, int position) {
      if (position + Long.BYTES > log.limit()) {
        return position;
      }
      long frame = log.order(ByteOrder.LITTLE_ENDIAN).getLong(position);
      int length = (int) frame;
      int padding = frame < 0 ? (int) (frame >>> 56) & 7 : 0;
      return length == 0 ? position : position + Long.BYTES + length + padding;
    }

    @Override
    void putLength(ByteBuffer entry, int length) {
      entry.order(ByteOrder.LITTLE_ENDIAN).putLong(length);
    }
  };

  private static final int SECTOR_BYTES = 512;

  /** The entry must span several sectors, because a single sector is written atomically. */
  private static final int MIN_SECTORS = 3;

  private static final int MAX_SECTORS = 24;

  private final int header;

  TornEntryWriter(int header) {
    this.header = header;
  }

  /** Returns the end of the complete entry that starts here, or this position if there is none. */
  abstract int next(ByteBuffer log, int position);

  abstract void putLength(ByteBuffer entry, int length);

  /** Writes a torn entry after the last complete one. */
  void appendTo(Path file, RandomGenerator random) throws IOException {
    try (RandomAccessFile log = new RandomAccessFile(file.toFile(), "rw")) {
      byte[] bytes = new byte[Math.toIntExact(log.length())];
      log.readFully(bytes);
      int end = end(ByteBuffer.wrap(bytes));
      byte[] entry = torn(end, random);
      log.seek(end);
      log.write(entry);
      if (random.nextBoolean()) {
        log.setLength(end + random.nextInt(1, entry.length));
      }
    }
  }

  /** Returns where the next entry goes, overwriting any earlier torn entry not yet truncated. */
  private int end(ByteBuffer log) {
    int position = header;
    int next = next(log, position);
    while (next > position && next <= log.limit()) {
      position = next;
      next = next(log, position);
    }
    return position;
  }

  private byte[] torn(int position, RandomGenerator random) {
    byte[] entry = new byte[random.nextInt(MIN_SECTORS, MAX_SECTORS) * SECTOR_BYTES];
    random.nextBytes(entry);
    // The length is a multiple of eight and fits within the entry.
    putLength(ByteBuffer.wrap(entry), entry.length - SECTOR_BYTES);
    int untilSector = SECTOR_BYTES - position % SECTOR_BYTES;
    int lost = 1 + random.nextInt(entry.length / SECTOR_BYTES - 2);
    int sector = 0;
    for (int from = 0; from < entry.length; sector++) {
      int to = Math.min(entry.length, from == 0 ? untilSector : from + SECTOR_BYTES);
      if (sector == lost || random.nextInt(3) == 0) {
        Arrays.fill(entry, from, to, (byte) 0);
      }
      from = to;
    }
    return entry;
  }
}
