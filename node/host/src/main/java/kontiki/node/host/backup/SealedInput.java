package kontiki.node.host.backup;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.Supplier;
import kontiki.pki.ca.TextFiles;

/**
 * Decrypts the output of {@link SealedOutput}. Throws rather than returning modified data or a
 * premature end of stream.
 */
final class SealedInput extends InputStream {
  private final PushbackInputStream in;
  private final Supplier<Passphrase> withBom;
  private Passphrase passphrase;
  private byte[] piece = new byte[0];
  private int at;
  private long number;
  private boolean ended;

  SealedInput(InputStream in, char[] phrase) throws IOException {
    this.in = new PushbackInputStream(in);
    byte[] magic = Passphrase.MAGIC.getBytes(StandardCharsets.US_ASCII);
    if (!Arrays.equals(this.in.readNBytes(magic.length), magic)) {
      throw new IOException("not a cluster backup");
    }
    byte[] salt = this.in.readNBytes(Passphrase.SALT_BYTES);
    if (salt.length < Passphrase.SALT_BYTES) {
      throw new EOFException("the file is truncated in its header");
    }
    this.passphrase = new Passphrase(phrase, salt);
    this.withBom = () -> new Passphrase(TextFiles.withBom(phrase), salt);
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    while (at == piece.length) {
      if (ended) {
        return -1;
      }
      next();
    }
    int count = Math.min(length, piece.length - at);
    System.arraycopy(piece, at, target, offset, count);
    at += count;
    return count;
  }

  private void next() throws IOException {
    byte[] sealed = in.readNBytes(Passphrase.PIECE_BYTES + Passphrase.TAG_BYTES);
    int more = in.read();
    if (more >= 0) {
      in.unread(more);
    }
    ended = more < 0;
    try {
      piece = passphrase.open(sealed, sealed.length, number, ended);
    } catch (IOException wrong) {
      if (number > 0) {
        throw wrong;
      }
      passphrase = withBom.get();
      piece = passphrase.open(sealed, sealed.length, number, ended);
    }
    number++;
    at = 0;
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
