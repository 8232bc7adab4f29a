package kontiki.kvstore.api.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import kontiki.kvstore.api.bolt.BoltWriter;
import kontiki.kvstore.api.pb.BackupRecord;
import kontiki.kvstore.api.pb.Event;
import kontiki.kvstore.api.pb.KeyValue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests backup files against crashes and corruption, and the lookup of restore points by time. */
class BackupFilesTest {
  private static final long START = Instant.parse("2026-05-04T03:00:00Z").toEpochMilli();
  private static final long CLUSTER = 7;

  @TempDir Path directory;

  /** Writes a snapshot whose newest revision is the given one. */
  private static Base snapshot(Path file, long revision) throws Exception {
    try (FileChannel out =
        FileChannel.open(
            file, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.READ)) {
      BoltWriter database = new BoltWriter(out);
      database.bucket("key");
      for (long i = 2; i <= revision; i++) {
        byte[] name = ByteBuffer.allocate(17).putLong(i).put((byte) '_').putLong(0).array();
        database.add(name, put(i).getKv().toByteArray());
      }
      database.bucket("meta");
      database.finish();
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      digest.update(Files.readAllBytes(file));
      out.position(out.size());
      assertThat(out.write(ByteBuffer.wrap(digest.digest()))).isEqualTo(32);
    }
    return Base.read(file);
  }

  private static Event put(long revision) {
    return Event.newBuilder()
        .setKv(
            KeyValue.newBuilder()
                .setKey(ByteString.copyFromUtf8("k" + revision % 5))
                .setValue(ByteString.copyFromUtf8("v" + revision))
                .setModRevision(revision))
        .build();
  }

  /** Returns a record with one change, one second after the previous revision. */
  private static BackupRecord change(long revision) {
    return BackupRecord.newBuilder()
        .addEvents(put(revision))
        .setSinceMillis(START + (revision - 1) * 1000)
        .setTimeMillis(START + revision * 1000)
        .build();
  }

  private BackupWriter startBackup(long segmentBytes) throws Exception {
    BackupWriter writer = BackupWriter.open(directory, segmentBytes);
    writer.begin(snapshot(writer.newBase(), 10), CLUSTER, START + 10_000, true);
    return writer;
  }

  private static void changes(BackupWriter writer, long from, long to) throws IOException {
    for (long revision = from; revision <= to; revision++) {
      writer.append(change(revision));
    }
  }

  private static long revision(BackupWriter writer) {
    Position.Tip tip = writer.tip();
    assertThat(tip).isNotNull();
    return tip.revision();
  }

  private List<Long> revisions(Chain chain) throws IOException {
    List<Long> found = new ArrayList<>();
    Chain.Extent extent =
        chain.read((record, _) ->
            record.getEventsList().forEach(event -> found.add(event.getKv().getModRevision())));
    assertThat(extent.cutOff()).isFalse();
    return found;
  }

  private static List<Long> numbers(long from, long to) {
    return Stream.iterate(from, i -> i <= to, i -> i + 1).toList();
  }

  private Path lastSegment() throws IOException {
    return new Backup(directory).chains().getLast().segments().getLast();
  }

  @Test
  void resumesAfterTruncationAtEveryByteOfLastRecord() throws Exception {
    long before;
    byte[] whole;
    try (BackupWriter writer = startBackup(1 << 20)) {
      changes(writer, 11, 13);
      before = Files.size(lastSegment());
      changes(writer, 14, 14);
      whole = Files.readAllBytes(lastSegment());
    }
    for (int size = (int) before; size < whole.length; size++) {
      Files.write(lastSegment(), Arrays.copyOf(whole, size));
      Backup backup = new Backup(directory);
      assertThat(backup.newest().revision()).isEqualTo(13);
      assertThat(backup.chains().getLast().read((_, _) -> {}).cutOff()).isEqualTo(size > before);
      try (BackupWriter writer = BackupWriter.open(directory, 1 << 20)) {
        assertThat(revision(writer)).isEqualTo(13);
        changes(writer, 14, 15);
      }
      assertThat(revisions(backup.chains().getLast())).isEqualTo(numbers(11, 15));
    }
  }

  @Test
  void detectsEveryFlippedBit() throws Exception {
    try (BackupWriter writer = startBackup(1 << 20)) {
      changes(writer, 11, 14);
    }
    byte[] whole = Files.readAllBytes(lastSegment());
    Chain chain = new Backup(directory).chains().getLast();
    for (int at = 0; at < whole.length; at++) {
      byte[] damaged = whole.clone();
      damaged[at] ^= 4;
      Files.write(lastSegment(), damaged);
      assertThatThrownBy(() -> chain.read((_, _) -> {}))
          .as("byte %d", at)
          .isInstanceOf(BackupException.class)
          .hasMessageContaining("damaged");
    }
    byte[] damaged = whole.clone();
    damaged[whole.length - 70] ^= 1;
    Files.write(lastSegment(), damaged);
    try (BackupWriter writer = BackupWriter.open(directory, 1 << 20)) {
      assertThat(revision(writer)).isBetween(10L, 13L);
      changes(writer, revision(writer) + 1, 14);
    }
    assertThat(revisions(chain)).isEqualTo(numbers(11, 14));
  }

  @Test
  void detectsMissingFile() throws Exception {
    try (BackupWriter writer = startBackup(150)) {
      changes(writer, 11, 40);
    }
    Chain chain = new Backup(directory).chains().getLast();
    List<Path> segments = chain.segments();
    assertThat(segments).hasSizeGreaterThan(4);
    assertThat(revisions(chain)).isEqualTo(numbers(11, 40));
    for (int missing : new int[] {0, 2}) {
      byte[] content = Files.readAllBytes(segments.get(missing));
      Files.delete(segments.get(missing));
      if (missing > 0) {
        assertThatThrownBy(() -> chain.read((_, _) -> {}))
            .hasMessageContaining("a file is missing")
            .hasMessageContaining("can be restored");
      }
      Files.write(segments.get(missing), content);
    }
    assertThat(revisions(chain)).isEqualTo(numbers(11, 40));
  }

  @Test
  void rejectsOutOfSequenceRevision() throws Exception {
    try (BackupWriter writer = startBackup(1 << 20)) {
      assertThatThrownBy(() -> writer.append(change(12))).hasMessageContaining("12 comes after 10");
      assertThatThrownBy(() -> BackupWriter.open(directory, 1))
          .isInstanceOfAny(BackupException.class, OverlappingFileLockException.class);
    }
    try (BackupWriter writer = BackupWriter.open(directory, 1 << 20)) {
      changes(writer, 11, 11);
      assertThatThrownBy(() -> writer.append(change(11))).hasMessageContaining("11 comes after 11");
    }
  }

  @Test
  void ignoresIncompleteRevision() throws Exception {
    try (BackupWriter writer = startBackup(1)) {
      changes(writer, 11, 11);
      writer.append(change(12).toBuilder().setUnfinished(true).build());
      assertThat(revision(writer)).isEqualTo(11);
    }
    assertThat(new Backup(directory).newest().revision()).isEqualTo(11);
    try (BackupWriter writer = BackupWriter.open(directory, 1)) {
      assertThat(revision(writer)).isEqualTo(11);
      writer.append(change(12).toBuilder().setUnfinished(true).build());
      changes(writer, 12, 13);
    }
    assertThat(revisions(new Backup(directory).chains().getLast()))
        .containsExactly(11L, 12L, 12L, 13L);
  }

  @Test
  void newSnapshotCarriesOverLaterChanges() throws Exception {
    try (BackupWriter writer = startBackup(150)) {
      changes(writer, 11, 30);
      writer.begin(snapshot(writer.newBase(), 20), CLUSTER, START + 20_000, true);
      assertThat(revision(writer)).isEqualTo(30);
      changes(writer, 31, 35);
      List<Chain> chains = new Backup(directory).chains();
      assertThat(revisions(chains.getFirst())).isEqualTo(numbers(11, 30));
      assertThat(revisions(chains.getLast())).isEqualTo(numbers(21, 35));
      Backup backup = new Backup(directory);
      assertThat(backup.at(19)).isEqualTo(new Backup.Point(chains.getFirst(), 19));
      assertThat(backup.at(25)).isEqualTo(new Backup.Point(chains.getLast(), 25));
      assertThat(backup.at(5)).isEqualTo(new Backup.Point(chains.getFirst(), 5));
      assertThatThrownBy(() -> backup.at(36)).hasMessageContaining("revision 36 is not in");
      writer.keep(1);
      assertThat(backup.chains()).containsExactly(chains.getLast());
      changes(writer, 36, 36);
      assertThat(backup.newest().revision()).isEqualTo(36);
    }
    try (Stream<Path> files = Files.walk(directory)) {
      assertThat(files.filter(Files::isRegularFile))
          .allMatch(BackupFilesTest::isOwnerOnly)
          .noneMatch(file -> file.toString().contains("unfinished"));
    }
  }

  /** The snapshot file is exempt, because this test wrote it. */
  private static boolean isOwnerOnly(Path file) {
    try {
      return file.endsWith("base.db")
          || PosixFilePermissions.toString(Files.getPosixFilePermissions(file)).equals("rw-------");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void restoredStoreStartsNewHistory() throws Exception {
    try (BackupWriter writer = startBackup(1 << 20)) {
      changes(writer, 11, 30);
      writer.begin(snapshot(writer.newBase(), 12), CLUSTER, START + 40_000, false);
      assertThat(revision(writer)).isEqualTo(12);
      changes(writer, 13, 20);
    }
    Backup backup = new Backup(directory);
    assertThatThrownBy(() -> backup.at(15)).hasMessageContaining("is ambiguous");
    List<Chain> chains = backup.chains();
    assertThat(new Backup(chains.getFirst().directory()).at(15).chain())
        .isEqualTo(chains.getFirst());
    assertThat(backup.at(25).chain()).isEqualTo(chains.getFirst());
  }

  @Test
  void findsRevisionByTime() throws Exception {
    try (BackupWriter writer = startBackup(200)) {
      changes(writer, 11, 20);
      // The backup lost contact with the store for a minute.
      for (long revision : new long[] {21, 22}) {
        writer.append(
            change(revision).toBuilder()
                .setSinceMillis(START + 20_000)
                .setTimeMillis(START + 80_000)
                .build());
      }
      writer.append(
          BackupRecord.newBuilder()
              .setSinceMillis(START + 90_000)
              .setTimeMillis(START + 90_000)
              .build());
    }
    Backup backup = new Backup(directory);
    for (long revision = 11; revision <= 20; revision++) {
      Instant then = Instant.ofEpochMilli(START + revision * 1000);
      assertThat(backup.at(then).revision()).isEqualTo(revision);
      assertThat(backup.at(then.minusMillis(1)).revision()).isEqualTo(revision - 1);
    }
    assertThat(backup.at(Instant.ofEpochMilli(START + 85_000)).revision()).isEqualTo(22);
    assertThatThrownBy(() -> backup.at(Instant.ofEpochMilli(START + 50_000)))
        .hasMessageContaining("revisions 21 to 22")
        .hasMessageContaining("or 20 for the state before");
    assertThatThrownBy(() -> backup.at(Instant.ofEpochMilli(START)))
        .hasMessageContaining("the oldest state");
    assertThatThrownBy(() -> backup.at(Instant.ofEpochMilli(START + 100_000)))
        .hasMessageContaining("ends at 2026-05-04T03:01:30Z, with revision 22");
  }
}
