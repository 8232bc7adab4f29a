package kontiki.kvstore.api.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class EtcdLogTest {
  /** Like etcd's preallocated space, but smaller. */
  private static final int RESERVED = 1 << 16;

  private static final int SECTOR = 512;

  @TempDir Path directory;

  @Test
  void readsBackWrittenEntries() throws IOException {
    TestWalWriter log = new TestWalWriter();
    log.snapshot(0, 0);
    List<String> entries = new ArrayList<>();
    for (int index = 1; index <= 100; index++) {
      log.entry(2, index, data(index));
      entries.add(index + "@2 " + data(index).size());
      if (index % 30 == 0) {
        write(index / 30, log.cut());
      }
    }
    log.snapshot(50, 2);
    log.state(2, 7, 99);
    write(4, Arrays.copyOf(log.cut(), RESERVED));

    EtcdLog read = read();
    assertThat(entries(read)).isEqualTo(entries);
    assertThat(read.memberId()).isEqualTo(0xabc);
    assertThat(read.clusterId()).isEqualTo(0xdef);
    assertThat(read.committed()).isEqualTo(99);
    assertThat(read.snapshots()).containsExactly(new RaftPosition(0, 0), new RaftPosition(2, 50));

    // etcd purges old files; the remaining ones must still pass verification.
    Files.delete(file(1));
    Files.delete(file(2));
    EtcdLog rest = read();
    assertThat(entries(rest)).isEqualTo(entries.subList(60, 100));
    assertThat(rest.first()).isEqualTo(61);
  }

  @Test
  void newLeaderOverwritesUncommittedEntries() throws IOException {
    TestWalWriter log = new TestWalWriter();
    for (int index = 1; index <= 9; index++) {
      log.entry(1, index, ByteString.EMPTY);
    }
    log.entry(2, 5, ByteString.EMPTY);
    log.entry(2, 6, ByteString.EMPTY);
    write(0, log.cut());
    assertThat(entries(read()))
        .containsExactly("1@1 0", "2@1 0", "3@1 0", "4@1 0", "5@2 0", "6@2 0");
  }

  @Test
  void ignoresTornLastRecord() throws IOException {
    TestWalWriter log = new TestWalWriter();
    log.entry(1, 1, data(1));
    int before = log.size();
    log.entry(1, 2, ByteString.copyFrom(new byte[3 * SECTOR]).concat(data(9)));
    byte[] whole = log.cut();
    for (int reached = before; reached < whole.length - Long.BYTES; reached += 7) {
      // The file either ends there, or continues with zeros after a sector boundary.
      write(0, Arrays.copyOf(whole, reached));
      assertThat(entries(read())).hasSize(1);
    }
    for (int sector = SECTOR; sector < whole.length; sector += SECTOR) {
      write(0, Arrays.copyOf(Arrays.copyOf(whole, sector), RESERVED));
      assertThat(entries(read())).hasSize(1);
    }
    write(0, Arrays.copyOf(whole, RESERVED));
    assertThat(entries(read())).hasSize(2);
  }

  @Test
  void ignoresLastWriteWithAnyUnwrittenSector() throws IOException {
    TestWalWriter log = new TestWalWriter();
    log.entry(1, 1, filled(100));
    log.state(1, 1, 1);
    int synced = log.size();
    log.entry(1, 2, filled(3 * SECTOR));
    int second = log.size();
    log.entry(1, 3, filled(2 * SECTOR));
    log.state(1, 1, 1);
    byte[] whole = log.cut();
    for (int sector = 0; sector < whole.length - SECTOR; sector += SECTOR) {
      byte[] torn = Arrays.copyOf(whole, RESERVED);
      Arrays.fill(torn, Math.max(synced, sector), sector + SECTOR, (byte) 0);
      write(0, torn);
      EtcdLog read = read();
      assertThat(read.isTorn()).isTrue();
      assertThat(read.last()).as("sector at " + sector).isEqualTo(sector < second ? 1 : 2);
    }
    write(0, Arrays.copyOf(whole, RESERVED));
    assertThat(read().isTorn()).isFalse();
  }

  @Test
  void reportsZeroedSectorInWriteThatWasSynced() throws IOException {
    TestWalWriter log = new TestWalWriter();
    for (int index = 1; index <= 4; index++) {
      log.entry(1, index, filled(3 * SECTOR));
      log.state(1, 1, index);
    }
    byte[] whole = log.cut();
    for (int sector = SECTOR; sector < whole.length / 2; sector += SECTOR) {
      byte[] damaged = Arrays.copyOf(whole, RESERVED);
      Arrays.fill(damaged, sector, sector + SECTOR, (byte) 0);
      write(0, damaged);
      assertThatThrownBy(this::read, "sector at " + sector).isInstanceOf(DamagedLogException.class);
    }
  }

  @Test
  void reportsZeroedHeaderOfCommittedEntry() throws IOException {
    for (int commit = 1; commit <= 2; commit++) {
      TestWalWriter log = new TestWalWriter();
      log.entry(1, 1, filled(100));
      log.state(1, 1, 1);
      int lost = log.size();
      log.entry(1, 2, filled(3 * SECTOR));
      log.state(1, 1, commit);
      log.entry(1, 3, filled(100));
      log.state(1, 1, 2);
      byte[] damaged = Arrays.copyOf(log.cut(), RESERVED);
      Arrays.fill(damaged, lost, SECTOR, (byte) 0);
      write(0, damaged);
      assertThatThrownBy(this::read, "commit " + commit).isInstanceOf(DamagedLogException.class);
    }
  }

  /** etcd 3.4 writes an entry and its commit index at once. */
  @Test
  void ignoresLastWriteThatCommitsItsOwnEntry() throws IOException {
    TestWalWriter log = new TestWalWriter();
    log.entry(1, 1, filled(100));
    log.state(1, 1, 1);
    int synced = log.size();
    log.entry(1, 2, filled(3 * SECTOR));
    log.state(1, 1, 2);
    byte[] torn = Arrays.copyOf(log.cut(), RESERVED);
    Arrays.fill(torn, synced, SECTOR, (byte) 0);
    write(0, torn);
    assertThat(read().last()).isEqualTo(1);
  }

  private static ByteString filled(int size) {
    return ByteString.copyFromUtf8("x".repeat(size));
  }

  @Test
  void reportsMissingFile() throws IOException {
    TestWalWriter log = new TestWalWriter();
    for (int file = 0; file < 3; file++) {
      write(file, log.cut());
    }
    Files.delete(file(1));
    assertThatThrownBy(this::read)
        .isInstanceOf(DamagedLogException.class)
        .hasMessageContaining("is missing a WAL file between");
  }

  /** A single flipped bit anywhere must never cause silent data loss. */
  @Test
  void detectsFlippedBit() throws IOException {
    TestWalWriter log = new TestWalWriter();
    for (int index = 1; index <= 6; index++) {
      log.entry(3, index, data(index));
    }
    int size = log.size();
    byte[] whole = Arrays.copyOf(log.cut(), RESERVED / 32);
    write(0, whole);
    List<String> entries = entries(read());
    int found = 0;
    for (int bit = 0; bit < Byte.SIZE * size; bit++) {
      byte[] changed = whole.clone();
      changed[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
      write(0, changed);
      try {
        assertThat(entries(read())).as("bit " + bit).isEqualTo(entries);
      } catch (DamagedLogException damage) {
        assertThat(damage).hasMessageContaining(file(0) + " is damaged at byte ");
        found++;
      }
    }
    assertThat(found).isGreaterThan(7 * size);
  }

  @Test
  void arbitraryCorruptionThrowsOnlyDamagedLogException() throws IOException {
    long seed = 20260504;
    Random random = new Random(seed);
    TestWalWriter log = new TestWalWriter();
    for (int index = 1; index <= 40; index++) {
      log.entry(3, index, data(index));
    }
    byte[] whole = Arrays.copyOf(log.cut(), RESERVED / 4);
    for (int round = 0; round < 1000; round++) {
      byte[] changed = Arrays.copyOf(whole, random.nextInt(whole.length + 1));
      for (int i = random.nextInt(4); i >= 0 && changed.length > 0; i--) {
        int at = random.nextInt(changed.length);
        byte[] noise = new byte[Math.min(random.nextInt(1, 20), changed.length - at)];
        random.nextBytes(noise);
        System.arraycopy(noise, 0, changed, at, noise.length);
      }
      write(0, changed);
      try {
        assertThat(entries(read()).size()).as("seed %d round %d", seed, round).isBetween(0, 40);
      } catch (DamagedLogException damage) {
        assertThat(damage).hasMessageContaining(" is damaged at byte ");
      }
    }
  }

  /** CVE-2020-15106: the length of a record decided how much memory was allocated. */
  @Test
  void oversizedRecordLengthAllocatesNothing() throws IOException {
    TestWalWriter log = new TestWalWriter();
    log.entry(1, 1, data(1));
    int second = log.size();
    log.entry(1, 2, data(2));
    log.entry(1, 3, data(3));
    byte[] bytes = log.cut();
    write(1, log.cut());
    for (long length : new long[] {Integer.MAX_VALUE - 7, 1L << 32, 1L << 55}) {
      ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).putLong(second, length);
      write(0, bytes);
      assertThatThrownBy(this::read).isInstanceOf(DamagedLogException.class);
    }
  }

  /** CVE-2020-15112: the index of an entry was used as a position in an array. */
  @Test
  void reportsOutOfRangeEntryIndexAsCorruption() throws IOException {
    for (long index : new long[] {3, 1L << 32 | 2, Long.MAX_VALUE, -1}) {
      TestWalWriter log = new TestWalWriter();
      log.entry(1, 1, data(1));
      log.entry(1, index, data(2));
      write(0, log.cut());
      assertThatThrownBy(this::read).as("index " + index).isInstanceOf(DamagedLogException.class);
    }
  }

  private static ByteString data(int index) {
    byte[] bytes = new byte[index * 7 % 60];
    new Random(index).nextBytes(bytes);
    return ByteString.copyFrom(bytes);
  }

  private Path file(int sequence) {
    return directory.resolve("%016x-%016x.wal".formatted(sequence, 0));
  }

  private void write(int sequence, byte[] content) throws IOException {
    Files.write(file(sequence), content);
  }

  private EtcdLog read() throws IOException {
    return EtcdLog.read(WalDirectory.files(directory));
  }

  private static List<String> entries(EtcdLog log) throws IOException {
    List<String> entries = new ArrayList<>();
    log.forEach(
        log.first(),
        log.last(),
        entry -> entries.add(entry.index() + "@" + entry.term() + " " + entry.data().size()));
    return entries;
  }
}
