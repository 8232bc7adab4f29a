package kontiki.kvstore.api.wal;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Reads a {@code TERM-INDEX.snap} file: field 1 is a checksum and field 2 a raftpb.Snapshot, whose
 * field 1 is the data. The data is etcd's v2 store as JSON. Since etcd v3 it holds only the
 * membership; keys are in the database.
 */
public final class SnapshotFile {
  private SnapshotFile() {}

  /** Returns the file name in the snapshot directory. */
  public static String name(RaftPosition position) {
    return "%016x-%016x.snap".formatted(position.term(), position.index());
  }

  /** Verifies the file and returns the v2 store JSON. */
  public static ByteString read(Path file) throws IOException {
    try {
      CodedInputStream fields = CodedInputStream.newInstance(Files.readAllBytes(file));
      int expectedCrc = 0;
      ByteString snapshot = ByteString.EMPTY;
      for (int tag = fields.readTag(); tag != 0; tag = fields.readTag()) {
        switch (WireFormat.getTagFieldNumber(tag)) {
          case 1 -> expectedCrc = fields.readUInt32();
          case 2 -> snapshot = fields.readBytes();
          default -> {
            var _ = fields.skipField(tag);
          }
        }
      }
      RollingCrc checksum = new RollingCrc();
      checksum.update(snapshot);
      if (snapshot.isEmpty() || checksum.value() != expectedCrc) {
        throw new DamagedLogException(file + " is damaged: it does not match its checksum");
      }
      return data(snapshot);
    } catch (InvalidProtocolBufferException e) {
      throw new DamagedLogException(file + " is damaged: it is not an etcd snapshot");
    }
  }

  private static ByteString data(ByteString snapshot) throws IOException {
    CodedInputStream fields = snapshot.newCodedInput();
    ByteString data = ByteString.EMPTY;
    for (int tag = fields.readTag(); tag != 0; tag = fields.readTag()) {
      if (WireFormat.getTagFieldNumber(tag) == 1) {
        data = fields.readBytes();
      } else {
        var _ = fields.skipField(tag);
      }
    }
    return data;
  }
}
