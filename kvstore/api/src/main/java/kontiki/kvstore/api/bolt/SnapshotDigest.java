package kontiki.kvstore.api.bolt;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.security.MessageDigest;

/** The result of verifying the SHA-256 digest that follows the last page of a saved snapshot. */
public enum SnapshotDigest {
  SOUND,
  /** The file has no digest: it is truncated, or is a copied database file. */
  MISSING,
  WRONG;

  private static final int DIGEST_BYTES = 32;
  private static final int SECTOR_BYTES = 512;
  private static final int CHUNK_BYTES = 1 << 20;

  /** Reads the whole file and verifies its digest. */
  public static SnapshotDigest check(FileChannel file) throws IOException {
    long size = file.size() - DIGEST_BYTES;
    if (size < 0 || size % SECTOR_BYTES != 0) {
      return MISSING;
    }
    Hasher digest = Hashing.sha256().newHasher();
    ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);
    for (long at = 0; at < size; at += chunk.limit()) {
      read(file, chunk.clear().limit((int) Math.min(CHUNK_BYTES, size - at)), at);
      digest.putBytes(chunk.flip());
    }
    ByteBuffer expected = ByteBuffer.allocate(DIGEST_BYTES);
    read(file, expected, size);
    return MessageDigest.isEqual(expected.array(), digest.hash().asBytes()) ? SOUND : WRONG;
  }

  private static void read(FileChannel file, ByteBuffer into, long position) throws IOException {
    long at = position;
    while (into.hasRemaining()) {
      int read = file.read(into, at);
      if (read < 0) {
        throw new EOFException("the file was truncated while it was being read");
      }
      at += read;
    }
  }
}
