package kontiki.base.tls;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.Test;

class InsecureTrustManagerTest {
  private static final X509Certificate[] CHAIN = {};

  @Test
  void trustsClientsOnlyOnRequest() {
    var serversOnly = new InsecureTrustManager();
    assertThatThrownBy(() -> serversOnly.checkClientTrusted(CHAIN, "EC", (Socket) null))
        .isInstanceOf(CertificateException.class);
    assertThatThrownBy(() -> serversOnly.checkClientTrusted(CHAIN, "EC", (SSLEngine) null))
        .isInstanceOf(CertificateException.class);
    assertThatCode(() -> InsecureTrustManager.includingClients().checkClientTrusted(CHAIN, "EC"))
        .doesNotThrowAnyException();
  }
}
