package kontiki.kvstore.api.wal;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The write-ahead log (WAL) of a stopped etcd member, read and verified once in full. The files are
 * never modified. Holds 8 bytes per entry and one record in memory. A torn final write is ignored;
 * any other corruption causes a {@link DamagedLogException}. Not thread-safe.
 */
public final class EtcdLog {
  private final List<Path> files;
  private final WalEntryIndex entries = new WalEntryIndex();
  private final List<RaftPosition> snapshots = new ArrayList<>();
  private final RollingCrc checksum = new RollingCrc();
  private @Nullable VarintFields metadata;
  private long committed;
  private long end;
  private boolean torn;

  private EtcdLog(List<Path> files) {
    this.files = files;
  }

  /**
   * Reads and verifies a WAL.
   *
   * @param files the result of {@link WalDirectory#files}; must not be empty
   */
  public static EtcdLog read(List<Path> files) throws IOException {
    EtcdLog log = new EtcdLog(files);
    for (int i = 0; i < files.size(); i++) {
      try (WalFile file = new WalFile(files.get(i))) {
        log.read(file, i);
      }
    }
    if (log.metadata == null) {
      throw new DamagedLogException(
          files.getLast() + " is damaged at byte 0: it has no metadata record");
    }
    return log;
  }

  /** Receives each entry. */
  @FunctionalInterface
  public interface Visitor {
    void visit(RaftEntry entry) throws IOException;
  }

  private void read(WalFile file, int number) throws IOException {
    long at = 0;
    try {
      for (var next = file.read(at); next != null; next = file.read(at)) {
        processRecord(next.record(), file, number, at);
        at = next.end();
      }
      if (isLast(number)) {
        file.requireEnd(at);
      }
    } catch (DamagedLogException damage) {
      if (!isLast(number) || !file.isTorn(at, lastCoveredIndex())) {
        throw damage;
      }
      torn = true;
    }
    if (at == 0) {
      throw file.damaged(0, "it does not start with an etcd WAL record");
    }
    end = at;
  }

  /** Returns the highest index of the entries and snapshots read so far. */
  private long lastCoveredIndex() {
    return snapshots.stream().mapToLong(RaftPosition::index).reduce(entries.last(), Math::max);
  }

  private boolean isLast(int number) {
    return number == files.size() - 1;
  }

  private void processRecord(WalRecord record, WalFile file, int number, long at)
      throws IOException {
    if (at == 0 != (record.type() == WalRecord.CHECKSUM)) {
      throw file.damaged(at, "a CRC record must come first in the file, and only there");
    }
    if (at == 0) {
      // The first file's CRC record carries over the checksum of files that were purged.
      if (number > 0 && record.checksum() != checksum.value()) {
        throw file.damaged(at, "its initial checksum does not match the end of the previous file");
      }
      checksum.restart(record.checksum());
      return;
    }
    checksum.update(record.data());
    if (record.checksum() != checksum.value()) {
      throw file.damaged(at, "a record does not match its checksum");
    }
    try {
      processRecord(record.type(), record.data(), file, number, at);
    } catch (InvalidProtocolBufferException e) {
      throw file.damaged(at, "a record of type " + record.type() + " cannot be parsed");
    }
  }

  private void processRecord(long type, ByteString data, WalFile file, int number, long at)
      throws IOException {
    // The checksum does not cover the record type, so data that does not fit the type is corruption
    // too.
    switch (Math.clamp(type, 0, Integer.MAX_VALUE)) {
      case WalRecord.METADATA -> {
        VarintFields parsed = VarintFields.parse(data);
        if (metadata != null && !metadata.equals(parsed)) {
          throw file.damaged(at, "the member or cluster ID differs from that of earlier records");
        }
        metadata = parsed;
      }
      case WalRecord.STATE -> {
        VarintFields state = VarintFields.parse(data);
        if (state.first() == 0) {
          throw file.damaged(at, "the raft hard state has no term");
        }
        committed = state.third();
      }
      case WalRecord.SNAPSHOT -> {
        VarintFields snapshot = VarintFields.parse(data);
        snapshots.add(new RaftPosition(snapshot.second(), snapshot.first()));
        if (snapshot.first() > entries.last()) {
          entries.clear();
        }
      }
      case WalRecord.ENTRY -> {
        RaftEntry entry = RaftEntry.parse(data);
        if (entry.type() > RaftEntry.CHANGE_OF_MEMBERS
            || (entry.type() == RaftEntry.CHANGE_OF_MEMBERS && entry.data().isEmpty())) {
          throw file.damaged(
              at, "entry " + entry.index() + " is invalid or has unsupported type " + entry.type());
        }
        if (!entries.add(entry.index(), number, at)) {
          throw file.damaged(at, "entry " + entry.index() + " does not follow " + entries.last());
        }
      }
      default ->
          throw file.damaged(at, "a record has type " + type + ", which no etcd up to 3.7 writes");
    }
  }

  public long memberId() {
    return metadata().first();
  }

  public long clusterId() {
    return metadata().second();
  }

  private VarintFields metadata() {
    VarintFields read = metadata;
    if (read == null) {
      throw new IllegalStateException("the log has not been read");
    }
    return read;
  }

  /** Returns the commit index known to the member. Later entries may be committed too. */
  public long committed() {
    return committed;
  }

  /** Returns the index of the first entry still in the log. */
  public long first() {
    return entries.first();
  }

  /** Returns the index of the last entry, or {@code first() - 1} if the log is empty. */
  public long last() {
    return entries.last();
  }

  /** Returns the snapshot positions, oldest first. The first marks the start of the log. */
  public List<RaftPosition> snapshots() {
    return List.copyOf(snapshots);
  }

  /** Returns the offset in the last file at which the next record would be written. */
  public long end() {
    return end;
  }

  /** Returns whether an incomplete write follows {@link #end}. */
  public boolean isTorn() {
    return torn;
  }

  /** Visits the entries from {@code from} to {@code to} inclusive, in order. */
  public void forEach(long from, long to, Visitor visitor) throws IOException {
    long index = from;
    while (index <= to) {
      int number = entries.file(index);
      try (WalFile file = new WalFile(files.get(number))) {
        for (; index <= to && entries.file(index) == number; index++) {
          WalFile.FramedRecord framed = file.read(entries.offset(index));
          if (framed == null) {
            throw file.damaged(entries.offset(index), "the file changed while it was being read");
          }
          visitor.visit(RaftEntry.parse(framed.record().data()));
        }
      }
    }
  }
}
