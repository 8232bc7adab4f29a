package kontiki.orchestrator.apiserver.encryption;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class CiphersTest {
  private static final byte[] STORAGE_KEY = bytes("/registry/core/secrets/default/a");
  private static final byte[] OTHER_STORAGE_KEY = bytes("/registry/core/secrets/default/b");

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static byte[] filled(int length, int with) {
    byte[] all = new byte[length];
    Arrays.fill(all, (byte) with);
    return all;
  }

  /** Returns the authenticated ciphers, which detect a modified value. */
  static Stream<ValueCipher> sealing() throws GeneralSecurityException {
    return Stream.of(
        new AesCipher(AesCipher.Mode.GCM, filled(32, 7)),
        new SecretboxCipher(filled(32, 7)),
        new HkdfGcmCipher(filled(32, 7)));
  }

  static Stream<ValueCipher> all() throws GeneralSecurityException {
    return Stream.concat(sealing(), Stream.of(new AesCipher(AesCipher.Mode.CBC, filled(16, 7))));
  }

  @ParameterizedTest
  @MethodSource("all")
  void roundTripsWithDistinctCiphertexts(ValueCipher cipher) throws Exception {
    for (int length : new int[] {0, 1, 15, 16, 17, 64, 100_000}) {
      byte[] value = filled(length, 'x');
      byte[] encrypted = cipher.encrypt(value, STORAGE_KEY);
      assertThat(cipher.decrypt(encrypted, STORAGE_KEY)).isEqualTo(value);
      assertThat(cipher.encrypt(value, STORAGE_KEY)).isNotEqualTo(encrypted);
      for (int cut : new int[] {0, 1, encrypted.length / 2}) {
        assertThatThrownBy(() -> cipher.decrypt(Arrays.copyOf(encrypted, cut), STORAGE_KEY))
            .isInstanceOf(GeneralSecurityException.class);
      }
    }
  }

  @ParameterizedTest
  @MethodSource("sealing")
  void rejectsModifiedCiphertext(ValueCipher cipher) throws Exception {
    byte[] encrypted = cipher.encrypt(bytes("value"), STORAGE_KEY);
    for (int at = 0; at < encrypted.length; at++) {
      byte[] changed = encrypted.clone();
      changed[at] ^= 1;
      assertThatThrownBy(() -> cipher.decrypt(changed, STORAGE_KEY))
          .isInstanceOf(GeneralSecurityException.class);
    }
  }

  @Test
  void gcmBindsValueToStorageKey() throws Exception {
    AesCipher cipher = new AesCipher(AesCipher.Mode.GCM, filled(32, 7));
    byte[] encrypted = cipher.encrypt(bytes("value"), STORAGE_KEY);
    assertThatThrownBy(() -> cipher.decrypt(encrypted, OTHER_STORAGE_KEY))
        .isInstanceOf(GeneralSecurityException.class);
  }

  /** The test vector of golang.org/x/crypto/nacl/secretbox, which Kubernetes uses. */
  @Test
  void secretboxMatchesNaCl() {
    byte[] encrypted = new SecretboxCipher(filled(32, 1)).encryptWith(filled(24, 2), filled(64, 3));
    assertThat(HexFormat.of().formatHex(encrypted, 24, encrypted.length))
        .isEqualTo(
            "8442bc313f4626f1359e3b50122b6ce6fe66ddfe7d39d14e637eb4fd5b45beadab55198df6ab5368439792a"
                + "23c87db70acb6156dc5ef957ac04f6276cf6093b84be77ff0849cc33e34b7254d5a8f65ad");
  }
}
