package kontiki.pki.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A certificate and its key that openssl has generated, valid for localhost. */
record OpensslCertificate(Path chain, Path key) {
  /**
   * @param type ed25519, ed448, rsa:BITS or the name of a curve
   */
  static OpensslCertificate ca(Path directory, String type) throws Exception {
    return generate(directory, type, List.of("-subj", "/CN=ca"));
  }

  OpensslCertificate issue(String type, String... extensions) throws Exception {
    List<String> options = new ArrayList<>(List.of("-subj", "/CN=leaf"));
    options.addAll(List.of("-CA", chain.toString(), "-CAkey", key.toString()));
    options.addAll(List.of("-addext", "basicConstraints=CA:FALSE"));
    options.addAll(List.of("-addext", "subjectAltName=DNS:localhost"));
    for (String extension : extensions) {
      options.addAll(List.of("-addext", extension));
    }
    return generate(chain.getParent(), type, options);
  }

  private static OpensslCertificate generate(Path directory, String type, List<String> options)
      throws IOException, InterruptedException {
    Path chain = Files.createTempFile(directory, "tls", ".crt");
    Path key = Files.createTempFile(directory, "tls", ".key");
    List<String> command = new ArrayList<>(List.of("openssl", "req", "-x509", "-nodes"));
    command.addAll(List.of("-out", chain.toString(), "-keyout", key.toString(), "-newkey"));
    command.addAll(
        type.matches("ed.*|rsa.*")
            ? List.of(type)
            : List.of("ec", "-pkeyopt", "ec_paramgen_curve:" + type));
    command.addAll(options);
    ExternalCommand result = ExternalCommand.run("", command.toArray(String[]::new));
    assertThat(result.exitCode()).as(result.output()).isZero();
    return new OpensslCertificate(chain, key);
  }

  TlsIdentity trusting(OpensslCertificate ca) {
    return TlsIdentity.load(chain, key, ca.chain);
  }
}
