package kontiki.integration.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.RSAPublicKey;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the RSA keys that tests/support generates, and that only tests get them. */
class TestKeysTest {
  private static final byte[] MESSAGE = {1, 2, 3};

  @Test
  void keysDifferAndVerifyOnlyTheirOwnSignatures() throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
    generator.initialize(2_048);
    assertThat(generator.getProvider().getName()).isEqualTo("FastTestKeys");
    List<KeyPair> pairs = Stream.generate(generator::generateKeyPair).limit(10).toList();

    Signature signature = Signature.getInstance("SHA256withRSA");
    for (KeyPair signer : pairs) {
      assertThat(bits(signer)).isEqualTo(2_048);
      signature.initSign(signer.getPrivate());
      signature.update(MESSAGE);
      byte[] signed = signature.sign();
      for (KeyPair verifier : pairs) {
        signature.initVerify(verifier.getPublic());
        signature.update(MESSAGE);
        assertThat(signature.verify(signed)).isEqualTo(verifier.equals(signer));
      }
    }
  }

  @Test
  void otherSizesComeFromTheJdk() throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
    generator.initialize(1_024);

    assertThat(bits(generator.generateKeyPair())).isEqualTo(1_024);
  }

  /** The root's pom.xml gives it to each module, with the scope "test". */
  @Test
  void noProductModuleDeclaresTheGenerator() throws IOException {
    for (ModuleGraph.Module module : ModuleGraph.MODULES) {
      assertThat(Files.readString(ModuleGraph.ROOT.resolve(module.directory() + "/pom.xml")))
          .as(module.directory())
          .doesNotContain("tests-support");
    }
  }

  private static int bits(KeyPair pair) {
    return ((RSAPublicKey) pair.getPublic()).getModulus().bitLength();
  }
}
