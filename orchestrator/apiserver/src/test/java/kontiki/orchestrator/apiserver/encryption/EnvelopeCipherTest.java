package kontiki.orchestrator.apiserver.encryption;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import kontiki.orchestrator.apiserver.encryption.EncryptionSettings.KeyService;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EnvelopeCipherTest {
  private static final byte[] PLACE = {1};
  private static final byte[] VALUE = {2, 3};

  @TempDir Path folder;

  private EnvelopeCipher open() {
    return EnvelopeCipher.open(
        new KeyService("vault", folder.resolve("kms.sock"), Duration.ofSeconds(10)));
  }

  @Test
  void theServiceIsAskedOnceForAllValues() throws Exception {
    try (TestKeyService service = TestKeyService.at(folder.resolve("kms.sock"));
        EnvelopeCipher cipher = open()) {
      byte[] one = cipher.encrypt(VALUE, PLACE);
      byte[] other = cipher.encrypt(VALUE, PLACE);
      assertThat(one).isNotEqualTo(other);
      assertThat(cipher.decrypt(one, PLACE)).isEqualTo(VALUE);
      assertThat(service.encryptions()).isOne();
      assertThat(service.decryptions()).isZero();
      try (EnvelopeCipher second = open()) {
        assertThat(second.decrypt(one, PLACE)).isEqualTo(VALUE);
        assertThat(second.decrypt(other, PLACE)).isEqualTo(VALUE);
        assertThat(service.decryptions()).isOne();
        assertThat(second.isCurrent(one)).isTrue();
      }
      service.rotate();
      try (EnvelopeCipher later = open()) {
        assertThat(later.decrypt(one, PLACE)).isEqualTo(VALUE);
        assertThat(later.isCurrent(one)).isFalse();
        assertThat(later.isCurrent(later.encrypt(VALUE, PLACE))).isTrue();
      }
    }
  }

  @Test
  void aServiceThatIsNotThereOrNotWellIsNamed() throws Exception {
    try (EnvelopeCipher cipher = open()) {
      assertThat(cipher.problem()).contains("call to KMS plugin vault at ", "UNAVAILABLE");
      assertThatThrownBy(() -> cipher.encrypt(VALUE, PLACE)).hasMessageContaining("vault");
    }
    try (TestKeyService service = TestKeyService.at(folder.resolve("kms.sock"))) {
      service.health("sealed");
      try (EnvelopeCipher cipher = open()) {
        assertThat(cipher.problem()).isEqualTo("KMS plugin vault is unhealthy: sealed");
      }
    }
  }
}
