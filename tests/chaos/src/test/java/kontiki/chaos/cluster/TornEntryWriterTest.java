package kontiki.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a torn entry is appended after the entries that Ratis wrote, without modifying them.
 */
class TornEntryWriterTest {
  private static final int ROUNDS = 100;
  private static final int FILE_BYTES = 1 << 18;

  @TempDir Path directory;

  @Test
  void keepsExistingEntriesAndAppendsPartialEntry() throws IOException {
    for (int round = 0; round < ROUNDS; round++) {
      var random = new SplittableRandom(round);
      Path file = directory.resolve("log_inprogress_" + round);
      int end = write(file, random);
      byte[] before = Files.readAllBytes(file);
      TornEntryWriter.RATIS.appendTo(file, random);
      // Tear the log again before the first torn entry has been truncated.
      TornEntryWriter.RATIS.appendTo(file, random);
      byte[] after = Files.readAllBytes(file);
      assertThat(Arrays.copyOf(after, end))
          .as("seed %d", round)
          .isEqualTo(Arrays.copyOf(before, end));
      assertThat(after).as("seed %d", round).isNotEqualTo(before);
    }
  }

  /** Returns the end of the last entry, which is followed by zeros. */
  private static int write(Path file, SplittableRandom random) throws IOException {
    var buffer = ByteBuffer.allocateDirect(FILE_BYTES);
    int end = "RaftLog1".length();
    try (var out =
        new SegmentedRaftLogOutputStream(file.toFile(), false, FILE_BYTES, FILE_BYTES, buffer)) {
      for (int index = 0; index < random.nextInt(1, 20); index++) {
        byte[] data = new byte[random.nextInt(3_000)];
        random.nextBytes(data);
        var entry =
            LogEntryProto.newBuilder()
                .setTerm(1)
                .setIndex(index)
                .setStateMachineLogEntry(
                    StateMachineLogEntryProto.newBuilder().setLogData(ByteString.copyFrom(data)))
                .build();
        out.write(entry);
        int size = entry.getSerializedSize();
        end += (size < 128 ? 1 : 2) + size + Integer.BYTES;
      }
      out.flush();
      // Capture the content while the file is open, because closing it truncates the zeros.
      Files.copy(file, file.resolveSibling(file.getFileName() + ".open"));
    }
    Files.move(
        file.resolveSibling(file.getFileName() + ".open"),
        file,
        StandardCopyOption.REPLACE_EXISTING);
    return end;
  }
}
