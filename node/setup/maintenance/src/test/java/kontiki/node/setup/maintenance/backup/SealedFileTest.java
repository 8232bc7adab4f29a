package kontiki.node.setup.maintenance.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
class SealedFileTest {
  private static final long SEED = Long.getLong("seed", 11);
  private static final char[] PASSPHRASE = "open sesame".toCharArray();

  private static byte[] content(int length) {
    byte[] content = new byte[length];
    new Random(SEED).nextBytes(content);
    return content;
  }

  private static byte[] encrypt(byte[] content) throws IOException {
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    try (EncryptingOutputStream out = new EncryptingOutputStream(file, PASSPHRASE)) {
      out.write(content);
    }
    return file.toByteArray();
  }

  private static byte[] decrypt(byte[] file, char[] phrase) throws IOException {
    try (DecryptingInputStream in =
        new DecryptingInputStream(new ByteArrayInputStream(file), phrase)) {
      return in.readAllBytes();
    }
  }

  @ParameterizedTest
  @ValueSource(
      ints = {
        0,
        1,
        ClusterBackupCipher.CHUNK_BYTES,
        ClusterBackupCipher.CHUNK_BYTES + 1,
        3 * ClusterBackupCipher.CHUNK_BYTES
      })
  void roundTripsContent(int length) throws IOException {
    byte[] content = content(length);
    assertThat(decrypt(encrypt(content), PASSPHRASE)).isEqualTo(content);
  }

  @Test
  void rejectsWrongPassphrase() throws IOException {
    byte[] file = encrypt(content(100));
    assertThatThrownBy(() -> decrypt(file, "open sesami".toCharArray()))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("the passphrase is wrong");
    assertThatThrownBy(() -> decrypt(new byte[100], PASSPHRASE))
        .hasMessageContaining("not a cluster backup");
  }

  /**
   * Each chunk is authenticated separately, but chunks must not be dropped, duplicated or
   * reordered.
   */
  @Test
  void detectsMissingOrReorderedChunks() throws IOException {
    byte[] file = encrypt(content(3 * ClusterBackupCipher.CHUNK_BYTES));
    int head = ClusterBackupCipher.MAGIC.length() + ClusterBackupCipher.SALT_BYTES;
    int piece = ClusterBackupCipher.CHUNK_BYTES + ClusterBackupCipher.TAG_BYTES;
    byte[] cut = Arrays.copyOf(file, head + 2 * piece);
    assertThatThrownBy(() -> decrypt(cut, PASSPHRASE))
        .hasMessage("the file is damaged or truncated");
    byte[] exchanged = file.clone();
    System.arraycopy(file, head, exchanged, head + piece, piece);
    System.arraycopy(file, head + piece, exchanged, head, piece);
    assertThatThrownBy(() -> decrypt(exchanged, PASSPHRASE)).isInstanceOf(IOException.class);
  }

  /** Only a few cases, because key derivation is deliberately slow. */
  @Test
  void detectsCorruptionAnywhere() throws IOException {
    Random random = new Random(SEED);
    byte[] file = encrypt(content(2 * ClusterBackupCipher.CHUNK_BYTES + 10));
    for (int i = 0; i < 6; i++) {
      byte[] damaged = Arrays.copyOf(file, file.length - random.nextInt(2) * random.nextInt(1000));
      damaged[random.nextInt(damaged.length)] ^= (byte) (1 + random.nextInt(255));
      assertThatThrownBy(() -> decrypt(damaged, PASSPHRASE))
          .as("seed %d, step %d", SEED, i)
          .isInstanceOf(IOException.class);
    }
  }

  @Test
  void opensBackupWhosePassphraseHadByteOrderMark() throws IOException {
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    byte[] content = content(ClusterBackupCipher.CHUNK_BYTES + 1);
    try (EncryptingOutputStream out =
        new EncryptingOutputStream(file, ("\uFEFF" + new String(PASSPHRASE)).toCharArray())) {
      out.write(content);
    }
    assertThat(decrypt(file.toByteArray(), PASSPHRASE)).isEqualTo(content);
  }
}
