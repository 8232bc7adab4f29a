package kontiki.kvstore.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;

/** Generates client certificates with openssl, with any common name or none. */
final class OpensslClientCertificates {
  private OpensslClientCertificates() {}

  /**
   * @param name the base name of the files
   * @param subject such as {@code /O=nobody}
   */
  static void issue(PkiDirectory pki, String name, String subject)
      throws IOException, InterruptedException {
    issue(pki, CertificateSet.STORE_CLIENT, name, subject, "");
  }

  /**
   * @param sans such as {@code IP:127.0.0.1,DNS:localhost}, or empty
   */
  static void issue(PkiDirectory pki, CertificateSet set, String name, String subject, String sans)
      throws IOException, InterruptedException {
    Path extensions = pki.certificate(set, name).resolveSibling(name + ".ext");
    Files.writeString(extensions, sans.isEmpty() ? "" : "subjectAltName=" + sans);
    Path request = pki.certificate(set, name).resolveSibling(name + ".csr");
    Openssl.run(
        List.of(
            "openssl",
            "req",
            "-new",
            "-newkey",
            "ec",
            "-pkeyopt",
            "ec_paramgen_curve:P-256",
            "-nodes",
            "-subj",
            subject,
            "-keyout",
            pki.key(set, name).toString(),
            "-out",
            request.toString()));
    Openssl.run(
        List.of(
            "openssl",
            "x509",
            "-req",
            "-in",
            request.toString(),
            "-extfile",
            extensions.toString(),
            "-days",
            "1",
            "-CA",
            pki.caCertificate(set).toString(),
            "-CAkey",
            pki.caKey(set).toString(),
            "-set_serial",
            "4711",
            "-out",
            pki.certificate(set, name).toString()));
  }
}
