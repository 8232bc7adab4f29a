package kontiki.kvstore.server.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import kontiki.kvstore.server.EtcdMemberStartException;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Injects corruption and power failures at random positions in a log written by Ratis. */
class RaftLogVerifierTest {
  private static final int ROUNDS = 400;
  private static final int SECTOR_BYTES = 512;
  private static final int SYNCED = 20;
  private static final int ENTRIES = 30;

  @TempDir Path directory;

  private final Random random = new Random(3);
  private Path file;
  private byte[] written;
  private int syncedBytes;

  @BeforeEach
  void write() throws IOException {
    file = directory.resolve("log_inprogress_0");
    ByteBuffer buffer = ByteBuffer.allocateDirect(1 << 20);
    SegmentedRaftLogOutputStream out =
        new SegmentedRaftLogOutputStream(file.toFile(), false, 1 << 20, 1 << 16, buffer);
    for (int index = 0; index < ENTRIES; index++) {
      byte[] data = new byte[random.nextInt(2_000)];
      random.nextBytes(data);
      out.write(
          LogEntryProto.newBuilder()
              .setTerm(1 + index / 10)
              .setIndex(index)
              .setStateMachineLogEntry(
                  StateMachineLogEntryProto.newBuilder().setLogData(ByteString.copyFrom(data)))
              .build());
      if (index == SYNCED) {
        out.flush();
        syncedBytes = (int) new RaftLogSegment(file, 0, RaftLogSegment.OPEN).read().bytes();
      }
    }
    out.flush();
    written = Files.readAllBytes(file);
    out.close();
  }

  @Test
  void detectsEveryFlippedBit() throws IOException {
    int length = (int) new RaftLogSegment(file, 0, RaftLogSegment.OPEN).read().bytes();
    for (int round = 0; round < ROUNDS; round++) {
      int position = random.nextInt(length);
      byte[] damaged = written.clone();
      damaged[position] ^= (byte) (1 << random.nextInt(8));
      Files.write(file, damaged);
      assertThatThrownBy(() -> check(ENTRIES - 1))
          .as("byte %d", position)
          .isInstanceOf(EtcdMemberStartException.class)
          .hasMessageContaining(file.toString());
    }
  }

  @Test
  void powerFailureLosesNoSyncedEntries() throws IOException {
    int torn = 0;
    for (int round = 0; round < ROUNDS; round++) {
      byte[] left = written.clone();
      for (int from = syncedBytes; from < left.length; ) {
        int to = Math.min(left.length, (from / SECTOR_BYTES + 1) * SECTOR_BYTES);
        if (random.nextInt(3) == 0) {
          Arrays.fill(left, from, to, (byte) 0);
        }
        from = to;
      }
      Files.write(file, left);
      check(SYNCED);
      RaftLogSegment.ScanResult content = new RaftLogSegment(file, 0, RaftLogSegment.OPEN).read();
      assertThat(content.end()).isEqualTo(RaftLogSegment.TailState.INTACT);
      assertThat(content.last()).isBetween((long) SYNCED, ENTRIES - 1L);
      torn += content.last() < ENTRIES - 1 ? 1 : 0;
    }
    assertThat(torn).isGreaterThan(ROUNDS / 2);
  }

  @Test
  void deletesSegmentsLeftByInterruptedPurge() throws IOException {
    Path old = directory.resolve("log_0-4");
    Files.write(old, written);
    Path newest = directory.resolve("log_inprogress_40");
    Files.write(newest, "RaftLog1".getBytes(StandardCharsets.US_ASCII));
    Files.delete(file);
    new RaftLogVerifier(directory, 39, 39).run();
    assertThat(old).doesNotExist();
    assertThat(newest).exists();
    assertThatThrownBy(() -> new RaftLogVerifier(directory, 30, 39).run())
        .isInstanceOf(EtcdMemberStartException.class)
        .hasMessageContaining("entries 31 to 39 ");
  }

  @Test
  void deletesLogThatEndsBeforeSnapshot() throws IOException {
    new RaftLogVerifier(directory, ENTRIES - 1, ENTRIES - 1).run();
    assertThat(file).exists();
    new RaftLogVerifier(directory, ENTRIES, ENTRIES).run();
    assertThat(file).doesNotExist();
  }

  private void check(long reached) throws IOException {
    new RaftLogVerifier(directory, LogWatermark.NONE, reached).run();
  }
}
