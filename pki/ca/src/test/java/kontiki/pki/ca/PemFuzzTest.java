package kontiki.pki.ca;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.security.KeyPair;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import kontiki.pki.ca.internal.x509.CertificateAuthority;
import kontiki.pki.ca.internal.x509.PemBlocks;
import org.junit.jupiter.api.Test;

/** Tenants write TLS Secrets and CSRs, so damaged PEM must fail only with a PkiException. */
class PemFuzzTest {
  @Test
  void damagedPemIsReadOrRefused() {
    KeyPair keys = CertificateAuthority.newKeys();
    String certificate =
        Pem.encode(CertificateAuthority.selfSigned("ca", keys, Instant.EPOCH).certificate());
    damage(
        certificate, text -> CertificateSubject.of(Pem.certificates(text, "it").getFirst()).user());
    damage(CertificateAuthority.encode(keys), text -> Pem.privateKey(text, "it"));
    damage(KeyRequest.of("a", "b", List.of("c")).pem(), CertificateRequest::parse);
  }

  @Test
  void unknownLabelIsNotQuoted() {
    String pem = PemBlocks.encode("hunter22 PRIVATE KEY", new byte[1]);
    assertThatThrownBy(() -> Pem.privateKey(pem, "it")).hasMessage("it: unsupported key type");
  }

  private static void damage(String pem, Consumer<String> read) {
    Random random = new Random(1);
    PemBlocks.Block block = PemBlocks.blocks(pem, "it").getFirst();
    int refused = 0;
    for (int i = 0; i < 600; i++) {
      byte[] der = block.der().clone();
      der[random.nextInt(der.length)] = (byte) random.nextInt();
      String cut =
          pem.substring(0, random.nextInt(40)) + pem.substring(random.nextInt(pem.length()));
      try {
        read.accept(i % 3 == 0 ? cut : PemBlocks.encode(block.label(), der));
      } catch (PkiException expected) {
        refused++;
      }
    }
    assertThat(refused).isGreaterThan(100);
  }
}
