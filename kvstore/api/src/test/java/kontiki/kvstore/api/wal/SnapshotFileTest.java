package kontiki.kvstore.api.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotFileTest {
  private static final ByteString JSON = ByteString.copyFromUtf8("{\"Root\":{}}");

  @TempDir Path directory;

  @Test
  void detectsEveryFlippedBitAndTruncation() throws IOException {
    ByteString.Output snapshot = ByteString.newOutput();
    CodedOutputStream fields = CodedOutputStream.newInstance(snapshot);
    fields.writeBytes(1, JSON);
    fields.flush();
    CRC32C checksum = new CRC32C();
    checksum.update(snapshot.toByteString().toByteArray());
    ByteString.Output file = ByteString.newOutput();
    fields = CodedOutputStream.newInstance(file);
    fields.writeUInt32(1, (int) checksum.getValue());
    fields.writeBytes(2, snapshot.toByteString());
    fields.flush();
    byte[] whole = file.toByteString().toByteArray();

    assertThat(SnapshotFile.name(new RaftPosition(2, 21)))
        .isEqualTo("0000000000000002-0000000000000015.snap");
    assertThat(SnapshotFile.read(written(whole))).isEqualTo(JSON);
    int found = 0;
    for (int bit = 0; bit < Byte.SIZE * whole.length; bit++) {
      byte[] changed = whole.clone();
      changed[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
      try {
        // Some bits of a varint do not affect its value.
        assertThat(SnapshotFile.read(written(changed))).as("bit %d", bit).isEqualTo(JSON);
      } catch (DamagedLogException damage) {
        assertThat(damage).hasMessageContaining("1.snap is damaged");
        found++;
      }
    }
    assertThat(found).isGreaterThan(7 * whole.length);
    for (int length = 0; length < whole.length; length++) {
      byte[] cut = Arrays.copyOf(whole, length);
      assertThatThrownBy(() -> SnapshotFile.read(written(cut)))
          .isInstanceOf(DamagedLogException.class);
    }
  }

  private Path written(byte[] content) throws IOException {
    return Files.write(directory.resolve("1.snap"), content);
  }
}
