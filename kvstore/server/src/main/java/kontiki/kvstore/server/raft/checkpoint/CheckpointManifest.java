package kontiki.kvstore.server.raft.checkpoint;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** The files of a checkpoint offered to another member. Later requests refer to it by its ID. */
public record CheckpointManifest(long id, List<File> files) {
  /** A file in the checkpoint directory. The name has no separators, and the size is in bytes. */
  record File(String name, long size) {}

  public byte[] encode() {
    List<byte[]> names =
        files.stream().map(file -> file.name.getBytes(StandardCharsets.UTF_8)).toList();
    int size = Long.BYTES + Integer.BYTES;
    for (byte[] name : names) {
      size += Integer.BYTES + name.length + Long.BYTES;
    }
    ByteBuffer out = ByteBuffer.allocate(size).putLong(id);
    out.putInt(files.size());
    for (int i = 0; i < files.size(); i++) {
      out.putInt(names.get(i).length).put(names.get(i)).putLong(files.get(i).size);
    }
    return out.array();
  }

  /** Throws IllegalArgumentException if a file name would escape the directory. */
  static CheckpointManifest decode(ByteBuffer in) {
    long id = in.getLong();
    List<File> files = new ArrayList<>();
    for (int left = in.getInt(); left > 0; left--) {
      byte[] name = new byte[in.getInt()];
      in.get(name);
      String text = new String(name, StandardCharsets.UTF_8);
      if (text.isEmpty() || text.contains("/") || text.startsWith(".")) {
        throw new IllegalArgumentException("invalid file name in checkpoint: " + text);
      }
      files.add(new File(text, in.getLong()));
    }
    return new CheckpointManifest(id, files);
  }
}
