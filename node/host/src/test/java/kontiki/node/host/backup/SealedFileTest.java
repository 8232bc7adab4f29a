package kontiki.node.host.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SealedFileTest {
  private static final long SEED = Long.getLong("seed", 11);
  private static final char[] PHRASE = "open sesame".toCharArray();

  private static byte[] content(int length) {
    byte[] content = new byte[length];
    new Random(SEED).nextBytes(content);
    return content;
  }

  private static byte[] seal(byte[] content) throws IOException {
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    try (SealedOutput out = new SealedOutput(file, PHRASE)) {
      out.write(content);
    }
    return file.toByteArray();
  }

  private static byte[] open(byte[] file, char[] phrase) throws IOException {
    try (SealedInput in = new SealedInput(new ByteArrayInputStream(file), phrase)) {
      return in.readAllBytes();
    }
  }

  @ParameterizedTest
  @ValueSource(
      ints = {0, 1, Passphrase.PIECE_BYTES, Passphrase.PIECE_BYTES + 1, 3 * Passphrase.PIECE_BYTES})
  void whatWasWrittenIsRead(int length) throws IOException {
    byte[] content = content(length);
    assertThat(open(seal(content), PHRASE)).isEqualTo(content);
  }

  @Test
  void anotherPassphraseOpensNothing() throws IOException {
    byte[] file = seal(content(100));
    assertThatThrownBy(() -> open(file, "open sesami".toCharArray()))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("the passphrase is wrong");
    assertThatThrownBy(() -> open(new byte[100], PHRASE))
        .hasMessageContaining("not a cluster backup");
  }

  /**
   * Each chunk is authenticated separately, but chunks must not be dropped, duplicated or
   * reordered.
   */
  @Test
  void piecesKeepTheirPlaces() throws IOException {
    byte[] file = seal(content(3 * Passphrase.PIECE_BYTES));
    int head = Passphrase.MAGIC.length() + Passphrase.SALT_BYTES;
    int piece = Passphrase.PIECE_BYTES + Passphrase.TAG_BYTES;
    byte[] cut = Arrays.copyOf(file, head + 2 * piece);
    assertThatThrownBy(() -> open(cut, PHRASE)).hasMessage("the file is damaged or truncated");
    byte[] exchanged = file.clone();
    System.arraycopy(file, head, exchanged, head + piece, piece);
    System.arraycopy(file, head + piece, exchanged, head, piece);
    assertThatThrownBy(() -> open(exchanged, PHRASE)).isInstanceOf(IOException.class);
  }

  /** Only a few cases, because key derivation is deliberately slow. */
  @Test
  void damageIsSeenWhereverItIs() throws IOException {
    Random random = new Random(SEED);
    byte[] file = seal(content(2 * Passphrase.PIECE_BYTES + 10));
    for (int i = 0; i < 6; i++) {
      byte[] damaged = Arrays.copyOf(file, file.length - random.nextInt(2) * random.nextInt(1000));
      damaged[random.nextInt(damaged.length)] ^= (byte) (1 + random.nextInt(255));
      assertThatThrownBy(() -> open(damaged, PHRASE))
          .as("seed %d, step %d", SEED, i)
          .isInstanceOf(IOException.class);
    }
  }

  @Test
  void aBackupWhosePassphraseBeganWithAByteOrderMarkOpensWithoutIt() throws IOException {
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    byte[] content = content(Passphrase.PIECE_BYTES + 1);
    try (SealedOutput out = new SealedOutput(file, ("\uFEFF" + new String(PHRASE)).toCharArray())) {
      out.write(content);
    }
    assertThat(open(file.toByteArray(), PHRASE)).isEqualTo(content);
  }
}
