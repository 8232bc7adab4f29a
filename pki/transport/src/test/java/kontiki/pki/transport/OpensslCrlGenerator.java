package kontiki.pki.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;

/** Revokes certificates and writes CRLs with openssl. */
final class OpensslCrlGenerator {
  private final PkiDirectory pki;
  private final CertificateSet set;
  private final Path configuration;

  OpensslCrlGenerator(Path directory, PkiDirectory pki, CertificateSet set) throws IOException {
    this.pki = pki;
    this.set = set;
    Path index = Files.createFile(directory.resolve("index.txt"));
    this.configuration =
        Files.writeString(
            directory.resolve("openssl.cnf"),
            "[ca]\ndefault_ca=one\n[one]\ndatabase="
                + index
                + "\ndefault_md=sha256\ndefault_crl_days=30\n");
  }

  void revoke(String name) throws IOException, InterruptedException {
    openssl("-revoke", pki.certificate(set, name).toString());
  }

  void write(Path list) throws IOException, InterruptedException {
    openssl("-gencrl", "-out", list.toString());
  }

  private void openssl(String... arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("openssl", "ca"));
    command.addAll(List.of("-config", configuration.toString()));
    command.addAll(List.of("-cert", pki.caCertificate(set).toString()));
    command.addAll(List.of("-keyfile", pki.caKey(set).toString()));
    command.addAll(List.of(arguments));
    ExternalCommand result = ExternalCommand.run("", command.toArray(String[]::new));
    assertThat(result.exitCode()).as(result.output()).isZero();
  }
}
