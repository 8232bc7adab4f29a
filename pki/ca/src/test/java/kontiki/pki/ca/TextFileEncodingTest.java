package kontiki.pki.ca;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import kontiki.pki.ca.internal.files.Pkcs12Codec;
import kontiki.pki.ca.internal.inspect.PkiFileContents;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Files give the same result however an editor saved them. */
class TextFileEncodingTest {
  private static final String PHRASE = "correct horse";

  @TempDir Path tempDir;

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void decodesSameTextFromEveryEncoding(String charset) throws IOException {
    Path file =
        Files.writeString(
            tempDir.resolve("file"), "\uFEFFcafé\r\n\uFEFFtwo", Charset.forName(charset));
    assertThat(TextFiles.read(file)).isEqualTo("café\r\ntwo");
    assertThat(TextFiles.readPassphrase(file)).isEqualTo("café");
  }

  @ParameterizedTest
  @ValueSource(strings = {"ISO-8859-1", "UTF-16LE", "UTF-16BE", "X-UTF-32LE-BOM"})
  void reportsUnsupportedEncoding(Charset charset) throws IOException {
    Path file = Files.writeString(tempDir.resolve("file"), "café", charset);
    assertThatThrownBy(() -> TextFiles.read(file))
        .hasMessage(
            file + " is neither UTF-8 text nor UTF-16 with a byte order mark; save it as UTF-8");
  }

  /** Without a BOM, the ASCII characters of such a file are valid UTF-8. */
  @ParameterizedTest
  @ValueSource(strings = {"UTF-16LE", "UTF-16BE"})
  void reportsUtf16WithoutBom(Charset charset) throws IOException {
    Path file = Files.writeString(tempDir.resolve("file"), "-----BEGIN CERTIFICATE-----", charset);
    assertThatThrownBy(() -> TextFiles.read(file)).hasMessageEndingWith("save it as UTF-8");
    assertThatThrownBy(() -> Pem.certificates(file)).hasMessageEndingWith("save it as UTF-8");
    assertThatThrownBy(
            () -> PkiFileContents.read(Files.readAllBytes(file), PHRASE::toCharArray, "file"))
        .hasMessageEndingWith("save it as UTF-8");
    assertThat(TextFiles.passphraseProblem(TextFiles.readPassphrase(file).toCharArray()))
        .isPresent();
  }

  @Test
  void opensPkcs12WhosePassphraseHadBom() throws IOException {
    ClusterPlan plan =
        ClusterPlan.of(
            List.of(new ClusterPlan.Member("m1", List.of("localhost"))),
            List.of(),
            List.of("localhost"));
    PkiDirectory pki = PkiDirectory.create(tempDir.resolve("pki"), plan, InstantSource.system());
    CertificateKeyPair own =
        CertificateKeyPair.read(
            pki.certificate(CertificateSet.API_SERVER, "admin"),
            pki.key(CertificateSet.API_SERVER, "admin"));
    byte[] file = Pkcs12Codec.write(own, List.of(), ("\uFEFF" + PHRASE).toCharArray());
    assertThat(PkiFileContents.read(file, PHRASE::toCharArray, "file").keys()).hasSize(1);
  }
}
