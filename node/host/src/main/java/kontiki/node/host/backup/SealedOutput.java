package kontiki.node.host.backup;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;

/**
 * Encrypts a stream with a passphrase, in the format of {@link Passphrase}. Closing writes the
 * final chunk.
 */
final class SealedOutput extends OutputStream {
  private final OutputStream out;
  private final Passphrase passphrase;
  private final byte[] piece = new byte[Passphrase.PIECE_BYTES];
  private int filled;
  private long number;
  private boolean closed;

  SealedOutput(OutputStream out, char[] phrase) throws IOException {
    byte[] salt = new byte[Passphrase.SALT_BYTES];
    new SecureRandom().nextBytes(salt);
    this.out = out;
    this.passphrase = new Passphrase(phrase, salt);
    out.write(Passphrase.MAGIC.getBytes(StandardCharsets.US_ASCII));
    out.write(salt);
  }

  @Override
  public void write(int one) throws IOException {
    write(new byte[] {(byte) one}, 0, 1);
  }

  @Override
  public void write(byte[] source, int offset, int length) throws IOException {
    int done = 0;
    while (done < length) {
      if (filled == piece.length) {
        // A full chunk is written only once it is known not to be the last.
        writePiece(false);
      }
      int count = Math.min(piece.length - filled, length - done);
      System.arraycopy(source, offset + done, piece, filled, count);
      filled += count;
      done += count;
    }
  }

  private void writePiece(boolean isLast) throws IOException {
    out.write(passphrase.seal(piece, filled, number, isLast));
    number++;
    filled = 0;
  }

  @Override
  public void close() throws IOException {
    if (!closed) {
      closed = true;
      writePiece(true);
      out.close();
    }
  }
}
