package kontiki.pki.ca.internal.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import kontiki.pki.ca.CertificateKeyPair;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.PkiException;
import kontiki.pki.ca.Renewal;

/** Loads a certificate and its key, and checks that they match. */
public final class KeyPairLoader {
  private KeyPairLoader() {}

  /**
   * Loads a pair by its name in a PKI directory, such as {@code apiserver/admin}, or by a
   * certificate file with the key next to it: {@code alice.crt} and {@code alice.key}.
   *
   * @throws PkiException if a file is missing, or the key does not match the certificate
   */
  public static CertificateKeyPair load(String source, PkiDirectory directory) throws IOException {
    Optional<Renewal.Leaf> leaf = CertificateNames.parseLeaf(source);
    Path certificate =
        leaf.map(one -> directory.certificate(one.set(), one.name())).orElse(Path.of(source));
    Path key =
        leaf.map(one -> directory.key(one.set(), one.name()))
            .orElse(Path.of(source.replaceFirst("(\\.[a-z]+)?$", ".key")));
    return read(certificate, key);
  }

  private static CertificateKeyPair read(Path certificate, Path key) throws IOException {
    for (Path file : List.of(certificate, key)) {
      if (!Files.exists(file)) {
        throw new PkiException(file + ": no such file");
      }
    }
    CertificateKeyPair pair = CertificateKeyPair.readMatching(certificate, key);
    if (!pair.keyMatches()) {
      throw new PkiException(key + ": does not match " + certificate + pair.orderHint());
    }
    return pair;
  }
}
