package kontiki.node.setup.maintenance.backup;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.Supplier;
import kontiki.pki.ca.TextFiles;

/**
 * Decrypts the output of {@link EncryptingOutputStream}. Throws rather than returning modified data
 * or a premature end of stream.
 */
final class DecryptingInputStream extends InputStream {
  private final PushbackInputStream in;
  private final Supplier<ClusterBackupCipher> cipherWithBom;
  private ClusterBackupCipher cipher;
  private byte[] chunk = new byte[0];
  private int position;
  private long chunkIndex;
  private boolean isLastChunk;

  DecryptingInputStream(InputStream in, char[] phrase) throws IOException {
    this.in = new PushbackInputStream(in);
    byte[] magic = ClusterBackupCipher.MAGIC.getBytes(StandardCharsets.US_ASCII);
    if (!Arrays.equals(this.in.readNBytes(magic.length), magic)) {
      throw new IOException("not a cluster backup");
    }
    byte[] salt = this.in.readNBytes(ClusterBackupCipher.SALT_BYTES);
    if (salt.length < ClusterBackupCipher.SALT_BYTES) {
      throw new EOFException("the file is truncated in its header");
    }
    this.cipher = new ClusterBackupCipher(phrase, salt);
    this.cipherWithBom = () -> new ClusterBackupCipher(TextFiles.withBom(phrase), salt);
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    while (position == chunk.length) {
      if (isLastChunk) {
        return -1;
      }
      readChunk();
    }
    int count = Math.min(length, chunk.length - position);
    System.arraycopy(chunk, position, target, offset, count);
    position += count;
    return count;
  }

  private void readChunk() throws IOException {
    byte[] ciphertext =
        in.readNBytes(ClusterBackupCipher.CHUNK_BYTES + ClusterBackupCipher.TAG_BYTES);
    int more = in.read();
    if (more >= 0) {
      in.unread(more);
    }
    isLastChunk = more < 0;
    try {
      chunk = cipher.decrypt(ciphertext, ciphertext.length, chunkIndex, isLastChunk);
    } catch (IOException failure) {
      if (chunkIndex > 0) {
        throw failure;
      }
      cipher = cipherWithBom.get();
      chunk = cipher.decrypt(ciphertext, ciphertext.length, chunkIndex, isLastChunk);
    }
    chunkIndex++;
    position = 0;
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
