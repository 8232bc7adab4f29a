package kontiki.pki.ca.internal.x509;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Instant;
import java.util.Date;
import org.bouncycastle.asn1.x509.Time;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class X509TimesTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "1970-01-01T00:00:00Z",
        "2026-03-04T05:06:07.890Z",
        "2049-12-31T23:59:59Z",
        "2050-01-01T00:00:00Z",
        "9999-12-31T23:59:59Z"
      })
  void encodesLikeBouncyCastle(Instant time) throws IOException {
    assertThat(X509Times.of(time).getEncoded()).isEqualTo(new Time(Date.from(time)).getEncoded());
  }
}
