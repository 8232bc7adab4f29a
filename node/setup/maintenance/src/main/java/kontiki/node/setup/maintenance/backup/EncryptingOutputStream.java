package kontiki.node.setup.maintenance.backup;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;

/**
 * Encrypts a stream with a passphrase, in the format of {@link ClusterBackupCipher}. Closing writes
 * the final chunk.
 */
final class EncryptingOutputStream extends OutputStream {
  private final OutputStream out;
  private final ClusterBackupCipher cipher;
  private final byte[] chunk = new byte[ClusterBackupCipher.CHUNK_BYTES];
  private int filled;
  private long chunkIndex;
  private boolean closed;

  EncryptingOutputStream(OutputStream out, char[] phrase) throws IOException {
    byte[] salt = new byte[ClusterBackupCipher.SALT_BYTES];
    new SecureRandom().nextBytes(salt);
    this.out = out;
    this.cipher = new ClusterBackupCipher(phrase, salt);
    out.write(ClusterBackupCipher.MAGIC.getBytes(StandardCharsets.US_ASCII));
    out.write(salt);
  }

  @Override
  public void write(int value) throws IOException {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] source, int offset, int length) throws IOException {
    int done = 0;
    while (done < length) {
      if (filled == chunk.length) {
        // A full chunk is written only once it is known not to be the last.
        writeChunk(false);
      }
      int count = Math.min(chunk.length - filled, length - done);
      System.arraycopy(source, offset + done, chunk, filled, count);
      filled += count;
      done += count;
    }
  }

  private void writeChunk(boolean isLast) throws IOException {
    out.write(cipher.encrypt(chunk, filled, chunkIndex, isLast));
    chunkIndex++;
    filled = 0;
  }

  @Override
  public void close() throws IOException {
    if (!closed) {
      closed = true;
      writeChunk(true);
      out.close();
    }
  }
}
