package kontiki.kvstore.api.wal;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;

/** Writes a WAL in etcd's format. It shares no code with the reader under test. */
final class TestWalWriter {
  private final CRC32C checksum = new CRC32C();
  private ByteArrayOutputStream file = new ByteArrayOutputStream();

  TestWalWriter() {
    begin();
  }

  private void begin() {
    record(WalRecord.CHECKSUM, ByteString.EMPTY);
    record(WalRecord.METADATA, numbers(0xabcL, 0xdefL));
  }

  void entry(long term, long index, ByteString data) {
    record(WalRecord.ENTRY, numbers(0, term, index).concat(field(4, data)));
  }

  void state(long term, long vote, long commit) {
    record(WalRecord.STATE, numbers(term, vote, commit));
  }

  void snapshot(long index, long term) {
    record(WalRecord.SNAPSHOT, numbers(index, term));
  }

  int size() {
    return file.size();
  }

  /** Returns the bytes written since the last call and starts the next file. */
  byte[] cut() {
    byte[] written = file.toByteArray();
    file = new ByteArrayOutputStream();
    begin();
    return written;
  }

  private void record(int type, ByteString data) {
    checksum.update(data.toByteArray());
    try {
      ByteString.Output out = ByteString.newOutput();
      CodedOutputStream fields = CodedOutputStream.newInstance(out);
      fields.writeInt64(1, type);
      fields.writeUInt32(2, (int) checksum.getValue());
      if (!data.isEmpty()) {
        fields.writeBytes(3, data);
      }
      fields.flush();
      byte[] bytes = out.toByteString().toByteArray();
      int padding = (8 - bytes.length % 8) % 8;
      long frame = bytes.length | (padding == 0 ? 0 : (0x80L | padding) << 56);
      file.write(ByteBuffer.allocate(8).order(ByteOrder.LITTLE_ENDIAN).putLong(frame).array());
      file.write(bytes);
      file.write(new byte[padding]);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns a message with these values in its first fields. */
  private static ByteString numbers(long... numbers) {
    try {
      ByteString.Output out = ByteString.newOutput();
      CodedOutputStream fields = CodedOutputStream.newInstance(out);
      for (int i = 0; i < numbers.length; i++) {
        fields.writeUInt64(i + 1, numbers[i]);
      }
      fields.flush();
      return out.toByteString();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static ByteString field(int number, ByteString value) {
    try {
      ByteString.Output out = ByteString.newOutput();
      CodedOutputStream fields = CodedOutputStream.newInstance(out);
      fields.writeBytes(number, value);
      fields.flush();
      return out.toByteString();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
