package kontiki.orchestrator.controllers.serviceaccount;

import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jwt.SignedJWT;
import java.io.StringWriter;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.util.Map;
import kontiki.pki.ca.Pem;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LegacyTokenSignerTest {
  @ParameterizedTest
  @CsvSource({
    "RSA, 1024, RS256, SHA256withRSA",
    "EC, 256, ES256, SHA256withECDSAinP1363Format",
    "EC, 384, ES384, SHA384withECDSAinP1363Format"
  })
  void signsKubernetesClaims(String keyType, int bits, String algorithm, String jdkAlgorithm)
      throws Exception {
    KeyPairGenerator generator = KeyPairGenerator.getInstance(keyType);
    generator.initialize(bits);
    KeyPair keys = generator.generateKeyPair();
    // For RSA, this writes PKCS #1, as kubeadm does.
    StringWriter pem = new StringWriter();
    try (JcaPEMWriter writer = new JcaPEMWriter(pem)) {
      writer.writeObject(keys.getPrivate());
    }
    LegacyTokenSigner signer =
        LegacyTokenSigner.ofPem(
            keyType.equals("RSA") ? pem.toString() : Pem.encode(keys.getPrivate()));

    SignedJWT token = SignedJWT.parse(signer.sign("shop", "web", "u1", "web-token"));

    assertThat(token.getHeader().toJSONObject()).isEqualTo(Map.of("alg", algorithm, "typ", "JWT"));
    assertThat(token.getPayload().toJSONObject())
        .isEqualTo(
            Map.of(
                "iss", "kubernetes/serviceaccount",
                "sub", "system:serviceaccount:shop:web",
                "kubernetes.io/serviceaccount/namespace", "shop",
                "kubernetes.io/serviceaccount/secret.name", "web-token",
                "kubernetes.io/serviceaccount/service-account.name", "web",
                "kubernetes.io/serviceaccount/service-account.uid", "u1"));
    Signature verifier = Signature.getInstance(jdkAlgorithm);
    verifier.initVerify(keys.getPublic());
    verifier.update(token.getSigningInput());
    assertThat(verifier.verify(token.getSignature().decode())).isTrue();
  }
}
