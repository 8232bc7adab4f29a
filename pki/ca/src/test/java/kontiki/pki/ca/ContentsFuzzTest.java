package kontiki.pki.ca;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import kontiki.pki.ca.internal.files.KeyPairLoader;
import kontiki.pki.ca.internal.files.Pkcs12Codec;
import kontiki.pki.ca.internal.inspect.InspectionReport;
import kontiki.pki.ca.internal.inspect.PkiFileContents;
import kontiki.pki.ca.internal.inspect.TrustedCaSets;
import kontiki.pki.ca.internal.x509.PemBlocks;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Any file content is either described or rejected with a readable error. */
class ContentsFuzzTest {
  private static final long SEED = Long.getLong("seed", 20_261_222L);
  private static final int ROUNDS = 1_000;
  private static final int STORES = 100;

  @TempDir Path directory;

  @Test
  void brokenFilesAreRefusedInWords() throws IOException {
    PkiCliRunner cli = PkiCliRunner.init(directory.resolve("pki"));
    PkiDirectory pki = cli.directory();
    cli.run("revoke", "node", "--serial", "1");
    TrustedCaSets sets = TrustedCaSets.of(pki);
    List<byte[]> good = new ArrayList<>();
    for (Path file :
        List.of(
            pki.certificate(CertificateSet.API_SERVER, "apiserver"),
            pki.key(CertificateSet.NODE, "n1"),
            pki.serviceAccountPublicKey(),
            Revocations.crlFile(pki.caCertificate(CertificateSet.NODE)))) {
      add(good, Files.readString(file));
    }
    add(good, KeyRequest.of("n1", "nodes", List.of("n1", "10.0.0.1")).pem());
    CertificateKeyPair keyPair = KeyPairLoader.load("node/n1", pki);
    byte[] store = Pkcs12Codec.write(keyPair, List.of(), "x".toCharArray());
    Random random = new Random(SEED);
    int described = 0;
    for (int i = 0; i < ROUNDS; i++) {
      // Key derivation from the passphrase is slow and would dominate the run time.
      boolean isStore = i % STORES == 0;
      byte[] bytes = isStore ? store.clone() : good.get(random.nextInt(good.size())).clone();
      for (int change = random.nextInt(3); change >= 0; change--) {
        bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(256);
      }
      try {
        PkiFileContents read = PkiFileContents.read(bytes, "x"::toCharArray, "file");
        assertThat(InspectionReport.of(read, sets, Instant.EPOCH)).isNotEmpty();
        described++;
      } catch (PkiException refused) {
        assertThat(refused.getMessage()).as("seed %d, round %d", SEED, i).isNotBlank();
      }
    }
    assertThat(described).isPositive();
  }

  /** Adds the PEM text and its DER content. */
  private static void add(List<byte[]> all, String pem) {
    all.add(pem.getBytes(StandardCharsets.ISO_8859_1));
    all.add(PemBlocks.blocks(pem, "own").getFirst().der());
  }
}
